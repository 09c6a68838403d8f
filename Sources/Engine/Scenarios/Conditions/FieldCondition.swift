import DistCheckKernel

/// A state predicate that the user enters as text, such as `phase[rm1] == .aborted || !votes.contains(leader)`.
///
/// Every name and comparison is checked against the type of the state. A condition that cannot be understood is
/// therefore rejected, instead of silently being false in every state.
package struct FieldCondition {
  package struct Mistake: Error {
    package var reason: String
  }

  private let test: ConditionCompiler.Test

  /// - Parameter state: Any state of the system, from which the fields are taken. A state does not reveal the cases of
  ///   an enum, so case names are not checked.
  package init(_ text: String, of state: Value) throws(Mistake) { try self.init(text, of: Shape(of: state)) }

  package init(_ text: String, of shape: Shape) throws(Mistake) {
    test = try ConditionCompiler(scopes: [("", shape)]).test(ConditionParser.parse(text))
  }

  /// Complexity: building the `Value` takes time proportional to the size of the state, so a search for a condition is
  /// a few hundred times slower than other searches.
  package func isTrue(of state: Value) -> Bool { test([state]) }
}
