/// Tries other values in single parts of a state, to find the parts that decide a property or a guard.
final class Counterfactuals {
  /// Parts in the same group supply alternative values for each other.
  typealias Part = Layout.Part
  typealias Replacement = (part: Part, value: [UInt8])

  let system: TransitionSystem
  let own: [UInt64]
  let initial: [UInt64]
  private let state: UnsafeMutablePointer<UInt64>
  let parts: [Part]
  /// For each group, the values that its parts had during the execution.
  private var values: [[[UInt8]]] = []
  /// Changes that every trial makes first.
  var background: [Replacement] = []
  private var budget = 20_000
  /// The remaining budget for trials that change two parts of the state at once.
  private var pairs = 5_000
  /// An evaluation may not terminate in an unreachable state.
  private let limit = EvaluationLimit(.milliseconds(500))

  private static let maxValues = 32
  private static let maxActions = 12

  /// - Parameter states: The states of the execution, which supply the alternative values.
  init(_ system: TransitionSystem, of own: [UInt64], among states: [[UInt64]]) {
    self.system = system
    self.own = own
    initial = states.first ?? own
    state = .allocate(capacity: own.count)
    state.initialize(from: own, count: own.count)
    parts = (system.ownLayout ?? system.layout).parts
    values = Array(repeating: [], count: parts.map { $0.group + 1 }.max() ?? 0)
    for state in states.reversed().prefix(200) {
      for part in parts {
        let value = bytes(of: part, in: state)
        if values[part.group].count < Self.maxValues && !values[part.group].contains(value) {
          values[part.group].append(value)
        }
      }
    }
  }

  func end() {
    isOver = isOver || limit.isReached
    limit.end()
    state.deallocate()
  }

  /// Whether the time or the budget ran out before everything was tried.
  private(set) var isOver = false

  func bytes(of part: Part, in state: [UInt64]) -> [UInt8] {
    state.withUnsafeBytes { Array($0[part.offset..<part.offset + part.layout.size]) }
  }

  private func value(_ bytes: [UInt8], of part: Part) -> Value { part.layout.value(at: bytes) }

  // MARK: Trials

  /// An evaluation error counts as false.
  func isTrue(_ replacements: [Replacement], _ holds: @escaping (UnsafeRawPointer) -> Bool) -> Bool {
    budget -= 1
    isOver = isOver || budget <= 0 || limit.isReached
    if isOver { return false }
    let bytes = UnsafeMutableRawPointer(state)
    for (part, value) in background + replacements {
      value.withUnsafeBytes { (bytes + part.offset).copyMemory(from: $0.baseAddress!, byteCount: value.count) }
    }
    defer { state.update(from: own, count: own.count) }
    return unlessFailing { evaluating { holds(bytes) } } ?? false
  }

  func others(than part: Part) -> [[UInt8]] {
    let own = bytes(of: part, in: own)
    return values[part.group].filter { $0 != own }
  }

  // MARK: Properties

  /// The indices of the state parts that can each make the predicate true when only that part is changed.
  func decisiveParts(_ holds: @escaping (UnsafeRawPointer) -> Bool) -> [Int] {
    let decisive = parts.indices.filter { index in
      let part = parts[index]
      // Also try adding elements to a set, because the missing element may not occur anywhere in the trace.
      let larger = part.layout.additions(to: bytes(of: part, in: own))
      let whole = larger.count > 1 ? part.layout.fewValues : []
      return (others(than: part) + larger + whole).contains { isTrue([(part, $0)], holds) }
    }

    // An assertion can fail because a local has kept its initial value, in which case the trace offers no other value.
    let processes = decisive.filter { parts[$0].isProgramCounter }.map {
      parts[$0].path.split(separator: ".").dropLast()
    }
    return parts.indices.filter { index in
      let part = parts[index]
      let isLocal = processes.contains { part.path.split(separator: ".").starts(with: $0) }
      return decisive.contains(index)
        || isLocal && part.layout.size > 0 && part.layout.samples.contains { isTrue([(part, $0)], holds) }
    }
  }

