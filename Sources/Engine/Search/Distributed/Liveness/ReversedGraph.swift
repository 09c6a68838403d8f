import DistCheckCluster
import DistCheckGraphs
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// One rank's part of the graph of all states: the states that it owns, and the steps that lead to them.
///
/// The graph is explored again instead of being built from the search's store, which has no steps and may be on disk.
final class ReversedGraph {
  /// A step, as stored by the owner of its target. Only the owner of the source can interpret `source` and `label`.
  struct Edge {
    var source: UInt32
    var label: UInt32
    var rank: UInt32
  }

  struct Label {
    var choice = Path.Choice(action: 0, ordinal: 0)
    /// The step's fairness condition, or -1 if it has none.
    var condition = -1
    /// For each property, the step atoms that are true.
    var letters: [UInt64] = []
  }

  let system: TransitionSystem
  let rounds: Rounds
  let states: StateSet
  /// The initial states come first in `states`.
  private(set) var initialCount = 0
  private(set) var edges = CompressedRows<Int, Edge>([[Edge]]()) { $0 }
  private(set) var labels: [Label] = []
  private(set) var valuations: [StepRecorder.Valuation] = []
  /// The index of each state's valuation.
  private(set) var valuationOf: [UInt32] = []
  /// The fairness conditions, numbered in the same way on all ranks.
  let conditions: FairnessConditions
  /// Collects the pooled values for each rank. It is empty if the states have none.
  private let parcels: [ValueParcels]
  private var steps: [(target: UInt32, edge: Edge)] = []

  init(_ system: TransitionSystem, _ rounds: Rounds) {
    self.system = system
    self.rounds = rounds
    states = StateSet(words: system.packing.width)
    conditions = FairnessConditions(system)
    parcels = (0..<rounds.world.size).compactMap { _ in ValueParcels(system) }
  }

  /// The memory in use during exploration, including the space needed to sort the steps. A graph with too many states
  /// for 31-bit numbers reports a size that exceeds any limit.
  var byteCount: Int {
    guard states.count < 1 << 30 else { return .max / 2 }
    return states.memory + 12 * valuationOf.count + 16 * steps.capacity + 12 * (steps.count + edges.elements.count)
  }

  /// Explores the graph. This is a collective operation.
  ///
  /// - Parameter lastLevel: The last level to include. Steps to deeper states are left out.
  /// - Returns: This rank's first evaluation error, with the index of its automaton. If any rank has an error, the
  ///   graph is incomplete.
  func explore(
    _ automata: [ProductAutomaton], lastLevel: Int?, _ pool: WorkerPool
  ) throws(LivenessOutcome.Obstacle) -> Findings.FailedEvaluation? {
    let ownership = Ownership(rank: rounds.world.rank, size: rounds.world.size)
    let recorders = (0..<pool.count).map { StepRecorder(system, automata, ownership, worker: $0, of: pool.count) }
    addInitialStates(ownership)

    var explored = 0
    var depth = 1
    var errors = [Findings.FailedEvaluation?](repeating: nil, count: pool.count)
    while rounds.world.sum(states.count - explored) > 0 {
      let levelEnd = states.count
      valuationOf += repeatElement(0, count: levelEnd - explored)
      let receive = { [self, depth] in addSteps($0, from: $1, addsStates: depth != lastLevel) }
      repeat {
        // Size the round on the assumption that a state has a few dozen successors.
        let range = explored..<min(levelEnd, explored + rounds.share(ofWords: 32 * (states.words + 1)))
        errors.withUnsafeMutableBufferPointer { [depth] errors in
          _ = pool.forEachRange(of: range.count, by: 64) { worker, part in
            let numbers = range.lowerBound + part.lowerBound..<range.lowerBound + part.upperBound
            errors[worker] = errors[worker] ?? expand(numbers, depth: depth, recorders[worker])
            return true
          }
        }
        explored = range.upperBound
        recorders.forEach(collect)
        sendValues()
      } while try rounds.exchange(isBusy: explored < levelEnd, bytes: byteCount, receive)

      let error = errors.compactMap { $0 }.min { $0.at.precedes($1.at) }
      if rounds.world.sum(error == nil ? 0 : 1) > 0 { return error }
      depth += 1
    }

    edges = CompressedRows(rowCount: states.count, count: steps.count) {
      Int(steps[$0].target)
    } element: {
      steps[$0].edge
    }
    steps = []
    adoptTables(of: recorders)
    return nil
  }

