/// A first-in, first-out queue. A step takes time proportional to its length.
struct QueueObject: SequentialSpecification {
  let effects: [Effect]
  let initial = 0
  var states: NumberedStates<[Int32]> = .init(initial: [])

  mutating func state(after operation: Int, in state: Int) -> Int {
    let kind = effects[operation].kind
    let value = effects[operation].value
    if kind == .put { return states.number(of: states[state] + [value]) }
    guard let first = states[state].first else { return value < 0 ? state : impossible }
    guard value == first || value == Names.unknown else { return impossible }
    return states.number(of: Array(states[state].dropFirst()))
  }
}

/// A last-in, first-out stack. Each state is the top value and the number of the state below it.
struct StackObject: SequentialSpecification {
  struct Pair: Hashable {
    var below: Int
    var top: Int32
  }

  let effects: [Effect]
  let initial = 0
  var states: NumberedStates<Pair> = .init(initial: Pair(below: 0, top: Names.none))

  mutating func state(after operation: Int, in state: Int) -> Int {
    let kind = effects[operation].kind
    let value = effects[operation].value
    if kind == .take {
      return value == states[state].top || value == Names.unknown ? states[state].below : impossible
    }
    return states.number(of: Pair(below: state, top: value))
  }
}

/// A set whose entire contents can be read. If a history has no such reads, each element is checked separately as an
/// ``ElementObject``.
struct SetObject: SequentialSpecification {
  let effects: [Effect]
  let initial = 0
  /// The elements that each read returned, sorted and without repetition.
  private let found: [[Int32]]
  private var states: NumberedStates<[Int32]> = .init(initial: [])

  init(effects: [Effect], lists: [[Int32]]) {
    self.effects = effects
    found = effects.map { $0.kind == .read && $0.value >= 0 ? Set(lists[Int($0.value)]).sorted() : [] }
  }

  mutating func state(after operation: Int, in state: Int) -> Int {
    let effect = effects[operation]
    if effect.kind == .read { return found[operation] == states[state] ? state : impossible }
    var elements = states[state]
    let index = elements.firstIndex { $0 >= effect.value } ?? elements.count
    let isThere = index < elements.count && elements[index] == effect.value
    switch effect.kind {
    case .contains: return isThere == (effect.other == 1) ? state : impossible
    case .add:
      if isThere { return effect.answered(from: state, to: state) }
      elements.insert(effect.value, at: index)
    default:
      if !isThere { return effect.answered(from: state, to: state) }
      elements.remove(at: index)
    }
    return states.number(of: elements)
  }
}

/// A register whose reads may return any of the most recent values. Its state lists these values, the latest last.
struct StaleRegisterObject: SequentialSpecification {
  let effects: [Effect]
  let initial = 0
  let versions: Int
  var states: NumberedStates<[Int32]> = .init(initial: [Names.none])

  mutating func state(after operation: Int, in state: Int) -> Int {
    let kind = effects[operation].kind
    let value = effects[operation].value
    if kind == .read { return states[state].contains(value) ? state : impossible }
    return states.number(of: (states[state] + [value]).suffix(versions))
  }
}
