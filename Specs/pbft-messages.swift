import DistCheck

/// Practical Byzantine fault tolerance with the paper's five message types: four replicas execute requests in the same
/// order, even if one of them is faulty. ``PBFT`` abstracts the messages away, so it scales to more replicas and views.
///
/// Castro and Liskov, "Practical Byzantine Fault Tolerance", 1999, sections 4.2 and 4.4. We use the same names.
///
/// Assumptions: the signatures of replicas and clients cannot be forged. Messages are multicast, and can be lost,
/// delayed, reordered and duplicated, so they are modelled as a grow-only set. A replica waits until this set contains
/// a quorum of matching prepare or commit messages, and then handles them in one step. Diagrams show the message that
/// completes the quorum.
///
/// The faulty replica can send any pre-prepare or new-view message that a backup would accept. Its prepare and commit
/// messages are not stored; instead, they count towards every request. For each sequence number, its view-change
/// message contains either the latest certificate that it can construct, or no certificate.
///
/// There are two requests, up to two sequence numbers and up to three views. Checkpoints are left to
/// ``PBFTCheckpoints``, so min-s is 0. The model omits clients, replies, and the timestamps that prevent a request from
/// being executed twice. A replica executes a request only in a view in which it has prepared that request. Like the
/// backups, the primary has a timer.
///
/// Liveness: messages from correct replicas eventually arrive. Timers expire in every view except the last.
///
///     distcheck Specs/pbft-messages.swift --model "a faulty primary is replaced" --lanes
struct PBFTMessages: Specification {
  /// Which replica is faulty. Replica v is the primary of view v.
  var faulty = 0
  /// Whether the faulty replica lies. Otherwise it is silent.
  var lies = true
  var lastView = 1
  /// How many sequence numbers there are.
  var numbers = 2
  /// Whether every backup misses the pre-prepare message for sequence number 1 in view 0, which leaves a gap.
  var losesFirstPrePrepare = false
  /// Whether a replica waits for commit messages. Otherwise it executes a request as soon as it is prepared.
  var waitsForCommits = true
  /// Whether the replica after the faulty one is also down, which is one more failure than PBFT tolerates.
  var isAnotherDown = false

  var f: Int { 1 }
  enum Replicas {}
  typealias Replica = ID<Replicas, 4>
  typealias View = Bounded<0, 2>
  typealias Number = Bounded<1, 2>
  /// The digests of the null request and of two client requests.
  enum Digest: Enumeration { case null, a, b }

  /// Proof that a request was prepared. It represents a pre-prepare message and 2f matching prepare messages.
  struct Certificate: Equatable {
    var v: View
    var n: Number
    var d: Digest
  }
  typealias Certificates = ValueSet<4, Certificate>

  /// View-change messages for one view: who has signed them, and all their certificates.
  struct ViewChanges {
    var signers = Replica.Set()
    var certificates = Certificates()

    mutating func add(_ p: Certificates, from j: Replica) {
      signers.insert(j)
      for certificate in p { certificates.insert(certificate) }
    }
  }

  /// Pre-prepare messages for one view: the digest for each sequence number.
  typealias PrePrepares = Map<Number, 2, Digest?>

  /// v is the view, n the sequence number, d the digest, and i the sender.
  enum Message: NetworkMessage {
    case prePrepare(v: View, n: Number, d: Digest)
    case prepare(v: View, n: Number, d: Digest, i: Replica)
    case commit(v: View, n: Number, d: Digest, i: Replica)
    case viewChange(v: View, P: Certificates, i: Replica)
    case newView(v: View, V: ViewChanges, O: PrePrepares)
  }

  struct Memory {
    var view: View = 0
    /// False from the time that the replica sends its view-change message until it enters the view.
    var isActive = true
    var prePrepared = PrePrepares(nil)
    /// The paper's P: the latest certificate that the replica has for each sequence number.
    var prepared = Certificates()
    /// The paper's V, while a new primary collects it.
    var viewChanges = ViewChanges()
    var executed = Log<2, Digest>()
  }

  struct State: Variables {
    var replica = Replica.Map(Memory())
    var network = Network<36, Message>(.growing)
  }

  var liar: Replica { Replica(ordinal: faulty) }
  var correct: Replica.Set { Replica.Set { i in i != liar && !(isAnotherDown && i.index == (faulty + 1) % 4) } }
  func primary(_ v: View) -> Replica { Replica(ordinal: v.value) }

