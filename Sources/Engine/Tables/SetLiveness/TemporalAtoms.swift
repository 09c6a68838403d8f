import DistCheckKernel

/// The atoms of a system's temporal and `possible` properties, as the network sets evaluate them.
///
/// Each atom is a predicate on states. For a step atom, that is its value in a behaviour that has stopped. Its value
/// for a real step is a bit of the step's `StepLabel`.
final class TemporalAtoms {
  struct Atom {
    /// The position in `predicates`.
    let predicate: Int
    /// The bit in `StepLabel.stepAtoms`, or 0 for a state atom.
    let stepBit: UInt32
  }

  struct StepAtom {
    let property: Int
    let holds: (UnsafeRawPointer, UnsafeRawPointer) -> Bool
    /// The actions of a `taken` atom. Empty for any other.
    let actions: [Int]
  }

  private struct StateAtom { let holds: (UnsafeRawPointer) -> Bool }

  /// The atoms of each property, by its index.
  private(set) var ofProperty: [Int: [Atom]] = [:]
  private(set) var predicates: [CompiledParts.Predicate] = []
  private(set) var steps: [StepAtom] = []
  /// The bits of the `taken` atoms.
  private(set) var takenAtoms: UInt32 = 0
  /// `predicates` does not retain these closures.
  private var retained: [StateAtom] = []

  init(_ system: TransitionSystem, includingTemporal: Bool) {
    for (index, property) in system.properties.enumerated() {
      switch property.predicate {
      case .possible(let holds): add(.state(holds), to: index, running: [], of: system)
      case .temporal(let temporal) where includingTemporal:
        for (number, atom) in temporal.atoms.enumerated() {
          let actions = temporal.actionsOfAtoms.first { $0.atom == number }?.actions
          add(atom, to: index, running: actions ?? [], of: system)
        }
      default: break
      }
    }
  }

  var fitLabels: Bool { steps.count <= UInt32.bitWidth }

  private func add(_ atom: TemporalProperty.Atom, to property: Int, running actions: [Int], of system: TransitionSystem)
  {
    var stepBit: UInt32 = 0
    switch atom {
    case .state(let holds): retained.append(StateAtom(holds: holds))
    case .step(let holds):
      retained.append(StateAtom { holds($0, $0) })
      stepBit = 1 << steps.count
      steps.append(StepAtom(property: property, holds: holds, actions: actions))
      if !actions.isEmpty { takenAtoms |= stepBit }
    }

    ofProperty[property, default: []].append(Atom(predicate: predicates.count, stepBit: stepBit))
    predicates.append(
      CompiledParts.Predicate(
        holds: Closure(of: retained[retained.count - 1].holds), part: .property(property),
        receives: stepBit == 0 && actions.contains { system.mayTakeMessage(system.actions[$0]) }))
  }
}

extension TransitionSystem {
  fileprivate func mayTakeMessage(_ action: ActionTable) -> Bool {
    source(ofMessagesFor: action) != nil || action.listsChoices && !reductions.observedSets.isEmpty
  }
}
