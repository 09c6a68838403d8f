import DistCheck

/// PBFT's checkpoints, water marks and state transfer. These let replicas truncate their logs, and let a lagging
/// replica catch up even after the messages that it missed have been discarded.
///
/// Castro and Liskov, "Practical Byzantine Fault Tolerance", 1999, sections 4.3 and 4.4. We use the same names.
///
/// At fixed sequence number intervals, each replica takes a checkpoint of its state and multicasts the digest. The
/// checkpoint becomes stable once there are 2f + 1 matching messages. Its sequence number is then the new low water
/// mark h, and the log up to h is discarded. A replica orders requests only up to the high water mark h + k. If it does
/// not have the state at h, it fetches that state from another replica.
///
/// Assumptions: there are four replicas, and f is 1. Faulty replicas are stateless. They can sign any commit or
/// checkpoint message and offer forged states, and they withhold everything they know during a view change. Digests
/// never collide.
///
/// ``PBFTMessages`` shows that at most one request is prepared per sequence number and view. This model therefore
/// merges the first two phases into one step, and has no explicit primary. Replicas prepare requests in sequence number
/// order, so null requests are not needed. There are at most six sequence numbers and one view change. All replicas
/// leave the first view simultaneously.
///
/// Liveness: a correct replica retransmits each message until it discards it. The model therefore needs no network, and
/// a replica simply reads the messages that the others hold. Discarded messages and messages from faulty replicas may
/// or may not arrive.
struct PBFTCheckpoints<let correct: Int>: Specification {
  var numbers = 6
  /// A replica takes a checkpoint at each multiple of this number.
  var period = 2
  /// The distance between the water marks.
  var k = 4
  var changesView = false
  /// How many matching messages make a checkpoint stable.
  var checkpointQuorum = 3

  var f: Int { 1 }
  var faulty: Int { 3 * f + 1 - correct }
  /// The correct replicas.
  enum Replicas {}
  typealias Replica = ID<Replicas, correct>
  typealias Number = Bounded<1, 6>
  /// The first primary proposes a for every unused sequence number, and the second proposes b. No client ever
  /// sends `forged`.
  enum Request: Enumeration { case a, b, forged }
  /// The service state is the list of executed requests. The list also serves as its own digest.
  typealias History = Log<6, Request>

  struct Memory {
    /// False from the end of the first view until the replica enters the second.
    var isActive = true
    /// The requests that the replica has prepared in this view. It has sent a commit message for each.
    var log = Number.Map<Request?>(nil)
    var executed = History()
    /// The replica's copies of the state. It has sent a checkpoint message for each.
    var checkpoints = Number.Map<History?>(nil)
    /// The digest of the last stable checkpoint, for which it has the proof.
    var stable = History()

    /// The low water mark.
    var h: Int { stable.count }
  }

  struct NewView {
    /// The latest stable checkpoint in the view-change messages. Its number is the paper's min-s.
    var stable = History()
    /// The paper's O: the prepared requests after that checkpoint.
    var kept = Number.Map<Request?>(nil)
  }

  struct State: Variables {
    var replica = Replica.Map(Memory())
    var newView: NewView?
  }

  var interchangeable: Interchangeable { Replica.self }

