import Testing

/// Whether the seeds that always run have all constructs of programs between them.
@Suite(.timed) struct ProgramCoverageTests {
  /// Pieces of text, each of which stands for a construct.
  static let pieces = [
    // Roles
    "Client.Processes", "Single.Processes", "Clients, 1>", "Clients, 2>", "Clients, 3>", "Routine(", "daemon: true",
    "crashes: .anywhere", "crashes: .restarting", "durable: ", "OnCrash", "fairness: .weak", "fairness: .strong",
    // Statements
    "\") { s, me in", "} then: { s, me in", "for: Small.self) { s, me, k", "Await(", "from: \\.network",
    "from: \\.packets", "If(\"", "If({", "} else: {", "While(\"", "While({", "Loop {", "Either {", "Goto(", "Break()",
    "Continue()", "Return()", "Procedure(",
    // Calls
    "\\.bank) { s, me in", "attempts: 1", "attempts: 2", "attempts: 3", "attempts: .max", ".toAnyAttempt", ".toAnyCall",
    "Serve(", "} then: { s, c, k in", "Answer(", "disconnect(", "Small>(Transport.fifo", "Small>(Transport.growing",
    "Small>(Transport.unordered", ".losing", ".duplicating", ".atMost(", ".faults([",
    // Abstraction
    "s.ghost = ", "$ghost.update", "s.ghost.value", ".makeLargest()", "made.makeLargest()", "s.seen[", "s.held = ",
    "me.token = ",
    "Step(", "View(", ".symmetric()",
    // Actions, types and properties
    "Note.m0)", "Note.m1)", "Note.m2)", "Note.m3)", "-> Small? in", "Hue.Map", "Small.Map", "Bool.Map<Small>",
    "for key in", "Ticks(", ".isAt(", "count(at: ", ".isDone", "done.count", ".hasCrashed",
  ]

  /// What a trial has: pieces of text, and outcomes of the interpreter.
  static func constructs(of trial: Programs.Trial) -> Set<String> {
    let source = Programs.Renderer.file(of: [trial])
    var found = Set(pieces.filter(source.contains))
    let (graph, judge) = (trial.graph, Programs.Judge(trial: trial))
    for model in trial.models where !model.isSymmetric {
      let name = model.checksDeadlock ? "deadlock" : model.property.name
      found.insert("\(name) \(judge.expectation(model).isViolated ? "fails" : "holds")")
    }
    found.formUnion(graph.edges.joined().compactMap(\.step.fault?.rawValue))
    if graph.edges.joined().contains(where: { $0.step.title.contains("too late") }) { found.insert("late request") }
    if trial.scenarios.contains(where: { $0.impossible != nil }) { found.insert("impossible step") }
    let counts = [true, false].map { graph.count(observed: graph.observed(by: []), resets: $0, isSymmetric: false) }
    if counts[0] < counts[1] { found.insert("dead local") }
    for first in trial.design.roles.flatMap(\.routines).map({ $0.program[0] }) where first.name == nil {
      if case .branch = first.kind { found.insert("condition first") }
    }
    return found
  }

  static let outcomes =
    ["first", "step", "deadlock", "eventually", "leads"].flatMap { ["\($0) holds", "\($0) fails"] }
    + Programs.Fault.allCases.map(\.rawValue) + ["late request", "impossible step", "dead local", "condition first"]

  /// A change to the generator changes what a seed means. Choose other seeds if this test fails after one.
  @Test func fixedSeedsHaveEverything() {
    let found = RandomProgramTests.fixedSeeds.flatMap { Self.constructs(of: Programs.Trial(seed: $0)) }
    let missing = Set(Self.pieces + Self.outcomes).subtracting(found)
    #expect(missing.isEmpty)
  }
}
