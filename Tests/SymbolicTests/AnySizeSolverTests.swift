import DistCheckFormulas
import TestSupport
import Testing

@testable import DistCheckAnySize

/// Tests how a proof for all sizes handles Z3's answers and errors, and the bounds that it computes for Z3.
@Suite(.timed) struct AnySizeSolverTests {
  private typealias Term = DistCheckAnySize.Term

  private static let size = Term.make(.size("nodes"), [], .integer)

  /// The first and the last formula contradict each other.
  private static var query: Query {
    Query([size.isAtMost(.number(1)), size.isAtMost(.number(9)), Term.number(2).isAtMost(size)])
  }

  // Z3 keeps its options, including time limits, for the whole process. Tests that set them get their own process, so
  // that they cannot disturb other tests.

  @Test(.needs(.z3)) func aCoreIsConfirmedOnlyIfItIsUnsatisfiable() async {
    await #expect(processExitsWith: .success) { try AnySizeSolverTests.confirmCores() }
  }

  private static func confirmCores() throws {
    let confirmation = try #require(CoreConfirmation { false })
    let right = query.reduced(to: ["f0", "f2"])
    let wrong = query.reduced(to: ["f1", "f2"])
    try #require(try confirmation.confirm([right], foundBy: Attempt(effort: 100)) == [true])

    let error = try #require(throws: SolverError.self) {
      try confirmation.confirm([right, wrong], foundBy: Attempt(effort: 100))
    }
    try #require(error.message.contains("contradicted itself"))
  }

  @Test(.needs(.z3)) func aRejectedOptionIsAnError() async {
    await #expect(processExitsWith: .success) { try AnySizeSolverTests.setWrongOptions() }
  }

  private static func setWrongOptions() throws {
    let solvers = try #require(Solvers { false })
    for option in ["(set-option :smt.nonsense 1)", "(set-option :smt.mbqi 7)"] {
      let error = try #require(throws: SolverError.self) { try solvers.ask(query.script, effort: 100, options: option) }
      try #require(error.message.contains("rejected an option: (error"))
    }
  }

  @Test(.needs(.z3)) func noAnswerConfirmsNothing() throws {
    let confirmation = try #require(CoreConfirmation { true })
    #expect(try confirmation.confirm([Self.query.reduced(to: ["f0", "f2"])], foundBy: Attempt(effort: 100)) == [false])
  }

  @Test func aCounterexampleKeepsOnlyTheElementsThatItNeeds() throws {
    let node = Sort.identity("Nodes", size: Self.size)
    let shape = Shape.record([("holders", .set(.scalar(node)))])
    var symbols: [Symbol] = []
    let state = try shape.unknown("s", symbols: &symbols)
    let step = Transition(unknowns: Unknowns(), isTaken: .yes, next: state.mapped { _ in .no })
    let hasTwo = Term.number(2).isAtMost(try state["holders"].table.count())

    let full = InductionCounterexample(hasTwo, at: ["nodes": 4], Encoding()) { _ in 1 }
    let lines = try full?.lines(from: state, by: step, shape)
    #expect(lines == ["holders: [n2, n3] → []"])

    let wrong = InductionCounterexample(hasTwo, at: ["nodes": 4], Encoding()) { _ in 0 }
    #expect(wrong == nil)
  }

  @Test func aBusyMachineGetsAsMuchProcessorTime() {
    var limit = TimeLimit(processorTime: .seconds(1), slowdown: 1)
    let wasStarved = limit.adjust(elapsed: limit.timeout, used: limit.timeout / 10)
    #expect(wasStarved && limit.timeout > .seconds(10))

    let wasStarvedAgain = limit.adjust(elapsed: limit.timeout, used: limit.timeout / 10)
    let wasQuickQueryStarved = limit.adjust(elapsed: .milliseconds(100), used: .milliseconds(100))
    #expect(!wasStarvedAgain && !wasQuickQueryStarved && limit.timeout < .seconds(2))
  }

  /// With this many branches, the expressions for the bounds must be simplified to stay within the size limit.
  @Test func theBoundsOfManyBranchesContainEveryValue() throws {
    var random = SplitMix64(seed: 1)
    let start = Term.variable(.range(.number(0), Self.size))
    let other = Term.variable(.range(.number(0), Self.size))

    for _ in 0..<20 {
      var number = start
      for _ in 0..<12 {
        let amount = Term.number(.random(in: 0...2, using: &random))
        let changed = [number + amount, number - amount, other + amount, amount].randomElement(using: &random)!
        number = other.isAtMost(.number(.random(in: 0...3, using: &random))).choose(changed, else: number)
      }
      let (lower, upper) = try #require(number.interval)

      for nodes in 0...4 {
        let structure = Structure(["nodes": nodes])
        for values in structure.tuples(of: [start.sort, other.sort]) {
          structure.variables = [start: values[0], other: values[1]]
          #expect(structure[lower] <= structure[number] && structure[number] <= structure[upper])
        }
      }
    }
  }
}
