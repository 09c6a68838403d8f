import DistCheckKernel

/// Finds dependencies between steps by running them on every combination of the state bits that they read.
///
/// Formulas tell which bits a step reads and writes, and the rest of the state does not matter. A few bits have few
/// values, so the compiled code can be run on all of them.
final class StepProbe {
  private let system: TransitionSystem
  private let parts: StateParts
  private var values: StateValues
  private let words: Int
  /// Memory for one state in each `Slot`.
  private let states: UnsafeMutablePointer<UInt64>
  private let ordinal: UnsafeMutablePointer<UInt32> = .allocate(capacity: 4)
  private let answers: UnsafeMutablePointer<Answers> = .allocate(capacity: 1)
  private var images: [ImageKey: [StateParts.Image]?] = [:]
  /// How many states may still be tried.
  private var budget: Int = 1 << 21
  private(set) var hasGivenUpValues = false

  /// The places for the state that is being tried, and for its successors under one or two steps.
  enum Slot: Int, CaseIterable {
    case source, afterFirst, afterSecond, afterBoth, afterBothReversed
  }

  /// The results of evaluations that may trap. They are kept on the heap, because a trap leaves by a long jump.
  private struct Answers {
    var isTaken: Bool = false
    var areBothEnabled: Bool = false
    var secondFollowsFirst: Bool = false
    var firstFollowsSecond: Bool = false
    var holdsBefore: Bool = false
    var holdsAfter: Bool = false
  }

  private struct ImageKey: Hashable {
    var part: Int
    var bits: UInt64
  }

  typealias Step = (action: Int, ordinal: Int)

  /// The maximum number of states to try for one query.
  static let maxStates = 1 << 15

  /// `uses` has the sets of bits that are read or written together.
  init(_ system: TransitionSystem, _ parts: StateParts, _ uses: [PartBits]) {
    self.system = system
    self.parts = parts
    values = StateValues(parts, uses)
    words = system.layout.words
    states = .allocate(capacity: Slot.allCases.count * (words + 2))
    states.initialize(repeating: 0, count: Slot.allCases.count * (words + 2))
    answers.initialize(to: Answers())
  }

  deinit {
    states.deallocate()
    ordinal.deallocate()
    answers.deallocate()
  }

  func state(_ slot: Slot) -> UnsafeMutablePointer<UInt64> { states + slot.rawValue * (words + 2) }

  // MARK: States

  func put(_ state: [UInt64]) { states.update(from: state, count: state.count) }

  /// Tries each state that differs from an initial state only in the given bits, until the body returns false. States
  /// with values that never occur together are skipped.
  ///
  /// - Returns: False if there are too many states.
  func forEachState(_ bits: PartBits, _ body: () -> Bool) -> Bool {
    put(system.initialStates[0])
    let atoms = values.atoms(of: bits)
    // An atom with too many values is not in the table of pairs, so all its values are tried.
    var choices: [(atom: Int, images: [StateParts.Image])] = []
    for atom in atoms where !values.atoms[atom].isTracked {
      let part = values.atoms[atom].part
      guard let images = images(of: part, bits.bits[part] & values.atoms[atom].bits) else { return false }
      choices.append((atom, images))
    }

    let tracked = atoms.filter { values.atoms[$0].isTracked }
    let limit = min(Self.maxStates, budget)
    var count = 0
    var isDone = false
    values.forEachChoice(of: tracked) { chosen in
      for (atom, value) in zip(tracked, chosen) { values.write(value, of: atom, to: states) }
      return forEachImage(choices[...]) {
        count += 1
        if count > limit { return false }
        isDone = !body()
        return !isDone
      }
    }

    budget -= min(count, budget)
    return isDone || count <= limit
  }

  private func forEachImage(_ choices: ArraySlice<(atom: Int, images: [StateParts.Image])>, _ body: () -> Bool) -> Bool
  {
    guard let first = choices.first else { return body() }
    for image in first.images {
      values.write(image.bytes, of: first.atom, to: states)
      if !forEachImage(choices.dropFirst(), body) { return false }
    }
    return true
  }

