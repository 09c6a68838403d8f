import DistCheckKernel

/// Declares the value that a step of an action returns, given the states before and after the step. `distcheck drive`
/// compares this value with the `result` of a reply, and a search ignores it.
/// ```swift
/// Returns("Get", for: Key.self) { s, next, key in s.value[key] }
/// ```
@inlinable @inline(__always)
public func Returns<State, Result>(
  _ action: String, file: String = #fileID, line: Int = #line,
  result: @escaping (borrowing State, borrowing State) -> Result
) -> Property<State> {
  Property(action, file, line, parameters: []) { s, next, _ in
    Value(describing: result(s.load(as: State.self), next.load(as: State.self)))
  }
}

/// Declares the value that a step of an action returns, given the two states and the step's first argument.
@inlinable @inline(__always)
public func Returns<State, A, Result>(
  _ action: String, for a: A.Type, file: String = #fileID, line: Int = #line,
  result: @escaping (borrowing State, borrowing State, A) -> Result
) -> Property<State> {
  Property(action, file, line, parameters: [a]) { s, next, arguments in
    Value(describing: result(s.load(as: State.self), next.load(as: State.self), loadImage(arguments[0])))
  }
}

/// Declares the value that a step of an action returns, given the two states and the step's first two arguments.
@inlinable @inline(__always)
public func Returns<State, A, B, Result>(
  _ action: String, for a: A.Type, _ b: B.Type, file: String = #fileID, line: Int = #line,
  result: @escaping (borrowing State, borrowing State, A, B) -> Result
) -> Property<State> {
  Property(action, file, line, parameters: [a, b]) { s, next, arguments in
    Value(
      describing: result(
        s.load(as: State.self), next.load(as: State.self), loadImage(arguments[0]), loadImage(arguments[1]))
    )
  }
}

/// Declares the value that a step of an action returns, given the two states and the step's first three arguments.
@inlinable @inline(__always)
public func Returns<
  State, A, B, C, Result
>(
  _ action: String, for a: A.Type, _ b: B.Type, _ c: C.Type, file: String = #fileID, line: Int = #line,
  result: @escaping (borrowing State, borrowing State, A, B, C) -> Result
) -> Property<State> {
  Property(action, file, line, parameters: [a, b, c]) { s, next, arguments in
    Value(
      describing: result(
        s.load(as: State.self), next.load(as: State.self), loadImage(arguments[0]), loadImage(arguments[1]),
        loadImage(arguments[2])))
  }
}
