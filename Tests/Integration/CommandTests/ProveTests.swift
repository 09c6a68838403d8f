import Foundation
import TestSupport
import Testing

/// Tests `prove` with the real solver. Each file costs an optimised build, so add new models to `Fixture.proofs`.
@Suite(.timed) struct ProveTests {
  private static let specifications = Checkout.root.appending(path: "Specs").path

  private func prove(_ arguments: String) async throws -> Outcome {
    try await Library.run("prove proofs.swift \(arguments)", on: .proofs)
  }

  @Test(.needs(.z3)) func proves() async throws {
    let outcome = try await prove("--model strengthened")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("strengthened: proves \"one inside\" for any number of steps"))
    #expect(outcome.output.contains("with the help of \"tickets differ\""))
  }

  @Test(.needs(.z3)) func showsTheStepThatBreaksIt() async throws {
    let outcome = try await prove("--model 'three clients' --no-inference")
    #expect(outcome.code == 20, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("three clients: cannot prove \"one inside\""))
    #expect(outcome.output.contains("\"one inside\" can become false in one step:"))
    #expect(outcome.output.contains("Enter("))
  }

  /// A violation in an initial or reachable state is not blamed on a missing invariant.
  @Test(.needs(.z3)) func findsWhatIsFalse() async throws {
    let first = try await prove("--model idle")
    #expect(first.code == 12, "\(first.output)\(first.errors)")
    #expect(first.output.contains("a run violates the property"))
    let second = try await prove("--model started --no-inference")
    #expect(second.code == 12, "\(second.output)\(second.errors)")
    #expect(second.output.contains("it is false in an initial state"))
  }

  @Test func nothingToProve() async throws {
    let outcome = try await prove("--model 'only a goal'")
    let hasSolver = await Requirement.z3.isMet()
    #expect(outcome.code == (hasSolver ? 64 : 70), "\(outcome.output)\(outcome.errors)")
  }

  @Test(.needs(.z3)) func findsWhatIsMissing() async throws {
    let outcome = try await prove("--model 'five clients'")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("proves \"mutual exclusion\", \"one at a time\" for any number of steps"))
    #expect(outcome.output.contains("{ s in s.inside.isEmpty || s.isTaken }"))
  }

  /// The inferred invariants can be pasted, and the SMT queries can be given to another solver.
  @Test(.needs(.z3, .nightly)) func provesOneProperty() async throws {
    let found = "Inductive(\"taken\") { s in s.inside.isEmpty || s.isTaken }\n    Step("
    let workspace = try Workspace()
    try workspace.write("lock.swift", ProofSources.lock.replacing("Step(", with: found))
    let outcome = try await workspace.shell(
      "exec \"$distcheck\" prove lock.swift --property 'mutual exclusion' --bound 2 --smt questions.smt2")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("proves \"mutual exclusion\" for any number of steps"))
    let questions = try String(contentsOf: workspace.folder.appending(path: "questions.smt2"), encoding: .utf8)
    #expect(questions.hasPrefix("(set-logic QF_BV)\n"))
    #expect(questions.contains("(check-sat)"))
    let unknown = try await workspace.shell("exec \"$distcheck\" prove lock.swift --property exclusion")
    #expect(unknown.code == 64)
    #expect(unknown.errors.contains("there is no property \"exclusion\"; choose from \"mutual exclusion\""))
  }

  /// After a timeout, the partial results are reported and the SMT queries are written.
  @Test(.needs(.z3, .nightly)) func stopsInTime() async throws {
    let workspace = try Workspace()
    // The solver never finishes this proof. The timeout is doubled until there is enough time for the translation.
    var outcome = Outcome(code: 20, output: "", errors: "stopped")
    for seconds in [5, 10, 20, 40, 80, 160] where outcome.output.isEmpty && outcome.errors.contains("stopped") {
      outcome = try await workspace.shell(
        "exec \"$distcheck\" prove '\(Self.specifications)/voting.swift' --timeout \(seconds) --smt questions.smt2")
      #expect(outcome.code == 20, "\(outcome.output)\(outcome.errors)")
    }
    #expect(outcome.output.contains("three ballots: stopped by --timeout before "), "\(outcome.output)")
    #expect(outcome.output.contains("no step has been checked yet for "), "\(outcome.output)")
    #expect(try workspace.contents(of: "questions.smt2").contains("(check-sat)"))
  }

  /// Assumptions about constants are checked against their values. A model that breaks one is invalid.
  @Test func assumptionsAreProvedByTheirValues() async throws {
    let outcome = try await prove("--model assuming --property 'somebody is there'")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.output.contains("proves \"somebody is there\", which depends only on the constants"))
    let broken = try await prove("--model assuming -D fewest=4")
    #expect(broken.code == 10)
    #expect(broken.errors.contains("the assumption \"somebody is there\" is false"))
  }

  /// A solver that shares no code with Z3 gives the same answers, for both proofs and counterexamples.
  @Test(
    .needs(.z3, .cvc5),
    arguments: Scale.first(1, of: ["tickets", "peterson", "two-phase-commit", "paxos-proof"]))
  func anotherSolverAgrees(_ name: String) async throws {
    let workspace = try Workspace()
    try await Library.compiled.wait(for: .proofs)
    try workspace.write(Fixture.proofs.name, Fixture.proofs.source)

    let tickets = "proofs.swift --model 'three clients' --no-inference"
    let subject = name == "tickets" ? tickets : "'\(Self.specifications)/\(name).swift'"
    let proof = try await workspace.shell("exec \"$distcheck\" prove \(subject) --smt questions.smt2")
    #expect(proof.code == (name == "tickets" ? 20 : 0), "\(proof.output)\(proof.errors)")
    let answers = try await workspace.shell(
      "exec python3 '\(Self.specifications)/../Tests/Oracles/proof-questions.py' questions.smt2")
    #expect(answers.code == 0, "\(answers.output)\(answers.errors)")
    #expect(answers.output.contains(#/the same answers: \d+ sat, [1-9]\d* unsat/#), "\(answers.output)")
  }

  /// The formulas agree with the compiled code for networks, lists, sets, maps and state-dependent parameters.
  /// `Tests/agreement` checks this for all specifications.
  @Test(
    arguments: Scale.first(
      1, of: ["token-ring", "two-phase-commit", "paxos", "raft", "pbft", "crdt-set", "crdt-operations"]))
  func formulasAgreeWithTheCode(_ name: String) async throws {
    let workspace = try Workspace()
    let outcome = try await workspace.shell(
      "exec \"$distcheck\" prove '\(Self.specifications)/\(name).swift' --self-check 2000 --json")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("\"differences\":[]"))
    #expect(outcome.output.contains("\"untranslated\":[]"))
  }

  /// Only the last of many initial states leads to a violation, and only after four million states. An invariant that
  /// holds only in the early states must not lead to a false proof.
  @Test(.needs(.z3)) func nothingIsProvedFromTheFirstStatesAlone()
    async throws
  {
    for arguments in ["", "--bound 2"] {
      let outcome = try await prove("--model late \(arguments)")
      #expect(outcome.code == 12, "\(outcome.output)\(outcome.errors)")
      #expect(outcome.output.contains("cannot prove \"whole\"; a run violates"))
    }
  }

  /// The formulas assume that the transport is always that of the first initial state.
  @Test(.needs(.z3), arguments: [("Switching", "the state after Switch"), ("Mixed", "an initial state")])
  func transportsThatChange(model: String, part: String) async throws {
    let outcome = try await prove("--model \(model)")
    #expect(outcome.code == 20, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.errors.contains("\(part) cannot be translated into a formula: a network's transport is not"))
  }

  /// Ctrl-C must stop a proof, even though Z3 installs its own SIGINT handler while it solves a query.
  @Test(.needs(.z3, .pgrep, .file("/proc/self/maps"), .nightly)) func controlCEndsAProof() async throws {
    let workspace = try Workspace()
    // Waits until Z3 is loaded and has used five CPU-seconds. Then it signals both processes, as a terminal would.
    let outcome = try await workspace.shell(
      """
      "$distcheck" prove '\(Self.specifications)/voting.swift' &
      \(Hooks.until("solver=$(pgrep -n -P $!) && grep -qs libz3 /proc/$solver/maps"))
      ticks() { cut -d ' ' -f 14 /proc/$solver/stat; }
      enough=$(($(ticks) + 5 * $(getconf CLK_TCK)))
      \(Hooks.until("[ $(ticks) -ge $enough ]"))
      kill -INT $solver $!
      wait $!
      """)
    #expect(outcome.code == 20, "\(outcome.output)\(outcome.errors)")
    #expect((outcome.output + outcome.errors).contains("interrupted"), "\(outcome.output)\(outcome.errors)")
  }

  /// Dequeuing twice must be translatable, although the translator only knows that the second index is a
  /// count minus one.
  @Test func indicesBelowACount() async throws {
    let outcome = try await prove("--model twice --self-check 2000 --json")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("\"untranslated\":[]"))
  }
}
