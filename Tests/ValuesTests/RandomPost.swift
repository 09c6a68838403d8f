import DistCheckKernel
import DistCheck
import TestSupport

struct PostLetter<Payload: MailPayload>: NetworkMessage {
  var from: Int
  var to: Int
  var payload: Payload
}

typealias Post<Payload: MailPayload> = Network<4, PostLetter<Payload>>

/// The part of a `RandomPost`'s state that holds its networks.
protocol PostOffice {
  associatedtype Payload: MailPayload

  init(_ transport: (Int) -> Transport)
  static var networks: [WritableKeyPath<Self, Post<Payload>>] { get }
}

struct OneNetwork<Payload: MailPayload>: PostOffice {
  var only: Post<Payload>

  init(_ transport: (Int) -> Transport) { only = Network(transport(0)) }
  static var networks: [WritableKeyPath<Self, Post<Payload>>] { [\.only] }
}

struct TwoNetworks<Payload: MailPayload>: PostOffice {
  var first: Post<Payload>
  var second: Post<Payload>

  init(_ transport: (Int) -> Transport) {
    first = Network(transport(0))
    second = Network(transport(1))
  }
  static var networks: [WritableKeyPath<Self, Post<Payload>>] { [\.first, \.second] }
}

/// A protocol whose rules are drawn from a seed. It uses its networks in every way that network sets support.
struct RandomPost<Office: PostOffice>: Specification {
  typealias Letter = PostLetter<Office.Payload>

  struct State {
    var office: Office
    var firstPhase = 0
    var secondPhase = 0
    var sendings = 0
    /// No letter in flight has a greater number.
    var highest = 0

    var summary: Int { 3 * firstPhase + secondPhase }
  }

  enum Look: CaseIterable {
    case contains, count, isEmpty, isFull, containsWhere, allSatisfy, countWhere, filteredCopy, trapping

    var counts: Bool { [.count, .isEmpty, .isFull, .countWhere, .filteredCopy].contains(self) }
  }

  var seed = 0

  /// Stored, because making a generic key path takes longer than the rest of a step.
  private let networks: [WritableKeyPath<State, Post<Office.Payload>>] =
    Office.networks.map { (\State.office as WritableKeyPath<State, Office>).appending(path: $0) }

  /// The same question always gets the same answer.
  private func draw(_ question: Int..., below limit: Int) -> Int {
    SplitMix64.answer(to: question, seed: seed, multiplier: 1_000_003, below: limit)
  }

  func transport(_ network: Int) -> Transport {
    let order: Transport = [.unordered, .unordered, .fifo, .fifo, .growing][draw(1, network, below: 5)]
    let lossy = draw(2, network, below: 2) == 0 ? order.losing : order
    return draw(3, network, below: 4) == 0 ? lossy.duplicating : lossy
  }

  private func letter(from sender: Int, number: Int) -> Letter {
    Letter(from: sender, to: 1 - sender, payload: Office.Payload(number: number))
  }

  var initial: Initial<State> {
    State(office: Office(transport))
    if draw(4, below: 4) == 0 {
      var state = State(office: Office(transport), firstPhase: 1)
      let _ = state[keyPath: networks[0]].send(letter(from: 0, number: 0))
      state
    }
  }

  // MARK: Rules

  private func matches(_ letter: Letter, _ rule: Int, _ summary: Int) -> Bool {
    draw(5, rule, letter.to, letter.payload.number, draw(6, rule, below: 2) * summary, below: 3) == 0
  }

  /// - Parameter isChanged: Whether the step has already changed the networks.
  private func look(_ s: State, _ rule: Int, isChanged: Bool = false) -> Bool {
    let network = s[keyPath: networks[draw(7, rule, below: networks.count)]]
    let look = Look.allCases[draw(8, rule, below: Look.allCases.count)]
    if !network.transport.isFIFO && look.counts && draw(40, rule, below: 2) == 0 {
      let letters = look == .count ? network.map { $0 } : network.filter { matches($0, rule, s.summary) }
      // The result depends on the order of the letters, and on their copies.
      return letters.reduce(rule) { draw(41, $0, $1.from, $1.payload.number, below: 1_000) } % 3 > 0
    }
    // A growing network cannot be counted after a change.
    if network.transport.isGrowing && (isChanged && look.counts || look == .filteredCopy) { return true }

    switch look {
    case .contains: return !network.contains(letter(from: draw(9, rule, below: 2), number: draw(10, rule, below: 2)))
    case .count: return network.count != draw(11, rule, below: 3) + 1
    case .isEmpty: return network.isEmpty == (draw(12, rule, below: 2) == 0)
    case .isFull: return !network.isFull
    case .containsWhere: return !network.contains { matches($0, rule, s.summary) }
    case .allSatisfy: return network.allSatisfy { !matches($0, rule, s.summary) || $0.from == 0 }
    case .countWhere: return network.count { matches($0, rule, s.summary) } < 2
    case .filteredCopy:
      let copy: Post<Office.Payload> = network.filter { matches($0, rule, s.summary) }
      return copy.count < 2
    case .trapping:
      return network.allSatisfy {
        if $0.payload.number > s.highest { specificationFailure("this letter cannot be in flight") }
        return $0.payload.number < 2
      }
    }
  }

