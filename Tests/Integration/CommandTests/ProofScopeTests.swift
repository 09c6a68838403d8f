import TestSupport
import Testing

/// Tests which runs and properties a proof covers. A ghost field must never rule out a run, and the report must list
/// everything that the proof leaves out.
@Suite(.timed, .serialized, .needs(.z3)) struct ProofScopeTests {
  /// In variants 1 to 7 and 11, nothing limits who is admitted, so four nodes violate "at most three". The fourth
  /// admission overflows a ghost, in a different way in each variant. All variants share one file, to save
  /// compilations.
  private static let source = #"""
    import DistCheck
    struct Seats<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      typealias Count = Bounded<0, 3>
      typealias Index = Bounded<0, nodes>
      struct Tally: Variables {
        var value = 0
        mutating func add() { guard value < 3 else { fatalError("full") }; value += 1 }
      }
      struct Desk: Variables { @Ghost var tally = Tally() }
      var variant = 0
      var stopsSearch = false
      struct State: Variables {
        var admitted = Node.Set(), desks = Bool.Map(Desk()), level = Count(0), log = Log<nodes, Index>()
        @Ghost var arrivals = Log<3, Node>()
        @Ghost var count = Count(0)
        @Ghost var writes = 0
        @Ghost var free = Count(3)
      }
      func mayAdmit(_ s: State) -> Bool {
        variant == 8 ? s.count < 3 : variant == 0 || variant == 10 || variant == 12 ? s.level < 3 : true
      }
      var actions: Actions<State> {
        Action("Admit", for: Node.self) { s, n in !s.admitted.contains(n) && mayAdmit(s) } then: { s, n in
          s.admitted.insert(n)
          let total = s.admitted.count
          switch variant {
          case 0: s.arrivals.append(n); s.writes += 1; s.level += 1
          case 1: s.$arrivals.update { $0.append(n) }
          case 2: s.arrivals.append(n)
          case 3, 8: s.count += 1
          case 4: s.$count.update { $0 = Count(total) }
          case 5: s.desks[true].tally.add()
          case 6: if total > 3 { s.$count.update { $0 = 3 }; s.count += 1 }
          case 7: s.arrivals.append(n); s.count += 1
          case 9: s.count += 1; s.level += 1
          case 11: s.free -= 1
          default: s.level += 1
          }
        }
        if variant == 10 || variant == 12 {
          Action("Replace", for: Index.self, Index.self) { s, kept, entry in
            if kept < .max {
              if entry > 0 {
                if s.admitted.isEmpty { return }
                if s.log.contains(index: kept.value + 1) && s.log[kept.value + 1] == entry { return }
                s.log.truncate(after: kept.value)
                s.log.append(entry)
              }
            }
          }
        }
        if stopsSearch { Action("Fail") { s in s.level = Count(s.level.value + 4) } }
      }
      var properties: Properties<State> {
        Always("at most three") { s in s.admitted.count <= 3 }
        if variant == 0 { Always("all arrive") { s in s.arrivals.count == s.admitted.count } }
        if variant == 1 || variant == 2 || variant == 7 { Inductive("recorded") { s in s.arrivals.count == s.admitted.count } }
        if variant == 3 || variant == 4 { Inductive("recorded") { s in s.count == s.admitted.count } }
        if variant == 5 { Inductive("recorded") { s in s.desks[true].tally.value == s.admitted.count } }
        if variant == 0 || variant == 9 || variant == 10 { Inductive("recorded") { s in s.level == s.admitted.count } }
        if variant == 11 { Inductive("recorded") { s in s.free.value + s.admitted.count == 3 } }
        if variant == 10 {
          Always("indices") { s in s.log.indices.allSatisfy { s.log[$0] > 0 } }
          Always("range") { s in (0..<s.log.count).allSatisfy { s.log[$0 + 1] > 0 } }
        }
        if variant == 12 { Always("never full") { s in s.log.indices.allSatisfy { $0 < nodes || nodes < 4 } } }
        Sometimes("somebody is admitted") { s in !s.admitted.isEmpty }
        Always("not chosen") { _ in true }
      }
      static var models: Models {
        Model("two", Seats<2>()).mayStopAnywhere()
        Model("four", Seats<4>()).mayStopAnywhere()
        Model("chosen", Seats<4>()).mayStopAnywhere().checking("at most three")
        Model("accepting", Seats<4>()).mayStopAnywhere().acceptingEvaluationErrors()
      }
    }
    """#

  private static let exclusion = "any number of steps, excluding steps that overflow or fail\n"

  private func prove(variant: Int, _ options: String...) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("seats.swift", Self.source)
    let model = options.contains("--any-size") || options.contains("--model") ? [] : ["--model", "four"]
    return try await workspace.run(
      arguments: ["prove", "seats.swift", "--no-inference", "-D", "variant=\(variant)"] + model + options)
  }

  private func report(_ outcome: Outcome) throws -> JSON { try #require(JSON(parsing: outcome.output), "\(outcome)") }

  // MARK: Ghosts

  @Test(arguments: 1...7) func aGhostHidesNoStepFromAProofForAllSizes(variant: Int) async throws {
    let outcome = try await prove(variant: variant, "--any-size")
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at nodes=4"), "\(outcome)")
  }

  /// An evaluation error ends every search in its first state, so only the induction can notice the violation.
  @Test(arguments: Array(1...7) + [11]) func aGhostHidesNoStepFromAProofForOneSize(variant: Int) async throws {
    let outcome = try await prove(variant: variant, "-D", "stopsSearch=true")
    #expect(outcome.code == 20 && outcome.output.contains("cannot prove \"at most three\""), "\(outcome)")
    #expect(outcome.output.contains("Admit can make it false in a step that overflows a ghost field"), "\(outcome)")
  }

  @Test func aGhostHidesNoStepFromAnInductionOverSeveralSteps() async throws {
    let short = try await prove(variant: 2, "-D", "stopsSearch=true", "--bound", "2")
    #expect(short.code == 20 && short.output.contains("cannot prove \"at most three\""), "\(short)")

    let long = try await prove(variant: 2, "-D", "stopsSearch=true", "--bound", "5")
    #expect(long.code == 20 && long.errors.contains("a ghost field may overflow in the first steps"), "\(long)")
  }

  @Test func aViolationAfterAnOverflowOfAGhostIsReported() async throws {
    let outcome = try await prove(variant: 1)
    #expect(outcome.code == 12 && outcome.output.contains("a run violates \"at most three\""), "\(outcome)")
  }

  /// In a proof for one size, the ghost field `writes` can overflow. The proof must still track `arrivals` exactly,
  /// although the same step changes both.
  @Test(arguments: ["--any-size", "--bound=1"]) func aGhostThatCannotOverflowIsExact(option: String) async throws {
    let outcome = try await prove(variant: 0, option)
    #expect(outcome.code == 0 && outcome.output.contains("proves \"at most three\", \"all arrive\""), "\(outcome)")
  }

  @Test func aGuardThatReadsAGhostIsRefused() async throws {
    let all = try await prove(variant: 8, "--any-size")
    #expect(all.code == 20 && all.errors.contains(/seats.swift:24: .*a ghost field influences this action/), "\(all)")

    let one = try await prove(variant: 8)
    #expect(one.code == 20 && one.errors.contains(/seats.swift:24: .*it reads the ghost field count/), "\(one)")
  }

  // MARK: Reports

  @Test(arguments: ["--any-size", "--bound=1"]) func theHeadlineSaysIfStepsAreExcluded(option: String) async throws {
    let excluding = try await prove(variant: 9, option, "--model", "accepting")
    #expect(excluding.code == 0 && excluding.output.contains(Self.exclusion), "\(excluding)")
    #expect(excluding.output.contains("may overflow or fail: Admit"), "\(excluding)")
  }

  @Test(arguments: ["--any-size", "--bound=1"]) func aRunToAnErrorFailsTheProof(option: String) async throws {
    let outcome: Outcome = try await prove(variant: 9, option, "--model", "four", "--json")
    let json: JSON = try report(outcome)
    #expect(outcome.code == 75 && json["proved"] == false && json["excludesFailingSteps"] == true, "\(outcome)")
    #expect(json["reachedError"]["replay"].string?.contains("--replay") == true, "\(outcome)")
  }

  /// Two nodes cannot overflow the level, which only a search shows. Four nodes can.
  @Test func anErrorThatCannotBeExcludedIsInconclusive() async throws {
    let outcome: Outcome = try await prove(variant: 9, "--any-size")
    #expect(outcome.code == 20 && outcome.output.contains("add .acceptingEvaluationErrors() to"), "\(outcome)")

    let two: Outcome = try await prove(variant: 13, "--model", "two")
    #expect(two.code == 0 && two.output.contains("a complete search shows that no step has"), "\(two)")
  }

  @Test(arguments: ["--any-size", "--bound=1"]) func aReportNamesWhatItLeavesOut(option: String) async throws {
    let all = try await prove(variant: 10, option, "--property", "at most three")
    #expect(all.code == 0 && all.output.contains("any number of steps\n"), "\(all)")
    #expect(
      all.output.contains(#"not part of this proof: "indices", "range", "somebody is admitted", "not chosen""#),
      "\(all)")

    let chosen = try report(await prove(variant: 10, option, "--model", "chosen", "--json"))
    #expect(Set(chosen["leftOut"].array.map(\.string)) == ["indices", "range", "somebody is admitted", "not chosen"])
    #expect(chosen["proved"] == true && chosen["excludesFailingSteps"] == false)
  }

  @Test func aProofForAllSizesSaysThatIntIsUnbounded() async throws {
    let outcome = try await prove(variant: 10, "--any-size", "--property", "at most three")
    #expect(outcome.code == 0 && outcome.output.contains("\n    Int is unbounded in this proof"), "\(outcome)")
  }

  // MARK: Logs

  @Test func theIndicesOfAFullLogIncludeTheLast() async throws {
    let outcome = try await prove(variant: 12, "--any-size", "--property", "never full")
    #expect(outcome.code == 12, "\(outcome)")
    #expect(outcome.output.contains("a run violates \"never full\""), "\(outcome)")
  }

  @Test(arguments: ["indices", "range"]) func theIndicesOfALogEndAtItsCapacity(property: String) async throws {
    let outcome = try await prove(variant: 10, "--any-size", "--property", property)
    #expect(outcome.code == 0 && outcome.output.contains("proves \"\(property)\" for all sizes"), "\(outcome)")
  }
}
