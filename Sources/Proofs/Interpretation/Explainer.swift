import DistCheckCore
import DistCheckRuntime

/// Says why an action is not enabled, or a property is false, by the conditions of the source.
public final class Explainer {
  /// A condition that was false.
  public struct Reason {
    public var line: Int
    public var column: Int
    /// As the specification writes it.
    public var condition: String
    /// What it read of the state: `phase[0]: working`.
    public var values: [String]

    public init(line: Int, column: Int, condition: String = "", values: [String] = []) {
      self.line = line
      self.column = column
      self.condition = condition
      self.values = values
    }
  }

  /// How often a condition decided that an action is not enabled.
  public struct Tally {
    public var reason: Reason
    /// The instance that the values are from.
    public var example: String
    /// In how many cases it was evaluated, and how often it was false.
    public var evaluated = 0
    public var failed = 0
  }

  public struct Summary {
    public var states = 0
    public var instances = 0
    public var enabled = 0
    /// Of an action that is never enabled: conditions that are never true together, as few as there can be.
    public var conflict: [String] = []
    /// In the order of the source.
    public var conditions: [Tally] = []
  }

  let system: TransitionSystem
  let program: ProgramCode
  let source: SpecificationSource
  fileprivate let interpreter: Interpreter
  fileprivate let memory: StepMemory
  /// Whether the action that was executed last has failed, which is not to be disabled.
  private(set) var hasFailed = false
  /// By the line of an action.
  private var firstConditions: [Int: SpecificationSource.Condition?] = [:]
  private var conditions: [CompiledCode.SourcePosition: SpecificationSource.Condition?] = [:]

  /// - Parameter specification: The specification's file.
  public init?(_ system: TransitionSystem, _ program: ProgramCode, specification: String) {
    guard let text = WholeFile.read(specification) else { return nil }
    (self.system, self.program) = (system, program)
    interpreter = Interpreter(program)
    source = SpecificationSource(text)
    memory = StepMemory(system)
    let start = UInt(bitPattern: memory.source)
    interpreter.watched = start..<start + UInt(memory.size)
  }

  // MARK: One state

  /// Why an instance of an action is not enabled; nil where it is, and where it fails.
  public func reason(_ action: ActionTable, _ ordinal: Int, isDisabledIn words: [UInt64]) throws(ExplanationError)
    -> Reason?
  {
    if try isEnabled(action, ordinal, in: words) { return nil }
    return lastReason(action, ordinal, words)
  }

  /// Why a predicate is false; nil where it is true.
  public func reason(
    _ predicate: @escaping (UnsafeRawPointer) -> Bool, isFalseIn words: [UInt64]
  ) throws(ExplanationError) -> Reason? {
    try holds(predicate, in: words) ? nil : lastCondition.map { reason(of: $0, arguments: []) }
  }

  /// What was true and false on the way to the value of a predicate.
  func truths(
    of predicate: @escaping (UnsafeRawPointer) -> Bool, in words: [UInt64]
  ) throws(ExplanationError) -> [Interpreter.Truth] {
    _ = try holds(predicate, in: words)
    return interpreter.truths
  }

  private func holds(
    _ predicate: @escaping (UnsafeRawPointer) -> Bool, in words: [UInt64]
  ) throws(ExplanationError) -> Bool {
    memory.begin(from: words)
    do throws(Untranslatable) {
      let result = try interpreter.call(Closure(of: predicate), [UInt64(UInt(bitPattern: memory.source))])
      return result.map { $0 & 1 == 1 } ?? false
    } catch { throw refusal(error) }
  }

  fileprivate func isEnabled(_ action: ActionTable, _ ordinal: Int, in words: [UInt64]) throws(ExplanationError) -> Bool
  {
    memory.begin(from: words)
    let arguments = [
      UInt(bitPattern: memory.source), UInt(bitPattern: memory.buffer), UInt(ordinal), UInt(ordinal) + 1,
    ]
    do throws(Untranslatable) {
      hasFailed = try interpreter.call(Closure(of: action.expand), arguments.map { UInt64($0) }) == nil
    } catch { throw refusal(error) }
    return memory.isTaken
  }

