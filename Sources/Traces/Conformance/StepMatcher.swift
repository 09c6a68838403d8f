internal import CDistCheckEngine
import DistCheckKernel

/// Finds the states that a specification can be in after a line of a log. It takes each step that the line may
/// correspond to, and keeps the successors that agree with all logged values.
///
/// If a line determines its step, only that instance is tried. Known parameters are compared before an instance is run.
///
/// An evaluation error jumps out of these functions, so they must not hold anything that needs to be released.
final class StepMatcher {
  let system: TransitionSystem
  @exclusivity(unchecked) private var levels: [Level] = []
  private let first: Level
  private let words: Int
  /// Stored behind a pointer, because Swift would otherwise copy the packing on every use.
  let packing = UnsafeMutablePointer<Packing>.allocate(capacity: 1)
  private let expansions: [Expansion]

  /// Wraps a function, because Swift calls the elements of an array of bare functions through a thunk.
  private struct Expansion { let expand: ActionTable.Expand }

  /// For each action, the number of values of each parameter, or nil if its parameters range over values in the state.
  private let counts: [[Int]?]
  /// For each action, the approximate number of instances to try.
  private let instanceCounts: [Int]
  private let scratch: UnsafeMutableRawPointer
  /// For each action whose parameters range over Swift collections, the means to look its arguments up.
  let finders: [InstanceFinder?]

  /// The steps that lead to the match that is currently being passed to the callback.
  @exclusivity(unchecked) private(set) var trail: [Path.Choice] = []
  /// The order in which instances are tried. It matters to a caller that takes the first match.
  enum Sequence {
    /// The order of an exhaustive search, in which the first parameter changes fastest.
    case ordinals
    /// The last parameter changes fastest. The first parameter is usually the process, so one process keeps taking
    /// steps for as long as they match.
    case firstParameterFirst
    /// The reverse of `firstParameterFirst`.
    case reversed
  }

  @exclusivity(unchecked) var sequence = Sequence.ordinals
  /// The callback sets this to false to stop early.
  @exclusivity(unchecked) var wantsMore = true
  /// The approximate number of instances tried so far.
  @exclusivity(unchecked) private(set) var work = 0

  /// This is a class, because copying a struct with so many references would be slow.
  private final class Level {
    let scan: SuccessorScan
    let state: UnsafeMutablePointer<UInt64>
    let successor: UnsafeMutablePointer<UInt64>
    let ordinal = UnsafeMutablePointer<UInt32>.allocate(capacity: 1)

    init(_ system: TransitionSystem) {
      scan = SuccessorScan(system)
      state = .allocate(capacity: system.layout.words)
      successor = .allocate(capacity: system.layout.words)
      // Zero the buffer, because the specification never writes the padding at the end of a state.
      successor.initialize(repeating: 0, count: system.layout.words)
    }

    deinit {
      scan.deallocate()
      state.deallocate()
      successor.deallocate()
      ordinal.deallocate()
    }
  }

  init(_ system: TransitionSystem) {
    self.system = system
    words = system.layout.words
    packing.initialize(to: system.packing)
    expansions = system.actions.map { Expansion(expand: $0.expand) }
    var limit = 8
    counts = system.actions.map { action in
      switch action.identity {
      case .ordinals(let parameters, let counts):
        return parameters > 0 ? counts() : system.hasOneInstance(action) ? [] : nil
      case .bytes(_, let bytes, _):
        limit = max(limit, bytes)
        return nil
      }
    }

    instanceCounts = zip(counts, system.actions).map { $0?.reduce(1, *) ?? max(32, $1.constantInstanceCount) }
    finders = system.actions.map(InstanceFinder.init)
    scratch = .allocate(byteCount: limit, alignment: 16)
    first = Level(system)
    levels = [first]
  }

  deinit {
    scratch.deallocate()
    packing.deinitialize(count: 1).deallocate()
  }

  /// The state after the given step of `trail`. Do not call this for the last step.
  func intermediate(_ step: Int) -> UnsafePointer<UInt64> { UnsafePointer(levels[step].state) }

  // MARK: Lines

