import DistCheckSearch
import DistCheck
import TestSupport
import Testing

/// Random protocols must have the same counts with their own addressed messages as with `Packet`.
@Suite(.timed) struct AddressedProtocolTests {
  private let numbered: [any Coded.Type] = [
    Note<Int>.self, Note<String>.self, Note<Host>.self, Note<Site>.self, Cases<Int>.self, Cases<String>.self,
    Cases<Site>.self, PackedCases.self,
  ]
  /// Only identities can be permuted.
  private let identified: [any Coded.Type] = [Note<Peer>.self, Cases<Peer>.self, Batch.self]

  @Test func ownMessagesBehaveLikePackets() throws {
    let seeds = Scale.first(small: 2, ci: 10, of: 0..<200)
    var differing = 0
    for seed in seeds {
      let rules = Rules(seed: seed)
      let expected = try rules.counts(DistCheck.Packet<Peer, Kind>.self)
      for type in numbered + identified {
        #expect(try rules.counts(type) == expected, "seed \(seed), \(type)")
      }

      let orbits = try rules.counts(DistCheck.Packet<Peer, Kind>.self, isSymmetric: true)
      for type in identified {
        #expect(try rules.counts(type, isSymmetric: true) == orbits, "seed \(seed), symmetric \(type)")
      }
      if try rules.counts(OneQueue.self) != expected { differing += 1 }
    }
    #expect(4 * differing >= 3 * seeds.count, "only \(differing) protocols can tell links from one queue")
  }
}

// MARK: Protocols

private typealias Peer = ID<Nodes, 3>
private enum Kind: Enumeration { case ask, tell, relay, done }

/// A random protocol in which all nodes follow the same rules. A message causes only messages of later kinds.
private struct Rules {
  enum Target: CaseIterable { case sender, itself, others }
  struct Reaction {
    var isEnabled: Bool
    var phase: Int
    var sends: [(target: Target, kind: Kind)]
  }

  let transport: Transport
  let budget: FaultBudget
  let hasPartitions: Bool
  let opening: Kind
  /// Indexed by the receiver's phase, and then by the kind of message.
  let reactions: [[Reaction]]

  init(seed: Int) {
    var random = SplitMix64(seed: seed)
    transport = [.fifo, .fifo, .fifo.losing, .fifo.duplicating].randomElement(using: &random)!
    hasPartitions = random.chance(0.15)
    budget = transport.duplicates || random.chance(0.5) ? [.loss: 1, .duplication: 1] : .unlimited
    opening = random.chance(0.5) ? .ask : .tell
    reactions = (0..<2).map { _ in
      Kind.allCases.map { kind in
        let later = Kind.allCases[(kind.ordinal + 1)...]
        let sends = (0..<(later.isEmpty ? 0 : Int.random(in: 0...2, using: &random))).map { _ in
          (Target.allCases.randomElement(using: &random)!, later.randomElement(using: &random)!)
        }
        return Reaction(isEnabled: random.chance(0.9), phase: .random(in: 0..<2, using: &random), sends: sends)
      }
    }
  }

  func counts<Message: Coded>(_: Message.Type, isSymmetric: Bool = false) throws -> [Int] {
    var model = Model("random", Gossip<Message>(rules: self)).faults(budget).mayStopAnywhere()
    if isSymmetric { model = model.symmetric() }
    var checker = Checker(try model.lowered().withoutHiddenInputTest)
    checker.options.threads = 1
    let result = checker.check()
    try #require(result.holds && result.isComplete)
    return [result.distinctStates, result.generatedStates, result.depth]
  }
}

private struct Gossip<Message: Coded>: Specification {
  var rules: Rules = Rules(seed: 0)

  struct State {
    var hasStarted: Bool = false
    var phase: Peer.Map<Int> = Peer.Map(0)
    var links: Peer.Links = Peer.Links()
    var network: Network<8, Message>
  }

  var initial: Initial<State> { State(network: Network(rules.transport)) }
  var interchangeable: Interchangeable { Peer.self }
  var properties: Properties<State> { return [] }
  func constraint(_ s: State) -> Bool { s.network.count <= 3 }

  var actions: Actions<State> {
    Action("Start", for: Peer.self) { s, _ in
      !s.hasStarted
    } then: { s, node in
      s.hasStarted = true
      for other in Peer.all where other != node { s.network.send(Message(node, other, rules.opening)) }
    }

    Action("Receive", receiving: \.network) { s, m in
      let (from, to, kind) = m.parts
      return s.links.connects(from, to) && rules.reactions[s.phase[to]][kind.ordinal].isEnabled
    } then: { s, m in
      let (from, to, kind) = m.parts
      let reaction = rules.reactions[s.phase[to]][kind.ordinal]
      s.phase[to] = reaction.phase
      for (target, kind) in reaction.sends {
        for node in Peer.all where target == .others ? node != to : node == (target == .sender ? from : to) {
          s.network.send(Message(to, node, kind))
        }
      }
    }

    Action("Lose", losing: \.network)
    if rules.hasPartitions { Action("Partition", splitting: \.links) }
  }
}

