internal import CDistCheckEngine
import DistCheckRuntime

/// The set of states at which an automaton can be entered, with one bit for each state number.
///
/// Restoring a state takes much longer than evaluating a few atoms, so one pass over the states serves all properties.
final class EntryStates {
  let automaton: ProductAutomaton
  private let memory: PagedMemory

  private init?(_ automaton: ProductAutomaton, numberLimit: Int) {
    guard let memory = PagedMemory(byteCount: (numberLimit / 64 + 1) * 8) else { return nil }
    self.automaton = automaton
    self.memory = memory
  }

  deinit { memory.release() }

  private var words: UnsafeMutablePointer<UInt64> { memory.base.assumingMemoryBound(to: UInt64.self) }
  var byteCount: Int { memory.byteCount }

  @inline(__always)
  func contains(_ number: Int) -> Bool {
    assert(number >= 0 && number / 8 < byteCount)
    return words[number &>> 6] &>> UInt64(number & 63) & 1 != 0
  }

  /// The next entry state in the same word of the bit set, or `number` itself if there is none.
  @inline(__always)
  func nearest(after number: Int) -> Int {
    let rest = words[number &>> 6] &>> UInt64(number & 63) & ~1
    return number &+ rest.trailingZeroBitCount & 63
  }

  /// Finds the entry states of the automata that can be entered at any point of a behaviour, but not in every state.
  ///
  /// - Returns: An empty array if there is nothing to gain, the search has to stop, or the specification has an
  ///   evaluation error. The check of each property then finds the entry states itself.
  static func find<Store>(for automata: [ProductAutomaton], by livenessPool: LivenessWorkerPool<Store>) -> [EntryStates]
  {
    let limit = livenessPool.members[0].expansion.store.numberLimit
    // Use at most 32 bit sets, so that they need no more memory than one product search.
    let all = automata.filter(\.hasGuardedEntries).prefix(32).compactMap { EntryStates($0, numberLimit: limit) }
    guard all.count > 1 else { return [] }
    let workers = livenessPool.members.map { Worker(all, $0) }
    let isDone = livenessPool.forEachNumber { worker, number in workers[worker].visit(number) }
    return isDone && !workers.contains(where: \.isGivenUp) ? all : []
  }

  private final class Worker<Store: NumberedStore> {
    /// The automata are unmanaged to avoid reference counting for every state.
    private let sets: [(automaton: Unmanaged<ProductAutomaton>, words: UnsafeMutablePointer<UInt64>)]
    private let member: LivenessWorkerPool<Store>.Member
    private var visited = 0
    private(set) var isGivenUp = false

    init(_ all: [EntryStates], _ member: LivenessWorkerPool<Store>.Member) {
      sets = all.map { (.passRetained($0.automaton.copy()), $0.words) }
      self.member = member
    }

    deinit { for set in sets { set.automaton.release() } }

    /// - Returns: Whether to continue.
    func visit(_ number: Int) -> Bool {
      member.expansion.loadInTurn(number)
      for (automaton, words) in sets {
        let isEntry = automaton._withUnsafeGuaranteedRef { automaton in
          let letter = automaton.letter(member.expansion.source)
          return automaton.entries.contains { $0.admits(letter) }
        }
        if isEntry { _ = ce_or(words + number &>> 6, 1 &<< UInt64(number & 63)) }
      }
      visited += 1
      if visited & 63 == 0 && member.shouldStop(0) { isGivenUp = true }
      return !isGivenUp
    }
  }
}
