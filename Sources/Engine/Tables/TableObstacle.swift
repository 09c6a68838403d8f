import DistCheckKernel

/// The reason why a search cannot use the transition cache, worded for the user.
package struct TableObstacle: Error {
  package let text: String

  package init(_ text: String) { self.text = text }

  package static let noRoom: Self = Self("they lack memory, or numbers for the values of the state")
  static let noTwins: Self = Self("this build is not traced; distcheck doctor says whether the optimised build can be")
  static let tooLarge: Self = Self("the state, the actions or the properties exceed their limits")

  static func untraceable(_ part: SpecificationPart, in system: TransitionSystem) -> Self {
    Self("the code of \(part.name(in: system)) cannot be traced")
  }
}
