/// What the compiled code of a specification can depend on, apart from its state. The command finds these facts by
/// reading the code; see Documentation/Engine/HiddenInputs.md.
package struct CodeFacts: Equatable, Sendable {
  /// The code that can see an order or a number which must not affect its result.
  package struct Sight: Equatable, Sendable {
    /// The first line of such code, if it is known.
    package var location: SourceLocation?
    /// Where the actions and properties that run such code are declared. Nil stands for all parts of the model.
    package var parts: [SourceLocation]?

    package init(at location: SourceLocation? = nil, parts: [SourceLocation]? = nil) {
      self.location = location
      self.parts = parts
    }
  }

  /// A call that compares values field by field, although their type has its own `==`.
  package struct IgnoredEquality: Equatable, Sendable {
    package var type: String
    package var container: String
    package var location: SourceLocation

    package init(of type: String, in container: String, at location: SourceLocation) {
      self.type = type
      self.container = container
      self.location = location
    }
  }

  /// The name of the specification's type, without its sizes.
  package var specification: String
  /// False if nobody has read the code, as in the function `check`.
  package var isKnown: Bool = true

  package var hiddenInputs: [HiddenInputUse] = []
  /// A call of a fetched dependency or a C target. Its reads of clocks and random numbers can only be watched.
  package var unreadCall: HiddenInputUse?
  /// The inputs that a step reads only to print them.
  package var printedInputs: [HiddenInput] = []

  /// The code that walks through a `Set` or a `Dictionary`.
  package var orders: Sight?
  /// Whether some of that code computes constants, or declares actions or properties.
  package var hasOrdersInSetup: Bool = false
  /// The code that walks through interchangeable identities, or uses their numbers.
  package var identities: Sight?
  package var usesNumbersOfIdentities: Bool = false

  /// Whether a closure that changes something is passed to an operation of a collection, or of a network.
  package var hasImpureClosure: Bool = false
  package var hasImpureMessagePredicate: Bool = false
  /// Whether the code has indices of which flat collections may not know whether Swift accepts them.
  package var hasUnusualIndices: Bool = false
  package var ignoredEquality: IgnoredEquality?

  package init(specification: String) { self.specification = specification }

  /// The facts about code that may do anything.
  package static var unknown: CodeFacts {
    var facts = CodeFacts(specification: "")
    facts.isKnown = false
    facts.orders = Sight()
    facts.identities = Sight()
    return facts
  }
}

extension TransitionSystem {
  /// The indices of the actions and properties that are declared at a sight's lines. Nil stands for all parts, which is
  /// also the answer if a line declares none of them.
  package func parts(of sight: CodeFacts.Sight) -> (actions: [Int], properties: [Int])? {
    let declared = actions.map(\.location) + properties.map(\.location)
    guard let lines = sight.parts, lines.allSatisfy({ line in declared.contains(where: line.isSameLine) }) else {
      return nil
    }
    return (
      actions.indices.filter { lines.contains(where: actions[$0].location.isSameLine) },
      properties.indices.filter { lines.contains(where: properties[$0].location.isSameLine) }
    )
  }
}

extension SourceLocation {
  /// Flat code has the user's files in another module.
  fileprivate func isSameLine(as other: SourceLocation) -> Bool {
    line == other.line && file.split(separator: "/").last == other.file.split(separator: "/").last
  }
}
