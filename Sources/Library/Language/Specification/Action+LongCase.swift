import DistCheckKernel

// `On` for cases with four to eight values. Swift 6.3 cannot infer the types of a closure over a parameter pack, so each
// number of values has its own function.

/// An action that receives messages of a case with four associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message, A, B, C, D>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C, D) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A, B, C, D) -> Bool = { _, _, _, _, _ in true },
  then effect: @escaping (inout State, A, B, C, D) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D)) in kind(p.0, p.1, p.2, p.3) }, fairness: fairness, fault: fault, file: file,
    line: line,
    when: { s, p in isEnabled(s, p.0, p.1, p.2, p.3) },
    then: { s, p in effect(&s, p.0, p.1, p.2, p.3) })
}

/// An action that receives messages of a case with five associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message, A, B, C, D, E>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C, D, E) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A, B, C, D, E) -> Bool = { _, _, _, _, _, _ in true },
  then effect: @escaping (inout State, A, B, C, D, E) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E)) in kind(p.0, p.1, p.2, p.3, p.4) }, fairness: fairness, fault: fault, file: file,
    line: line,
    when: { s, p in isEnabled(s, p.0, p.1, p.2, p.3, p.4) },
    then: { s, p in effect(&s, p.0, p.1, p.2, p.3, p.4) })
}

/// An action that receives messages of a case with six associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message, A, B, C, D, E, F>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C, D, E, F) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A, B, C, D, E, F) -> Bool = { _, _, _, _, _, _, _ in true },
  then effect: @escaping (inout State, A, B, C, D, E, F) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E, F)) in kind(p.0, p.1, p.2, p.3, p.4, p.5) }, fairness: fairness, fault: fault,
    file: file, line: line,
    when: { s, p in isEnabled(s, p.0, p.1, p.2, p.3, p.4, p.5) },
    then: { s, p in effect(&s, p.0, p.1, p.2, p.3, p.4, p.5) })
}

/// An action that receives messages of a case with seven associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message, A, B, C, D, E, F, G>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C, D, E, F, G) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A, B, C, D, E, F, G) -> Bool = { _, _, _, _, _, _, _, _ in true },
  then effect: @escaping (inout State, A, B, C, D, E, F, G) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E, F, G)) in kind(p.0, p.1, p.2, p.3, p.4, p.5, p.6) }, fairness: fairness,
    fault: fault, file: file, line: line,
    when: { s, p in isEnabled(s, p.0, p.1, p.2, p.3, p.4, p.5, p.6) },
    then: { s, p in effect(&s, p.0, p.1, p.2, p.3, p.4, p.5, p.6) })
}

/// An action that receives messages of a case with eight associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message, A, B, C, D, E, F, G, H>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>,
  _ kind: (A, B, C, D, E, F, G, H) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A, B, C, D, E, F, G, H) -> Bool = { _, _, _, _, _, _, _, _, _ in true },
  then effect: @escaping (inout State, A, B, C, D, E, F, G, H) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E, F, G, H)) in kind(p.0, p.1, p.2, p.3, p.4, p.5, p.6, p.7) }, fairness: fairness,
    fault: fault, file: file, line: line,
    when: { s, p in isEnabled(s, p.0, p.1, p.2, p.3, p.4, p.5, p.6, p.7) },
    then: { s, p in effect(&s, p.0, p.1, p.2, p.3, p.4, p.5, p.6, p.7) })
}

/// An action that receives packets whose body is a case with four associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage, A, B, C, D>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C, D) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A, B, C, D) -> Bool = { _, _, _, _, _, _ in true },
  then effect: @escaping (inout State, Message, A, B, C, D) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D)) in kind(p.0, p.1, p.2, p.3) }, fairness: fairness, fault: fault, file: file,
    line: line,
    when: { s, m, p in isEnabled(s, m, p.0, p.1, p.2, p.3) },
    then: { s, m, p in effect(&s, m, p.0, p.1, p.2, p.3) })
}

/// An action that receives packets whose body is a case with five associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage, A, B, C, D, E>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C, D, E) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A, B, C, D, E) -> Bool = { _, _, _, _, _, _, _ in true },
  then effect: @escaping (inout State, Message, A, B, C, D, E) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E)) in kind(p.0, p.1, p.2, p.3, p.4) }, fairness: fairness, fault: fault, file: file,
    line: line,
    when: { s, m, p in isEnabled(s, m, p.0, p.1, p.2, p.3, p.4) },
    then: { s, m, p in effect(&s, m, p.0, p.1, p.2, p.3, p.4) })
}

/// An action that receives packets whose body is a case with six associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage, A, B, C, D, E, F>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>,
  _ kind: (A, B, C, D, E, F) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A, B, C, D, E, F) -> Bool = { _, _, _, _, _, _, _, _ in true },
  then effect: @escaping (inout State, Message, A, B, C, D, E, F) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E, F)) in kind(p.0, p.1, p.2, p.3, p.4, p.5) }, fairness: fairness, fault: fault,
    file: file, line: line,
    when: { s, m, p in isEnabled(s, m, p.0, p.1, p.2, p.3, p.4, p.5) },
    then: { s, m, p in effect(&s, m, p.0, p.1, p.2, p.3, p.4, p.5) })
}

/// An action that receives packets whose body is a case with seven associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage, A, B, C, D, E, F, G>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>,
  _ kind: (A, B, C, D, E, F, G) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A, B, C, D, E, F, G) -> Bool = { _, _, _, _, _, _, _, _, _ in
    true
  },
  then effect: @escaping (inout State, Message, A, B, C, D, E, F, G) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E, F, G)) in kind(p.0, p.1, p.2, p.3, p.4, p.5, p.6) }, fairness: fairness,
    fault: fault, file: file, line: line,
    when: { s, m, p in isEnabled(s, m, p.0, p.1, p.2, p.3, p.4, p.5, p.6) },
    then: { s, m, p in effect(&s, m, p.0, p.1, p.2, p.3, p.4, p.5, p.6) })
}

/// An action that receives packets whose body is a case with eight associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage, A, B, C, D, E, F, G, H>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>,
  _ kind: (A, B, C, D, E, F, G, H) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A, B, C, D, E, F, G, H) -> Bool = {
    _, _, _, _, _, _, _, _, _, _ in true
  },
  then effect: @escaping (inout State, Message, A, B, C, D, E, F, G, H) -> Void
) -> Action<State> {
  On(
    name, path, { (p: (A, B, C, D, E, F, G, H)) in kind(p.0, p.1, p.2, p.3, p.4, p.5, p.6, p.7) }, fairness: fairness,
    fault: fault, file: file, line: line,
    when: { s, m, p in isEnabled(s, m, p.0, p.1, p.2, p.3, p.4, p.5, p.6, p.7) },
    then: { s, m, p in effect(&s, m, p.0, p.1, p.2, p.3, p.4, p.5, p.6, p.7) })
}
