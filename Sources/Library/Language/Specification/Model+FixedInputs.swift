import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Something outside the state of which a model checks only one value; see ``Model/accepting(_:)``.
public typealias FixedInput = DistCheckKernel.FixedInput

extension Model {
  /// Accepts that the code reads something outside the state, of which the search tries only one value: random numbers,
  /// an iteration order, the clock, and so on.
  ///
  /// ```swift
  /// Model("three members", Membership()).accepting(.fixedRandomNumbers, .fixedOrderInImportedCode)
  /// ```
  /// The search can then miss a bug that needs other numbers or another order. The verdict says so.
  public func accepting(_ inputs: FixedInput...) -> Model {
    with { $0.fixedInputs += inputs }
  }

  /// The fixed inputs that a verdict in this process rests on.
  private var effectiveInputs: [FixedInput] {
    var inputs = fixedInputs
    // Only the command knows which modules are imported.
    if inputs.contains(.fixedOrderInImportedCode) && !ProgramTraits.ownsProcess { inputs.append(.fixedOrderEverywhere) }
    if inputs.contains(.fixedOrderEverywhere) { inputs.removeAll { $0 == .fixedOrderInImportedCode } }
    return FixedInput.allCases.filter(inputs.contains)
  }

  func loweredWithFixedInputs() throws(SpecificationError) -> TransitionSystem {
    func refusal(_ message: String) -> SpecificationError {
      .fault(EvaluationError(message: message, frames: [], isTrap: false))
    }

    let inputs = effectiveInputs
    let fixesNumbers = inputs.contains(.fixedRandomNumbers)
    if !FixedRandomNumbers.areAvailable && fixesNumbers {
      throw refusal("random numbers cannot be fixed on this system; pass them to your code as arguments")
    }
    if inputs.contains(.fixedOrderEverywhere) && !ce_hashes_deterministically() {
      throw refusal("a fixed iteration order needs SWIFT_DETERMINISTIC_HASHING=1 in the environment of the test")
    }

    func make() throws(SpecificationError) -> TransitionSystem {
      try FixedClock.atStartingTime { () throws(SpecificationError) in try lower(ConstantChange()) }
    }
    var system = try fixesNumbers ? FixedRandomNumbers.fromStart(make) : make()
    system.fixedInputs = inputs
    // A replay token must not fit a model that is the same, but draws real numbers.
    if fixesNumbers { system.unlistedConstants.append(mix(0, FixedInput.fixedRandomNumbers.rawValue)) }
    return system
  }
}

extension TransitionSystem {
  /// Whether some sets and dictionaries are not tested in other iteration orders.
  package var hasFixedOrder: Bool {
    fixedInputs.contains(.fixedOrderEverywhere)
      || fixedInputs.contains(.fixedOrderInImportedCode) && !ImportedCode.modules.isEmpty
  }
}
