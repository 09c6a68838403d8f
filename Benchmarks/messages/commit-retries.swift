// Two-phase commit, from section 3 of Gray and Lamport, "Consensus on Transaction Commit" (2006).
//
// The paper's TwoPhase.tla leaves out prepare requests, no votes and acknowledgements. This specification includes them, and the
// coordinator resends each request until the participant has answered.
import DistCheck

struct CommitRetries<let participants: Int>: Specification {
  typealias Participant = ID<Nodes, participants>

  enum Status { case working, prepared, committed, aborted }
  enum Decision { case commit, abort }
  enum Message: NetworkMessage {
    case prepare(to: Participant)
    case vote(from: Participant, isYes: Bool)
    case decision(to: Participant, Decision)
    case acknowledgement(from: Participant)
  }
  struct Coordinator: Variables {
    var decision: Decision? = nil
    /// The participants that have voted yes or, after the decision, have acknowledged it.
    var answered: Participant.Set = []
    var yesVotes: Bounded<0, participants> = 0
  }
  struct State: Variables {
    var coordinator = Coordinator()
    var status = Participant.Map<Status>(.working)
    var network = Network<4, Message>(.unordered.losing)
  }

  var maxMessages = 3
  /// If false, the coordinator counts a participant twice when it answers a resent request.
  var ignoresRepeatedVotes = true

  var actions: Actions<State> {
    Action("Send", for: Participant.self) { s, p in !s.coordinator.answered.contains(p) } then: { s, p in
      if let decision = s.coordinator.decision {
        s.network.send(.decision(to: p, decision))
      } else {
        s.network.send(.prepare(to: p))
      }
    }
    Action("GiveUp", for: Participant.self) { s, p in s.status[p] == .working } then: { s, p in s.status[p] = .aborted }
    On("Vote", \.network, Message.prepare) { s, p in
      if s.status[p] == .working { s.status[p] = .prepared }
      s.network.send(.vote(from: p, isYes: s.status[p] != .aborted))
    }
    On("CountVote", \.network, Message.vote) { s, p, isYes in
      guard s.coordinator.decision == nil else { return }
      guard isYes else {
        s.coordinator = Coordinator(decision: .abort)
        return
      }
      if ignoresRepeatedVotes && s.coordinator.answered.contains(p) { return }
      s.coordinator.answered.insert(p)
      s.coordinator.yesVotes += 1
      if s.coordinator.yesVotes == participants { s.coordinator = Coordinator(decision: .commit) }
    }
    Action("Timeout") { s in s.coordinator.decision == nil } then: { s in s.coordinator = Coordinator(decision: .abort) }
    On("Learn", \.network, Message.decision) { s, p, decision in
      if s.status[p] == .working || s.status[p] == .prepared { s.status[p] = decision == .commit ? .committed : .aborted }
      s.network.send(.acknowledgement(from: p))
    }
    On("CountAcknowledgement", \.network, Message.acknowledgement) { s, p in s.coordinator.answered.insert(p) }
    Action("Lose", losing: \.network)
  }

  func constraint(_ s: State) -> Bool { s.network.count <= maxMessages }
  func mayStop(_ s: State) -> Bool { s.coordinator.decision != nil && s.coordinator.answered == .all }
  var interchangeable: Interchangeable { Participant.self }

  var properties: Properties<State> {
    Always("atomicity") { s in !(s.status.contains { $0 == .committed } && s.status.contains { $0 == .aborted }) }
    Sometimes("all commit") { s in s.status.allSatisfy { $0 == .committed } }
  }

  static var models: Models {
    Model("four participants", CommitRetries<4>())
    Model("counts a vote twice", CommitRetries<4>(ignoresRepeatedVotes: false)).expects(.violates("atomicity"))
  }
}
