import DistCheckKernel

extension Action {
  /// An action that reads and changes only one stored property of the state, with an instance for each value of a
  /// finite type. The built-in faults are made with it.
  @inlinable @inline(__always)
  init<A: Finite, Value>(
    _ name: String, for a: A.Type, on part: Part<State, Value>, fairness: Fairness, fault: FaultKind?, file: String,
    line: Int, allowedBy isAllowed: @escaping (borrowing State, A) -> Bool,
    when isEnabled: @escaping (borrowing Value, A) -> Bool, then effect: @escaping (inout Value, A) -> Void
  ) {
    table = ActionTable(name, file, line, fairness, fault, .finite(A.self)) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: A.count,
        isEnabled: { s, k in
          isEnabled(part.of(s).pointee, A(uncheckedOrdinal: k)) && isAllowed(s.pointee, A(uncheckedOrdinal: k))
        },
        effect: { s, _, k in effect(&part.of(s).pointee, A(uncheckedOrdinal: k)) })
    }
  }
}
