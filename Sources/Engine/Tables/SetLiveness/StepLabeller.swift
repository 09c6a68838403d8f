import DistCheckKernel
import DistCheckRuntime

/// Returns the number of the fairness condition that an enabled instance belongs to, or -1 if there is none.
package typealias FairnessCondition = (_ action: Int, _ ordinal: Int, _ state: UnsafeRawPointer) -> Int

/// What a liveness check has to know about a step, besides its result.
struct StepLabel: Equatable, BitwiseCopyable {
  /// The fairness condition, or -1.
  let condition: Int32
  /// A bit for each of `TemporalAtoms.steps` that is true of the step.
  let stepAtoms: UInt32

  static var none: StepLabel { StepLabel(condition: -1, stepAtoms: 0) }
}

/// Labels the steps while they are learned. Whatever a label asks about the network becomes a condition of its step.
final class StepLabeller {
  private let fairness: FairnessCondition
  private let stepAtoms: [TemporalAtoms.StepAtom]
  /// For each action whose only parameter is the received message, the condition of each message plus 2, or 0.
  private let conditionsOfMessages: [FlatList<Int32>?]

  init(_ system: TransitionSystem, _ atoms: TemporalAtoms, fairness: @escaping FairnessCondition) {
    self.fairness = fairness
    stepAtoms = atoms.steps
    conditionsOfMessages = system.actions.map { action in
      action.networkOffset != nil && action.fairPart == nil && action.identity.parameterCount == 1 ? FlatList() : nil
    }
  }

  deinit { for known in conditionsOfMessages { known?.deallocate() } }

  func label(
    of choice: Path.Choice, _ received: UInt16?, _ source: UnsafeRawPointer, _ successor: UnsafeRawPointer,
    _ parts: CompiledParts
  ) -> StepLabel {
    let condition = condition(of: choice, received, in: source)
    var bits: UInt32 = 0
    for number in stepAtoms.indices {
      parts.lastPart.pointee = .property(stepAtoms[number].property)
      if evaluating({ stepAtoms[number].holds(source, successor) }) { bits |= 1 << number }
    }
    return StepLabel(condition: condition, stepAtoms: bits)
  }

  private func condition(of choice: Path.Choice, _ received: UInt16?, in state: UnsafeRawPointer) -> Int32 {
    func evaluated() -> Int32 { Int32(evaluating { fairness(choice.action, choice.ordinal, state) }) }

    guard let message = received.map(Int.init), let known = conditionsOfMessages[choice.action] else {
      return evaluated()
    }
    if message >= known.count { known.append(repeating: 0, count: message + 1 - known.count) }
    if known[message] == 0 { known[message] = evaluated() + 2 }
    return known[message] - 2
  }
}
