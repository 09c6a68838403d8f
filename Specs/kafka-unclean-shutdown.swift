import DistCheck

/// Kafka's unclean shutdown: a broker acknowledges records before they are on its disk, so a power cut can destroy the
/// tail of its log. Committed records survive `minISR - 1` such shutdowns.
///
/// The design is KIP-966, "Eligible Leader Replicas", with the broker epochs of KIP-903. ``KafkaReplication`` explains
/// the in-sync replicas (the ISR) and the high watermark.
///
/// A broker that registers after an unclean shutdown is removed from the ISR and has to catch up. Before KIP-966, the
/// last replica in the ISR was exempt. It became the leader again, and its followers truncated the records that it had
/// lost. The new rules are:
/// 1. The high watermark advances only while the ISR has at least `minISR` members.
/// 2. If a replica's removal leaves the ISR below that size, the replica therefore still has all committed records. The
///    controller adds it to the eligible leader replicas (the ELR), and elects one of these if the ISR is empty.
/// 3. An unclean shutdown removes a broker from both sets.
///
/// Assumptions: the controller does not fail, and brokers learn of its decisions immediately, so we omit leader epochs.
/// A fetch and its response are a single step. A broker that has shut down may stay down forever. Not modelled: unclean
/// recovery, which picks a leader when both sets are empty. Bounds: two records, and three restarts of each broker.
struct KafkaUncleanShutdown<let brokers: Int>: Specification {
  /// The minimum number of in-sync replicas: Kafka's setting `min.insync.replicas`.
  var minISR = 2
  /// Whether the high watermark advances only while the ISR has at least `minISR` members (rule 1).
  var isMinISRStrict = true
  /// Whether the controller tracks eligible leader replicas (rule 2). Otherwise the last replica stays in the ISR.
  var hasELR = true
  var maxRecords = 1

  enum Brokers {}
  typealias Broker = ID<Brokers, brokers>
  typealias Offset = Bounded<0, 2>
  /// A broker's log. Each record is represented by the number of the write that produced it.
  typealias Records = Log<2, Offset>
  typealias BrokerEpoch = Bounded<0, 3>
  enum Status: Enumeration { case running, shutDown, crashed }

  /// A follower's latest fetch, which reveals the length of its log.
  struct Fetch { var offset: Offset, brokerEpoch: BrokerEpoch }
  /// The leader's request to add a follower to the ISR.
  struct Expansion { var follower: Broker, brokerEpoch: BrokerEpoch }

  /// The leader and its in-memory state.
  struct Leader {
    var id: Broker
    /// The length of the leader's log when it was elected. An earlier leader may have committed all of those records.
    var startOffset: Offset = 0
    var highWatermark: Offset = 0
    var fetches = Broker.Map<Fetch?>(nil)
    var expansion: Expansion?
  }

  struct State: Variables {
    var status = Broker.Map<Status>(.running)
    var log = Broker.Map(Records())
    var leader: Leader? = Leader(id: 0)

    // The controller's state.
    var isr = Broker.Set.all
    var elr = Broker.Set()
    var fenced = Broker.Set()
    var brokerEpoch = Broker.Map<BrokerEpoch>(0)

    var written: Offset = 0
    /// Every record that has ever been below a high watermark.
    @Ghost var committed = Records()

    var running: Broker.Set { Broker.Set { b in status[b] == .running } }
    var runningLeader: Leader? { leader.flatMap { status[$0.id] == .running ? $0 : nil } }
  }

  /// The controller changes the ISR. It will refuse a request that is based on the old ISR.
  func changeISR(_ s: inout State, to isr: Broker.Set) {
    if hasELR { s.elr = isr.count >= minISR ? [] : s.elr.union(s.isr).subtracting(isr) }
    if hasELR || !isr.isEmpty { s.isr = isr }
    s.leader?.expansion = nil
  }

  func removeFromISR(_ s: inout State, _ b: Broker) {
    if s.isr.contains(b) { changeISR(&s, to: s.isr.subtracting([b])) }
    if s.leader?.id == b { s.leader = nil }
  }

  func fence(_ s: inout State, _ b: Broker) {
    s.fenced.insert(b)
    removeFromISR(&s, b)
  }