  // Normal-case operation (4.2).

  func acceptsPrePrepare(_ s: State, _ i: Replica, _ v: View, _ n: Number, _ d: Digest) -> Bool {
    if losesFirstPrePrepare && v == 0 && n == 1 { return false }
    // The message comes with the request, and no client signs the null request.
    return d != .null && s.replica[i].view == v && s.replica[i].isActive && s.replica[i].prePrepared[n] == nil
  }

  func accept(_ s: inout State, _ i: Replica, _ v: View, _ n: Number, _ d: Digest) {
    s.replica[i].prePrepared[n] = d
    if i != primary(v) { s.network.send(.prepare(v: v, n: n, d: d, i: i)) }
  }

  /// The replicas that have sent this message, or could forge it.
  func senders(_ s: State, of message: (Replica) -> Message) -> Replica.Set {
    Replica.Set { j in j == liar ? lies : s.network.contains(message(j)) }
  }

  /// Whether there are 2f prepare messages from different backups.
  func hasPrepares(_ s: State, _ v: View, _ n: Number, _ d: Digest) -> Bool {
    senders(s) { j in .prepare(v: v, n: n, d: d, i: j) }.subtracting(Replica.Set(primary(v))).count >= 2 * f
  }

  /// Whether there are 2f + 1 commit messages from different replicas.
  func hasCommits(_ s: State, _ v: View, _ n: Number, _ d: Digest) -> Bool {
    senders(s) { j in .commit(v: v, n: n, d: d, i: j) }.count >= 2 * f + 1
  }

  /// The paper's prepared(m, v, n, i), for the view that i is in.
  func isPrepared(_ s: State, _ i: Replica, _ v: View, _ n: Number, _ d: Digest) -> Bool {
    s.replica[i].view == v && s.replica[i].prepared.contains(Certificate(v: v, n: n, d: d))
  }

  // View changes (4.4).

  /// The paper's O. Each sequence number up to max-s gets the request of its highest view, or else the null request.
  func prePrepares(for viewChanges: ViewChanges) -> PrePrepares {
    PrePrepares { n in
      var highest: Certificate?
      for c in viewChanges.certificates where c.n == n && c.v >= highest?.v ?? 0 { highest = c }
      return viewChanges.certificates.contains { c in c.n >= n } ? highest?.d ?? .null : nil
    }
  }

  func awaitsViewChange(_ s: State, _ i: Replica, _ v: View, from j: Replica) -> Bool {
    i == primary(v) && s.replica[i].view == v && !s.replica[i].isActive && !s.replica[i].viewChanges.signers.contains(j)
  }

  /// With 2f view-change messages besides its own, the primary begins the view.
  func collect(_ s: inout State, _ i: Replica, _ p: Certificates, from j: Replica) {
    s.replica[i].viewChanges.add(p, from: j)
    let v = s.replica[i].view
    let viewChanges = s.replica[i].viewChanges
    if viewChanges.signers.count < 2 * f + 1 { return }
    let o = prePrepares(for: viewChanges)
    s.network.send(.newView(v: v, V: viewChanges, O: o))
    enter(&s, i, v, o)
  }

  /// A backup recomputes the pre-prepare messages (O), since the primary may be faulty.
  func acceptsNewView(_ s: State, _ i: Replica, _ v: View, _ viewChanges: ViewChanges, _ o: PrePrepares) -> Bool {
    isBefore(s, i, v) && viewChanges.signers.count >= 2 * f + 1 && o == prePrepares(for: viewChanges)
  }

  /// Whether replica i has yet to enter view v.
  func isBefore(_ s: State, _ i: Replica, _ v: View) -> Bool {
    s.replica[i].view < v || s.replica[i].view == v && !s.replica[i].isActive
  }

  func enter(_ s: inout State, _ i: Replica, _ v: View, _ o: PrePrepares) {
    s.replica[i] = Memory(view: v, prepared: s.replica[i].prepared, executed: s.replica[i].executed)
    for n in Number.allValues { if let d = o[n] { accept(&s, i, v, n, d) } }
    // No replica can use the message any more. Removing it merges states that differ only in its V.
    if !correct.contains(where: { j in isBefore(s, j, v) }) { removeNewView(&s, v) }
  }

