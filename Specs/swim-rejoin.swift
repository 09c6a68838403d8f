import DistCheck

/// SWIM with members that restart and rejoin under their old names. A restarted member has lost its incarnation number,
/// so its "alive" message looks older than the report of its death. It cannot refute that report until it receives it.
///
/// ``SWIM`` models the original protocol (Das, Gupta and Motivala, 2002), in which death is final. Here, as in
/// HashiCorp's memberlist library, a "dead" message also carries an incarnation number, and a higher number overrides
/// it. A member joins through a *push/pull*, a full state exchange with one other member, called its seed.
///
/// If the seed has also restarted, it may not know that the member was declared dead. To handle this, any member that
/// receives a stale "alive" message gossips its accusation again, as proposed in
/// https://github.com/hashicorp/memberlist/pull/345. Without this rule, the member is not readmitted until a later
/// push/pull. With more faults, periodic push/pull is needed even with the rule.
///
/// Assumptions: a member gossips each update once to every other member, including dead ones. A suspicion may expire at
/// any time. A crashed member may stay down forever. Bounds: any member can crash, but the model tracks updates only
/// about the first member, called the *subject*. The fault budget bounds the incarnation numbers.
struct SWIMRejoin<let members: Int>: Specification {
  /// Whether a member that hears an outdated "alive" gossips its "suspect" or "dead" again.
  var repeatsAccusations = true
  var hasPeriodicPushPull = false

  enum Members {}
  typealias Member = ID<Members, members>
  enum Status: Enumeration { case alive, suspect, dead }

  struct News: Equatable {
    var status = Status.alive
    var incarnation: Bounded<0, 7> = 0
  }

  struct State: Variables {
    /// What each member knows of the subject; nil if the subject is not on its list.
    var known = Member.Map<News?>(News())
    /// The peers that each member still has to gossip to.
    var untold = Member.Map(Member.Set())
    var late = Network<2, Packet<Member, News>>(.unordered)
    var up = Member.Set.all
  }

  var subject: Member { 0 }

  func overrides(_ new: News, _ old: News) -> Bool {
    new.incarnation == old.incarnation ? new.status.ordinal > old.status.ordinal : new.incarnation > old.incarnation
  }

  func spread(_ s: inout State, _ i: Member, _ news: News) {
    s.known[i] = news
    s.untold[i] = Member.all.subtracting([i])
  }

  func hear(_ s: inout State, _ i: Member, _ news: News?) {
    guard let news, s.up.contains(i) else { return }
    guard let old = s.known[i] else {
      // Only "alive" puts a member on the list.
      if news.status == .alive { spread(&s, i, news) }
      return
    }
    if overrides(news, old) {
      // The subject refutes an accusation, and also an "alive" from before its restart.
      spread(&s, i, i == subject ? News(incarnation: news.incarnation + 1) : news)
    } else if repeatsAccusations && news.status == .alive && old.status != .alive {
      spread(&s, i, old)
    }
  }

  func pushPull(_ s: inout State, _ i: Member, _ j: Member) {
    let pushed = s.known[i]
    let pulled = s.known[j]
    hear(&s, j, pushed)
    hear(&s, i, pulled)
  }

  func accuse(_ s: inout State, _ i: Member, _ status: Status) {
    spread(&s, i, News(status: status, incarnation: s.known[i]!.incarnation))
  }

  var actions: Actions<State> {
    Action("Probe", for: Member.self, fairness: .weak.each) { s, i in
      s.known[i]?.status == .alive && !s.up.contains(subject)
    } then: { s, i in
      accuse(&s, i, .suspect)
    }
    Action("Expire", for: Member.self, fairness: .weak.each) { s, i in
      s.known[i]?.status == .suspect
    } then: { s, i in
      accuse(&s, i, .dead)
    }
    Action("Gossip", for: Member.self, each: { s, i in s.untold[i] }, fairness: .weak.each) { s, i, j in
      s.untold[i].remove(j)
      hear(&s, j, s.known[i])
    }
    Action("Rejoin", for: Member.self, Member.self) { s, i, seed in
      !s.up.contains(i) && s.up.contains(seed)
    } then: { s, i, seed in
      s.up.insert(i)
      if i == subject { spread(&s, i, News()) }
      pushPull(&s, i, seed)
    }
    if hasPeriodicPushPull {
      // A member picks the subject only while it believes that the subject is alive.
      Action("PushPull", for: Member.self, Member.self, fairness: .weak.each) { s, i, j in
        s.up.contains(i) && s.up.contains(j) && (j != subject || s.known[i]?.status == .alive)
      } then: { s, i, j in
        pushPull(&s, i, j)
      }
    }

    Action("Crash", for: Member.self, fault: .crash) { s, i in
      s.up.contains(i)
    } then: { s, i in
      s.up.remove(i)
      s.known[i] = nil
      s.untold[i] = []
    }
    // The subject is slow, and does not answer a probe in time.
    Action("TimeOut", for: Member.self, fault: .pause) { s, i in
      i != subject && s.known[i]?.status == .alive
    } then: { s, i in
      accuse(&s, i, .suspect)
    }
    Action("Lose", for: Member.self, each: { s, i in s.untold[i] }, fault: .loss) { s, i, j in s.untold[i].remove(j) }
    Action("Delay", for: Member.self, each: { s, i in s.untold[i] }, fault: .delay) { s, i, j in
      s.untold[i].remove(j)
      s.late.send(s.known[i]!, from: i, to: j)
    }
    Action("Arrive", receiving: \.late, fairness: .weak) { s, m in hear(&s, m.to, m.body) }
  }

