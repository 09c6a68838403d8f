import DistCheckKernel

// An eavesdropper in the style of Dolev and Yao (1983) overhears messages, remembers them, and replays them at any
// time. Anything else that it can derive from them depends on the protocol's keys, and belongs in an action with
// `fault: .forgery`.

extension Action {
  /// An eavesdropper records a message that is in flight. The action is disabled once the set is full.
  @inlinable @inline(__always)
  public init<let capacity: Int, let room: Int, Message: NetworkMessage>(
    _ name: String, hearing network: WritableKeyPath<State, Network<capacity, Message>>,
    into heard: WritableKeyPath<State, ValueSet<room, Message>>, file: String = #fileID, line: Int = #line
  ) {
    self.init(name, hearing: network, into: heard, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the message.
  @inlinable @inline(__always)
  public init<let capacity: Int, let room: Int, Message: NetworkMessage>(
    _ name: String, hearing network: WritableKeyPath<State, Network<capacity, Message>>,
    into heard: WritableKeyPath<State, ValueSet<room, Message>>, file: String = #fileID, line: Int = #line,
    when isAllowed: @escaping (borrowing State, Message) -> Bool
  ) {
    let messages = Part(network)
    let memory = Part(heard)
    table = ActionTable(name, file, line, nil, eachMessageOf: messages) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: messages.of(source).pointee._instanceCount,
        isEnabled: { s, k in
          let known = memory.of(s).pointee
          return !known.isFull && !known.contains(messages.of(s).pointee.elements[k])
            && (k == 0 || !messages.of(s).pointee.elements.areSame(k &- 1, k))
            && isAllowed(s.pointee, messages.of(s).pointee.elements[k])
        },
        effect: { s, old, k in memory.of(s).pointee.insert(messages.of(old).pointee.elements[k]) })
    }
    // Each step depends on one message only, like that of an action with `each:`.
    table.instanceCount = { messages.of($0).pointee._instanceCount }
    table.choiceOffset = messages.offset
  }

  /// An eavesdropper replays a message that it has recorded.
  @inlinable @inline(__always)
  public init<let capacity: Int, let room: Int, Message: NetworkMessage>(
    _ name: String, replaying heard: WritableKeyPath<State, ValueSet<room, Message>>,
    into network: WritableKeyPath<State, Network<capacity, Message>>, file: String = #fileID, line: Int = #line
  ) {
    self.init(name, replaying: heard, into: network, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the message.
  @inlinable @inline(__always)
  public init<let capacity: Int, let room: Int, Message: NetworkMessage>(
    _ name: String, replaying heard: WritableKeyPath<State, ValueSet<room, Message>>,
    into network: WritableKeyPath<State, Network<capacity, Message>>, file: String = #fileID, line: Int = #line,
    when isAllowed: @escaping (borrowing State, Message) -> Bool
  ) {
    let messages = Part(network)
    let memory = Part(heard)
    table = ActionTable(
      name: name, location: SourceLocation(file: file, line: line), isOptional: true,
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: memory.of(source).pointee.count,
          isEnabled: { s, k in !messages.of(s).pointee.isFull && isAllowed(s.pointee, memory.of(s).pointee.elements[k])
          },
          effect: { s, old, k in messages.of(s).pointee.send(memory.of(old).pointee.elements[k]) })
      },
      instanceCount: { memory.of($0).pointee.count },
      arguments: { [Value(describing: memory.of($0).pointee.elements[$1])] }, fault: .replay)
  }
}
