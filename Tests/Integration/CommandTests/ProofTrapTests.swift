import TestSupport
import Testing

/// Tests what traps and false lemmas do to a proof.
@Suite(.timed, .serialized, .needs(.z3)) struct ProofTrapTests {
  /// A part of the file of `AnySizeFailureTests`, whose compilations it shares.
  static let source = #"""
    struct Traps<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      enum Variant: Enumeration { case everywhere, excluded, goesOn, asserted, leavesFirst, inProperty, outside, falseLemma }
      enum Phase: Hashable { case idle(Bool), asked(Bool), lost(Bool) }
      var variant = Variant.everywhere
      struct State: Variables {
        var asked = Node.Set()
        var phase = Phase.idle(false)
        var leader: Node?
        var isBroken = false
        var isBad: Bool { !asked.isEmpty }
      }
      func stop() -> Never { fatalError("stop") }
      func missing<Value>() -> Value { fatalError("missing") }
      func step(_ name: String, _ trap: @escaping @Sendable (State) -> Void) -> Action<State> {
        Action(name) { s in
          trap(s)
          if s.isBad { s.isBroken = true }
        }
      }
      var actions: Actions<State> {
        Action("Ask", for: Node.self) { s, n in s.asked.insert(n) }
        if variant == .everywhere {
          step("fatalError") { s in if s.isBad { fatalError() } }
          step("preconditionFailure") { s in if s.isBad { preconditionFailure() } }
          step("precondition") { s in precondition(!s.isBad) }
          step("unwrap") { s in if s.isBad { _ = s.leader! } }
          step("Never") { s in if s.isBad { stop() } }
          step("helper") { s in if s.isBad { precondition(missing() > 0) } }
          step("loop") { s in for n in Node.all { if s.asked.contains(n) { fatalError() } } }
          step("early exit") { s in
            for n in s.asked {
              if n == s.leader { return }
              if s.isBad { fatalError() }
            }
          }
          step("closure") { s in _ = s.asked.allSatisfy { n in if n != s.leader { fatalError() }; return true } }
          Action("guard") { s in if s.isBad { fatalError() }; return s.isBad } then: { s in s.isBroken = true }
          Action("always") { s in s.isBroken = true; if variant == .everywhere { fatalError() } }
        }
        if variant == .excluded {
          Action("Turn") { s in
            let next: Phase
            switch s.phase {
            case .idle(let flag): next = .asked(flag)
            case .asked(let flag): next = .idle(!flag)
            default: fatalError("lost")
            }
            s.phase = next
          }
        }
        if variant == .goesOn { step("Break") { s in if !s.isBad { fatalError() } } }
        if variant == .leavesFirst {
          // The property breaks only if one node traps, and another node leaves the loop before that.
          Action("Scan") { s in
            for n in Node.all {
              if s.asked.contains(n) { break }
              if !s.asked.contains(n) { fatalError() }
            }
            if !Node.all.allSatisfy({ s.asked.contains($0) }) { s.isBroken = true }
          }
        }
        if variant == .asserted {
          step("assert") { s in assert(!s.isBad) }
          step("assertionFailure") { s in if s.isBad { assertionFailure() } }
        }
      }
      func constraint(_ s: State) -> Bool {
        if variant == .outside && s.isBad { fatalError() }
        return true
      }
      var assumptions: Assumptions {
        Assume("two or many") {
          if variant == .outside && nodes > 200 { fatalError() }
          return nodes == 2 || nodes > 100
        }
      }
      var properties: Properties<State> {
        Always("whole") { s in
          if variant == .inProperty && s.isBad { fatalError() }
          return !s.isBroken && s.leader == nil && s.phase != .lost(true) && s.phase != .lost(false)
        }
        if variant == .falseLemma {
          Always("asked by nodes") { s in s.leader == nil || !s.isBad }
          Inductive("a guess") { s in !s.isBad }
        }
      }
      static var models: Models {
        Model("traps", Traps<2>()).mayStopAnywhere().acceptingEvaluationErrors()
        Model("lemma", Traps<2>(variant: .falseLemma)).mayStopAnywhere().checking("asked by nodes")
      }
    }
    """#

  private func prove(_ options: String) async throws -> Outcome {
    try await AnySizeFailureTests.run("prove pings.swift --no-inference \(options)")
  }

  private func proveAllSizes(_ variant: String) async throws -> (code: Int32, failing: [String], report: JSON) {
    let outcome = try await prove("--model traps --any-size --json -D variant=\(variant)")
    let report = try #require(JSON(parsing: outcome.output), "\(outcome)")
    let failing = report["failures"].array.compactMap(\.string).map { $0.replacing(/\ \(line \d+\)/, with: "") }
    return (outcome.code, failing, report)
  }

  /// Each action would break the property if it continued after its trap.
  @Test func aStepThatTrapsHasNoSuccessorAndIsReported() async throws {
    let (code, failing, report) = try await proveAllSizes("everywhere")
    #expect(code == 0 && report["excludesFailingSteps"] == true, "\(report)")
    #expect(
      failing == [
        "fatalError", "preconditionFailure", "precondition", "unwrap", "Never", "helper",
        "loop", "early exit", "closure", "guard", "always",
      ])
    #expect(report["neverEnabled"].array.isEmpty, "\(report)")
  }

  @Test func aTrapThatTheInvariantsExcludeLeavesNoMark() async throws {
    let (code, failing, report) = try await proveAllSizes("excluded")
    #expect(code == 0 && failing.isEmpty && report["excludesFailingSteps"] == false, "\(report)")
    #expect(report["notes"].array.isEmpty, "\(report)")
  }

  /// A search may stop at the trap, so the induction has to notice that the property can be false.
  @Test(arguments: ["goesOn", "asserted", "leavesFirst", "inProperty"]) func aTrapProvesNothingFalse(variant: String)
    async throws
  {
    let (code, _, report) = try await proveAllSizes(variant)
    #expect([12, 20].contains(code) && report["anySize"]["proved"] == false, "\(report)")
  }

  @Test func trapsOutsideActionsAreReported() async throws {
    let (code, failing, report) = try await proveAllSizes("outside")
    #expect(code == 0 && failing == ["the state constraint", "the declarations, at some sizes"], "\(report)")
  }

  @Test func aFalseLemmaIsNoViolation() async throws {
    let outcome = try await prove("--model lemma")
    #expect(outcome.code == 20 && outcome.output.contains("\"a guess\": a run violates the property"), "\(outcome)")

    let asGoal = try await prove("--model lemma --property 'a guess'")
    #expect(asGoal.code == 12, "\(asGoal)")
  }
}