  /// The action instance that a log line describes, or nil if the line does not identify exactly one.
  func onlyInstance(of observation: Observation) -> Path.Choice? {
    guard observation.parameters.isEmpty, observation.alternatives.count == 1 else { return nil }
    return observation.alternatives[0].withUnsafeBufferPointer { steps in
      guard steps.count == 1, steps[0].admits == nil, let action = steps[0].action else { return nil }
      return fixedOrdinal(of: steps[0], action: action).map { Path.Choice(action: action, ordinal: $0) }
    }
  }

  /// Matches a log line against a single action instance. Returns the next state, which is valid until the next call,
  /// or nil on a mismatch.
  func match(
    _ choice: Path.Choice, from state: UnsafePointer<UInt64>, _ observation: UnsafePointer<Observation>
  ) -> UnsafePointer<UInt64>? {
    work &+= 1
    let hasFields = !observation.pointee.fields.isEmpty
    if hasFields, !observation.pointee.fields.agree(state, state, isBefore: true) { return nil }
    guard take(choice, from: state, into: first) else { return nil }
    if hasFields, !observation.pointee.fields.agree(state, first.successor, isBefore: false) { return nil }
    if trail.count == 1 { trail[0] = choice } else { trail = [choice] }
    return UnsafePointer(first.successor)
  }

  /// Calls `body` with each state that a log line can lead to. The same state may be passed more than once.
  func forEachMatch(
    from state: UnsafePointer<UInt64>, _ observation: Observation, _ body: (UnsafePointer<UInt64>) -> Void
  ) {
    while !trail.isEmpty { trail.removeLast() }
    guard observation.fields.agree(state, state, isBefore: true) else { return }
    if observation.alternatives.isEmpty {
      return match(state, from: state, [.any], 0, observation, body)
    }
    for alternative in observation.alternatives where wantsMore {
      match(state, from: state, alternative, 0, observation, body)
    }
  }

  /// Nil if the instance is not enabled.
  func successor(of state: [UInt64], _ choice: Path.Choice) -> [UInt64]? {
    take(choice, from: state, into: first)
      ? Array(UnsafeBufferPointer(start: first.successor, count: state.count)) : nil
  }

  /// Returns whether an instance is enabled, and if so writes its successor into the level. It avoids `SuccessorScan`,
  /// which would copy the whole system for each call.
  private func take(_ choice: Path.Choice, from state: UnsafePointer<UInt64>, into level: Level) -> Bool {
    var buffer = SuccessorBuffer(
      next: UnsafeMutableRawPointer(level.successor), room: 1, stride: words &* 8, ordinals: level.ordinal)
    ce_enter()
    _ = expansions[choice.action].expand(state, &buffer, choice.ordinal, choice.ordinal &+ 1)
    ce_leave()
    if buffer.room == 0 { packing.pointee.clearUnusedPayloads(level.successor) }
    return buffer.room == 0
  }

  func setTrail(_ steps: [(choice: Path.Choice, state: [UInt64])]) {
    trail = steps.map(\.choice)
    while levels.count < steps.count { levels.append(Level(system)) }
    for (level, step) in zip(levels, steps) { level.state.update(from: step.state, count: step.state.count) }
  }

  private func match(
    _ origin: UnsafePointer<UInt64>, from state: UnsafePointer<UInt64>, _ steps: [StepPattern], _ index: Int,
    _ observation: Observation, _ body: (UnsafePointer<UInt64>) -> Void
  ) {
    if index == steps.count {
      if observation.fields.agree(origin, state, isBefore: false) { body(state) }
      return
    }
    if levels.count == index { levels.append(Level(system)) }
    forEachInstance(of: steps[index], in: state, observation.parameters, level: levels[index]) { choice, successor in
      guard steps[index].admits?(state, choice) ?? true else { return }
      trail.append(choice)
      if index + 1 == steps.count {
        match(origin, from: successor, steps, index + 1, observation, body)
      } else {
        // Copy the successor, because its memory is reused before all of its continuations are explored.
        levels[index].state.update(from: successor, count: system.layout.words)
        match(origin, from: levels[index].state, steps, index + 1, observation, body)
      }
      trail.removeLast()
    }
  }