  var properties: Properties<State> {
    EventuallyAlways("a running member is known to be alive") { s in
      !s.up.contains(subject) || s.up.allSatisfy { i in s.known[i]?.status == .alive }
    }
    EventuallyAlways("the group goes on without a crashed member") { s in
      s.up.contains(subject) || !s.up.isEmpty && s.known.allSatisfy { $0 == nil || $0?.status == .dead }
    }
    EventuallyAlways("the gossip ends") { s in s.untold.allSatisfy { $0.isEmpty } }
    Always("a running member takes itself for alive") { s in
      !s.up.contains(subject) || s.known[subject]?.status == .alive
    }
    Always("a crashed member knows nothing") { s in
      s.up.complement.allSatisfy { i in s.known[i] == nil && s.untold[i].isEmpty }
    }
    Step("a running member never goes back to older news") { before, after in
      after.up.allSatisfy { i in
        guard let old = before.known[i] else { return true }
        guard let new = after.known[i] else { return false }
        return (old.incarnation, old.status.ordinal) <= (new.incarnation, new.status.ordinal)
      }
    }
    Step("only the member itself raises its incarnation number") { before, after in
      Member.all.allSatisfy { i in
        guard i != subject, let number = after.known[i]?.incarnation, number > 0 else { return true }
        return before.known.contains { $0?.incarnation == number }
          || before.late.contains { $0.body.incarnation == number }
      }
    }
    // Otherwise refutations and repeated accusations could trigger each other forever.
    Step("a member refutes only news that is not outdated") { before, after in
      guard let old = before.known[subject], let new = after.known[subject], new != old else { return true }
      func isCurrent(_ news: News?) -> Bool { news.map { $0 != old && $0.incarnation >= old.incarnation } ?? false }
      return before.known.contains(where: isCurrent) || before.late.contains { isCurrent($0.body) }
    }
    Temporal(
      "a member accepts newer gossip",
      always(
        taken("Gossip")
          ==> step { before, after in
            before.up.allSatisfy { i in
              before.untold[i].subtracting(after.untold[i]).allSatisfy { j in
                guard let told = before.known[i], let new = after.known[j] else { return true }
                return (told.incarnation, told.status.ordinal) <= (new.incarnation, new.status.ordinal)
              }
            }
          }))
    Sometimes("all accept a new incarnation") { s in s.known.allSatisfy { $0 == News(incarnation: 1) } }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    let rejoins = "a running member is known to be alive"
    Model("two crashes", SWIMRejoin<3>()).faults([.crash: 2])
    Model("a crash and a false suspicion", SWIMRejoin<3>()).faults([.crash: 1, .pause: 1])
    Model("gossip from before a restart", SWIMRejoin<2>()).faults([.crash: 1, .pause: 1, .delay: 1])
    Model("all crash", SWIMRejoin<2>()).faults([.crash: 2])
      .expects(.violates("the group goes on without a crashed member"))

    // The subject rejoins through a seed that has restarted too. The third member ignores its "alive".
    Model("accusations are not repeated", SWIMRejoin<3>(repeatsAccusations: false)).faults([.crash: 2])
      .expects(.violates(rejoins))
    Model("push/pull instead", SWIMRejoin<3>(repeatsAccusations: false, hasPeriodicPushPull: true)).faults([.crash: 2])
    // A member joins through a seed that suspects the subject. The seed crashes before it has told anybody else.
    Model("two crashes and a false suspicion", SWIMRejoin<3>()).faults([.crash: 2, .pause: 1]).refutes(rejoins)
    Model("two crashes and a false suspicion, with push/pull", SWIMRejoin<3>(hasPeriodicPushPull: true))
      .faults([.crash: 2, .pause: 1])
    // Gossip alone guarantees nothing if every copy of a message is lost.
    Model("lost gossip", SWIMRejoin<2>()).faults([.crash: 1, .loss: 1]).expects(.violates(rejoins))
    Model("lost gossip, with push/pull", SWIMRejoin<2>(hasPeriodicPushPull: true)).faults([.crash: 1, .loss: .max])

    Scenario("a member hears of its death from a third one", SWIMRejoin<3>()) {
      "Crash(m0)"
      "Probe(m2)"
      "Expire(m2)"
      "Crash(m1)"
      "Gossip(m2, m0)"
      "Rejoin(m1, m2)"
      "Rejoin(m0, m1)"
      Check("the seed knows nothing of the death") { s in s.known[1]?.status == .alive && s.known[0] == s.known[1] }
      "Gossip(m0, m2)"
      "Gossip(m2, m0)"
      "Gossip(m0, m2)"
      Check("the third member takes it back") { s in s.known[2]?.status == .alive }
    }
    Scenario("a suspicion outlasts its sender", SWIMRejoin<2>()) {
      "TimeOut(m1)"
      "Delay(m1, m0)"
      Check("it is on its way") { s in s.untold[1].isEmpty }
      "Crash(m1)"
      "Arrive"
      "Lose(m0, m1)"
      Check("the refutation is lost") { s in s.known[0]?.incarnation == 1 && s.untold[0].isEmpty }
    }
  }
}
