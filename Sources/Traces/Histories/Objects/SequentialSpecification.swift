/// The sequential specification of an object: how each operation changes its state when they happen one at a time.
///
/// States are numbers, and equal states have equal numbers. Each object decides what its numbers mean.
protocol SequentialSpecification {
  var initial: Int { get }

  /// The state after an operation, or ``impossible`` if the operation cannot have returned its recorded result.
  mutating func state(after operation: Int, in state: Int) -> Int

  /// Whether no recorded read can match this state or any state after it. The search uses this to backtrack early.
  func isLost(_ state: Int) -> Bool

  /// Whether a read can change the state, by revealing a part that was unknown.
  static var learnsFromReads: Bool { get }
}

extension SequentialSpecification {
  func isLost(_ state: Int) -> Bool { false }
  static var learnsFromReads: Bool { false }
}

/// The sentinel that is returned instead of a state when an operation cannot produce its recorded result.
let impossible = Int.min

/// The call and the result of an operation, in a form that is quick to compare. Operations with equal effects are
/// interchangeable.
struct Effect: Hashable {
  enum Kind: UInt8 {
    /// A read, whose result is in `value`.
    case read
    case write
    /// Changes the state from `value` to `other`.
    case compareAndSet
    /// A `cas` or a lock operation that was refused because the state was not `value`, or an update that was refused
    /// because of its version.
    case mismatch
    case append
    case add, remove
    /// A membership test for `value`. `other` is 1 if the element was in the set.
    case contains
    /// Adds to the end of a queue, or to the top of a stack.
    case put
    /// A dequeue or a pop. `value` is its result: `Names.none` if the container was empty, or `Names.unknown` if the
    /// result is not known.
    case take
    case acquire, release
    /// An increment of a counter. `value` and `other` hold the low and high 32 bits of the amount.
    case increment
  }

  var kind: Kind
  var value: Int32
  var other: Int32 = 0
  /// What the reply to an update reported, such as whether it changed anything. See `RecordedHistory.Operation.answer`.
  var answer: Int32 = Names.none

  init(_ operation: RecordedHistory.Operation) {
    answer = operation.answer
    switch operation.call {
    case .read:
      kind = .read
      value = operation.result
    case .write(let new):
      kind = .write
      value = new
    case .compareAndSet(let expected, let new):
      // An update with a version changes the state even if it keeps the value.
      kind = operation.condition == nil ? .compareAndSet : .write
      value = expected
      other = new
    case .append(let text):
      kind = .append
      value = text
    case .add(let element):
      kind = .add
      value = element
    case .remove(let element):
      kind = .remove
      value = element
    case .contains(let element):
      kind = .contains
      value = element
      other = operation.result
    case .enqueue(let new), .push(let new):
      kind = .put
      value = new
    case .dequeue, .pop:
      kind = .take
      value = operation.span.outcome == .ok ? operation.result : Names.unknown
    case .acquire:
      kind = .acquire
      value = 0
    case .release:
      kind = .release
      value = 0
    case .increment(let amount):
      kind = .increment
      value = Int32(truncatingIfNeeded: amount)
      other = Int32(truncatingIfNeeded: amount >> 32)
    }

    guard answer == 0, operation.isRefused || kind == .compareAndSet || kind == .acquire || kind == .release else {
      return
    }
    if kind == .release { value = 1 }
    kind = .mismatch
    other = 0
  }

  /// Creates a generic read or write. Each data type decides what `number` refers to.
  init(isQuery: Bool, number: Int32) {
    kind = isQuery ? .read : .write
    value = number
  }

  var amount: Int { Int(other) << 32 | Int(UInt32(bitPattern: value)) }

  /// Whether this kind of operation never changes the state. Such an operation can be ignored if its result is unknown.
  var isQuery: Bool { kind == .read || kind == .contains || kind == .mismatch }

  /// Returns the new state, or ``impossible`` if the recorded reply misreports whether the state changed.
  func answered(from state: Int, to new: Int) -> Int {
    answer < 0 || (answer == 1) == (state != new) ? new : impossible
  }

  /// Whether the operation left the state unchanged, judging by its kind and its recorded result.
  var isReadOnly: Bool {
    isQuery || kind == .take && value == Names.none || kind == .compareAndSet && value == other
  }
}

/// A register, with or without compare-and-set. Its state is its value.
struct RegisterObject: SequentialSpecification {
  let effects: [Effect]
  let initial = Int(Names.none)

  func state(after operation: Int, in state: Int) -> Int {
    let effect = effects[operation]
    switch effect.kind {
    case .write: return effect.answered(from: state, to: Int(effect.value))
    case .mismatch: return Int(effect.value) != state ? state : impossible
    case .compareAndSet: return Int(effect.value) == state ? Int(effect.other) : impossible
    default: return Int(effect.value) == state ? state : impossible
    }
  }
}

/// One element of a set. Its state is 1 if the element is present.
struct ElementObject: SequentialSpecification {
  let effects: [Effect]
  let initial = 0

  func state(after operation: Int, in state: Int) -> Int {
    let effect = effects[operation]
    switch effect.kind {
    case .add: return effect.answered(from: state, to: 1)
    case .remove: return effect.answered(from: state, to: 0)
    default: return Int(effect.other) == state ? state : impossible
    }
  }
}

/// A lock that anyone may release. Its state is 1 if it is held.
struct MutexObject: SequentialSpecification {
  let effects: [Effect]
  let initial = 0

  func state(after operation: Int, in state: Int) -> Int {
    switch effects[operation].kind {
    case .acquire: state == 0 ? 1 : impossible
    case .release: state == 1 ? 0 : impossible
    default: state != effects[operation].value ? state : impossible
    }
  }
}

struct CounterObject: SequentialSpecification {
  let effects: [Effect]
  /// The total that each operation returned.
  private let totals: [Int128?]
  /// Maps counter values to state ids if the values may exceed 63 bits. Otherwise this is nil, and the counter value
  /// itself is the state.
  private var large: NumberedStates<Int128>?
  let initial: Int

  init(effects: [Effect], _ history: RecordedHistory) {
    self.effects = effects
    totals = effects.map { Int128(history.names[$0.kind == .read ? $0.value : $0.answer]) }
    let start = Int128(history.initialCount)
    let bound = effects.reduce(abs(start)) { $0 + ($1.kind == .increment ? abs(Int128($1.amount)) : 0) }
    large = bound > Int.max ? NumberedStates(initial: start) : nil
    initial = large == nil ? history.initialCount : 0
  }

  mutating func state(after operation: Int, in state: Int) -> Int {
    let before = large?[state] ?? Int128(state)
    guard effects[operation].kind == .increment else { return totals[operation] == before ? state : impossible }
    let sum = before + Int128(effects[operation].amount)
    return totals[operation] ?? sum == sum ? large?.number(of: sum) ?? Int(sum) : impossible
  }
}
