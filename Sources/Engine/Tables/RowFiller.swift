internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Runs the specification whenever a lookup (a *descent* of the decision tree) misses in the transition cache. Each
/// thread has its own filler.
///
/// A row is a node of the tree. It is identified by an edge and by a value of that edge's *dimension* (a part of the
/// state, or a projection of it). The path from the root to the row fixes the values of some dimensions. To fill the
/// row, the filler runs the action instances that the edge lists. An instance that touches only these dimensions
/// behaves the same in all states with these values, so it either becomes an outcome of the row or is known to be
/// disabled. Every other instance is passed to a new edge. The choice of that edge affects only the number of rows.
struct RowFiller {
  private enum Task {
    case fill(tag: RowTag)
    case evaluate(predicate: Int, outcome: UInt32)
    case mayStop
    case evaluateDirectly(step: Int)
    /// Evaluates the uncached properties for all outcomes that the cache lookup has listed.
    case evaluateListed
  }

  var tracer: Tracer
  private(set) var hasFailed = false
  private(set) var filledRows = 0
  /// The successors from the last cache lookup that violate an invariant or reach a goal.
  private(set) var findings: [(property: Int, state: [UInt64])] = []
  /// For each predicate, how often its answer was not cached.
  let evaluations = UnsafeMutableBufferPointer<Int>.copy(of: Array(repeating: 0, count: Int(CE_MOST_DIMENSIONS)))
  /// How often each action was traced since the rows were cleared.
  let traceCounts: UnsafeMutablePointer<Int>

  private unowned(unsafe) let tables: TransitionTables
  private unowned(unsafe) let numbers: PartNumbers
  private unowned(unsafe) let sample: StepSample
  private let descent: UnsafeMutablePointer<ce_descent>
  /// A packing with room for counters that are not renumbered.
  let packing: Packing
  private let renumber: ((UnsafeMutableRawPointer) -> Void)?
  private let mayStop: Closure
  private let significantBits: UnsafeMutableBufferPointer<UInt64>
  private let dimensionsOfByte: UnsafeMutableBufferPointer<UInt64>
  private let atoms: UnsafeMutableBufferPointer<Partition.Atom>
  /// For each part, the set of parts that belong to the same kind of identities.
  private let siblings: UnsafeMutableBufferPointer<UInt64>
  private let partCount: Int
  private let memory: ScratchMemory = ScratchMemory()
  /// The most recently restored state, and the numbers of its parts.
  private let state: UnsafeMutablePointer<UInt64>
  private let stateNumbers: UnsafeMutablePointer<UInt64>
  private var row = RowBuilder()
  private var generation = 0
  private var isExploring = true
  private var task = Task.mayStop
  private var source = 0
  private var result: UInt64 = 0

  init(_ tables: TransitionTables, _ tracer: Tracer, _ descent: UnsafeMutablePointer<ce_descent>) {
    self.tables = tables
    numbers = tables.numbers
    sample = tables.code.sample
    self.tracer = tracer
    self.descent = descent
    let system = tables.code.system
    renumber = system.renumber
    mayStop = Closure(of: system.mayStop)
    packing = renumber == nil ? system.packing : Packing(CounterSets.widened(system.layout))
    significantBits = memory.copy(of: tables.partition.significantBits)
    atoms = memory.copy(of: tables.partition.atoms)
    dimensionsOfByte = tables.dimensionsOfByte
    partCount = numbers.partCount
    let kinds = tables.partition.owners.map(\.kind)
    siblings = memory.copy(
      of: kinds.map { kind in kinds.indices.reduce(0) { $0 | (kind != nil && kinds[$1] == kind ? 1 << $1 : 0) } })
    traceCounts = memory.zeros(system.actions.count)
    state = memory.zeros(tracer.words)
    stateNumbers = memory.allocate(partCount)
    stateNumbers.initialize(repeating: .max, count: partCount)
  }

  func deallocate() {
    tracer.deallocate()
    row.deallocate()
    evaluations.deallocate()
    memory.deallocate()
  }

  // MARK: Callbacks from the cache lookup

