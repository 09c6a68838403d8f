import DistCheckKernel
import DistCheckSymmetry

// Translates between the search's store and whole states, for counterexamples and for tests on samples.
extension SaturatedSearch {
  package struct CoreStep {
    package var choice: Path.Choice
    package var target: [UInt64]
    package var sent: [[UInt64]]
    /// Whether the step leads to another stored state, even if it has the same core.
    package var advances: Bool
  }

  /// The number of states that were ever stored, including those that were covered later.
  package var storedStates: Int { store.states.count }
  package var coreCount: Int { graph.cores.count }
  package var statesOutsideConstraint: Int { workers.reduce(0) { $0 + $1.statesOutsideConstraint } }

  package func coverage(of action: Int) -> ActionCoverage {
    workers.reduce(into: ActionCoverage()) { $0 += $1.coverage[action] }
  }

  @inline(never)
  package func core(of state: Int) -> [UInt64] {
    var core = [UInt64](repeating: 0, count: networks.stateWords)
    graph.unpack(Int(store.states[state].core), into: &core)
    return core
  }

  package func records(of state: Int) -> [[UInt64]] {
    var records: [[UInt64]] = []
    for message in 0..<messages.count where store.messages(of: state).contains(message) {
      records.append(copy(messages.records[message], count: networks.recordWords))
    }
    return records
  }

  /// The states in which a finished search has run the specification's code: each core, alone and with each message that
  /// may be in flight there.
  package var evaluatedStates: AnySequence<[UInt64]> { AnySequence((0..<coreCount).lazy.flatMap(states(ofCore:))) }

  @inline(never)
  private func states(ofCore number: Int) -> [[UInt64]] {
    var core = [UInt64](repeating: 0, count: networks.stateWords)
    graph.unpack(number, into: &core)
    return [core]
      + (0..<messages.count).filter { store.possible.contains($0, in: number) }.map { message in
        var state = core
        networks.insert(messages.records[message], into: &state)
        return state
      }
  }

  /// The cores on the way to a stored state. Under symmetry, they are permuted so that a step leads from each to the next.
  @_optimize(none)
  package func cores(leadingTo state: Int) -> [[UInt64]] {
    var lineage = [state]
    while store.states[lineage.last!].parent >= 0 { lineage.append(Int(store.states[lineage.last!].parent)) }

    var cores: [[UInt64]] = []
    for state in lineage.reversed() {
      if store.states[state].permutation != 0 { cores = images(of: cores, under: Int(store.states[state].permutation)) }
      cores.append(core(of: state))
    }
    return cores
  }

  /// The count includes the identity, which has the number 0.
  package var permutationCount: Int { 1 + (group?.count ?? 0) }

  @_optimize(none)
  package func images(of cores: [[UInt64]], under permutation: Int) -> [[UInt64]] {
    var images = cores
    for index in cores.indices where permutation != 0 {
      group?.permute(cores[index], by: permutation - 1, into: &images[index])
    }
    return images
  }

  /// The steps that receive `message` or, if it is nil, the steps that need no message. Returns nil after an evaluation
  /// error.
  @_optimize(none)
  package func steps(from core: [UInt64], receiving message: [UInt64]?) -> [CoreStep]? {
    let runner = workers[0].runner
    assert(core.count <= networks.stateWords)
    runner.core.update(from: core, count: core.count)
    runner.begin()
    let error = runner.guarded(isTrial: true) {
      if let message { runner.addSteps(receiving: message) } else { runner.addSpontaneousSteps() }
    }
    guard error == nil else { return nil }

    var steps: [CoreStep] = []
    for index in runner.steps.indices {
      let step = runner.steps[index]
      steps.append(
        CoreStep(
          choice: Path.Choice(action: step.action, ordinal: step.ordinal),
          target: copy(runner.target(of: index), count: core.count),
          sent: step.sent.map { copy(runner.record($0), count: networks.recordWords) }, advances: step.advances))
    }
    return steps
  }

  /// Whether a stored state covers this state or a symmetric one, with message classes that were verified for its
  /// messages.
  ///
  /// If several permutations give the same canonical core, the store may have the messages for only one of them.
  package func covers(_ state: [UInt64]) -> Bool {
    var isCovered = false
    for permutation in 0..<permutationCount where !isCovered {
      withStoredForm(of: images(of: [state], under: permutation)[0]) { packed, set, _ in
        guard let core = graph.cores.number(of: packed), store.covers(set, in: core) else { return }
        isCovered = (0..<messages.count).allSatisfy { !set.contains($0) || store.possible.contains($0, in: core) }
      }
    }
    return isCovered
  }

  /// Converts a state to its stored form, and calls the body with the packed canonical core, the set of messages and
  /// the canonicalising permutation. The body is not called if the state has a message that the search has never seen.
  @inline(never)
  func withStoredForm(of state: [UInt64], _ body: (UnsafePointer<UInt64>, MessageSet, Int) -> Void) {
    let packed = UnsafeMutablePointer<UInt64>.filled(with: 0, count: graph.cores.width + store.setWidth)
    defer { packed.deallocate() }

    var core = networks.core(of: state)
    let permutation = workers[0].canonicalize(&core)
    graph.coreProjection.pack(core, into: packed)

    let set = MessageSet(words: packed + graph.cores.width, width: store.setWidth)
    for record in networks.messages(in: state) {
      guard let message = messages.records.number(of: record) else { return }
      set.insert(messages.image(of: message, under: permutation))
    }
    body(packed, set, permutation)
  }

  @inline(never)
  private func copy(_ words: UnsafePointer<UInt64>, count: Int) -> [UInt64] {
    Array(UnsafeBufferPointer(start: words, count: count))
  }
}
