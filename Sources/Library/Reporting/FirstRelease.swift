import DistCheckKernel

// In the first release, these report members were strings. Both the string and the typed versions have been released,
// but a struct cannot declare a name twice, so the string versions come from protocols. Assigning an unknown string
// leaves the member unchanged, except that `stopReason` becomes nil.

public protocol ReportWithStrings {
  var verdict: CheckResult.Verdict { get set }
  var stopReason: StopReason? { get set }
}

extension ReportWithStrings {
  @_disfavoredOverload public var verdict: String {
    get { (verdict as CheckResult.Verdict).rawValue }
    set { verdict = CheckResult.Verdict(rawValue: newValue) ?? verdict }
  }

  @_disfavoredOverload public var stopReason: String? {
    get { (stopReason as StopReason?)?.rawValue }
    set { stopReason = newValue.flatMap(StopReason.init) }
  }
}

public protocol SearchReportWithStrings {
  var strategy: SearchOptions.Strategy { get set }
}

extension SearchReportWithStrings {
  @_disfavoredOverload public var strategy: String {
    get { (strategy as SearchOptions.Strategy).rawValue }
    set { strategy = SearchOptions.Strategy(rawValue: newValue) ?? strategy }
  }
}

public protocol PropertyWithStrings {
  var kind: CheckResult.Property.Kind { get set }
  var verdict: CheckResult.Property.Verdict { get set }
}

extension PropertyWithStrings {
  @_disfavoredOverload public var kind: String {
    get { (kind as CheckResult.Property.Kind).rawValue }
    set { kind = CheckResult.Property.Kind(rawValue: newValue) ?? kind }
  }

  @_disfavoredOverload public var verdict: String {
    get { (verdict as CheckResult.Property.Verdict).rawValue }
    set { verdict = CheckResult.Property.Verdict(rawValue: newValue) ?? verdict }
  }
}

extension Report: ReportWithStrings, SearchReportWithStrings {}
extension SimulationReport: ReportWithStrings {}
extension Report.Property: PropertyWithStrings {}
extension SimulationReport.Property: PropertyWithStrings {}