  /// Describes a decisive part, such as `phase[rm0] = aborted`. For a collection, names only the elements whose removal
  /// would make the property true: `msgs contains vote(a0), vote(a1)`. For a set that is too small, names the few
  /// elements whose addition would make it true: `votes does not contain n1`.
  func text(of index: Int, against property: String, _ holds: @escaping (UnsafeRawPointer) -> Bool) -> String {
    let part = parts[index]
    if part.isProgramCounter { return position(of: part, assertion: property) }
    let own = bytes(of: part, in: own)
    let value = value(own, of: part)
    if value.elements.isEmpty, let meaning = part.layout.emptyMeans { return "\(part.path) = \(value), as \(meaning)" }

    let count = part.layout.elementCount(of: own)
    let needed = (0..<count).filter { isTrue([(part, part.layout.removing($0, from: own))], holds) }
    let lacking = (needed.isEmpty ? part.layout.additions(to: own) : []).filter { isTrue([(part, $0)], holds) }
      .flatMap { Value.difference(self.value($0, of: part).elements, value.elements) }
    if (1...3).contains(lacking.count) {
      return value.elements.isEmpty ? "\(part.path) is empty" : "\(part.path) does not contain \(Self.list(lacking))"
    }
    if needed.isEmpty || needed.count == count { return "\(part.path) = \(value)" }
    return "\(part.path) contains \(Self.list(needed.map { value.elements[$0] }))"
  }

  /// Describes the change of a part since another state: `bit changed from one to zero`.
  ///
  /// - Parameter decisive: The paths of the elements that matter, if the part is a collection.
  func text(of index: Int, since before: [UInt64], decisive: [String]) -> String {
    let part = parts[index]
    let old = value(bytes(of: part, in: before), of: part)
    let new = value(bytes(of: part, in: own), of: part)
    if part.isProgramCounter {
      return old == new ? position(of: part) : "\(part.threadName) went from \"\(old)\" to \"\(new)\""
    }
    let changes = Value.changes(from: old, to: new, path: part.path)
    let relevant = changes.first { change in
      decisive.contains { change.path.hasPrefix($0) || $0.hasPrefix(change.path) }
    }
    guard let change = relevant ?? (decisive.isEmpty ? changes.first : nil) else {
      let pieces = texts(at: decisive, of: index)
      return pieces.isEmpty ? "\(part.path) = \(new)" : pieces.joined(separator: " and ")
    }
    switch change.kind {
    case .replaced(let before, let after): return "\(change.path) changed from \(before) to \(after)"
    case .membership(let added, let removed):
      let parts = [("gained", added), ("lost", removed)].filter { !$1.isEmpty }
      return "\(change.path) " + parts.map { "\($0) \($1.joined(separator: ", "))" }.joined(separator: " and ")
    }
  }

  private static func list(_ values: [Value]) -> String { values.map(\.description).joined(separator: ", ") }

  // MARK: Deadlocks

  /// Describes the values that would enable each action. Roles and servers are explained by `waitingThreads` instead.
  func wouldHappen() -> [String] {
    let threads = parts.contains(where: \.isProgramCounter) ? waitingThreads() : []
    var reasons: [String] = []
    var others: [String] = []
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    for (number, action) in system.actions.enumerated() where !action.isAlwaysFault {
      if !threads.isEmpty && action.actor != nil { continue }
      // An action that is enabled, but changes nothing, waits for nothing.
      let isEnabled = isTrue([]) { state in
        !scan.forEachSuccessor(of: state.assumingMemoryBound(to: UInt64.self), action: number) { _, _ in false }
      }
      if isEnabled { continue }
      if reasons.count < Self.maxActions, let condition = condition(for: number) {
        reasons.append("\(action.name) could happen if \(condition)")
      } else if !others.contains(action.name) {
        others.append(action.name)
      }
    }
    reasons = threads + reasons
    if reasons.isEmpty || others.isEmpty { return reasons }
    return reasons + ["use --why-not NAME to see what blocks \(others.joined(separator: ", "))"]
  }

