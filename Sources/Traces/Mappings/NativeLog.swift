import DistCheckConformance
import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs
import DistCheckReporting

/// Reads logs in the form that `distcheck log` writes: `{"action": "RMPrepare", "args": [2], "changes": {"phase[2]":
/// "prepared"}}`. Arguments and changes may be left out; what is left out is unknown.
///
/// The first line may describe the initial state: `{"initial": {"phase[0]": "working"}}`.
package final class NativeLog: LogInterpreter {
  /// Reads the parts of states. A system is large, so the events share this object instead of copying it.
  private final class StateParts {
    let system: TransitionSystem

    init(_ system: TransitionSystem) { self.system = system }

    func value(at path: String, in state: UnsafeRawPointer) -> Value {
      system.layout.value(at: state).parts().first { $0.path == path }?.value ?? .name("")
    }

    func has(_ text: String, at path: String, in state: UnsafeRawPointer) -> Bool {
      Releases.text(text, describes: value(at: path, in: state), of: system)
    }
  }

  private let system: TransitionSystem
  private let stateParts: StateParts
  /// Several actions can have one name.
  private var numbers: [String: [Int]] = [:]
  /// For each finite parameter type, the ordinals of its values, keyed by their JSON text.
  private var ordinals: [ObjectIdentifier: [String: Int]] = [:]
  private var layouts: [ObjectIdentifier: Layout] = [:]
  /// The valid field paths in a state, such as `phase[0]`.
  private let paths: Set<String>
  /// The path prefixes of the parts that are nil in the initial state.
  private let absent: [String]

  package init(_ system: TransitionSystem) {
    self.system = system
    stateParts = StateParts(system)
    for (index, action) in system.actions.enumerated() { numbers[action.name, default: []].append(index) }
    let parts = system.layout.value(at: system.initialStates[0]).parts()
    paths = Set(parts.map(\.path))
    absent = parts.filter { $0.value == .absent }.flatMap { [$0.path + ".", $0.path + "["] }
  }

  private static let fields = ["action", "args", "changes", "initial", "mutation"]

  override func read(_ record: LogRecord, into event: inout RawEvent) throws {
    event.removeAll()
    let line = record.root
    for (name, value) in try line.fields where !Self.fields.contains(name) {
      throw value.error("unknown field; an event can have the fields \(Self.fields.dropLast().joined(separator: ", "))")
    }

    if line["mutation"].isPresent || line["initial"].isPresent,
      Self.fields[..<3].contains(where: { line[$0].isPresent })
    {
      throw line.error("a step cannot be on the same line as \"initial\" or \"mutation\"")
    }
    if line["mutation"].isPresent { return event.isSkipped = true }
    if line["initial"].isPresent {
      event.observation.alternatives = [[]]
      return try addChanges(line["initial"], isBefore: true, &event)
    }

    let name = try line["action"].string
    guard let named = numbers[name] else {
      throw line["action"].error("\"\(name)\" is not one of \(system.actionNames.joined(separator: ", "))")
    }
    var patterns: [StepPattern] = []
    var failure: (any Error)?
    for number in named {
      var pattern = StepPattern(action: number)
      do {
        if line["args"].isPresent { try addArguments(line["args"], number, &pattern, &event) }
        patterns.append(pattern)
      } catch { failure = error }
    }
    if patterns.isEmpty, let failure { throw failure }
    event.observation.alternatives = patterns.map { [$0] }
    if line["changes"].isPresent { try addChanges(line["changes"], isBefore: false, &event) }
  }

  private func addArguments(
    _ value: LogValue, _ number: Int, _ pattern: inout StepPattern, _ event: inout RawEvent
  ) throws {
    let types = system.actions[number].parameterTypes
    let elements = try value.elements
    // Allow extra arguments after the action's parameters. They can name the caller of a request, say that it comes too
    // late or that a message stays in the network and, in a probabilistic model, which random values were drawn.
    let remarks = try elements.dropFirst(types.count + 1).count { try $0.json.string != nil }
    guard elements.count - min(remarks, 2) <= types.count + (system.hasChance ? 2 : 1) else {
      throw value.error("too many arguments: \(system.actions[number].name) has \(counted(types.count, "parameter"))")
    }
    // For a fault, the extra argument names the lost message, or says that a message stays in the network.
    // A further argument also tells apart the actions of one name.
    let isAmbiguous = numbers[system.actions[number].name]?.count != 1
    if elements.count > types.count, system.actions[number].fault != nil || isAmbiguous, !system.hasChance {
      let arguments = system.actions[number].arguments
      let rest = try elements.dropFirst(types.count).map { try $0.json }
      pattern.admits = { arguments($0, $1.ordinal).dropFirst(types.count).map { JSON($0) } == rest }
    }

    for (index, element) in elements.prefix(types.count).enumerated() {
      let json = try element.json
      let type = types[index]
      if let finite = type as? any Finite.Type {
        guard let ordinal = try table(finite)[json.description] else {
          throw element.error(
            "\(json) is not a valid value for parameter \(index + 1) of \(system.actions[number].name)")
        }
        pattern.arguments.append(.ordinal(ordinal))
      } else {
        let layout = try numberedLayout(of: type)
        pattern.arguments.append(.unknown)
        var field = ParameterField(
          name: "argument \(index + 1)", type: type, agrees: { layout.value(at: $0).isWritten(as: json) },
          logged: { json.description }, specified: { JSON(layout.value(at: $0)).description })
        field.position = index
        event.observation.parameters.append(field)
      }
    }
  }

  /// The layout of a parameter as `distcheck log` uses it, with numbers for identities.
  private func numberedLayout(of type: Any.Type) throws -> Layout {
    if let layout = layouts[ObjectIdentifier(type)] { return layout }
    var layout = try Layout.of(type)
    if layout.hasPooledValues { layout = LogNaming(names: LogNameTables()).named(layout) }
    layouts[ObjectIdentifier(type)] = layout
    return layout
  }

  private func table(_ type: any Finite.Type) throws -> [String: Int] {
    if let table = ordinals[ObjectIdentifier(type)] { return table }
    let table = try type.ordinalsByJSON()
    ordinals[ObjectIdentifier(type)] = table
    return table
  }

  private func addChanges(_ value: LogValue, isBefore: Bool, _ event: inout RawEvent) throws {
    for (path, value) in try value.fields {
      // The fields of an optional struct have no paths while it is nil, so also accept any path inside a value that is
      // initially nil.
      guard
        paths.contains(path) || paths.contains(where: { $0.hasPrefix(path + ".") })
          || absent.contains(where: path.hasPrefix)
      else { throw value.error("the state has no field \"\(path)\"") }
      let text = try value.string
      event.observation.fields.append(
        StateField(name: path, isBefore: isBefore) { [stateParts] question in
          switch question {
          case .agreement(let before, let after): .agrees(stateParts.has(text, at: path, in: isBefore ? before : after))
          case .logged: .text(text)
          case .specified(let before, let after):
            .text(stateParts.value(at: path, in: isBefore ? before : after).description)
          }
        })
    }
  }
}

