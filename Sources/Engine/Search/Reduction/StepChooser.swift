import DistCheckKernel
import DistCheckRuntime

/// Chooses a sufficient subset of a state's steps to explore: the enabled steps of a stubborn set.
///
/// A set of steps is stubborn in a state if
/// - for each enabled step, it contains the steps that conflict with that step, and
/// - for each disabled step, it contains all steps that can make one particular false condition of that step true.
///
/// Steps outside the set then neither enable nor disable a step in the set, and commute with it. To find a small set,
/// the chooser starts from each enabled step in turn and adds the missing steps. (Valmari, "Stubborn Sets for Reduced
/// State Space Generation", 1989; with conditions in place of processes: Laarman, Pater, van de Pol and Hansen,
/// "Guard-Based Partial-Order Reduction", 2013.)
///
/// The choice depends only on which steps are enabled and which conditions are true, so it is cached under that key.
struct StepChooser {
  /// The number of words in a set of steps, and in a set of conditions.
  let words: Int
  private let conditionWords: Int
  private let actionCount: Int
  private let stepCount: Int
  private let conditionCount: Int
  private let actions: UnsafeMutablePointer<StepRelation.Action>
  private let groups: UnsafeMutablePointer<UInt64>
  private let conflicts: UnsafeMutablePointer<UInt64>
  private let enablers: UnsafeMutablePointer<UInt64>
  /// For each step, the index of its first condition in `guards`; then the end of the last step's conditions.
  private let guardStarts: UnsafeMutablePointer<Int32>
  private let guards: UnsafeMutablePointer<Int32>
  /// For each condition, the index of its first element in `bits`; then the end of the last condition's elements.
  private let bitStarts: UnsafeMutablePointer<Int32>
  private let bits: UnsafeMutablePointer<Bits>
  private let tables: UnsafeMutablePointer<Int>
  private let values: UnsafeMutablePointer<UInt64>
  private let conditionEnablers: UnsafeMutablePointer<UInt64>

  /// The enabled steps. The caller clears this set with `begin`, and then fills it.
  let enabled: UnsafeMutablePointer<UInt64>
  /// The enabled steps that are to be explored.
  let chosen: UnsafeMutablePointer<UInt64>
  private let truth: UnsafeMutablePointer<UInt64>
  private let set: UnsafeMutablePointer<UInt64>
  private let done: UnsafeMutablePointer<UInt64>
  /// The enabled steps whose smallest stubborn set is known, or known to be too large.
  private let tried: UnsafeMutablePointer<UInt64>
  /// The cache of choices. Each entry has a word that marks it as used, then its key, then the choice.
  private let memory: UnsafeMutablePointer<UInt64>

  private static var memorySize: Int { 1 << 12 }

  private struct Bits {
    var word: Int32
    var shift: UInt8
    var indexShift: UInt8
    var mask: UInt64
  }

  init(_ relation: StepRelation) {
    actionCount = relation.actions.count
    stepCount = relation.count
    conditionCount = relation.conditions.count
    words = max(1, (stepCount + 63) / 64)
    conditionWords = max(1, (conditionCount + 63) / 64)

    actions = .copying(relation.actions)
    groups = .copying(relation.groups.words)
    conflicts = .copying(relation.conflicts.flatMap(\.words))
    enablers = .copying(relation.enablers.flatMap(\.words))
    guardStarts = .copying(Self.starts(relation.guards))
    guards = .copying(relation.guards.flatMap { $0.map { Int32($0) } })
    bitStarts = .copying(Self.starts(relation.conditions.map(\.bits)))

    var bits: [Bits] = []
    var tables: [Int] = []
    var values: [UInt64] = []
    for condition in relation.conditions {
      var indexShift = 0
      for run in condition.bits {
        bits.append(
          Bits(
            word: Int32(run.word), shift: UInt8(run.first), indexShift: UInt8(indexShift),
            mask: UInt64.max >> UInt64(64 - run.count)))
        indexShift += run.count
      }
      precondition(condition.values.count == 1 << indexShift)
      tables.append(values.count * 64)
      var words = Array(repeating: UInt64(0), count: (condition.values.count + 63) / 64)
      for (index, value) in condition.values.enumerated() where value { words[index / 64] |= 1 << UInt64(index % 64) }
      values += words
    }
    self.bits = .copying(bits)
    self.tables = .copying(tables)
    self.values = .copying(values)
    conditionEnablers = .copying(relation.conditions.flatMap(\.enablers.words))

    let none = Array(repeating: UInt64(0), count: words)
    enabled = .copying(none)
    chosen = .copying(none)
    set = .copying(none)
    done = .copying(none)
    tried = .copying(none)
    truth = .filled(with: 0, count: conditionWords)
    memory = .filled(with: 0, count: Self.memorySize * (1 + 2 * words + conditionWords))
  }

  private static func starts<Element>(_ lists: [[Element]]) -> [Int32] {
    lists.reduce(into: [0]) { $0.append($0.last! + Int32($1.count)) }
  }

  func deallocate() {
    actions.deinitialize(count: actionCount).deallocate()
    for sets in [
      groups, conflicts, enablers, values, conditionEnablers, enabled, chosen, truth, set, done, tried, memory,
    ] {
      sets.deallocate()
    }
    for numbers in [guardStarts, guards, bitStarts] { numbers.deallocate() }
    bits.deallocate()
    tables.deallocate()
  }

  // MARK: A state

  @inline(__always)
  func begin() { for word in 0..<words { enabled[word] = 0 } }

  @inline(__always)
  func step(_ action: Int, _ ordinal: UInt32, in state: UnsafePointer<UInt64>) -> Int {
    switch actions[action].division {
    case .none: actions[action].first
    case .instances: actions[action].first &+ Int(ordinal)
    case .kinds(let kind): actions[action].first &+ kind(state, Int(ordinal))
    }
  }