  func removeNewView(_ s: inout State, _ v: View) {
    s.network.removeAll { m in if case .newView(v, _, _) = m { true } else { false } }
  }

  // The faulty replica.

  /// The faulty replica's certificates (P) for view v, one per number in `shown`, or nil if any is
  /// unavailable.
  func forgedCertificates(_ s: State, _ v: View, _ shown: Subset<Number>) -> Certificates? {
    var p = Certificates()
    for n in shown {
      var latest: Certificate?
      for w in View.allValues where w < v {
        for d in Digest.allValues where hasPrepares(s, w, n, d) { latest = Certificate(v: w, n: n, d: d) }
      }
      guard let latest else { return nil }
      p.insert(latest)
    }
    return p
  }

  /// The faulty replica's set of view-change messages (V) for view v, or nil if one of them is unavailable.
  func forgedViewChanges(_ s: State, _ v: View, _ signers: Replica.Set, _ shown: Subset<Number>) -> ViewChanges? {
    var viewChanges = ViewChanges()
    for case .viewChange(v, let p, let j) in s.network where signers.contains(j) { viewChanges.add(p, from: j) }
    if signers.contains(liar), let p = forgedCertificates(s, v, shown) { viewChanges.add(p, from: liar) }
    return viewChanges.signers == signers ? viewChanges : nil
  }

  /// The actions of correct replica i.
  @ActionsBuilder<State>
  func actions(of i: Replica, named name: String) -> Actions<State> {
    // The primary assigns the next sequence number to a request. Later primaries take b first, so that views compete.
    Action("\(name).PrePrepare", finding: Number.self, fairness: .weak) { s in
      guard i == primary(s.replica[i].view) && s.replica[i].isActive else { return nil }
      return Number.allValues.first { n in s.replica[i].prePrepared[n] == nil && n <= numbers }
    } then: { s, n in
      let (first, second): (Digest, Digest) = i == 0 ? (.a, .b) : (.b, .a)
      let d = s.replica[i].prePrepared.contains(first) ? second : first
      s.network.send(.prePrepare(v: s.replica[i].view, n: n, d: d))
      accept(&s, i, s.replica[i].view, n, d)
    }
    On("\(name).Prepare", \.network, Message.prePrepare, fairness: .weak) { s, v, n, d in
      acceptsPrePrepare(s, i, v, n, d)
    } then: { s, v, n, d in
      accept(&s, i, v, n, d)
    }
    // The request is prepared, so no other request can get its sequence number in this view.
    On("\(name).Commit", \.network, Message.prepare, fairness: .weak) { s, m in
      let (v, n, d, _) = m
      return s.replica[i].view == v && s.replica[i].prePrepared[n] == d && !isPrepared(s, i, v, n, d)
        && hasPrepares(s, v, n, d)
    } then: { s, m in
      let (v, n, d, _) = m
      if let older = s.replica[i].prepared.first(where: { c in c.n == n }) { s.replica[i].prepared.remove(older) }
      s.replica[i].prepared.insert(Certificate(v: v, n: n, d: d))
      s.network.send(.commit(v: v, n: n, d: d, i: i))
    }
    // The paper's committed-local: enough replicas have prepared the request that every later view will keep it.
    On("\(name).Execute", \.network, Message.commit, fairness: .weak) { s, m in
      let (v, n, d, _) = m
      return n == s.replica[i].executed.count + 1 && isPrepared(s, i, v, n, d)
        && (hasCommits(s, v, n, d) || !waitsForCommits)
    } then: { s, m in
      let (_, _, d, _) = m
      s.replica[i].executed.append(d)
    }

    if lastView > 0 {
      // The replica's timer expires.
      Action("\(name).ViewChange", fairness: .weak) { s in
        s.replica[i].view < lastView
      } then: { s in
        let v = View(s.replica[i].view + 1)
        let p = s.replica[i].prepared
        s.replica[i] = Memory(view: v, isActive: false, prepared: p, executed: s.replica[i].executed)
        s.network.send(.viewChange(v: v, P: p, i: i))
        if i == primary(v) { collect(&s, i, p, from: i) }
      }
      On("\(name).EnterView", \.network, Message.newView, fairness: .weak) { s, v, viewChanges, o in
        acceptsNewView(s, i, v, viewChanges, o)
      } then: { s, v, _, o in
        enter(&s, i, v, o)
      }
    }
    if (1..<lastView + 1).contains(i.index) {
      On("\(name).Collect", \.network, Message.viewChange, fairness: .weak) { s, v, _, j in
        awaitsViewChange(s, i, v, from: j)
      } then: { s, _, p, j in
        collect(&s, i, p, from: j)
      }
      if lies {
        Action("\(name).CollectForged", for: Subset<Number>.self, finding: Certificates.self, fault: .byzantine) {
          s, shown in
          let v = s.replica[i].view
          return awaitsViewChange(s, i, v, from: liar) ? forgedCertificates(s, v, shown) : nil
        } then: { s, _, p in
          collect(&s, i, p, from: liar)
        }
      }
    }
  }

