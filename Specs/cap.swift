// distcheck: continued in Companions/cap-models.swift
import DistCheck

/// The CAP theorem: if the network can lose messages, a service cannot be both consistent and available.
///
/// Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web
/// Services", 2002. Consistent means linearizable. Available means that every request to a node is answered eventually,
/// even if a partition lasts forever. ``CutOff``, at the end of this file, is their proof.
///
/// This specification models their centralised algorithm (sections 3.2.1, 4.3 and 4.4). Node 0 stores a register. Each
/// node serves one client, whose reads and writes it forwards to node 0. Since a node sees only the messages that it
/// receives, it cannot distinguish a lost reply from a slow one. It must either keep waiting or answer alone, from its
/// local copy:
///
/// | a node answers alone | delays        | no message is lost             | partition                  |
/// |----------------------|---------------|--------------------------------|----------------------------|
/// | never                | any           | consistent and available       | not available (theorem 1)  |
/// | after a timeout      | have no bound | not consistent (corollary 1.1) | not consistent (theorem 1) |
/// | after a timeout      | have a bound  | consistent and available       | not consistent (theorem 2) |
/// | at once              | any           | not consistent                 | not consistent             |
///
/// Timeouts therefore do not circumvent the theorem, but if delays have a known bound, they confine the damage to
/// executions that lose a message. The last row trades consistency for latency. This is the "else" of PACELC (Abadi,
/// "Consistency Tradeoffs in Modern Distributed Database System Design", 2012).
///
/// Unlike the paper, we number the requests, so that a node can retry them until a partition heals. If a node has
/// acknowledged several writes locally, it retries only the last. We check that consistency is restored after a
/// partition, but not how quickly. We assume that nodes do not crash, and that their steps take no time. The number of
/// operations is bounded.
///
/// The models are in `Companions/cap-models.swift`.
struct ReplicatedRegister<let nodes: Int>: Specification {
  var canPartition = true
  /// Whether a node answers from its local copy after a timeout.
  var timesOut = false
  /// Whether a node answers from its local copy without waiting.
  var answersAtOnce = false
  /// Whether nodes have timers, and a message arrives within `maxDelay` ticks unless it is lost. The paper calls this
  /// partially synchronous. Otherwise the network is asynchronous, and a timeout can come at any moment.
  var hasClocks = false
  var maxDelay = 1
  /// The total number of operations that the clients request.
  var operations = 3
  /// The consistency model to check.
  var consistency = Consistency.linearizable

  enum Consistency: Enumeration { case linearizable, linearizableUntilLoss, eventual }
  typealias Node = ID<Nodes, nodes>
  /// The first write writes 1, the second one 2, and so on.
  typealias Value = Bounded<0, 4>
  typealias Number = Bounded<0, 7>
  typealias Operation = Register<Value>.Operation

  struct Request: Equatable { var operation: Operation, number: Number }
  /// Node 0 numbers the writes in the order in which it applies them.
  struct Copy: Equatable { var value: Value = 0, version: Number = 0 }
  enum Message: Equatable { case request(Request), reply(Number, Copy), update(Copy) }
  struct Envelope: Equatable { var message: Message, age: Number = 0 }

  struct State: Variables {
    var copy = Node.Map(Copy())
    /// Each node's pending client request, and the number of ticks that the client has waited.
    var request = Node.Map<Request?>(nil)
    var waited = Node.Map<Number>(0)
    var lastNumber = Node.Map<Number>(0)
    /// A write that a node has confirmed locally, and that node 0 has not acknowledged yet.
    var unacknowledged = Node.Map<Request?>(nil)
    /// The number of the last write that node 0 has applied for each node.
    var applied = Node.Map<Number>(0)

    // The remaining variables belong to the clients and the network. No node reads them.
    var begun: Number = 0
    var written: Value = 0
    var network = Network<16, Packet<Node, Envelope>>(.unordered)
    var isPartitioned = false
    var history = Node.History(Register<Value>(0))
    @Ghost var hasLost = false
    @Ghost var lastWrite = Node.Map<Value>(0)

    /// The network merges equal messages, so that retries do not fill it.
    mutating func send(_ message: Message, from: Node, to: Node) {
      if network.contains(where: { m in (m.from, m.to, m.body.message) == (from, to, message) }) { return }
      network.send(Envelope(message: message), from: from, to: to)
    }

    mutating func apply(_ operation: Operation) {
      if case .write(let v) = operation { copy[0] = Copy(value: v, version: copy[0].version + 1) }
    }

    mutating func learn(_ n: Node, _ new: Copy) {
      if new.version > copy[n].version { copy[n] = new }
    }