  static func connect(_ filler: UnsafeMutablePointer<RowFiller>, to descent: UnsafeMutablePointer<ce_descent>) {
    descent.pointee.context = UnsafeMutableRawPointer(filler)
    descent.pointee.fill = { RowFiller.perform(.fill(tag: RowTag(word: $2)), $0, $1) }
    descent.pointee.evaluate = { ce_answer(UInt32(RowFiller.perform(.evaluate(predicate: $3, outcome: $2), $0, $1))) }
    descent.pointee.renumber = { $0!.assumingMemoryBound(to: RowFiller.self).pointee.renumber(&$1!.pointee) }
    descent.pointee.mayStop = { RowFiller.perform(.mayStop, $0, $1) != 0 }
  }

  /// Evaluates the properties whose results are not cached, because they have no projection. The successors must
  /// already have depth labels. Returns false if the compiled code has to explore the block.
  static func evaluateDirectly(_ filler: UnsafeMutablePointer<RowFiller>) -> Bool {
    let descent = filler.pointee.descent
    let tables = filler.pointee.tables
    let steps = tables.directPredicates & .max << tables.code.firstStepProperty
    for step in 0..<descent.pointee.stepCount
    where tables.directPredicates != steps && descent.pointee.labels[step] == 0 {
      guard perform(.evaluateDirectly(step: step), filler, 0) != 0 else { return false }
    }
    guard steps != 0 || descent.pointee.outsideCount > 0 else { return true }
    return (0..<descent.pointee.sourceCount).allSatisfy {
      ce_list_outcomes(descent, $0) && perform(.evaluateListed, filler, $0) != 0
    }
  }

  /// - Parameter isExploring: Whether the caller can run the cache's maintenance afterwards.
  mutating func beginDescent(isExploring: Bool) {
    self.isExploring = isExploring
    descent.pointee.needsChange = false
    hasFailed = false
    findings = []
    guard generation != tables.generation else { return }
    generation = tables.generation
    tracer.forgetTaints()
    row.forgetMemory()
  }

  private static func perform(_ task: Task, _ context: UnsafeMutableRawPointer?, _ source: Int) -> UInt64 {
    let filler = context!.assumingMemoryBound(to: RowFiller.self)
    filler.pointee.task = task
    filler.pointee.source = source
    let isDone = filler.pointee.tracer.withStates(filler) { context, trace in
      let filler = context!.assumingMemoryBound(to: RowFiller.self)
      filler.pointee.tracer.begin(trace!)
      filler.pointee.result = Unmanaged.passUnretained(filler.pointee.tables)._withUnsafeGuaranteedRef {
        filler.pointee.performTask($0)
      }
    }

    if isDone { return filler.pointee.result }
    var element: UInt64 = 0
    if ce_trace_is_incomplete(), let list = ce_unlisted_element(&element) {
      filler.pointee.numbers.note(unknown: element, of: list.pointee)
    } else if ce_trace_is_in_scan() {
      // Abandon this cache. Its replacement will not split lists, so it may be able to trace this code.
      filler.pointee.tables.giveUp()
    } else if ce_trace_is_incomplete() {
      filler.pointee.requestChange(.untraced(function: filler.pointee.tracer.running))
    } else {
      filler.pointee.hasFailed = true
    }
    return 0
  }

  private func restore(_ numbered: ce_numbers, _ numbers: PartNumbers) {
    var isChanged = partCount == 0
    for part in 0..<partCount {
      let number = ce_extract_number(numbered, numbers.parts[part].bits)
      guard stateNumbers[part] != number else { continue }
      stateNumbers[part] = number
      isChanged = true
      numbers.write(Int(truncatingIfNeeded: number), of: part, to: state)
    }
    if isChanged { numbers.composeLists(in: state) }
  }

