import Foundation
import TestSupport
import Testing

/// Tests the command's output and exit codes for temporal properties.
@Suite(.timed) struct LivenessTests {
  @Test func verdicts() async throws {
    let outcome = try await Library.run(.lock, "--verbose")
    #expect(outcome.code == 0)
    #expect(outcome.errors.isEmpty)
    #expect(
      outcome.stableOutput == """
        lock.swift
          fair: holds
            8 distinct, 15 generated, depth 4, TIME, MEMORY
            "served" needs strong fairness of each Grant; weak fairness of Release
            "free" needs weak fairness of Release
          overtaken: violates "served" (as expected)
            8 distinct, 15 generated, depth 4, TIME, MEMORY
            "free" needs weak fairness of Release
            in 5 states; shown by --model "overtaken"
          idle: violates "served" (as expected)
            8 distinct, 15 generated, depth 4, TIME, MEMORY
            in 2 states; shown by --model "idle"
          nobody asks: holds, for behaviours that stay within the state constraint
            1 distinct, 3 generated, depth 1, TIME, MEMORY
            "served" holds vacuously: its condition is never true
            "free" holds without any fairness
            never enabled: Grant (guard at lock.swift:21)
            never enabled: Release (guard at lock.swift:26)
            within the state constraint, which cut off 2 transitions
            behaviours that leave the state constraint were not checked, and could violate "served", "free"
        models: 4 passed, 0 failed

        """)
  }

  @Test func lasso() async throws {
    let outcome = try await Library.run(.lock, "--model", "overtaken")
    #expect(outcome.code == 0)
    let lasso = """
            1. Initial state
                 phase: thinking for all
            2. Ask(0)
                 phase[0]: thinking → waiting
            then, again and again:
            3. Ask(1)
                 phase[1]: thinking → waiting
            4. Grant(1)
                 phase[1]: waiting → holding
                 ✓ weak fairness of Grant(1)
                 ✓ weak fairness of Grant(0): not enabled
            5. Release(1)
                 phase[1]: holding → thinking
                 ✓ weak fairness of Release
            back to state 2

      """
    #expect(
      outcome.stableOutput.hasSuffix(
        lasso + """
              because phase[0] = waiting forever
              this behaviour would be excluded by strong fairness of each Grant, here Grant(0)
              caution: fairness that the real system does not guarantee can hide a real bug
              replay: distcheck lock.swift --model overtaken --replay TOKEN

          """))
    let replayed = try await Library.run(.lock, "--replay", try #require(outcome.token))
    #expect(replayed.code == 0)
    #expect(replayed.output == "lock.swift\n  overtaken\n" + lasso + Self.ending)
  }

  private static let ending = "    violates \"served\"\n    because phase[0] = waiting forever\n"

  @Test func stopping() async throws {
    let outcome = try await Library.run(.lock, "--model", "idle")
    #expect(
      outcome.stableOutput.hasSuffix(
        """
              2. Ask(0)
                   phase[0]: thinking → waiting
              stops here forever
            because phase[0] = waiting forever
            this behaviour would be excluded by any of
              weak fairness of Ask
              weak fairness of Grant
            caution: fairness that the real system does not guarantee can hide a real bug
            replay: distcheck lock.swift --model idle --replay TOKEN

        """))
    let replayed = try await Library.run(.lock, "--replay", try #require(outcome.token))
    #expect(replayed.output.hasPrefix("lock.swift\n  idle\n"))
    #expect(replayed.output.hasSuffix("      stops here forever\n" + Self.ending))
  }

  @Test func json() async throws {
    let outcome = try await Library.run(.lock, "--model", "overtaken", "--json")
    let report = try #require(outcome.report)
    #expect(report["complete"] as? Bool == true)
    let properties = try #require(report["properties"] as? [[String: Any]])
    #expect(properties.map { $0["kind"] as? String } == ["temporal", "temporal", "deadlock"])
    let temporal = try #require(properties[0]["temporal"] as? [String: Any])
    #expect(
      temporal.keys.sorted() == ["cut", "excludedBy", "needs", "obstacle", "productStates", "remedies", "vacuous"])
    #expect(temporal["excludedBy"] as? [String] == ["strong fairness of each Grant, here Grant(0)"])
    let trace = try #require(properties[0]["trace"] as? [String: Any])
    #expect(trace["loop"] as? Int == 1)
    let steps = try #require(trace["steps"] as? [[String: Any]])
    #expect(
      steps.map { $0["fairness"] as? [String] } == [
        [], [], [], ["weak fairness of Grant(1)", "weak fairness of Grant(0): not enabled"],
        ["weak fairness of Release"],
      ])
    #expect((properties[1]["temporal"] as? [String: Any])?["needs"] as? [String] == ["weak fairness of Release"])
  }

  /// An unexpected violation of a temporal property gives exit code 13.
  @Test func unexpected() async throws {
    let outcome = try await Library.run(.lockVariants, "--model", "overtaken")
    #expect(outcome.code == 13)
    #expect(outcome.output.contains("  overtaken: violates \"served\"\n"))
  }

  /// The verdict says which properties were skipped, and expectations about them are not checked.
  @Test func safety() async throws {
    let outcome = try await Library.run(.lock, "--safety", "--verbose")
    #expect(outcome.code == 0)
    #expect(
      outcome.stableOutput == """
        lock.swift
          fair: holds (safety; 2 temporal properties left out)
            8 distinct, 15 generated, depth 4, TIME, MEMORY
          overtaken: holds (safety; 2 temporal properties left out)
            8 distinct, 15 generated, depth 4, TIME, MEMORY
            expected the model to violate "served", but that property was left out
          idle: holds (safety; 2 temporal properties left out)
            8 distinct, 15 generated, depth 4, TIME, MEMORY
            expected the model to violate "served", but that property was left out
          nobody asks: holds (safety; 2 temporal properties left out)
            1 distinct, 3 generated, depth 1, TIME, MEMORY
            never enabled: Grant (guard at lock.swift:21)
            never enabled: Release (guard at lock.swift:26)
            within the state constraint, which cut off 2 transitions
        models: 2 passed, 0 failed, 2 inconclusive

        """)
    let report = try #require(try await Library.run(.lock, "--safety", "--model", "fair", "--json").report)
    #expect(report["verdict"] as? String == "holds")
    let properties = try #require(report["properties"] as? [[String: Any]])
    #expect(properties.map { $0["verdict"] as? String } == ["left-out", "left-out", "holds"])
    // A bounded search is still inconclusive.
    #expect(try await Library.run(.lock, "--safety", "--model", "fair", "--max-depth", "2").code == 20)
  }

  /// A bounded search proves nothing, but a counterexample within the bound is real.
  @Test func bounds() async throws {
    let bounded = try await Library.run(.lock, "--model", "fair", "--max-depth", "2")
    #expect(bounded.code == 20)
    #expect(bounded.output.contains("  fair: inconclusive: stopped by --max-depth; "))
    #expect(
      bounded.output.contains(
        "    no behaviour within the bound violates \"served\", \"free\"; behaviours beyond it were not checked\n"))
    let violated = try await Library.run(.lock, "--model", "idle", "--max-depth", "2")
    #expect(violated.code == 0)
    #expect(violated.output.contains("  idle: violates \"served\" (as expected)\n"))
  }

  @Test func symmetry() async throws {
    let fair = try await Library.run(.lockVariants, "--model", "fair", "--symmetry")
    #expect(fair.code == 0)
    #expect(fair.output.contains("  fair: holds\n    5 orbits, "))
    let idle = try await Library.run(.lockVariants, "--model", "idle", "--symmetry")
    #expect(idle.code == 0)
    #expect(idle.output.contains("  idle: violates \"served\" (as expected)\n    5 orbits, "))
    #expect(idle.output.contains("      stops here forever\n"))
  }

  /// The report says if the search stopped before checking temporal properties.
  @Test func timeout() async throws {
    let outcome = try await withGrowingTimeout(
      from: 500, run: { try await Library.run(.lockVariants, "--model", "large", "--timeout", $0) })
    #expect(outcome.code == 20)
    #expect(outcome.output.contains("  large: inconclusive: stopped by --timeout; "))
    #expect(outcome.output.contains("    \"served\", \"free\" were not checked: the search was stopped first\n"))
  }

  @Test func explanationOnDemand() async throws {
    let outcome = try await Library.run(.lock, "--model", "fair", "--explain", "--json")
    let properties = try #require(outcome.report?["properties"] as? [[String: Any]])
    #expect(
      (properties[0]["temporal"] as? [String: Any])?["needs"] as? [String] == [
        "strong fairness of each Grant", "weak fairness of Release",
      ])
  }

  @Test func simulation() async throws {
    try await Library.compiled.wait(for: .lock)
    let outcome = try await Library.workspace.run("simulate", "lock.swift", "--model", "fair", "--walks", "3")
    #expect(outcome.output.contains("    no fair loop through the visited states violates \"served\", \"free\"\n"))
    let safety = try await Library.workspace.run(
      "simulate", "lock.swift", "--model", "fair", "--walks", "3", "--safety")
    #expect(safety.output.contains("these walks did not check temporal properties"))
    let lasso = try await Library.workspace.run("simulate", "lock.swift", "--model", "idle", "--walks", "16")
    #expect(lasso.output.contains("  idle: violates \"served\" in random walk 1 (as expected)\n"))
    #expect(lasso.output.contains("      stops here forever\n"))
  }

  // MARK: Mistakes

  /// A mistake in a model's declaration is reported at the model's line.
  @Test(arguments: [
    ("misspelt", ":30", "the model sets the fairness of \"Gnarl\", but there is no such action"),
    (
      "second", "",
      "the fairness of action Ask refers to parameter 1, which does not exist; parameters are numbered from 0"
    ),
    ("many", "", "property \"many\": the formula has more than 64 predicates"),
  ])
  func mistake(model: String, line: String, message: String) async throws {
    let outcome = try await Library.run(.lockVariants, "--model", model)
    #expect(outcome.code == 65)
    #expect(outcome.errors == "distcheck: variants.swift\(line): model \"\(model)\": \(message)\n")
  }

  /// An evaluation error in a predicate is reported like any other, with its line and a trace.
  @Test func predicateThatFails() async throws {
    let outcome = try await Library.run(.lockVariants, "--model", "failing")
    #expect(outcome.code == 75)
    #expect(outcome.output.contains("property \"served\""))
    #expect(outcome.output.contains("Grant("))
  }

  /// A fairness group combines the action instances of one process, whichever parameter of each
  /// action names the process.
  @Test func groupsOfProcesses() async throws {
    let workspace = try Workspace()
    let source = """
      import DistCheck

      struct Group: Specification {
        enum Kind {}
        typealias Process = ID<Kind, 2>
        struct State: BitwiseCopyable {
          var members = Process.Set.all
          var x: Bounded<0, 1> = 0
          var done = false
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("A", for: Process.self, fairness: .weak.each.together("step")) { s, p in true } then: { s, p in
            s.x = s.x == 0 ? 1 : 0
          }
          Action("B", SECOND then: { PARAMETERS in
            s.done = true
            s.x = s.x == 0 ? 1 : 0
          }
        }
        var properties: Properties<State> { Eventually("done") { s in s.done } }
        static var models: Models { Model("group", Group()) }
      }

      """
    for (second, parameters) in Scale.first(
      1,
      of: [
        ("each: \\.members, fairness: .weak.each.together(\"step\")) { s, p in true }", "s, p"),
        ("for: Process.self, Bool.self, fairness: .weak.each(0).together(\"step\")) { s, p, b in true }", "s, p, b"),
        ("for: Bool.self, Process.self, fairness: .weak.each(1).together(\"step\")) { s, b, p in true }", "s, b, p"),
      ])
    {
      let text = source.replacing("SECOND", with: second).replacing("PARAMETERS", with: parameters)
      try workspace.write("group.swift", text)
      // A behaviour that takes only A forever satisfies the group's fairness.
      let together = try await workspace.run("group.swift")
      #expect(together.code == 13, "\(second): \(together.output)\(together.errors)")
      #expect(together.output.contains("weak fairness of step("))
      try workspace.write("group.swift", text.replacing(".together(\"step\")", with: ""))
      let apart = try await workspace.run("group.swift")
      #expect(apart.code == 0, "\(second): \(apart.output)\(apart.errors)")
    }
  }

  /// Fairness groups are also validated when a model sets them.
  @Test func groupsThatAreNone() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "group.swift",
      """
      import DistCheck

      struct Group: Specification {
        struct State: BitwiseCopyable { var isOn = false }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("A", fairness: .weak.together("step")) { s in true } then: { s in s.isOn.toggle() }
          Action("B", fairness: .weak.together("step")) { s in true } then: { s in s.isOn.toggle() }
        }
        static var models: Models {
          Model("one", Group())
          Model("two", Group()).fairness(.strong.together("step"), of: "B")
        }
      }

      """)
    let outcome = try await workspace.run("group.swift", "--verbose")
    #expect(outcome.code == 65)
    #expect(outcome.output.contains("  one: holds\n"))
    #expect(
      outcome.errors == """
        distcheck: group.swift:8: model "two": actions A (line 7, .weak.together("step")) and B (line 8, \
        .strong.together("step")) cannot share the fairness group "step": weak and strong fairness cannot be mixed

        """)
  }

  /// A model can accept behaviours that leave the constraint. If no other behaviour remains, nothing was checked.
  @Test(.serialized, arguments: [("mayRest=true", true), ("mayRest=false", false), ("gap=7", true)])
  func behaviourWithinTheConstraint(constant: String, someStays: Bool) async throws {
    let workspace = try Workspace()
    try workspace.write(
      "clock.swift",
      """
      import DistCheck

      struct Clock: Specification {
        var mayRest = true, gap = 10
        struct State: BitwiseCopyable {
          var now: Bounded<0, 10> = 0
          var hasStopped = false
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Tick", fairness: .weak) { s in s.now < 10 && !s.hasStopped } then: { s in s.now += 1 }
          Action("Stop", fairness: .weak) { s in s.now > 5 && !s.hasStopped } then: { s in s.hasStopped = true }
        }
        var properties: Properties<State> {
          Eventually("stopped") { s in s.hasStopped }
          Eventually("late") { s in s.now > 5 }
        }
        func constraint(_ s: State) -> Bool { s.now < 9 && s.now != gap && (mayRest || !s.hasStopped) }
        func mayStop(_ s: State) -> Bool { true }
        static var models: Models {
          Model("clock", Clock()).livenessWithinConstraint()
          Model("strict", Clock()).nightly()
        }
      }

      """)
    let outcome = try await workspace.run("clock.swift", "--model", "clock", "-D", constant)
    let nothing = "\"stopped\", \"late\" were not checked: every fair behaviour leaves the state constraint\n"
    let remark =
      "behaviours that leave the state constraint were not checked, and could violate \"stopped\"\n"
    #expect(outcome.code == (someStays ? 0 : 20), "\(outcome.output)")
    #expect(outcome.output.contains(": holds, for behaviours that stay within the state constraint\n") == someStays)
    #expect(outcome.output.contains(remark) == someStays)
    #expect(outcome.output.contains(nothing) == !someStays)
    let json = try await workspace.run("clock.swift", "--model", "clock", "-D", constant, "--json")
    #expect(json.report?["verdict"] as? String == (someStays ? "holds" : "inconclusive"))
    #expect(json.report?["complete"] as? Bool == true)
    #expect(json.report?["livenessWithinConstraint"] as? Bool == (someStays ? true : nil))

    let strict = try await workspace.run("clock.swift", "--model", "strict", "-D", constant)
    #expect(strict.code == 20)
    #expect(
      strict.output.contains("leaves the state constraint before it has satisfied \"stopped\""), "\(strict.output)")
    #expect(
      strict.output.contains(/Tick × [6-9]\n/) && strict.output.contains("add .livenessWithinConstraint() to the model")
    )
  }

  @Test(.serialized, arguments: [[], ["--strategy", "depth-first"], ["--lossy", "bitstate"]])
  func noStateWithinTheConstraint(options: [String]) async throws {
    let workspace = try Workspace()
    try workspace.write(
      Fixture.counter.name, Fixture.counter(members: "  func constraint(_ s: State) -> Bool { s.n > 0 }"))
    let outcome = try await workspace.shell("$distcheck counter.swift \(options.joined(separator: " "))")
    #expect(outcome.code == 20)
    #expect(
      outcome.output.contains(
        "  counter: inconclusive: nothing was checked, as no initial state is within the state constraint\n"))
    let json = try await workspace.shell("$distcheck counter.swift --json \(options.joined(separator: " "))")
    #expect(json.report?["stopReason"] as? String == "constraint")
    #expect(json.report?["complete"] as? Bool == false)
  }
}