  private func refusal(_ error: Untranslatable) -> ExplanationError {
    let line = error.location.flatMap { program.code.position(of: $0)?.line }
    return ExplanationError(reason: error.reason + (line.map { " (line \($0))" } ?? ""))
  }

  /// The last condition that was evaluated decided it.
  private var lastCondition: SpecificationSource.Condition? {
    interpreter.truths.last.flatMap { condition(at: $0.position) }
  }

  private func lastReason(_ action: ActionTable, _ ordinal: Int, _ words: [UInt64]) -> Reason? {
    // A guard that only reads a truth value computes none.
    let condition = lastCondition ?? source.guardCondition(after: action.location.line)
    guard let condition else {
      return Reason(line: action.location.line, column: 1, condition: "what the library asks for")
    }
    return reason(of: condition, arguments: arguments(of: action, ordinal, words))
  }

  private func arguments(of action: ActionTable, _ ordinal: Int, _ words: [UInt64]) -> [String] {
    words.withUnsafeBytes { action.arguments($0.baseAddress!, ordinal) }.map(\.description)
  }

  /// - Parameter arguments: Of the instance: in a map, the parts with these keys matter.
  private func reason(of condition: SpecificationSource.Condition, arguments: [String]) -> Reason {
    // The compiler reads early and copies whole maps. What the condition names matters.
    let names = Set(condition.text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
    let isOne = !condition.text.contains("{")
    var values: [String] = []
    for offset in interpreter.reads {
      let text = system.layout.part(at: offset, of: memory.source)
      let part = String(text.prefix { $0 != "[" && $0 != ":" })
      guard names.contains(part.split(separator: ".").last.map(String.init) ?? part) else { continue }
      let key = text.drop { $0 != "[" && $0 != ":" }.dropFirst().prefix { $0 != "]" }
      if isOne && text.hasPrefix("\(part)[") && !arguments.isEmpty && !arguments.contains(String(key)) { continue }
      if !values.contains(text) { values.append(text) }
    }
    if values.isEmpty { values = namedParts(names, keys: isOne ? arguments : nil) }
    return Reason(line: condition.line, column: condition.column, condition: condition.text, values: values)
  }

  /// The parts of the state that a condition names, for code that has read a copy which the interpreter has lost track of.
  ///
  /// - Parameter keys: Of a map, only the parts with these keys matter, and those whose keys are values of other such parts.
  private func namedParts(_ names: Set<String>, keys: [String]?) -> [String] {
    let parts = system.layout.value(at: memory.source).lines().compactMap {
      path, text -> (keys: [String], text: String, line: String)? in
      let pieces = path.split { $0 == "." || $0 == "[" }
      guard pieces.allSatisfy({ $0.last == "]" || names.contains(String($0)) }) else { return nil }
      return (pieces.filter { $0.last == "]" }.map { String($0.dropLast()) }, text, "\(path): \(text)")
    }
    guard var known = keys.map(Set.init) else { return parts.prefix(8).map(\.line) }
    known.formUnion(parts.filter { known.isSuperset(of: $0.keys) }.map(\.text))
    return parts.filter { known.isSuperset(of: $0.keys) }.prefix(8).map(\.line)
  }

  /// As traces write it: `Enter(0)`.
  public func name(of action: ActionTable, _ ordinal: Int, in words: [UInt64]) -> String {
    let arguments = arguments(of: action, ordinal, words)
    return arguments.isEmpty ? action.name : "\(action.name)(\(arguments.joined(separator: ", ")))"
  }

  // MARK: Many states

  /// The first states that a search comes to.
  public func reachedStates(atMost limit: Int, isStopped: () -> Bool) -> [[UInt64]] {
    NativeCode(system).reachedStates(atMost: limit, isStopped: isStopped)
  }

  private func condition(at position: CompiledCode.SourcePosition) -> SpecificationSource.Condition? {
    if let known = conditions[position] { return known }
    let condition = source.condition(at: position)
    conditions[position] = .some(condition)
    return condition
  }

  /// Whether an instance is enabled, and the conditions that were evaluated to find that out, in the order in which they were for the
  /// last time. Where it is not, the last one was false.
  func conditions(
    of action: ActionTable, _ ordinal: Int, in words: [UInt64]
  ) throws(ExplanationError) -> (isEnabled: Bool, [SpecificationSource.Condition]) {
    let isEnabled = try isEnabled(action, ordinal, in: words)
    var evaluated: [SpecificationSource.Condition] = []
    for truth in interpreter.truths {
      guard let condition = condition(at: truth.position) else { continue }
      if evaluated.last == condition { continue }
      evaluated.removeAll { $0 == condition }
      evaluated.append(condition)
    }
    // A guard that only reads a truth value computes none.
    if isEnabled || evaluated.isEmpty, let first = firstCondition(of: action), !evaluated.contains(first) {
      evaluated.insert(first, at: 0)
    }
    return (isEnabled, evaluated)
  }

  private func firstCondition(of action: ActionTable) -> SpecificationSource.Condition? {
    let line = action.location.line
    if let known = firstConditions[line] { return known }
    let condition = source.guardCondition(after: line)
    firstConditions[line] = .some(condition)
    return condition
  }

  /// How often each condition of an action decided that it is not enabled.
  public func summary(
    of action: ActionTable, in states: [[UInt64]], isStopped: () -> Bool
  ) throws(ExplanationError) -> Summary {
    var summary = Summary()
    var found: [Range<Int>: Tally] = [:]
    // Of enabled instances, where conditions of the effect are among them.
    var passed: [Range<Int>: Int] = [:]
    for words in states where !isStopped() {
      summary.states += 1
      for ordinal in 0..<words.withUnsafeBytes({ action.instanceCount($0.baseAddress!) }) {
        summary.instances += 1
        let (isEnabled, evaluated) = try conditions(of: action, ordinal, in: words)
        if isEnabled {
          summary.enabled += 1
          for condition in evaluated { passed[condition.range, default: 0] += 1 }
          continue
        }
        for condition in evaluated {
          let isLast = condition == evaluated.last
          if found[condition.range] == nil {
            found[condition.range] = Tally(reason: reason(of: condition, arguments: []), example: "")
          }
          found[condition.range]!.evaluated += 1
          if isLast {
            if found[condition.range]!.failed == 0 {
              found[condition.range]!.reason = reason(
                of: condition, arguments: arguments(of: action, ordinal, words))
              found[condition.range]!.example = name(of: action, ordinal, in: words)
            }
            found[condition.range]!.failed += 1
          }
        }
      }
    }
    for (range, count) in passed { found[range]?.evaluated += count }
    summary.conditions = found.sorted { $0.key.lowerBound < $1.key.lowerBound }.map(\.value)
    if summary.enabled == 0 { summary.conflict = conflict(of: action, in: states, isStopped: isStopped) }
    return summary
  }

  /// Conditions of a guard that are never true together; none where that cannot be told.
  ///
  /// Each one that decides against an instance is turned over, until the guard is true: so all that are false are known. Every
  /// instance has to have one of those that are named here. None of these can be left out.
  private func conflict(of action: ActionTable, in states: [[UInt64]], isStopped: () -> Bool) -> [String] {
    var falseTogether: Set<Set<SpecificationSource.Condition>> = []
    defer { interpreter.turned = [] }
    for words in states where !isStopped() {
      for ordinal in 0..<words.withUnsafeBytes({ action.instanceCount($0.baseAddress!) }) {
        interpreter.turned = []
        var found: Set<SpecificationSource.Condition> = []
        while (try? isEnabled(action, ordinal, in: words)) == false, !hasFailed, interpreter.turned.count < 64 {
          guard let last = interpreter.truths.indices.last, !interpreter.turned.contains(last),
            let condition = condition(at: interpreter.truths[last].position)
          else { break }
          found.insert(condition)
          interpreter.turned.insert(last)
        }
        if found.isEmpty { return [] }
        falseTogether.insert(found)
      }
    }
    let all = falseTogether.reduce(into: Set()) { $0.formUnion($1) }
    var conflict = all.sorted { $0.range.lowerBound < $1.range.lowerBound }
    for condition in conflict {
      let fewer = conflict.filter { $0 != condition }
      if falseTogether.allSatisfy({ !$0.isDisjoint(with: fewer) }) { conflict = fewer }
    }
    return conflict.map(\.text)
  }
}

// MARK: Conditions left out

extension Explainer {
  /// Whether everything still holds when a condition of a guard is left out; nil where a search of this size does not tell.
  ///
  /// Such a condition is not needed, or nothing is said of what it is there for. (Vacuity by mutation: Kupferman and Vardi,
  /// "Vacuity Detection in Temporal Model Checking", 2003.)
  package func holds(without reason: Reason, of action: Int, bounds: Bounds, search: SearchFunction) -> Bool? {
    var changed = system
    var outcome = Omission()
    changed.actions[action].expand = { [self] source, buffer, first, limit in
      expand(system.actions[action], source, buffer, first, limit, without: reason, &outcome)
    }
    let result = search(changed, bounds, 1)
    if result.verdict == .violated || result.fault != nil || outcome.hasFailed { return false }
    // Some guards only read a truth value, which cannot be turned over.
    return result.isComplete && outcome.isLeftOut && !outcome.isUnknown ? true : nil
  }

