import DistCheckKernel

/// A value that traces show next to the state. It is not a condition, so it cannot be violated.
/// ```swift
/// Show("leader") { s in Server.all.first { n in s.role[n] == .leader } }
/// ```
/// It is evaluated only for the states of traces, so it may be slow.
@inlinable @inline(__always) @_disfavoredOverload
public func Show<State, Shown>(
  _ name: String, file: String = #fileID, line: Int = #line, value: @escaping (borrowing State) -> Shown
) -> Property<State> {
  Property(name, file, line, showing: Shown.self) {
    Value(describing: value($0.assumingMemoryBound(to: State.self).pointee))
  }
}

/// A string that traces show next to the state.
@inlinable @inline(__always)
public func Show<State>(
  _ name: String, file: String = #fileID, line: Int = #line, text: @escaping (borrowing State) -> String
) -> Property<State> {
  Property(name, file, line, showing: String.self) { .name(text($0.assumingMemoryBound(to: State.self).pointee)) }
}