  /// The actions of the faulty replica when it is the primary of view v.
  @ActionsBuilder<State>
  func lies(in v: View, named name: String) -> Actions<State> {
    Action("\(name).ForgePrePrepare", for: Number.self, Digest.self, fault: .byzantine) { s, n, d in
      n <= numbers && correct.contains { i in acceptsPrePrepare(s, i, v, n, d) }
    } then: { s, n, d in
      s.network.send(.prePrepare(v: v, n: n, d: d))
    }
    if v > 0 {
      // Each new-view message replaces the previous one, which the faulty replica can always resend.
      Action(
        "\(name).ForgeNewView", for: Replica.Set.self, Subset<Number>.self, PrePrepares.self, finding: ViewChanges.self,
        fault: .byzantine
      ) { s, signers, shown, o in
        if numbers == 1 && (shown.contains(2) || o[2] != nil) { return nil }
        guard let i = correct.first(where: { i in isBefore(s, i, v) }),
          let viewChanges = forgedViewChanges(s, v, signers, shown)
        else { return nil }
        return acceptsNewView(s, i, v, viewChanges, o) ? viewChanges : nil
      } then: { s, _, _, o, viewChanges in
        removeNewView(&s, v)
        s.network.send(.newView(v: v, V: viewChanges, O: o))
      }
    }
  }

  var actions: Actions<State> {
    for i in correct { actions(of: i, named: "r\(i.index)").map { $0.by("r\(i.index)") } }
    if lies && faulty <= lastView { lies(in: View(faulty), named: "r\(faulty)").map { $0.by("r\(faulty)") } }
  }

  /// Stopping is not a deadlock, because the model runs out of views.
  func mayStop(_ s: State) -> Bool { true }