  /// What came of leaving out a condition.
  private struct Omission {
    var isLeftOut = false
    /// Whether the effect fails in a state from which the condition kept it.
    var hasFailed = false
    /// Whether the effect has parts that cannot be executed here.
    var isUnknown = false
  }

  private func expand(
    _ action: ActionTable, _ source: UnsafeRawPointer, _ target: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int,
    _ limit: Int, without reason: Reason, _ outcome: inout Omission
  ) -> Int {
    let words = Array(UnsafeRawBufferPointer(start: source, count: memory.size).bindMemory(to: UInt64.self))
    for ordinal in first..<min(limit, action.instanceCount(source)) {
      interpreter.turned = []
      defer { interpreter.turned = [] }
      // Whenever the condition decides against the instance, it is turned over.
      while interpreter.turned.count < 64 {
        guard let isEnabled = try? isEnabled(action, ordinal, in: words) else {
          outcome.isUnknown = true
          break
        }
        if isEnabled { break }
        if hasFailed {
          outcome.hasFailed = true
          return -1
        }
        guard let last = interpreter.truths.last, let condition = self.source.condition(at: last.position),
          condition.line == reason.line && condition.column == reason.column
        else { break }
        interpreter.turned.insert(interpreter.truths.count - 1)
        outcome.isLeftOut = true
      }
      if !memory.isTaken { continue }
      if target.pointee.room == 0 { return ordinal }
      target.pointee.next.copyMemory(from: memory.successor, byteCount: memory.size)
      target.pointee.commit(ordinal: ordinal)
    }
    return -1
  }
}

public struct ExplanationError: Error {
  public var reason: String
  public init(reason: String) { self.reason = reason }
}

extension Layout {
  /// The smallest part that a byte belongs to, with its value: `phase[0]: working`.
  fileprivate func part(at offset: Int, of state: UnsafeRawPointer, _ path: String = "") -> String {
    func field(_ field: Field) -> String? {
      guard field.offset..<field.offset + max(1, field.layout.size) ~= offset else { return nil }
      let name = path.isEmpty ? field.name : "\(path).\(field.name)"
      return field.layout.part(at: offset - field.offset, of: state + field.offset, name)
    }
    switch kind {
    case .record(let fields): if let part = fields.lazy.compactMap(field).first { return part }
    case .hidden(_, let shown):
      return shown.layout.part(at: max(0, offset - shown.offset), of: state + shown.offset, path)
    case .map(let keys, let value):
      let index = offset / value.stride
      if index < keys.count {
        return value.part(
          at: offset - index * value.stride, of: state + index * value.stride, "\(path)[\(keys[index])]")
      }
    default: break
    }
    return "\(path): \(value(at: state))"
  }
}