  private mutating func performTask(_ tables: TransitionTables) -> UInt64 {
    if case .evaluateDirectly(let step) = task {
      assert(step >= 0 && step < descent.pointee.stepCount)
      restore(descent.pointee.successors[step], tables.numbers)
    } else {
      assert(source >= 0 && source < Int(CE_DESCENT_SOURCES))
      restore(descent.pointee.sources[source], tables.numbers)
    }
    tracer.load(state)
    switch task {
    case .fill(let tag): return fill(tag, tables)?.word ?? 0
    case .evaluate(let predicate, let outcome): return UInt64(evaluate(predicate, after: outcome).rawValue)
    case .evaluateDirectly: return evaluate(directly: tables.directPredicates, areOfSteps: false) ? 1 : 0
    case .evaluateListed: return evaluateListed() ? 1 : 0
    case .mayStop: return evaluating { mayStop.call(UnsafeRawPointer(state).word) } & 1
    }
  }

  private func renumber(_ numbered: inout ce_numbers) -> Bool {
    restore(numbered, numbers)
    renumber?(state)
    stateNumbers.update(repeating: .max, count: partCount)
    guard let result = numbers.numbers(of: state) else { return false }
    numbered = result
    return true
  }

  /// Recomputes the successor of an outcome. Returns false if the specification turns out to be nondeterministic.
  private mutating func take(_ offset: UInt32) -> Bool {
    let outcome = descent.pointee.outcome(at: offset)
    let action = Int(outcome.action)
    let ordinal = Int(outcome.ordinal)
    guard tracer.run(action, from: ordinal, to: ordinal &+ 1, isTraced: false).ordinal != nil else { return false }
    packing.clearUnusedPayloads(tracer.successor)
    return true
  }

  // MARK: Predicates

  private mutating func evaluate(_ predicate: Int, after outcome: UInt32) -> ce_answer {
    guard outcome == 0 || take(outcome) else { return CE_NO_ANSWER }
    evaluations[predicate] &+= 1
    let isStep = predicate >= tables.code.firstStepProperty
    if !isStep { renumber?(tracer.successor) }
    tracer.know(1 << (partCount &+ predicate))
    var (holds, touched) = tracer.evaluate(predicate, isStep: isStep)

    guard touched != nil else {
      if holds == tables.code.predicates[predicate].isUsuallyTrue { return CE_YES }
      return predicate == 0 || outcome != 0 && noteFinding(predicate) ? CE_NO : CE_NO_ANSWER
    }

    guard isExploring else { return CE_NO_ANSWER }
    var wanted = Set<Int>()
    while let atom = touched, !wanted.contains(atom) {
      wanted.formUnion(tables.partition.atoms(ofField: atoms[atom].field))
      if atoms[atom].part < 0 { break }
      tracer.ignoreAtoms(where: wanted.contains)
      (holds, touched) = tracer.evaluate(predicate, isStep: isStep)
    }

    // Give up if the projection already has these fields, because the same request would be repeated forever.
    if wanted.isSubset(of: tables.projections[predicate]) { tables.giveUp() }
    requestChange(.predicate(predicate, reads: wanted))
    // Return a provisional answer, so that the lookup continues and collects all requested changes to the cache in one
    // pass. The answer is discarded when those changes are applied.
    return holds || predicate > 0 ? CE_YES : CE_NO
  }

  /// Records that the successor violates an invariant or reaches a goal. Returns false for a step property, because
  /// that violation must identify the action instance relative to the canonical form of the source state.
  private mutating func noteFinding(_ predicate: Int) -> Bool {
    guard predicate < tables.code.firstStepProperty, let property = tables.code.predicates[predicate].property else {
      return false
    }
    findings.append((property, Array(UnsafeBufferPointer(start: tracer.successor, count: packing.stateWords))))
    return true
  }

  private mutating func evaluateListed() -> Bool {
    let all = tables.directPredicates
    let hasSteps = all >> tables.code.firstStepProperty != 0
    for listed in UnsafeBufferPointer(start: descent.pointee.listed, count: descent.pointee.listedCount)
    where hasSteps || listed.kind == CE_OUTSIDE {
      guard take(listed.outcome), evaluate(directly: all, areOfSteps: true) else { return false }
      guard listed.kind == CE_OUTSIDE else { continue }
      renumber?(tracer.successor)
      guard evaluate(directly: all, areOfSteps: false) else { return false }
    }
    return true
  }

