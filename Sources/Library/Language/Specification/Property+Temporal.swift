import DistCheckKernel

// Properties of all fair behaviours. A behaviour may stop wherever no fairness forbids it, as in TLA+.

/// In every behaviour, the condition becomes true at some time. It may become false again.
@inlinable @inline(__always)
public func Eventually<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Temporal(name, file: file, line: line, eventually(now(holds)))
}

/// Whenever the first condition is true, the second one is true then or later. If the property holds only because the
/// first condition is never true, the report says so.
@inlinable @inline(__always)
public func LeadsTo<State>(
  _ name: String, file: String = #fileID, line: Int = #line, when trigger: @escaping (borrowing State) -> Bool,
  then goal: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Temporal(name, file: file, line: line, now(trigger) ~> now(goal))
}

/// For every value of a finite type: whenever the first condition is true for the value, the second one is true for it
/// then or later. Checking this takes as long as checking a separate property for each value.
/// ```swift
/// LeadsTo("every request is served", for: Client.self) { s, c in
///   s.waiting.contains(c)
/// } then: { s, c in
///   !s.waiting.contains(c)
/// }
/// ```
public func LeadsTo<State, Parameter: Finite>(
  _ name: String, for type: Parameter.Type, file: String = #fileID, line: Int = #line,
  when trigger: @escaping (borrowing State, Parameter) -> Bool,
  then goal: @escaping (borrowing State, Parameter) -> Bool
) -> Property<State> {
  let formula: Formula<State> = forAll(type) { value in now { s in trigger(s, value) } ~> now { s in goal(s, value) } }
  return Temporal(name, file: file, line: line, formula)
}

/// In every behaviour, the condition is true infinitely often.
@inlinable @inline(__always)
public func AlwaysEventually<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Temporal(name, file: file, line: line, always(eventually(now(holds))))
}

/// In every behaviour, the condition eventually becomes true and stays true forever.
@inlinable @inline(__always)
public func EventuallyAlways<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Temporal(name, file: file, line: line, eventually(always(now(holds))))
}

/// In every behaviour, the second condition becomes true, and the first one is true until then.
@inlinable @inline(__always)
public func Until<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool,
  until goal: @escaping (borrowing State) -> Bool
) -> Property<State> {
  Temporal(name, file: file, line: line, until(now(holds), now(goal)))
}

/// Every behaviour satisfies a formula of linear temporal logic.
@inlinable @inline(__always)
public func Temporal<State>(
  _ name: String, file: String = #fileID, line: Int = #line, _ formula: Formula<State>
) -> Property<State> {
  Property(name, file, line, formula)
}
