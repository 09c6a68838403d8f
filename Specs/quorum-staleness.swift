import DistCheck

/// Read staleness with partial quorums. If R + W ≤ N, a read can miss the latest write, but is rarely far behind.
///
/// Bailis, Venkataraman, Franklin, Hellerstein and Stoica (2012) call this probabilistically bounded staleness. This
/// file follows their abstract and the summary on Colyer's blog, The Morning Paper. Under the assumptions below, if a
/// read misses one write with probability p, it misses the last k writes with probability pᵏ.
///
/// Assumptions: quorums are chosen uniformly at random, and a write never propagates beyond its quorum. ``QuorumRace``
/// models that propagation.
struct PartialQuorums<let replicas: Int>: Specification {
  var readQuorum = 1
  var writeQuorum = 1
  /// A read is stale if it misses this many of the latest writes.
  var versions = 1

  typealias Replica = ID<Nodes, replicas>

  struct State: Variables {
    var chance = Chance()
    /// The replicas that have at least one of the latest `versions` writes.
    var fresh = Replica.Set()
    var writes: Bounded<0, 255> = 0
    var isStale: Bool?

    mutating func quorum(of size: Int) -> Replica.Set {
      var quorum = Replica.Set()
      for _ in 0..<size { quorum.insert(chance.pick(from: quorum.complement)) }
      return quorum
    }
  }

  var interchangeable: Interchangeable { Replica.self }

  func mayStop(_ s: State) -> Bool { s.isStale != nil }

  var actions: Actions<State> {
    Action("Write") { s in
      s.writes < versions
    } then: { s in
      s.fresh.formUnion(s.quorum(of: writeQuorum))
      s.writes += 1
    }
    Action("Read") { s in
      s.writes == versions && s.isStale == nil
    } then: { s in
      s.isStale = s.quorum(of: readQuorum).isDisjoint(with: s.fresh)
    }
  }

  var properties: Properties<State> {
    Always("only the last writes count") { s in s.writes <= versions }
    Probability("stale read") { s in s.isStale == true }
  }

  static var models: Models {
    Model("one and one of three", PartialQuorums<3>()).expects("stale read", is: 2 / 3)
    Model("three versions", PartialQuorums<3>(versions: 3)).expects("stale read", is: 8 / 27)
    Model("two and two of five", PartialQuorums<5>(readQuorum: 2, writeQuorum: 2)).symmetric().expects(
      "stale read", is: 3 / 10)
    Model("majorities", PartialQuorums<3>(readQuorum: 2, writeQuorum: 2)).expects("stale read", is: 0)
    Model("R + W = N is enough", PartialQuorums<3>(writeQuorum: 2)).expects("stale read", atMost: 0)
      .expects(.violates("stale read"))
  }
}

/// Time-based staleness: a race between a write and a later read on three replicas. Both are sent to every replica. The
/// write returns after a given number of acknowledgements, and the read returns the first response.
///
/// Assumptions: a write takes 1 to 6 ticks to reach a replica, and all other messages take 1 or 2 ticks. If two
/// responses arrive together, the read uses the one from the lower-numbered replica.
struct QuorumRace: Specification {
  var writeQuorum = 1
  /// The number of ticks between the end of the write and the start of the read.
  var pause = 0

  typealias Replica = ID<Nodes, 3>

  struct State: Variables {
    var chance = Chance()
    /// The number of ticks between the write returning and its arrival at each replica.
    var lag: Replica.Map<Bounded<0, 6>>?
    var isStale: Bool?
  }

  func mayStop(_ s: State) -> Bool { s.isStale != nil }

  var actions: Actions<State> {
    Action("Write") { s in
      s.lag == nil
    } then: { s in
      let stored = Replica.Map { _ in s.chance.pick(from: 1...6) }
      let acknowledged = Replica.Map { i in stored[i] + s.chance.pick(from: 1...2) }
      let end = (1...8).first { tick in acknowledged.count { $0 <= tick } >= writeQuorum } ?? 8
      s.lag = Replica.Map { i in Bounded(max(0, stored[i] - end)) }
    }
    Action("Read") { s in
      s.isStale == nil ? s.lag : nil
    } then: { (s, lag: Replica.Map<Bounded<0, 6>>) in
      var first = Int.max
      for i in Replica.all {
        let asked = s.chance.pick(from: 1...2)
        let answered = asked + s.chance.pick(from: 1...2)
        if answered < first {
          first = answered
          s.isStale = lag[i] > pause + asked
        }
      }
    }
  }

  var properties: Properties<State> {
    Probability("stale read") { s in s.isStale == true }
  }

  static var models: Models {
    Model("a read at once", QuorumRace()).expects("stale read", is: 1709 / 9216)
    Model("a read two ticks later", QuorumRace(pause: 2)).expects("stale read", is: 575 / 27648)
    Model("two acknowledgements", QuorumRace(writeQuorum: 2)).expects("stale read", is: 35 / 1024)
  }
}