extension Fixture {
  static let lockVariants = Fixture(
    name: "variants.swift",
    source: """
      import DistCheck
      struct Lock<let clients: Int>: Specification {
        enum Goal { case first, anybody, failing, many }
        var goal = Goal.first
        typealias Client = ID<Clients, clients>
        enum Phase: Enumeration { case thinking, waiting, holding }
        struct State: Variables { var phase = Client.Map<Phase>(.thinking) }
        var actions: Actions<State> {
          Action("Ask", for: Client.self) { s, c in s.phase[c] == .thinking } then: { s, c in s.phase[c] = .waiting }
          Action("Grant", for: Client.self, fairness: .weak.each) { s, c in
            s.phase[c] == .waiting && !s.phase.contains(.holding)
          } then: { s, c in s.phase[c] = .holding }
          Action("Release", for: Client.self, fairness: .weak) { s, c in s.phase[c] == .holding } then: { s, c in s.phase[c] = .thinking }
        }
        func has(_ phase: Phase, _ s: State) -> Bool {
          if goal == .failing { return Bounded<0, 1>(s.phase.count { $0 == .holding } * 2) == 0 }
          return goal == .anybody ? s.phase.contains(phase) : s.phase[0] == phase
        }
        var properties: Properties<State> {
          if goal == .many { Temporal("many", forAll(Bounded<0, 64>.self) { k in always(now { s in s.phase[0].ordinal <= k.value }) }) }
          LeadsTo("served") { s in has(.waiting, s) } then: { s in has(.holding, s) }
          AlwaysEventually("free") { s in !s.phase.contains(.holding) }
        }
        var interchangeable: Interchangeable { Client.self }
        static var models: Models {
          Model("overtaken", Lock<2>())
          Model("fair", Lock<2>(goal: .anybody)).fairness(.strong.each, of: "Grant")
          Model("idle", Lock<2>(goal: .anybody)).fairness(.none).expects(.violates("served"))
          Model("large", Lock<40>()).fairness(.strong.each, of: "Grant")
          Model("misspelt", Lock<2>()).fairness(.weak, of: "Gnarl")
          Model("second", Lock<2>()).fairness(.weak.each(1), of: "Ask")
          Model("many", Lock<2>(goal: .many))
          Model("failing", Lock<2>(goal: .failing))
        }
      }
      """)
}
