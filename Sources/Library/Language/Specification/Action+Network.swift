import DistCheckKernel

extension Network {
  /// The number of receipts, which are the ways to receive a message. Each slot has one receipt. On a duplicating
  /// network it has two: one removes the message, and the other leaves it in flight.
  @inlinable @inline(__always)
  var receiptCount: Int {
    markedTransport.duplicates ? elements.count &* 2 : elements.count  // a capacity is at most 65,535
  }

  @inlinable @inline(__always)
  func receipt(_ ordinal: Int) -> (index: Int, stays: Bool) {
    markedTransport.duplicates ? (ordinal &>> 1, ordinal & 1 == 1) : (ordinal, markedTransport.isGrowing)
  }

  @inlinable @inline(__always)
  func isDuplication(_ ordinal: Int) -> Bool { markedTransport.duplicates && ordinal & 1 == 1 }

  @inlinable @inline(__always)
  mutating func receive(_ ordinal: Int) -> Message {
    let (index, stays) = receipt(ordinal)
    let message = elements[index]
    if !stays { removeMessage(at: index) }
    return message
  }

  /// Writes the bytes that identify the received message. They are the same whether or not a duplicate stays in flight.
  @inlinable
  func writeMessage(of ordinal: Int, _ identity: ValueIdentity<Message>, to bytes: UnsafeMutableRawPointer) -> Int {
    identity.write(elements[receipt(ordinal).index], to: bytes)
  }

  @usableFromInline
  func describe(_ ordinal: Int) -> [Value] {
    let (index, stays) = receipt(ordinal)
    return [Value(describing: elements[index])] + (stays && markedTransport.duplicates ? [.name("and it stays")] : [])
  }
}

extension Action {
  /// An action that receives a message. Its parameter ranges over the messages that can be received. Before the effect
  /// runs, the message is removed from the network according to the network's ``Transport``.
  ///
  /// `path` names the network, which must be a stored property of the state: `\.network`.
  @inlinable @inline(__always)
  public init<let capacity: Int, Message: NetworkMessage>(
    _ name: String, receiving path: WritableKeyPath<State, Network<capacity, Message>>,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, Message) -> Bool = { _, _ in true },
    then effect: @escaping (inout State, Message) -> Void
  ) {
    let network = Part(path)
    table = ActionTable(name, file, line, fairness, fault, receiving: network) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: network.of(source).pointee.receiptCount,
        isEnabled: { s, k in
          guard let message = network.of(s).pointee.deliverable(at: network.of(s).pointee.receipt(k).index) else {
            return false
          }
          return isEnabled(s.pointee, message)
        },
        effect: { s, _, k in
          let message = network.of(s).pointee.receive(k)
          effect(&s.pointee, message)
        })
    }
  }

  /// An action that receives one kind of message, and extracts its content.
  ///
  /// The guard returns the content that the effect needs, or nil if the action does not handle this message or is not
  /// enabled. Write the guard's return type, or the compiler may report mistakes in other actions here:
  /// ```swift
  /// Action("HandleVote", receiving: \.network) { s, m -> Bool? in
  ///   if case .vote(let granted) = m.body { granted } else { nil }
  /// } then: { s, m, granted in
  ///   …
  /// }
  /// ```
  @inlinable @inline(__always)
  public init<let capacity: Int, Message: NetworkMessage, Content>(
    _ name: String, receiving path: WritableKeyPath<State, Network<capacity, Message>>,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, Message) -> Content?,
    then effect: @escaping (inout State, Message, Content) -> Void
  ) {
    let network = Part(path)
    table = ActionTable(name, file, line, fairness, fault, receiving: network) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: network.of(source).pointee.receiptCount,
        isEnabled: { s, k in
          guard let message = network.of(s).pointee.deliverable(at: network.of(s).pointee.receipt(k).index) else {
            return false
          }
          return content(s.pointee, message) != nil
        },
        effect: { s, old, k in
          let message = network.of(s).pointee.receive(k)
          effect(&s.pointee, message, content(old.pointee, message)!)
        })
    }
  }

  /// An action that receives one kind of message, and extracts its content. `finding:` names the type that the guard
  /// returns, so that the compiler does not have to infer it.
  @inlinable @inline(__always)
  public init<let capacity: Int, Message: NetworkMessage, Content>(
    _ name: String, receiving path: WritableKeyPath<State, Network<capacity, Message>>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, Message) -> Content?,
    then effect: @escaping (inout State, Message, Content) -> Void
  ) {
    self.init(
      name, receiving: path, fairness: fairness, fault: fault, file: file, line: line, when: content, then: effect)
  }

  /// Models a channel that holds at most `limit` messages. While more are in flight, any of them can be lost.
  ///
  /// The capacity of the ``Network`` is not such a limit: exceeding the capacity is an evaluation error.
  @inlinable @inline(__always)
  public init<let capacity: Int, Message: NetworkMessage>(
    _ name: String, losing path: WritableKeyPath<State, Network<capacity, Message>>, above limit: Int,
    file: String = #fileID, line: Int = #line
  ) {
    let network = Part(path)
    table = ActionTable(name, file, line, .overflow, eachMessageOf: network) { source, buffer, first, last in
      InstanceLoop<State>.explore(
        source, buffer, first, last,
        count: network.of(source).pointee.count > limit ? network.of(source).pointee.elements.count : 0,
        isEnabled: { s, k in network.of(s).pointee.isDeliverable(at: k) },
        effect: { s, _, k in network.of(s).pointee.removeMessage(at: k) })
    }
    table.lossOffset = network.offset
  }

  /// The loss of a message, if the network's ``Transport`` loses messages. Any message that could be received can be
  /// lost.
  ///
  /// Declare this action once, next to the actions that receive. It is never enabled on a network that does not lose
  /// messages.
  @inlinable @inline(__always)
  public init<let capacity: Int, Message: NetworkMessage>(
    _ name: String, losing path: WritableKeyPath<State, Network<capacity, Message>>, file: String = #fileID,
    line: Int = #line
  ) {
    let network = Part(path)
    table = ActionTable(name, file, line, .loss, eachMessageOf: network) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit,
        count: network.of(source).pointee.markedTransport.loses ? network.of(source).pointee.elements.count : 0,
        isEnabled: { s, k in network.of(s).pointee.isDeliverable(at: k) },
        effect: { s, _, k in network.of(s).pointee.removeMessage(at: k) })
    }
    table.lossOffset = network.offset
  }
}

