import DistCheck

/// SWIM: group members probe each other and gossip about failures. An unresponsive member is first marked as suspect,
/// which gives it time to refute the suspicion before it is declared dead.
///
/// Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol", 2002.
/// `Probe` and `Expire` are named as in Halterman's TLA+ module `SWIM`.
///
/// Membership information is piggybacked on every probe and reply. A suspected member thus learns of the
/// suspicion, and responds by announcing that it is alive. An incarnation number distinguishes this
/// announcement from those made before the suspicion. Only the member itself can increment its incarnation
/// number, and it does so only when suspected.
///
/// Assumptions: all members know each other from the start, and crashed members never recover (but see ``SWIMRejoin``).
/// A probe represents both the direct ping and the indirect pings, and is lost only if all of them are lost.
/// ``SWIMProbes`` models the individual messages. Members probe each other in turn, so the suspicion timeout is
/// measured in probes.
struct SWIM<let members: Int>: Specification {
  /// The number of further probes after which a suspect is declared dead. If it is 0, there is no suspicion phase, and
  /// a member is declared dead after one lost probe.
  var patience = 1
  var raisesIncarnation = true
  /// Whether "suspect" overrides "alive" if both have the same incarnation number.
  var suspicionWins = true
  /// Whether only member 0 probes, and does not crash. The others can then learn of a crash only from that member.
  var onlyFirstProbes = false

  enum Members {}
  typealias Member = ID<Members, members>
  typealias Incarnation = Bounded<0, 3>

  /// What a member knows of another, or of itself.
  enum Opinion: Equatable {
    case alive(Incarnation)
    case suspect(Incarnation)
    case dead

    var isSuspect: Bool { if case .suspect = self { true } else { false } }

    var incarnation: Incarnation? {
      switch self {
      case .alive(let number), .suspect(let number): number
      case .dead: nil
      }
    }
  }

  struct State: Variables {
    var opinions = Member.Map(Member.Map(Opinion.alive(0)))
    /// How many times each member has probed each suspect since it heard of the suspicion.
    var probes = Member.Map(Member.Map<Bounded<0, 2>>(0))
    var crashed = Member.Set()
  }

  /// Whether a new opinion replaces an old one, according to section 4.2 of the paper.
  func overrides(_ new: Opinion, _ old: Opinion) -> Bool {
    switch (new, old) {
    case (_, .dead): false
    case (.dead, _): true
    case (.alive(let i), .alive(let j)), (.suspect(let i), .suspect(let j)): i > j
    case (.suspect(let i), .alive(let j)): i > j || i == j && suspicionWins
    case (.alive(let i), .suspect(let j)): i > j || i == j && !suspicionWins
    }
  }

  /// Member i merges member j's membership information into its own, and refutes any suspicion about itself.
  func hear(_ s: inout State, _ i: Member, from j: Member) {
    for k in Member.all where overrides(s.opinions[j][k], s.opinions[i][k]) {
      s.opinions[i][k] = s.opinions[j][k]
      s.probes[i][k] = 0
    }
    if case .suspect(let incarnation) = s.opinions[i][i] {
      s.opinions[i][i] = .alive(raisesIncarnation ? incarnation + 1 : incarnation)
    }
  }

  func probe(_ s: inout State, _ i: Member, _ j: Member, isAnswered: Bool) {
    switch s.opinions[i][j] {
    case .suspect: if s.probes[i][j] < patience { s.probes[i][j] += 1 }
    case .alive(let incarnation): if !isAnswered { s.opinions[i][j] = patience > 0 ? .suspect(incarnation) : .dead }
    case .dead: break
    }
    if isAnswered {
      hear(&s, j, from: i)
      hear(&s, i, from: j)
    }
  }

  var actions: Actions<State> {
    Action("Probe", for: Member.self, Member.self, fairness: .weak.each) { s, i, j in
      i != j && !s.crashed.contains(i) && s.opinions[i][j] != .dead && (!onlyFirstProbes || i == 0)
    } then: { s, i, j in
      probe(&s, i, j, isAnswered: !s.crashed.contains(j))
    }
    Action("LoseProbe", for: Member.self, Member.self, fault: .loss) { s, i, j in
      i != j && s.crashed.isDisjoint(with: [i, j]) && s.opinions[i][j] != .dead
    } then: { s, i, j in
      probe(&s, i, j, isAnswered: false)
    }
    Action("Expire", for: Member.self, Member.self, fairness: .weak.each) { s, i, j in
      !s.crashed.contains(i) && s.opinions[i][j].isSuspect && s.probes[i][j] == patience
    } then: { s, i, j in
      s.opinions[i][j] = .dead
      s.probes[i][j] = 0
    }
    Action("Crash", for: Member.self, fault: .crash) { s, i in
      !s.crashed.contains(i) && (!onlyFirstProbes || i != 0)
    } then: { s, i in
      s.crashed.insert(i)
    }
  }

