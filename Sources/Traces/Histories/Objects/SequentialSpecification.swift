/// The sequential specification of an object: how each operation changes its state when they happen one at a time.
///
/// States are numbers, and equal states have equal numbers. What a number means is the object's own affair.
protocol SequentialSpecification {
  var initial: Int { get }

  /// The state after an operation, or ``impossible`` if it cannot have returned what it did.
  mutating func state(after operation: Int, in state: Int) -> Int

  /// Whether no read-only operation can happen in this state or in any later one.
  func isLost(_ state: Int) -> Bool

  /// Whether a read can change the state, by telling what was not known of it.
  static var learnsFromReads: Bool { get }
}

extension SequentialSpecification {
  func isLost(_ state: Int) -> Bool { false }
  static var learnsFromReads: Bool { false }
}

/// No state: the operation cannot have happened there.
let impossible = Int.min

/// The call and the result of an operation, in a form that is quick to compare. Equal ones are interchangeable.
struct Effect: Hashable {
  enum Kind: UInt8 {
    /// `value` is what it returned.
    case read
    case write
    /// From `value` to `other`.
    case compareAndSet
    /// A `cas` or an operation of a lock that was refused, since the state was not `value`.
    case mismatch
    case append
    case add, remove
    /// `other` is 1 if `value` was there.
    case contains
    /// To the end of a queue, or on top of a stack.
    case put
    /// `value` is what it returned: `Names.none` where nothing was there, `Names.unknown` where that is not known.
    case take
    case acquire, release
    /// `value` and `other` are the two halves of a number.
    case increment
  }

  var kind: Kind
  var value: Int32
  var other: Int32 = 0
  /// As in the operation.
  var answer: Int32 = Names.none

  init(_ operation: RecordedHistory.Operation) {
    answer = operation.answer
    switch operation.call {
    case .read: (kind, value) = (.read, operation.result)
    case .write(let new): (kind, value) = (.write, new)
    case .compareAndSet(let expected, let new): (kind, value, other) = (.compareAndSet, expected, new)
    case .append(let text): (kind, value) = (.append, text)
    case .add(let element): (kind, value) = (.add, element)
    case .remove(let element): (kind, value) = (.remove, element)
    case .contains(let element): (kind, value, other) = (.contains, element, operation.result)
    case .enqueue(let new), .push(let new): (kind, value) = (.put, new)
    case .dequeue, .pop:
      (kind, value) = (.take, operation.span.outcome == .ok ? operation.result : Names.unknown)
    case .acquire: (kind, value) = (.acquire, 0)
    case .release: (kind, value) = (.release, 0)
    case .increment(let amount):
      (kind, value) = (.increment, Int32(truncatingIfNeeded: amount))
      other = Int32(truncatingIfNeeded: amount >> 32)
    }
    guard answer == 0, kind == .compareAndSet || kind == .acquire || kind == .release else { return }
    if kind == .release { value = 1 }
    kind = .mismatch
    other = 0
  }

  /// A read or a write of a number, whose meaning is up to the object.
  init(isQuery: Bool, number: Int32) {
    kind = isQuery ? .read : .write
    value = number
  }

  /// Of an increment.
  var amount: Int { Int(other) << 32 | Int(UInt32(bitPattern: value)) }

  /// Whether it never changes anything. Without a known answer such an operation says nothing.
  var isQuery: Bool { kind == .read || kind == .contains || kind == .mismatch }

  /// The new state, if the reply rightly says whether that is a change.
  func answered(from state: Int, to new: Int) -> Int {
    answer < 0 || (answer == 1) == (state != new) ? new : impossible
  }

  /// Whether it changes nothing, given what it returned.
  var isReadOnly: Bool {
    isQuery || kind == .take && value == Names.none || kind == .compareAndSet && value == other
  }
}

/// A register, also with compare-and-set. Its state is its value.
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

/// One element of a set: 1 if it is there.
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

/// A lock that anyone may release: 1 if it is held.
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

/// A number that is added to.
struct CounterObject: SequentialSpecification {
  let effects: [Effect]
  /// The total that each operation returned.
  private let totals: [Int128?]
  /// A state is its sum, unless a sum may need more than 63 bits.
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
