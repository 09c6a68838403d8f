import DistCheck
import Foundation
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// The engine must detect input that breaks its assumptions.
@Suite(.timed) struct SafeguardTests {
  struct Late: BitwiseCopyable {
    var flag = false, isDone = false
    var x = 0, y = 0
  }

  /// A grid of 22,801 states. `Use` is enabled only in its last levels.
  private func late() throws -> TransitionSystem {
    try Sketch(Late()) {
      Action<Late>("X") { s in
        s.x < 150
      } then: { s in
        s.x += 1
      }
      Action<Late>("Y") { s in
        s.y < 150
      } then: { s in
        s.y += 1
      }
      Action<Late>("Set") { s in
        s.x + s.y == 300
      } then: { s in
        s.flag = true
      }
      Action<Late>("Use") { s in
        s.flag
      } then: { s in
        s.isDone = true
      }
    }.lowered()
  }

  @Test(.needs(.fullSize)) func aMissingEnablerShowsLateInASearch() throws {
    var system = try late()
    var relation = StepRelation(actions: (0..<4).map { StepRelation.Action(first: $0, .none) }, count: 4)
    relation.enablers[3] = StepRelation.Steps(of: 4)
    system.relation = relation
    let result = Checker(system).check()
    #expect(result.isEngineFault && result.distinctStates > 20_000)
    #expect(result.fault?.fault.message.contains("Set enables Use") == true)
  }

  @Test func stepsThatDoNotCommute() throws {
    var system = try Sketch(1) {
      Action<Int>("Double") { s in
        s < 9
      } then: { s in
        s *= 2
      }
      Action<Int>("Add") { s in
        s < 9
      } then: { s in
        s += 1
      }
    }.lowered()
    var relation = StepRelation(actions: (0..<2).map { StepRelation.Action(first: $0, .none) }, count: 2)
    relation.conflicts = [StepRelation.Steps(of: 2), StepRelation.Steps(of: 2)]
    system.relation = relation
    #expect(Checker(system).check().fault?.fault.message.contains("do not commute") == true)
  }

  @Test(.needs(.fullSize)) func aFieldThatIsNotDeadShowsLateInASearch() throws {
    var system = try late()
    let never = BitCondition(tests: [], first: 0)
    system.reductions.deadFields.all = [DeadField(name: "flag", offset: 0, change: .reset([0]), isLive: never)]
    let result = Checker(system).check()
    #expect(result.isEngineFault && result.distinctStates > 20_000)
    #expect(result.fault?.fault.message.contains("the field flag is still in use") == true)
  }

  /// `explore` words its error by this field.
  @Test func aFlawKnowsWhetherItIsInAProperty() throws {
    var system = try chain(to: 3).lowered()
    var calls = 0
    let alternates = PropertyTable.Predicate.sometimes { _ in
      calls += 1
      return calls % 2 == 0
    }
    system.properties = [PropertyTable(name: "", location: SourceLocation(file: "", line: 0), predicate: alternates)]
    let fault = try #require(Checker(system, options: SearchOptions(threads: 1)).check().fault)
    #expect(fault.part?.property != nil, "\(fault.place): \(fault.fault.message)")
  }

  /// The action reports more room than it was given, so the engine computes a negative successor count.
  @Test(.needs(.fullSize)) func aTrapOfTheEngineIsNoEvaluationError() async {
    let result = await #expect(processExitsWith: .signal(SIGABRT), observing: [\.standardErrorContent]) {
      var system = try chain(to: 3).lowered()
      system.actions[0].expand = { _, buffer, _, _ in
        buffer.pointee.room += 1
        return -1
      }
      _ = Checker(system).check()
    }
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(errors.contains("a bug in the engine"))
  }

  @Test(arguments: Scale.first(small: 1, ci: 3, of: 0...2)) func aRankThatDiffersLateIsRefused(odd: Int) throws {
    var rank = -1
    let result = try Ranks(3, batch: 1, credits: 1).check {
      rank += 1
      return try chain(to: rank == odd ? 80 : 70).lowered()
    }
    #expect(!result.holds && result.diskFailure?.isRefusal == true)
    #expect(result.diskFailure?.reason.contains("action Next behaves differently than on rank 0, at depth 71") == true)
  }

  @Test(arguments: ["action Next", "property \"p\""]) func ranksThatDifferInLivenessAreRefused(part: String) throws {
    var rank = -1
    let result = try Ranks(2, batch: 1, credits: 1).check {
      rank += 1
      let difference = rank == 1 ? part.prefix(1) : ""
      return try Sketch(0) {
        Action<Int>("Next", fairness: .weak) { s in
          s < 3
        } then: { s in
          s += 1
        }.fair { _ in difference != "a" }
      } properties: {
        if difference == "p" {
          AlwaysEventually("p") { (s: Int) in s == 2 }
        } else {
          Eventually("p") { (s: Int) in s == 2 }
        }
      }.lowered()
    }
    #expect(!result.holds && result.diskFailure?.reason.hasPrefix("\(part) behaves differently") == true)
  }

  @Test func aBoundCutsTemporalPropertiesOnRanksToo() throws {
    var ranks = Ranks(2, batch: 1, credits: 1)
    ranks.bounds = Bounds(maxDepth: 3)
    let result = try ranks.check { try chain(to: 9) { Eventually("end") { (s: Int) in s == 9 } }.lowered() }
    #expect(result.properties[0].temporal?.isCut == true)
  }

  @Test(arguments: [1, 5, 40]) func batchesKeepToTheirMemory(width: Int) {
    var thresholds = SearchThresholds()
    let bytes = thresholds.fitBatches(into: 64 << 20, workers: 32, ranks: 64, width: width)
    #expect(bytes <= 64 << 20 && 32 * 63 * thresholds.batchStates(width: width) * (8 * width + 36) < bytes)
  }

  /// A zero-sized value still occupies one byte in a map. Garbage in that byte must not affect comparisons.
  @Test func aByteWithoutMeaningIsNotCompared() {
    enum Unit: Enumeration { case only }
    func poisoned<T: BitwiseCopyable>(_ type: T.Type, _ byte: UInt8) -> T {
      [byte].withUnsafeBytes { $0.load(as: type) }
    }
    func distinctValues<T: BitwiseCopyable>(of type: T.Type) -> Int {
      var set = ValueSet<3, T>()
      for byte: UInt8 in [0, 0x55, 0xFF] { set.insert(poisoned(type, byte)) }
      return set.count
    }
    #expect(distinctValues(of: Map<Unit, 1, Unit>.self) == 1)
    #expect(distinctValues(of: InlineArray<1, Unit>.self) == 1)
    #expect(distinctValues(of: UInt8.self) == 3)
  }

  @Test func theLibraryLeavesAClaimAboutAQuantityOpen() throws {
    #expect(try check(chain(to: 3) { Probability("ends") { (s: Int) in s == 3 }.atMost(0) }).verdict == .inconclusive)
  }
}
