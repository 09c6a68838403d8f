import DistCheckKernel

/// An amount that a run accumulates, such as a gain or a cost. It can come from time spent in states, or from steps.
///
/// Without rates, each step takes one unit of time.
public struct Reward<State> {
  var table = RewardTable()

  /// The time that passes. Without rates, that is the number of steps.
  public static var time: Reward {
    var reward = Reward(state: { _ in 1 })
    reward.table.isTime = true
    return reward
  }

  /// An amount per unit of time, which depends on the state: `.states { s in Fraction(s.jobs) }`.
  @inlinable @inline(__always)
  public static func states(_ amount: @escaping (borrowing State) -> Fraction) -> Reward {
    Reward(state: { amount($0.assumingMemoryBound(to: State.self).pointee) }, mayBeNegative: true)
  }

  /// The time in which a condition is true.
  @inlinable @inline(__always)
  public static func time(while holds: @escaping (borrowing State) -> Bool) -> Reward {
    Reward(state: { holds($0.assumingMemoryBound(to: State.self).pointee) ? 1 : 0 })
  }

  /// The number of steps of these actions or lines: `.steps("Send", "Resend")`.
  public static func steps(_ action: String, _ others: String...) -> Reward {
    var reward = Reward(state: nil)
    reward.table.actions = Set([action] + others).sorted()
    return reward
  }

  /// An amount per step, which depends on the states before and after the step.
  @inlinable @inline(__always)
  public static func steps(_ amount: @escaping (_ before: borrowing State, _ after: borrowing State) -> Fraction)
    -> Reward
  {
    Reward(
      state: nil,
      step: { amount($0.assumingMemoryBound(to: State.self).pointee, $1.assumingMemoryBound(to: State.self).pointee) },
      mayBeNegative: true)
  }

  /// The sum of two rewards.
  public func plus(_ other: Reward) -> Reward {
    var sum = Reward(state: table.state ?? other.table.state, step: table.step ?? other.table.step)
    if let first = table.state, let second = other.table.state { sum.table.state = { first($0) + second($0) } }
    if let first = table.step, let second = other.table.step { sum.table.step = { first($0, $1) + second($0, $1) } }
    sum.table.actions = table.actions + other.table.actions
    sum.table.mayBeNegative = table.mayBeNegative || other.table.mayBeNegative
    return sum
  }

  @usableFromInline
  init(
    state: ((UnsafeRawPointer) -> Fraction)?, step: ((UnsafeRawPointer, UnsafeRawPointer) -> Fraction)? = nil,
    mayBeNegative: Bool = false
  ) {
    table.state = state
    table.step = step
    table.mayBeNegative = mayBeNegative
  }
}
