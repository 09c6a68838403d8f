/// The instances of an action whose arguments come from a log, and have no position in the parameters' collections.
///
/// Such an instance is one of the action's own, which runs while the logged arguments stand in for some of its values.
/// That changes memory which all copies of the system share, so only one thread may use the system.
package final class LoggedInstances {
  /// The ordinals of logged instances begin here, and mean something only in this process.
  static var firstOrdinal: Int { 1 << 31 }

  /// The constant parameters that take any value of their type.
  package let openParameters: Set<Int>
  private let substitutions: [ParameterDomains.Substitution?]
  /// For each parameter, the word of an entry at which its argument begins.
  private let offsets: [Int]
  /// The first word of an entry has an ordinal of the action, and then a bit for each argument that the entry supplies.
  private let entries: StateSet
  /// A copy of the entry whose arguments are standing in. Its first word is 0 if there is none.
  private let current: UnsafeMutablePointer<UInt64>

  fileprivate init(_ domains: ParameterDomains, openParameters: Set<Int>) {
    self.openParameters = openParameters
    let parameters =
      domains.constants.map { ($0.substitute, $0.size) }
      + [domains.chosen].compactMap {
        $0.map { ($0.substitute, $0.size) }
      }
    substitutions = parameters.map(\.0)
    var words = 1
    offsets = parameters.map { _, size in
      defer { words += (size + 7) / 8 }
      return words
    }
    entries = StateSet(words: words)
    current = .allocate(capacity: words)
    current.initialize(repeating: 0, count: words)
  }

  deinit { current.deallocate() }

  /// The words of all entries, whose pooled values must not be freed.
  package var roots: UnsafeBufferPointer<UInt64> { .init(start: entries[0], count: entries.count * entries.words) }

  /// Forgets the instances. None of their ordinals may be used again.
  package func removeAll() { entries.removeAll() }

  func ordinal(of base: Int, with arguments: [InstanceFinder.Argument]) -> Int {
    var entry = [UInt64](repeating: 0, count: entries.words)
    entry[0] = UInt64(base)
    for case (let parameter, let argument?) in arguments.enumerated() {
      entry[0] |= 1 << UInt64(32 + parameter)
      entry.withUnsafeMutableBytes {
        UnsafeMutableRawBufferPointer(rebasing: $0[(8 * offsets[parameter])...]).copyBytes(from: argument)
      }
    }
    return Self.firstOrdinal + entries.insert(entry).index
  }

  /// Calls the body with the action's own ordinal for any instance, while that instance's arguments are standing in.
  func running<Result>(_ ordinal: Int, _ body: (Int) -> Result) -> Result {
    // An evaluation error may have skipped the end of the last call.
    restore()
    guard ordinal >= Self.firstOrdinal else { return body(ordinal) }
    precondition(ordinal - Self.firstOrdinal < entries.count)

    current.update(from: entries[ordinal - Self.firstOrdinal], count: entries.words)
    forEachSupplied { substitutions[$0]?(current + offsets[$0]) }
    defer { restore() }
    return body(Int(UInt32(truncatingIfNeeded: current[0])))
  }

  /// Gives the parameters their own values back.
  package func restore() {
    guard current[0] != 0 else { return }
    forEachSupplied { substitutions[$0]?(nil) }
    current[0] = 0
  }

  private func forEachSupplied(_ body: (Int) -> Void) {
    for parameter in offsets.indices where current[0] >> UInt64(32 + parameter) & 1 == 1 { body(parameter) }
  }
}

extension ActionTable {
  /// Whether the action's own ordinals leave room for those of logged instances.
  package var canTakeLoggedInstances: Bool {
    guard let domains, outcomes == nil else { return false }
    return domains.ownerCount <= LoggedInstances.firstOrdinal >> (domains.chosen == nil ? 0 : 16)
  }

  /// A copy of the action that takes logged instances. `canTakeLoggedInstances` must be true.
  package func takingLoggedInstances(openParameters: Set<Int>) -> ActionTable {
    guard let domains, case .bytes(let parameters, let limit, let write) = identity else { return self }
    let logged = LoggedInstances(domains, openParameters: openParameters)

    var action = self
    action.expand = { [expand] state, buffer, first, limit in
      guard first >= LoggedInstances.firstOrdinal else {
        return logged.running(first) { expand(state, buffer, $0, limit) }
      }
      let start = buffer.pointee
      let next = logged.running(first) { expand(state, buffer, $0, $0 + 1) }
      if buffer.pointee.room < start.room { start.ordinals[0] = UInt32(first) }
      return next < 0 ? -1 : first
    }
    action.instanceCount = { [instanceCount] state in logged.running(0) { _ in instanceCount(state) } }
    action.arguments = { [arguments] state, ordinal in logged.running(ordinal) { arguments(state, $0) } }
    if let isFaulty { action.isFaulty = { state, ordinal in logged.running(ordinal) { isFaulty(state, $0) } } }
    if let actor {
      action.actor = { state, ordinal, values in logged.running(ordinal) { actor(state, $0, values) } }
    }
    action.identity = .bytes(parameters: parameters, limit: limit) { state, ordinal, parameter, bytes in
      logged.running(ordinal) { write(state, $0, parameter, bytes) }
    }
    action.domains = domains
    action.logged = logged
    return action
  }
}

extension TransitionSystem {
  package func isLogged(_ choice: Path.Choice) -> Bool {
    choice.ordinal >= LoggedInstances.firstOrdinal && actions[choice.action].logged != nil
  }
}
