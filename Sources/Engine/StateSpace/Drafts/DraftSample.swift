import DistCheckKernel
import DistCheckRuntime

/// The values that each part of a state, and each parameter, takes in a short search.
package final class DraftSample {
  enum Atom: Hashable, Comparable {
    case integer(Int)
    /// A string, as a literal with its quotes.
    case text(String)

    init?(_ value: Value) {
      let text = value.description
      guard let atom = Int(text).map(Atom.integer) ?? (text.hasPrefix("\"") ? .text(text) : nil) else { return nil }
      self = atom
    }

    var integer: Int? { if case .integer(let value) = self { value } else { nil } }
  }

  struct Usage {
    /// Each value, with the number of times that it occurs in `shallowStates`.
    var counts: [Atom: Int] = [:]
    var lengths: ClosedRange<Int>?

    var values: Set<Atom> { Set(counts.keys) }
  }

  private static var maxShallowStates: Int { 3_000 }
  private static var maxWalkedSteps: Int { 6_000 }
  private static var walkLength: Int { 150 }
  private static var maxArguments: Int { 500 }

  let system: TransitionSystem
  let root: StatePart
  /// The text of the specification, if it is known.
  package var source: String = ""
  /// All states up to some distance from the initial ones.
  private(set) var shallowStates: [[UInt64]] = []
  /// Whether those are all the states there are.
  private(set) var isComplete: Bool = false
  private(set) var stateCount: Int = 0
  /// By the site of a part.
  private(set) var usages: [String: Usage] = [:]
  /// For each action, the values of each of its parameters that are numbers or strings.
  private(set) var arguments: [[Set<Atom>]]
  private var argumentCounts: [Int]
  private var texts: [UInt64: Atom] = [:]

  package init(_ system: TransitionSystem, until limit: EvaluationLimit) {
    self.system = system
    root = StatePart(state: system.ownLayout ?? system.layout)
    arguments = system.actions.map { $0.parameterTypes.map { _ in [] } }
    argumentCounts = system.actions.map { _ in 0 }

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let halfway: ContinuousClock.Instant = .now + limit.time / 2
    ignoringTraps { [self] in search(scan) { limit.isReached || .now > halfway } }
    if shallowStates.isEmpty { shallowStates = Array(system.initialStates.prefix(Self.maxShallowStates)) }
    for state in shallowStates { note(state, weight: 1) }
    ignoringTraps { [self] in noteConstantArguments() }

    // An evaluation error ends only one walk.
    var steps = 0
    for walk in 0..<Self.maxWalkedSteps / 10 where !isComplete && steps < Self.maxWalkedSteps && !limit.isReached {
      ignoringTraps { [self] in steps += self.walk(walk, scan) { limit.isReached } }
    }
  }

  /// The successors within the state constraint. The others have to fit into the types too.
  private func successors(of state: [UInt64], _ scan: SuccessorScan) -> [(action: Int, target: [UInt64])] {
    scan.steps(from: state).compactMap { step in
      if argumentCounts[step.choice.action] < Self.maxArguments { noteArguments(of: step.choice, in: state) }
      let target = system.canonical(step.target)
      if evaluating({ system.isWithinConstraint(target) }) { return (step.choice.action, target) }
      note(target, weight: 0)
      return nil
    }
  }

  private func search(_ scan: SuccessorScan, until isOver: () -> Bool) {
    var level = system.initialStates
    var seen = Set(level)
    while !level.isEmpty, seen.count <= Self.maxShallowStates {
      shallowStates += level
      var next: [[UInt64]] = []
      for state in level {
        guard seen.count <= Self.maxShallowStates, !isOver() else { return }
        next += successors(of: state, scan).map(\.target).filter { seen.insert($0).inserted }
      }
      level = next
    }
    isComplete = level.isEmpty
  }

  /// Each walk favours other actions. Uniform choices would seldom fill a queue, or leave many messages in flight.
  ///
  /// - Returns: The number of steps.
  private func walk(_ number: Int, _ scan: SuccessorScan, until isOver: () -> Bool) -> Int {
    var random = RandomSource(seed: 0, walk: number)
    let weights = system.actions.map { _ in [1, 1, 8, 64][random.below(4)] }
    var state = shallowStates[random.below(min(shallowStates.count, system.initialStates.count))]
    for step in 0..<Self.walkLength {
      let all = successors(of: state, scan).filter { $0.target != state }
      guard !all.isEmpty, !isOver() else { return step }
      var lot = random.below(all.reduce(0) { $0 + weights[$1.action] })
      for (action, target) in all where lot >= 0 {
        lot -= weights[action]
        state = target
      }
      note(state, weight: 0)
    }
    return Self.walkLength
  }

  // MARK: Values

  func atom(of part: StatePart, at address: UnsafeRawPointer) -> Atom? {
    if part.form == .integer, case .integer(let isSigned) = part.layout.kind {
      return .integer(part.layout.integer(at: address, isSigned: isSigned))
    }
    guard part.form == .text else { return nil }
    let number = address.loadUnaligned(as: UInt64.self)
    if texts[number] == nil { texts[number] = .text(part.layout.value(at: address).description) }
    return texts[number]
  }

  func usage(of part: StatePart) -> Usage { usages[part.site] ?? Usage() }

  private func note(_ state: [UInt64], weight: Int) {
    func visit(_ part: StatePart, _ address: UnsafeRawPointer) {
      if let atom = atom(of: part, at: address) {
        return usages[part.site, default: Usage()].counts[atom, default: 0] += weight
      }
      let count = part.forEachPart(at: address) { visit($0, $2) }
      guard [.array, .set, .dictionary, .network].contains(part.form) else { return }
      let known = usages[part.site]?.lengths ?? count...count
      usages[part.site, default: Usage()].lengths = min(known.lowerBound, count)...max(known.upperBound, count)
    }
    stateCount += 1
    state.withUnsafeBytes { visit(root, $0.baseAddress!) }
  }

  private func noteArguments(of choice: Path.Choice, in state: [UInt64]) {
    argumentCounts[choice.action] += 1
    let action = system.actions[choice.action]
    guard action.domains != nil || action.listsChoices else { return }
    let values = evaluating { action.arguments(state, choice.ordinal) }
    for case (let index, let atom?) in values.prefix(action.parameterTypes.count).map(Atom.init).enumerated() {
      arguments[choice.action][index].insert(atom)
    }
  }

  /// A constant collection also has the values with which no step was enabled.
  private func noteConstantArguments() {
    guard let state = shallowStates.first else { return }
    for (index, action) in system.actions.enumerated() where action.hasFixedArguments {
      for ordinal in 0..<min(action.constantInstanceCount, Self.maxArguments) {
        noteArguments(of: Path.Choice(action: index, ordinal: ordinal), in: state)
      }
    }
  }
}
