import DistCheckDriver

/// Chooses the attempts of a search, and runs them until one has a report.
///
/// To add a reason for starting again, add a case to `Attempt.Reason`, give `Attempt` the setting that has to change,
/// and connect the two in `next(after:because:)`.
struct AttemptPlan: Equatable, Sendable {
  /// Whether the unoptimised build is tried first.
  var hasTrial: Bool = false
  /// The reduction with which each build and each capacity begins.
  var firstReduction: Attempt.Reduction = .none
  /// The capacities that an `UnboundedNetwork` may get, beginning with the library's. Empty if the capacity is fixed.
  var networkCapacities: [Int] = []

  /// False if a search writes a checkpoint, which a second search must not continue or overwrite.
  var mayRepeatSearch: Bool = true

  var first: Attempt { Attempt(build: hasTrial ? .trial : .requested, reduction: firstReduction) }

  /// The attempt that follows one that has asked for a retry. Nil if no other attempt would help.
  ///
  /// Each case either raises a capacity or moves forward in a fixed order, so every sequence of attempts ends.
  func next(after attempt: Attempt, because reason: Attempt.Reason) -> Attempt? {
    var next = attempt
    switch reason {
    case .needsOptimizedBuild:
      guard attempt.build == .trial else { return nil }
      next.build = .requested
    case .cannotMergeCalls:
      guard attempt.reduction == .mergedCalls else { return nil }
      next.reduction = .whileAnalyzing
    case .analysisFinished(let time):
      guard attempt.reduction == .whileAnalyzing else { return nil }
      next.reduction = .analyzed(after: time)
    case .flatCodeHasFailed(let explanation, let hasSearched):
      guard attempt.build == .requested, mayRepeatSearch || !hasSearched else { return nil }
      next.build = .ordinary(because: explanation)
    case .networkIsFull(let capacity):
      // A network of any other capacity was declared with it, and would not grow.
      guard capacity == attempt.networkCapacity ?? networkCapacities.first,
        let larger = networkCapacities.first(where: { $0 > capacity })
      else { return nil }
      next.networkCapacity = larger
      // An analysis is valid only for the program that it has read.
      next.reduction = firstReduction
    }
    return next
  }

  /// - Parameter title: The file and the model, for telling the user why the search starts again.
  /// - Returns: The result, and the attempt that it comes from.
  func run<Result>(_ title: String, _ body: (Attempt) async throws -> Attempt.Outcome<Result>) async throws -> (
    result: Result, attempt: Attempt
  ) {
    var attempt = first
    while true {
      let outcome = try await body(attempt)
      guard case .retry(let reason, _) = outcome, let next = next(after: attempt, because: reason) else {
        if case .retry(.flatCodeHasFailed(let explanation, _), _) = outcome {
          throw Self.failure(of: title, explanation)
        }
        guard let result = outcome.result else { throw CommandError.noReport }
        return (result, attempt)
      }
      if case .networkIsFull(let old) = reason, let new = next.networkCapacity {
        Terminal.inform("\(title): more than \(old) messages are in flight; starting again with room for \(new)")
      }
      attempt = next
    }
  }

  static func failure(of title: String, _ flatFailure: String) -> CommandError {
    CommandError(.inconclusive, "\(title): \(flatFailure); start a new search with --no-rewrite")
  }
}
