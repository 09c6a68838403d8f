import DistCheckCore

extension Checker {
  /// Looks for fair lassos that violate temporal properties, and for nothing else. Random walks are given this.
  package static func lassos(in system: TransitionSystem, _ bounds: Bounds, threads: Int?) -> CheckResult {
    var options = SearchOptions(threads: threads, storage: .full)
    (options.seeksLassosOnly, options.looksAtLivenessOnTheWay) = (true, false)
    return Checker(system, bounds: bounds, options: options).check()
  }
}
