import DistCheck

/// A Kafka transaction that writes to two partitions. Either both records commit or neither does, even if the
/// coordinator fails after notifying only one partition.
///
/// The design is known as KIP-98. This file follows Kafka's code: the actions are named after its requests, and markers
/// are validated as in the class `ProducerAppendInfo`. ``KafkaTransactions`` covers the rest of the design for a single
/// partition: offsets, zombie producers and late requests.
///
/// The producer registers each partition with the coordinator before writing to it. To end the transaction, the
/// coordinator logs its decision and replies to the producer. It then sends each partition a *marker*, which commits or
/// aborts the producer's pending records. This is two-phase commit without the voting: a partition that has accepted a
/// record cannot refuse the marker.
///
/// After a failover, the new coordinator reads the decision from the log and resends the markers. A marker does not
/// identify its transaction, so a delayed marker from the old coordinator could end the next transaction. To prevent
/// this, each marker carries the coordinator's epoch.
///
/// Markers arrive at different times, so a consumer can see one record of a transaction before the other.
///
/// Assumptions: the logs of the coordinator and the partitions are replicated and never lose data. The producer's
/// requests and the marker acknowledgements are instantaneous. Bounds: one producer, and two transactions.
struct KafkaTransactionOverPartitions<let partitions: Int>: Specification {
  /// Whether a partition rejects markers from an old coordinator once it has seen a newer one.
  var fencesCoordinators = true
  /// Whether a transaction timeout bumps the producer's epoch, which fences the producer.
  var fencesOnTimeout = true
  /// Whether consumers expect to see the records of a transaction at the same moment.
  var expectsIsolation = false

  enum Partitions {}
  typealias Partition = ID<Partitions, partitions>
  typealias Transaction = Bounded<1, 2>
  typealias Epoch = Bounded<0, 2>
  enum Result: Enumeration { case commit, abort }
  /// A consumer with `read_committed` gets only the committed records.
  enum Record: Enumeration { case absent, open, committed, aborted }

  struct Marker: NetworkMessage {
    var partition: Partition
    var result: Result
    var producerEpoch: Epoch
    var coordinatorEpoch: Epoch
  }

  struct Producer {
    var epoch: Epoch = 0
    var added = Partition.Set()
    var written = Partition.Set()
    /// The outcome of each transaction, as reported to the producer.
    var results = Log<2, Result>()

    var transaction: Transaction? { results.isFull ? nil : Transaction(results.count + 1) }
  }

  struct Coordinator {
    // These fields are in the coordinator's log.
    var epoch: Epoch = 0
    var producerEpoch: Epoch = 0
    var members = Partition.Set()
    /// The logged decision, which Kafka calls `PrepareCommit` or `PrepareAbort`.
    var decision: Result?

    // These fields are only in memory.
    var sent = Partition.Set()
    var answered = Partition.Set()
  }

  struct Leader {
    var records = Transaction.Map<Record>(.absent)
    var producerEpoch: Epoch = 0
    var coordinatorEpoch: Epoch = 0
  }

  struct State: Variables {
    var producer = Producer()
    var coordinator = Coordinator()
    var leader = Partition.Map(Leader())
    var markers = Network<6, Marker>(.unordered)
  }

  /// Whether the coordinator accepts the producer's request. The producer must retry while markers are being
  /// written.
  func isAccepted(_ s: State) -> Bool {
    s.producer.epoch == s.coordinator.producerEpoch && s.coordinator.decision == nil
  }

  func finish(_ producer: inout Producer, _ result: Result) {
    producer.results.append(result)
    producer.added = []
    producer.written = []
  }

