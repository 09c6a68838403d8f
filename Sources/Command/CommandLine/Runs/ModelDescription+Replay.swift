import DistCheckMessages

// A replay token covers the constants of its model, but not its fault budget, its properties or its other modifiers.
// `--replay` without `--model` uses the first model that accepts the token.
extension Event.ModelDescription {
  /// - Parameter setsConstants: Whether the command has `-D`, which can remove the differences between models.
  func needsNameInReplay(setsConstants: Bool) -> Bool { setsConstants ? index > 0 : resemblesEarlierModel == true }

  /// The value of `--model` that selects this model before any other.
  var selector: String { repeatsName == true ? qualifiedName : name }

  func isSelected(by selector: String) -> Bool { selector == name || selector == qualifiedName }

  private var qualifiedName: String { "\(specification).\(name)" }

  /// Two specifications can have the same actions and fields, so only the constants within one specification are sure
  /// to tell models apart.
  fileprivate func mayShareTokens(with other: Self) -> Bool {
    let isSameSpecification =
      specification == other.specification && traits?.specification == other.traits?.specification
    return !isSameSpecification || sizes == other.sizes && constants == other.constants
  }
}

extension [Event.ModelDescription] {
  /// The models of a file, each with `resemblesEarlierModel` and `repeatsName` set.
  var withResemblances: Self {
    enumerated().map { index, listed in
      var model = listed
      model.resemblesEarlierModel = self[..<index].contains(where: listed.mayShareTokens)
      model.repeatsName = self[..<index].contains { $0.name == listed.name }
      return model
    }
  }
}
