import DistCheck

/// How often a Raft election ends without a leader, as a function of the range of the random timeouts.
///
/// Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014. Randomised timeouts let one
/// server request votes before the others become candidates. The authors found that a small amount of randomness
/// was enough. In this model, all requests have the same delay, so no server can win unless the timeout range
/// exceeds that delay.
///
/// Time is divided into slots. If a server times out before it receives a vote request, it becomes a candidate and
/// votes for itself. All other live servers vote for one of the earliest candidates.
///
/// Assumptions: all logs are identical, no messages are lost, and all timers start at the same time in each term.
///
///     distcheck Specs/raft-split-votes.swift -D range=2...10 -D down=0...2 --plot split.svg
struct RaftSplitVotes<let servers: Int>: Specification {
  /// Timeouts are drawn from 1 to this many slots.
  var range = 4
  /// The number of slots that a request takes.
  var delay = 2
  var down = 0
  /// Whether the network decides which of the earliest requests arrives first. Otherwise each is equally likely.
  var hasAdversary = false

  typealias Server = ID<Servers, servers>
  typealias Count = Bounded<0, servers>

  struct State: Variables {
    var chance = Chance()
    /// The candidates that timed out first. Any other candidate receives only its own vote.
    var earliest = Server.Set()
    var votes = Server.Map<Count>(0)
    var voters: Count = 0

    var hasLeader: Bool { 2 * votes.max.value > servers }
    var isSplit: Bool { !earliest.isEmpty && voters == 0 && !hasLeader }

    mutating func vote(for candidate: Server) {
      votes[candidate] += 1
      voters -= 1
    }
  }

  var assumptions: Assumptions { Assume("a majority is up") { 0 <= down && 2 * down < servers && delay > 0 } }

  func mayStop(_ s: State) -> Bool { s.hasLeader }

  var actions: Actions<State> {
    Action("BeginTerm") { s in
      s.earliest.isEmpty
    } then: { s in
      let timeout = Server.Map { i in i.index < down ? Int.max : s.chance.pick(from: 1...range) }
      s.earliest = timeout.keys { $0 == timeout.min }
      s.votes = Server.Map { [earliest = s.earliest] i in earliest.contains(i) ? 1 : 0 }
      s.voters = Count(timeout.count { $0 >= timeout.min + delay } - down)
    }
    Action("TimeOutAgain") { s in
      s.isSplit
    } then: { s in
      s = State()
    }
    if hasAdversary {
      Action("Vote", for: Server.self) { s, candidate in
        s.voters > 0 && s.earliest.contains(candidate)
      } then: { s, candidate in
        s.vote(for: candidate)
      }
    } else {
      Action("Vote") { s in
        s.voters > 0
      } then: { s in
        s.vote(for: s.chance.pick(from: s.earliest))
      }
    }
  }

  var properties: Properties<State> {
    Probability("split vote") { s in s.isSplit }.greatest()
    Expected("terms", of: .steps("BeginTerm")) { s in s.hasLeader }.greatest()
  }

  static var models: Models {
    Model("five servers", RaftSplitVotes<5>()).expects("split vote", is: 641 / 1536).expects("terms", is: 1536 / 895)
    Model("two are down", RaftSplitVotes<5>(range: 3, delay: 1, down: 2)).expects("split vote", is: 4 / 9)
    Model("an adversary", RaftSplitVotes<5>(range: 3, hasAdversary: true)).expects("split vote", is: 178 / 243)
    Model("a wide range", RaftSplitVotes<3>(range: 10)).expects("split vote", is: 8 / 125)
    // No request arrives before the last timeout, so every server becomes a candidate in every term.
    Model("any randomness will do", RaftSplitVotes<3>(range: 2)).expects("terms", atMost: 100).expects(
      .violates("terms"))
  }
}
