import DistCheckKernel
import DistCheckMessages

extension Request.Check {
  /// Turns the request into one for a model with `.anyMessages()`, and returns the options that this rules out.
  ///
  /// Such options are not refused, because they are meant for the other models of the file.
  mutating func switchToAnyMessages(isDistributed: Bool) -> [String] {
    var wishes = SearchWishes(options)
    wishes.demand(.anyMessages)
    wishes.demand(.distribution, if: isDistributed)
    wishes.demand(.fewestFaults, if: fewestFaults != nil)
    wishes.demand(.partialOrder, if: reductionCode != nil || reductionFile != nil || options.mergesCalls)
    let plan = SearchPlan(wishes)

    options = SearchOptions(threads: options.threads)
    options.anyMessages = true
    fewestFaults = nil
    reductionCode = nil
    reductionFile = nil
    return SearchFeature.allCases.filter { wishes.demanded.contains($0) && !plan.isOn($0) }.compactMap(\.option)
      .withoutRepetitions
  }
}
