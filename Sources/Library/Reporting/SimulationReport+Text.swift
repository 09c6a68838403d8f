extension SimulationReport {
  /// One line that says what was found, whether that was expected, and that the search was random.
  package func headline(_ style: Style) -> String { "\(style.bold(model)): \(outcome(style))" }

  /// The headline without the model's name.
  package func outcome(_ style: Style) -> String {
    let found =
      switch verdict {
      case .violated:
        (violatedProperty?.kind == .deadlock ? "deadlock" : "violates \"\(violatedProperty?.name ?? "")\"") + inWalk
      case .specificationError: "fails: \(fault?.message ?? "")" + inWalk
      case .inconclusive, .holds:
        "inconclusive: no problems found in \(grouped(walks)) random \(walks == 1 ? "walk" : "walks")" + stopped
          + fixedInputs.clause
      }
    if verdict == .inconclusive { return expectation.isMet ? found : style.yellow(found) }
    return expectation.isMet ? style.green(found) + style.dim(" (as expected)") : style.red(found)
  }

  private var inWalk: String { origin.map { " in random walk \(grouped($0.walk))" } ?? "" }

  private var stopped: String {
    switch stopReason {
    case .timeout: ", stopped by its time limit"
    case .interrupt: ", interrupted"
    default: ""
    }
  }

  /// Lines with the amount of work done, and the settings that reproduce the simulation.
  package func counts() -> [String] {
    let rate = seconds > 0 ? Int(Double(steps) / seconds) : 0
    let how = strategy + (changePoints.map { " with \($0) change \($0 == 1 ? "point" : "points")" } ?? "")
    return [
      "\(counted(walks, "walk")), \(counted(steps, "step")), \(counted(checkedStates, "state")) checked, "
        + "\(grouped(rate)) steps/s, \(formatted(seconds: seconds)), \(formatted(bytes: peakMemory))",
      "\(how), depth \(grouped(depth)), seed \(seed)",
    ]
  }

  /// A phrase such as `shortened from 62 to 39 states`, or nil if there is no counterexample.
  package func shortening() -> String? {
    guard let origin, let trace = counterexample else { return nil }
    let count = trace.steps.count
    if count < origin.length { return "shortened from \(grouped(origin.length)) to \(grouped(count)) states" }
    return "in \(counted(count, "state")), which could not be shortened"
  }

  /// Further remarks: unmet expectations, and the goals and actions that no walk reached.
  package func remarks(_ style: Style) -> [String] {
    var remarks = expectation.mismatches.map { verdict == .inconclusive ? style.yellow($0) : style.red($0) }
    remarks += links.lines(style) + notes.map(style.dim)
    guard verdict == .inconclusive else { return remarks }
    for property in properties where property.kind == .sometimes && property.walks == 0 {
      remarks.append(style.yellow("no walk reached \"\(property.name)\""))
    }
    let temporal = properties.filter { $0.kind == .temporal }
    if !temporal.isEmpty {
      let names = temporal.map { "\"\($0.name)\"" }.joined(separator: ", ")
      remarks.append(
        checksLiveness
          ? "no fair loop through the visited states violates \(names)"
          : style.yellow("these walks did not check temporal properties: \(names)"))
    }
    for action in actions where action.enabled == 0 && !action.isOptional {
      let location = "\(action.file ?? specification):\(action.line)"
      remarks.append(style.yellow("never enabled in any walk: \(action.name) (guard at \(location))"))
    }
    return remarks
  }

  /// Tables of the walks' lengths, why they ended, the goals that they reached and the actions that they took.
  package func statistics() -> [String] {
    let mean = fixed(lengths.mean, digits: 1)
    var lines = ["states per walk: \(grouped(lengths.shortest)) to \(grouped(lengths.longest)), mean \(mean)"]
    lines += histogram().map { "  \($0)" }
    if restarts > 0 { lines.append("\(counted(restarts, "walk")) restarted from states with rare values") }

    let endings = [
      ("at the depth limit", endings.depth), ("where the system may stop", endings.stopped),
      ("at the state constraint", endings.constraint), ("with nowhere new to go", endings.exhausted),
      ("at a violation or error", endings.found),
    ]
    lines.append("walks ended")
    lines += table(endings.filter { $0.1 > 0 }.map { [$0.0, grouped($0.1)] }).map { "  \($0)" }

    let goals = properties.filter { $0.kind == .sometimes }
    if !goals.isEmpty {
      lines.append("walks reached")
      lines += table(goals.map { ["\"\($0.name)\"", grouped($0.walks)] }).map { "  \($0)" }
    }

    let rows = actions.map { [$0.name, grouped($0.enabled), grouped($0.taken)] }
    return lines + table([["action", "enabled", "taken"]] + rows)
  }

  private func histogram() -> [String] {
    let buckets = lengths.histogram
    guard let most = buckets.max(), most > 0 else { return [] }
    let rows = buckets.indices.compactMap { k -> (range: [String], bar: String)? in
      // Bucket k holds the lengths for which (length - 1) * buckets / depth == k.
      let first = (k * depth + buckets.count - 1) / buckets.count + 1
      let last = ((k + 1) * depth + buckets.count - 1) / buckets.count
      if first > last || buckets[k] == 0 { return nil }
      let bar = String(repeating: "#", count: max(1, buckets[k] * 40 / most))
      return (["\(grouped(first))-\(grouped(last))", grouped(buckets[k])], bar)
    }
    return zip(table(rows.map(\.range)), rows).map { "\($0)  \($1.bar)" }
  }
}
