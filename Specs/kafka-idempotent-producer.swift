import DistCheck

/// Kafka's idempotent producer: records are appended to the log once and in order, even when several requests are in
/// flight and any of them may be retried.
///
/// The design is known as KIP-98. This file follows Kafka's code: the classes `ProducerAppendInfo` and
/// `ProducerStateEntry` for the broker, and `TransactionManager` for the new epoch after a gap.
///
/// A producer is assigned an ID at startup, and gives each batch a sequence number. The broker appends a batch only if
/// it has the next expected number. The broker also remembers each producer's last few sequence numbers (five in
/// Kafka), so that it can acknowledge duplicates without appending them. Any other batch is rejected as out of order.
///
/// Such a rejection is normal while an earlier batch is waiting to be retried. If no earlier batch is pending, the
/// producer must have abandoned one and left a gap in the sequence. It then starts a new epoch and renumbers the
/// remaining batches from 0. From then on, the broker rejects older epochs.
///
/// Assumptions: a connection delivers requests and responses in order. The broker never loses data, as with `acks=all`.
/// Bounds: one partition, four batches of one record each, and one restart.
struct KafkaIdempotentProducer: Specification {
  /// `enable.idempotence`: whether the broker looks at sequence numbers.
  var isIdempotent = true
  /// How many batches can be in flight, counted from the oldest one that is not acknowledged.
  var maxInFlight = 2
  /// How many sequence numbers the broker remembers.
  var retained = 2
  /// Whether the broker accepts any initial sequence number from an unknown producer. Kafka allows this because its
  /// producer state expires after a while.
  var acceptsAnyFirstNumber = false
  /// Whether the application resends unacknowledged records after a restart.
  var resendsAfterRestart = false

  enum Producers {}
  typealias ProducerId = ID<Producers, 2>
  typealias Record = Bounded<1, 4>
  typealias Epoch = Bounded<0, 2>

  struct Batch: NetworkMessage {
    var record: Record
    var producer: ProducerId
    var epoch: Epoch
    var sequence: Bounded<0, 3>
    var link: Int { 0 }
  }

  enum Outcome: Enumeration { case ok, outOfOrder, oldEpoch, retriable }
  struct Response: NetworkMessage {
    var record: Record, outcome: Outcome
    var link: Int { 0 }
  }

  /// The broker's record of a producer.
  struct Entry { var epoch: Epoch, lastSequence: Bounded<0, 3> }

  struct State: Variables {
    // The producer's state.
    var producer: ProducerId = 0
    var epoch: Epoch = 0
    var nextSequence: Bounded<0, 4> = 0
    var unsent = Subset<Record>.all
    /// The batches that have a sequence number but have not been acknowledged or abandoned.
    var pending = Record.Map<Batch?>(nil)
    var inFlight = Subset<Record>()
    @Ghost var acknowledged = Subset<Record>()
    @Ghost var givenUp = Subset<Record>()

    var requests = Network<3, Batch>(.fifo)
    var responses = Network<3, Response>(.fifo)
    /// Requests from a closed connection, which the broker may still read.
    var late = Network<3, Batch>(.fifo)

    // The broker's state.
    var entry = ProducerId.Map<Entry?>(nil)
    var log = Log<6, Batch>()

    var pendingRecords: Subset<Record> { Subset { pending[$0] != nil } }
  }

  static let refusal = FaultKind("refusal"), expiry = FaultKind("expiry")

  func number(_ s: inout State, _ record: Record) {
    s.pending[record] = Batch(
      record: record, producer: s.producer, epoch: s.epoch, sequence: .init(s.nextSequence.value))
    s.nextSequence += 1
  }

  func closeConnection(_ s: inout State) {
    s.requests = Network(.fifo)
    s.responses = Network(.fifo)
    s.inFlight = []
  }

  func append(_ s: inout State, _ batch: Batch) -> Outcome {
    if isIdempotent {
      let entry = s.entry[batch.producer]
      if let entry, batch.epoch < entry.epoch { return .oldEpoch }
      if let entry, batch.epoch == entry.epoch {
        let age = entry.lastSequence - batch.sequence
        if (0..<retained).contains(age) { return .ok }
        if batch.sequence != entry.lastSequence + 1 { return .outOfOrder }
      } else if batch.sequence != 0 && !(acceptsAnyFirstNumber && entry == nil) {
        return .outOfOrder
      }
    }
    s.entry[batch.producer] = Entry(epoch: batch.epoch, lastSequence: batch.sequence)
    s.log.append(batch)
    return .ok
  }

