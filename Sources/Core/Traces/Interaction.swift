/// Who takes a step, and which messages come and go with it: what a sequence diagram shows.
///
/// Both follow from the types of the specification. Processes are identities that have entries in maps, or that messages go
/// to: a step is taken by the one among its arguments, or by the one whose entry alone it changes. Messages are what lies in a
/// `Network`.
public struct Interaction: Equatable, Sendable {
  public struct Message: Equatable, Sendable {
    /// Nil where the message does not say.
    public var sender: String?
    public var receiver: String?
    public var text: String

    public init(sender: String?, receiver: String?, text: String) {
      self.sender = sender
      self.receiver = receiver
      self.text = text
    }
  }

  /// `s2`; nil where the types do not tell.
  public var process: String?
  public var sent: [Message] = []
  /// Those that the step takes off a network, or reads there.
  public var received: [Message] = []

  public init() {}
}

extension Trace {
  /// One for each step. Linear in the length of the trace and the size of a state.
  public var interactions: [Interaction] {
    guard let system else { return steps.map { _ in Interaction() } }
    let finder = InteractionFinder(system)
    return steps.indices.map { index in
      guard index > 0, let before = steps[index - 1].state else { return Interaction() }
      return finder.interaction(of: steps[index], from: before)
    }
  }
}

package struct InteractionFinder {
  private typealias Part = (layout: Layout, before: Value, after: Value)

  private let system: TransitionSystem
  /// The Swift types of identities, by name: of all, and of those that are processes.
  private var identities: Set<String> = []
  private var processes: Set<String> = []
  /// What the parameters of an action say of who takes it.
  private struct Roles {
    /// How its message lies on the network, if it takes one.
    var message: Layout?
    /// The first parameter that is a process.
    var process: Int?
  }
  private var roles: [String: Roles] = [:]

  package init(_ system: TransitionSystem) {
    self.system = system
    collect(system.layout)
    if processes.isEmpty { processes = identities }
    for action in system.actions {
      roles[action.name] = Roles(
        message: action.takesMessage == nil
          ? nil : messageLayout(in: system.layout, named: action.parameterTypes.first),
        process: action.parameterTypes.firstIndex { processes.contains("\($0)") })
    }
  }

  private mutating func collect(_ layout: Layout) {
    if layout.identity != nil { identities.insert(layout.typeName) }
    if let domain = layout.domain { collect(domain.layout) }
    switch layout.kind {
    case .integer, .ordinal, .subset: break
    case .enumeration(let enumeration): for case let payload? in enumeration.cases.map(\.payload) { collect(payload) }
    case .record(let fields): for field in fields { collect(field.layout) }
    case .map(_, let value):
      if let key = layout.domain?.layout { noteProcess(key) }
      collect(value)
    case .list(let list): collect(list.element)
    case .packet(let from, let to, let body):
      for end in [from, to] { noteProcess(end.layout) }
      collect(body.layout)
    case .hidden(_, let shown): collect(shown.layout)
    }
  }

  private mutating func noteProcess(_ layout: Layout) {
    if layout.identity != nil { processes.insert(layout.typeName) }
  }

  func interaction(of step: Trace.Step, from before: Value) -> Interaction {
    var interaction = Interaction()
    guard let action = system.actions.first(where: { $0.name == step.action }) else { return interaction }
    var owners: [String] = []
    if let after = step.state {
      compare((system.layout, before, after), &interaction, &owners)
    }
    if let found = message(action, step.arguments), !interaction.received.contains(found) {
      interaction.received.insert(found, at: 0)
    }
    interaction.process = process(action, step.arguments) ?? (owners.count == 1 ? owners[0] : nil)
    return interaction
  }

  /// Who takes a step from one state to another.
  package func process(of choice: Path.Choice, from before: [UInt64], to after: [UInt64]) -> String? {
    let action = system.actions[choice.action]
    let arguments = action.arguments(before, choice.ordinal)
    if let process = process(action, arguments) { return process }
    let step = Trace.Step(action: action.name, arguments: arguments, state: system.layout.value(at: after), changes: [])
    return interaction(of: step, from: system.layout.value(at: before)).process
  }

  /// Who takes it, as far as its arguments tell.
  private func process(_ action: ActionTable, _ arguments: [Value]) -> String? {
    if let receiver = message(action, arguments)?.receiver { return receiver }
    // A message that is only read; to lose one is nobody's step.
    if action.fault == nil, case .packet(_, let receiver, _)? = arguments.first { return "\(receiver)" }
    guard let index = roles[action.name]?.process, index < arguments.count else { return nil }
    return "\(arguments[index])"
  }

  private func message(_ action: ActionTable, _ arguments: [Value]) -> Interaction.Message? {
    guard let layout = roles[action.name]?.message, let message = arguments.first else { return nil }
    return Self.message(message, layout)
  }

  /// Notes messages that came and went, and the identities whose entries have changed.
  private func compare(_ part: Part, _ interaction: inout Interaction, _ owners: inout [String]) {
    guard part.before != part.after else { return }
    switch (part.layout.kind, part.before, part.after) {
    case (.hidden(_, let shown), _, _):
      compare((shown.layout, part.before, part.after), &interaction, &owners)
    case (.record(let fields), .record(let old), .record(let new)):
      for ((field, old), new) in zip(zip(fields, old), new) {
        compare((field.layout, old.value, new.value), &interaction, &owners)
      }
    case (.map(_, let layout), .map(let old), .map(let new)):
      let isOwned = part.layout.domain?.layout.identity != nil
      var inner: [String] = []
      for (old, new) in zip(old, new) where old != new {
        compare((layout, old.value, new.value), &interaction, &inner)
        if isOwned { inner = ["\(old.key)"] }  // what one process notes of others is its own
        owners += inner.filter { !owners.contains($0) }
      }
    case (.list(let list), _, _) where list.links != nil:
      let (old, new) = (part.before.elements, part.after.elements)
      interaction.sent += Value.difference(new, old).map { Self.message($0, list.element) }
      interaction.received += Value.difference(old, new).map { Self.message($0, list.element) }
    default: break
    }
  }

  /// The layout of a network's messages of this type.
  private func messageLayout(in layout: Layout, named type: Any.Type?) -> Layout? {
    guard let type else { return nil }
    switch layout.kind {
    case .record(let fields):
      return fields.lazy.compactMap { messageLayout(in: $0.layout, named: type) }.first
    case .map(_, let value): return messageLayout(in: value, named: type)
    case .hidden(_, let shown): return messageLayout(in: shown.layout, named: type)
    case .list(let list): return list.links != nil && list.element.typeName == "\(type)" ? list.element : nil
    case .integer, .ordinal, .subset, .enumeration, .packet: return nil
    }
  }

  // MARK: Values

  private static func message(_ value: Value, _ layout: Layout) -> Interaction.Message {
    if case .packet(let from, let to, let body) = value {
      return Interaction.Message(sender: "\(from)", receiver: "\(to)", text: "\(body)")
    }
    // Messages with addresses of their own.
    func end(_ name: String) -> String? {
      guard case .record(let fields) = layout.kind, case .record(let values) = value,
        let index = fields.firstIndex(where: { $0.name == name }), fields[index].layout.identity != nil
      else { return nil }
      return "\(values[index].value)"
    }
    return Interaction.Message(sender: end("from"), receiver: end("to"), text: "\(value)")
  }
}
