/// Something outside the state of which a model checks only one value. A verdict of "holds" names each such assumption.
public enum FixedInput: String, CaseIterable, Sendable {
  /// `random(in:)`, `randomElement()`, `shuffled()`, `UUID()` and everything else that uses Swift's
  /// `SystemRandomNumberGenerator` gets one fixed sequence of numbers.
  ///
  /// The sequence starts again for each step and each evaluation of a property, so two steps that make the same calls
  /// get the same numbers. The random functions of the C library are not affected. This works only on Linux.
  case fixedRandomNumbers

  /// The sets and dictionaries of imported modules have one iteration order, and hash values are the same in every run.
  ///
  /// A set belongs to an imported module if it is stored in a value of one of the module's types, or is created while
  /// one of the module's functions is running. All other sets are still tested in many orders, even if the
  /// specification only passes them to imported code.
  ///
  /// The functions `check` and `simulate` cannot tell imported code from the specification, so they treat this like
  /// ``fixedOrderEverywhere``.
  case fixedOrderInImportedCode

  /// All sets and dictionaries have one iteration order, and hash values are the same in every run.
  ///
  /// The functions `check` and `simulate` need `SWIFT_DETERMINISTIC_HASHING=1` in the environment for this.
  case fixedOrderEverywhere

  /// `hashValue` and `Hasher` give the same results in every run, although they differ between the runs of a real program.
  case fixedHashValues

  /// Steps and properties may read the real clock. The verdict assumes that the time does not affect their results.
  case realClock

  /// Steps may change variables outside the state, such as a cache. The verdict assumes that those do not affect any
  /// result.
  case variablesOutsideState

  /// Steps and properties may call functions of the system, such as those that read a file. The verdict assumes that a
  /// call always has the same result.
  case externalCalls
}

extension [FixedInput] {
  /// A phrase such as `one fixed sequence of random numbers`, or nil if there are no fixed inputs.
  package var phrase: String? {
    let phrases = map { input in
      switch input {
      case .fixedRandomNumbers: "one fixed sequence of random numbers"
      case .fixedOrderInImportedCode: "one iteration order in imported code"
      case .fixedOrderEverywhere: "one iteration order of all sets and dictionaries"
      case .fixedHashValues: "one seed for hash values"
      case .realClock: "that the clock has no effect"
      case .variablesOutsideState: "that the variables outside the state have no effect"
      case .externalCalls: "that calls of the system always have the same result"
      }
    }
    return isEmpty ? nil : phrases.joined(separator: " and ")
  }
}
