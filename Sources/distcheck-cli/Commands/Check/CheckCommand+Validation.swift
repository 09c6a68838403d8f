import ArgumentParser

/// What can be said of the options before any file is read: values that mean nothing, and options that do not combine.
extension CheckCommand {
  func validate() throws {
    try validateValues()
    try validateCombinations()
    try validateManyMachines()
  }

  private func validateManyMachines() throws {
    try refuse(
      "--distributed", distributed.isSet,
      with: [
        ("--shard", shard.value != nil), ("--lossy", lossy != nil), ("--reduce", reduce), ("--minimize", minimize),
        ("--fewest-faults", fewestFaults != nil), ("--self-check", selfCheck),
        ("--strategy \(strategy ?? "")", strategy ?? "breadth-first" != "breadth-first"),
      ] + quantities.given)
    if distributed.isSet && paths.count > 1 { throw ValidationError("--distributed needs a single specification") }
    try refuse(
      "--shard", shard.value != nil, with: [("--checkpoint", checkpoint != nil)], because: "that is one search")
  }

  private func validateValues() throws {
    if let maxDepth, maxDepth < 1 { throw ValidationError("--max-depth \(maxDepth): must be at least 1") }
    if let fewestFaults, !(1...64).contains(fewestFaults) {
      throw ValidationError("--fewest-faults \(fewestFaults): must be 1 to 64")
    }
    if let threads = threads.count, !(1...1024).contains(threads) {
      throw ValidationError("--threads \(threads): must be 1 to 1,024")
    }
    if let strategy, !["breadth-first", "depth-first", "iterative-deepening"].contains(strategy) {
      throw ValidationError("--strategy \(strategy): must be breadth-first, depth-first or iterative-deepening")
    }
    if let storage, !["auto", "full", "compact"].contains(storage) {
      throw ValidationError("--storage \(storage): must be auto, full or compact")
    }
    if spill == "" { throw ValidationError("--spill: names no folder") }
    if checkpoint == "" { throw ValidationError("--checkpoint: names no folder") }
  }

