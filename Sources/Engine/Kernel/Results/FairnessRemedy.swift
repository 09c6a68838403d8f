/// A fairness assumption about one action that would rule out a counterexample.
package struct FairnessRemedy: Equatable, Sendable {
  /// What has to be treated fairly, from the weakest assumption to the strongest.
  package enum Scope: String, CaseIterable, Sendable { case action, eachCaller, each }

  package var action: String
  package var isStrong: Bool
  package var scope: Scope

  package init(action: String, isStrong: Bool, scope: Scope) {
    self.action = action
    self.isStrong = isStrong
    self.scope = scope
  }
}
