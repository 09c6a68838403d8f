import DistCheck
import TestSupport

/// What a message carries and a state remembers. An `Int` leaves the state bounded, and the other types are pooled.
protocol MailPayload: Equatable {
  init(number: Int)
  var number: Int { get }
}

extension Int: MailPayload {
  init(number: Int) { self = number }
  var number: Int { self }
}

extension [Int]: MailPayload {
  init(number: Int) { self.init(repeating: number, count: number) }
  var number: Int { count }
}

extension String: MailPayload {
  init(number: Int) { self.init(repeating: "ab", count: number) }
  var number: Int { count / 2 }
}

typealias Mailer = ID<Nodes, 2>

/// A symmetric protocol on two networks whose rules are drawn from a seed. Its actions and properties use the networks
/// in every way that the library offers.
struct RandomMail<Payload: MailPayload>: Specification {
  enum Letter: NetworkMessage {
    case note(from: Mailer, to: Mailer, Payload)
    case receipt(to: Mailer, count: Int)
  }

  struct State {
    var phase = Mailer.Map<Int>(0)
    var memory = Payload(number: 0)
    var mail: Network<4, Letter>
    var receipts: Network<2, Letter>
    @Ghost var sendCount = 0
  }

  /// The ways in which a step or a predicate can look at a network.
  enum Look: CaseIterable { case none, contains, count, isEmpty, scan }
  enum Extra: CaseIterable { case none, purge, replace, peek, overflow, copy }

  var seed = 0
  /// Whether to leave out everything that a search with any number of messages refuses.
  var isBlind = false

  /// The same question always gets the same answer.
  private func draw(_ question: Int..., below limit: Int) -> Int {
    SplitMix64.answer(to: question, seed: seed, multiplier: 31, below: limit)
  }

  private func look(_ question: Int) -> Look { isBlind ? .none : Look.allCases[draw(1, question, below: 5)] }
  private var extra: Extra { isBlind ? .none : Extra.allCases[draw(2, below: 6)] }

  private func transport(_ network: Int) -> Transport {
    if isBlind { return .unordered.losing.duplicating }
    let order: Transport = [.unordered, .unordered, .fifo, .fifo, .growing][draw(3, network, below: 5)]
    let lossy = draw(4, network, below: 2) == 0 ? order.losing : order
    return draw(5, network, below: 3) == 0 ? lossy.duplicating : lossy
  }

  var initial: Initial<State> { State(mail: Network(transport(0)), receipts: Network(transport(1))) }
  var interchangeable: Interchangeable { Mailer.self }

  private func isQuiet(_ s: State, _ look: Look, around letter: Letter) -> Bool {
    switch look {
    case .none: true
    case .contains: !s.mail.contains(letter)
    case .count: s.mail.count + s.receipts.count < 3
    case .isEmpty: s.receipts.isEmpty
    case .scan: s.mail.count { if case .note(_, _, let payload) = $0 { payload.number == 1 } else { false } } < 2
    }
  }

  /// - Parameter trigger: The number in a received message, or 3 for a step without a message.
  private func react(_ s: inout State, _ node: Mailer, to trigger: Int, peer: Mailer) {
    let phase = s.phase[node]
    s.phase[node] = draw(6, phase, trigger, below: 4) == 0 ? phase : min(2, phase + draw(7, phase, trigger, below: 3))
    if draw(8, phase, trigger, below: 3) == 0 { s.memory = Payload(number: (s.memory.number + trigger) % 2) }

    let letter = Letter.note(from: node, to: peer, Payload(number: draw(9, phase, trigger, below: 3)))
    guard draw(10, phase, trigger, below: 4) > 0 || trigger == 3, isQuiet(s, look(trigger), around: letter) else {
      return
    }
    s.mail.send(letter)
    s.$sendCount.update { $0 = min(3, $0 + 1) }
    // On a FIFO network, a message that is sent back to its own link can equal the one that was received.
    if draw(11, phase, trigger, below: 5) == 0 {
      s.mail.send(.note(from: peer, to: node, Payload(number: trigger % 3)))
    }
    if draw(12, phase, trigger, below: 3) == 0 && (isBlind || !s.receipts.isFull) {
      s.receipts.send(.receipt(to: peer, count: phase % 2))
    }
  }

