import DistCheck

/// Raft's election (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014, section 5.2).
///
/// Logs and heartbeats are omitted. A server that forgets its vote in a crash can help elect two leaders in one term.
struct RaftElection: Specification {
  typealias Server = ID<Servers, 3>
  var terms = 1, storesVote = true

  /// `campaign` is the latest term in which the server was a candidate.
  struct Locals: Variables { var term = 0, votedFor: Server?, campaign = 0, votes = Server.Set() }
  struct State: Variables {
    var server = Server.Processes<Locals>()
    var requestVote = Method<Server, 12, (term: Int, candidate: Server), (term: Int, granted: Bool)>()
  }

  var actions: Actions<State> {
    Role(\.server, crashes: .restarting, durable: storesVote ? [\.term, \.votedFor] : [\.term], daemon: true) {
      Loop {
        Line("become candidate", when: { s, me in me.term < terms }) { s, me in
          me.term += 1
          me.campaign = me.term
          me.votedFor = me.id
          me.votes = Subset(me.id)
        }
        CallAll(
          "ask", to: \.requestVote, among: { s, me in me.votes.complement },
          until: .condition { me in me.votes.isMajority }, attempts: 1
        ) { s, me in
          (me.campaign, me.id)
        } reply: { s, me, voter, reply in
          if reply.term > me.term {
            me.term = reply.term
            me.votedFor = nil
          }
          if me.term > me.campaign { return me.continue() }
          if reply.granted { me.votes.insert(voter) }
        }
        If({ me in me.votes.isMajority }) { Await("lead") { s, me in me.term > me.campaign } }
      }
      Handle("vote", \.requestVote) { s, me, request in
        if request.term > me.term {
          me.term = request.term
          me.votedFor = nil
        }
        if request.term == me.term && me.votedFor == nil { me.votedFor = request.candidate }
        return (me.term, request.term == me.term && me.votedFor == request.candidate)
      }
    }
  }

  var properties: Properties<State> {
    Always("election safety") { s in
      let leaders = s.server.at("lead")
      return leaders.allSatisfy { a in leaders.count { b in s.server[a].campaign == s.server[b].campaign } == 1 }
    }
    Sometimes("a leader") { s in s.server.count(at: "lead") > 0 }
  }

  var interchangeable: Interchangeable { Server.self }

  static var models: Models {
    Model("one crash", RaftElection()).faults([.crash: 1]).symmetric()
    Model("two terms", RaftElection(terms: 2)).faults([.delay: 0]).symmetric()
    Model("forgets its vote", RaftElection(storesVote: false)).faults([.crash: 1]).expects(.violates("election safety"))
  }
}