  func images(of part: Int, _ bits: UInt64) -> [StateParts.Image]? {
    let key = ImageKey(part: part, bits: parts.parts[part].isNumber ? bits : .max)
    if let known = images[key] { return known }
    let found = parts.images(of: part, key.bits, atMost: Self.maxStates)
    images[key] = .some(found)
    return found
  }

  // MARK: Steps

  enum Outcome { case disabled, taken, fails }

  /// Takes a step if it is enabled. This can raise an evaluation error.
  private func take(_ step: Step, from source: Slot, to target: Slot) -> Bool {
    let successor = state(target)
    for word in 0..<words { successor[word] = 0 }
    var buffer = SuccessorBuffer(next: successor, room: 1, stride: words * 8, ordinals: ordinal)
    _ = system.actions[step.action].expand(state(source), &buffer, step.ordinal, step.ordinal + 1)
    if buffer.room == 1 { return false }
    system.clearBlanks(successor)
    return true
  }

  /// Like `take`, but catches evaluation errors. A step that finds a container full counts as disabled.
  func outcome(of step: Step, from source: Slot, to target: Slot) -> Outcome {
    let answers = answers
    do {
      try catchingTraps(wantsFrames: false) { [self] in answers.pointee.isTaken = take(step, from: source, to: target) }
    } catch { return error.isForLackOfRoom ? .disabled : .fails }
    return answers.pointee.isTaken ? .taken : .disabled
  }

  var ordersAgree: Bool {
    (0..<words).allSatisfy { state(.afterBoth)[$0] == state(.afterBothReversed)[$0] }
  }

  // MARK: States that can be reached

  /// Finds out which values occur together, starting from the initial states, until no step adds a new pair.
  ///
  /// - Parameter unknown: Bytes that the search changes between steps. They can have any value.
  func findValues(_ steps: [StepUses], unknown: Set<Int>, isStopped: () -> Bool) {
    for (number, atom) in values.atoms.enumerated()
    where atom.isTracked && !unknown.isDisjoint(with: values.parts.parts[atom.part].bytes) {
      values.forget(number)
    }

    for initial in system.initialStates {
      let found = initial.withUnsafeBytes { state in
        values.atoms.indices.map { values.atoms[$0].isTracked ? values.value(of: $0, in: state.baseAddress!) : nil }
      }
      for (atom, value) in found.enumerated() where values.atoms[atom].isTracked {
        guard let value else {
          values.forget(atom)
          continue
        }
        for (other, second) in found.enumerated() {
          if let second { _ = values.add(1 << UInt64(second), of: other, with: atom, value) }
        }
      }
    }

    var transfers = steps.map { ValueTransfer($0, values) }
    var effort = 0
    var isChanging = true
    while isChanging && !isStopped() {
      isChanging = false
      for index in transfers.indices where add(&transfers[index], &effort) { isChanging = true }
      if effort > Self.maxEffort {
        for atom in values.atoms.indices where values.atoms[atom].isTracked { values.forget(atom) }
        hasGivenUpValues = true
        return
      }
    }
  }

  /// The maximum number of pairs to examine before giving up.
  private static let maxEffort = 200_000_000

  /// A step as a function from the values that it reads to those that it writes.
  private struct ValueTransfer {
    var step: Step
    /// The atoms that the step depends on.
    var read: [Int]
    var written: [Int]
    /// Maps the values that the step reads to those that it writes, or to nil if it is not taken.
    var known: [[Int]: [Int]?] = [:]
    /// Whether the step must be assumed to write any value.
    var isUnknown = false
    /// The number of changes to the atoms in `read` when the step was last tried.
    var seen = -1

