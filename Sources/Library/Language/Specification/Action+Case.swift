import DistCheckKernel

// Actions that receive one case of a message. The case is given by its constructor, `Message.vote`, and the closures get its
// payload. There is a function for each number of values, since Swift 6.3 does not specialise closures over parameter packs.

/// An action that receives messages of one case, with the payload as a parameter of its guard and its effect.
///
/// ```swift
/// On("Charge", \.network, Message.charge) { s, customer in s.charges[customer] += 1 }
/// On("Vote", \.network, Message.vote) { s, voter, term in term == s.term } then: { s, voter, term in … }
/// ```
/// The message is removed from the network, as with `receiving:`. A payload of more than eight values is passed as one
/// tuple.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message, A>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A) -> Bool = { _, _ in true },
  then effect: @escaping (inout State, A) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message, A>(kind)
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m) else { return false }
      let p = matcher.payload(of: m)
      return isEnabled(s, p)
    },
    then: { s, m in
      let p = matcher.payload(of: m)
      effect(&s, p)
    })
}

/// An action that receives a message of a case without payload: `On("Stop", \.network, .stop) { s in … }`.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State) -> Bool = { _ in true },
  then effect: @escaping (inout State) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message, Void>(equalTo: kind)
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m) else { return false }
      return isEnabled(s)
    },
    then: { s, _ in effect(&s) })
}

/// An action that receives messages of a case with two associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message, A, B>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A, B) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, A, B) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message, (A, B)>({ kind($0.0, $0.1) })
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m) else { return false }
      let p = matcher.payload(of: m)
      return isEnabled(s, p.0, p.1)
    },
    then: { s, m in
      let p = matcher.payload(of: m)
      effect(&s, p.0, p.1)
    })
}

/// An action that receives messages of a case with three associated values.
@inlinable @inline(__always)
public func On<
  State, let capacity: Int, Message, A, B, C
>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C) -> Message,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, A, B, C) -> Bool = { _, _, _, _ in true },
  then effect: @escaping (inout State, A, B, C) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message, (A, B, C)>({ kind($0.0, $0.1, $0.2) })
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m) else { return false }
      let p = matcher.payload(of: m)
      return isEnabled(s, p.0, p.1, p.2)
    },
    then: { s, m in
      let p = matcher.payload(of: m)
      effect(&s, p.0, p.1, p.2)
    })
}

/// An action that receives packets whose body is of one case. Its closures get the packet, and then the payload.
///
/// ```swift
/// On("Vote", \.network, Body.vote) { s, m, isGranted in if isGranted { s.votes[m.to].insert(m.from) } }
/// ```
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage, A>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, Message, A) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message.Body, A>(kind)
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m.body) else { return false }
      let p = matcher.payload(of: m.body)
      return isEnabled(s, m, p)
    },
    then: { s, m in
      let p = matcher.payload(of: m.body)
      effect(&s, m, p)
    })
}

/// An action that receives packets whose body is of a case without payload.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message) -> Bool = { _, _ in true },
  then effect: @escaping (inout State, Message) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message.Body, Void>(equalTo: kind)
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m.body) else { return false }
      return isEnabled(s, m)
    },
    then: { s, m in effect(&s, m) })
}

/// An action that receives packets whose body is a case with two associated values.
@inlinable @inline(__always)
public func On<State, let capacity: Int, Message: AddressedMessage, A, B>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A, B) -> Bool = { _, _, _, _ in true },
  then effect: @escaping (inout State, Message, A, B) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message.Body, (A, B)>({ kind($0.0, $0.1) })
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m.body) else { return false }
      let p = matcher.payload(of: m.body)
      return isEnabled(s, m, p.0, p.1)
    },
    then: { s, m in
      let p = matcher.payload(of: m.body)
      effect(&s, m, p.0, p.1)
    })
}

/// An action that receives packets whose body is a case with three associated values.
@inlinable @inline(__always)
public func On<
  State, let capacity: Int, Message: AddressedMessage, A, B, C
>(
  _ name: String, _ path: WritableKeyPath<State, Network<capacity, Message>>, _ kind: (A, B, C) -> Message.Body,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Message, A, B, C) -> Bool = { _, _, _, _, _ in true },
  then effect: @escaping (inout State, Message, A, B, C) -> Void
) -> Action<State> {
  let matcher = CaseMatcher<Message, Message.Body, (A, B, C)>({ kind($0.0, $0.1, $0.2) })
  return Action(
    name, receiving: path, fairness: fairness, fault: fault, file: file, line: line,
    when: { s, m -> Bool in
      guard matcher.matches(m.body) else { return false }
      let p = matcher.payload(of: m.body)
      return isEnabled(s, m, p.0, p.1, p.2)
    },
    then: { s, m in
      let p = matcher.payload(of: m.body)
      effect(&s, m, p.0, p.1, p.2)
    })
}
