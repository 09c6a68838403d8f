import Foundation

/// A generated specification in `Tests/SmokeTests/Specifications`, and the JSON file that describes it.
///
/// `StoredSpecificationTests` in `Tests/Integration` writes these files, and the smoke tests read them.
package struct StoredSpecification<Description: Codable & Equatable & Sendable>: Sendable {
  package static var folder: URL { Checkout.root.appending(path: "Tests/SmokeTests/Specifications") }

  package let name: String

  package var sourceFile: URL { Self.folder.appending(path: "\(name).swift") }
  package var descriptionFile: URL { Self.folder.appending(path: "\(name).json") }

  package func readDescription() throws -> Description {
    try JSONDecoder().decode(Description.self, from: Data(contentsOf: descriptionFile))
  }
}

extension StoredSpecification where Description == [StoredModel] {
  /// Protocols with transports, symmetry, fairness and temporal properties.
  package static var protocols: Self { Self(name: "protocols") }

  /// A program with roles, calls and a fault budget.
  package static var program: Self { Self(name: "program") }
}

extension StoredSpecification where Description == StoredProof {
  /// A specification in ordinary Swift, for `prove` and `--reduce`.
  package static var proof: Self { Self(name: "proof") }
}

/// The results that an independent interpreter has found for one model. It leaves out what it cannot determine.
package struct StoredModel: Codable, Equatable, Sendable {
  package var name: String
  package var verdict: String
  /// The allowed state counts. A program can have more than one, because the search may keep some dead local variables.
  package var distinctStates: ClosedRange<Int>?
  package var generatedStates: Int?
  package var depth: Int?
  /// The verdicts of properties, by name.
  package var properties: [String: String] = [:]

  package init(name: String, verdict: String) {
    self.name = name
    self.verdict = verdict
  }
}

/// The models and invariants of a specification that has no interpreter. The plain search provides the
/// expected results.
package struct StoredProof: Codable, Equatable, Sendable {
  /// The model to prove.
  package var claims: String
  /// The value for `prove --bound`.
  package var bound: Int
  package var invariants: [String]
  /// The model in which each invariant is replaced by a `Sometimes` of the same name, with the opposite condition.
  package var opposites: String
  /// The model that has no properties, but may deadlock.
  package var deadlock: String

  package init(claims: String, bound: Int, invariants: [String], opposites: String, deadlock: String) {
    self.claims = claims
    self.bound = bound
    self.invariants = invariants
    self.opposites = opposites
    self.deadlock = deadlock
  }
}
