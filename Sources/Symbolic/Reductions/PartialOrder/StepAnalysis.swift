import DistCheckFormulas
import DistCheckKernel

/// Finds the dependencies between the steps of a specification, for partial-order reduction.
///
/// Formulas say what each instance of an action reads and writes, down to single bits. Two steps are independent if
/// neither writes anything that the other reads or writes. For other pairs, the compiled code is run in all states that
/// differ in those bits. If there are too many such states, an SMT solver is asked, if one is available. Without an
/// answer, the steps are assumed to be dependent.
///
/// Complexity: quadratic in the number of instances, with fixed limits on the number of states tried and of SMT
/// queries.
package struct StepAnalysis {
  /// The reason why the search cannot be reduced.
  package enum Obstacle: Error {
    case untranslatable(part: String, reason: String, line: Int?)
    /// The compiled code contradicts the analysis in some state.
    case disagreement(String)
    case stopped
  }

  private let system: TransitionSystem
  let translation: TranslatedSystem
  private var formulas: SystemFormulas { translation.formulas }
  private let isStopped: () -> Bool
  private var finder: UseFinder
  private var probe: StepProbe
  private var steps: [StepUses] = []
  private var sample: [[UInt64]] = []
  /// The parts of the state that steps access. Nil unless the search can erase part of a state.
  private var accesses: StateAccesses?
  private var relation = StepRelation(actions: [], count: 0)
  private lazy var queries = StepQueries(formulas, isStopped: isStopped)
  /// Maps the term of a condition to its number, or to nil if it has no lookup table.
  private var known: [Term: Int?] = [:]
  /// The number of dependencies that had to be assumed, because there were too many states to try and no solver was
  /// available.
  private var undecided = 0

  /// Computes the dependency relation between the steps of a system.
  ///
  /// - Parameters:
  ///   - system: A system without a fault budget.
  ///   - isStopped: Called periodically to ask whether to give up.
  package static func relation(
    of system: TransitionSystem, _ program: ProgramCode, isStopped: @escaping () -> Bool
  ) throws(Obstacle) -> StepRelation {
    var analysis = StepAnalysis(system, program, isStopped)
    return try analysis.findRelation(unvalidated: try analysis.validate(), deadBytes: [])
  }

  /// Computes the dependency relation. A search chooses steps based on the states that it stores. It may have reset or
  /// replaced fields in those states, so they need not occur in any real execution. The relation must therefore hold
  /// for all values of those fields.
  ///
  /// - Parameters:
  ///   - unvalidated: The result of `validate`.
  ///   - deadBytes: The bytes of the dead fields.
  mutating func findRelation(unvalidated: [String], deadBytes: Set<Int>) throws(Obstacle) -> StepRelation {
    let replaced =
      system.reductions.abstractView == nil
      ? system.reductions.erasure?.resettableBytes ?? [] : Set(0..<system.layout.size)
    try findUses(unknown: replaced.union(deadBytes))
    relation.unvalidatedParts = unvalidated

    let count = min(5_000, 500 + 200_000 / max(1, steps.count))
    let reached = NativeCode(system).reachedStates(atMost: count, isStopped: isStopped)
    sample = stride(from: 0, to: reached.count, by: max(1, reached.count / 500)).map { reached[$0] }

    try compare()
    for (number, property) in system.properties.enumerated() { add(property, number) }
    addConstraint()
    for predicate in translation.predicates { observe(bits(of: predicate.part)) }
    relation.accesses = accesses

    let instances = steps.indices.map { steps[$0].isGroup ? nil : step($0) }
    let flaw = probe.flaw(of: relation, instances, in: sample, isStopped: isStopped)
    if isStopped() { throw .stopped }
    if let flaw { throw .disagreement(flaw) }
    return relation
  }

  var shortfalls: [String] {
    mutating get {
      var sentences: [String] = []
      let groups = steps.filter(\.isGroup).map { system.actions[$0.action].name }
      if !groups.isEmpty {
        let names = groups.joined(separator: ", ")
        sentences.append("for each of these actions, all instances are analysed together as one step: \(names)")
      }
      if probe.hasGivenUpValues {
        sentences.append("the analysis of reachable value combinations took too long, so the reduction may be weaker")
      }
      let open = undecided + (queries?.unanswered ?? 0)
      if open > 0 {
        let reason =
          queries.map { $0.obstacle ?? "their code cannot be translated into formulas" } ?? "Z3 is not installed"
        sentences.append(
          "\(open) \(open == 1 ? "dependency" : "dependencies") between steps had to be assumed: \(reason)")
      }
      return sentences
    }
  }

  static let maxSteps = 2_000

  init(_ system: TransitionSystem, _ program: ProgramCode, _ isStopped: @escaping () -> Bool) {
    self.system = system
    self.isStopped = isStopped
    translation = TranslatedSystem(system, program, maxInstances: Self.maxSteps, patience: 30, isStopped: isStopped)
    finder = UseFinder(translation.formulas)
    probe = StepProbe(system, finder.parts, [])
    accesses = system.reductions.erasure == nil ? nil : StateAccesses()
  }

  private var stepSet: StepRelation.Steps { StepRelation.Steps(of: steps.count) }

  /// Returns the parts whose branches could not all be compared with the compiled code.
  func validate() throws(Obstacle) -> [String] {
    let unvalidated: [String]
    do { unvalidated = try translation.validate(isStopped: isStopped) } catch {
      switch error {
      case .gap(let gap): throw obstacle(gap)
      case .disagreement(let difference): throw .disagreement(difference)
      case .stopped: throw .stopped
      }
    }
    if let gap = translation.strayAccess(where: formulas.terms.isTrue) { throw obstacle(gap) }
    return unvalidated
  }

  private func obstacle(_ gap: TranslatedSystem.Gap) -> Obstacle {
    isStopped() ? .stopped : .untranslatable(part: gap.name, reason: gap.reason, line: gap.line)
  }

  // MARK: Single steps

  private mutating func findUses(unknown: Set<Int>) throws(Obstacle) {
    var actions: [StepRelation.Action] = []
    for (number, action) in system.actions.enumerated() {
      actions.append(StepRelation.Action(first: steps.count, .instances))
      do throws(Untranslatable) {
        let first = steps.count
        for instance in translation.instances where instance.action == number {
          let uses = try finder.uses(of: instance.step, number, instance.ordinal)
          steps.append(uses)
          if accesses != nil { note(uses) }
        }
        if case .bytes = action.identity, steps.count > first {
          // This action's instances are numbered differently in each state, so treat them all as a single step.
          let all = steps[first...].dropFirst().reduce(steps[first]) { $0.union($1) }
          steps.removeSubrange(first...)
          steps.append(all.union(all))
          actions[number].division = .none
        }
      } catch { throw obstacle(translation.gap(.action(number), error)) }
    }

    relation = StepRelation(actions: actions, count: steps.count)
    relation.groups = stepSet
    for step in steps.indices where steps[step].isGroup { relation.groups.insert(step) }

    probe = StepProbe(system, finder.parts, steps.flatMap { [$0.reads, $0.writes] })
    probe.findValues(steps, unknown: unknown, isStopped: isStopped)
    if isStopped() { throw .stopped }
  }

  private mutating func note(_ uses: StepUses) {
    var kept = uses.writes
    for part in kept.bits.indices { kept.bits[part] = finder.parts.bits(of: part) & ~kept.bits[part] }
    let step = StateAccesses.Step(
      action: uses.action, ordinal: uses.ordinal, read: offsets(of: [uses.reads]), kept: offsets(of: [kept]))
    accesses?.steps.append(step)
  }

  private mutating func observe(_ bits: PartBits) {
    let offsets = offsets(of: [bits])
    accesses?.observed.formUnion(offsets)
  }

  // MARK: Two steps

  private mutating func compare() throws(Obstacle) {
    relation.conflicts = steps.map { _ in stepSet }
    relation.enablers = relation.conflicts
    for first in steps.indices {
      if isStopped() { throw .stopped }
      for second in first + 1..<steps.count where steps[first].overlaps(steps[second]) { compare(first, second) }
    }
    for step in steps.indices {
      for condition in steps[step].conditions {
        if let number = number(of: condition) { relation.guards[step].append(number) }
      }
    }
  }

  private mutating func compare(_ first: Int, _ second: Int) {
    let one = steps[first]
    let other = steps[second]
    let isTried = !one.isGroup && !other.isGroup
    var found = isTried ? probe.relation(step(first), step(second), one.reads.union(other.reads)) : nil
    if isTried && found == nil {
      found = queries?.relation(
        step(first), step(second), offsets(of: [one.reads, one.writes, other.reads, other.writes]),
        known: probe.relation(step(first), step(second), in: sample))
    }
    if isTried && found == nil { undecided += 1 }

    if found?.conflicts ?? true {
      relation.conflicts[first].insert(second)
      relation.conflicts[second].insert(first)
    }
    if found?.firstEnablesSecond ?? one.writes.intersects(other.guardBits) { relation.enablers[second].insert(first) }
    if found?.secondEnablesFirst ?? other.writes.intersects(one.guardBits) { relation.enablers[first].insert(second) }
  }

  private func offsets(of uses: [PartBits]) -> Set<Int> {
    let parts = finder.parts.parts
    return Set(parts.indices.filter { part in uses.contains { $0.bits[part] != 0 } }.flatMap { parts[$0].bytes })
  }

  private func step(_ number: Int) -> StepProbe.Step { (steps[number].action, steps[number].ordinal) }

  /// The ways in which a step can change a predicate that depends only on the given bits.
  ///
  /// - Parameter predicate: The number of the predicate, if it is compiled code. The solver is used as a fallback only
  ///   if this number is given.
  private mutating func effect(
    _ number: Int, on holds: @escaping (UnsafeRawPointer) -> Bool, _ bits: PartBits, predicate: Int? = nil
  ) -> StepProbe.Effect {
    let uses = steps[number]
    var found = uses.isGroup ? nil : probe.effect(step(number), on: holds, uses.reads.union(bits))
    if found == nil, !uses.isGroup, let predicate {
      found = queries?.effect(step(number), on: (predicate, holds), offsets(of: [uses.reads, uses.writes, bits]))
    }
    if found == nil && !uses.isGroup { undecided += 1 }
    return found ?? StepProbe.Effect(makesTrue: true, makesFalse: true)
  }

  // MARK: Conditions

  /// Returns nil if no lookup table can be built for the condition.
  private mutating func number(of term: Term) -> Int? {
    if let number = known[term] { return number }
    known[term] = .some(nil)
    let bits = finder.bits(of: [term])
    guard var condition = table(of: term, bits) else { return nil }
    for (number, step) in steps.enumerated() where step.writes.intersects(bits) {
      let table = condition
      let effect = effect(number, on: { table.isTrue(of: $0.assumingMemoryBound(to: UInt64.self)) }, bits)
      if effect.makesTrue { condition.enablers.insert(number) }
    }
    known[term] = relation.conditions.count
    relation.conditions.append(condition)
    return relation.conditions.count - 1
  }

  private func table(of term: Term, _ bits: PartBits) -> StepRelation.Condition? {
    var runs: [StepRelation.Condition.Bits] = []
    var choices: [(part: Int, images: [StateParts.Image])] = []
    var width = 0
    var count = 1
    for (part, bits) in bits.bits.enumerated() where bits != 0 {
      guard let images = probe.images(of: part, bits) else { return nil }
      choices.append((part, images))
      count *= images.count
      let bytes = finder.parts.parts[part].bytes
      for (index, offset) in bytes.enumerated() {
        let varying = images.reduce(UInt8(0)) { $0 | $1.bytes[index] ^ images[0].bytes[index] }
        for bit in 0..<8 where varying >> UInt8(bit) & 1 == 1 {
          width += 1
          let word = offset / 8
          let first = offset % 8 * 8 + bit
          if let last = runs.last, last.word == word, last.first + last.count == first {
            runs[runs.count - 1].count += 1
          } else {
            runs.append(StepRelation.Condition.Bits(word: word, first: first, count: 1))
          }
        }
      }
      if width > 12 || count > 1 << 14 { return nil }
    }

    // Table entries that are not set below belong to values that never occur.
    var condition = StepRelation.Condition(
      bits: runs, values: Array(repeating: true, count: 1 << width), enablers: stepSet)
    var evaluation = Evaluation(of: [term], formulas.terms)
    var assignment = [UInt64](repeating: 0, count: formulas.terms.variables.count)
    var state = [UInt64](repeating: 0, count: system.layout.words)

    for number in 0..<count {
      var rest = number
      for (part, images) in choices {
        let content = finder.parts.parts[part]
        let image = images[rest % images.count]
        rest /= images.count
        for (variable, value) in zip(content.variables, image.values) { assignment[variable] = value }
        for (offset, byte) in zip(content.bytes, image.bytes) {
          state[offset / 8] &= ~(0xFF << UInt64(offset % 8 * 8))
          state[offset / 8] |= UInt64(byte) << UInt64(offset % 8 * 8)
        }
      }
      evaluation.run(assignment)
      condition.values[condition.index(in: state)] = evaluation[term] == 1
    }
    return condition
  }

  // MARK: Properties

  private func bits(of part: TranslatedSystem.Part) -> PartBits {
    translation.predicate(part).map { finder.bits(of: [$0.term]) } ?? PartBits(finder.parts, all: true)
  }

  /// Prevents reordering of the steps that affect whether a predicate has an evaluation error, so that a reduced search
  /// still finds the error.
  private mutating func keepFailures(of part: TranslatedSystem.Part) {
    var bits = PartBits(finder.parts, all: true)
    if let predicate = translation.predicate(part) {
      let fails = formulas.terms.any(predicate.failures.map(\.condition))
      if formulas.solver.check(formulas.terms.and(formulas.state.isOrdered, fails)).isImpossible { return }
      bits = finder.bits(of: [fails])
    }
    var writers = stepSet
    for (number, step) in steps.enumerated() where step.writes.intersects(bits) { writers.insert(number) }
    for step in steps.indices where writers.contains(step) { relation.conflicts[step].formUnion(writers) }
  }

  /// Adds dependencies for the state constraint. A step that violates the constraint ends its run, and so disables all
  /// other steps.
  private mutating func addConstraint() {
    let holds = system.isWithinConstraint
    let bits = bits(of: .constraint)
    keepFailures(of: .constraint)
    for (number, step) in steps.enumerated() where step.writes.intersects(bits) {
      guard effect(number, on: holds, bits, predicate: system.properties.count).makesFalse else { continue }
      relation.conflicts[number] = StepRelation.Steps(of: steps.count, all: true)
      for other in steps.indices { relation.conflicts[other].insert(number) }
    }
  }

  private mutating func add(_ property: PropertyTable, _ number: Int) {
    switch property.predicate {
    case .always(let holds): add(holds, number, isSought: false)
    case .sometimes(let holds):
      add(holds, number, isSought: true)
      keepFailures(of: .property(number))
    case .step(let holds): add(holds)
    // These properties are either not checked in a reduced search, or checked on a separate graph.
    case .possible, .temporal: break
    }
  }

  /// Adds the conflicts for a state property. If the search explores a step that can make the property true again, it
  /// must also explore every step that can violate the property.
  ///
  /// - Parameter isSought: Whether the search looks for a state that satisfies the predicate, rather than one that
  ///   violates it.
  private mutating func add(_ holds: @escaping (UnsafeRawPointer) -> Bool, _ predicate: Int, isSought: Bool) {
    let bits = bits(of: .property(predicate))
    var breaking = stepSet
    var repairing = [Int]()
    for (number, step) in steps.enumerated() where step.writes.intersects(bits) {
      let effect = effect(number, on: holds, bits, predicate: predicate)
      if isSought ? effect.makesTrue : effect.makesFalse { breaking.insert(number) }
      if isSought ? effect.makesFalse : effect.makesTrue { repairing.append(number) }
    }
    for step in repairing { relation.conflicts[step].formUnion(breaking) }
  }

  /// Keeps the order between steps that can violate a step property and steps that change what the property reads.
  private mutating func add(_ holds: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool) {
    let next = formulas.newState(named: "next")
    var bits = PartBits(finder.parts, all: true)
    if let term = try? formulas.holds(holds, from: formulas.state.bytes, to: next.bytes) {
      bits = finder.bits(of: [term]).union(finder.bits(of: [term], first: next.variables.lowerBound))
    }
    observe(bits)

    var violating = stepSet
    var changing = stepSet
    for (number, step) in steps.enumerated() {
      if step.writes.intersects(bits) { changing.insert(number) }
      let isViolating = step.isGroup ? nil : probe.violates(self.step(number), holds, step.reads.union(bits))
      if isViolating ?? true { violating.insert(number) }
    }

    for step in steps.indices {
      if violating.contains(step) { relation.conflicts[step].formUnion(changing) }
      if changing.contains(step) { relation.conflicts[step].formUnion(violating) }
    }
  }
}