// These initialisers are inlined, because proofs and the transition cache read the code of `instanceCount` and
// `isFaulty`.
extension ActionTable {
  /// An action with an instance for each way to receive a message.
  @inlinable @inline(__always)
  init<State, let capacity: Int, Message: NetworkMessage>(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?,
    receiving network: Part<State, Network<capacity, Message>>, expand: @escaping Expand
  ) {
    let messages = ValueIdentity<Message>()
    self.init(
      name: name, location: SourceLocation(file: file, line: line), expand: expand,
      instanceCount: { network.of($0).pointee.receiptCount },
      arguments: { network.of($0).pointee.describe($1) }, fairness: fairness, fault: fault ?? .duplication,
      isFaulty: fault == nil ? { network.of($0).pointee.isDuplication($1) } : nil,
      takesMessage: { !network.of($0).pointee.receipt($1).stays },
      identity: .bytes(parameters: 1, limit: max(8, MemoryLayout<Message>.size)) { source, k, _, bytes in
        network.of(source).pointee.writeMessage(of: k, messages, to: bytes)
      }, parameterTypes: [Message.self])
    networkOffset = network.offset
  }

  /// An action with an instance for each message of a network. It is not a mistake if the action is never enabled.
  @inlinable @inline(__always)
  init<State, let capacity: Int, Message: NetworkMessage>(
    _ name: String, _ file: String, _ line: Int, _ fault: FaultKind?,
    eachMessageOf network: Part<State, Network<capacity, Message>>, expand: @escaping Expand
  ) {
    self.init(
      name: name, location: SourceLocation(file: file, line: line), isOptional: true, expand: expand,
      instanceCount: { network.of($0).pointee.choiceCount },
      arguments: { [Value(describing: network.of($0).pointee.elements[$1])] }, fault: fault)
  }
}
