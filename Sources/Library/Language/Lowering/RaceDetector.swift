import DistCheckKernel
import DistCheckRuntime

/// Tells each step of a role which locals the unnamed conditions of the other threads read.
///
/// A condition is compiled code, so its reads are found by running it:
///
/// 1. Sample values and the initial states give a first list of reads.
/// 2. During a search, a condition fails if it reads a stored local that is not on the list. The local is added, and
///    the search restarts. So when a search finishes, the list is complete for all states that it reached.
/// 3. Reads inside a computed property cannot be observed. So whenever another thread writes a shared local, such a
///    condition is evaluated before and after the write, and the two results must be equal. Where that is impossible,
///    only the known reads are checked, and the report says so.
final class RaceDetector {
  private struct Entry {
    let condition: Condition
    let thread: Int
    /// The bit mask of the lines to which the condition leads.
    let lines: UInt64
    var jumps: [Jump]
    /// For each shared local, whether the condition reads it.
    var isRead: [Bool]
    var isComputed: Bool = false
    var canFail: Bool = false
    /// The lines at which a race can go unnoticed, because the condition uses a computed property and only its known
    /// reads are checked.
    var sampledLines: UInt64 = 0
  }

  /// The low bits of a condition's number hold its index. The bits above them hold its role.
  private static let indexBits: Int = 16

  private let declaration: RoleDeclaration
  private let threads: [LoweredRole.Thread]
  private let shared: [Layout.Field]
  private var entries: [Entry] = []

  /// Returns nil for a role in which no race is possible.
  init?(of role: LoweredRole) {
    declaration = role.declaration
    threads = role.threads
    shared = declaration.fields.filter { $0.layout.size > 0 && $0.layout.feature != .perRequest }
    guard threads.count > 1, !shared.isEmpty else { return nil }

    for thread in threads.indices { addConditions(of: thread) }
    guard !entries.isEmpty else { return nil }

    for (index, entry) in entries.enumerated() {
      entry.condition.reads.pointee.number = role.table.pointee.number << Self.indexBits | index
      entry.condition.reads.pointee.isKnown = RoleTable.zeros(UInt8.self, count: tableSize)
      markKnownReads(of: entry)
      tryOnSamples(index)
      if entries[index].isComputed { entries[index].sampledLines = linesWithoutSecondEvaluation(of: entries[index]) }
    }
    fillStepTables()
  }

  /// The source lines of the conditions with which a race can go unnoticed.
  var sampledConditions: [Int] {
    entries.filter { $0.sampledLines != 0 && $0.isRead.contains(false) }.map(\.condition.line).withoutRepetitions
  }

  private var tableSize: Int { declaration.localBytes - ConditionReads.computed }

  private func firstStep(of thread: Int) -> UnsafeMutablePointer<StepTable>? {
    threads[thread].graph.steps.first?.step.table
  }

  private func hasRequestLocals(_ thread: Int) -> Bool {
    threads[thread].end != nil && declaration.fields.contains { $0.layout.feature == .perRequest }
  }

  private func jumps(of thread: Int) -> [Jump] {
    let tables = threads[thread].graph.steps.map(\.step.table.pointee)
    return [declaration.table.pointee.starts[thread]] + tables.flatMap { [$0.next, $0.other] + $0.usableExits }
  }

  /// The bit mask of a handler's idle line, where its `PerRequest` locals are reset. It is 0 without such locals.
  private func idleLine(of thread: Int) -> UInt64 {
    hasRequestLocals(thread) ? 1 << UInt64(threads[thread].counter(0)) : 0
  }

  /// The lines at which it is unsafe to re-evaluate a condition. A thread can reach them without passing the condition,
  /// so its locals might make the condition trap.
  private func linesWithoutSecondEvaluation(of entry: Entry) -> UInt64 {
    var reached: UInt64 = 0
    var reachedTwice: UInt64 = 0
    for jump in jumps(of: entry.thread) where entry.canFail {
      let lines: UInt64 = jump.lines.filter { $0 >= 0 }.reduce(0) { $0 | 1 << UInt64($1) }
      reachedTwice |= reached & lines
      reached |= lines
    }
    return entry.lines & (idleLine(of: entry.thread) | reachedTwice)
  }

