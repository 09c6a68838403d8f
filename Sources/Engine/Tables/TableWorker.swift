package import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry
import DistCheckSystem

/// One thread's access to the `TransitionTables`: it numbers states, and finds the successors of numbered states.
package final class TableWorker {
  package enum Outcome {
    /// `descent` holds the successors of the source states. After `checkDirectly`, `findings` holds everything to
    /// report.
    case done
    /// The source states must be tried again after the tables have been maintained.
    case needsMaintenance
    /// The cache cannot handle these source states, so the compiled specification has to explore them.
    case needsCode
  }

  /// The source states, and the successors that were found for them.
  package let descent = UnsafeMutablePointer<ce_descent>.allocateLines(capacity: 1)

  unowned(unsafe) let tables: TransitionTables
  unowned(unsafe) let numbers: PartNumbers
  let packing: Packing
  /// The filler is stored behind a pointer, because an evaluation error jumps out of its methods.
  let filler: UnsafeMutablePointer<RowFiller>
  private let lists: PagedMemory
  let symmetry: Symmetry?
  private lazy var comparison: TableComparison = TableComparison(self)
  private let canonicalizer: Canonicalizer?
  private let scratch: UnsafeMutablePointer<UInt64>
  /// The number of evaluations that each invariant (`states`) and each step property (`steps`) would have needed
  /// without the memo. The counts are reset when the memo is emptied.
  private(set) var occasions = (states: 0, steps: 0)
  /// The number of source states explored since the rows were cleared.
  private(set) var sourceCount: Int = 0
  private let constraintAnswers: Range<Int> = 0..<Int(CE_SHORT_CONSTRAINT_KEYS)

  private static let leastMemoBits = 8

  init?(_ tables: TransitionTables) {
    let items = Int(CE_DESCENT_ITEMS) + 2 * Int(CE_MOST_OUTCOMES)
    guard let lists = PagedMemory(byteCount: 128 * items, sparse: true, largePages: false) else { return nil }
    guard let tracer = Tracer(tables) else {
      lists.release()
      return nil
    }

    let system = tables.code.system
    self.tables = tables
    numbers = tables.numbers
    packing = system.packing
    self.lists = lists
    symmetry = system.symmetry
    canonicalizer = symmetry.map { Canonicalizer($0) }
    scratch = .filled(with: 0, count: tracer.words)
    filler = .filled(with: RowFiller(tables, tracer, descent))

    var next = lists.base
    func list<Element>(_ count: Int) -> UnsafeMutablePointer<Element> {
      // Pad the lists, so that they start in different sets of the processor's cache.
      defer { next += (count * MemoryLayout<Element>.stride + 383) & -64 }
      return next.bindMemory(to: Element.self, capacity: count)
    }

    let tallyCount = tables.shared.pointee.tallyCount
    let actions = tallyCount * Int(CE_TALLIED_ACTIONS)
    let recordWords = tallyCount * ce_tally.words + Int(CE_MOST_DIMENSIONS)
    var made = ce_descent()
    made.constraintAnswers = list(constraintAnswers.count)
    made.tables = UnsafePointer(tables.shared)
    made.thresholds = UnsafePointer(tables.code.sample.thresholds)
    made.cacheHits = tables.code.sample.cacheHits
    made.shortBits = 1 << tables.directBits - 1
    made.sources = list(Int(CE_DESCENT_SOURCES))
    made.records = list((Int(CE_DESCENT_BATCH) + 1) * recordWords)
    made.progress = list(actions)
    made.enabled = list(actions)
    made.taken = list(actions)
    made.deeper = list(actions)
    made.edges = list(items)
    made.stepItems = list(items)
    made.scratch = list(items)
    made.listed = list(items)
    made.successors = list(items)
    made.steps = list(items)
    made.keys = list(items)
    made.labels = list(items)
    for (index, action) in system.actions.enumerated() where !action.isCrash { made.progress[index] = .max }

    descent.initialize(to: made)
    RowFiller.connect(filler, to: descent)
    forgetAnswers(shrinking: true)
  }

  deinit {
    free(descent.pointee.memo.slots)
    descent.deallocate()
    filler.pointee.deallocate()
    filler.deinitialize(count: 1).deallocate()
    lists.release()
    canonicalizer?.deallocate()
    scratch.deallocate()
  }

  var byteCount: Int { MemoryLayout<ce_slot>.size << descent.pointee.memo.bits }

  func forgetAnswers(shrinking: Bool = false) {
    let bits = shrinking ? Self.leastMemoBits : descent.pointee.memo.bits
    free(descent.pointee.memo.slots)
    let slots = calloc(1 << bits, MemoryLayout<ce_slot>.size)!.assumingMemoryBound(to: ce_slot.self)
    descent.pointee.memo = ce_memo(slots: slots, bits: bits, count: 0, maxSlots: 0)
    occasions = (0, 0)
    filler.pointee.evaluations.update(repeating: 0)
    lists.clear(constraintAnswers)
  }

  func forgetCounts() {
    sourceCount = 0
    filler.pointee.traceCounts.update(repeating: 0, count: tables.code.actions.count)
  }

  // MARK: Numbers

  /// Under symmetry, the result represents the state's orbit. Returns nil if the state cannot be numbered.
  package func numbers(of packed: UnsafePointer<UInt64>) -> ce_numbers? {
    packing.unpack(packed, into: scratch)
    guard numbers.countElements(in: scratch) else {
      numbers.countElements(inImagesOf: scratch)
      return nil
    }
    guard var result = numbers.numbers(of: scratch) else { return nil }
    ce_least_images(tables.shared, &result, 1)
    return result
  }

  /// Under symmetry, the result is the orbit's canonical form, which does not depend on the numbering.
  package func restore(_ state: ce_numbers, into packed: UnsafeMutablePointer<UInt64>) {
    write(state, to: scratch)
    canonicalizer?.canonicalize(scratch)
    packing.pack(scratch, into: packed)
  }

  func write(_ state: ce_numbers, to words: UnsafeMutablePointer<UInt64>) {
    Unmanaged.passUnretained(numbers)._withUnsafeGuaranteedRef { numbers in
      for part in 0..<numbers.partCount {
        numbers.write(Int(ce_extract_number(state, numbers.parts[part].bits)), of: part, to: words)
      }
      numbers.composeLists(in: words)
    }
  }

  // MARK: Successors

  /// Loads numbered states of one word each as the sources of the next cache lookup. Returns the bitwise OR of the
  /// states.
  package func load(_ states: UnsafePointer<UInt64>, count: Int) -> UInt64 {
    assert(count >= 0 && count <= Int(CE_DESCENT_SOURCES))
    descent.pointee.sourceCount = count
    let sources = descent.pointee.sources!
    for k in 0..<count { sources[k] = ce_numbers(low: states[k], high: 0) }
    return UnsafeBufferPointer(start: states, count: count).reduce(0, |)
  }

  /// Finds the successors of the sources of `descent`, checks the properties, and looks for deadlocks. The search then
  /// labels the successors, and calls `checkDirectly`.
  package func explore() -> Outcome {
    let isDone = begin(isExploring: true) && ce_find_successors(descent, true)
    occasions.states += descent.pointee.sourceCount + descent.pointee.outsideCount
    sourceCount += descent.pointee.sourceCount
    occasions.steps += descent.pointee.outcomeCount
    // Cached predicate results are invalid if a projection lacks bytes that its predicate reads, or if its key has run
    // out of bits.
    if descent.pointee.isMisjudged && !descent.pointee.needsChange && !tables.isOutdated {
      tables.numberAllSuccessors()
    }
    return outcome(isDone)
  }

  package func checkDirectly() -> Outcome { outcome(RowFiller.evaluateDirectly(filler)) }

  /// An evaluation error counts as false.
  package func mayStop(in source: Int) -> Bool { descent.pointee.mayStop(descent.pointee.context, source) }

  /// Calls the body with each source state of the last `explore` that has enabled steps, all of which are self-loops.
  /// Crashes are ignored.
  @inline(__always)
  package func forEachUnchangedSource(_ body: (Int) -> Void) {
    let batchSize = Int(CE_DESCENT_BATCH)
    for first in stride(from: 0, to: descent.pointee.sourceCount, by: batchSize) {
      let unchanged = withUnsafeBytes(of: descent.pointee.unchanged) {
        $0.load(fromByteOffset: first / batchSize * 8, as: UInt64.self)
      }
      for source in unchanged.bits { body(first + source) }
    }
  }

  /// Calls the body with each source state of the last `explore` that may have a step which the `StepSample` wants.
  package func forEachSourceToSample(_ body: (Int) -> Void) {
    let sample = tables.code.sample
    let hasRareAction = tables.code.actions.indices.contains {
      descent.pointee.enabled[$0] > 0 && sample.threshold(of: StepSample.reservoir(ofAction: $0)) != 0
    }
    for source in 0..<descent.pointee.sourceCount where hasRareAction || descent.pointee.isRare(source) {
      body(source)
    }
  }

  /// Compares the cached results for a source state of the last lookup with the compiled code. That lookup must have
  /// returned `done`.
  package func compare(source: Int) -> TableComparison.Result { comparison.result(at: source) }

  /// The successors that violate an invariant or reach a goal. They are not canonicalised.
  package var findings: [(property: Int, state: [UInt64])] { filler.pointee.findings }

  /// The outcomes of a state, or nil if finding them needs the compiled code. No property is evaluated.
  package func outcomes(of state: ce_numbers) -> UnsafeBufferPointer<ce_listed>? {
    descent.pointee.sources[0] = state
    return begin(isExploring: false) ? listOutcomes(of: 0) : nil
  }

  func listOutcomes(of source: Int) -> UnsafeBufferPointer<ce_listed>? {
    guard ce_list_outcomes(descent, source), isReliable else { return nil }
    return UnsafeBufferPointer(start: descent.pointee.listed, count: descent.pointee.listedCount)
  }

  private func outcome(_ isDone: Bool) -> Outcome {
    if tables.isGivenUp { return .needsCode }
    if descent.pointee.needsChange || tables.isOutdated { return .needsMaintenance }
    return isDone ? .done : .needsCode
  }

  /// Whether the cache is still valid. It can become invalid during a lookup, if a projection's key runs out of bits,
  /// or if a part of the state that was assumed to be constant changes.
  var isReliable: Bool { !tables.isGivenUp && !tables.isOutdated }

  private func begin(isExploring: Bool) -> Bool {
    filler.pointee.beginDescent(isExploring: isExploring)
    descent.pointee.memo.maxSlots = tables.maxMemoSlots
    descent.pointee.isMisjudged = false
    return isReliable
  }

  /// The sources of `descent` that lead to one of the targets, or nil if finding them needs the compiled code.
  ///
  /// - Parameter areOutside: Whether a target may be outside the state constraint. If so, the result also includes
  ///   every source with a step that leaves the constraint.
  package func sources(leadingTo targets: [ce_numbers], areOutside: Bool) -> Set<Int>? {
    guard begin(isExploring: false), ce_find_successors(descent, false), isReliable else { return nil }
    let successors = descent.pointee.successors!
    var found = Set<Int>()
    for target in targets {
      for k in 0..<descent.pointee.stepCount where successors[k].low == target.low && successors[k].high == target.high
      {
        found.insert(descent.pointee.source(ofStep: k))
      }
    }
    withUnsafeBytes(of: &descent.pointee.leadsOutside) { leadsOutside in
      for source in 0..<descent.pointee.sourceCount where areOutside && leadsOutside[source] != 0 {
        found.insert(source)
      }
    }
    return found
  }

  /// The part of the specification that failed during the last cache lookup, or was interrupted in an endless loop.
  package var failedPart: SpecificationPart? {
    filler.pointee.hasFailed ? tables.code.part(of: filler.pointee.tracer.running) : nil
  }
}

extension ce_descent {
  @inline(__always)
  fileprivate mutating func isRare(_ source: Int) -> Bool { withUnsafeBytes(of: &hasRareStep) { $0[source] != 0 } }

  mutating func noteRareStep(of source: Int) { withUnsafeMutableBytes(of: &hasRareStep) { $0[source] = 1 } }
}