  /// Describes values that would enable an action, such as `phase[rm0] were working`. Changes as few parts as possible,
  /// and returns nil if more than two would have to change.
  ///
  /// - Parameters:
  ///   - action: The index of an action that is not enabled.
  ///   - counts: Selects the instances of interest.
  func condition(
    for action: Int, where counts: @escaping (Path.Choice, UnsafePointer<UInt64>) -> Bool = { _, _ in true }
  ) -> String? { condition(for: [action], by: parts, triesPairs: true, where: counts) }

  /// Describes values that would enable any of several actions, changing only the parts in `free`.
  func condition(
    for actions: [Int], by free: [Part], triesPairs: Bool,
    where counts: @escaping (Path.Choice, UnsafePointer<UInt64>) -> Bool
  ) -> String? {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let isEnabled: (UnsafeRawPointer) -> Bool = { state in
      let state = state.assumingMemoryBound(to: UInt64.self)
      return actions.contains { !scan.forEachSuccessor(of: state, action: $0) { choice, _ in !counts(choice, state) } }
    }
    guard var found = enabling(isEnabled, by: free, triesPairs: triesPairs) else { return nil }
    for index in found.indices { found = smallest(index, of: found, isEnabled) }
    return found.map(conditional).joined(separator: " and ")
  }

  private func enabling(_ isEnabled: @escaping (UnsafeRawPointer) -> Bool, by parts: [Part], triesPairs: Bool)
    -> [Replacement]?
  {
    let smaller = parts.flatMap { part in
      let own = bytes(of: part, in: own)
      return (0..<part.layout.elementCount(of: own)).map { (part, part.layout.removing($0, from: own)) }
    }
    let known = parts.flatMap { part in others(than: part).map { (part, $0) } }
    // Also try values that do not occur in the trace, because the guard may be waiting for one of them.
    let possible = parts.flatMap { part in
      part.layout.fewValues.filter { $0 != bytes(of: part, in: own) && !values[part.group].contains($0) }.map {
        (part, $0)
      }
    }

    let all: [Replacement] = smaller + known + possible
    if let one = all.first(where: { isTrue([$0], isEnabled) }) { return [one] }
    for (index, first) in all.enumerated() where triesPairs {
      for second in all[(index + 1)...] where second.part.offset != first.part.offset {
        pairs -= 1
        if pairs < 0 || isOver { return nil }
        if isTrue([first, second], isEnabled) { return [first, second] }
      }
    }
    return nil
  }

  private func smallest(
    _ position: Int, of found: [Replacement], _ isEnabled: @escaping (UnsafeRawPointer) -> Bool
  ) -> [Replacement] {
    var found = found
    let part = found[position].part
    var index = part.layout.elementCount(of: found[position].value)
    while index > 0 {
      index -= 1
      var fewer = found
      fewer[position].value = part.layout.removing(index, from: found[position].value)
      let isNew = !value(bytes(of: part, in: own), of: part).elements.contains(
        value(found[position].value, of: part).elements[index])
      if isNew && isTrue(fewer, isEnabled) { found = fewer }
    }
    return found
  }

  /// Phrases a replacement as a condition, such as `phase[rm0] were working` or `network contained n0→n1 vote`.
  private func conditional(_ replacement: Replacement) -> String {
    let part = replacement.part
    let old = value(bytes(of: part, in: own), of: part)
    let new = value(replacement.value, of: part)
    let added = Value.difference(new.elements, old.elements)
    let removed = Value.difference(old.elements, new.elements)
    if part.layout.hasElements && removed.isEmpty { return "\(part.path) contained \(Self.list(added))" }
    if part.layout.hasElements && added.isEmpty { return "\(part.path) did not contain \(Self.list(removed))" }
    return "\(part.path) were \(new)"
  }
}