  private func addConditions(of thread: Int) {
    for jump in jumps(of: thread) {
      var reached: [Int: UInt64] = [:]
      for decision in jump.decisions.reversed() {
        let lines: UInt64 = [decision.ifTrue, decision.ifFalse].reduce(0) { $0 | (reached[$1] ?? 1 << UInt64($1)) }
        reached[decision.number] = lines

        let condition = decision.condition.takeUnretainedValue()
        if let index = entries.firstIndex(where: { $0.condition === condition }) {
          entries[index].jumps.append(jump)
        } else {
          let isRead = shared.map { _ in false }
          entries.append(Entry(condition: condition, thread: thread, lines: lines, jumps: [jump], isRead: isRead))
        }
      }
    }
  }

  // MARK: Learning

  /// The reads found so far, encoded for a checkpoint or for another process of a distributed search.
  var knowledge: [UInt64] {
    get { entries.flatMap { [$0.isComputed] + $0.isRead }.map { $0 ? 1 : 0 } }
    set {
      var words = newValue[...]
      for index in entries.indices {
        entries[index].isComputed = words.removeFirst() != 0
        entries[index].isRead = shared.map { _ in words.removeFirst() != 0 }
        markKnownReads(of: entries[index])
      }
      fillStepTables()
    }
  }

  /// Records a newly discovered read of a local, before the search restarts. Conditions of other roles are ignored.
  func learn(condition number: Int, reads offset: Int) {
    guard let index = entries.firstIndex(where: { $0.condition.reads.pointee.number == number }) else { return }
    addRead(at: offset, to: index)
    fillStepTables()
  }

  /// Learns the reads in the initial states, because the conditions at the start of a program are evaluated before the
  /// search.
  func learn(fromInitialStates states: [[UInt64]]) {
    for process in 0..<declaration.count {
      let start = declaration.offset + process * declaration.entryStride
      let all = states.map { $0.withUnsafeBytes { Array($0[start...start + declaration.localBytes]) } }
      for locals in all.withoutRepetitions {
        for index in entries.indices { _ = evaluate(index, for: process, with: locals) }
      }
    }
    fillStepTables()
  }

  private func addRead(at offset: Int, to index: Int) {
    if let local = shared.firstIndex(where: { ($0.offset..<$0.offset + $0.layout.size).contains(offset) }) {
      entries[index].isRead[local] = true
    } else {
      entries[index].isComputed = true
    }
    markKnownReads(of: entries[index])
  }

  private func markKnownReads(of entry: Entry) {
    guard let table = entry.condition.reads.pointee.isKnown else { return }
    table.update(repeating: entry.isComputed ? 1 : 0, count: tableSize)

    let byOffset = table - ConditionReads.computed
    // If the source declares no setters, any wrapped property must be a `@PerRequest` local. Reading one is safe,
    // because no other thread can write it.
    if hasRequestLocals(entry.thread) && !SourceTraits.hasSetters { byOffset[ConditionReads.wrapped] = 1 }
    for (local, isRead) in zip(shared, entry.isRead) {
      (byOffset + local.offset).update(repeating: isRead ? 1 : 0, count: local.layout.size)
    }
  }

  /// Evaluates a condition, and adds the reads that it makes. Returns nil if the condition fails with these locals.
  private func evaluate(_ index: Int, for process: Int, with locals: [UInt8]) -> Bool? {
    let condition = entries[index].condition
    let step = firstStep(of: entries[index].thread)
    while true {
      var result: Bool?
      do {
        try catchingTraps(wantsFrames: false) { [declaration] in
          result = declaration.evaluate(condition, step, process, locals)
        }
        return result
      } catch {
        guard case .condition(_, let offset)? = ErasedRead(error) else { return nil }
        addRead(at: offset, to: index)
      }
    }
  }

