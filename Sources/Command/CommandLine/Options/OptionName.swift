/// The names of command-line options. They form an enum so that the compiler checks every list of options in the code.
/// Each case is the name of its option in camel case.
enum OptionName: String, CaseIterable, CustomStringConvertible {
  case analyzeFirst, anyMessages
  case changePoints, checkpoint, checkpointEvery, codeQuality, constants, `continue`, coverage, depth
  case distributed, exact, explain, explainGuards, faults, fewestFaults, from, full, html, json, junit, keepLateRequests
  case lanes, line, list, lossy, markdown, maxDepth, maxStates, memory, minimize, model, nightly, noSelfCheck, optimize,
    plot
  case precision, problems, reduce, replay, safety, sarif, save, scheduler, seed, selfCheck, shard, show, sieve
  case spill, storage, strategy, strict, symmetry, tables, threads, timeout, traceFormat, traceTo, verbose, walks
  case whyLarge, whyNot, with, witness
  case independentWalks, networkSets, noRewrite

  var description: String {
    self == .constants ? "-D" : "--" + rawValue.map { $0.isUppercase ? "-\($0.lowercased())" : "\($0)" }.joined()
  }
}
