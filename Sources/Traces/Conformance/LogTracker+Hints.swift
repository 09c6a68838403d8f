import DistCheckKernel

extension LogTracker {
  /// Looks for small corrections that would make a rejected log line, and the lines after it, match the specification.
  ///
  /// - Parameters:
  ///   - observation: The line that was rejected.
  ///   - before: The line before it, if there is one.
  ///   - following: The lines after it.
  /// - Returns: The changes after which all given lines can be followed. Removing the rejected line is suggested only
  ///   if at least one line follows it.
  package func hints(_ observation: Observation, before: Observation?, following: [Observation]) -> [Hint] {
    refreshShown()
    var hints: [Hint] = []
    let rest = following.count
    func note(_ kind: Hint.Kind, _ lines: Int, outOf total: Int) {
      if lines == total { hints.append(Hint(kind: kind, lines: lines)) }
    }

    note(.withoutLine, survived(from: current, following), outOf: max(1, rest))
    if let next = following.first {
      note(
        .swappedWithNext, survived(from: current, [next, observation] + following.dropFirst()), outOf: rest + 1)
    }
    if let before, previous.count > 0 {
      note(.swappedWithPrevious, survived(from: previous, [observation, before] + following), outOf: rest + 2)
    }

    let changes = changes(of: observation, lines: rest + 1) { [self] states, changed in
      survived(from: states, [changed] + following) == rest + 1
    }
    let steps = changes.prefix(while: \.isAboutHiddenStep)
    return steps + hints + changes.dropFirst(steps.count)
  }

  /// Looks for an extra step before a line, or for different fields or arguments of the line, that make the log match.
  ///
  /// - Parameter fits: Whether a changed line, and the lines after it, can be followed from the given states.
  func changes(of observation: Observation, lines: Int, fits: (StateSet, Observation) -> Bool) -> [Hint] {
    refreshShown()
    var hints = hiddenStep(observation, fits).map { [Hint(kind: .hiddenStep($0), lines: lines)] } ?? []

    for index in observation.fields.indices {
      var relaxed = observation
      let field = relaxed.fields.remove(at: index)
      guard fits(current, relaxed), let specified = firstText(fitting: relaxed, { field.specified($0, $1) })
      else { continue }
      hints.append(
        Hint(kind: .otherField(name: field.name, logged: field.logged(), specified: specified), lines: lines))
    }

    for index in observation.parameters.indices {
      var relaxed = observation
      let field = relaxed.parameters.remove(at: index)
      if fits(current, relaxed) {
        var hint = Hint(kind: .otherField(name: field.name, logged: field.logged(), specified: "another"), lines: lines)
        hint.isAboutParameter = true
        hints.append(hint)
      }
    }

    for index in observation.alternatives.indices where observation.alternatives[index].count == 1 {
      guard !observation.alternatives[index][0].arguments.isEmpty else { continue }
      var relaxed = observation
      relaxed.alternatives[index][0].arguments = []
      relaxed.alternatives[index][0].isGuess = true
      guard fits(current, relaxed) else { continue }
      let step = firstText(fitting: relaxed) { [matcher, shown] before, _ in
        matcher.trail.first.map { shown.title(of: $0, in: before) }
      }
      if let step { hints.append(Hint(kind: .otherArguments(step: step), lines: lines)) }
    }

    return hints
  }

  private static let maxTrials = 200

  /// Returns the title of a single missing step that would make the log line match.
  private func hiddenStep(_ observation: Observation, _ fits: (StateSet, Observation) -> Bool) -> String? {
    var trials = 0
    for number in system.actions.indices {
      for index in 0..<min(current.count, 4) {
        let state = current.state(index)
        var successors: [(Path.Choice, [UInt64])] = []
        ignoringTraps { [self] in
          guard !matcher.isWide(number, in: state) else { return }
          let scan = SuccessorScan(system)
          defer { scan.deallocate() }
          scan.forEachSuccessor(of: state, action: number) { choice, successor in
            successors.append((choice, Array(UnsafeBufferPointer(start: successor, count: state.count))))
            return successors.count < Self.maxTrials
          }
        }
        for (choice, successor) in successors {
          trials += 1
          if trials > Self.maxTrials || options.isStopped() { return nil }
          let set = emptySet()
          _ = insert(system.canonical(successor), into: set, broken: StateSet.nothingBroken)
          if fits(set, observation) { return shown.title(of: choice, in: state) }
        }
      }
    }
    return nil
  }

  /// Calls `text` with the states before and after each step that matches a line, and returns the first result that is
  /// not nil.
  private func firstText(
    fitting observation: Observation, _ text: @escaping ([UInt64], UnsafePointer<UInt64>) -> String?
  ) -> String? {
    afterHiddenSteps {
      var found: String?
      for index in 0..<current.count where found == nil {
        ignoringTraps { [matcher, state = current.state(index)] in
          matcher.forEachMatch(from: state, observation) { after in if found == nil { found = text(state, after) } }
        }
      }
      return found
    }
  }

  /// Counts how many of `observations` match in sequence, starting from the states in `set`.
  private func survived(from set: StateSet, _ observations: [Observation]) -> Int {
    guard set.count <= 1000 else { return 0 }
    var options = options
    options.maxStates = 10_000
    options.countsCoverage = false
    options.historyLimit = 1 << 16
    let trial = LogTracker(system, options: options)
    trial.adopt(set)
    for (count, observation) in observations.enumerated() {
      switch trial.advance(observation) {
      case .fits, .broken: continue
      default: return count
      }
    }
    return observations.count
  }
}

extension Hint {
  var isAboutHiddenStep: Bool { if case .hiddenStep = kind { true } else { false } }
}
