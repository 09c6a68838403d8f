import DistCheck
extension Sequence { func tally(_ test: (Element) -> Bool) -> Int { count(where: test) } }

/// Each `Twist` could mislead `prove --any-size` into a false or overstated claim. `AnySizeClaimTests` runs them.
struct Claims<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  typealias Tick = Bounded<0, nodes>
  enum Message: NetworkMessage { case yes, no(Node) }
  enum Twist: Enumeration {
    case quorum, maximum, generic, filter, premise, assumed, pinned, bounded, odd, nine, crowded, empty, halves,
      declared, repeated
  }
  var twist = Twist.quorum
  var quorum = nodes / 2 + 1
  struct State: Variables {
    var voters = Node.Set(), starts: Subset<Tick> = [0], horizon: Tick = 0, sent = Network<5, Message>(.unordered)
  }
  var assumptions: Assumptions {
    let few = Assume("few") { nodes <= 3 }
    switch twist {
    case .pinned: return [Assume("two") { nodes == 2 }]
    case .bounded: return [few]
    case .assumed: return nodes < 4 ? [few] : []
    case .odd: return [Assume("even") { nodes % 2 == 0 }]
    case .nine: return [Assume("many") { nodes >= 8 }]
    default: return []
    }
  }
  var initial: Initial<State> {
    if twist == .halves {
      for isIn in Node.Map<Bool>.allValues where 2 * isIn.count(where: { $0 }) == nodes {
        State(voters: isIn.keys { $0 })
      }
    } else if twist != .empty || nodes < 4 {
      State(sent: Network(twist == .repeated ? .unordered.duplicating : .unordered))
    }
  }
  var actions: Actions<State> {
    Action("Vote", for: Node.self) { s, n in
      !s.voters.contains(n)
    } then: { s, n in
      s.voters.insert(n)
      if twist == .generic || twist == .filter || twist == .repeated { s.sent.send(.yes) }
      precondition(twist != .crowded || nodes != 3)
    }
    Action("Take", receiving: \.sent) { s, _ in
      twist == .repeated && s.horizon < nodes
    } then: { s, _ in
      s.horizon += 1
    }
    Action("Announce", for: Node.self) { _, _ in
      twist == .maximum || twist == .premise
    } then: { s, n in
      let starts = s.starts
      let length = s.voters.count { $0.next != n }
      if twist == .premise { return s.horizon = Tick(max(0, s.voters.count - 2)) }
      s.horizon = Tick.all.filter { t in starts.contains { $0 <= t && t < $0 + length } }.max() ?? 0
    }
  }
  var properties: Properties<State> {
    Always("claim") { s in
      switch twist {
      case .quorum: s.voters.count < quorum || s.voters.complement.count < quorum
      case .maximum, .premise: s.horizon < 2
      case .generic: s.sent.tally { _ in true } < 4
      case .filter: s.sent.filter { _ in true }.count < 4
      case .assumed, .pinned, .bounded, .crowded: s.voters.count < 4
      case .halves: nodes != 5
      case .repeated: nodes < 4 || s.horizon <= s.voters.count
      case .declared: true
      case .empty: nodes < 4
      case .odd: s.voters.count != s.voters.complement.count + 1
      case .nine: s.voters.count < 9
      }
    }
    if twist == .declared && nodes < 4 { Always("small") { _ in nodes < 4 } }
    Inductive("starts") { s in s.starts.allSatisfy { $0 == 0 } }
    if twist == .premise { Inductive("few voters") { s in s.voters.count < 4 } }
    if twist == .generic || twist == .filter {
      Inductive("all yes") { s in Node.all.allSatisfy { !s.sent.contains(.no($0)) } }
    }
  }
  static func changed() -> Claims<2> {
    var claims = Claims<2>()
    claims.quorum = 2
    return claims
  }
  static func inThirdRound() -> Claims<2> {
    var claims = Claims<2>(), rounds = 0
    for _ in 1...3 { rounds += 1; if rounds == 3 { claims.quorum = 2 } }
    return claims
  }
  static func byClosure() -> Claims<2> {
    var claims = Claims<2>()
    (1...2).forEach { claims.quorum = $0 }
    return claims
  }
  static var models: Models {
    Model("default", Claims<2>()).expects(.holds).faults(.unlimited).acceptingEvaluationErrors()
    Model("given", Claims<2>(quorum: 2))
    Model("changed", changed())
    Model("borrowed", Claims<2>(quorum: Claims<3>().quorum))
    for number in 1...3 where number != 1 { Model("round \(number)", Claims<2>(twist: .quorum)) }
    let versions = (usual: Model("twice", Claims<2>()), tuned: Model("twice", Claims<2>(quorum: 2)))
    versions.tuned
    Model("third round", inThirdRound())
  }
}