  var actions: Actions<State> {
    Action("Enqueue", fairness: .weak) { s in
      s.unsent.min().flatMap { next in s.pendingRecords.allSatisfy { next - $0 < maxInFlight } ? next : nil }
    } then: { s, record in
      s.unsent.remove(record)
      number(&s, record)
    }.by("producer")
    Action("Send", fairness: .weak) { s in
      s.pendingRecords.subtracting(s.inFlight).min()
    } then: { s, record in
      s.inFlight.insert(record)
      s.requests.send(s.pending[record]!)
    }.by("producer")
    Action("Append", receiving: \.requests, fairness: .weak) { s, batch in
      let outcome = append(&s, batch)
      s.responses.send(Response(record: batch.record, outcome: outcome))
    }.by("broker")
    Action("AppendLate", receiving: \.late) { s, batch in _ = append(&s, batch) }.by("broker")
    Action("Complete", receiving: \.responses, fairness: .weak) { s, response in
      s.inFlight.remove(response.record)
      if response.outcome == .ok {
        s.pending[response.record] = nil
        s.acknowledged.insert(response.record)
      } else if response.outcome == .outOfOrder && response.record == s.pendingRecords.min() {
        s.epoch += 1
        s.nextSequence = 0
        for record in s.pendingRecords { number(&s, record) }
      }
    }.by("producer")

    // The broker returns a retriable error, for example because too few replicas are in sync.
    Action("Refuse", receiving: \.requests, fault: Self.refusal) { s, batch in
      s.responses.send(Response(record: batch.record, outcome: .retriable))
    }.by("broker")
    Action("Disconnect", fault: .loss) { s in closeConnection(&s) }.by("producer")
    Action("TimeOut", fault: .delay) { s in
      s.late = s.requests
      closeConnection(&s)
    }.by("producer")
    // `delivery.timeout.ms` has expired. The application is told that the record may or may not be in the log.
    Action("GiveUp", fault: Self.expiry) { s in
      s.inFlight.isEmpty ? s.pendingRecords.min() : nil
    } then: { s, record in
      s.pending[record] = nil
      s.givenUp.insert(record)
    }.by("producer")
    Action("Restart", fault: .crash) { s in
      closeConnection(&s)
      if resendsAfterRestart { s.unsent.formUnion(s.pendingRecords) } else { s.givenUp.formUnion(s.pendingRecords) }
      s.pending = Record.Map(nil)
      s.producer = s.producer.next
      s.epoch = 0
      s.nextSequence = 0
    }.by("producer")
  }

  var properties: Properties<State> {
    Always("no record is written twice") { s in
      Record.all.allSatisfy { record in s.log.count { $0.record == record } <= 1 }
    }
    // Only the first copy of each record has to be in order. The previous property checks for duplicates.
    Always("records are written in order") { s in
      s.log.indices.allSatisfy { i in
        let earlier = s.log.prefix(i - 1)
        return earlier.contains { $0.record == s.log[i].record } || earlier.allSatisfy { $0.record < s.log[i].record }
      }
    }
    Always("what is acknowledged is in the log") { s in
      s.acknowledged.allSatisfy { record in s.log.contains { $0.record == record } }
    }
    Always("what is given up is not sent again") { s in s.givenUp.isDisjoint(with: s.pendingRecords.union(s.inFlight)) }
    Always("only a gap leads to a new epoch") { s in s.epoch <= s.givenUp.count }
    if isIdempotent {
      Step("a producer's epoch and sequence number never fall at the broker") { before, after in
        ProducerId.all.allSatisfy { p in
          guard let old = before.entry[p] else { return true }
          return after.entry[p].map { (old.epoch, old.lastSequence) <= ($0.epoch, $0.lastSequence) } ?? false
        }
      }
    }
    Eventually("every record is acknowledged or given up") { s in s.acknowledged.union(s.givenUp) == .all }
    Sometimes("as many requests as allowed are in flight") { s in s.inFlight.count == maxInFlight }
  }

  func mayStop(_ s: State) -> Bool { s.unsent.isEmpty && s.pendingRecords.isEmpty }

  static var models: Models {
    let retries: FaultBudget = [refusal: 1, .loss: 1, .delay: 1]
    Model("two requests in flight", KafkaIdempotentProducer()).faults(retries)
    Model("three requests in flight", KafkaIdempotentProducer(maxInFlight: 3, retained: 3)).faults(retries)
    Model("no idempotence, a response is lost", KafkaIdempotentProducer(isIdempotent: false)).faults([.loss: 1])
      .expects(.violates("no record is written twice"))
    Model("no idempotence, a request is refused", KafkaIdempotentProducer(isIdempotent: false)).faults([refusal: 1])
      .expects(.violates("records are written in order"))
    // The broker has forgotten the oldest batch, so its retry looks like a gap. Hence Kafka's limit of five requests.
    Model("more in flight than the broker remembers", KafkaIdempotentProducer(maxInFlight: 3)).faults([.loss: 1])
      .refutes("no record is written twice")
    // The very first batch is refused, and the second one is mistaken for the first.
    Model("an unknown producer begins with any number", KafkaIdempotentProducer(acceptsAnyFirstNumber: true))
      .faults([refusal: 1]).expects(.violates("what is acknowledged is in the log"))

    Model("a batch is given up", KafkaIdempotentProducer()).faults([expiry: 1, refusal: 1, .loss: 1])
    // Late requests fill the gap just after the producer has heard of it. Then a batch is written in both epochs.
    Model("a batch is given up, and is late", KafkaIdempotentProducer()).faults([expiry: 1, .delay: 1])
      .expects(.violates("no record is written twice"))
    Model("the old epoch is fenced", KafkaIdempotentProducer()).faults([expiry: 1, .delay: 1])
      .checking("records are written in order", "what is acknowledged is in the log")

    Model("the producer restarts", KafkaIdempotentProducer()).faults([.crash: 1, .loss: 1])
    // The new producer has a different ID, so the broker cannot detect the duplicate. Preventing it requires
    // transactions.
    Model("the application sends again after a restart", KafkaIdempotentProducer(resendsAfterRestart: true))
      .faults([.crash: 1]).expects(.violates("no record is written twice"))

    Scenario("three copies, one record", KafkaIdempotentProducer()) {
      "Enqueue"
      "Send"
      "TimeOut"
      "Send"
      "AppendLate"
      Check("the first copy is written") { s in s.log.count == 1 }
      "Append"
      "Disconnect"
      "Send"
      "Append"
      "Complete"
      Check("the third is acknowledged") { s in s.log.count == 1 && s.acknowledged == [1] }
    }
  }
}
