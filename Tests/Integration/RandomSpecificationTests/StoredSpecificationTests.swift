import Foundation
import TestSupport
import Testing

/// The files in `Tests/SmokeTests/Specifications` must match what the generators and interpreters produce.
///
/// Changing a generator changes what each seed produces. After such a change, run these tests with
/// `DISTCHECK_WRITE_REFERENCE=1` to write the files again. No result in them comes from the executable.
@Suite(.timed) struct StoredSpecificationTests {
  /// Together, these two seeds cover a network under symmetry, and a cycle deep in the search.
  @Test func storedProtocols() throws {
    let protocols = [4, 5].map { RandomProtocol(seed: $0) }

    var models: [StoredModel] = []
    for case .plain(let expected) in protocols {
      models += expected.models.compactMap { Self.stored($0.model, $0.exploration) }
    }

    try #require(!models.isEmpty)
    try compare(StoredSpecification.protocols, source: RandomProtocol.file(of: protocols), description: models)
  }

  @Test func storedProgram() throws {
    var trial = Programs.Trial(seed: 225_910)
    trial.scenarios = []
    let models = trial.models.map { Self.stored($0, of: trial) }

    let counts = models.compactMap(\.distinctStates)
    #expect(!counts.isEmpty)
    try compare(StoredSpecification.program, source: Programs.Renderer.file(of: [trial]), description: models)
  }

  @Test func storedProof() throws {
    let specification = ProofSpecification(seed: 39)
    let proof = StoredProof(
      claims: specification.model(.claims), bound: specification.bound,
      invariants: specification.invariants.flatMap(\.names), opposites: specification.model(.opposites),
      deadlock: specification.model(.deadlock))

    // With `isRare`, the specification would have 50,000 states and no model that checks for deadlocks.
    try #require(!specification.isRare)
    let source = ProofSpecification.file(of: [specification], .first)
    try compare(StoredSpecification.proof, source: source, description: proof)
  }

  private func compare<Description>(
    _ stored: StoredSpecification<Description>, source: String, description: Description
  ) throws {
    if Switches.writesReferences {
      let encoder = JSONEncoder()
      encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
      let json = try encoder.encode(description) + Data("\n".utf8)
      try json.write(to: stored.descriptionFile)
      try Data(source.utf8).write(to: stored.sourceFile)
    }

    let advice: Comment = "\(stored.name) is out of date: run this test with DISTCHECK_WRITE_REFERENCE=1"
    let isSameSource = try String(contentsOf: stored.sourceFile, encoding: .utf8) == source
    #expect(isSameSource, advice)
    #expect(try stored.readDescription() == description, advice)
  }

  // MARK: The interpreters' results

  /// Returns nil if the model has more than one acceptable verdict, or an evaluation error.
  private static func stored(_ model: RandomModel, _ exploration: Exploration) -> StoredModel? {
    guard exploration.verdict != .fails, !exploration.mayFailToo, exploration.hasFairBehaviour else { return nil }

    var result = StoredModel(name: model.name, verdict: exploration.verdict.rawValue)
    result.distinctStates = exploration.distinct...exploration.distinct
    result.generatedStates = exploration.generated
    result.depth = exploration.depth
    // A report has no entry for deadlocks if the model may stop anywhere.
    for outcome in exploration.outcomes where outcome.name != "deadlock" {
      result.properties[outcome.name] = outcome.verdict.rawValue
    }
    return result
  }

  private static func stored(_ model: Programs.Model, of trial: Programs.Trial) -> StoredModel {
    let isViolated = Programs.Judge(trial: trial).expectation(model).isViolated
    var result = StoredModel(name: model.name, verdict: isViolated ? "violated" : "holds")
    if !isViolated { result.distinctStates = stateCounts(of: model, in: trial) }
    return result
  }

  /// The counts that `Programs.Judge` accepts for a plain invariant if late requests are kept. Nil for other claims.
  private static func stateCounts(of model: Programs.Model, in trial: Programs.Trial) -> ClosedRange<Int>? {
    guard case .always(let condition) = model.property.claim else { return nil }
    if case .asserted = condition { return nil }

    let observed = trial.graph.observed(by: [condition])
    let least = trial.graph.count(observed: observed, alive: trial.alive.least, isSymmetric: model.isSymmetric)
    let most = trial.graph.count(observed: observed, alive: trial.alive.most, isSymmetric: model.isSymmetric)
    return least...max(least, most)
  }
}
