import DistCheckKernel
import DistCheckLanguage
import DistCheckSearch
import DistCheckStateSpace

extension CheckTask {
  /// Looks for a field that grows forever, in a system of its own, so that its steps leave no mark on the search.
  func growth(within time: Duration) -> GrowthWalk.Growth? {
    SideBudget.current.run(.growth, atMost: time) { limit in
      (try? target.duringSearch.system()).flatMap { GrowthWalk.run(on: $0) { limit.isReached } }
    }
  }

  func addGrowth(to result: inout CheckResult, within time: Duration) {
    guard let growth = growth(within: time),
      !result.remarks.contains(where: { $0.text.contains("\(growth.field) seems") }),
      result.facts.size?.fields.contains(where: { $0.isGrowing && $0.name == growth.field }) == false
    else { return }
    result.facts.size?.advice.insert(growth.remark, at: 0)
  }

  /// Suggests options that would reduce the number of states. The `distcheck` command adds the suggestion of a smaller
  /// size parameter, since that needs another build.
  func suggestions(for checker: Checker) -> [Suggestion] {
    checker.suggestions + [tighterBound(in: checker.system)].compactMap(\.self)
  }

  /// Suggests lowering the largest bound that `-D` can set. Constants that are bounds are recognised by their names.
  private func tighterBound(in system: TransitionSystem) -> Suggestion? {
    // With `--from`, the steps that lead to the starting state may not exist in a smaller model.
    guard system.start == nil else { return nil }

    var largest: (name: String, value: Int)?
    for (name, constant) in system.constants where name.hasPrefix("max") {
      // `Int.max` means that there is no bound.
      guard case .integer(let value) = constant, value > largest?.value ?? 1, value < .max else { continue }
      let smaller: Model? = unlessFailing { [model] in try? model.setting([(name: name, text: "\(value - 1)")]) }
      if smaller != nil { largest = (name, value) }
    }
    return largest.map {
      Suggestion(
        effect: "check a model with a tighter bound, which can hide a bug",
        options: ["-D", "\($0.name)=\($0.value - 1)"])
    }
  }
}