  var properties: Properties<State> {
    Always("no live member is declared dead") { s in
      s.crashed.complement.allSatisfy { i in s.crashed.complement.allSatisfy { j in s.opinions[i][j] != .dead } }
    }
    EventuallyAlways("everybody knows who is alive") { s in
      s.crashed.complement.allSatisfy { i in
        Member.all.allSatisfy { j in
          !s.opinions[i][j].isSuspect && (s.opinions[i][j] == .dead) == s.crashed.contains(j)
        }
      }
    }
    Lemmas {
      Always("only a suspect's time runs") { s in
        Member.all.allSatisfy { i in Member.all.allSatisfy { j in s.opinions[i][j].isSuspect || s.probes[i][j] == 0 } }
      }
      Always("nobody suspects itself") { s in Member.all.allSatisfy { i in !s.opinions[i][i].isSuspect } }
      Step("a crashed member does nothing") { before, after in
        before.crashed.allSatisfy { i in before.opinions[i] == after.opinions[i] }
      }
      Step("incarnation numbers never fall, and death is final") { before, after in
        Member.all.allSatisfy { i in
          Member.all.allSatisfy { j in
            guard let new = after.opinions[i][j].incarnation else { return true }
            return before.opinions[i][j].incarnation.map { $0 <= new } ?? false
          }
        }
      }
      Always("only the member itself raises its incarnation number") { s in
        Member.all.allSatisfy { j in
          s.opinions.allSatisfy { ($0[j].incarnation ?? 0) <= (s.opinions[j][j].incarnation ?? .max) }
        }
      }
      Step("only a suspect raises its incarnation number") { s, t in
        Member.all.allSatisfy { j in
          guard let old = s.opinions[j][j].incarnation, let new = t.opinions[j][j].incarnation else { return true }
          return new == old || s.opinions.contains { $0[j] == .suspect(old) }
        }
      }
      // This ensures that a member's view does not depend on the order in which updates arrive.
      Always("of two opinions, exactly one overrides the other") { s in
        s.opinions.allSatisfy { a in
          s.opinions.allSatisfy { b in
            Member.all.allSatisfy { k in a[k] == b[k] || overrides(a[k], b[k]) != overrides(b[k], a[k]) }
          }
        }
      }
    }
    EventuallyAlways("every crash is detected") { s in
      s.crashed.allSatisfy { j in s.opinions.contains { $0[j] == .dead } }
    }
    Sometimes("a member is declared dead") { s in s.opinions.contains { $0.contains(.dead) } }
    Sometimes("a suspect objects") { s in Member.all.contains { i in s.opinions[i][i] == .alive(1) } }
  }

  /// Each lost probe can lead to another incarnation.
  func constraint(_ s: State) -> Bool { Member.all.allSatisfy { i in s.opinions[i][i] != .alive(.max) } }

  /// The last surviving member has nobody to probe, and a probe changes nothing once the members agree.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("a lost probe and a crash", SWIM<3>()).faults([.loss: 1, .crash: 1])
      .expects(.holds, distinctStates: 1_327, generatedStates: 5_623, depth: 11)
    Model("two lost probes, and more patience", SWIM<3>(patience: 2)).faults([.loss: 2, .crash: 1])
      .expects(.holds, distinctStates: 20_023, generatedStates: 87_307, depth: 15)
    // The suspicion expires before the suspect has heard of it.
    Model("two lost probes", SWIM<3>()).faults([.loss: 2]).expects(.violates("no live member is declared dead"))
    Model("no suspicion", SWIM<3>(patience: 0)).faults([.loss: 1])
      .expects(.violates("no live member is declared dead"))
    // The suspect answers, but its "alive" looks like the old one.
    Model("no incarnations", SWIM<3>(raisesIncarnation: false)).faults([.loss: 1])
      .expects(.violates("no live member is declared dead"))
    // Members that have not yet noticed a crash keep clearing the suspicions of those that have.
    Model("no incarnations, and alive wins", SWIM<3>(raisesIncarnation: false, suspicionWins: false))
      .faults([.crash: 1]).refutes("everybody knows who is alive")
    Model("two crashes", SWIM<3>()).faults([.crash: 2]).checking(
      "a crashed member does nothing", "everybody knows who is alive", "every crash is detected",
      "incarnation numbers never fall, and death is final", "only the member itself raises its incarnation number")
    Model("news of a crash spreads", SWIM<3>(onlyFirstProbes: true)).faults([.crash: 1])
      .checking("everybody knows who is alive")

    Scenario("a second suspicion overrides the first alive", SWIM<3>()) {
      "LoseProbe(m0, m1)"
      "Probe(m0, m1)"
      "LoseProbe(m0, m1)"
      "Probe(m0, m2)"
      Check("the third member suspects too") { s in s.opinions[2][1] == .suspect(1) }
    }

    Model("all crash", SWIM<3>()).faults([.crash: 3]).refutes("every crash is detected")
  }
}