  /// How many records a replica has, as far as the leader knows.
  func endOffset(_ s: State, of b: Broker, _ leader: Leader) -> Int {
    b == leader.id ? s.log[b].count : leader.fetches[b]?.offset.value ?? 0
  }

  var actions: Actions<State> {
    Action("Produce", fairness: .weak) { s in
      s.written < maxRecords ? s.runningLeader : nil
    } then: { s, leader in
      s.written += 1
      s.log[leader.id].append(s.written)
    }
    // A follower truncates any records that its leader lacks, and fetches the next record.
    Action("Fetch", for: Broker.self, fairness: .weak.each) { s, b in
      s.status[b] == .running && s.leader?.id != b ? s.runningLeader : nil
    } then: { s, b, leader in
      let log = s.log[leader.id]
      s.log[b].truncate(after: log.indices.count { i in s.log[b].agrees(with: log, upTo: i) })
      if s.log[b].count < log.count { s.log[b].append(log[s.log[b].count + 1]) }
      s.leader?.fetches[b] = Fetch(offset: Offset(s.log[b].count), brokerEpoch: s.brokerEpoch[b])
    }
    // The leader also waits for a follower that the controller may be adding to the ISR.
    Action("AdvanceHighWatermark", fairness: .weak) { s -> Leader? in
      guard let leader = s.runningLeader, s.isr.count >= minISR || !isMinISRStrict else { return nil }
      let maximalISR = Broker.Set { b in s.isr.contains(b) || leader.expansion?.follower == b }
      return maximalISR.allSatisfy { b in endOffset(s, of: b, leader) > leader.highWatermark } ? leader : nil
    } then: { s, leader in
      s.leader?.highWatermark += 1
      let record = s.log[leader.id][leader.highWatermark + 1]
      s.$committed.update { if leader.highWatermark == $0.count { $0.append(record) } }
    }
    Action("ShrinkISR", for: Broker.self) { s, b in
      guard let leader = s.runningLeader else { return false }
      return endOffset(s, of: b, leader) < s.log[leader.id].count
    } then: { s, b in
      removeFromISR(&s, b)
    }
    Action("ExpandISR", for: Broker.self, fairness: .weak.each) { s, b -> Fetch? in
      guard let leader = s.runningLeader, leader.expansion == nil, let fetch = leader.fetches[b] else { return nil }
      let hasCaughtUp = fetch.offset >= max(leader.highWatermark, leader.startOffset)
      return hasCaughtUp && !s.isr.contains(b) && !s.fenced.contains(b) ? fetch : nil
    } then: { s, b, fetch in
      s.leader?.expansion = Expansion(follower: b, brokerEpoch: fetch.brokerEpoch)
    }

    // The controller refuses a follower that has restarted since its fetch.
    Action("AlterPartition", fairness: .weak) { s in
      s.leader?.expansion
    } then: { s, request in
      let b = request.follower
      s.leader?.expansion = nil
      if !s.fenced.contains(b) && request.brokerEpoch == s.brokerEpoch[b] { changeISR(&s, to: s.isr.union([b])) }
    }
    Action("Elect", for: Broker.self, fairness: .weak) { s, b in
      s.leader == nil && !s.fenced.contains(b) && (s.isr.isEmpty ? s.elr : s.isr).contains(b)
    } then: { s, b in
      changeISR(&s, to: s.isr.union([b]))
      s.leader = Leader(id: b, startOffset: Offset(s.log[b].count))
    }
    // The controller misses a broker's heartbeats.
    Action("Fence", for: Broker.self, fairness: .weak.each) { s, b in
      s.status[b] == .crashed
    } then: { s, b in
      fence(&s, b)
    }
    // A broker restarts, possibly before the controller has noticed that it was down.
    Action("Register", for: Broker.self) { s, b in
      s.status[b] != .running
    } then: { s, b in
      if s.status[b] == .crashed {
        removeFromISR(&s, b)
        s.elr.remove(b)
      }
      s.brokerEpoch[b] += 1
      s.fenced.remove(b)
      s.status[b] = .running
    }

    // In a clean shutdown, a broker tells the controller and writes its whole log to disk.
    Action("ShutDown", for: Broker.self, fault: .pause) { s, b in
      s.status[b] == .running
    } then: { s, b in
      s.status[b] = .shutDown
      fence(&s, b)
    }
    Action("Crash", for: Broker.self, Offset.self, fault: .crash) { s, b, kept in
      s.status[b] == .running && kept <= s.log[b].count
    } then: { s, b, kept in
      s.status[b] = .crashed
      s.log[b].truncate(after: kept.value)
    }
  }

