import DistCheck

/// Kafka transactions: an application reads records, processes them, and writes the results, each exactly once.
///
/// The design is known as KIP-98, and the problem of late requests is described in KIP-890, "Transactions Server-Side
/// Defense", 2022. The actions are named after the protocol's requests. Vanlightly's TLA+ module `kafka_transactions`
/// covers the first two requests.
///
/// A transaction atomically commits a result together with the application's read offset. When an instance of the
/// application is presumed dead, a replacement starts and obtains a newer epoch from the transaction coordinator. If
/// the old instance is in fact still running, it is a zombie, and the coordinator and partitions reject its stale
/// epoch.
///
/// One problem remains. Suppose that a request is delayed, the producer aborts its transaction, and the request then
/// arrives with an epoch that is still valid. If no transaction is in progress, the partition opens one that will never
/// end, which blocks all consumers. If the next transaction has already begun, the late record becomes part of it.
/// KIP-890 fixes this in two steps. The first makes the partition verify with the coordinator that a transaction is in
/// progress, and the second gives each transaction its own epoch.
///
/// Assumptions: brokers do not fail, and the end of a transaction reaches its partition immediately.
/// ``KafkaTransactionOverPartitions`` drops both assumptions. Not modelled: sequence numbers, which let a partition
/// detect duplicate requests (``KafkaIdempotentProducer``). Bounds: two records, and a limited number of epochs.
struct KafkaTransactions: Specification {
  enum Defence: Enumeration { case none, verification, epochs }

  /// The defence against late requests: none, the first step of KIP-890, or the second.
  var defence = Defence.epochs
  var fences = true
  /// Whether the offset is a part of the transaction. Otherwise the application commits it afterwards.
  var includesOffset = true
  /// The instances that keep running. The others may stop forever at any moment. With nil, progress is not checked.
  var survivors: Subset<Instance>? = nil

  enum Instances {}
  typealias Instance = ID<Instances, 2>
  enum Phase: Enumeration { case stopped, ready, begun, written, waiting }
  enum Result: Enumeration { case commit, abort }
  typealias Epoch = Bounded<0, 5>
  typealias Offset = Bounded<0, 2>

  /// A request to write the result of the record at an offset.
  struct Produce: NetworkMessage {
    var epoch: Epoch
    var offset: Offset
  }

  struct State: Variables {
    // The instances of the application.
    var phase = Instance.Map<Phase>(.stopped)
    var epoch = Instance.Map<Epoch>(0)
    /// The offset of the next record that each instance will process.
    var position = Instance.Map<Offset>(0)

    // The coordinator's state.
    var newestEpoch: Epoch = 0
    /// Whether the partition is part of an ongoing transaction.
    var isOngoing = false
    var committedOffset: Offset = 0

    // The state of the output partition, which stores the results.
    var partitionEpoch: Epoch = 0
    /// Results that are neither committed nor aborted.
    var open = Bag<4, Offset>()
    var results = Bag<4, Offset>()

    var late = Network<1, Produce>(.unordered)

    /// The coordinator ends the transaction, and writes the outcome to the partition, together with the newest epoch.
    mutating func end(_ result: Result) {
      if !isOngoing { return }
      isOngoing = false
      partitionEpoch = newestEpoch
      if result == .commit {
        for offset in open { results.insert(offset) }
      }
      open = Bag()
    }
  }

  func isValid(_ s: State, _ i: Instance) -> Bool { !fences || s.epoch[i] == s.newestEpoch }

  func accepts(_ s: State, _ request: Produce) -> Bool {
    (!fences || request.epoch >= s.partitionEpoch)
      && (defence != .verification || s.isOngoing && request.epoch == s.newestEpoch)
  }

  var running: Fairness { survivors == nil ? .none : .weak }

  func survives(_ i: Instance) -> Bool { survivors?.contains(i) ?? false }