  /// Evaluates a condition on random locals. A local also counts as read if changing it changes the result, which finds
  /// most reads inside computed properties.
  private func tryOnSamples(_ index: Int) {
    var random = RandomSource(seed: 1, walk: 0)
    let defaults = UnsafeBufferPointer(start: declaration.table.pointee.defaults, count: declaration.localBytes + 1)
    for round in 0..<128 {
      let process = round % declaration.count
      var locals = Array(defaults)
      for field in declaration.fields where round > 0 && random.next() % 4 > 0 { field.sample(in: &locals, &random) }
      guard let result = evaluate(index, for: process, with: locals) else {
        entries[index].canFail = true
        continue
      }

      for (local, field) in shared.enumerated() where !entries[index].isRead[local] {
        var changed = locals
        field.sample(in: &changed, &random)
        if evaluate(index, for: process, with: changed) != result { addRead(at: field.offset, to: index) }
      }
    }
  }

  // MARK: Tables

  private func fillStepTables() {
    let tested = entries.flatMap(testedLocals)
    for (index, thread) in threads.enumerated() {
      let ofOthers = UnsafeBufferPointer(lasting: tested.filter { $0.thread != index })
      for step in thread.graph.steps.map(\.step.table) {
        step.pointee.testedLocals = ofOthers
        if !ofOthers.isEmpty { step.pointee.needsEpilogue = true }
      }
    }
  }

  private func testedLocals(of entry: Entry) -> [TestedLocal] {
    let idle = idleLine(of: entry.thread)
    let lines = entry.lines & ~entry.sampledLines

    var tested: [TestedLocal] = []
    for (field, isRead) in zip(shared, entry.isRead) where isRead || entry.isComputed {
      let bits = Packing.significantBits(field.layout).withUnsafeBytes { Array($0.prefix(field.layout.size)) }
      let mask = UnsafeBufferPointer(lasting: bits)
      func add(at lines: UInt64, _ branch: TestedBranch? = nil) {
        guard lines != 0 else { return }
        tested.append(
          TestedLocal(
            thread: entry.thread, lines: lines, offset: field.offset, mask: mask, sourceLine: entry.condition.line,
            branch: branch.map { UnsafePointer(UnsafeMutablePointer.copying([$0])) }))
      }

      guard !isRead, let step = firstStep(of: entry.thread) else {
        add(at: entry.lines)
        continue
      }
      add(at: lines & idle)
      for jump in entry.jumps { add(at: lines & ~idle, TestedBranch(jump: jump, step: step)) }
    }
    return tested
  }
}

extension Layout.Field {
  /// Gives the field a random value with small numbers, and lists of at most one element.
  fileprivate func sample(in record: UnsafeMutableRawPointer, _ random: inout RandomSource) {
    let address = record + offset
    func number(below count: Int) -> Int { Int(random.next() % UInt64(count)) }
    func sample(_ layout: Layout, at offset: Int) {
      Self(name: "", offset: offset, layout: layout).sample(in: address, &random)
    }
    switch layout.kind {
    case .integer: address.storeInteger(number(below: 5), size: layout.size)
    case .ordinal(let values): address.storeInteger(number(below: Swift.min(16, values.count)), size: layout.size)
    case .subset(let elements): address.storeInteger(number(below: 1 << Swift.min(16, elements.count)), size: 8)
    case .record, .packet: for field in layout.storedFields { sample(field.layout, at: field.offset) }
    case .hidden(_, let shown): sample(shown.layout, at: shown.offset)
    case .map(let keys, let value): for key in keys.indices { sample(value, at: key * value.stride) }
    case .list(let list):
      address.initializeMemory(as: UInt8.self, repeating: 0, count: layout.size)
      guard number(below: 2) == 1 else { return }
      (address + list.countOffset).storeInteger(1, size: 2)
      sample(list.element, at: list.offset(of: 0))
    case .enumeration(let enumeration):
      let tag = number(below: enumeration.cases.count)
      address.initializeMemory(as: UInt8.self, repeating: 0, count: layout.size)
      if let payload = enumeration.cases[tag].payload { sample(payload, at: 0) }
      enumeration.inject(address, tag)
    }
  }
}