  var properties: Properties<State> {
    Always("agreement") { s in
      s.replica.allSatisfy { x in
        s.replica.allSatisfy { y in x.executed.count > y.executed.count || x.executed.isPrefix(of: y.executed) }
      }
    }
    Lemmas {
      Always("one request is prepared for a number in a view") { s in
        s.network.allSatisfy { m in
          guard case .commit(let v, let n, let d, _) = m else { return true }
          return s.network.allSatisfy { other in if case .commit(v, n, let e, _) = other { d == e } else { true } }
        }
      }
      if lastView > 0 {
        // The paper's committed(m, v, n): f + 1 correct replicas have prepared the request.
        Always("a new view keeps what is committed") { s in
          s.network.allSatisfy { m in
            guard case .newView(let later, _, let o) = m else { return true }
            return s.network.allSatisfy { other in
              guard case .commit(let v, let n, let d, _) = other, v < later, o[n] != d else { return true }
              return Replica.all.count { j in s.network.contains(.commit(v: v, n: n, d: d, i: j)) } <= f
            }
          }
        }
        Always("a new view comes from its primary, and a quorum has asked for it") { s in
          s.network.allSatisfy { m in
            guard case .newView(let v, let viewChanges, _) = m else { return true }
            let sender = s.replica[primary(v)]
            return (v == faulty || sender.view > v || sender.view == v && sender.isActive)
              && viewChanges.signers.count > 2 * f
              && viewChanges.signers.allSatisfy { j in j == liar || s.replica[j].view >= v }
          }
        }
      }
      // The paper's invariant that committed-local implies committed. Being prepared in different views is not enough,
      // although it would take four views for replicas to disagree.
      Always("what is executed is committed in one view") { s in
        s.replica.allSatisfy { me in
          Number.allValues.allSatisfy { n in
            n > me.executed.count
              || View.allValues.contains { v in
                Replica.all.count { j in s.network.contains(.commit(v: v, n: n, d: me.executed[n.value], i: j)) } > f
              }
          }
        }
      }
      Step("a replica never goes back on its view, or on what it has accepted there") { s, t in
        Replica.all.allSatisfy { i in
          let old = s.replica[i]
          let new = t.replica[i]
          if old.view != new.view { return old.view < new.view }
          return Number.allValues.allSatisfy { n in
            old.prePrepared[n] == nil || old.prePrepared[n] == new.prePrepared[n]
          }
        }
      }
      Step("a replica keeps what it has executed, and its latest certificates") { s, t in
        Replica.all.allSatisfy { i in
          s.replica[i].executed.isPrefix(of: t.replica[i].executed)
            && s.replica[i].prepared.allSatisfy { old in
              t.replica[i].prepared.contains { new in new == old || new.n == old.n && new.v > old.v }
            }
        }
      }
      // Otherwise a replica's view-change message could omit a request that it has prepared.
      Step("a replica votes only in the view that it has entered") { s, t in
        t.network.allSatisfy { m in
          switch m {
          case .prepare(let v, _, _, let i), .commit(let v, _, _, let i):
            t.replica[i].view == v && t.replica[i].isActive || s.network.contains(m)
          default: true
          }
        }
      }
      Always("a replica prepares only what it has accepted") { s in
        s.replica.allSatisfy { me in me.prepared.allSatisfy { c in c.v < me.view || me.prePrepared[c.n] == c.d } }
      }
      Always("a replica executes only what it has prepared") { s in
        s.replica.allSatisfy { me in
          me.executed.indices.allSatisfy { n in me.prepared.contains { c in c.n == n && c.d == me.executed[n] } }
        }
      }
      Always("only a view change makes a null request") { s in
        s.replica.allSatisfy { me in me.view > 0 || !me.prePrepared.contains(.null) }
      }
      if !lies && numbers > 1 {
        Always("correct primaries give a request one number") { s in
          s.replica.allSatisfy { me in me.executed.count < 2 || me.executed[1] != me.executed[2] }
        }
      }
    }
    // A faulty primary need not propose anything.
    if faulty != lastView {
      Eventually("all numbers are executed") { s in correct.allSatisfy { i in s.replica[i].executed.count == numbers } }
    }
    if losesFirstPrePrepare {
      Sometimes("a null request fills the gap") { s in s.replica.contains { me in me.executed.contains(.null) } }
    }
    if lies && faulty <= lastView {
      Sometimes("the faulty primary gives one number to two requests") { s in
        let accepted = s.replica.keys { me in me.view == faulty && me.prePrepared[1] == .a }
        return !accepted.isEmpty && s.replica.contains { me in me.view == faulty && me.prePrepared[1] == .b }
      }
    }
    if lies && lastView > 0 {
      Sometimes("only the faulty replica shows a certificate") { s in
        s.network.contains { m in
          guard case .newView(_, let viewChanges, _) = m else { return false }
          return !viewChanges.certificates.isEmpty && s.replica.allSatisfy { me in me.prepared.isEmpty }
        }
      }
    }
  }

