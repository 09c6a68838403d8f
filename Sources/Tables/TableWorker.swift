package import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime
import DistCheckSymmetry
import DistCheckSystem

/// One thread's access to the `TransitionTables`: it numbers states, and finds the successors of numbered states.
package final class TableWorker {
  /// What has become of some sources.
  package enum Outcome {
    /// `walk` has their successors. After `check`, it is also known that `findings` are all there is to report.
    case done
    /// They are to be tried again once the tables were maintained.
    case needsMaintenance
    /// The compiled code has to explore them.
    case needsCode
  }

  /// The sources, and what was found for them.
  package let walk = UnsafeMutablePointer<ce_walk>.allocate(capacity: 1)

  unowned(unsafe) let tables: TransitionTables
  unowned(unsafe) let numbers: PartNumbers
  let packing: Packing
  /// All that is written while the specification runs, which an evaluation error leaves by a jump.
  let filler: UnsafeMutablePointer<RowFiller>
  private let lists: PagedMemory
  let symmetry: Symmetry?
  private let canonicalizer: Canonicalizer?
  private let scratch: UnsafeMutablePointer<UInt64>
  /// How often an invariant and a step property would have been evaluated without answers, since these were forgotten.
  private(set) var occasions = (states: 0, steps: 0)
  private let constraintAnswers: Range<Int>

  private static let leastAnswerSlots = 1 << 8

  init?(_ tables: TransitionTables) {
    let items = Int(CE_WALK_ITEMS) + 2 * Int(CE_MOST_OUTCOMES)
    guard let lists = PagedMemory(byteCount: 128 * items, sparse: true, largePages: false) else { return nil }
    guard let tracer = Tracer(tables) else {
      lists.release()
      return nil
    }
    let system = tables.code.system
    (self.tables, numbers, packing, self.lists) = (tables, tables.numbers, system.packing, lists)
    symmetry = system.symmetry
    canonicalizer = symmetry.map { Canonicalizer($0) }
    scratch = .allocate(capacity: tracer.words)
    scratch.initialize(repeating: 0, count: tracer.words)
    constraintAnswers = 0..<Int(CE_SHORT_CONSTRAINT_KEYS)
    filler = .allocate(capacity: 1)
    filler.initialize(to: RowFiller(tables, tracer, walk))

    var next = lists.base
    func list<Element>(_ count: Int) -> UnsafeMutablePointer<Element> {
      // The gap lets the lists begin in different sets of the processor's cache.
      defer { next += (count * MemoryLayout<Element>.stride + 383) & -64 }
      return next.bindMemory(to: Element.self, capacity: count)
    }
    let (sources, actions) = (Int(CE_WALK_SOURCES), (system.actions.count + 15) & -16)
    var made = ce_walk()
    made.constraintAnswers = list(constraintAnswers.count)
    (made.tables, made.actionCount, made.shortBits) = (
      UnsafePointer(tables.shared), actions, 1 << tables.directBits - 1
    )
    (made.sources, made.dimensions) = (list(sources), list(sources * Int(CE_MOST_DIMENSIONS)))
    (made.places, made.counts, made.progress) = (list(Int(CE_WALK_PLACES)), list(sources * actions), list(actions))
    (made.enabled, made.taken, made.deeper) = (list(actions), list(actions), list(actions))
    (made.edges, made.outcomes, made.questions) = (list(items), list(items), list(items))
    (made.scratch, made.isOutside, made.steps) = (list(items), list(items), list(items))
    (made.targets, made.successors, made.keys) = (list(items), list(items), list(items))
    (made.firstSteps, made.labels, made.fresh) = (list(items), list(items), list(items))
    for (index, action) in system.actions.enumerated() where !action.isCrash { made.progress[index] = .max }
    walk.initialize(to: made)
    RowFiller.connect(filler, to: walk)
    forgetAnswers(shrinking: true)
  }

  deinit {
    free(walk.pointee.answers)
    walk.deallocate()
    filler.pointee.deallocate()
    filler.deinitialize(count: 1)
    filler.deallocate()
    lists.release()
    canonicalizer?.deallocate()
    scratch.deallocate()
  }

  var byteCount: Int { 8 * walk.pointee.answerSlots }

  func forgetAnswers(shrinking: Bool = false) {
    let slots = shrinking ? Self.leastAnswerSlots : walk.pointee.answerSlots
    free(walk.pointee.answers)
    walk.pointee.answers = calloc(slots, 8)!.assumingMemoryBound(to: UInt64.self)
    (walk.pointee.answerSlots, walk.pointee.answerCount, occasions) = (slots, 0, (0, 0))
    filler.pointee.evaluations.update(repeating: 0)
    lists.clear(constraintAnswers)
  }

  // MARK: Numbers

  /// The numbers of a packed state, or under symmetry those of its orbit; nil if the tables are exhausted.
  package func numbers(of packed: UnsafePointer<UInt64>) -> ce_numbers? {
    packing.unpack(packed, into: scratch)
    guard numbers.countElements(in: scratch) else {
      if numbers.imageCount > 0 { numbers.locked { numbers.countElements(inImagesOf: scratch) } }
      return nil
    }
    var result = ce_numbers()
    for part in 0..<numbers.partCount {
      guard let number = numbers.number(of: part, in: scratch) else { return nil }
      result.formUnion(ce_deposit_number(number.word, numbers.parts[part].bits))
    }
    if numbers.imageCount > 0 { ce_least_image(tables.shared, &result) }
    return result
  }

  /// Restores a packed state. Under symmetry that is the canonical form of the orbit, which depends on no numbers.
  package func restore(_ state: ce_numbers, into packed: UnsafeMutablePointer<UInt64>) {
    write(state, to: scratch)
    canonicalizer?.canonicalize(scratch)
    packing.pack(scratch, into: packed)
  }

  func write(_ state: ce_numbers, to words: UnsafeMutablePointer<UInt64>) {
    for part in 0..<numbers.partCount {
      numbers.write(Int(ce_extract_number(state, numbers.parts[part].bits)), of: part, to: words)
    }
    numbers.composeLists(in: words)
  }

  // MARK: Successors

  /// Makes short numbered states the sources of `walk`, and returns all their bits.
  package func load(_ states: UnsafePointer<UInt64>, count: Int) -> UInt64 {
    walk.pointee.sourceCount = count
    let sources = walk.pointee.sources!
    for k in 0..<count { sources[k] = ce_numbers(low: states[k], high: 0) }
    return UnsafeBufferPointer(start: states, count: count).reduce(0, |)
  }

  /// Finds the successors of the sources of `walk` for a search, which then labels them and calls `check`.
  package func explore() -> Outcome { outcome(run(isExploring: true)) }

  /// Asks the properties, and looks for deadlocks.
  package func check(nextLabel: UInt64) -> Outcome {
    occasions.states += walk.pointee.sourceCount + walk.pointee.outsideCount
    occasions.steps += walk.pointee.outcomeCount
    return outcome(
      ce_check_successors(walk, UInt8(nextLabel))
        && (tables.directPredicates == 0 || RowFiller.evaluateDirectly(filler)))
  }

  /// The successors that violate an invariant or reach a goal, in no canonical form.
  package var findings: [(property: Int, state: [UInt64])] { filler.pointee.findings }

  /// Finds the successors of the sources of `walk`, and asks no property. Returns false if that needs the compiled code.
  package func expand() -> Bool { run(isExploring: false) }

  private func outcome(_ isDone: Bool) -> Outcome {
    if tables.isGivenUp { return .needsCode }
    if filler.pointee.wishes || tables.isOutdated { return .needsMaintenance }
    return isDone ? .done : .needsCode
  }

  private func run(isExploring: Bool) -> Bool {
    filler.pointee.beginWalk(isExploring: isExploring)
    walk.pointee.mostAnswerSlots = tables.mostAnswerSlots
    // A view can run out of bits in the midst of the walk.
    return !tables.isGivenUp && !tables.isOutdated && ce_find_successors(walk) && !tables.isGivenUp
  }

  /// The sources of `walk` that lead to one of some states; nil if that needs the compiled code.
  ///
  /// - Parameter areOutside: Whether one of the states may lie outside the constraint. Any such step may lead to it.
  package func sources(leadingTo targets: [ce_numbers], areOutside: Bool) -> Set<Int>? {
    guard expand() else { return nil }
    let walk = walk.pointee
    var found = Set<Int>()
    for target in targets {
      for k in 0..<walk.stepCount {
        let successor = walk.successors[Int(walk.targets[k])]
        if successor.low == target.low && successor.high == target.high { found.insert(walk.steps[k].source) }
      }
    }
    for k in 0..<walk.outcomeCount where areOutside && walk.isOutside[k] { found.insert(walk.outcomes[k].source) }
    return found
  }

  /// The part of the specification that has failed in the last walk, or was taken out of an endless loop.
  package var failedPart: SpecificationPart? {
    guard filler.pointee.hasFailed else { return nil }
    let (running, actionCount) = (filler.pointee.tracer.running, tables.code.actions.count)
    guard running >= actionCount else { return .action(running) }
    return tables.code.predicates[running - actionCount].property.map { .property($0) } ?? .constraint
  }

  /// The outcome that an item of `walk` stands for.
  @inline(__always)
  package func outcome(_ item: UInt64) -> ce_outcome {
    UnsafeRawPointer(walk.pointee.tables.pointee.rows + Int(UInt32(truncatingIfNeeded: item))).load(as: ce_outcome.self)
  }
}

extension UInt64 {
  /// Of an item of a walk.
  var source: Int { Int(self >> 56) }
}
