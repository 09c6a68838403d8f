import DistCheckKernel
import DistCheckLanguage
import DistCheckSearch

extension CheckTask {
  /// The options that would give the search fewer states. The command adds a smaller size, which needs another build.
  func suggestions(for checker: Checker) -> [Suggestion] {
    checker.suggestions + [tighterBound(in: checker.system)].compactMap(\.self)
  }

  /// Lowers the largest bound that `-D` can set. Only its name shows that a constant is a bound.
  private func tighterBound(in system: TransitionSystem) -> Suggestion? {
    // The steps that lead to the start may not exist in a smaller model.
    guard system.start == nil else { return nil }

    var largest: (name: String, value: Int)?
    for (name, constant) in system.constants where name.hasPrefix("max") {
      // `Int.max` means that there is no bound.
      guard case .integer(let value) = constant, value > largest?.value ?? 1, value < .max else { continue }
      let smaller: Model? = unlessFailing { [model] in try? model.setting([(name: name, text: "\(value - 1)")]) }
      if smaller != nil { largest = (name, value) }
    }
    return largest.map {
      Suggestion(effect: "check a model with a tighter bound", options: ["-D", "\($0.name)=\($0.value - 1)"])
    }
  }
}
