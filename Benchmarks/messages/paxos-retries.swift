// Single-decree Paxos, from Leslie Lamport, "Paxos Made Simple" (2001).
//
// Every node is an acceptor, and the first few nodes also lead one ballot each. A leader resends its request to every node that has not
// answered. As in Stateright's examples/paxos.rs, a leader records the answers in its own state. It votes for itself without a message.
import DistCheck

struct PaxosRetries<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  /// Node i leads ballot i + 1. Ballot 0 means that an acceptor has promised nothing.
  typealias Ballot = Bounded<0, nodes>
  typealias Value = ID<Values, 2>

  struct Proposal: Equatable { var ballot: Ballot, value: Value }
  enum Message: Equatable {
    case prepare(Ballot)
    case promise(accepted: Proposal?)
    case accept(Proposal)
    case accepted
  }

  enum Phase { case idle, preparing, proposing, decided }
  struct Leader: Variables {
    var phase = Phase.idle
    /// The acceptors that have answered in the current phase.
    var votes: Node.Set = []
    /// While preparing, this is the highest proposal in any promise. Afterwards, it is the leader's own proposal.
    var proposal: Proposal? = nil
  }
  struct Acceptor: Variables {
    var promised: Ballot = 0
    var accepted: Proposal? = nil
  }
  struct State: Variables {
    var leader = Node.Map<Leader>(Leader())
    var acceptor = Node.Map<Acceptor>(Acceptor())
    var network = Network<4, Packet<Node, Message>>(.unordered.losing)
  }

  var maxMessages = 3
  var leaders = 2
  /// If false, a late request can overwrite an accepted proposal that has a higher ballot.
  var acceptingRaisesPromise = true
  /// If false, a leader proposes any value, whatever the acceptors have accepted.
  var adoptsAcceptedValue = true

  func ballot(of node: Node) -> Ballot { Ballot(node.index + 1) }

  var actions: Actions<State> {
    Action("Start", for: Node.self) { s, n in
      n.index < leaders && s.leader[n].phase == .idle && ballot(of: n) > s.acceptor[n].promised
    } then: { s, n in
      s.acceptor[n].promised = ballot(of: n)
      s.leader[n] = Leader(phase: .preparing, votes: [n], proposal: s.acceptor[n].accepted)
    }
    Action("SendPrepare", for: Node.self, Node.self) { s, n, peer in
      s.leader[n].phase == .preparing && !s.leader[n].votes.contains(peer)
    } then: { s, n, peer in
      s.network.send(.prepare(ballot(of: n)), from: n, to: peer)
    }
    On("Promise", \.network, Message.prepare) { s, m, ballot in
      guard ballot >= s.acceptor[m.to].promised else { return }
      s.acceptor[m.to].promised = ballot
      s.network.send(.promise(accepted: s.acceptor[m.to].accepted), from: m.to, to: m.from)
    }
    On("CountPromise", \.network, Message.promise) { s, m, accepted in
      guard s.leader[m.to].phase == .preparing else { return }
      s.leader[m.to].votes.insert(m.from)
      if let accepted, accepted.ballot > s.leader[m.to].proposal?.ballot ?? 0 { s.leader[m.to].proposal = accepted }
    }
    Action("Propose", for: Node.self, Value.self) { s, n, value in
      if adoptsAcceptedValue, let highest = s.leader[n].proposal, highest.value != value { return false }
      return s.leader[n].phase == .preparing && s.leader[n].votes.isMajority && s.acceptor[n].promised == ballot(of: n)
    } then: { s, n, value in
      let proposal = Proposal(ballot: ballot(of: n), value: value)
      s.acceptor[n].accepted = proposal
      s.leader[n] = Leader(phase: .proposing, votes: [n], proposal: proposal)
    }
    Action("SendAccept", for: Node.self, Node.self) { s, n, peer in
      s.leader[n].phase == .proposing && !s.leader[n].votes.contains(peer)
    } then: { s, n, peer in
      s.network.send(.accept(s.leader[n].proposal!), from: n, to: peer)
    }
    On("Accept", \.network, Message.accept) { s, m, proposal in
      guard proposal.ballot >= s.acceptor[m.to].promised else { return }
      if acceptingRaisesPromise { s.acceptor[m.to].promised = proposal.ballot }
      s.acceptor[m.to].accepted = proposal
      s.network.send(.accepted, from: m.to, to: m.from)
    }
    On("CountAccepted", \.network, .accepted) { s, m in
      guard s.leader[m.to].phase == .proposing else { return }
      s.leader[m.to].votes.insert(m.from)
      if s.leader[m.to].votes.isMajority { s.leader[m.to] = Leader(phase: .decided, proposal: s.leader[m.to].proposal) }
    }
    Action("Lose", losing: \.network)
  }

  func constraint(_ s: State) -> Bool { s.network.count <= maxMessages }
  func mayStop(_ s: State) -> Bool { s.leader.contains { $0.phase == .decided } }

  func isDecided(_ value: Value, _ s: State) -> Bool { s.leader.contains { $0.phase == .decided && $0.proposal?.value == value } }

  var properties: Properties<State> {
    Always("agreement") { s in Value.all.count { isDecided($0, s) } <= 1 }
    Sometimes("all leaders decide") { s in s.leader.count { $0.phase == .decided } == leaders }
  }

  static var models: Models {
    Model("two leaders", PaxosRetries<3>())
    Model("ignores accepted values", PaxosRetries<3>(adoptsAcceptedValue: false)).expects(.violates("agreement"))
    Model("accepts without promising", PaxosRetries<3>(leaders: 3, acceptingRaisesPromise: false)).anyMessages()
      .expects(.violates("agreement"))
  }
}
