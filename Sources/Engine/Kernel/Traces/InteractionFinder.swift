/// Infers from the types of a specification which process takes a step, and which messages the step sends and receives.
///
/// Processes are identities that have entries in maps, or that packets are addressed to. Identities count as data
/// instead if their kind says so, or if they occur as action parameters but always after another identity.
package struct InteractionFinder {
  package struct Letter {
    package var value: Value
    package var message: Interaction.Message
    var canBeReceived = true
    /// Whether the message is still on the network after the step that receives it.
    package var stays = false
    /// Whether the step received this message and sent it again, which makes it the newest message.
    var isPutBack: Bool = false
    var connection: [Int]?
    /// A number that identifies the message's network, if that is known.
    package var network: Int?
    /// The participant that a message without an address is meant for.
    package var expectedReceiver: String?
    /// The number of copies on that network just before this one is removed.
    package var copies: Int = 0
    /// The number of identical, older messages on the same connection that this message overtakes.
    var olderCopies: Int = 0

    package init(value: Value, message: Interaction.Message, canBeReceived: Bool = true) {
      self.value = value
      self.message = message
      self.canBeReceived = canBeReceived
    }

    package var isUnaddressed: Bool { canBeReceived && message.sender == nil && message.receiver == nil }

    func isCopy(of other: Letter) -> Bool {
      value == other.value && (network == nil || other.network == nil || network == other.network)
    }

    /// Labels a message of a service, unless its enum case already describes it.
    mutating func label(_ name: String) {
      guard case .packet(_, _, let body) = value else { return }
      switch body {
      case .variant where body.standardLiteral == nil: break
      case .name(let text) where text != "nil": break
      case .record([]): message.text = name
      default: message.text = "\(Value.variant(name, body))"
      }
    }

    var kind: String { String(message.text.prefix { $0 != "(" }) }
  }

  /// The process and the messages of one step, as far as they are known without the rest of the trace.
  package struct Exchange {
    package var process: String?
    /// Whether the specification or the arguments name the process. If not, the process is inferred from the map entry
    /// that changed.
    package var isNamed = false
    package var sent: [Letter] = []
    package var received: [Letter] = []
    package var dropped: [Letter] = []
    /// Whether the step only adds a copy of the message in `received`.
    package var duplicates: Bool = false

    package init(process: String? = nil) {
      self.process = process
      isNamed = process != nil
    }
  }

  private typealias Part = (layout: Layout, offset: Int, before: Value, after: Value)

  private let system: TransitionSystem
  /// The identities of the state, by the names of their Swift types.
  private var identities: [String: Layout] = [:]
  private var processes: Set<String> = []
  private var addresses: Set<String> = []
  /// The layout of each message type on its network, keyed by the name of the type.
  private var messages: [String: Layout] = [:]
  private let receivedTypes: Set<String>

  package init(_ system: TransitionSystem) {
    self.system = system
    receivedTypes = Set(system.actions.filter { $0.takesMessage != nil }.flatMap(\.parameterTypes).map { "\($0)" })
    for layout in [system.layout] + system.layout.pooledElements { collect(layout) }
    let candidates = identities.filter { $0.value.feature != .data }
    let parameters = system.actions.map { $0.parameterTypes.map { "\($0)" }.filter { candidates[$0] != nil } }
    let data = Set(parameters.joined()).subtracting(parameters.compactMap(\.first))
    let acting = Set(candidates.keys).subtracting(data)
    processes = (processes.isDisjoint(with: acting) ? acting : processes.intersection(acting)).union(addresses)
  }

  private mutating func collect(_ layout: Layout) {
    if layout.identity != nil { identities[layout.typeName] = layout }
    if let domain = layout.domain { collect(domain.layout) }
    switch layout.kind {
    case .integer, .ordinal, .subset: break
    case .enumeration(let enumeration): for case let payload? in enumeration.cases.map(\.payload) { collect(payload) }
    case .record(let fields): for field in fields { collect(field.layout) }
    case .map(_, let value):
      if let key = layout.domain?.layout, key.identity != nil { processes.insert(key.typeName) }
      collect(value)
    case .list(let list):
      if list.links != nil { messages[list.element.typeName] = list.element }
      collect(list.element)
    case .packet(let from, let to, let body):
      for end in [from, to] where end.layout.identity != nil { addresses.insert(end.layout.typeName) }
      for field in [from, to, body] { collect(field.layout) }
    case .hidden(_, let shown): collect(shown.layout)
    }
  }

  package func processes(in value: Value) -> [String] {
    switch value {
    case .identity:
      let isProcess = processes.contains {
        if case .ordinal(let all)? = identities[$0]?.kind { all.contains(value) } else { false }
      }
      return isProcess ? ["\(value)"] : []
    case .variant(_, let inner), .packet(_, _, let inner): return processes(in: inner)
    case .record(let fields): return fields.flatMap { processes(in: $0.value) }
    default: return []
    }
  }

  func exchange(of step: Trace.Step, from before: Value) -> Exchange {
    var exchange = Exchange()
    guard let action = system.actions.first(where: { $0.name == step.action }) else { return exchange }

    var owners: [String] = []
    if let after = step.state { compare((system.layout, 0, before, after), &exchange, &owners) }
    var own = step.receivedMessage.map { letter($0, nil) } ?? message(action, step.arguments)
    own?.network = action.networkOffset

    var others = exchange.received
    // If the step receives a message and sends it again, comparing the two states does not reveal the receipt.
    let isTaken = step.takesMessage && step.state != nil && action.messageOffset == nil
    if let index = others.firstIndex(where: { own?.isCopy(of: $0) ?? false }) {
      let removed = others.remove(at: index)
      own?.network = removed.network
      own?.copies = removed.copies
    } else if let own, own.message.sender == nil, isTaken {
      exchange.sent.append(own)
    } else {
      // The message is still in flight. Even if the step has sent it again, the diagram shows its original sender.
      own?.stays = true
      own?.isPutBack = isTaken
    }

    let named = step.actor ?? process(action, step.arguments)
    exchange.process = named ?? (owners.count == 1 ? owners[0] : nil)
    exchange.isNamed = named != nil
    let involved = owners + step.arguments.flatMap { processes(in: $0) }

    exchange.received = [own].compactMap { $0 }
    for letter in others {
      if isDropped(letter, in: step, of: action, by: named, involving: involved) {
        exchange.dropped.append(letter)
      } else {
        exchange.received.append(letter)
      }
    }
    exchange.addConnections(of: step)
    return exchange
  }

  /// Whether a message that a step has removed was discarded instead of received.
  ///
  /// - Parameters:
  ///   - letter: The removed message.
  ///   - step: The step that removed it.
  ///   - action: The step's action.
  ///   - named: The process that takes the step, if the specification or the arguments name it.
  ///   - involved: The processes that the step changes or has as arguments.
  private func isDropped(
    _ letter: Letter, in step: Trace.Step, of action: ActionTable, by named: String?, involving involved: [String]
  ) -> Bool {
    if step.fault == .crash || step.fault == .partition { return true }
    // A service message that disappears without being received belongs to a call that this step has ended.
    if action.messageOffset != nil && step.envelopesBefore.contains(where: { $0.value == letter.value }) {
      return true
    }
    // Otherwise a message counts as dropped only if its sender withdraws it. Lost messages are recorded separately,
    // as received by nobody.
    guard let named, let receiver = letter.message.receiver, ![.loss, .overflow].contains(step.fault) else {
      return false
    }
    return letter.message.sender == named && receiver != named && !involved.contains(receiver)
  }

  package func process(of choice: Path.Choice, from before: [UInt64], to after: [UInt64]) -> String? {
    let action = system.actions[choice.action]
    var step = Trace.Step(choice, in: before, of: system)
    if let process = step.actor ?? process(action, step.arguments) { return process }
    step.state = system.layout.value(at: after)
    return exchange(of: step, from: system.layout.value(at: before)).process
  }

  private func process(_ action: ActionTable, _ arguments: [Value]) -> String? {
    if let receiver = message(action, arguments)?.message.receiver { return receiver }
    // An action that has a packet as its argument but does not receive it only reads it, and so belongs to the packet's
    // receiver. Faults are excluded, because losing a message is not a step of any process.
    if action.fault == nil, case .packet(_, let receiver, _)? = arguments.first { return "\(receiver)" }
    return zip(action.parameterTypes, arguments).first { processes.contains("\($0.0)") }.map { "\($0.1)" }
  }

  private func message(_ action: ActionTable, _ arguments: [Value]) -> Letter? {
    guard action.takesMessage != nil, let type = action.parameterTypes.first, let layout = messages["\(type)"] else {
      return nil
    }
    return arguments.first.map { letter($0, layout) }
  }

  private func compare(_ part: Part, _ exchange: inout Exchange, _ owners: inout [String]) {
    guard part.before != part.after else { return }

    switch (part.layout.kind, part.before, part.after) {
    case (.hidden(_, let shown), _, _):
      // Identify a network by its own offset, not by the offset of its message list.
      let isList = if case .list = shown.layout.kind { true } else { false }
      compare((shown.layout, part.offset + (isList ? 0 : shown.offset), part.before, part.after), &exchange, &owners)
    case (.record(let fields), .record(let old), .record(let new)):
      for (index, ((field, old), new)) in zip(zip(fields, old), new).enumerated() {
        let known = exchange.sent.count
        compare((field.layout, part.offset + field.offset, old.value, new.value), &exchange, &owners)
        guard part.layout.feature == .service else { continue }
        for position in known..<exchange.sent.count { exchange.sent[position].label(index == 0 ? "request" : "reply") }
      }
    case (.map(_, let layout), .map(let old), .map(let new)):
      let isOwned = part.layout.domain.map { processes.contains($0.layout.typeName) } ?? false
      var inner: [String] = []
      for (index, (old, new)) in zip(old, new).enumerated() where old != new {
        compare((layout, part.offset + index * layout.stride, old.value, new.value), &exchange, &inner)
        if isOwned { inner = ["\(old.key)"] }  // a process owns its records about other processes
        owners += inner.filter { !owners.contains($0) }
      }
    case (.list(let list), _, _) where list.links != nil:
      let old = part.before.elements
      let new = part.after.elements
      func letters(_ values: [Value]) -> [Letter] {
        values.enumerated().map { index, value in
          var letter = letter(value, list.element)
          letter.network = part.offset
          letter.copies = old.count { $0 == value } - values[..<index].count { $0 == value }
          return letter
        }
      }
      exchange.sent += letters(Value.difference(new, old))
      exchange.received += letters(Value.difference(old, new))
    default: break
    }
  }

  /// - Parameter layout: The layout of the message, or nil if the action itself declares that it receives this message.
  private func letter(_ value: Value, _ layout: Layout?) -> Letter {
    if case .packet(let from, let to, let body) = value {
      let ends = [from, to].map { $0 == .name(Interaction.anyServer) ? nil : "\($0)" }
      return Letter(value: value, message: Interaction.Message(sender: ends[0], receiver: ends[1], text: "\(body)"))
    }
    // A message may have its own `from` and `to` fields.
    func end(_ name: String) -> String? {
      guard case .record(let fields)? = layout?.kind, case .record(let values) = value,
        let index = fields.firstIndex(where: { $0.name == name }), fields[index].layout.identity != nil
      else { return nil }
      return "\(values[index].value)"
    }
    return Letter(
      value: value, message: Interaction.Message(sender: end("from"), receiver: end("to"), text: "\(value)"),
      canBeReceived: layout.map { receivedTypes.contains($0.typeName) } ?? true)
  }
}