  func forEachStep(
    from state: UnsafePointer<UInt64>, actions: [Int], _ body: (UnsafePointer<UInt64>) -> Void
  ) {
    trail.removeAll(keepingCapacity: true)
    for action in actions {
      forEachInstance(of: StepPattern(action: action), in: state, [], level: first) { choice, successor in
        trail.append(choice)
        body(successor)
        trail.removeLast()
      }
    }
  }

  // MARK: Instances

  private func forEachInstance(
    of pattern: StepPattern, in state: UnsafePointer<UInt64>, _ fields: [ParameterField], level: Level,
    _ body: (Path.Choice, UnsafePointer<UInt64>) -> Void
  ) {
    let actions = pattern.action.map { $0..<$0 + 1 } ?? system.actions.indices
    for index in actions {
      guard wantsMore else { return }
      let number = sequence == .reversed ? actions.upperBound - 1 - (index - actions.lowerBound) : index
      if pattern.isGuess, isWide(number, in: state) { continue }
      if fields.isEmpty, let ordinal = fixedOrdinal(of: pattern, action: number) {
        work &+= 1
        let choice = Path.Choice(action: number, ordinal: ordinal)
        if take(choice, from: state, into: level) { body(choice, level.successor) }
      } else if sequence == .ordinals && pattern.arguments.isEmpty && !hasField(fields, number) {
        work &+= instanceCounts[number]
        level.scan.forEachSuccessor(of: state, action: number) { choice, successor in
          body(choice, successor)
          return wantsMore
        }
      } else {
        forEachOrdinal(of: pattern, action: number, in: state) { ordinal in
          work &+= 1
          guard wantsMore, mismatch(fields, action: number, ordinal, state) == nil else { return }
          let choice = Path.Choice(action: number, ordinal: ordinal)
          if take(choice, from: state, into: level) { body(choice, level.successor) }
        }
      }
    }
  }

  /// The ordinal of the only instance that matches a pattern. It is nil unless the pattern gives the ordinals of all
  /// parameters.
  private func fixedOrdinal(of pattern: StepPattern, action number: Int) -> Int? {
    guard let counts = counts[number], pattern.arguments.count == counts.count else { return nil }
    var ordinal = 0
    var weight = 1
    for (parameter, argument) in pattern.arguments.enumerated() {
      guard case .ordinal(let value) = argument else { return nil }
      ordinal &+= value &* weight
      weight &*= counts[parameter]
    }
    return ordinal
  }

  /// Whether an action has so many instances that trying them all is too slow for a hint or an explanation.
  func isWide(_ action: Int, in state: UnsafePointer<UInt64>) -> Bool {
    system.actions[action].hasInstances(beyond: system.hasPooledValues ? 1_000 : 100_000, in: state)
  }

  private func hasField(_ fields: [ParameterField], _ action: Int) -> Bool {
    fields.contains { field in system.actions[action].parameterTypes.contains { $0 == field.type } }
  }

  /// Calls the body with the ordinal of each instance that matches the known arguments, whether or not it is enabled.
  func forEachOrdinal(
    of pattern: StepPattern, action number: Int, in state: UnsafePointer<UInt64>, _ body: (Int) -> Void
  ) {
    if let counts = counts[number] {
      forEachOrdinal(counts, pattern.arguments, 0, 1, 0, body)
      return
    }

    if let finder = finders[number], !pattern.arguments.isEmpty {
      let arguments = pattern.arguments.map(\.bytes)
      return finder.forEachOrdinal(with: arguments, in: state, isReversed: sequence == .reversed) { ordinal in
        body(ordinal)
        return wantsMore
      }
    }

    let action = system.actions[number]
    let count = action.instanceCount(state)
    guard case .bytes(_, _, let write) = action.identity else { return (0..<count).forEach(body) }
    let outcomes = action.outcomes.map { _ in
      Array(action.ordinals(below: count, in: Array(UnsafeBufferPointer(start: state, count: words))))
    }
    let instances = outcomes?.count ?? count

    for index in 0..<instances {
      let position = sequence == .reversed ? instances - 1 - index : index
      let ordinal = outcomes?[position] ?? position
      var agrees = true
      for (parameter, argument) in pattern.arguments.enumerated() where argument != .unknown && agrees {
        let count = write(state, ordinal, parameter, scratch)
        agrees = count >= 0 && Self.agrees(argument, scratch, count)
      }
      if agrees { body(ordinal) }
    }
  }