  private mutating func evaluate(directly predicates: UInt64, areOfSteps: Bool) -> Bool {
    let steps = UInt64.max << tables.code.firstStepProperty
    return (predicates & (areOfSteps ? steps : ~steps)).bits.allSatisfy { predicate in
      let holds = tracer.evaluate(predicate, isStep: areOfSteps, isTraced: false).holds
      return holds == tables.code.predicates[predicate].isUsuallyTrue || noteFinding(predicate)
    }
  }

  private mutating func requestChange(_ changeRequest: TransitionTables.ChangeRequest) {
    descent.pointee.needsChange = true
    tables.add(changeRequest)
  }

  // MARK: Rows

  private mutating func fill(_ tag: RowTag, _ tables: TransitionTables) -> Row? {
    let list = tables.shared.pointee.instances(ofEdge: tag.edge)
    row.begin(known: list.known)
    let isDirect = tag.edge == CE_DIRECT_EDGE
    for instances in list {
      guard isDirect ? runDirectly(instances.action, tables) : run(instances, list.known, tables) else { return nil }
    }

    guard !row.isUnfit else {
      tables.giveUp()
      return nil
    }
    if isDirect { return row.writeDirect(to: tables, used: &descent.pointee.directWords) }
    guard let written = row.write(to: tables) else { return nil }
    filledRows += 1
    if tables.admitsRow() { row.publish(ce_slot(tag: tag.word, row: written.word), in: tables) }
    return written
  }

  private mutating func runDirectly(_ action: Int, _ tables: TransitionTables) -> Bool {
    var first = 0
    while first >= 0 && !row.isUnfit {
      let run = tracer.run(action, from: first, to: .max, isTraced: false)
      if let ordinal = run.ordinal {
        guard tables.numbers.countElements(in: tracer.successor) else { return false }
        guard addOutcome(action, ordinal, changedDimensions, tables) else { return false }
      }
      first = run.next
    }
    return true
  }

  /// Runs action instances. Those that depend only on the `known` dimensions become outcomes of the row, and the others
  /// are deferred to child rows.
  private mutating func run(_ instances: Instances, _ known: UInt64, _ tables: TransitionTables) -> Bool {
    assert(instances.action < tables.code.actions.count)
    let action = instances.action
    let limit = instances.isOpen ? Int.max : instances.first &+ 1
    var first = instances.first
    while first >= 0 {
      tracer.know(known)
      traceCounts[action] &+= 1
      let run = tracer.run(action, from: first, to: limit)
      guard run.ordinal == nil || tables.numbers.countElements(in: tracer.successor) else { return false }

      if let atom = run.unknownAtom {
        if instances.isOpen { return split(action, from: first, known) }
        row.add(instances, toEdge: dimension(for: atom, of: instances, run, known))
        return true
      }
      if let ordinal = run.ordinal {
        // The row must know the whole value of every part that the step changes, even if a known projection includes
        // the written bytes.
        let changed = changedDimensions
        let unknownParts = changed & ~known & (1 << partCount &- 1)
        if unknownParts != 0 {
          row.add(Instances(action: action, first: ordinal), toEdge: unknownParts.trailingZeroBitCount)
        } else if !addOutcome(action, ordinal, changed, tables) {
          return false
        }
      }
      first = run.next
    }
    return true
  }

  /// Handles the instances of an action one by one, if the known dimensions determine how many there are.
  private mutating func split(_ action: Int, from first: Int, _ known: UInt64) -> Bool {
    let count = max(first, tracer.instanceCount(of: action))
    let beyond = tracer.run(action, from: count, to: .max)
    if let atom = beyond.unknownAtom {
      let all = Instances(action: action, first: first, isOpen: true)
      row.add(all, toEdge: dimension(for: atom, of: Instances(action: action, first: count), beyond, known))
      return true
    }
    guard beyond.ordinal == nil, count - first < RowBuilder.capacity else {
      tables.giveUp()
      return false
    }
    return (first..<count).allSatisfy { run(Instances(action: action, first: $0), known, tables) }
  }

