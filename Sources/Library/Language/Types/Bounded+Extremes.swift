// In `s.left = max(0, s.left - 1)`, Swift's own `max` would make the difference a `Bounded`, which fails if it is out of
// range. These functions compare integers instead.

/// The lesser of two numbers. Only the result has to be in the range.
@inlinable @_disfavoredOverload
public func min<let lower: Int, let upper: Int>(_ first: Int, _ second: Int) -> Bounded<lower, upper> {
  Bounded(Swift.min(first, second))
}

/// The lesser of two numbers. Only the result has to be in the range.
@inlinable
public func min<let lower: Int, let upper: Int>(_ first: Bounded<lower, upper>, _ second: Int) -> Bounded<lower, upper>
{
  Bounded(Swift.min(first.value, second))
}

/// The lesser of two numbers. Only the result has to be in the range.
@inlinable
public func min<let lower: Int, let upper: Int>(_ first: Int, _ second: Bounded<lower, upper>) -> Bounded<lower, upper>
{
  Bounded(Swift.min(first, second.value))
}

/// The greater of two numbers. Only the result has to be in the range.
@inlinable @_disfavoredOverload
public func max<let lower: Int, let upper: Int>(_ first: Int, _ second: Int) -> Bounded<lower, upper> {
  Bounded(Swift.max(first, second))
}

/// The greater of two numbers. Only the result has to be in the range.
@inlinable
public func max<let lower: Int, let upper: Int>(_ first: Bounded<lower, upper>, _ second: Int) -> Bounded<lower, upper>
{
  Bounded(Swift.max(first.value, second))
}

/// The greater of two numbers. Only the result has to be in the range.
@inlinable
public func max<let lower: Int, let upper: Int>(_ first: Int, _ second: Bounded<lower, upper>) -> Bounded<lower, upper>
{
  Bounded(Swift.max(first, second.value))
}
