import Foundation
import TestSupport
import Testing

/// Proofs, with the real solver. Each specification costs an optimised compilation, so scale 1 has few of them.
@Suite(.timed) struct ProveTests {
  private static let specifications = Checkout.root.appending(path: "Specs").path

  /// A lock with tickets: more states than anybody could explore.
  private static func specification(_ strengthening: String) -> String {
    """
    import DistCheck

    struct Tickets<let clients: Int>: Specification {
      enum Kind {}
      typealias Client = ID<Kind, clients>
      typealias Ticket = Bounded<0, 60_000>
      struct State: BitwiseCopyable {
        var ticket = Client.Map<Ticket>(0)
        var next: Ticket = 1
        var served: Ticket = 1
        var inside = Client.Set()
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Take", for: Client.self) { s, c in s.ticket[c] == 0 && s.next < .max } then: { s, c in
          s.ticket[c] = s.next
          s.next += 1
        }
        Action("Enter", for: Client.self) { s, c in s.ticket[c] == s.served && !s.inside.contains(c) } then: { s, c in
          s.inside.insert(c)
        }
        Action("Leave", for: Client.self) { s, c in s.inside.contains(c) } then: { s, c in
          s.inside.remove(c)
          s.ticket[c] = 0
          s.served += 1
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> {
        Always("one inside") { s in s.inside.count <= 1 }
        \(strengthening)
      }
      static var models: Models { Model("three clients", Tickets<3>()) }
    }
    """
  }

  private static let strengthening = """
    Inductive("tickets differ") { s in
          s.served > 0
            && Client.all.allSatisfy { c in
              s.ticket[c] < s.next && (!s.inside.contains(c) || s.ticket[c] == s.served)
                && Client.all.allSatisfy { d in c == d || s.ticket[c] == 0 || s.ticket[c] != s.ticket[d] }
            }
        }
    """