// MARK: Addresses

private protocol Address: Equatable, SendableMetatype {
  /// The address of each node.
  static var ofNodes: [Self] { get }
}

extension Address {
  init(of node: Peer) { self = Self.ofNodes[node.ordinal] }
  var node: Peer { Peer(ordinal: Self.ofNodes.firstIndex(of: self)!) }
}

private enum Host: Address {
  case client, primary, backup
  static var ofNodes: [Self] { [.backup, .client, .primary] }
}

private enum Site: Address {
  case gateway, server(Int8), client(Bool)
  static var ofNodes: [Self] { [.server(1), .gateway, .client(true)] }
}

// These numbers differ only in their upper halves.
extension Int: Address { fileprivate static var ofNodes: [Int] { [0, 1 << 32, .min] } }
extension String: Address {
  fileprivate static var ofNodes: [String] { ["", "b", "a name that is too long to be inline"] }
}
extension Peer: Address { fileprivate static var ofNodes: [Self] { Array(all) } }

// MARK: Messages

private protocol Coded: NetworkMessage, SendableMetatype {
  init(_ from: Peer, _ to: Peer, _ kind: Kind)
  var parts: (from: Peer, to: Peer, kind: Kind) { get }
}

extension DistCheck.Packet: Coded where Node == Peer, Body == Kind {
  fileprivate init(_ from: Peer, _ to: Peer, _ kind: Kind) { self.init(from: from, to: to, kind) }
  fileprivate var parts: (from: Peer, to: Peer, kind: Kind) { (from, to, body) }
}

private struct Note<Name: Address>: Coded {
  var kind: Kind
  var to: Name
  var from: Name

  init(_ from: Peer, _ to: Peer, _ kind: Kind) {
    self.kind = kind
    self.to = Name(of: to)
    self.from = Name(of: from)
  }
  var parts: (from: Peer, to: Peer, kind: Kind) { (from.node, to.node, kind) }
}

/// Each case has its addresses at other offsets.
private enum Cases<Name: Address>: Coded {
  case ask(from: Name, to: Name)
  case tell(term: Int, to: Name, from: Name)
  case relay(Note<Name>)
  case done(Bool, note: Note<Name>)

  init(_ from: Peer, _ to: Peer, _ kind: Kind) {
    self =
      switch kind {
      case .ask: .ask(from: Name(of: from), to: Name(of: to))
      case .tell: .tell(term: 7, to: Name(of: to), from: Name(of: from))
      case .relay: .relay(Note(from, to, kind))
      case .done: .done(true, note: Note(from, to, kind))
      }
  }
  var parts: (from: Peer, to: Peer, kind: Kind) {
    switch self {
    case .ask(let from, let to): (from.node, to.node, .ask)
    case .tell(_, let to, let from): (from.node, to.node, .tell)
    case .relay(let note), .done(_, let note): note.parts
    }
  }
}

/// Unlike a generic enum, this one keeps its tag in the spare bits of an address.
private enum PackedCases: Coded {
  case ask(from: Host, to: Host), tell(to: Host, from: Host), relay(from: Host, to: Host), done(from: Host, to: Host)

  init(_ from: Peer, _ to: Peer, _ kind: Kind) {
    let sender = Host(of: from)
    let receiver = Host(of: to)
    self =
      switch kind {
      case .ask: .ask(from: sender, to: receiver)
      case .tell: .tell(to: receiver, from: sender)
      case .relay: .relay(from: sender, to: receiver)
      case .done: .done(from: sender, to: receiver)
      }
  }
  var parts: (from: Peer, to: Peer, kind: Kind) {
    switch self {
    case .ask(let from, let to): (from.node, to.node, .ask)
    case .tell(let to, let from): (from.node, to.node, .tell)
    case .relay(let from, let to): (from.node, to.node, .relay)
    case .done(let from, let to): (from.node, to.node, .done)
    }
  }
}

/// A pooled enum with identities as addresses.
private enum Batch: Coded {
  case entries([Kind], from: Peer, to: Peer)
  case single(Note<Peer>)

  init(_ from: Peer, _ to: Peer, _ kind: Kind) {
    self = kind == .relay ? .single(Note(from, to, kind)) : .entries([kind], from: from, to: to)
  }
  var parts: (from: Peer, to: Peer, kind: Kind) {
    switch self {
    case .entries(let kinds, let from, let to): (from, to, kinds[0])
    case .single(let note): note.parts
    }
  }
}

private struct OneQueue: Coded {
  var note: Note<Peer>

  init(_ from: Peer, _ to: Peer, _ kind: Kind) { note = Note(from, to, kind) }
  var parts: (from: Peer, to: Peer, kind: Kind) { note.parts }
  var link: Int { 0 }
}
