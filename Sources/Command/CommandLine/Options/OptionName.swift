/// The names of command-line options. They form an enum so that the compiler checks every list of options in the code.
/// Each case is the name of its option in camel case.
enum OptionName: String, CaseIterable, CustomStringConvertible {
  case actions, allOrders, allow, analyzeFirst, anyMessages, anySize, bound, by, cells, changePoints, checkpoint
  case checkpointEvery, codeQuality, config, constants, `continue`, coverage, coverageFile, depth, distributed
  case drivers, error, exact, explain, explainGuards, faults, fewestFaults, field, from, full, function, goal, hidden
  case hiddenSteps, html, ignore, ignoreReply, independentWalks, initial, join, json, junit, keepLateRequests, keys
  case lanes, length, line, list, log, lossy, mapping, markdown, maxDepth, maxStates, memory, minimize, model,
    mostFaults
  case mutate, negativeBalances, networkSets, nightly, noInference, noRewrite, noSelfCheck, object, optimize, outcome,
    output
  case pattern, plot, precision, problems, property, reduce, replay, replyTimeout, safety, sarif, save, scheduler
  case seed, selfCheck, separate, shard, show, smt, spill, statistics, storage, strategy, strict, stub, svg
  case symmetry, tables, terminal, threads, timeUnit, timeout, tour, traceFormat, traceTo, truncated, type, verbose
  case versions, walks, weight, whyLarge, whyNot, with, witness

  var description: String {
    self == .constants ? "-D" : "--" + rawValue.map { $0.isUppercase ? "-\($0.lowercased())" : "\($0)" }.joined()
  }
}