  var actions: Actions<State> {
    // The replica prepares the next request between its water marks.
    Action("Commit", for: Replica.self, finding: Number.self, fairness: .weak) { s, i in
      let me = s.replica[i]
      return Number.allValues.first { n in me.isActive && me.h < n && n <= min(me.h + k, numbers) && me.log[n] == nil }
    } then: { s, i, n in
      s.replica[i].log[n] = s.newView.map { $0.kept[n] ?? .b } ?? .a
    }

    // The "ByLuck" actions may also use discarded messages and those of faulty replicas, which need not arrive.
    for isLucky in [false, true] {
      Action(isLucky ? "ExecuteByLuck" : "Execute", for: Replica.self, Number.self, fairness: isLucky ? .none : .weak) {
        s, i, n in
        n == s.replica[i].executed.count + 1 && isCommitted(s, i, n, isLucky)
      } then: { s, i, n in
        s.replica[i].executed.append(s.replica[i].log[n]!)
        if n % period == 0 { s.replica[i].checkpoints[n] = s.replica[i].executed }
      }
      // Replica i gets the proof for a checkpoint that j has announced. It may not have reached that checkpoint itself.
      Action(
        isLucky ? "StabilizeByLuck" : "Stabilize", for: Replica.self, Replica?.self, Number.self, finding: History.self,
        fairness: isLucky ? .none : .weak
      ) { s, i, j, n in
        guard n > s.replica[i].h, let d = checkpoint(s, n, of: j) else { return nil }
        return hasProof(s, n, d, isLucky) ? d : nil
      } then: { s, i, _, _, d in
        moveWaterMarks(&s.replica[i], to: d)
      }
    }

    // State transfer. One sender is enough, since the proof has the digest.
    Action("Fetch", for: Replica.self, Replica?.self, finding: History.self, fairness: .weak) { s, i, j in
      let me = s.replica[i]
      guard me.executed.count < me.h, let copy = checkpoint(s, Number(me.h), of: j) else { return nil }
      return copy == me.stable ? copy : nil
    } then: { s, i, _, copy in
      s.replica[i].executed = copy
      s.replica[i].checkpoints[Number(copy.count)] = copy
    }

    if changesView {
      // The new primary has the view-change messages of these replicas, and of the faulty ones.
      Action("ViewChange", for: Replica.Set.self) { s, senders in
        s.newView == nil && senders.count + faulty >= 2 * f + 1
      } then: { s, senders in
        var m = NewView()
        for j in senders where s.replica[j].h > m.stable.count { m.stable = s.replica[j].stable }
        for j in senders {
          for n in Number.allValues where n > m.stable.count { m.kept[n] = s.replica[j].log[n] ?? m.kept[n] }
        }
        s.newView = m
        for i in Replica.all {
          s.replica[i].isActive = false
          // Only a third view would need these certificates again.
          s.replica[i].log = Number.Map(nil)
        }
      }
      // The replica will prepare the requests after min-s again, but it executes none of them twice.
      Action("EnterView", for: Replica.self, finding: NewView.self, fairness: .weak) { s, i in
        s.replica[i].isActive ? nil : s.newView
      } then: { s, i, m in
        s.replica[i].isActive = true
        if m.stable.count > s.replica[i].h { moveWaterMarks(&s.replica[i], to: m.stable) }
      }
    }
  }

  /// The paper's committed-local. A replica that has discarded number n may have sent a commit message before.
  func isCommitted(_ s: State, _ i: Replica, _ n: Number, _ isLucky: Bool) -> Bool {
    guard let request = s.replica[i].log[n] else { return false }
    let commits = s.replica.count { other in other.log[n] == request || isLucky && other.h >= n }
    return commits + (isLucky ? faulty : 0) >= 2 * f + 1
  }

  /// The state that replica j offers for number n; nil stands for a faulty replica.
  func checkpoint(_ s: State, _ n: Number, of j: Replica?) -> History? {
    if let j { return s.replica[j].checkpoints[n] }
    var forgery = History()
    for _ in 0..<n.value { forgery.append(.forged) }
    return forgery
  }

  /// Whether a quorum of checkpoint messages with digest d is available, either individually or from a replica that has
  /// collected them.
  func hasProof(_ s: State, _ n: Number, _ d: History, _ isLucky: Bool) -> Bool {
    if s.replica.contains(where: { other in other.stable == d }) { return true }
    let signers = s.replica.count { other in other.checkpoints[n] == d || isLucky && d.isPrefix(of: other.stable) }
    return signers + (isLucky ? faulty : 0) >= checkpointQuorum
  }

