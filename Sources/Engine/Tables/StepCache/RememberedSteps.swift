internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// One thread's memory of what the specification's code has done. It runs the code for anything that it does not know.
///
/// A core has one *row* for the actions that receive no message, one for each message, and one for each predicate.
final class RememberedSteps {
  struct Row {
    var steps: UnsafeBufferPointer<RememberedStep> = .init(start: nil, count: 0)
    var sent: UnsafePointer<UInt16>?
    /// The actions that have to run on the whole state; see `bit(of:)`. For a predicate, any bit says the same.
    var direct: UInt64 = 0
    /// The evaluations whose results depend on `count` or `contains`.
    var branches: UnsafeMutableBufferPointer<Branch> = .init(start: nil, count: 0)
    /// The value of a predicate.
    var value: Bool = false
    /// The core's term in a `ContentHash`. Only the row without a message has it.
    var hash: UInt64 = 0
  }

  struct Branch {
    let job: SealedRunner.Job
    var newest: UnsafePointer<Variant>?
    var variantCount: Int = 0
  }

  /// The result of a branch for certain answers.
  struct Variant {
    let answers: UnsafeBufferPointer<NetworkAnswer>
    let older: UnsafePointer<Variant>?
    let row: UnsafePointer<Row>
  }

  private struct Slot {
    var key: UInt64 = 0
    var row: UnsafePointer<Row>?
  }

  /// A row's key has the core, and below it the number of a message or one of these subjects.
  private static var withoutMessage: Int { 1 << 16 }
  private static var firstPredicate: Int { withoutMessage + 1 }

  /// An action whose instances query the network gets a branch for each, if it has no more than this many.
  private static var branchLimit: Int { 64 }
  /// Beyond this many variants of a branch, running the code is faster than finding the variant.
  private static var variantLimit: Int { 48 }
  /// A part runs only on whole states once it has needed them this often. Each evaluation that is cut short can leak
  /// a little memory.
  private static var attemptLimit: Int { 16_384 }

  /// The actions after the first 63 share a bit.
  @inline(__always)
  static func bit(of action: Int) -> UInt64 { 1 &<< UInt64(truncatingIfNeeded: min(action, 63)) }

  private(set) var lookups: Int = 0
  private(set) var filledRows: Int = 0

  private let parts: CompiledParts
  private let coder: ContentCoder
  private let runner: SealedRunner
  private let contentHash: ContentHash
  private let emptyCore: UnsafeMutablePointer<UInt64>
  /// For each action and then each predicate, how often it has needed the whole state.
  private let attempts: UnsafeMutablePointer<Int>
  private let arena: PagedMemory
  private var usedBytes: Int = 0
  private var rowCount: Int = 0
  private var slots: UnsafeMutableBufferPointer<Slot> = RememberedSteps.emptySlots(64)

  private let steps: FlatList<RememberedStep> = FlatList()
  private let sent: FlatList<UInt16> = FlatList()
  private let branches: FlatList<Branch> = FlatList()

  init(_ parts: CompiledParts, _ coder: ContentCoder, _ sample: StepSample, in memory: ScratchMemory)
    throws(OutOfMemory)
  {
    guard let arena = PagedMemory.reserve(1 << 32) else { throw OutOfMemory() }
    self.arena = arena
    self.parts = parts
    self.coder = coder
    contentHash = sample.hash
    runner = SealedRunner(parts, coder, sample, in: memory)
    emptyCore = memory.zeros(coder.stateWords)
    attempts = memory.zeros(parts.actions.count + parts.predicates.count)
  }

  deinit {
    arena.release()
    slots.deallocate()
    steps.deallocate()
    sent.deallocate()
    branches.deallocate()
  }

  // MARK: Memory

  var byteCount: Int { usedBytes + slots.count * MemoryLayout<Slot>.stride }

  private static func emptySlots(_ count: Int) -> UnsafeMutableBufferPointer<Slot> {
    UnsafeMutableBufferPointer(start: .filled(with: Slot(), count: count), count: count)
  }

