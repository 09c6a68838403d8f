import DistCheckKernel

// Describes the evaluation errors that keep a proof from passing.
extension ProofReport {
  /// An evaluation error that a run has reached.
  package struct ReachedError: Sendable {
    package var message: String
    /// The replay token of the run. The command turns it into `replayCommand`.
    package var token: String?
    package var replayCommand: String?

    package init(message: String, token: String?) {
      self.message = message
      self.token = token
    }
  }

  var hasUnacceptedErrors: Bool { excludesFailingSteps && !acceptsEvaluationErrors }

  /// - Parameter names: The quoted names of the properties, which hold in the runs without an error.
  func headlineOfErrors(in names: String, _ style: Style) -> String {
    reachedError == nil
      ? style.yellow("inconclusive: a step may overflow or fail; \(names) can be proved only without such steps")
      : style.red("a run reaches an evaluation error; \(names) can be proved only without the failing step")
  }

  var adviceOnErrors: [String] {
    let acceptance: String = "to leave failing steps out of the proof, add .acceptingEvaluationErrors() to the model"
    guard let reachedError else {
      let remedy: String =
        failures.isEmpty
        ? "use a longer --timeout"
        : "rule out each error with a guard, or with a lemma: Inductive(\"…\") { s in … }"
      return [remedy, acceptance]
    }
    let replay: [String] = reachedError.replayCommand.map { ["  replay: \($0)"] } ?? []
    return ["the error: \(reachedError.message)"] + replay + [acceptance]
  }
}

extension ProofReport.ReachedError: JSONRecord {
  package static let blank: Self = Self(message: "", token: nil)
  package static let keys: [JSONKey<Self>] = [
    .key("message", \.message), .key("token", \.token), .key("replay", \.replayCommand),
  ]
}