    init(_ uses: StepUses, _ values: StateValues) {
      step = (uses.action, uses.ordinal)
      written = values.atoms(of: uses.writes).filter { values.atoms[$0].isTracked }
      // If an atom is only partly written, its other bits are kept, so it counts as read.
      let partlyWritten = written.filter { atom in
        let part = values.atoms[atom].part
        return values.atoms[atom].bits & values.parts.bits(of: part) & ~uses.writes.bits[part] != 0
      }
      let all = values.atoms(of: uses.reads)
      read = Set(all + partlyWritten).sorted().filter { values.atoms[$0].isTracked }
      isUnknown = uses.isGroup || all.contains { !values.atoms[$0].isTracked }
    }
  }

  /// The maximum number of value combinations to try for one step.
  private static let maxChoices = 1 << 13

  /// Adds the values that a step leads to. Returns true if any were new.
  private func add(_ transfer: inout ValueTransfer, _ effort: inout Int) -> Bool {
    let seen = transfer.read.reduce(0) { $0 + values.changes[$1] }
    if transfer.written.isEmpty || seen == transfer.seen { return false }
    transfer.seen = seen

    var choices: [[Int]] = []
    if !transfer.isUnknown {
      values.forEachChoice(of: transfer.read) {
        choices.append($0)
        return choices.count <= Self.maxChoices
      }
      transfer.isUnknown = choices.count > Self.maxChoices
    }

    func forget() -> Bool {
      for atom in transfer.written { values.forget(atom) }
      transfer.written = []
      return true
    }
    if transfer.isUnknown { return forget() }

    effort += choices.count * values.atoms.count * (transfer.read.count + transfer.written.count + 1)
    var isNew = false
    for choice in choices {
      let after: [Int]?
      if let known = transfer.known[choice] {
        after = known
      } else {
        after = result(of: transfer, choice)
        transfer.known[choice] = .some(after)
      }
      guard let after else { continue }
      if after.contains(-1) { return forget() }

      for other in values.atoms.indices where values.atoms[other].isTracked {
        var found = values.atoms[other].all
        if let position = transfer.written.firstIndex(of: other) {
          found = 1 << UInt64(after[position])
        } else {
          for (atom, value) in zip(transfer.read, choice) { found &= values.values(of: other, with: atom, value) }
        }
        for (atom, value) in zip(transfer.written, after) where values.add(found, of: other, with: atom, value) {
          isNew = true
        }
      }
    }
    return isNew
  }

  private func result(of transfer: ValueTransfer, _ choice: [Int]) -> [Int]? {
    put(system.initialStates[0])
    for (atom, value) in zip(transfer.read, choice) { values.write(value, of: atom, to: states) }
    guard outcome(of: transfer.step, from: .source, to: .afterFirst) == .taken else { return nil }
    return transfer.written.map { values.value(of: $0, in: state(.afterFirst)) ?? -1 }
  }

  // MARK: Two steps

  struct Relation {
    /// Whether the order of the steps matters, or one step disables the other.
    var conflicts = false
    var firstEnablesSecond = false
    var secondEnablesFirst = false

    var isFull: Bool { conflicts && firstEnablesSecond && secondEnablesFirst }
  }

  /// Nil if there are too many states to try.
  func relation(_ first: Step, _ second: Step, _ bits: PartBits) -> Relation? {
    var relation = Relation()
    let isDone = forEachState(bits) {
      note(first, second, &relation)
      return !relation.isFull
    }
    return isDone ? relation : nil
  }

  /// The dependencies that are visible in a sample of states. There may be more.
  func relation(_ first: Step, _ second: Step, in states: [[UInt64]]) -> Relation {
    var relation = Relation()
    for state in states where !relation.isFull {
      put(state)
      note(first, second, &relation)
    }
    return relation
  }

