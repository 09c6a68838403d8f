import DistCheckCore

// How traces show the steps of an action.
extension Action {
  /// The action, taken by somebody who has no identity. Sequence diagrams give this name a lane.
  ///
  /// ```swift
  /// Action("Charge", receiving: \.network) { s, m in … } then: { s, m in … }.by("bank")
  /// ```
  public func by(_ actor: String) -> Action {
    var action = self
    action.table.actor = { _, _, _ in actor }
    return action
  }

  /// The action, taken by the process that its first parameter leads to: `.by { (m: Message) in m.target }`.
  public func by<First: BitwiseCopyable, Actor: BitwiseCopyable>(_ actor: @escaping (First) -> Actor) -> Action {
    var action = self
    let (flaw, own, arguments) = (table.flaw, table.parameterTypes.first, InstanceArguments(table.identity))
    action.table.flaw = {
      flaw() ?? (own == First.self ? nil : "by says that its first parameter is of type \(First.self), which it is not")
    }
    action.table.actor = { state, k, _ in "\(Value(describing: actor(arguments[0, of: k, in: state])))" }
    return action
  }

  /// The action, as one that only lets time pass. Traces show a run of such steps as one. An action that is called `Tick`,
  /// or is declared with `ticking:`, needs no such mark.
  public func tick() -> Action {
    var action = self
    action.table.isTick = true
    return action
  }
}
