// In `s.left = max(0, s.left - 1)`, Swift's own `max` would make the difference a `Bounded`, which fails if it is out of
// range. These functions compare integers instead.
//
// One parameter of each is optional only to rank the overloads. The conversion makes the compiler prefer Swift's own
// function for two `Int`s, and these functions to arithmetic that returns a `Bounded`. `@_disfavoredOverload` would tie
// with that arithmetic, so that `min(limit, s.count + 1)` would be ambiguous.

/// The lesser of two numbers, ignoring nil. Only the result has to be in the range.
@inlinable
public func min<let lower: Int, let upper: Int>(_ first: Int?, _ second: Int) -> Bounded<lower, upper> {
  Bounded(Swift.min(first ?? second, second))
}

/// The lesser of two numbers, ignoring nil. Only the result has to be in the range.
@inlinable
public func min<let lower: Int, let upper: Int>(_ first: Bounded<lower, upper>, _ second: Int?) -> Bounded<lower, upper>
{
  Bounded(Swift.min(first.value, second ?? first.value))
}

/// The lesser of two numbers, ignoring nil. Only the result has to be in the range.
@inlinable
public func min<let lower: Int, let upper: Int>(_ first: Int?, _ second: Bounded<lower, upper>) -> Bounded<lower, upper>
{
  Bounded(Swift.min(first ?? second.value, second.value))
}

/// The greater of two numbers, ignoring nil. Only the result has to be in the range.
@inlinable
public func max<let lower: Int, let upper: Int>(_ first: Int?, _ second: Int) -> Bounded<lower, upper> {
  Bounded(Swift.max(first ?? second, second))
}

/// The greater of two numbers, ignoring nil. Only the result has to be in the range.
@inlinable
public func max<let lower: Int, let upper: Int>(_ first: Bounded<lower, upper>, _ second: Int?) -> Bounded<lower, upper>
{
  Bounded(Swift.max(first.value, second ?? first.value))
}

/// The greater of two numbers, ignoring nil. Only the result has to be in the range.
@inlinable
public func max<let lower: Int, let upper: Int>(_ first: Int?, _ second: Bounded<lower, upper>) -> Bounded<lower, upper>
{
  Bounded(Swift.max(first ?? second.value, second.value))
}