  private func note(_ first: Step, _ second: Step, _ relation: inout Relation) {
    let answers = answers
    do {
      try catchingTraps(wantsFrames: false) { [self] in
        let isFirst = take(first, from: .source, to: .afterFirst)
        let isSecond = take(second, from: .source, to: .afterSecond)
        answers.pointee.secondFollowsFirst = isFirst && take(second, from: .afterFirst, to: .afterBoth)
        answers.pointee.firstFollowsSecond = isSecond && take(first, from: .afterSecond, to: .afterBothReversed)
        answers.pointee.areBothEnabled = isFirst && isSecond
      }
    } catch { return noteFailing(first, second, &relation) }

    let found = answers.pointee
    if found.areBothEnabled {
      if !found.secondFollowsFirst || !found.firstFollowsSecond || !ordersAgree { relation.conflicts = true }
    } else {
      if found.secondFollowsFirst { relation.firstEnablesSecond = true }
      if found.firstFollowsSecond { relation.secondEnablesFirst = true }
    }
  }

  private func noteFailing(_ first: Step, _ second: Step, _ relation: inout Relation) {
    let one = outcome(of: first, from: .source, to: .afterFirst)
    let other = outcome(of: second, from: .source, to: .afterSecond)
    let otherAfter = one == .taken ? outcome(of: second, from: .afterFirst, to: .afterBoth) : .disabled
    let oneAfter = other == .taken ? outcome(of: first, from: .afterSecond, to: .afterBothReversed) : .disabled
    switch (one, other) {
    case (.taken, .taken):
      let isSame = oneAfter == otherAfter && (oneAfter == .fails || oneAfter == .taken && ordersAgree)
      if !isSame { relation.conflicts = true }
    case (.fails, .taken): if oneAfter != .fails { relation.conflicts = true }
    case (.taken, .fails): if otherAfter != .fails { relation.conflicts = true }
    case (.taken, .disabled): if otherAfter != .disabled { relation.firstEnablesSecond = true }
    case (.disabled, .taken): if oneAfter != .disabled { relation.secondEnablesFirst = true }
    default: break
    }
  }

  // MARK: A step and a predicate

  struct Effect {
    var makesTrue = false
    var makesFalse = false
  }

  /// The ways in which a step can change a predicate; nil if there are too many states to try.
  func effect(_ step: Step, on predicate: @escaping (UnsafeRawPointer) -> Bool, _ bits: PartBits) -> Effect? {
    var effect = Effect()
    let answers = answers
    let isDone = forEachState(bits) {
      do {
        try catchingTraps(wantsFrames: false) { [self] in
          answers.pointee.isTaken = take(step, from: .source, to: .afterFirst)
          if answers.pointee.isTaken {
            answers.pointee.holdsBefore = predicate(state(.source))
            answers.pointee.holdsAfter = predicate(state(.afterFirst))
          }
        }
      } catch {
        // If the predicate itself fails, assume that the step can change it either way.
        answers.pointee.isTaken = outcome(of: step, from: .source, to: .afterFirst) == .taken
        if answers.pointee.isTaken {
          effect.makesTrue = true
          effect.makesFalse = true
        }
        return !answers.pointee.isTaken
      }

      let found = answers.pointee
      if !found.isTaken { return true }
      if found.holdsBefore && !found.holdsAfter { effect.makesFalse = true }
      if !found.holdsBefore && found.holdsAfter { effect.makesTrue = true }
      return !effect.makesTrue || !effect.makesFalse
    }
    return isDone ? effect : nil
  }

  /// Nil if there are too many states to try.
  func violates(
    _ step: Step, _ predicate: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool, _ bits: PartBits
  ) -> Bool? {
    var isViolated = false
    let answers = answers
    let isDone = forEachState(bits) {
      if outcome(of: step, from: .source, to: .afterFirst) != .taken { return true }
      let before = state(.source)
      let after = state(.afterFirst)
      do {
        try catchingTraps(wantsFrames: false) { answers.pointee.holdsAfter = predicate(before, after) }
        isViolated = !answers.pointee.holdsAfter
      } catch { isViolated = true }
      return !isViolated
    }
    return isDone ? isViolated : nil
  }
}
