import DistCheckKernel
import DistCheckLanguage
import DistCheckSearch
import DistCheckSimulation

/// The result of random walks through one model.
public typealias SimulationResult = DistCheckKernel.SimulationResult
/// The options of a random simulation: how it chooses its steps, and its limits.
public typealias SimulationOptions = DistCheckKernel.SimulationOptions
/// How a random walk chooses among the enabled instances.
public typealias SimulationStrategy = DistCheckKernel.SimulationStrategy

/// Runs random walks through a specification, and returns the violations that it finds. Finding none proves nothing.
///
/// Use it in tests of models that are too large to be explored. Set a number of walks or a time limit; otherwise it
/// ends only when it finds something.
///
/// A walk remembers only a 64-bit hash of each state, so it can mistake a new state for a visited one. It does not run
/// the self-check for canonical bytes.
@inlinable @inline(__always)
public func simulate<S: Specification>(
  _ specification: S, _ options: SimulationOptions
) throws(SpecificationError) -> SimulationResult {
  simulate(system: try specification.lowered().requiringFaultsOfTransports(), options)
}

/// Runs random walks through a model of a specification. The model's expectation is ignored.
public func simulate(_ model: Model, _ options: SimulationOptions) throws(SpecificationError) -> SimulationResult {
  let system = try model.lowered().requiringFaultsOfTransports()
  return AmbientReads.recording { simulate(system: system, options) }
}

@usableFromInline
func simulate(
  system: TransitionSystem, _ options: SimulationOptions, maxPoolBytes: Int? = nil,
  onProgress: ((Int, Int, Duration) -> Void)? = nil
) -> SimulationResult {
  let budget = SideBudget(timeout: options.timeout)
  let walked = system.findHiddenInputs != nil && system.hasPooledValues ? system.sampling() : system
  var simulation = Simulation(walked, options, onProgress: onProgress)
  simulation.maxPoolBytes = maxPoolBytes
  simulation.lassoSearch = Checker.lassos
  var result = simulation.run()
  if let test = system.findHiddenInputs {
    if budget.isExhausted { budget.allow(max(.seconds(1), result.elapsed / 10)) }
    result.check(test, on: walked.sample, within: budget)
  }
  return result
}

extension TransitionSystem {
  @usableFromInline
  func requiringFaultsOfTransports() throws(SpecificationError) -> TransitionSystem {
    try requireFaultsOfTransports(within: faultLimits?.budget ?? .unlimited)
    return self
  }
}
