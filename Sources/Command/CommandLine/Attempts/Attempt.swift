import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

/// One run of a model's search. It ends with a report, or with a reason to start again (see `AttemptPlan`).
struct Attempt: Equatable, Sendable {
  enum Build: Equatable, Sendable {
    /// The unoptimised build, for as long as a `Trial` has patience.
    case trial
    /// The build that the options ask for, which is normally the optimised one.
    case requested
    /// The optimised build with Swift's own collections, after the flat one has failed.
    case ordinary(because: String)
  }

  enum Reduction: Equatable, Sendable {
    case none
    /// Merges the steps of remote calls, and skips states that an earlier state subsumes (see `Covering`). Neither
    /// needs a static analysis.
    case mergedCalls
    /// A plain search, while the static analysis runs in another process.
    case whileAnalyzing
    /// Uses the finished analysis. The attempt that waited for the analysis has used a part of the timeout.
    case analyzed(after: Duration)
    /// Runs the analysis first, however long it takes, and uses it even if it gains little.
    case analyzedFirst
  }

  /// Why an attempt asks for another one. Code deep inside an attempt throws the reason, and `ModelSearch.run` turns it
  /// into an `Outcome`.
  enum Reason: Error, Equatable, Sendable {
    /// The unoptimised build was too slow, failed, or was not tried.
    case needsOptimizedBuild
    case cannotMergeCalls
    /// The analysis has found a reduction before the plain search had a final result.
    case analysisFinished(after: Duration)
    case networkIsFull(capacity: Int)
    /// - Parameter hasSearched: Whether the attempt has explored states, and so may have written a checkpoint.
    case flatCodeHasFailed(because: String, hasSearched: Bool)
  }

  enum Outcome<Result> {
    case report(Result)
    /// `otherwise` is the result if there is no further attempt.
    case retry(Reason, otherwise: Result? = nil)
  }

  var build: Build = .requested
  /// The capacity of an `UnboundedNetwork`. Nil for the library's capacity, or for the one that `-D` sets.
  var networkCapacity: Int?
  var reduction: Reduction = .none

  /// The constants to add to those of the command line.
  var constants: ConstantValues { networkCapacity.map { [(UnboundedNetworks.constant, "\($0)")] } ?? [] }

  /// The `-D` settings that a replay needs in addition to those of the command line.
  var settings: [String] { constants.map { "\($0.name)=\($0.value)" } }
}

extension Attempt.Reason {
  init(_ retry: Event.Failure.Retry, because explanation: String) {
    switch retry {
    case .cannotUseFlatCode: self = .flatCodeHasFailed(because: explanation, hasSearched: false)
    case .flatCodeHasFailed: self = .flatCodeHasFailed(because: explanation, hasSearched: true)
    case .cannotMergeCalls: self = .cannotMergeCalls
    }
  }

  /// The reason to search again after an evaluation error. Nil if the error is the specification's own.
  init?(_ fault: Report.Fault?) {
    guard let capacity = fault?.capacityOfFullNetwork else { return nil }
    self = .networkIsFull(capacity: capacity)
  }
}

extension Report.Fault {
  var capacityOfFullNetwork: Int? { capacityError?.container == .network ? capacityError?.capacity : nil }
}

extension Attempt.Outcome: Sendable where Result: Sendable {}

extension Attempt.Outcome {
  /// The outcome of an attempt that has a result, which a reason may call into question.
  init(_ result: Result, unless reason: Attempt.Reason?) {
    self = reason.map { .retry($0, otherwise: result) } ?? .report(result)
  }

  var result: Result? {
    switch self {
    case .report(let result): result
    case .retry(_, let result): result
    }
  }
}
