import DistCheck

/// How Redis Sentinel elects the one sentinel that may replace a failed master.
///
/// A sentinel that wants to fail over begins a new epoch, and asks the others for their votes. Each sentinel votes at
/// most once in an epoch. A candidate that receives votes from a majority leads the failover.
///
/// The specification follows the events that Redis 7.0 logs.
///
/// Assumptions: messages can be lost, delayed, duplicated and reordered. There is one master, the set of sentinels does
/// not change, and a sentinel never forgets its epoch or its vote. Failure detection and failover are not modelled.
struct FailoverElection<let sentinels: Int, let epochs: Int>: Specification {
  enum Sentinels {}
  typealias Sentinel = ID<Sentinels, sentinels>
  typealias Epoch = Bounded<1, epochs>

  /// How many votes a candidate needs, its own included.
  var quorum: Int = sentinels / 2 + 1

  struct Election: Variables {
    var candidates: Sentinel.Set = []
    /// The candidate for which each sentinel has voted.
    var vote: Sentinel.Map<Sentinel?> = Sentinel.Map(nil)
    /// The votes for each candidate that the candidate knows about.
    var counted: Sentinel.Map<Sentinel.Set> = Sentinel.Map([])
    var leaders: Sentinel.Set = []
  }

  struct State: Variables {
    /// The current epoch of each sentinel, or nil before the first election.
    var epoch: Sentinel.Map<Epoch?> = Sentinel.Map(nil)
    /// The epoch in which each sentinel is waiting to be elected.
    var campaign: Sentinel.Map<Epoch?> = Sentinel.Map(nil)
    var election: Map<Epoch, epochs, Election> = Map(Election())
  }

  var interchangeable: Interchangeable { Sentinel.self }

  var actions: Actions<State> {
    /// A sentinel begins the next epoch, or hears of a later one.
    Action("EnterEpoch", for: Sentinel.self, Epoch.self) { s, me, epoch in
      let current = s.epoch[me]?.value ?? 0
      return epoch.value == current + 1 || epoch.value > current && !s.election[epoch].candidates.isEmpty
    } then: { s, me, epoch in
      s.epoch[me] = epoch
    }

    Action("TryFailover", for: Sentinel.self, Epoch.self) { s, me, epoch in
      s.epoch[me] == epoch && s.election[epoch].vote[me] == nil && !s.election[epoch].candidates.contains(me)
    } then: { s, me, epoch in
      s.campaign[me] = epoch
      s.election[epoch].candidates.insert(me)
    }

    Action("Vote", for: Sentinel.self, Sentinel.self, Epoch.self) { s, me, candidate, epoch in
      s.epoch[me] == epoch && s.election[epoch].vote[me] == nil && s.election[epoch].candidates.contains(candidate)
    } then: { s, me, candidate, epoch in
      s.election[epoch].vote[me] = candidate
      if candidate == me { s.election[epoch].counted[me].insert(me) }
    }

    Action("HearVote", for: Sentinel.self, Sentinel.self, Epoch.self) { s, _, voter, epoch in
      s.election[epoch].vote[voter] != nil
    } then: { s, me, voter, epoch in
      if s.election[epoch].vote[voter] == me { s.election[epoch].counted[me].insert(voter) }
    }

    Action("Lead", for: Sentinel.self, Epoch.self) { s, me, epoch in
      s.campaign[me] == epoch && s.election[epoch].counted[me].count >= quorum
    } then: { s, me, epoch in
      s.campaign[me] = nil
      s.election[epoch].leaders.insert(me)
    }
  }

  /// The model ends when its epochs are used up.
  func mayStop(_ s: State) -> Bool { s.epoch.allSatisfy { $0 == .max } }

  var properties: Properties<State> {
    Always("at most one leader in an epoch") { s in s.election.allSatisfy { $0.leaders.count <= 1 } }
    Sometimes("every epoch has a leader") { s in s.election.allSatisfy { !$0.leaders.isEmpty } }
  }

  static var models: Models {
    Model("one election", FailoverElection<3, 1>()).symmetric()
    Model("one vote is enough", FailoverElection<3, 1>(quorum: 1))
      .expects(.violates("at most one leader in an epoch"))
  }
}