  var properties: Properties<State> {
    Always("no committed record is lost") { s in s.log.contains { s.committed.isPrefix(of: $0) } }
    Always("the ISR and the ELR have all that is committed") { s in
      s.isr.union(s.elr).allSatisfy { b in s.status[b] == .crashed || s.committed.isPrefix(of: s.log[b]) }
    }
    Lemmas {
      Always("the leader is in the ISR, and has what is below its high watermark") { s in
        guard let leader = s.runningLeader else { return true }
        return s.isr.contains(leader.id) && s.log[leader.id].agrees(with: s.committed, upTo: leader.highWatermark.value)
      }
      Always("a follower has what it has fetched since its restart") { s in
        s.running.allSatisfy { b in
          guard let leader = s.runningLeader, let fetch = leader.fetches[b] else { return true }
          return fetch.brokerEpoch < s.brokerEpoch[b]
            || s.log[b].agrees(with: s.log[leader.id], upTo: fetch.offset.value)
        }
      }
      if hasELR { Always("no fenced broker is in the ISR") { s in s.isr.isDisjoint(with: s.fenced) } }
      Step("broker epochs and a leader's high watermark never fall") { before, after in
        Broker.all.allSatisfy { b in before.brokerEpoch[b] <= after.brokerEpoch[b] }
          && (before.leader?.highWatermark ?? 0) <= (after.leader?.highWatermark ?? .max)
      }
      Step("the log of a broker that is down stays as it is") { before, after in
        before.running.complement.allSatisfy { b in before.log[b] == after.log[b] }
      }
      Step("a change of the ISR ends the open request") { s, t in s.isr == t.isr || t.leader?.expansion == nil }
      EventuallyAlways("requests to the controller end") { s in s.leader?.expansion == nil }
    }
    EventuallyAlways("the running brokers are in sync, and commit all that they have") { s in
      guard let leader = s.runningLeader else { return false }
      return s.written == maxRecords && s.isr == s.running && leader.highWatermark == s.log[leader.id].count
    }
    Sometimes("a broker loses a committed record") { s in s.isr.contains { b in s.log[b].count < s.committed.count } }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    let progress = "the running brokers are in sync, and commit all that they have"
    Model("an unclean shutdown", KafkaUncleanShutdown<3>()).faults([.crash: 1])
    Model("an unclean shutdown, two records", KafkaUncleanShutdown<3>(maxRecords: 2)).faults([.crash: 1])
    Model("a clean and an unclean shutdown, and both brokers return", KafkaUncleanShutdown<3>())
      .faults([.crash: 1, .pause: 1]).fairness(.weak.each, of: "Register")

    Model("two brokers stay down", KafkaUncleanShutdown<3>()).faults([.pause: 2]).refutes(progress)
    Model("two unclean shutdowns", KafkaUncleanShutdown<3>()).faults([.crash: 2]).refutes("no committed record is lost")
    // The last ISR member restarts with a record missing, and the other broker then truncates its own copy.
    Model("the last replica standing", KafkaUncleanShutdown<3>(hasELR: false)).faults([.crash: 1, .pause: 1])
      .refutes("no committed record is lost")
    Model("the leader commits alone", KafkaUncleanShutdown<3>(isMinISRStrict: false)).faults([.crash: 1])
      .expects(.violates("the ISR and the ELR have all that is committed"))

    Scenario("an eligible replica takes over from the last one standing", KafkaUncleanShutdown<3>()) {
      "Produce"
      "Fetch(b1)"
      "ShrinkISR(b2)"
      "AdvanceHighWatermark"
      "ShutDown(b1)"
      "Crash(b0, 0)"
      "Register(b0)"
      Check("only the broker that is down is eligible") { s in s.isr.isEmpty && s.elr == [1] && s.log[0].isEmpty }
      "Register(b1)"
      "Elect(b1)"
      "Fetch(b0)"
      Check("the old leader has its record again") { s in s.log[0].count == 1 }
    }
  }
}