  var actions: Actions<State> {
    /// An instance starts or restarts. Any ongoing transaction is aborted.
    Action("InitProducerId", for: Instance.self, fairness: running) { s, _ in
      s.newestEpoch < .max
    } then: { s, i in
      s.newestEpoch += 1
      s.end(.abort)
      s.epoch[i] = s.newestEpoch
      s.position[i] = s.committedOffset
      s.phase[i] = .ready
    }
    .fair(for: Instance.self) { s, i in survives(i) && (s.phase[i] == .stopped || !isValid(s, i)) }
    Action("AddPartitionsToTxn", for: Instance.self, fairness: running) { s, i in
      s.phase[i] == .ready && s.position[i] < .max && isValid(s, i)
    } then: { s, i in
      s.isOngoing = true
      s.phase[i] = .begun
    }
    .fair(for: Instance.self) { _, i in survives(i) }
    Action("Produce", for: Instance.self, fairness: running) { s, i in
      s.phase[i] == .begun && accepts(s, Produce(epoch: s.epoch[i], offset: s.position[i]))
    } then: { s, i in
      s.partitionEpoch = s.epoch[i]
      s.open.insert(s.position[i])
      s.phase[i] = .written
    }
    .fair(for: Instance.self) { _, i in survives(i) }
    Action("EndTxn", for: Instance.self, Result.self, fairness: running) { s, i, result in
      (s.phase[i] == .written || s.phase[i] == .waiting && result == .abort) && isValid(s, i) && s.isOngoing
        && (defence != .epochs || s.newestEpoch < .max)
    } then: { s, i, result in
      if defence == .epochs {
        s.newestEpoch += 1
        s.epoch[i] = s.newestEpoch
      }
      s.end(result)
      s.phase[i] = .ready
      if result == .commit {
        s.position[i] += 1
        if includesOffset { s.committedOffset = s.position[i] }
      }
    }
    .fair(for: Instance.self, Result.self) { s, i, result in
      survives(i) && (result == .commit || s.phase[i] == .waiting)
    }
    if !includesOffset {
      Action("OffsetCommit", for: Instance.self) { s, i in
        s.phase[i] == .ready && s.committedOffset < s.position[i]
      } then: { s, i in
        s.committedOffset = s.position[i]
      }
    }

    /// A request is delayed. The producer gets no answer, and can only abort.
    Action("Delay", for: Instance.self, fault: .delay) { s, i in
      s.phase[i] == .begun && s.late.isEmpty
    } then: { s, i in
      s.late.send(Produce(epoch: s.epoch[i], offset: s.position[i]))
      s.phase[i] = .waiting
    }
    Action("Arrive", receiving: \.late) { s, request in
      if accepts(s, request) {
        s.partitionEpoch = request.epoch
        s.open.insert(request.offset)
      }
    }
  }

  var properties: Properties<State> {
    Always("no record is processed twice") { s in s.results.allSatisfy { s.results.multiplicity(of: $0) == 1 } }
    Always("no record is left out") { s in
      Offset.all.allSatisfy { offset in offset >= s.committedOffset || s.results.contains(offset) }
    }
    Always("no transaction hangs") { s in s.open.isEmpty || s.isOngoing }
    Always("an ongoing transaction has a producer") { s in
      !s.isOngoing || Instance.all.contains { i in isValid(s, i) && s.phase[i] != .stopped && s.phase[i] != .ready }
    }
    if fences {
      Always("the partition knows the epoch of its open results") { s in
        s.open.isEmpty || s.partitionEpoch == s.newestEpoch
      }
      Step("epochs and the committed offset never fall") { before, after in
        before.newestEpoch <= after.newestEpoch && before.partitionEpoch <= after.partitionEpoch
          && before.committedOffset <= after.committedOffset
      }
    }
    if survivors != nil {
      // Each restart and each abort uses up an epoch.
      Eventually("all records are processed while epochs last") { s in
        s.committedOffset == .max || s.newestEpoch == .max
      }
    }
    Sometimes("all records are processed") { s in s.committedOffset == .max }
    Sometimes("one instance processes all records without a restart") { s in
      s.committedOffset == .max && s.newestEpoch == (defence == .epochs ? 3 : 1)
    }
    if fences {
      Sometimes("a zombie cannot commit what it has written") { s in
        Instance.all.contains { i in s.phase[i] == .written && !isValid(s, i) }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("an epoch for each transaction", KafkaTransactions())
      .expects(.holds, distinctStates: 3_543, generatedStates: 8_699, depth: 15)
    // A zombie ends the transaction of its successor.
    Model("older epochs are not refused", KafkaTransactions(defence: .none, fences: false)).faults(.none)
      .refutes("no record is left out")
    // The instance restarts between the two commits.
    Model("the offset is not in the transaction", KafkaTransactions(includesOffset: false)).faults(.none)
      .expects(.violates("no record is processed twice"))

    // The next models check the design without KIP-890, and with only its first step.
    Model("an epoch for each instance", KafkaTransactions(defence: .none)).faults(.none)
      .expects(.holds, distinctStates: 1_571, generatedStates: 3_151, depth: 14)
    Model("a request is late, and begins a transaction", KafkaTransactions(defence: .none)).faults([.delay: 1])
      .expects(.violates("no transaction hangs"))
    Model("a request is late, and joins the next transaction", KafkaTransactions(defence: .verification))
      .faults([.delay: 1]).expects(.violates("no record is processed twice"))

    // These models check the guarantees that the two weaker designs still provide.
    Model("with verification, no transaction hangs", KafkaTransactions(defence: .verification)).faults([.delay: 1])
      .checking("no transaction hangs", "one instance processes all records without a restart")
    Model("with the offset outside, at least once", KafkaTransactions(includesOffset: false)).faults(.none)
      .checking("no record is left out", "all records are processed")

    Scenario("a late request is in time for the abort", KafkaTransactions()) {
      "InitProducerId(i0)"
      "AddPartitionsToTxn(i0)"
      "Delay(i0)"
      "Arrive"
      Check("the record is open") { s in s.open.contains(0) }
      "EndTxn(i0, abort)"
      Check("nothing counts") { s in s.open.isEmpty && s.results.isEmpty }
    }

    Model("one instance stops", KafkaTransactions(survivors: [0]))
    Model("both instances stop", KafkaTransactions(survivors: []))
      .expects(.violates("all records are processed while epochs last"))
  }
}