  var actions: Actions<State> {
    Action("AddPartitionsToTxn", for: Partition.self, fairness: .weak) { s, p in
      s.producer.transaction != nil && isAccepted(s)
    } then: { s, p in
      s.coordinator.members.insert(p)
      s.producer.added.insert(p)
    }
    Action("Produce", for: Partition.self, fairness: .weak) { s, p in
      s.producer.added.subtracting(s.producer.written).contains(p) && s.producer.epoch >= s.leader[p].producerEpoch
    } then: { s, p in
      s.leader[p].records[s.producer.transaction!] = .open
      s.producer.written.insert(p)
    }
    Action("EndTxn", for: Result.self, fairness: .weak) { s, result in
      isAccepted(s) && !s.coordinator.members.isEmpty && (result == .abort || s.producer.written == .all)
    } then: { s, result in
      s.coordinator.decision = result
      finish(&s.producer, result)
    }
    // The producer finds that its transaction has timed out, and gets the new epoch.
    Action("InitProducerId", fairness: .weak) { s in
      s.producer.epoch != s.coordinator.producerEpoch
    } then: { s in
      s.producer.epoch = s.coordinator.producerEpoch
      finish(&s.producer, .abort)
    }

    Action("WriteTxnMarkers", for: Partition.self, fairness: .weak) { s, p in
      s.coordinator.members.subtracting(s.coordinator.sent).contains(p) ? s.coordinator.decision : nil
    } then: { s, p, result in
      s.coordinator.sent.insert(p)
      let c = s.coordinator
      s.markers.send(Marker(partition: p, result: result, producerEpoch: c.producerEpoch, coordinatorEpoch: c.epoch))
    }
    Action("AppendMarker", receiving: \.markers, fairness: .weak) { s, marker in
      let p = marker.partition
      if fencesCoordinators && marker.coordinatorEpoch < s.leader[p].coordinatorEpoch { return }
      s.leader[p].coordinatorEpoch = marker.coordinatorEpoch
      s.leader[p].producerEpoch = marker.producerEpoch
      for t in Transaction.all where s.leader[p].records[t] == .open {
        s.leader[p].records[t] = marker.result == .commit ? .committed : .aborted
      }
      if marker.coordinatorEpoch == s.coordinator.epoch { s.coordinator.answered.insert(p) }
    }
    Action("Complete", fairness: .weak) { s in
      s.coordinator.decision != nil && s.coordinator.answered == s.coordinator.members
    } then: { s in
      s.coordinator = Coordinator(epoch: s.coordinator.epoch, producerEpoch: s.coordinator.producerEpoch)
    }

    Action("TimeOut", fault: .pause) { s in
      s.coordinator.decision == nil && !s.coordinator.members.isEmpty
    } then: { s in
      s.coordinator.decision = .abort
      if fencesOnTimeout { s.coordinator.producerEpoch += 1 }
    }
    // Another broker becomes the coordinator, and reads the log. Markers from the old one may still be in flight.
    Action("FailOver", fault: .crash) { s in
      s.coordinator.epoch += 1
      s.coordinator.sent = []
      s.coordinator.answered = []
    }
  }

  func isAnywhere(_ s: State, _ t: Transaction, _ record: Record) -> Bool {
    s.leader.contains { $0.records[t] == record }
  }

  var properties: Properties<State> {
    Always("all records of a transaction count, or none") { s in
      Transaction.all.allSatisfy { t in
        !isAnywhere(s, t, .committed) || !isAnywhere(s, t, .aborted) && !isAnywhere(s, t, .absent)
      }
    }
    Always("the partitions do what the producer was told") { s in
      Transaction.all.allSatisfy { t in
        let isCommitted = s.producer.results.count >= t && s.producer.results[t.value] == .commit
        return !isAnywhere(s, t, isCommitted ? .aborted : .committed)
      }
    }
    // A record that stays open blocks all consumers of its partition.
    Always("no transaction hangs") { s in
      Partition.all.allSatisfy { p in !s.leader[p].records.contains(.open) || s.coordinator.members.contains(p) }
    }
    Step("epochs never fall") { before, after in
      before.coordinator.epoch <= after.coordinator.epoch
        && before.coordinator.producerEpoch <= after.coordinator.producerEpoch
        && Partition.all.allSatisfy { p in
          before.leader[p].coordinatorEpoch <= after.leader[p].coordinatorEpoch
            && before.leader[p].producerEpoch <= after.leader[p].producerEpoch
        }
    }
    Always("a partition that has answered has ended the transaction") { s in
      s.coordinator.answered.allSatisfy { p in !s.leader[p].records.contains(.open) }
    }
    EventuallyAlways("every transaction ends everywhere") { s in mayStop(s) }
    Sometimes("both transactions commit") { s in s.leader.allSatisfy { $0.records.allSatisfy { $0 == .committed } } }
    Sometimes("a commit follows an abort") { s in isAnywhere(s, 1, .aborted) && isAnywhere(s, 2, .committed) }
    Sometimes("the producer aborts halfway") { s in
      s.coordinator.producerEpoch == 0 && isAnywhere(s, 1, .aborted) && isAnywhere(s, 1, .absent)
    }
    if expectsIsolation {
      Always("a consumer sees all of a transaction or nothing") { s in
        Transaction.all.allSatisfy { t in !isAnywhere(s, t, .committed) || !isAnywhere(s, t, .open) }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { s.producer.transaction == nil && s.coordinator.members.isEmpty }

  static var models: Models {
    Model("two partitions", KafkaTransactionOverPartitions<2>()).faults([.crash: 1, .pause: 1])
    Model("two partitions, more faults", KafkaTransactionOverPartitions<2>()).faults([.crash: 2, .pause: 2]).nightly()
    // A late marker from the first transaction ends the second one in one partition.
    Model("the old coordinator is not fenced", KafkaTransactionOverPartitions<2>(fencesCoordinators: false))
      .faults([.crash: 1]).refutes("all records of a transaction count, or none")
    // The producer does not notice the abort. It goes on to the other partition, and commits half a transaction.
    Model("a time-out does not fence the producer", KafkaTransactionOverPartitions<2>(fencesOnTimeout: false))
      .faults([.pause: 1]).refutes("all records of a transaction count, or none")
    Model("consumers expect isolation", KafkaTransactionOverPartitions<2>(expectsIsolation: true)).faults(.none)
      .expects(.violates("a consumer sees all of a transaction or nothing"))
  }
}