  static var models: Models {
    Model("silent backup", PBFTMessages(faulty: 3, lies: false, lastView: 0))
    Model("faulty backup", PBFTMessages(faulty: 3, lastView: 0))
    Model("faulty primary", PBFTMessages(lastView: 0))

    Model("view change", PBFTMessages(faulty: 3, lies: false, numbers: 1))
    Model("view change from a faulty primary", PBFTMessages(numbers: 1))
    Model("view change to a faulty primary", PBFTMessages(faulty: 1, numbers: 1))
    Model("view change with two numbers", PBFTMessages(faulty: 3, lies: false))
    Model("view change with a gap", PBFTMessages(faulty: 3, lies: false, losesFirstPrePrepare: true))
    Model("view change with a gap and a faulty backup", PBFTMessages(faulty: 3, losesFirstPrePrepare: true))
    // Only with a third view can there be two certificates for one number.
    Model("two view changes", PBFTMessages(faulty: 3, lies: false, lastView: 2, numbers: 1))
    Model("two view changes and a faulty backup", PBFTMessages(faulty: 3, lastView: 2, numbers: 1))
      .checking("agreement", "a new view keeps what is committed")

    // One replica executes a request that no other replica has prepared, and the next view loses that request.
    Model("no commit phase", PBFTMessages(faulty: 3, numbers: 1, waitsForCommits: false)).refutes("agreement")

    // The paper's figure 1: replica 0 is the primary, and replica 3 is faulty.
    Scenario("normal case", PBFTMessages(faulty: 3, lies: false, lastView: 0, numbers: 1)) {
      "r0.PrePrepare"
      "r1.Prepare"
      "r2.Prepare"
      "r0.Commit(*r1*)"
      "r1.Commit(*r2*)"
      "r2.Commit(*r1*)"
      "r0.Execute(*r2*)"
      "r1.Execute(*r0*)"
      "r2.Execute(*r1*)"
    }
    Scenario("a faulty primary is replaced", PBFTMessages()) {
      // The primary gives number 1 to different requests, and neither is prepared.
      "r0.ForgePrePrepare(1, a)"
      "r1.Prepare(*n: 1, d: a*)"
      "r0.ForgePrePrepare(1, b)"
      "r2.Prepare(*n: 1, d: b*)"
      // Number 2 is prepared at one backup.
      "r0.ForgePrePrepare(2, b)"
      "r2.Prepare(*n: 2*)"
      "r3.Prepare(*n: 2*)"
      "r3.Commit(*r2*)"
      "r1.ViewChange"
      "r2.ViewChange"
      "r1.Collect(*r2*)"
      "r3.ViewChange"
      "r1.Collect(*r3*)"
      // The new view keeps b at number 2, and fills the gap.
      "r2.EnterView"
      "r3.EnterView"
      "r1.Commit(*v: 1, n: 1*r2*)"
      "r2.Commit(*v: 1, n: 1*r3*)"
      "r1.Execute(*r2*)"
      "r1.Commit(*v: 1, n: 2*r3*)"
      "r3.Commit(*v: 1, n: 2*r2*)"
      "r1.Execute(*r3*)"
      Check("null, then b") { s in s.replica[1].executed.elementsEqual([.null, .b]) }
    }
    Scenario("the highest view counts", PBFTMessages(faulty: 3, lastView: 2, numbers: 1)) {
      // Replica 2 prepares request a in view 0, but this is not reported to view 1.
      "r0.PrePrepare"
      "r2.Prepare"
      "r2.Commit"
      "r0.ViewChange"
      "r1.ViewChange"
      "r1.Collect(*r0*)"
      "r1.CollectForged({})"
      "r0.EnterView"
      // View 1 executes b.
      "r1.PrePrepare"
      "r0.Prepare(*v: 1*)"
      "r1.Commit(*v: 1*)"
      "r0.Commit(*v: 1*)"
      "r0.Execute(*r1*)"
      // The primary of view 2 has a certificate for each request.
      "r2.ViewChange"
      "r2.ViewChange"
      "r0.ViewChange"
      "r2.Collect(*r0*)"
      "r2.CollectForged({})"
      Check("b is kept") { s in s.replica[2].prePrepared[1] == .b }
    }
    Scenario("a faulty primary sends two new-view messages", PBFTMessages(faulty: 1)) {
      // No correct replica prepares a request, but the faulty one can make a certificate for number 2.
      "r0.PrePrepare"
      "r0.PrePrepare"
      "r2.Prepare(*n: 2*)"
      "r0.ViewChange"
      "r2.ViewChange"
      // It shows the certificate to one backup.
      "r1.ForgeNewView({r0, r1, r2}, {2}*)"
      "r0.EnterView"
      Check("null, then b") { s in s.replica[0].prePrepared[1] == .null && s.replica[0].prePrepared[2] == .b }
      // It conceals the certificate from another, whose timer has not expired.
      "r1.ForgeNewView({r0, r1, r2}, {}*)"
      "r3.EnterView"
      "r1.ForgePrePrepare(2, a)"
      "r3.Prepare(*v: 1, n: 2, d: a*)"
    }

    Model("silent primary", PBFTMessages(lies: false))
    Model("two silent backups", PBFTMessages(faulty: 2, lies: false, numbers: 1, isAnotherDown: true))
      .refutes("all numbers are executed")
  }
}
