package import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime
import DistCheckSymmetry
import DistCheckSystem

/// One thread's access to the `TransitionTables`: it numbers states, and finds the successors of numbered states.
package final class TableWorker {
  /// What has become of some sources.
  package enum Outcome {
    /// `walk` has their successors. No property has anything to report of these, nothing fails, and no source is a deadlock.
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
  /// A bit for each action that keeps a state from being a deadlock.
  private let progress: UnsafeMutableBufferPointer<UInt64>

  private static let leastAnswerSlots = 1 << 8

  init?(_ tables: TransitionTables) {
    let items = Int(CE_WALK_ITEMS + CE_MOST_ROW_WORDS)
    guard let lists = PagedMemory(byteCount: 8 * 8 * items, sparse: true, largePages: false) else { return nil }
    guard let tracer = Tracer(tables) else {
      lists.release()
      return nil
    }
    let system = tables.code.system
    (self.tables, numbers, packing, self.lists) = (tables, tables.numbers, system.packing, lists)
    symmetry = system.symmetry
    canonicalizer = symmetry.map { Canonicalizer($0) }
    scratch = .allocate(capacity: packing.stateWords)
    scratch.initialize(repeating: 0, count: packing.stateWords)
    var progress = [UInt64](repeating: 0, count: system.actions.count / 64 + 1)
    for (index, action) in system.actions.enumerated() where !action.isCrash {
      progress[index / 64] |= 1 << (index % 64)
    }
    self.progress = .copy(of: progress)
    filler = .allocate(capacity: 1)
    filler.initialize(to: RowFiller(tables, tracer, walk))

    var next = lists.base
    func list<Element>(_ count: Int) -> UnsafeMutablePointer<Element> {
      defer { next += (count * MemoryLayout<Element>.stride + 63) & -64 }
      return next.bindMemory(to: Element.self, capacity: count)
    }
    let sources = Int(CE_WALK_SOURCES)
    walk.initialize(to: ce_walk())
    (walk.pointee.tables, walk.pointee.actionWords) = (UnsafePointer(tables.shared), progress.count)
    (walk.pointee.sources, walk.pointee.dimensions) = (list(sources), list(sources * 64))
    (walk.pointee.enabled, walk.pointee.coverage) = (list(sources * progress.count), list(64 * progress.count))
    (walk.pointee.edges, walk.pointee.outcomes, walk.pointee.questions) = (list(items), list(items), list(items))
    (walk.pointee.slots, walk.pointee.successors, walk.pointee.steps) = (list(items), list(items), list(items))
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
    progress.deallocate()
  }

  var byteCount: Int { (walk.pointee.answerMask + 1) * MemoryLayout<ce_answer_slot>.stride }

  func forgetAnswers(shrinking: Bool = false) {
    let slots = shrinking ? Self.leastAnswerSlots : walk.pointee.answerMask + 1
    free(walk.pointee.answers)
    walk.pointee.answers = calloc(slots, MemoryLayout<ce_answer_slot>.stride)!.assumingMemoryBound(
      to: ce_answer_slot.self)
    (walk.pointee.answerMask, walk.pointee.answerCount) = (slots - 1, 0)
  }

  // MARK: Numbers

  /// The numbers of a packed state, or under symmetry those of its orbit; nil if the tables are exhausted.
  package func numbers(of packed: UnsafePointer<UInt64>) -> ce_numbers? {
    packing.unpack(packed, into: scratch)
    var result = ce_numbers()
    let isNumbered = numbers.locked {
      (0..<numbers.partCount).allSatisfy { part in
        guard let number = numbers.number(of: part, in: scratch) else { return false }
        result.formUnion(ce_deposit_number(number.word, numbers.parts[part].bits))
        return true
      }
    }
    guard isNumbered else { return nil }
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
  }

  // MARK: Successors

  /// Finds the successors of the first sources of `walk` for a search, which has to hear of all that is wrong.
  package func explore(_ count: Int) -> Outcome {
    let isDone = run(count, isExploring: true)
    if filler.pointee.needsMaintenance && !tables.isGivenUp { return .needsMaintenance }
    return isDone && (0..<count).allSatisfy { hasStep($0) || mayStop($0) } ? .done : .needsCode
  }

  /// Finds the successors of the first sources of `walk`, and asks no property. Returns false if that needs the compiled code.
  package func expand(_ count: Int) -> Bool { run(count, isExploring: false) }

  private func run(_ count: Int, isExploring: Bool) -> Bool {
    filler.pointee.beginWalk(isExploring: isExploring)
    walk.pointee.mostAnswerSlots = tables.mostAnswerSlots
    // A view that runs out of bits has wrong keys from then on.
    return !tables.isGivenUp && ce_walk_tables(walk, count, isExploring) && !tables.isGivenUp
  }

  /// The part of the specification that has failed in the last walk, or was taken out of an endless loop.
  package var failedPart: SpecificationPart? {
    guard filler.pointee.hasFailed else { return nil }
    let (running, actionCount) = (filler.pointee.tracer.running, tables.code.actions.count)
    guard running >= actionCount else { return .action(running) }
    return tables.code.predicates[running - actionCount].property.map { .property($0) } ?? .constraint
  }

  @inline(__always)
  private func hasStep(_ source: Int) -> Bool {
    progress.indices.contains { walk.pointee.enabled[source &* progress.count &+ $0] & progress[$0] != 0 }
  }

  private func mayStop(_ source: Int) -> Bool { RowFiller.mayStop(filler, source) }

  /// The outcome that an item of `walk` stands for.
  @inline(__always)
  package func outcome(_ item: UInt64) -> ce_outcome {
    UnsafeRawPointer(walk.pointee.tables.pointee.rows + Int(UInt32(truncatingIfNeeded: item))).load(as: ce_outcome.self)
  }
}