  private func run(_ source: String, _ arguments: String = "") async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("tickets.swift", source)
    return try await workspace.shell("exec \"$distcheck\" prove tickets.swift \(arguments)")
  }

  @Test(.needs(.z3)) func proves() async throws {
    let outcome = try await run(Self.specification(Self.strengthening))
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("three clients: proves \"one inside\" for any number of steps"))
    #expect(outcome.output.contains("with the help of \"tickets differ\""))
  }

  @Test(.needs(.z3)) func showsTheStepThatBreaksIt() async throws {
    let outcome = try await run(Self.specification(""), "--no-inference")
    #expect(outcome.code == 20, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("three clients: cannot prove \"one inside\""))
    #expect(outcome.output.contains("\"one inside\" can become false in one step:"))
    #expect(outcome.output.contains("Enter("))
  }

  /// What is false from the beginning, or can be reached, is no matter of a missing invariant.
  @Test(.needs(.z3)) func findsWhatIsFalse() async throws {
    let claim = "Always(\"nothing happens\") { s in s.next == 1 && s.served == 1 }"
    let first = try await run(Self.specification("\(Self.strengthening)\n\(claim)"))
    #expect(first.code == 12, "\(first.output)\(first.errors)")
    #expect(first.output.contains("a run violates the property"))
    let second = try await run(Self.specification("Always(\"a ticket is out\") { s in s.next > 1 }"), "--no-inference")
    #expect(second.code == 12, "\(second.output)\(second.errors)")
    #expect(second.output.contains("it is false in an initial state"))
  }

  @Test func aVerdictIsAboutOneModel() async throws {
    let outcome = try await run(Self.specification(""), "--model a --model b")
    #expect(outcome.code == 64 && outcome.errors.contains("--model: is given twice"))
  }

  @Test func nothingToProve() async throws {
    let workspace = try Workspace()
    let source = Self.specification("").replacing("Always(\"one inside\")", with: "Sometimes(\"one inside\")")
    try workspace.write("tickets.swift", source)
    let outcome = try await workspace.shell("exec \"$distcheck\" prove tickets.swift")
    let hasSolver = await Requirement.z3.isMet()
    #expect(outcome.code == (hasSolver ? 64 : 70), "\(outcome.output)\(outcome.errors)")
  }

  /// The lock is taken while somebody is inside: without that, one more could enter.
  private static let lock = """
    import DistCheck

    struct Lock: Specification {
      enum Kind {}
      typealias Client = ID<Kind, 5>
      struct State: BitwiseCopyable {
        var inside = Client.Set()
        var isTaken = false
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Enter", for: Client.self) { s, c in !s.isTaken } then: { s, c in
          s.inside.insert(c)
          s.isTaken = true
        }
        Action("Leave", for: Client.self) { s, c in s.inside.contains(c) } then: { s, c in
          s.inside.remove(c)
          s.isTaken = false
        }
      }
      var properties: Properties<State> {
        Always("mutual exclusion") { s in s.inside.count <= 1 }
        Step("one at a time") { before, after in before.inside.isEmpty || after.inside.isSubset(of: before.inside) }
      }
      static var models: Models { Model("five clients", Lock()) }
    }
    """

  @Test(.needs(.z3)) func findsWhatIsMissing() async throws {
    let outcome = try await run(Self.lock)
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("proves \"mutual exclusion\", \"one at a time\" for any number of steps"))
    #expect(outcome.output.contains("{ s in s.inside.isEmpty || s.isTaken }"))
  }

  /// What was found can be pasted, and the questions can be asked of another solver.
  @Test(.needs(.z3, .nightly)) func provesOneProperty() async throws {
    let found = "Inductive(\"taken\") { s in s.inside.isEmpty || s.isTaken }\n    Step("
    let workspace = try Workspace()
    try workspace.write("lock.swift", Self.lock.replacing("Step(", with: found))
    let outcome = try await workspace.shell(
      "exec \"$distcheck\" prove lock.swift --property 'mutual exclusion' --bound 2 --smt questions.smt2")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("proves \"mutual exclusion\" for any number of steps"))
    let questions = try String(contentsOf: workspace.folder.appending(path: "questions.smt2"), encoding: .utf8)
    #expect(questions.hasPrefix("(set-logic QF_BV)\n"))
    #expect(questions.contains("(check-sat)"))
    let unknown = try await workspace.shell("exec \"$distcheck\" prove lock.swift --property exclusion")
    #expect(unknown.code == 64)
    #expect(unknown.errors.contains("there is no property \"exclusion\"; there are \"mutual exclusion\""))
  }

  /// What was shown until then is said, and the questions are written.
  @Test(.needs(.z3, .nightly)) func stopsInTime() async throws {
    let workspace = try Workspace()
    // The solver never ends this proof. The time is doubled until the translation fits into it.
    var outcome = Outcome(code: 20, output: "", errors: "stopped")
    for seconds in [5, 10, 20, 40, 80, 160] where outcome.output.isEmpty && outcome.errors.contains("stopped") {
      outcome = try await workspace.shell(
        "exec \"$distcheck\" prove '\(Self.specifications)/voting.swift' --timeout \(seconds) --smt questions.smt2")
      #expect(outcome.code == 20, "\(outcome.output)\(outcome.errors)")
    }
    #expect(outcome.output.contains("three ballots: stopped by --timeout before "), "\(outcome.output)")
    #expect(outcome.output.contains("no step was looked at yet for "), "\(outcome.output)")
    #expect(try workspace.contents(of: "questions.smt2").contains("(check-sat)"))
  }

  /// What is said of constants is true of their values, or no model.
  @Test func assumptionsAreProvedByTheirValues() async throws {
    let assumption = "var assumptions: Assumptions { Assume(\"somebody is there\") { clients > 1 } }\n  func mayStop"
    let source = Self.specification("").replacing("func mayStop", with: assumption)
    let outcome = try await run(source, "--property 'somebody is there'")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.output.contains("proves \"somebody is there\", which is about constants alone"))
    let broken = try await run(source, "-D clients=1")
    #expect(broken.code == 10)
    #expect(broken.errors.contains("the assumption \"somebody is there\" is false"))
  }

  /// A solver that has no code in common with Z3 gives the same answers, be they proofs or steps that break something.
  @Test(
    .needs(.z3, .cvc5),
    arguments: Scale.first(1, of: ["tickets", "peterson", "two-phase-commit", "paxos-proof"]))
  func anotherSolverAgrees(_ name: String) async throws {
    let workspace = try Workspace()
    try workspace.write("tickets.swift", Self.specification(""))
    let file = name == "tickets" ? "tickets.swift" : "\(Self.specifications)/\(name).swift"
    let proof = try await workspace.shell(
      "exec \"$distcheck\" prove '\(file)' --smt questions.smt2\(name == "tickets" ? " --no-inference" : "")")
    #expect(proof.code == (name == "tickets" ? 20 : 0), "\(proof.output)\(proof.errors)")
    let answers = try await workspace.shell(
      "exec python3 '\(Self.specifications)/../Tests/Oracles/proof-questions.py' questions.smt2")
    #expect(answers.code == 0, "\(answers.output)\(answers.errors)")
    #expect(answers.output.contains(#/the same answers: \d+ sat, [1-9]\d* unsat/#), "\(answers.output)")
  }

  /// Formulas and compiled code say the same of networks, lists, sets and maps, and of choices from what a state holds.
  /// `Tests/agreement` asks that of all specifications.
  @Test(
    .needs(.slow),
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

  /// Only the last of many initial states leads to a violation, and only after four million states. No invariant that is true
  /// of the first states only may prove that it does not.
  @Test(.needs(.z3)) func nothingIsProvedFromTheFirstStatesAlone()
    async throws
  {
    let workspace = try Workspace()
    let source = """
      import DistCheck
      struct Late: Specification {
        enum Kind {}
        typealias Client = ID<Kind, 3>
        struct State: BitwiseCopyable {
          var start: Bounded<0, 5000> = 0
          var inside = Client.Set()
          var known = Client.Set()
          var x: Bounded<0, 2000> = 0
          var y: Bounded<0, 2000> = 0
          var isBroken = false
        }
        var initial: Initial<State> {
          for n in 0...5000 { State(start: Bounded(n), inside: n == 5000 ? [Client(0), Client(1)] : []) }
        }
        var actions: Actions<State> {
          Action("X") { s in s.inside.count > 1 && s.x < 2000 } then: { s in s.x += 1 }
          Action("Y") { s in s.inside.count > 1 && s.y < 2000 } then: { s in s.y += 1 }
          Action("Break") { s in s.inside.count > 1 && s.x == 2000 && s.y == 2000 } then: { s in s.isBroken = true }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Always("whole") { s in !s.isBroken } }
        static var models: Models { Model("late", Late()) }
      }
      """
    try workspace.write("late.swift", source)
    for arguments in ["", "--bound 2"] {
      let outcome = try await workspace.shell("exec \"$distcheck\" prove late.swift \(arguments)")
      #expect(outcome.code == 12, "\(outcome.output)\(outcome.errors)")
      #expect(outcome.output.contains("cannot prove \"whole\"; a run violates"))
    }
  }

  /// Formulas speak of the transport that the first initial state has.
  @Test(
    .needs(.z3),
    arguments: [
      ("State()", ".unordered", "the state after Switch"),
      ("State(); State(network: Network(.unordered))", ".fifo", "an initial state"),
    ])
  func transportsThatChange(initial: String, next: String, part: String) async throws {
    let workspace = try Workspace()
    let source = """
      import DistCheck
      struct Change: Specification {
        enum Message: Enumeration, NetworkMessage { case hello }
        struct State: BitwiseCopyable {
          var network = Network<2, Message>(.fifo)
          var isChanged = false
        }
        var initial: Initial<State> { \(initial) }
        var actions: Actions<State> {
          Action("Switch") { s in !s.isChanged } then: { s in
            s.network = Network(\(next))
            s.isChanged = true
          }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Always("unchanged") { s in !s.isChanged } }
        static var models: Models { Model("change", Change()) }
      }
      """
    try workspace.write("change.swift", source)
    let outcome = try await workspace.shell("exec \"$distcheck\" prove change.swift")
    #expect(outcome.code == 20, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.errors.contains("\(part) has no translation: it has a network with another transport"))
  }

  /// While Z3 looks for an answer it takes SIGINT for itself.
  @Test(.needs(.z3, .pgrep, .file("/proc/self/maps"), .nightly)) func controlCEndsAProof() async throws {
    let workspace = try Workspace()
    // As a terminal does, the signal goes to both processes: once Z3 is loaded and has had five seconds of processor time.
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

  /// Of the second element's place it is only known that it is one less than a count.
  @Test func indicesBelowACount() async throws {
    let workspace = try Workspace()
    let source = """
      import DistCheck
      struct Twice: Specification {
        enum Kind {}
        typealias Person = ID<Kind, 3>
        struct State: BitwiseCopyable { var queue = Person.Map<Queue<3, Person>>(Queue()) }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Two", for: Person.self) { s, p in true } then: { s, p in
            if !s.queue[p].isEmpty { _ = s.queue[p].dequeue() }
            if !s.queue[p].isEmpty { _ = s.queue[p].dequeue() }
          }
        }
        static var models: Models { Model("twice", Twice()) }
      }
      """
    try workspace.write("twice.swift", source)
    let outcome = try await workspace.shell("exec \"$distcheck\" prove twice.swift --self-check 2000 --json")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("\"untranslated\":[]"))
  }
}