extension Finite {
  fileprivate static func ordinalsByJSON() throws -> [String: Int] {
    Dictionary(try values().enumerated().map { (JSON($0.element).description, $0.offset) }) { _, last in last }
  }
}

extension Value {
  /// Whether the JSON represents exactly this value. Sets and dictionaries can be in any order, and 2 equals 2.0.
  fileprivate func isWritten(as json: JSON) -> Bool {
    let own = JSON(self)
    if own == json { return true }

    func hasMembers(_ values: [Value]) -> Bool {
      own.members.count == json.members.count
        && zip(own.members, values).allSatisfy { member, value in
          json.members.contains { $0.key == member.key && value.isWritten(as: $0.value) }
        }
    }

    switch (asArray.map(Value.sequence) ?? asDictionary.map(Value.map) ?? self, json) {
    case (_, .integer(let integer)): return asDouble == Double(integer)
    case (.sequence(let elements), .array(let all)): return elements.elementsEqual(all) { $0.isWritten(as: $1) }
    case (.set(let elements), .array(var rest)):
      for element in elements {
        guard let index = rest.firstIndex(where: element.isWritten) else { return false }
        rest.remove(at: index)
      }
      return rest.isEmpty
    case (.map(let entries), .object): return hasMembers(entries.map(\.value))
    case (.record(let fields), .object): return hasMembers(fields.map(\.value))
    case (.packet(let from, let to, let body), .object): return hasMembers([from, to, body])
    case (.variant(let name, .record(let fields)), .object): return hasMembers([.name(name)] + fields.map(\.value))
    case (.variant(let name, let payload), .object) where standardLiteral == nil:
      return hasMembers([.name(name), payload])
    default: return false
    }
  }
}

extension LogValue {
  var json: JSON {
    get throws(LogError) {
      switch kind {
      case .missing, .null: return .null
      case .boolean: return .boolean(try boolean)
      case .integer: return .integer(try integer)
      case .number: return .number(try number)
      case .string: return .string(try string)
      case .array: return .array(try elements.map { element throws(LogError) in try element.json })
      case .object:
        var members: [JSON.Member] = []
        for (name, value) in try fields { members.append(.init(key: name, value: try value.json)) }
        return .object(members)
      }
    }
  }
}
