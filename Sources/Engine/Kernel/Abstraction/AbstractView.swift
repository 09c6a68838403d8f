import DistCheckRuntime

/// The author's claim that certain states behave alike, given as a function that maps them to the same representative.
/// (TLC's `VIEW`; Lamport, "Specifying Systems", 2002, section 14.3.3.)
package struct AbstractView {
  package var name: String
  package var represent: (UnsafeMutableRawPointer) -> Void

  package init(name: String, represent: @escaping (UnsafeMutableRawPointer) -> Void) {
    self.name = name
    self.represent = represent
  }

  package func applied(to system: TransitionSystem) -> TransitionSystem {
    var viewed = system.changingSuccessors(represent)
    viewed.initialStates = system.initialStates.map { representative(of: $0, system) }
    viewed.properties = system.properties.map {
      $0.judgingSteps(of: system.actions.map(\.expand), system.packing, normalizedBy: represent)
    }
    viewed.presentation.growth = nil
    // Ignore evaluation errors in this test, because the search itself finds and reports them.
    viewed.reductions.flawOfView = { sample in unlessFailing { flaw(near: sample, in: system) } }
    return viewed
  }

  private func representative(of state: [UInt64], _ system: TransitionSystem) -> [UInt64] {
    system.canonical(state.changed(by: represent))
  }

  /// Converts a path through representative states into an execution of the original system. Returns nil if there is no
  /// such execution, which shows that the view is wrong.
  package func execution(of path: Path, _ viewed: TransitionSystem, in system: TransitionSystem) -> Path? {
    guard let states = try? path.states(in: viewed) else { return nil }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    var found = Path(initial: path.initial, choices: [])
    var state = system.initialStates[path.initial]
    for (choice, target) in zip(path.choices, states.dropFirst()) {
      var match: (choice: Path.Choice, state: [UInt64])?
      scan.forEachSuccessor(of: state, action: choice.action) { candidate, successor in
        let next = Array(UnsafeBufferPointer(start: successor, count: state.count))
        if representative(of: next, system) == system.canonical(target), match == nil || candidate == choice {
          match = (candidate, next)
        }
        return true
      }
      guard let match else { return nil }
      found.choices.append(match.choice)
      state = match.state
    }
    return found
  }

  // MARK: Testing the claim on samples

  package func flaw(_ difference: String) -> Flaw {
    Flaw(
      place: "view \"\(name)\"", message: "it merges states that do not behave alike: \(difference)")
  }

  /// Takes a short walk in the original system, and checks that each state behaves like its representative under the
  /// view.
  private func flaw(near sample: [UInt64], in system: TransitionSystem) -> Flaw? {
    let walk = PlainWalk(system, seed: Int(truncatingIfNeeded: sample.reduce(0, mix)), from: sample)
    for _ in 0..<6 {
      guard walk.step() else { return nil }
      let state = system.canonical(walk.state)
      let image = representative(of: walk.state, system)
      guard state != image else { continue }
      guard let part = difference(between: state, image, system) else { continue }

      let changes = Value.changes(from: system.layout.value(at: state), to: system.layout.value(at: image))
      let texts = changes.prefix(3).map { change in
        if case .replaced(let before, let after) = change.kind {
          "\(change.path) is \(before) in one and \(after) in the other"
        } else {
          "\(change.path) differs"
        }
      }
      return flaw("\(part) tells them apart (\(texts.joined(separator: "; ")))")
    }
    return nil
  }

  /// The first part of the specification that distinguishes a state from its representative.
  private func difference(between state: [UInt64], _ image: [UInt64], _ system: TransitionSystem) -> String? {
    let part = unlessFailing { () -> String? in
      guard evaluating({ system.isWithinConstraint(state) }) else { return nil }
      let pairs = zip(observations(of: state, system), observations(of: image, system))
      return pairs.first { $0 != $1 && $0.hash != nil && $1.hash != nil }?.0.part
    }
    if let part { return part }

    func values(_ holds: @escaping (UnsafeRawPointer) -> Bool) -> Set<Bool?> {
      Set([state, image].map { (words: [UInt64]) -> Bool? in unlessFailing { evaluating { holds(words) } } })
    }
    // Invariants and goals also matter outside the constraint, and in states where a step fails. Only a goal may have
    // an evaluation error in just one of the two states.
    let differing = system.properties.first { property in
      switch property.predicate {
      case .always(let holds): values(holds).count > 1
      case .sometimes(let holds): values(holds) == [false, true]
      default: false
      }
    }
    return differing.map { "property \"\($0.name)\"" }
  }

  /// For each part of the specification, a hash of its results in a state, or nil for a property with an evaluation
  /// error.
  ///
  /// The search does not evaluate goals in every state, so it may never encounter a goal's evaluation error. Such an
  /// error must not prevent the other parts from being compared.
  private func observations(of state: [UInt64], _ system: TransitionSystem) -> [(part: String, hash: UInt64?)] {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var successors = system.actions.map { _ in Set<UInt64>() }
    var values = system.properties.map { property -> Set<UInt64>? in
      let hash: UInt64? = unlessFailing {
        evaluating { property.predicate.atoms.reduce(0) { mix($0, $1.value(state) == true ? 2 : 1) } }
      }
      return hash.map { [$0] }
    }

    scan.forEachSuccessor(of: state) { choice, successor in
      let next = representative(of: Array(UnsafeBufferPointer(start: successor, count: state.count)), system)
      let hash = next.reduce(1, mix)
      successors[choice.action].insert(hash)
      for (index, property) in system.properties.enumerated() {
        if case .step(let holds) = property.predicate {
          values[index]?.insert(mix(hash, evaluating { holds(state, successor) } ? 2 : 1))
        }
      }
      return true
    }

    var results: [(part: String, hash: UInt64?)] = []
    for (action, hashes) in zip(system.actions, successors) {
      results.append(("action \(action.name)", hashes.reduce(0, &+)))
    }
    for (property, hashes) in zip(system.properties, values) {
      results.append(("property \"\(property.name)\"", hashes?.reduce(0, &+)))
    }
    results.append(("the state constraint", system.isWithinConstraint(state) ? 1 : 0))
    let isStuck = system.isStandstill(state)
    let mayStop: Bool? = isStuck ? unlessFailing { evaluating { system.mayStop(state) } } : true
    results.append(("mayStop", mayStop.map { $0 ? 2 : 1 } ?? 0))
    return results
  }
}