  /// Garbage collection. The stable checkpoint itself stays, since other replicas may have to fetch it.
  func moveWaterMarks(_ me: inout Memory, to d: History) {
    me.stable = d
    for n in Number.allValues where n <= me.h { me.log[n] = nil }
    for n in Number.allValues where n < me.h { me.checkpoints[n] = nil }
  }

  /// Stopping is not a deadlock, because the model runs out of sequence numbers.
  func mayStop(_ s: State) -> Bool { true }

  var properties: Properties<State> {
    Always("agreement") { s in
      s.replica.allSatisfy { x in
        s.replica.allSatisfy { y in x.executed.count > y.executed.count || x.executed.isPrefix(of: y.executed) }
      }
    }
    Eventually("all numbers are executed") { s in s.replica.allSatisfy { me in me.executed.count == numbers } }
    Eventually("the last checkpoint becomes stable") { s in s.replica.allSatisfy { me in me.h > numbers - period } }
    Always("f + 1 correct replicas have reached a stable checkpoint") { s in
      s.replica.allSatisfy { me in s.replica.count { other in me.stable.isPrefix(of: other.executed) } > f }
    }
    Always("the log lies between the water marks") { s in
      s.replica.allSatisfy { me in Number.allValues.allSatisfy { n in me.log[n] == nil || me.h < n && n <= me.h + k } }
    }
    Always("a replica keeps exactly its checkpoints from the low water mark on") { s in
      s.replica.allSatisfy { me in
        Number.allValues.allSatisfy { n in
          let isDue = n % period == 0 && me.h <= n && n <= me.executed.count
          guard let copy = me.checkpoints[n] else { return !isDue }
          return isDue && n == copy.count && copy.isPrefix(of: me.executed)
        }
      }
    }
    Step("water marks never fall, and no execution is undone") { s, t in
      Replica.all.allSatisfy { i in
        s.replica[i].stable.isPrefix(of: t.replica[i].stable)
          && s.replica[i].executed.isPrefix(of: t.replica[i].executed)
      }
    }
    Always("no replica prepares another request for an executed number") { s in
      s.replica.allSatisfy { me in
        Number.allValues.allSatisfy { n in
          me.log[n] == nil || s.replica.allSatisfy { n > $0.executed.count || $0.executed[n.value] == me.log[n] }
        }
      }
    }
    Sometimes("a replica is more than a whole log behind") { s in
      s.replica.contains { me in me.executed.count + k < me.h }
    }
    if changesView {
      // The first view never stalls here, so the other properties would hold even if no view change could succeed.
      Temporal("the view can change at any moment", always(now { s in s.newView == nil } ==> enabled("ViewChange")))
      Sometimes("a new view begins at a checkpoint, and keeps a request") { s in
        s.newView.map { m in !m.stable.isEmpty && m.kept.contains(.a) } ?? false
      }
    }
  }

  static var models: Models {
    // The faulty replica may fall silent at any moment.
    Model("six numbers", PBFTCheckpoints<3>()).symmetric()
    Model("view change", PBFTCheckpoints<3>(numbers: 2, period: 1, k: 1, changesView: true)).symmetric()
    Model("view change with three numbers", PBFTCheckpoints<3>(numbers: 3, period: 1, k: 2, changesView: true))
      .symmetric()

    Model("two of four are faulty", PBFTCheckpoints<2>(numbers: 2)).symmetric().refutes("all numbers are executed")
    // Two correct replicas go ahead with the help of the faulty one, and discard what the third has missed.
    Model("no state transfer", PBFTCheckpoints<3>(numbers: 2)).symmetric().fairness(.none, of: "Fetch")
      .refutes("all numbers are executed")
    // The high water mark is below the first checkpoint, so it never moves.
    Model("the log is shorter than the period", PBFTCheckpoints<3>(k: 1)).symmetric().refutes(
      "all numbers are executed")
    Model("f + 1 messages make a checkpoint stable", PBFTCheckpoints<3>(checkpointQuorum: 2)).symmetric()
      .refutes("f + 1 correct replicas have reached a stable checkpoint")
  }
}
