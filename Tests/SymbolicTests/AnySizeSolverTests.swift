import DistCheckFormulas
import TestSupport
import Testing

@testable import DistCheckAnySize

/// What a proof for all sizes does with the answers and complaints of Z3, and the bounds that it computes for Z3.
@Suite(.timed) struct AnySizeSolverTests {
  private typealias Term = DistCheckAnySize.Term

  private let size = Term.make(.size("nodes"), [], .integer)

  /// The first and the last formula contradict each other.
  private var query: Query {
    Query([size.isAtMost(.number(1)), size.isAtMost(.number(9)), Term.number(2).isAtMost(size)])
  }

  @Test(.needs(.z3)) func aRightCoreIsConfirmed() throws {
    let confirmation = try #require(CoreConfirmation { false })
    #expect(try confirmation.confirm([query.reduced(to: ["f0", "f2"])], effort: 100) == [true])
  }

  @Test(.needs(.z3)) func aWrongCoreIsAnError() throws {
    let confirmation = try #require(CoreConfirmation { false })
    let error = #expect(throws: SolverError.self) {
      try confirmation.confirm([query.reduced(to: ["f0", "f2"]), query.reduced(to: ["f1", "f2"])], effort: 100)
    }
    #expect(error?.message.contains("contradicted itself") == true)
  }

  @Test(.needs(.z3)) func noAnswerConfirmsNothing() throws {
    let confirmation = try #require(CoreConfirmation { true })
    #expect(try confirmation.confirm([query.reduced(to: ["f0", "f2"])], effort: 100) == [false])
  }

  @Test(.needs(.z3), arguments: ["(set-option :smt.nonsense 1)", "(set-option :smt.mbqi 7)"])
  func aRejectedOptionIsAnError(option: String) throws {
    let solvers = try #require(Solvers { false })
    let error = #expect(throws: SolverError.self) { try solvers.ask(query.script, effort: 100, options: option) }
    #expect(error?.message.contains("rejected an option: (error") == true)
  }

  /// Without shortening, the bounds of so many branches would be too long to be kept.
  @Test func theBoundsOfManyBranchesContainEveryValue() throws {
    var random = SplitMix64(seed: 1)
    let start = Term.variable(.range(.number(0), size))
    let other = Term.variable(.range(.number(0), size))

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