  /// Chooses the dimension on which the decision tree branches next for an action instance. This is usually the part of
  /// the state that the instance accessed. But an instance that reads one field of several identities gets a projection
  /// of that field, because the same combination of whole parts seldom recurs.
  private mutating func dimension(for atom: Int, of instance: Instances, _ run: Tracer.Run, _ known: UInt64) -> Int {
    let part = atoms[atom].part
    let field = atoms[atom].field
    guard part >= 0 else {
      // The instance accesses a whole split list rather than single elements, so this row cannot be cached.
      row.discard()
      return 0
    }

    if siblings[part] == 0 || run.ordinal != nil && changedDimensions >> part & 1 == 1 { return part }
    let isElement = atoms[atom].element != nil
    if !isElement && siblings[part] & known & ~tables.constantParts == 0 {
      // A second trace shows whether the instance reads this field of other identities. That is worth its cost only at
      // the root of the decision tree.
      guard known == tables.constantParts else { return part }
      tracer.ignoreAtoms { [atoms] in atoms[$0].part >= 0 && (atoms[$0].field != field || atoms[$0].part == part) }
      guard tracer.run(instance.action, from: instance.first, to: instance.first + 1).unknownAtom != nil else {
        return part
      }
    }

    let projections = tables.projections
    let projection = projections[tables.code.predicates.count...].firstIndex { $0.contains(atom) }
    let asked = isElement ? tracer.askedAtoms.filter { atoms[$0].field == field } : []
    if let projection, projections[projection].isSuperset(of: asked) { return partCount + projection }
    let hasRoom = projection != nil || projections.count < numbers.projectionCount
    if isExploring && hasRoom && (!isElement || projection != nil || asked.contains { atoms[$0].part != part }) {
      requestChange(.instancesRead(isElement ? Set(asked) : tables.partition.atoms(ofField: field)))
    }
    return part
  }

  private var changedDimensions: UInt64 {
    var changed: UInt64 = 0
    let source = tracer.source
    let successor = tracer.successor
    for word in 0..<tracer.words {
      var difference = (source[word] ^ successor[word]) & significantBits[word]
      while difference != 0 {
        let byte = difference.trailingZeroBitCount >> 3
        changed |= dimensionsOfByte[8 &* word &+ byte]
        difference &= ~(255 &<< UInt64(8 &* byte))
      }
    }
    return changed
  }

  /// Adds an instance's outcome to the row. Unless `numbersAll` is set, a successor outside the constraint is not
  /// numbered. Numbering those successors would spend most numbers on values that occur in no stored state.
  private mutating func addOutcome(_ action: Int, _ ordinal: Int, _ changed: UInt64, _ tables: TransitionTables) -> Bool
  {
    packing.clearUnusedPayloads(tracer.successor)
    let numbers = tables.numbers
    let questions = row.questions
    let asked = changed &>> partCount.word & (descent.pointee.tables.pointee.askedPredicates | 1)
    for projection in asked.bits { questions[projection] = ce_question() }

    let isNumbered = changed == 0 || tables.numbersAll || tracer.evaluate(0, isStep: false, isTraced: false).holds
    var change = ce_numbers()
    for part in (changed & (1 &<< partCount.word &- 1)).bits {
      let before = numbers.keys(of: Int(stateNumbers[part]), of: part)
      var after: UnsafePointer<UInt64>?
      if isNumbered {
        guard let number = numbers.number(of: part, in: tracer.successor) else { return false }
        change.formUnion(ce_deposit_number(number.word ^ stateNumbers[part], numbers.parts[part].bits))
        after = numbers.keys(of: number, of: part)
      }
      for projection in asked.bits {
        if questions[projection].change == 0 {
          questions[projection].owner = ce_question.owner(part, key: before[projection])
        }
        questions[projection].change ^=
          before[projection] ^ (after?[projection] ?? numbers.key(of: projection, part, in: tracer.successor))
      }
    }

    let reservoir = sample.reservoir(ofAction: action, ordinal: ordinal, in: state)
    // A row lists no step for an outcome that stays in its state, or leaves the constraint.
    if changed == 0 || !isNumbered, sample.threshold(of: reservoir) != 0 { descent.pointee.noteRareStep(of: source) }
    row.add(
      action, ordinal, reservoir: reservoir, change: isNumbered ? change : nil, projections: asked,
      firstStepProperty: tables.code.firstStepProperty
    )
    return true
  }
}
