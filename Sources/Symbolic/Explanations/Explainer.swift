import DistCheckFormulas
import DistCheckKernel
import DistCheckRuntime

/// Explains why an action is not enabled, or a property is false, by interpreting its compiled code.
package final class Explainer: GuardReader {
  /// A condition that was false.
  package struct Reason {
    package var line: Int
    package var column: Int
    /// The condition as it is written in the specification.
    package var condition: String
    /// The parts of the state that the condition read, such as `phase[0]: working`.
    package var values: [String]

    package init(line: Int, column: Int, condition: String = "", values: [String] = []) {
      self.line = line
      self.column = column
      self.condition = condition
      self.values = values
    }
  }

  /// Counts how often one condition of a guard disabled its action.
  package struct Tally {
    package var reason: Reason
    /// The action instance from which the example values were taken.
    package var example: String
    /// How often the condition was evaluated.
    package var evaluated = 0
    /// How often the condition was false.
    package var failed = 0
  }

  package struct Summary {
    package var states = 0
    package var instances = 0
    package var enabled = 0
    /// For an action that is never enabled, a minimal set of conditions that are never true together.
    package var conflict: [String] = []
    /// The conditions, in source order.
    package var conditions: [Tally] = []
  }

  let system: TransitionSystem
  let program: ProgramCode
  let source: SpecificationSource
  let interpreter: Interpreter
  private let memory: StepMemory
  /// Whether the last executed action had an evaluation error, which is different from being disabled.
  private(set) var hasFailed = false
  /// The first condition of each action's guard, keyed by the action's line.
  private var firstConditions: [Int: Conjunct?] = [:]
  private var conditions: [SourcePosition: Conjunct?] = [:]

  /// Creates an explainer for a compiled specification.
  ///
  /// - Parameter specification: The specification's file.
  package init?(_ system: TransitionSystem, _ program: ProgramCode, specification: String) {
    guard let text = WholeFile.read(specification) else { return nil }
    self.system = system
    self.program = program
    interpreter = Interpreter(program)
    source = SpecificationSource(text)
    memory = StepMemory(system)
    let start = UInt(bitPattern: memory.source)
    interpreter.watched = start..<start + UInt(memory.size)
  }

  // MARK: One state

  package func reason(_ action: ActionTable, _ ordinal: Int, isDisabledIn words: [UInt64]) throws(ExplanationError)
    -> Reason?
  {
    if try isEnabled(action, ordinal, in: words) { return nil }
    // The interpreter records only computed Booleans, so it misses a guard that just reads a stored Boolean.
    let condition = lastCondition ?? source.guardCondition(after: action.location.line)
    guard let condition else {
      return Reason(line: action.location.line, column: 1, condition: WatchedCondition.implicit)
    }
    return reason(of: condition, arguments: arguments(of: action, ordinal, words))
  }

  package func reason(
    _ predicate: @escaping (UnsafeRawPointer) -> Bool, isFalseIn words: [UInt64]
  ) throws(ExplanationError) -> Reason? {
    try holds(predicate, in: words) ? nil : lastCondition.map { reason(of: $0, arguments: []) }
  }

  func holds(_ predicate: @escaping (UnsafeRawPointer) -> Bool, in words: [UInt64]) throws(ExplanationError) -> Bool {
    try run(Closure(of: predicate), in: words).map { $0 & 1 == 1 } ?? false
  }

  private func isEnabled(_ action: ActionTable, _ ordinal: Int, in words: [UInt64]) throws(ExplanationError) -> Bool {
    let arguments: [UInt64] = [UInt64(UInt(bitPattern: memory.buffer)), UInt64(ordinal), UInt64(ordinal + 1)]
    hasFailed = try run(Closure(of: action.expand), in: words, arguments) == nil
    return memory.isTaken
  }

  /// Interprets a closure whose first argument is a state. Nil after an evaluation error.
  private func run(_ closure: Closure, in words: [UInt64], _ rest: [UInt64] = []) throws(ExplanationError) -> UInt64? {
    memory.begin(from: words)
    do { return try interpreter.call(closure, [UInt64(UInt(bitPattern: memory.source))] + rest) } catch {
      let line = error.location.flatMap { program.code.position(of: $0)?.line }
      throw ExplanationError(reason: error.reason + (line.map { " (line \($0))" } ?? ""))
    }
  }

  /// The last condition that was evaluated, which is the one that decided the result.
  private var lastCondition: Conjunct? {
    interpreter.truths.last.flatMap { condition(at: $0) }
  }

  private func arguments(of action: ActionTable, _ ordinal: Int, _ words: [UInt64]) -> [String] {
    words.withUnsafeBytes { action.arguments($0.baseAddress!, ordinal) }.map(\.description)
  }

  /// Describes a false condition, together with the state values that it read.
  ///
  /// - Parameter arguments: The arguments of the instance, which select the relevant entries of maps.
  private func reason(of condition: Conjunct, arguments: [String]) -> Reason {
    // Compiled code hoists loads and copies whole maps, so keep only the parts that the condition mentions.
    let names = Set(condition.text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
    let hasNoClosure = !condition.text.contains("{")
    var values: [String] = []
    for offset in interpreter.reads {
      let text = describe(byte: offset, of: system.layout, at: memory.source)
      let part = String(text.prefix { $0 != "[" && $0 != ":" })
      guard names.contains(part.split(separator: ".").last.map(String.init) ?? part) else { continue }
      let key = text.drop { $0 != "[" && $0 != ":" }.dropFirst().prefix { $0 != "]" }
      if hasNoClosure && text.hasPrefix("\(part)[") && !arguments.isEmpty && !arguments.contains(String(key)) {
        continue
      }
      if !values.contains(text) { values.append(text) }
    }
    if values.isEmpty { values = namedParts(names, keys: hasNoClosure ? arguments : nil) }
    return Reason(line: condition.line, column: condition.column, condition: condition.text, values: values)
  }

  /// Describes the innermost part of the state that contains a byte, with its value: `phase[0]: working`.
  private func describe(byte: Int, of layout: Layout, at address: UnsafeRawPointer, _ path: String = "") -> String {
    func inner(_ part: Layout, at offset: Int, _ path: String) -> String {
      describe(byte: max(0, byte - offset), of: part, at: address + offset, path)
    }
    switch layout.kind {
    case .record(let fields):
      for field in fields where byte >= field.offset && byte < field.offset + max(1, field.layout.size) {
        return inner(field.layout, at: field.offset, path.isEmpty ? field.name : "\(path).\(field.name)")
      }
    case .hidden(_, let shown): return inner(shown.layout, at: shown.offset, path)
    case .map(let keys, let value):
      let index = byte / value.stride
      if index < keys.count { return inner(value, at: index * value.stride, "\(path)[\(keys[index])]") }
    default: break
    }
    return "\(path): \(layout.value(at: address))"
  }

  /// The parts of the state that a condition names. Used if the interpreter has lost track of the reads.
  ///
  /// - Parameter keys: Selects entries of maps. The values of selected parts count as keys, too.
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

  // MARK: Many states

  /// The first states that a search reaches.
  package func reachedStates(atMost limit: Int, isStopped: () -> Bool) -> [[UInt64]] {
    NativeCode(system).reachedStates(atMost: limit, isStopped: isStopped)
  }

  private func condition(at position: SourcePosition) -> Conjunct? {
    if let known = conditions[position] { return known }
    let condition = source.condition(at: position)
    conditions[position] = .some(condition)
    return condition
  }

  package func conditions(of action: ActionTable, _ ordinal: Int, in words: [UInt64]) throws(ExplanationError) -> (
    isEnabled: Bool, [Reason]
  ) {
    let (isEnabled, evaluated) = try conjuncts(of: action, ordinal, in: words)
    return (isEnabled, evaluated.map { Reason(line: $0.line, column: $0.column, condition: $0.text) })
  }

  /// Like `conditions(of:_:in:)`.
  func conjuncts(
    of action: ActionTable, _ ordinal: Int, in words: [UInt64]
  ) throws(ExplanationError) -> (isEnabled: Bool, [Conjunct]) {
    let isEnabled = try isEnabled(action, ordinal, in: words)
    var evaluated: [Conjunct] = []
    for position in interpreter.truths {
      guard let condition = condition(at: position) else { continue }
      if evaluated.last == condition { continue }
      evaluated.removeAll { $0 == condition }
      evaluated.append(condition)
    }
    // The interpreter records only computed Booleans, so it misses a guard that just reads a stored Boolean.
    if isEnabled || evaluated.isEmpty, let first = firstCondition(of: action), !evaluated.contains(first) {
      evaluated.insert(first, at: 0)
    }
    return (isEnabled, evaluated)
  }

  private func firstCondition(of action: ActionTable) -> Conjunct? {
    let line = action.location.line
    if let known = firstConditions[line] { return known }
    let condition = source.guardCondition(after: line)
    firstConditions[line] = .some(condition)
    return condition
  }

  /// Each condition that disables an instance is flipped in turn until the guard is true, which reveals all false
  /// conditions. The result contains a false condition of every instance, and is minimal with that property.
  package func conflict(of action: ActionTable, in states: [[UInt64]], isStopped: () -> Bool) -> [String] {
    var falseTogether: Set<Set<Conjunct>> = []
    defer { interpreter.flipped = [] }
    for words in states where !isStopped() {
      for ordinal in 0..<words.withUnsafeBytes({ action.instanceCount($0.baseAddress!) }) {
        interpreter.flipped = []
        var found: Set<Conjunct> = []
        while (try? isEnabled(action, ordinal, in: words)) == false, !hasFailed, interpreter.flipped.count < 64 {
          guard let last = interpreter.truths.indices.last, !interpreter.flipped.contains(last),
            let condition = condition(at: interpreter.truths[last])
          else { break }
          found.insert(condition)
          interpreter.flipped.insert(last)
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

  // MARK: Conditions left out

  /// Whether all properties hold without one condition of a guard, or nil if a search within the bounds cannot tell.
  ///
  /// Such a condition is either unnecessary, or no property states its purpose. (Vacuity by mutation: Kupferman and
  /// Vardi, "Vacuity Detection in Temporal Model Checking", 2003.)
  package func holds(without reason: Reason, of action: Int, bounds: Bounds, search: SearchFunction) -> Bool? {
    var changed = system
    var outcome = Omission()
    changed.actions[action].expand = { [self] source, buffer, first, limit in
      expand(system.actions[action], source, buffer, first, limit, without: reason, &outcome)
    }
    let result = search(changed, bounds, 1)
    if result.verdict == .violated || result.fault != nil || outcome.hasFailed { return false }
    // Give no answer if the condition was never bypassed. The interpreter cannot invert a guard that only reads a
    // stored Boolean.
    return result.isComplete && outcome.isLeftOut && !outcome.isUnknown ? true : nil
  }

  /// The results of a search that ignores one condition of a guard.
  private struct Omission {
    var isLeftOut = false
    /// Whether the effect fails in a state that the condition used to exclude.
    var hasFailed = false
    /// Whether the action's effect contains code that the interpreter cannot execute.
    var isUnknown = false
  }

  private func expand(
    _ action: ActionTable, _ source: UnsafeRawPointer, _ target: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int,
    _ limit: Int, without reason: Reason, _ outcome: inout Omission
  ) -> Int {
    let words = Array(UnsafeRawBufferPointer(start: source, count: memory.size).bindMemory(to: UInt64.self))
    for ordinal in first..<min(limit, action.instanceCount(source)) {
      interpreter.flipped = []
      defer { interpreter.flipped = [] }
      // Flip the condition whenever it disables the instance.
      while interpreter.flipped.count < 64 {
        guard let isEnabled = try? isEnabled(action, ordinal, in: words) else {
          outcome.isUnknown = true
          break
        }
        if isEnabled { break }
        if hasFailed {
          outcome.hasFailed = true
          return -1
        }
        guard let last = lastCondition, last.line == reason.line, last.column == reason.column else { break }
        interpreter.flipped.insert(interpreter.truths.count - 1)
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

package struct ExplanationError: Error {
  package var reason: String
  package init(reason: String) { self.reason = reason }
}