    mutating func answer(_ n: Node) {
      history.respond(request[n]!.operation == .read ? .value(copy[n].value) : .ok, to: n)
      request[n] = nil
      waited[n] = 0
    }

    mutating func answerAlone(_ n: Node) {
      if request[n]!.operation != .read { unacknowledged[n] = request[n] }
      answer(n)
    }
  }

  /// The number of ticks after which a reply can no longer be in flight.
  var timeout: Int { 2 * maxDelay + 1 }
  var answersAlone: Bool { timesOut || answersAtOnce }

  func begin(_ s: inout State, _ n: Node, _ operation: Operation) {
    s.begun += 1
    s.history.invoke(operation, by: n)
    if n != 0 { s.lastNumber[n] += 1 }
    let request = Request(operation: operation, number: s.lastNumber[n])
    s.request[n] = request
    if n == 0 {
      s.apply(operation)
      s.answer(n)
    } else {
      s.send(.request(request), from: n, to: 0)
      if answersAtOnce { s.answerAlone(n) }
    }
  }

  var actions: Actions<State> {
    Action("Read", for: Node.self) { s, n in
      s.request[n] == nil && s.begun < operations
    } then: { s, n in
      begin(&s, n, .read)
    }
    Action("Write", for: Node.self) { s, n in
      s.request[n] == nil && s.begun < operations
    } then: { s, n in
      s.written += 1
      s.lastWrite[n] = s.written
      begin(&s, n, .write(s.written))
    }
    Action("Serve", receiving: \.network, fairness: .weak.each) { _, m -> Request? in
      if case .request(let request) = m.body.message { request } else { nil }
    } then: { s, m, request in
      if request.operation != .read && request.number > s.applied[m.from] {
        s.applied[m.from] = request.number
        s.apply(request.operation)
      }
      s.send(.reply(request.number, s.copy[0]), from: 0, to: m.from)
    }
    Action("Answer", receiving: \.network, fairness: .weak.each) { _, m -> (number: Number, copy: Copy)? in
      if case .reply(let number, let copy) = m.body.message { (number, copy) } else { nil }
    } then: { s, m, reply in
      s.learn(m.to, reply.copy)
      if s.unacknowledged[m.to]?.number == reply.number { s.unacknowledged[m.to] = nil }
      if s.request[m.to]?.number == reply.number { s.answer(m.to) }
    }
    Action("Repeat", for: Node.self, fairness: .weak.each) { s, n -> Request? in
      answersAlone ? s.unacknowledged[n] : s.request[n]
    } then: { s, n, request in
      s.send(.request(request), from: n, to: 0)
    }

    if timesOut {
      Action("TimeOut", for: Node.self, fairness: .weak.each) { s, n in
        s.request[n] != nil && (!hasClocks || s.waited[n] == timeout)
      } then: { s, n in
        s.answerAlone(n)
      }
    }
    if answersAlone {
      // Node 0 cannot know which updates arrive, so it sends its copy repeatedly.
      Action("Publish", for: Node.self, fairness: .weak.each) { s, n in
        n != 0 && s.copy[0].version > 0
      } then: { s, n in
        s.send(.update(s.copy[0]), from: 0, to: n)
      }
      Action("Update", receiving: \.network, fairness: .weak.each) { _, m -> Copy? in
        if case .update(let copy) = m.body.message { copy } else { nil }
      } then: { s, m, copy in
        s.learn(m.to, copy)
      }
    }

    if hasClocks {
      // Time cannot advance while a message or a timeout is due.
      Action("Tick", fairness: .weak) { s in
        s.network.allSatisfy { m in m.body.age < maxDelay } && s.waited.allSatisfy { ticks in ticks < timeout }
      } then: { s in
        let messages = s.network
        s.network = Network(.unordered)
        for m in messages {
          s.network.send(Envelope(message: m.body.message, age: m.body.age + 1), from: m.from, to: m.to)
        }
        for n in Node.all where s.request[n] != nil { s.waited[n] += 1 }
      }
    }
    if canPartition {
      // During a partition the network can lose any message, or all of them. The partition may never heal.
      Action("Partition", fault: .partition) { s in s.isPartitioned = true }
      Action("Heal") { s in s.isPartitioned = false }
      Action("Lose", receiving: \.network, fault: .loss) { s, _ in
        s.isPartitioned
      } then: { s, _ in
        s.hasLost = true
      }
    }
  }

  var heals: Formula<State> { eventually(always { s in !s.isPartitioned }) }
  var answersAll: Formula<State> {
    forAll(Node.self) { n in now { s in s.request[n] != nil } ~> now { s in s.request[n] == nil } }
  }
  /// Eventually all copies hold the same value, which is the latest write of some client.
  var converges: Formula<State> {
    eventually(
      always { s in
        s.written == 0 || s.lastWrite.contains { v in v != 0 && s.copy.allSatisfy { $0.value == v } }
      })
  }

