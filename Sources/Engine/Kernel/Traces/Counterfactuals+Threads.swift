// Explains deadlocks of programs. All that the engine knows about a thread is its program counter. To find out which
// steps belong to the thread, it sets that counter to an invalid line and observes what changes.
//
// A thread is represented by the `Part` that holds its program counter. All trials share one budget and one time limit,
// so their order decides which explanations are found.
extension Counterfactuals {
  /// For each waiting thread, its line and what would let it continue. Daemons and servers come last.
  func waitingThreads() -> [String] {
    let awaited = programCounters.filter { !mayWaitForever($0) }
    let daemons = programCounters.filter { mayWaitForever($0) && !hasEnded($0) }
    let threads = awaited + daemons

    // A daemon that is still at its initial line is unlikely to be the cause if another thread is stuck. Such a daemon
    // is mentioned only if changing a single plain part would let it continue.
    let idleDaemons = awaited.isEmpty ? [] : daemons.filter { isAtInitialLine($0) }
    func isIdle(_ thread: Part) -> Bool { idleDaemons.contains { $0.offset == thread.offset } }

    // Try changing one field at a time for all threads first, because trying pairs of fields can use up the time limit.
    let simpleConditions = threads.map { thread in
      conditionToContinue(thread, changing: isIdle(thread) ? plainParts : parts, triesPairs: false)
    }
    let servers = blockedServers()

    var explanations: [String] = []
    for (thread, simpleCondition) in zip(threads, simpleConditions) {
      if simpleCondition == nil && isIdle(thread) { continue }
      let condition = simpleCondition ?? conditionToContinue(thread, changing: plainParts, triesPairs: true)
      var explanation = "\(thread.threadName) waits at \"\(line(of: thread))\""
      if let condition { explanation += ", and could continue if \(condition)" }
      explanations.append(explanation)
    }
    return explanations + servers
  }

  /// Describes where a thread is, such as `client is at "send"` or `client has finished`.
  ///
  /// - Parameter assertion: The name of the assertion that is being explained, if any.
  func position(of thread: Part, assertion: String? = nil) -> String {
    let line = line(of: thread)
    if line == "done" { return "\(thread.threadName) has finished" }
    if line == "crashed" { return "\(thread.threadName) has crashed" }
    if let assertion, Self.isLabel(line, ofAssertion: assertion) {
      return "\(thread.threadName) has reached the assertion"
    }
    return "\(thread.threadName) is at \"\(line)\""
  }

  // MARK: Lines

  private var programCounters: [Part] { parts.filter(\.isProgramCounter) }

  private func line(of thread: Part) -> String { "\(thread.layout.value(at: bytes(of: thread, in: own)))" }

  private func hasEnded(_ thread: Part) -> Bool { ["done", "crashed"].contains(line(of: thread)) }

  private func isAtInitialLine(_ thread: Part) -> Bool { bytes(of: thread, in: own) == bytes(of: thread, in: initial) }

  /// An assertion's label consists of the enclosing procedures, the assertion's name, and an optional repetition
  /// number. For example, `withdraw.solvent 2` is a label of the assertion `solvent`.
  private static func isLabel(_ label: String, ofAssertion name: String) -> Bool {
    var unnumbered = label[...]
    while unnumbered.last?.isNumber == true { unnumbered.removeLast() }
    while unnumbered.last == " " { unnumbered.removeLast() }
    // The leading dots make the name match whole components only. The name itself can end with a number.
    return ".\(label)".hasSuffix(".\(name)") || ".\(unnumbered)".hasSuffix(".\(name)")
  }

  // MARK: Trials

  /// Whether the system could stop with this thread at its current line, if all other threads were out of the way.
  private func mayWaitForever(_ thread: Part) -> Bool {
    let others = programCounters.filter { $0.offset != thread.offset }
    let withoutOthers: [Replacement] = others.map { (part: $0, value: [$0.noLine]) }
    return isTrue(withoutOthers, system.mayStop)
  }

  /// Describes values of the `candidates` that would enable a step of a thread, without moving the thread itself.
  private func conditionToContinue(_ thread: Part, changing candidates: [Part], triesPairs: Bool) -> String? {
    let free = candidates.filter { $0.path != thread.path }
    return condition(for: actionsWithActors, by: free, triesPairs: triesPairs) { [self] choice, state in
      isStep(choice, of: thread, in: state)
    }
  }

  /// Describes what would enable the steps that need no thread, such as a server's handling of a request.
  private func blockedServers() -> [String] {
    actionsWithActors.compactMap { action in
      let found = condition(for: [action], by: plainParts, triesPairs: false) { [self] choice, state in
        isEnabled(choice, in: state, without: programCounters)
      }
      return found.map { "\(system.actions[action].name) could happen if \($0)" }
    }
  }

  /// The indices of the actions that name an actor, apart from faults and implicit actions.
  private var actionsWithActors: [Int] {
    system.actions.indices.filter { index in
      let action = system.actions[index]
      return action.actor != nil && !action.isAlwaysFault && !action.isImplicit
    }
  }

  /// The parts of the state that an explanation may mention. Program counters and message lists are excluded, because
  /// "an idle server could take a request" is not a useful explanation.
  private var plainParts: [Part] {
    parts.filter { part in
      switch part.layout.kind {
      case .list, .hidden: false
      default: !part.isProgramCounter
      }
    }
  }

  /// Whether an enabled step belongs to a thread.
  private func isStep(_ choice: Path.Choice, of thread: Part, in state: UnsafePointer<UInt64>) -> Bool {
    let action = system.actions[choice.action]
    let actor = action.actor?(state, choice.ordinal, action.arguments(state, choice.ordinal)) ?? ""
    guard thread.isInProcess(named: actor) else { return false }
    // A step that stays enabled without this thread belongs to another thread of the process.
    return !isEnabled(choice, in: state, without: [thread])
  }

  /// Whether a step is still enabled when the program counters of some threads are set to an invalid line.
  private func isEnabled(_ choice: Path.Choice, in state: UnsafePointer<UInt64>, without threads: [Part]) -> Bool {
    var changed = Array(UnsafeBufferPointer(start: state, count: own.count))
    changed.withUnsafeMutableBytes { bytes in
      for thread in threads { bytes[thread.offset] = thread.noLine }
    }
    return system.actions[choice.action].firstEnabled(in: changed, from: choice.ordinal, choice.ordinal + 1) >= 0
  }
}

extension Counterfactuals.Part {
  var isProgramCounter: Bool { if case .line? = layout.feature { true } else { false } }

  var threadName: String { path.hasSuffix(".at") ? String(path.dropLast(3)) : path }

  /// The program counter value just past the last line.
  fileprivate var noLine: UInt8 { if case .ordinal(let lines) = layout.kind { UInt8(lines.count) } else { .max } }

  /// Whether this part belongs to the process of an actor. For example, `server.at` belongs to `server`, and
  /// `clients[c0].at` belongs to `c0`.
  fileprivate func isInProcess(named actor: String) -> Bool {
    if path.hasPrefix("\(actor).") { return true }
    guard let lastBracket = path.lastIndex(of: "]") else { return false }
    return path[..<lastBracket].hasSuffix("[\(actor)")
  }
}
