import DistCheckCore

/// Everything that a specification says, as formulas, as far as it can be translated.
struct Translation {
  struct Instance {
    var action: Int
    var ordinal: Int
    var step: SystemFormulas.Step
  }

  struct Predicate {
    var name: String
    var holds: (UnsafeRawPointer) -> Bool
    var term: Term
  }

  /// A part without a translation.
  struct Gap {
    var part: String
    var reason: String
    var line: Int?
  }

  let formulas: SystemFormulas
  private(set) var instances: [Instance] = []
  private(set) var invariants: [Predicate] = []
  /// What else is true or false of a state: goals, the constraint, whether it may stop.
  private(set) var predicates: [Predicate] = []
  private(set) var gaps: [Gap] = []
  private let code: CompiledCode

  /// - Parameters:
  ///   - instancesPerAction: Where an action has more, some of them, evenly spread.
  ///   - patience: How many seconds of the processor's time an instance or a property may take.
  ///   - isStopped: Asked now and then.
  init(
    _ system: TransitionSystem, _ program: ProgramCode, instancesPerAction: Int = .max, patience: Double = .infinity,
    isStopped: @escaping () -> Bool
  ) {
    code = program.code
    formulas = SystemFormulas(system, program.code, program.symbols)
    formulas.executor.isStopped = isStopped
    formulas.executor.patience = patience
    for (index, action) in system.actions.enumerated() {
      translate("the action \(action.name)") { translation throws(Untranslatable) in
        let count = try translation.formulas.instanceLimit(of: action)
        var found: [Instance] = []
        for ordinal in stride(from: 0, to: count, by: max(1, count / instancesPerAction)) {
          let step = try translation.formulas.step(action, ordinal)
          found.append(Instance(action: index, ordinal: ordinal, step: step))
        }
        translation.instances += found
      }
    }
    for property in system.properties {
      let name = "\"\(property.name)\""
      switch property.predicate {
      case .always(let holds): translate(name, property.name, holds, \.invariants)
      case .sometimes(let holds), .possible(let holds): translate(name, property.name, holds, \.predicates)
      case .step, .temporal: break
      }
    }
    translate("the state constraint", "", system.isWithinConstraint, \.predicates)
    translate("mayStop", "mayStop", system.mayStop, \.predicates)
  }

  private mutating func translate(
    _ part: String, _ name: String, _ holds: @escaping (UnsafeRawPointer) -> Bool,
    _ list: WritableKeyPath<Translation, [Predicate]>
  ) {
    translate(part) { translation throws(Untranslatable) in
      let term = try translation.formulas.holds(holds, in: translation.formulas.state.bytes)
      translation[keyPath: list].append(Predicate(name: name, holds: holds, term: term))
    }
  }

  private mutating func translate(_ part: String, _ body: (inout Translation) throws(Untranslatable) -> Void) {
    do throws(Untranslatable) { try body(&self) } catch { gaps.append(gap(part, error)) }
  }

  func gap(_ part: String, _ error: Untranslatable) -> Gap {
    Gap(part: part, reason: error.reason, line: error.location.flatMap { code.position(of: $0)?.line })
  }

  /// The state constraint, where it has a translation.
  var constraint: Term { predicates.first { $0.name.isEmpty }?.term ?? formulas.terms.isTrue }
}
