import DistCheckKernel
import DistCheckMessages

extension Request.Check {
  /// Turns the request into one for a model with `.anyMessages()`, and returns the options that this rules out.
  ///
  /// Such options are not refused, because they are meant for the other models of the file.
  mutating func switchToAnyMessages(isDistributed: Bool) -> [String] {
    var requestedFeatures = RequestedFeatures(options)
    requestedFeatures.demand(.anyMessages)
    requestedFeatures.demand(.distribution, if: isDistributed)
    requestedFeatures.demand(.fewestFaults, if: fewestFaults != nil)
    requestedFeatures.demand(.partialOrder, if: reductionCode != nil || reductionFile != nil || options.mergesCalls)
    let plan = SearchPlan(requestedFeatures)

    options = SearchOptions(threads: options.threads)
    options.anyMessages = true
    fewestFaults = nil
    reductionCode = nil
    reductionFile = nil
    return SearchFeature.allCases.filter { requestedFeatures.demanded.contains($0) && !plan.isOn($0) }.compactMap(
      \.option
    )
    .withoutRepetitions
  }
}