  @inline(__always)
  func enable(_ step: Int) { enabled[step &>> 6] |= 1 &<< UInt64(step & 63) }

  @inline(__always)
  func isChosen(_ step: Int) -> Bool { Self.contains(chosen, step) }

  @inline(__always)
  private static func contains(_ set: UnsafeMutablePointer<UInt64>, _ step: Int) -> Bool {
    set[step &>> 6] &>> UInt64(step & 63) & 1 == 1
  }

  /// Returns whether some enabled steps were left out.
  func choose(in state: UnsafePointer<UInt64>) -> Bool {
    evaluate(state)

    var key: UInt64 = 0x9E37_79B9_7F4A_7C15
    for word in 0..<words { key = mix(key, enabled[word]) }
    for word in 0..<conditionWords { key = mix(key, truth[word]) }
    let entry = memory + Int(truncatingIfNeeded: key & UInt64(Self.memorySize - 1)) * (1 + 2 * words + conditionWords)
    let result = entry + 1 + words + conditionWords
    if !isKnown(entry) {
      find()
      entry[0] = 1
      for word in 0..<words { entry[1 + word] = enabled[word] }
      for word in 0..<conditionWords { entry[1 + words + word] = truth[word] }
      for word in 0..<words { result[word] = chosen[word] }
    }

    var isReduced = false
    for word in 0..<words {
      chosen[word] = result[word]
      if chosen[word] != enabled[word] { isReduced = true }
    }
    return isReduced
  }

  @inline(__always)
  private func isKnown(_ entry: UnsafeMutablePointer<UInt64>) -> Bool {
    if entry[0] == 0 { return false }
    for word in 0..<words where entry[1 &+ word] != enabled[word] { return false }
    for word in 0..<conditionWords where entry[1 &+ words &+ word] != truth[word] { return false }
    return true
  }

  @inline(__always)
  private func evaluate(_ state: UnsafePointer<UInt64>) {
    for word in 0..<conditionWords { truth[word] = 0 }
    for condition in 0..<conditionCount {
      var index: UInt64 = 0
      var k = Int(bitStarts[condition])
      let end = Int(bitStarts[condition &+ 1])
      while k < end {
        index |= (state[Int(bits[k].word)] &>> UInt64(bits[k].shift) & bits[k].mask) &<< UInt64(bits[k].indexShift)
        k &+= 1
      }
      let bit = tables[condition] &+ Int(truncatingIfNeeded: index)
      truth[condition &>> 6] |= (values[bit &>> 6] &>> UInt64(bit & 63) & 1) &<< UInt64(condition & 63)
    }
  }

  // MARK: Stubborn sets

  private func find() {
    var least = 0
    for word in 0..<words {
      chosen[word] = enabled[word]
      tried[word] = 0
      least += enabled[word].nonzeroBitCount
    }
    for seed in 0..<stepCount where least > 1 && Self.contains(enabled, seed) {
      let found = close(over: seed, below: least)
      tried[seed / 64] |= 1 << UInt64(seed % 64)
      guard let count = found else { continue }
      least = count
      for word in 0..<words { chosen[word] = set[word] & enabled[word] }
    }
  }

  /// Builds a stubborn set that contains `seed`, as small as the heuristic can make it.
  ///
  /// - Returns: The number of enabled steps in the set, or nil as soon as that number reaches the limit.
  private func close(over seed: Int, below limit: Int) -> Int? {
    for word in 0..<words {
      set[word] = 0
      done[word] = 0
    }
    set[seed / 64] = 1 << UInt64(seed % 64)
    var count = 1
    while let step = next() {
      done[step / 64] |= 1 << UInt64(step % 64)
      if Self.contains(enabled, step) {
        add(conflicts + step * words)
        // A step that groups several instances may include disabled ones, so add its enablers too.
        if Self.contains(groups, step) { add(enablers + step * words) }
      } else {
        add(reason(for: step))
      }

      count = 0
      var isTried = false
      for word in 0..<words {
        count += (set[word] & enabled[word]).nonzeroBitCount
        if set[word] & tried[word] != 0 { isTried = true }
      }
      // Give up if the set contains a step that was already tried. It would include that step's stubborn set, which is
      // no smaller than the best so far.
      if count >= limit || isTried { return nil }
    }
    return count
  }

  /// The next step to process. Enabled steps come first, so that an oversized set is detected early.
  private func next() -> Int? {
    for word in 0..<words {
      let rest = set[word] & enabled[word] & ~done[word]
      if rest != 0 { return word * 64 + rest.trailingZeroBitCount }
    }
    for word in 0..<words {
      let rest = set[word] & ~done[word]
      if rest != 0 { return word * 64 + rest.trailingZeroBitCount }
    }
    return nil
  }

  private func add(_ steps: UnsafeMutablePointer<UInt64>) {
    for word in 0..<words { set[word] |= steps[word] }
  }

  /// The enablers of a disabled step: those of the false condition that adds the fewest steps to the set.
  private func reason(for step: Int) -> UnsafeMutablePointer<UInt64> {
    var best = enablers + step * words
    var least = Int.max
    for guardIndex in guardStarts[step]..<guardStarts[step + 1] {
      let condition = Int(guards[Int(guardIndex)])
      if Self.contains(truth, condition) { continue }
      let steps = conditionEnablers + condition * words
      var cost = 0
      for word in 0..<words {
        let new = steps[word] & ~set[word]
        cost += new.nonzeroBitCount + (new & enabled[word]).nonzeroBitCount * stepCount
      }
      if cost < least {
        best = steps
        least = cost
      }
    }
    return best
  }
}
