// Explains deadlocks of programs. All that the engine knows about a thread is its program counter. To find out which
// steps belong to the thread, it sets that counter to an invalid line and observes what changes.
extension Counterfactuals {
  /// For each waiting thread, its line and what would let it continue. Daemons and servers come last.
  func waitingThreads() -> [String] {
    let counters = parts.filter(\.isProgramCounter)
    func mayStay(_ thread: Part) -> Bool {
      isTrue(counters.filter { $0.offset != thread.offset }.map { ($0, [$0.noLine]) }, system.mayStop)
    }
    let awaited = counters.filter { !mayStay($0) }
    let daemons = counters.filter { mayStay($0) && !["done", "crashed"].contains(line(of: $0)) }
    let idle = daemons.filter { !awaited.isEmpty && bytes(of: $0, in: own) == bytes(of: $0, in: initial) }.map(\.offset)
    let threads = awaited + daemons

    // Try changing one field at a time for all threads first, because trying pairs of fields can use up the time limit.
    let simple = threads.map {
      condition(for: $0, by: idle.contains($0.offset) ? plainParts : parts, triesPairs: false)
    }

    let servers = blockedServers()
    return zip(threads, simple).compactMap { thread, simple in
      if simple == nil && idle.contains(thread.offset) { return nil }
      let condition = simple ?? condition(for: thread, by: plainParts, triesPairs: true)
      return "\(thread.threadName) waits at \"\(line(of: thread))\""
        + (condition.map { ", and could continue if \($0)" } ?? "")
    } + servers
  }

  func position(of thread: Part, assertion: String? = nil) -> String {
    let line = line(of: thread)
    if ["done", "crashed"].contains(line) { return "\(thread.threadName) has \(line == "done" ? "finished" : line)" }
    // An assertion's label consists of the enclosing procedures, the assertion's name, and an optional repetition
    // number.
    let unnumbered = String(line.reversed().drop(while: \.isNumber).drop { $0 == " " }.reversed())
    let isAssertion = assertion.map { name in [line, unnumbered].contains { ".\($0)".hasSuffix(".\(name)") } } ?? false
    return "\(thread.threadName) \(isAssertion ? "has reached the assertion" : "is at \"\(line)\"")"
  }

  private var actions: [Int] {
    system.actions.enumerated().filter { $1.actor != nil && !$1.isAlwaysFault && !$1.isImplicit }.map(\.offset)
  }

  private func blockedServers() -> [String] {
    actions.compactMap { action in
      condition(for: [action], by: plainParts, triesPairs: false) { [self] in
        isEnabled($0, in: $1, without: parts.filter(\.isProgramCounter))
      }.map { "\(system.actions[action].name) could happen if \($0)" }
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

  private func isEnabled(_ choice: Path.Choice, in state: UnsafePointer<UInt64>, without threads: [Part]) -> Bool {
    var moved = Array(UnsafeBufferPointer(start: state, count: own.count))
    moved.withUnsafeMutableBytes { for thread in threads { $0[thread.offset] = thread.noLine } }
    return system.actions[choice.action].firstEnabled(in: moved, from: choice.ordinal, choice.ordinal + 1) >= 0
  }

  private func line(of thread: Part) -> String { "\(thread.layout.value(at: bytes(of: thread, in: own)))" }

  private func condition(for thread: Part, by parts: [Part], triesPairs: Bool) -> String? {
    let free = parts.filter { $0.path != thread.path }
    return condition(for: actions, by: free, triesPairs: triesPairs) { [self] choice, state in
      let action = system.actions[choice.action]
      let ordinal = choice.ordinal
      let actor = action.actor?(state, ordinal, action.arguments(state, ordinal)) ?? ""
      let process = thread.path[..<(thread.path.lastIndex(of: "]") ?? thread.path.startIndex)]
      guard thread.path.hasPrefix("\(actor).") || process.hasSuffix("[\(actor)") else { return false }
      // A step that stays enabled without this thread belongs to another thread of the process.
      return !isEnabled(choice, in: state, without: [thread])
    }
  }
}

extension Counterfactuals.Part {
  var isProgramCounter: Bool { if case .line? = layout.feature { true } else { false } }

  var threadName: String { path.hasSuffix(".at") ? String(path.dropLast(3)) : path }

  /// The program counter value just past the last line.
  fileprivate var noLine: UInt8 { if case .ordinal(let lines) = layout.kind { UInt8(lines.count) } else { .max } }
}
