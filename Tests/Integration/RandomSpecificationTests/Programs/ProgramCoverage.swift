/// Checks whether a set of random programs covers every language construct.
enum ProgramCoverage {
  /// Source fragments, one for each construct.
  static let pieces = [
    // Roles
    "Client.Processes", "Single.Processes", "Clients, 1>", "Clients, 2>", "Clients, 3>", "Routine(", "daemon: true",
    "crashes: .anywhere", "crashes: .restarting", "durable: ", "OnCrash", "fairness: .weak", "fairness: .strong",
    "MayCrashWhenDone()", "KeepsInitialLocals()",
    // Statements
    "\") { s, me in", "} then: { s, me in", "for: Small.self) { s, me, k", "Await(", "from: \\.network",
    "from: \\.packets", "If(\"", "If({", "} else: {", "While(\"", "While({", "Loop {", "Either {", "Goto(", "Break()",
    "Continue()", "Return()", "Procedure(", "Steps(", "Branch {", "for _ in", "each: ", "\\.jobs, as: ", "}, as: ",
    "order: .fixed", "return me.",
    // Calls
    "Service<", "Method<", "Void", ", at: ", "among: ", ".majority", "until: .count", ".condition", "into: \\.votes",
    "reconnects: ", "Handle(", ".delete(", "if: .version", "attempts: 1", "attempts: 2", "attempts: 3",
    "attempts: .max", ".toAnyAttempt", ".toAnyCall",
    "Serve(", "} then: { s, c, k in", "Answer(", "disconnect(", "Small>(Transport.fifo", "Small>(Transport.growing",
    "Small>(Transport.unordered", ".losing", ".duplicating", ".atMost(", ".faults([",
    ".eachCaller, of: ",
    // Stores
    "= Store<", "1>.Cache", "2>.Cache", "3>.Cache", "s, me, e in", "listed: ", "\\.cache]", "me.cache",
    // Abstraction
    "s.ghost = ", "$ghost.update", "s.ghost.value", ".makeLargest()", "made.makeLargest()", "s.seen[", "s.held = ",
    "me.token = ",
    "Step(", "View(", ".symmetric()",
    // Actions, types and properties
    "Note.m0)", "Note.m1)", "Note.m2)", "Note.m3)", "-> Small? in", "Hue.Map", "Small.Map", "Bool.Map<Small>",
    "for key in", "Ticks(", ".isAt(", "count(at: ", ".isDone", "done.count", ".hasCrashed",
  ]

  /// Fragments that must each appear in the title of some reachable step.
  static let steps = [
    "too late", ": next", ".reply", ": expiry", ": crash before reply", "#2.reply", ": stale read 2", ": stale list",
    ": too far behind",
  ]

  static let events = [
    "impossible step", "dead local", "condition first", "me.exit()", "me.break()", "me.continue()", "sure fails",
    "own values", "orphaned put", "rare change",
  ]

  /// The source fragments and the interpreter's outcomes that occur in a trial.
  static func constructs(of trial: Programs.Trial) -> Set<String> {
    if trial.graph.interpreter.mistakes.isCertain { return ["mistake"] }

    let source = Programs.Renderer.file(of: [trial])
    var found = Set(pieces.filter(source.contains))

    let graph = trial.graph
    let judge = Programs.Judge(trial: trial)
    for model in trial.models where !model.isSymmetric {
      let name = model.checksDeadlock ? "deadlock" : model.property.name.filter(\.isLetter)
      found.insert("\(name) \(judge.expectation(model).isViolated ? "fails" : "holds")")
    }

    found.formUnion(graph.edges.joined().compactMap(\.step.fault?.rawValue))
    let titles = Set(graph.edges.joined().map(\.step.title)).joined()
    found.formUnion(steps.filter(titles.contains) + graph.interpreter.jumps.map { "me.\($0)()" })
    found.formUnion(Programs.Goal.allCases.filter(graph.reaches).map(\.rawValue))
    if trial.scenarios.contains(where: { $0.impossible != nil }) { found.insert("impossible step") }
    if graph.lateRequests.values.contains([false, true]) { found.insert("rare change") }

    for state in graph.states {
      for process in state.processes.joined() where found.contains("twoRequests") {
        let busy = process.threads.indices.filter { process.threads[$0].held != nil }
        if Set(busy.map { process.perRequest[$0] }).count > 1 { found.insert("own values") }
      }
      if state.requests.joined().contains(where: \.isOrphan) { found.insert("orphaned put") }
    }

    let observed = graph.observed(by: [])
    let counts = [trial.alive.most, nil].map { graph.count(observed: observed, alive: $0, isSymmetric: false) }
    if counts[0] < counts[1] { found.insert("dead local") }

    for first in trial.design.roles.flatMap(\.routines).map({ $0.program[0] }) where first.name == nil {
      if case .branch = first.kind { found.insert("condition first") }
    }
    return found
  }

  static let outcomes =
    ["first", "step", "deadlock", "eventually", "leads"].flatMap { ["\($0) holds", "\($0) fails"] }
    + Programs.Fault.allCases.map(\.rawValue) + Programs.Goal.allCases.map(\.rawValue) + steps + events

  /// The constructs and outcomes that none of the trials has.
  static func missing(from trials: [Programs.Trial]) -> Set<String> {
    Set(pieces + outcomes).subtracting(trials.flatMap(constructs))
  }
}