  var properties: Properties<State> {
    switch consistency {
    case .linearizable: Always("consistent") { s in s.history.isLinearizable }
    case .linearizableUntilLoss:
      Always("consistent until a message is lost") { s in s.hasLost || s.history.isLinearizable }
    case .eventual: Temporal("eventually consistent", heals ==> converges)
    }
    if answersAtOnce {
      Always("available") { s in s.request.allSatisfy { $0 == nil } }
    } else {
      Temporal("available", answersAll)
    }
    if canPartition && !answersAlone { Temporal("available once the partition heals", heals ==> answersAll) }
    Lemmas {
      Temporal("repetitions end", heals ==> eventually(always { s in s.network.allSatisfy { m in m.from == 0 } }))
      Step("no copy goes back") { before, after in
        Node.all.allSatisfy { n in before.copy[n].version <= after.copy[n].version }
      }
      Always("no copy is ahead of node 0") { s in
        s.copy.allSatisfy { copy in copy.version < s.copy[0].version || copy == s.copy[0] }
      }
    }
    Sometimes("a node learns what another has written") { s in s.copy[1].value != 0 && s.applied[1] == 0 }
  }

  func mayStop(_ s: State) -> Bool { s.request.allSatisfy { $0 == nil } }
}

/// The proof of the CAP theorem and of its corollary. A client of node 0 writes 1, and a client of node 1 reads. Each
/// node notifies the other, and answers its client when the reply arrives.
///
/// Consider a node that receives no messages. Node 1 cannot know whether a write has occurred, so it must behave the
/// same way in either case: return 0, return 1, or never respond. Likewise, node 0 cannot know whether a read has
/// occurred, and either confirms the write or does not. Every algorithm behaves like one of these six combinations.
///
/// Theorem 1: if all messages are lost, each of the six combinations is either inconsistent or unavailable. Corollary
/// 1.1: the two available combinations are inconsistent even if every message arrives, because a message can be delayed
/// until both nodes have responded.
struct CutOff: Specification {
  enum Answer: Enumeration { case zero, one, none }

  /// Whether node 0 confirms a write without having heard from node 1.
  var confirms = true
  /// How node 1 responds to a read without having heard from node 0.
  var answer = Answer.zero
  /// Whether every message arrives eventually. Otherwise none does.
  var delivers = false

  typealias Node = ID<Nodes, 2>
  typealias Value = Bounded<0, 1>
  enum Message: NetworkMessage, Equatable { case written, acknowledged, query, value(Value) }

  struct State: Variables {
    /// The nodes that have received a client request, and the nodes that have answered it.
    var asked = Node.Set()
    var answered = Node.Set()
    /// Whether node 1 has heard of the write.
    var hasHeard = false
    var network = Network<2, Message>(.unordered)
    var history = Node.History(Register<Value>(0))

    func waits(_ n: Node) -> Bool { asked.contains(n) && !answered.contains(n) }

    mutating func ask(_ n: Node, _ operation: Register<Value>.Operation, sending message: Message) {
      asked.insert(n)
      history.invoke(operation, by: n)
      network.send(message)
    }

    mutating func respond(_ n: Node, _ response: Register<Value>.Response) {
      guard waits(n) else { return }
      answered.insert(n)
      history.respond(response, to: n)
    }
  }

  var actions: Actions<State> {
    Action("Write") { s in
      !s.asked.contains(0)
    } then: { s in
      s.ask(0, .write(1), sending: .written)
    }
    Action("Read") { s in
      !s.asked.contains(1)
    } then: { s in
      s.ask(1, .read, sending: .query)
    }
    if confirms { Action("Confirm", fairness: .weak) { s in s.respond(0, .ok) } }
    if answer != .none {
      Action("Answer", fairness: .weak) { s in s.respond(1, .value(s.hasHeard || answer == .one ? 1 : 0)) }
    }
    if delivers {
      Action("Receive", receiving: \.network, fairness: .weak.each) { s, message in
        switch message {
        case .written:
          s.hasHeard = true
          s.network.send(.acknowledged)
        case .acknowledged: s.respond(0, .ok)
        case .query: s.network.send(.value(s.asked.contains(0) ? 1 : 0))
        case .value(let v): s.respond(1, .value(v))
        }
      }
    }
  }

  var properties: Properties<State> {
    Always("consistent") { s in s.history.isLinearizable }
    AlwaysEventually("available") { s in s.answered == s.asked }
    Sometimes("both are answered") { s in s.answered == .all }
  }

  func mayStop(_ s: State) -> Bool { s.answered == s.asked || !delivers }
}
