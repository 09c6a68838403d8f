import DistCheckKernel
import DistCheckSymmetry

// Translates the state and choice numbers of a Markov model back to steps of its specification.
extension MarkovSearch {
  func packed(_ state: Int) -> [UInt64] {
    Array(UnsafeBufferPointer(start: graph.states[state], count: graph.states.width))
  }

  /// The first outcome of a choice. Returns nil for the choice that combines all steps with rates, and for the choice
  /// to stay idle.
  private func step(_ choice: Int, of state: Int) -> Path.Choice? {
    let recorder = ChoiceRecorder(graph.system, graph.parts)
    ignoringTraps { [self] in recorder.record(graph.states[state]) }
    defer { recorder.removeAll() }
    guard recorder.instances.all.indices.contains(choice), whole.actions[recorder.instances[choice].action].rate == nil
    else { return nil }
    return Path.Choice(action: recorder.instances[choice].action, ordinal: recorder.instances[choice].ordinal)
  }

  /// One-line descriptions of a state and of one of its choices.
  package func decision(_ choice: Int, in state: Int) -> (state: String, step: String) {
    let system = graph.system
    let words = graph.system.packing.unpack(packed(state))
    let title = step(choice, of: state).map {
      system.actions[$0.action].outcomes?.title(of: $0.ordinal, in: words) ?? system.title(of: $0, in: words)
    }
    guard case .record(let fields) = system.layout.value(at: words) else { return ("", title ?? "no step") }
    return (fields.map { "\($0.name): \($0.value)" }.joined(separator: ", "), title ?? "no step")
  }

  /// An execution through the states of a path or, under symmetry, through their orbits.
  package func trace(of path: MarkovPath) -> Trace? {
    let system = graph.system
    let scan = SuccessorScan(system)
    let packer = StatePacker(system.packing, system.symmetry)
    defer {
      scan.deallocate()
      packer.deallocate()
    }

    guard let initial = system.initialStates.firstIndex(where: { packer.pack($0) == packed(path.start) }) else {
      return nil
    }

    let sources = [path.start] + path.steps.map(\.target)
    let wanted = zip(path.steps, sources).map { (choice: step($0.choice, of: $1), target: packed($0.target)) }
    let found = unlessFailing { () -> Path? in
      var found = Path(initial: initial, choices: [])
      var state = system.initialStates[initial]
      for (choice, target) in wanted where choice != nil || system.isInContinuousTime {
        var match: (choice: Path.Choice, state: [UInt64])?
        scan.forEachSuccessor(of: state, action: choice?.action) { candidate, words in
          let successor = Array(UnsafeBufferPointer(start: words, count: state.count))
          guard packer.pack(successor) == target else { return true }
          match = (candidate, successor)
          // An instance's other outcomes are numbered after its first outcome.
          return candidate.ordinal < choice?.ordinal ?? 0
        }
        guard let match else { return nil }
        found.choices.append(match.choice)
        state = match.state
      }
      return found
    }
    guard let found else { return nil }

    // Fall back to the erased system if a ghost field overflows during the replay.
    for shown in [whole, system] {
      guard var trace = unlessFailing({ try? Trace(found, of: shown) }) else { continue }
      trace.token = trace.token.forSystem(whole)
      return trace
    }
    return nil
  }

  /// A shortest execution to a state. States are numbered breadth-first, so the first branch to each state is on a
  /// shortest path.
  func trace(to state: Int) -> Trace? {
    var origins = [(state: Int32, choice: Int32)?](repeating: nil, count: graph.states.count)
    for source in 0..<graph.exploredCount {
      for choice in graph.firstChoices[source]..<graph.firstChoices[source + 1] {
        for branch in graph.firstBranches[Int(choice)]..<graph.firstBranches[Int(choice) + 1] {
          let target = Int(graph.branches[Int(branch)].target)
          origins[target] = origins[target] ?? (Int32(source), Int32(choice - graph.firstChoices[source]))
        }
      }
    }

    var path = MarkovPath(start: state, steps: [])
    while path.start >= graph.starts.count, let origin = origins[path.start] {
      path.steps.append(MarkovPath.Step(choice: Int(origin.choice), target: path.start))
      path.start = Int(origin.state)
    }
    path.steps.reverse()
    return trace(of: path)
  }
}
