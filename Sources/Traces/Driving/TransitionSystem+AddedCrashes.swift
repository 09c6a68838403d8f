import DistCheckKernel
import DistCheckMessages

extension TransitionSystem {
  /// Removes the crashes that version 0.4.2 added to handlers, because existing drivers do not know these actions. An
  /// action stays if the options name it, and in a replay.
  ///
  /// - Returns: A note for the report, or nil if nothing was removed.
  package mutating func removeAddedCrashes(unlessNamedIn options: DriveOptions) -> String? {
    func isRemoved(_ action: ActionTable) -> Bool {
      action.isAddedCrash && options.weights[action.name] == nil && !options.hidden.contains(action.name)
    }

    let names = actions.filter(isRemoved).map(\.name)
    guard options.replay == nil, let first = names.first else { return nil }

    actions.removeAll(where: isRemoved)
    let list = names.map { "\"\($0)\"" }.joined(separator: ", ")
    return
      "crashes that were not tested: \(list); to test one, handle it in the driver and pass --weight \"\(first)=0.1\""
  }
}