  /// Forgets all rows if there are too many. No row may be in use.
  func trim(toBytes maxBytes: Int, rows maxRows: Int) {
    guard byteCount > min(maxBytes, arena.byteCount / 2) || rowCount > maxRows else { return }
    arena.clear(0..<usedBytes)
    usedBytes = 0
    rowCount = 0
    slots.deallocate()
    slots = Self.emptySlots(64)
  }

  /// Returns nil if the arena is full.
  private func keep<Element>(_ elements: UnsafePointer<Element>, count: Int) -> UnsafeMutableBufferPointer<Element>? {
    let size = (count * MemoryLayout<Element>.stride + 7) & ~7
    guard usedBytes + size <= arena.byteCount else { return nil }
    let copy = (arena.base + usedBytes).initializeMemory(as: Element.self, from: elements, count: count)
    usedBytes += size
    return UnsafeMutableBufferPointer(start: copy, count: count)
  }

  private func keep<Element>(_ element: Element) -> UnsafePointer<Element>? {
    withUnsafePointer(to: element) { keep($0, count: 1)?.baseAddress.map { UnsafePointer($0) } }
  }

  // MARK: Lookups

  // The following methods return nil after an evaluation error, or if memory or numbers have run out.

  @inline(__always)
  func row(in content: ContentCoder.Content, receiving message: UInt16?) -> UnsafePointer<Row>? {
    row(in: content, subject: message.map(Int.init) ?? Self.withoutMessage)
  }

  @inline(__always)
  func row(in content: ContentCoder.Content, predicate: Int) -> UnsafePointer<Row>? {
    row(in: content, subject: Self.firstPredicate &+ predicate)
  }

  @inline(__always)
  private func row(in content: ContentCoder.Content, subject: Int) -> UnsafePointer<Row>? {
    lookups &+= 1
    let key = UInt64(truncatingIfNeeded: content.core &<< 32 | subject)
    return slots[index(of: key)].row ?? fill(key, content, subject: subject)
  }

  @inline(__always)
  private func index(of key: UInt64) -> Int {
    var index = slot(hash: key &* 0x9E37_79B9_7F4A_7C15, of: slots.count)
    while slots[index].key != key && slots[index].row != nil { index = (index &+ 1) & (slots.count &- 1) }
    return index
  }

  @inline(__always)
  func row(of branch: UnsafeMutablePointer<Branch>, in content: ContentCoder.Content, receiving message: UInt16?)
    -> UnsafePointer<Row>?
  {
    let facts = coder.messages.facts
    var next = branch.pointee.newest
    while let variant = next {
      if variant.pointee.answers.allSatisfy({ $0.value(in: content.list, received: message, facts) == $0.value }) {
        return variant.pointee.row
      }
      next = variant.pointee.older
    }
    return addVariant(to: branch, in: content, receiving: message)
  }

  // MARK: Filling rows

  @inline(never)
  private func fill(_ key: UInt64, _ content: ContentCoder.Content, subject: Int) -> UnsafePointer<Row>? {
    let message = subject < Self.withoutMessage ? UInt16(subject) : nil
    var row = beginRow(content, receiving: message)
    if subject >= Self.firstPredicate {
      guard add(SealedRunner.Job(index: subject - Self.firstPredicate, isPredicate: true), to: &row) else { return nil }
    } else {
      guard addActions(receiving: message, to: &row) else { return nil }
    }

    if subject == Self.withoutMessage {
      coder.write(core: content.core, to: emptyCore)
      row.hash = contentHash.of(state: emptyCore) ?? 0
    }
    guard let kept = finish(row) else { return nil }

    rowCount += 1
    if 2 * rowCount > slots.count { growIndex() }
    slots[index(of: key)] = Slot(key: key, row: kept)
    return kept
  }

