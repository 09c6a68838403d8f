import DistCheckKernel

// Searches rely on an ordinary loss being possible for every message. A loss with a guard therefore counts as an action
// that receives the message, and does nothing with it.
extension Action {
  /// The loss of a message that satisfies a guard, if the network's ``Transport`` loses messages:
  /// `Action("Lose", losing: \.network) { s, m in m.to != s.leader }`.
  @inlinable @inline(__always)
  public init<let capacity: Int, Message: NetworkMessage>(
    _ name: String, losing path: WritableKeyPath<State, Network<capacity, Message>>, file: String = #fileID,
    line: Int = #line, when isAllowed: @escaping (borrowing State, Message) -> Bool
  ) {
    self.init(name, file, line, .loss, from: Part(path), if: { $0.markedTransport.loses }, isAllowed)
  }

  /// While more than `limit` messages are in flight, any of them that satisfies a guard can be lost.
  @inlinable @inline(__always)
  public init<let capacity: Int, Message: NetworkMessage>(
    _ name: String, losing path: WritableKeyPath<State, Network<capacity, Message>>, above limit: Int,
    file: String = #fileID, line: Int = #line, when isAllowed: @escaping (borrowing State, Message) -> Bool
  ) {
    self.init(name, file, line, .overflow, from: Part(path), if: { $0.count > limit }, isAllowed)
  }

  @inlinable @inline(__always)
  init<let capacity: Int, Message: NetworkMessage>(
    _ name: String, _ file: String, _ line: Int, _ fault: FaultKind,
    from network: Part<State, Network<capacity, Message>>,
    if loses: @escaping (borrowing Network<capacity, Message>) -> Bool,
    _ isAllowed: @escaping (borrowing State, Message) -> Bool
  ) {
    table = ActionTable(name, file, line, .none, fault, receiving: network) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: network.of(source).pointee.receiptCount,
        isEnabled: { s, k in
          guard !network.of(s).pointee.isDuplication(k),
            let message = network.of(s).pointee.deliverable(at: network.of(s).pointee.receipt(k).index)
          else { return false }
          return loses(network.of(s).pointee) && isAllowed(s.pointee, message)
        },
        effect: { s, _, k in network.of(s).pointee.removeMessage(at: network.of(s).pointee.receipt(k).index) })
    }
    // Unlike a receipt, a loss removes the message from a `.growing` network too.
    table.takesMessage = { !network.of($0).pointee.isDuplication($1) }
    table.isOptional = true
  }
}