  private func isEnabled(_ s: State, _ rule: Int) -> Bool {
    draw(13, rule, s.summary, below: 6) > 0 && (draw(14, rule, below: 4) > 0 || look(s, rule))
  }

  private func remove(from s: inout State, _ rule: Int) {
    let network = networks[draw(15, rule, below: networks.count)]
    let summary = s.summary
    if draw(16, rule, below: 4) == 0 { return s[keyPath: network].removeAll() }
    s[keyPath: network].removeAll { matches($0, rule, summary) }
  }

  private func act(_ s: inout State, as node: Int, _ rule: Int) {
    if draw(17, rule, below: 8) == 0 { remove(from: &s, rule) }
    for index in 0..<draw(18, rule, below: 3) where s.sendings < 3 + draw(19, below: 3) {
      let path = networks[draw(20, rule, index, below: networks.count)]
      if s[keyPath: path].transport.isFIFO == false || draw(21, below: 8) > 0 { s.sendings += 1 }
      let number = draw(22, rule, index, s.summary, below: 3)
      s.highest = max(s.highest, number)
      s[keyPath: path].send(letter(from: node, number: number))
    }
    // Network sets cannot always tell whether a growing network had room before a removal.
    let isGrowing = networks.indices.contains { transport($0).isGrowing }
    if !isGrowing && draw(23, rule, below: 8) == 0 { remove(from: &s, rule + 1_000) }
    if draw(24, rule, below: 8) == 0 && !look(s, rule + 2_000, isChanged: true) { return }
    if draw(25, rule, s.summary, s.sendings, below: 400) == 0 { specificationFailure("the step fails") }

    let phase = draw(26, rule, s.summary, below: 5)
    if phase < 3 && node == 0 { s.firstPhase = phase }
    if phase < 3 && node == 1 { s.secondPhase = phase }
  }

  var actions: Actions<State> {
    Action("Start", for: 0..<2, 0..<2) { s, node, kind in
      isEnabled(s, 2 * kind + node)
    } then: { s, node, kind in
      act(&s, as: node, 2 * kind + node)
    }

    for (index, network) in networks.enumerated() {
      Action("Receive\(index)", receiving: network) { s, letter in
        isEnabled(s, 10 + 10 * index + 2 * letter.payload.number + letter.to)
      } then: { s, letter in
        let rule = 10 + 10 * index + 2 * letter.payload.number + letter.to
        act(&s, as: letter.to, rule)
        if !transport(index).isFIFO && draw(27, rule, below: 6) == 0 { s[keyPath: network].send(letter) }
      }
      Action("Lose\(index)", losing: network)
      if draw(28, index, below: 5) == 0 { Action("Overflow\(index)", losing: network, above: 2) }
      if draw(29, index, below: 5) == 0 && !transport(index).isFIFO {
        Action("Peek\(index)", each: network) { s, letter in s.firstPhase = letter.payload.number }
      }
    }

    Action("Crash", for: 0..<2, fault: .crash) { s, node in
      draw(30, node, s.summary, below: 4) == 0
    } then: { s, node in
      for network in networks { s[keyPath: network].removeAll { $0.to == node } }
      if node == 0 { s.firstPhase = 0 } else { s.secondPhase = 0 }
    }
  }

  func constraint(_ s: State) -> Bool {
    switch draw(31, below: 6) {
    case 0, 1: networks.allSatisfy { s[keyPath: $0].count <= 2 }
    case 2: s.summary != 5 || look(s, 100)
    case 3: s.summary != 7
    default: true
    }
  }

  func mayStop(_ s: State) -> Bool { draw(32, below: 2) == 0 || draw(33, s.summary, below: 3) > 0 || look(s, 101) }

  var properties: Properties<State> {
    Always("invariant") { s in
      let isWatched = draw(34, s.summary, s.sendings, below: 4) == 0
      return !isWatched || look(s, 102) || draw(35, s.summary, s.sendings, below: 8) > 0
    }
    if draw(36, below: 2) == 0 {
      Step("step") { before, after in
        let isWatched = draw(37, before.summary, after.summary, below: 3) == 0
        return !isWatched || look(before, 103) || look(after, 104, isChanged: true)
          || draw(38, before.summary, after.summary, after.sendings, below: 10) > 0
      }
    }
    Eventually("left out") { s in s.sendings > 100 }
    Sometimes("goal") { s in s.sendings >= 2 && (draw(39, below: 2) == 0 || !look(s, 105) || s.summary > 3) }
  }

  static var models: Models { [] }
}
