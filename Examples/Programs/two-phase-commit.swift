import DistCheck

/// Two-phase commit (Gray, "Notes on Data Base Operating Systems", 1978).
///
/// The coordinator can crash at any line. On restart, it resends its logged decision, or repeats the vote if it has
/// none. Without the log, a timeout in the second vote can abort a transaction that one participant has committed.
struct TwoPhaseCommit: Specification {
  typealias Participant = ID<Participants, 2>
  var logs = true

  struct Coordinator: Variables { var votes = Participant.Answers<Bool>(), commits: Bool? }
  struct Resource: Variables { var vote: Bool?, commits: Bool? }
  struct State: Variables {
    var coordinator = Single.Processes<Coordinator>(), participant = Participant.Processes<Resource>()
    var prepare = Method<Participant, 4, Void, Bool>(), finish = Method<Participant, 4, Bool, Void>()
  }

  var actions: Actions<State> {
    Role(\.coordinator, crashes: .restarting, durable: logs ? [\.commits] : [], fairness: .weak) {
      If({ me in me.commits == nil }) {
        CallAll("ask", to: \.prepare, attempts: 1, into: \.votes)
        Line("decide") { s, me in me.commits = Participant.all.allSatisfy { p in me.votes[p] == true } }
      }
      CallAll("announce", to: \.finish) { s, me in me.commits! }
    }
    Role(\.participant, fairness: .weak) {
      Line("work", for: Bool.self) { s, me, succeeds in me.vote = succeeds }
      Handle("prepare", \.prepare, when: { s, me, _ in me.vote != nil }) { s, me, _ in me.vote! }
      Handle("finish", \.finish) { s, me, commits in me.commits = me.commits ?? commits }
    }
  }

  func those(_ s: State, commit: Bool?) -> Participant.Set { Subset { p in s.participant[p].commits == commit } }

  var properties: Properties<State> {
    Always("agreement") { s in those(s, commit: true).isEmpty || those(s, commit: false).isEmpty }
    Sometimes("all commit") { s in those(s, commit: true) == .all }
    Eventually("all decide") { s in those(s, commit: nil).isEmpty }
  }

  static var models: Models {
    Model("logged", TwoPhaseCommit()).faults([.crash: 1, .delay: 1])
    Model("no log", TwoPhaseCommit(logs: false)).faults([.crash: 1, .delay: 1]).expects(.violates("agreement"))
  }
}