  private func validateCombinations() throws {
    let search: [(String, Bool)] =
      quantities.given + [
        ("--max-depth", maxDepth != nil), ("--max-states", maxStates.count != nil), ("--timeout", timeout.limit != nil),
        ("--strategy", strategy != nil), ("--threads", threads.count != nil), ("--storage", storage != nil),
        ("--symmetry", symmetry), ("--memory", memory.size != nil), ("--spill", spill != nil),
        ("--checkpoint", checkpoint != nil), ("--lossy", lossy != nil), ("--self-check", selfCheck),
        ("--no-self-check", noSelfCheck), ("--coverage", coverage.isSet), ("--explain", explain), ("--safety", safety),
        ("--witness", !witness.isEmpty), ("--fewest-faults", fewestFaults != nil), ("--reduce", reduce),
        ("--minimize", minimize), ("--why-large", whyLarge), ("--sieve", sieve != nil),
        ("--tables", tables != nil), ("--distributed", distributed.isSet),
        ("--shard", shard.value != nil),
      ]
    try refuse("--list", list, with: [("--replay", replay != nil)] + search + [("-D", !constants.settings.isEmpty)])
    try refuse("--self-check", selfCheck, with: [("--no-self-check", noSelfCheck)])
    for (name, isGiven) in [("--list", list), ("--why-not", whyNot != nil), ("--explain-guards", explainGuards)] {
      try refuse(name, isGiven, with: exports.given + [("--show", !show.names.isEmpty)])
    }
    try refuse(
      "--trace-format without --trace-to", exports.takesOutput, with: [("--json", json.isSet)],
      because: "both are for standard output")
    try refuse(
      "--sieve always", sieve == .always,
      with: [
        ("--self-check", selfCheck), ("--reduce", reduce),
        ("--strategy", strategy ?? "breadth-first" != "breadth-first"),
      ])
    try refuse(
      "--tables always", tables == .always,
      with: [
        ("--sieve always", sieve == .always), ("--self-check", selfCheck), ("--reduce", reduce),
        ("--strategy", strategy ?? "breadth-first" != "breadth-first"), ("--storage full", storage == "full"),
        ("--lossy", lossy != nil), ("--spill", spill != nil), ("--checkpoint", checkpoint != nil),
        ("--distributed", distributed.isSet),
      ])
    try refuse("--lanes", exports.lanes, with: [("--full", full.isSet), ("--json", json.isSet)])
    try refuse("--safety", safety, with: [("--explain", explain)] + quantities.given)
    try refuse("--replay", replay != nil, with: search)
    try refuse("--why-not", whyNot != nil, with: search + [("--list", list), ("--explain-guards", explainGuards)])
    try refuse("--explain-guards", explainGuards, with: search + [("--list", list), ("--replay", replay != nil)])
    try refuse(
      "--lossy", lossy != nil,
      with: [("--storage", storage != nil), ("--spill", spill != nil), ("--checkpoint", checkpoint != nil)])
    try refuse(
      "--storage full", storage == "full", with: [("--spill", spill != nil), ("--checkpoint", checkpoint != nil)],
      because: "what is written to disk is compact")
    try refuse(
      "--self-check", selfCheck,
      with: [("--lossy", lossy != nil), ("--spill", spill != nil), ("--checkpoint", checkpoint != nil)],
      because: "it compares whole searches")
    try refuse(
      "--fewest-faults", fewestFaults != nil,
      with: [
        ("--checkpoint", checkpoint != nil), ("--spill", spill != nil),
        ("--self-check", selfCheck), ("--witness", !witness.isEmpty), ("--lossy", lossy != nil),
      ] + quantities.given, because: "it takes many searches")
    try refuse("--list", list, with: [("--faults", environment.faults != nil), ("--from", start.name != nil)])
    if start.name != nil && paths.count > 1 { throw ValidationError("--from needs a single specification") }
    try refuse(
      "--reduce", reduce, with: [("--spill", spill != nil), ("--checkpoint", checkpoint != nil)],
      because: "all states have to be in memory")
    if analyzeFirst && !reduce { throw ValidationError("--analyze-first needs --reduce") }
    try refuse("--reduce", reduce, with: [("--explain", explain)], because: "it checks no temporal properties")
    try refuse("--reduce", reduce, with: [("--self-check", selfCheck)], because: "that compares whole searches")
    try refuse("--reduce", reduce, with: [("--fewest-faults", fewestFaults != nil)], because: "it leaves faults out")
    try refuse(
      "--minimize", minimize, with: [("--lossy", lossy != nil), ("--reduce", reduce)],
      because: "what it compares may have been left out")
    if let strategy, strategy != "breadth-first" {
      let name = "--strategy \(strategy)"
      try refuse(
        name, true, with: [("--minimize", minimize)], because: "that compares shortest counterexamples, level by level")
      try refuse(
        name, true, with: [("--threads \(threads.count ?? 1)", threads.count ?? 1 > 1)], because: "there is one stack")
      try refuse(
        name, true,
        with: [
          ("--storage", storage != nil), ("--lossy", lossy != nil), ("--spill", spill != nil),
          ("--checkpoint", checkpoint != nil), ("--self-check", selfCheck),
        ], because: "states are kept with their depth")
      try refuse(name, true, with: [("--reduce", reduce)], because: "which steps can wait is told level by level")
    }
    if checkpointEvery != nil && checkpoint == nil { throw ValidationError("--checkpoint-every needs --checkpoint") }
    if continues && checkpoint == nil { throw ValidationError("--continue needs --checkpoint") }
    if checkpoint != nil && paths.count > 1 { throw ValidationError("--checkpoint needs a single specification") }
    if paths.count > 1
      && (!models.names.isEmpty || !constants.settings.isEmpty || replay != nil || !compilation.companions.isEmpty)
    {
      throw ValidationError("--model, -D, --replay and --with need a single specification")
    }
  }

  /// Refuses an option together with any of the others that are given.
  private func refuse(
    _ name: String, _ isGiven: Bool, with others: [(name: String, isGiven: Bool)], because reason: String? = nil
  ) throws {
    guard isGiven, let other = others.first(where: { $0.isGiven }) else { return }
    throw ValidationError("\(name) and \(other.name) exclude each other\(reason.map { ": \($0)" } ?? "")")
  }
}