  var actions: Actions<State> {
    Action("Write", for: Mailer.self, Mailer.self, fairness: .weak) { s, node, peer in
      node != peer && s.phase[node] < 2
        && isQuiet(s, look(4), around: .note(from: node, to: peer, Payload(number: s.phase[node])))
    } then: { s, node, peer in
      react(&s, node, to: 3, peer: peer)
    }
    On("Read", \.mail, Letter.note, fairness: .weak) { s, _, to, payload in
      draw(13, s.phase[to], payload.number, below: 6) > 0
    } then: { s, from, to, payload in
      react(&s, to, to: payload.number, peer: from)
    }
    On("Confirm", \.receipts, Letter.receipt) { s, to, count in
      if draw(14, s.phase[to], count, below: 2) == 0 { s.phase[to] = count }
    }
    Action("Lose", losing: \.mail)
    Action("Forget", for: Mailer.self, fault: .crash) { s, node in
      s.phase[node] == 2
    } then: { s, node in
      s.phase[node] = 1
      if extra == .purge { s.mail.removeAll { if case .note(_, node, _) = $0 { true } else { false } } }
      if extra == .replace { s.receipts = Network(s.receipts.transport.isFIFO ? .unordered : .fifo) }
      if extra == .copy {
        var copy = s
        copy.mail.removeAll()
        if copy.phase[node] == 1 { s = copy }
      }
    }
    if extra == .peek {
      Action("Peek", each: \.mail) { s, letter in
        if case .note(_, let to, let payload) = letter, s.phase[to] == 0 { s.phase[to] = payload.number }
      }
    }
    if extra == .overflow { Action("Drop", losing: \.mail, above: 1) }
  }

  /// One protocol in ten overflows its network.
  func constraint(_ s: State) -> Bool {
    if isBlind || draw(15, below: 3) > 0 { return s.mail.count <= (!isBlind && draw(16, below: 10) == 0 ? 4 : 2) }
    return s.mail.count { _ in true } <= 2
  }

  func mayStop(_ s: State) -> Bool {
    switch draw(17, below: 4) {
    case 0: s.mail.isEmpty || s.phase.contains { $0 == 2 }
    case 1: s.phase.contains { $0 > 0 }
    default: true
    }
  }

  private func isFinal(_ s: State, _ question: Int) -> Bool {
    s.phase.allSatisfy { $0 == 2 } && s.memory.number == draw(18, question, below: 2)
      && Mailer.all.allSatisfy { node in
        Mailer.all.allSatisfy { isQuiet(s, look(question), around: .note(from: node, to: $0, Payload(number: 1))) }
      }
  }

  var properties: Properties<State> {
    Always("unfinished") { s in !isFinal(s, 5) || draw(19, below: 4) > 0 }
    Sometimes("started") { s in s.phase.contains { $0 > 0 } || isFinal(s, 6) || s.memory.number == 0 }
    if draw(20, below: 3) == 0 { Sometimes("finished") { s in isFinal(s, 6) } }
    if draw(21, below: 3) == 0 {
      Step("calm") { before, after in
        !isFinal(before, 7) || isFinal(after, 7) || draw(22, below: 3) > 0
          || !isBlind && after.mail.count < before.mail.count
      }
    }
    if !isBlind && draw(23, below: 4) == 0 { Always("counted") { s in s.sendCount < 4 } }
    if !isBlind && draw(24, below: 3) == 0 {
      Eventually("advanced") { s in s.phase.contains { $0 >= 1 + draw(25, below: 2) } }
    }
  }

  static var models: Models { [] }
}
