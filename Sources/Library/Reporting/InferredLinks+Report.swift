import DistCheckKernel

extension InferredLinks: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("network", \.network), .key("text", \.text), .key("warning", \.warning),
  ]
}

extension [InferredLinks] {
  package var warnings: [String] { compactMap(\.warning) }

  /// A few words for a report that has only one line, or nil if there is no warning.
  package var shortWarning: String? { warnings.isEmpty ? nil : "a request and its reply share a link" }

  func lines(_ style: Style) -> [String] { map { style.dim($0.text) } + warnings.map(style.yellow) }
}

extension Report.Trace {
  /// The trace of a violation or an evaluation error.
  package init(counterexample trace: DistCheckKernel.Trace, isAbridged: Bool = false) {
    self.init(trace, isAbridged: isAbridged)
    overtaking = trace.overtaking
  }

  /// The lines that explain why a counterexample can happen.
  package var explanation: [String] { reasons + [overtaking].compactMap { $0 } }
}