  private func addActions(receiving message: UInt16?, to row: inout Row) -> Bool {
    let facts = message.map { coder.messages.facts[Int($0)] }
    for (index, action) in parts.actions.enumerated() where action.network == facts.map({ Int($0.network) }) {
      if action.choosesMessage && facts?.order == .fifo {
        row.direct |= Self.bit(of: index)
      } else if !add(SealedRunner.Job(index: index), to: &row) {
        return false
      }
    }
    return true
  }

  private func growIndex() {
    let old = slots
    slots = Self.emptySlots(2 * old.count)
    for slot in old where slot.row != nil { slots[index(of: slot.key)] = slot }
    old.deallocate()
  }

  @inline(never)
  private func addVariant(
    to branch: UnsafeMutablePointer<Branch>, in content: ContentCoder.Content, receiving message: UInt16?
  ) -> UnsafePointer<Row>? {
    var row = beginRow(content, receiving: message)
    if branch.pointee.variantCount < Self.variantLimit {
      guard let isDone = run(branch.pointee.job) else { return nil }
      takeResult(of: branch.pointee.job, isDone: isDone, into: &row)
    } else {
      // A variant without answers matches every state.
      runner.answers.removeAll()
      row.direct = Self.bit(of: branch.pointee.job.index)
    }

    guard let kept = finish(row), let answers = keep(runner.answers.base, count: runner.answers.count),
      let variant = keep(Variant(answers: UnsafeBufferPointer(answers), older: branch.pointee.newest, row: kept))
    else { return nil }
    branch.pointee.newest = variant
    branch.pointee.variantCount += 1
    return kept
  }

  private func beginRow(_ content: ContentCoder.Content, receiving message: UInt16?) -> Row {
    filledRows += 1
    steps.removeAll()
    sent.removeAll()
    branches.removeAll()
    runner.begin(content, receiving: message)
    return Row()
  }

  private func finish(_ row: Row) -> UnsafePointer<Row>? {
    guard let keptSteps = keep(steps.base, count: steps.count), let keptSent = keep(sent.base, count: sent.count),
      let keptBranches = keep(branches.base, count: branches.count)
    else { return nil }

    var row = row
    row.steps = UnsafeBufferPointer(keptSteps)
    row.sent = UnsafePointer(keptSent.baseAddress)
    row.branches = keptBranches
    return keep(row)
  }

  /// Returns whether the job has finished without the whole state, or nil if it has failed.
  private func run(_ job: SealedRunner.Job) -> Bool? {
    let count = attempts + (job.isPredicate ? parts.actions.count + job.index : job.index)
    guard count.pointee < Self.attemptLimit else {
      runner.answers.removeAll()
      return false
    }

    switch runner.run(job) {
    case .done: return true
    case .failed: return nil
    case .needsWholeState, .returnsMessage, .violation:
      count.pointee += 1
      return false
    }
  }

  /// Adds the result of a job to a row, or branches if that result depends on a query. Returns false if the job fails.
  private func add(_ job: SealedRunner.Job, to row: inout Row) -> Bool {
    guard let isDone = run(job) else { return false }
    guard runner.answers.count > 0 else {
      takeResult(of: job, isDone: isDone, into: &row)
      return true
    }

    // Instances that ask about different messages would multiply the variants of a common branch.
    let asksForMessages = runner.answers.elements.contains { !$0.isCount }
    if asksForMessages, !job.isPredicate, let count = runner.instanceCount(of: job.index), count <= Self.branchLimit {
      for ordinal in 0..<count {
        branches.append(Branch(job: SealedRunner.Job(index: job.index, first: ordinal, limit: ordinal + 1)))
      }
    } else {
      branches.append(Branch(job: job))
    }
    return true
  }

  private func takeResult(of job: SealedRunner.Job, isDone: Bool, into row: inout Row) {
    guard isDone else { return row.direct |= Self.bit(of: job.index) }
    row.value = runner.value
    for var step in runner.steps.elements {
      step.firstSent += UInt32(sent.count)
      steps.append(step)
    }
    sent.append(runner.sent.base, count: runner.sent.count)
  }
}