  private func addInitialStates(_ ownership: Ownership) {
    let packer = StatePacker(system.packing, system.symmetry)
    defer { packer.deallocate() }
    for state in system.initialStates where system.isWithinConstraint(state) {
      let packed = packer.pack(state)
      if ownership.owner(of: packed, width: packed.count) == ownership.rank { _ = states.insert(packed) }
    }
    initialCount = states.count
  }

  private func expand(_ numbers: Range<Int>, depth: Int, _ recorder: StepRecorder) -> Findings.FailedEvaluation? {
    do {
      try catchingEvaluationErrors { [states] in
        for number in numbers { recorder.expand(states[number], number: number) }
      }
      return nil
    } catch {
      // An evaluation that does not terminate is abandoned only after the search has been stopped. The next exchange
      // between the ranks reports that stop, so there is no error to report here.
      if error.isEndless { return nil }
      let position = Position.state(packedState(recorder.current.state), depth: depth, nil)
      return Findings.FailedEvaluation(part: .property(recorder.current.property), at: position, fault: error)
    }
  }

  func packedState(_ number: Int) -> [UInt64] { Array(UnsafeBufferPointer(start: states[number], count: states.words)) }

  private func collect(_ recorder: StepRecorder) {
    for (state, valuation) in recorder.expanded { valuationOf[state] = UInt32(valuation) }
    recorder.expanded.removeAll(keepingCapacity: true)
    for owner in recorder.outgoing.indices {
      rounds.outgoing[owner] += recorder.outgoing[owner]
      recorder.outgoing[owner].removeAll(keepingCapacity: true)
    }
  }

  /// Sends the pooled values of the outgoing states ahead. The search has sent most of them before, but not those of the
  /// states that symmetry has let it skip. This is a collective operation.
  private func sendValues() {
    guard !parcels.isEmpty else { return }
    let sent = zip(parcels, rounds.outgoing).map { parcels, words in
      words.withUnsafeBufferPointer { parcels.parcel(forPacked: $0, gap: 1) }
    }
    for parcel in rounds.world.allToAll(sent) { ValueParcels.open(parcel) }
  }

  private func addSteps(_ words: UnsafeBufferPointer<UInt64>, from rank: Int, addsStates: Bool) {
    for first in stride(from: 0, to: words.count, by: states.words + 1) {
      let state = words.baseAddress! + first + 1
      guard let target = addsStates ? states.insert(state).index : states.index(of: state) else { continue }
      let edge = Edge(
        source: UInt32(words[first] >> 32), label: UInt32(truncatingIfNeeded: words[first]), rank: UInt32(rank))
      steps.append((UInt32(target), edge))
    }
  }

  /// Merges the workers' tables into a common numbering, because workers discover the fairness conditions in different
  /// orders. This is a collective operation.
  private func adoptTables(of recorders: [StepRecorder]) {
    var writer = WordWriter()
    for own in recorders.map(\.conditions) {
      for (assumption, argument) in zip(own.owners, own.arguments) {
        writer.put(assumption)
        writer.put(argument.map { UInt64($0) })
      }
    }

    for var reader in rounds.world.allGather(writer.words).map({ WordReader($0) }) {
      while !reader.isAtEnd {
        _ = conditions.condition(of: reader.number(), argument: reader.words().map { UInt8($0) })
      }
    }

    let workers = recorders.count
    labels = Array(repeating: Label(), count: recorders.map(\.labels.count).max()! * workers)
    valuations = Array(repeating: StepRecorder.Valuation(), count: recorders.map(\.valuations.count).max()! * workers)
    for (worker, recorder) in recorders.enumerated() {
      let common = zip(recorder.conditions.owners, recorder.conditions.arguments).map {
        conditions.condition(of: $0, argument: $1)
      }
      for own in 0..<recorder.labels.count {
        let words = UnsafeBufferPointer(start: recorder.labels[own], count: recorder.labels.words)
        labels[own * workers + worker] = Label(
          choice: Path.Choice(action: Int(words[0]), ordinal: Int(words[1])),
          condition: words[2] == 0 ? -1 : common[Int(words[2]) - 1], letters: Array(words[3...]))
      }
      for (own, var valuation) in recorder.valuations.enumerated() {
        valuation.enabled = valuation.enabled.map { common[$0] }
        valuations[own * workers + worker] = valuation
      }
    }
  }
}
