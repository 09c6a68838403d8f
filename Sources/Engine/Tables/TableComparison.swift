internal import CDistCheckEngine
import DistCheckKernel
import DistCheckSymmetry

/// Tests the facts that the transition cache relies on, by comparing single states with the compiled code. Each thread
/// has its own comparison.
package final class TableComparison {
  /// An assumption of the transition cache. Reports use the raw value to name an assumption that has failed.
  package enum Fact: String {
    /// The counts of a split list describe that list completely.
    case splitLists = "the elements of a set"
    /// Permuting a state is the same as permuting each of its parts, and all symmetric states have the same
    /// representative.
    case images = "the symmetric permutations of a state"
    /// An instance behaves the same in all states that agree on the dimensions of its row. Counters are renumbered part
    /// by part.
    case steps = "the steps enabled in a state"
    /// The cached counts equal the number of steps that each action has in the state.
    case counts = "the number of enabled instances"
    /// A projection's key and a class together identify one change, and the tallies of a state contain the classes of
    /// all its steps.
    case classes = "how a step affects the fields that a property reads"
    /// A property has the same value in all states with the same key for its projection (the bytes that it reads).
    case answers = "the value of a property"
  }

  package enum Result: Equatable {
    case agrees
    case contradicts(Fact)
    /// The comparison was skipped, because the cache cannot list the state's outcomes at present.
    case postponed
  }

  private struct Step {
    var choice: Path.Choice
    var target: [UInt64]
    var kind: Int
    /// Whether another block has already stored the target and reported its findings.
    var isStored: Bool = false
  }

  private unowned let worker: TableWorker
  private let code: TracedSystem
  private let scan: SuccessorScan
  private let packer: StatePacker
  private let group: SmallGroup?

  // These are copies, because every use of `worker` counts a reference.
  private let descent: UnsafeMutablePointer<ce_descent>
  private unowned(unsafe) let numbers: PartNumbers
  private var packing: Packing { worker.packing }

  init(_ worker: TableWorker) {
    self.worker = worker
    descent = worker.descent
    numbers = worker.numbers
    code = worker.tables.code
    scan = SuccessorScan(code.system)
    packer = StatePacker(worker.packing, worker.symmetry)
    group = worker.symmetry.map(SmallGroup.init)
  }

  deinit {
    scan.deallocate()
    packer.deallocate()
  }

  func result(at source: Int) -> Result {
    var tallies = [ce_tally](repeating: ce_tally(), count: descent.pointee.tables.pointee.tallyCount)
    guard ce_sum_tallies(descent, source, &tallies), let listed = worker.listOutcomes(of: source) else {
      return .postponed
    }
    let result = unlessFailing { [self] in
      falseFact(at: source, Array(listed), tallies).map(Result.contradicts) ?? .agrees
    }
    // Another worker may have invalidated the transition cache in the meantime.
    return worker.isReliable ? result ?? .contradicts(.steps) : .postponed
  }

  private func falseFact(at source: Int, _ listed: [ce_listed], _ tallies: [ce_tally]) -> Fact? {
    let state = state(descent.pointee.sources[source])
    var steps = steps(from: state)
    guard counted(state) == state, steps.allSatisfy({ survivesSplitting($0.target) }) else { return .splitLists }
    guard hasTrueImages(descent.pointee.sources[source], state) else { return .images }
    guard match(steps, listed), match(&steps, withSuccessorsOf: source) else { return .steps }
    guard areCounted(steps, in: tallies) else { return .counts }
    guard areClassified(steps, from: state, in: tallies) else { return .classes }
    return steps.allSatisfy { isUneventful($0, from: state) } ? nil : .answers
  }

  /// The words of a numbered state, with the counts of its split lists.
  private func state(_ numbered: ce_numbers) -> [UInt64] {
    var state = [UInt64](repeating: 0, count: numbers.words)
    worker.write(numbered, to: &state)
    return state
  }

  private func packed(_ state: [UInt64]) -> [UInt64] { packing.pack(Array(state.prefix(packing.stateWords))) }

  private func steps(from state: [UInt64]) -> [Step] {
    let before = packed(state)
    var steps: [Step] = []
    scan.forEachSuccessor(of: state) { choice, successor in
      let target = Array(UnsafeBufferPointer(start: successor, count: packing.stateWords))
      let isInside = evaluating { code.system.isWithinConstraint(successor) }
      let kind = !isInside ? CE_OUTSIDE : packed(target) == before ? CE_UNCHANGED : CE_STEP
      steps.append(Step(choice: choice, target: target, kind: Int(kind)))
      return true
    }
    return steps
  }

  // MARK: Split lists and symmetry

  /// Recomputes the element counts of a state. Returns nil if the state has an element that the tables have never seen.
  private func counted(_ given: [UInt64]) -> [UInt64]? {
    var state = Array(given.prefix(packing.stateWords) + repeatElement(0, count: numbers.words - packing.stateWords))
    var areKnown = true
    for list in worker.tables.partition.splitLists { list.count(in: &state) { _ in areKnown = false } }
    return areKnown ? state : nil
  }

  private func survivesSplitting(_ state: [UInt64]) -> Bool {
    guard numbers.words > packing.stateWords else { return true }
    guard var composed = counted(state) else { return false }
    numbers.composeLists(in: &composed)
    return packed(composed) == packed(state)
  }

  private func hasTrueImages(_ numbered: ce_numbers, _ state: [UInt64]) -> Bool {
    guard let group else { return true }
    var expected = state
    return (0..<group.count).allSatisfy { permutation in
      group.permute(state, by: permutation, into: &expected)
      var image = ce_numbers()
      for part in UnsafeBufferPointer(start: numbers.parts, count: numbers.partCount) {
        image.formUnion(part.images[Int(ce_extract_number(numbered, part.bits)) * numbers.imageCount + permutation + 1])
      }
      guard packed(self.state(image)) == packed(expected) else { return false }
      ce_least_images(descent.pointee.tables, &image, 1)
      return image.low == numbered.low && image.high == numbered.high
    }
  }

  // MARK: Steps

  /// Compares the compiled code's steps with the outcomes that the cache lists for the liveness check.
  private func match(_ steps: [Step], _ listed: [ce_listed]) -> Bool {
    let outcomes = listed.map { (listed: $0, instance: descent.pointee.outcome(at: $0.outcome)) }
      .sorted { ($0.instance.action, $0.instance.ordinal) < ($1.instance.action, $1.instance.ordinal) }
    return steps.elementsEqual(outcomes) { step, outcome in
      step.choice == Path.Choice(action: Int(outcome.instance.action), ordinal: Int(outcome.instance.ordinal))
        && step.kind == outcome.listed.kind
        && (step.kind != CE_STEP || packed(state(outcome.listed.successor)) == packed(step.target))
    }
  }

  /// Compares the compiled code's steps with the successors that the cache has returned to the search.
  private func match(_ steps: inout [Step], withSuccessorsOf source: Int) -> Bool {
    var found = (0..<descent.pointee.stepCount).filter { descent.pointee.source(ofStep: $0) == source }.map { step in
      var packed = [UInt64](repeating: 0, count: packing.width)
      worker.restore(descent.pointee.successors[step], into: &packed)
      return (action: descent.pointee.action(ofStep: step), packed: packed, isStored: descent.pointee.labels[step] != 0)
    }
    for (index, step) in steps.enumerated() where step.kind == CE_STEP {
      let packed = packer.pack(step.target)
      guard let same = found.firstIndex(where: { $0.action == step.choice.action && $0.packed == packed }) else {
        return false
      }
      steps[index].isStored = found.remove(at: same).isStored
    }
    return found.isEmpty
  }

  private func areCounted(_ steps: [Step], in tallies: [ce_tally]) -> Bool {
    var counts = tallies.flatMap { withUnsafeBytes(of: $0.counts) { Array($0.bindMemory(to: UInt16.self)) } }
    for step in steps { counts[step.choice.action] &-= 1 }
    return counts.allSatisfy { $0 == 0 }
  }

  // MARK: Properties

  /// The target of a step in the form that the cache uses: with the element counts of split lists, and before counters
  /// are renumbered.
  private func unnumberedTarget(of step: Step, from state: [UInt64]) -> [UInt64]? {
    guard code.system.renumber != nil, let expand = code.system.actions[step.choice.action].unnumbered else {
      return counted(step.target)
    }
    var buffer = SuccessorBuffer(next: scan.successors, room: 1, stride: 8 * state.count, ordinals: scan.ordinals)
    _ = evaluating { expand(state, &buffer, step.choice.ordinal, step.choice.ordinal + 1) }
    worker.filler.pointee.packing.clearUnusedPayloads(scan.successors)
    return counted(Array(UnsafeBufferPointer(start: scan.successors, count: packing.stateWords)))
  }

  private func areClassified(_ steps: [Step], from state: [UInt64], in tallies: [ce_tally]) -> Bool {
    let classes = tallies.flatMap { withUnsafeBytes(of: $0.classes) { Array($0.bindMemory(to: UInt64.self)) } }
    let targets = steps.compactMap { unnumberedTarget(of: $0, from: state) }
    return descent.pointee.tables.pointee.askedPredicates.bits.allSatisfy { projection in
      let before = numbers.key(of: projection, in: state)
      let shift = projection >= code.firstStepProperty ? Int(CE_STEP_PROJECTION_BITS) : 0
      let real = targets.map { numbers.key(of: projection, in: $0) ^ before }.filter { $0 != 0 }
      let tallied = worker.tables.classes.changes(in: classes[projection], of: projection) {
        numbers.key(of: projection, $0, in: state)
      }
      return tallied.map { $0 == Set(real.map { ce_question.change($0 << shift, of: projection) }) } ?? true
    }
  }

  private func isUneventful(_ step: Step, from state: [UInt64]) -> Bool {
    (descent.pointee.tables.pointee.askedPredicates | worker.tables.directPredicates).bits.allSatisfy { number in
      if number < code.firstStepProperty && (step.isStored || step.kind == CE_UNCHANGED) { return true }
      guard let property = code.predicates[number].property,
        !worker.findings.contains(where: { $0.property == property })
      else { return true }
      switch code.system.properties[property].predicate {
      case .always(let holds): return evaluating { holds(step.target) }
      case .sometimes(let holds): return !evaluating { holds(step.target) }
      case .step(let holds): return evaluating { holds(state, step.target) }
      case .possible, .temporal: return true
      }
    }
  }
}