  private static func agrees(_ argument: StepPattern.Argument, _ bytes: UnsafeMutableRawPointer, _ count: Int) -> Bool {
    switch argument {
    case .unknown: return true
    case .ordinal(let ordinal): return count == 8 && bytes.load(as: UInt64.self) == UInt64(ordinal)
    case .bytes(let value):
      guard count == value.count else { return false }
      for k in 0..<count where bytes.load(fromByteOffset: k, as: UInt8.self) != value[k] { return false }
      return true
    }
  }

  private func forEachOrdinal(
    _ counts: [Int], _ arguments: [StepPattern.Argument], _ parameter: Int, _ weight: Int, _ sum: Int,
    _ body: (Int) -> Void
  ) {
    if parameter == counts.count { return body(sum) }
    if parameter < arguments.count, case .ordinal(let value) = arguments[parameter] {
      return forEachOrdinal(counts, arguments, parameter + 1, weight &* counts[parameter], sum &+ value &* weight, body)
    }
    for index in 0..<counts[parameter] where wantsMore {
      let value = sequence == .reversed ? counts[parameter] - 1 - index : index
      forEachOrdinal(counts, arguments, parameter + 1, weight &* counts[parameter], sum &+ value &* weight, body)
    }
  }

  /// The index of the first parameter field that an instance disagrees with, or nil if it agrees with all.
  func mismatch(
    _ fields: [ParameterField], action number: Int, _ ordinal: Int, _ state: UnsafePointer<UInt64>
  ) -> Int? {
    if fields.isEmpty { return nil }
    let types = system.actions[number].parameterTypes
    for (index, field) in fields.enumerated() {
      for (parameter, type) in types.enumerated() where field.applies(to: parameter, of: type) {
        guard writeParameter(parameter, action: number, ordinal, state), field.agrees(scratch) else { return index }
      }
    }
    return nil
  }

  /// The value that the specification gives a logged parameter field, formatted for display.
  func specified(_ field: ParameterField, action number: Int, _ ordinal: Int, _ state: UnsafePointer<UInt64>) -> String
  {
    let types = system.actions[number].parameterTypes
    guard let parameter = types.indices.first(where: { field.applies(to: $0, of: types[$0]) }),
      writeParameter(parameter, action: number, ordinal, state)
    else { return "none" }
    return field.specified(scratch)
  }

  private func writeParameter(
    _ parameter: Int, action number: Int, _ ordinal: Int, _ state: UnsafePointer<UInt64>
  ) -> Bool {
    if let counts = counts[number] {
      var rest = ordinal
      for count in counts[..<parameter] { rest /= count }
      scratch.storeBytes(of: UInt64(rest % counts[parameter]), as: UInt64.self)
      return true
    }
    guard case .bytes(_, _, let write) = system.actions[number].identity else { return false }
    return write(state, ordinal, parameter, scratch) >= 0
  }
}

extension [StateField] {
  @inline(__always)
  fileprivate func agree(_ before: UnsafePointer<UInt64>, _ after: UnsafePointer<UInt64>, isBefore: Bool) -> Bool {
    for index in indices where self[index].isBefore == isBefore && !self[index].agrees(before, after) { return false }
    return true
  }
}

extension TransitionSystem {
  /// Whether an action has no parameters and only one instance. The first does not imply the second: the actions that
  /// lose or replay a message have no parameters, but have one instance for each message.
  package func hasOneInstance(_ action: ActionTable) -> Bool {
    initialStates.prefix(1).allSatisfy { state in
      unlessFailing { action.instanceCount(state) == 1 && action.arguments(state, 0).isEmpty } == true
    }
  }
}
