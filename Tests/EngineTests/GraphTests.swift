import DistCheck
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch
import TestSupport

/// Tests the search on graphs whose state counts can be computed by hand.
@Suite(.timed) struct GraphTests {
  enum Item {}

  private func expect<State>(
    _ specification: Sketch<State>, distinct: Int, generated: Int, depth: Int,
    sourceLocation: Testing.SourceLocation = #_sourceLocation
  ) throws {
    let result = try check(specification)
    #expect(result.holds && result.isComplete, sourceLocation: sourceLocation)
    #expect(result.distinctStates == distinct, sourceLocation: sourceLocation)
    #expect(result.generatedStates == generated, sourceLocation: sourceLocation)
    #expect(result.depth == depth, sourceLocation: sourceLocation)
    #expect(result.unexploredStates == 0, sourceLocation: sourceLocation)
  }

  @Test(arguments: [0, 1, 63, 64, 65, 1000]) func chains(last: Int) throws {
    try expect(chain(to: last), distinct: last + 1, generated: last + 1, depth: last + 1)
  }

  @Test(arguments: [1, 2, 300]) func cycles(length: Int) throws {
    let cycle = Sketch(0) {
      Action("Next") { _ in
        true
      } then: { s in
        s = (s + 1) % length
      }
    }
    try expect(cycle, distinct: length, generated: length + 1, depth: length)
  }

  @Test func completeGraph() throws {
    typealias Vertex = Bounded<0, 99>
    let graph = Sketch(Vertex(0)) {
      Action("Go", for: Vertex.self) { _, _ in
        true
      } then: { s, to in
        s = to
      }
    }
    try expect(graph, distinct: 100, generated: 1 + 100 * 100, depth: 2)
  }

  /// The successors of a single state fill the block several times.
  @Test func star() throws {
    if Scale.isSmall {
      try expectStar(Bounded<0, 1199>.self)
    } else {
      try expectStar(Bounded<0, 4999>.self)
    }
  }

  private func expectStar<let last: Int>(_: Bounded<0, last>.Type) throws {
    typealias Leaf = Bounded<0, last>
    let star = Sketch(Leaf(0)) {
      Action("Go", for: Leaf.self) { s, _ in
        s.value == 0
      } then: { s, to in
        s = to
      }
    }
    try expect(star, distinct: last + 1, generated: last + 2, depth: 2)
  }

  @Test func binaryTree() throws {
    let tree = Sketch(1) {
      Action("Child", for: Bool.self) { s, _ in
        s < 1 << 11
      } then: { s, right in
        s = 2 * s + right.ordinal
      }
    }
    try expect(tree, distinct: (1 << 12) - 1, generated: (1 << 12) - 1, depth: 12)
  }

  @Test func grid() throws {
    struct Place: BitwiseCopyable { var x = 0, y = 0 }
    let grid = Sketch(Place()) {
      Action("Right") { s in
        s.x < 29
      } then: { s in
        s.x += 1
      }
      Action("Up") { s in
        s.y < 19
      } then: { s in
        s.y += 1
      }
    }
    try expect(grid, distinct: 600, generated: 1 + 29 * 20 + 30 * 19, depth: 49)
    let actions = try check(grid).actions
    #expect(actions.map(\.coverage.enabled) == [29 * 20, 30 * 19])
    #expect(actions.map(\.coverage.taken) == [29 * 20, 30 * 19])
    #expect(actions.map(\.coverage.newStates) == [29 * 20, 30 * 19])
  }

  /// In CI, the cube is large enough for the table of states to grow many times.
  @Test func hypercube() throws {
    typealias Corner = ID<Item, 17>.Set
    let dimensions = Scale.size(small: 10, ci: 17)
    let corners: Int = 1 << dimensions
    let edges: Int = dimensions * corners / 2

    let lattice = Sketch(Corner()) {
      Action("Insert", for: ID<Item, 17>.self) { s, k in
        k.index < dimensions && !s.contains(k)
      } then: { s, k in
        s.insert(k)
      }
    }
    try expect(lattice, distinct: corners, generated: 1 + edges, depth: dimensions + 1)

    let cube = Sketch(Corner()) {
      Action("Flip", for: ID<Item, 17>.self) { _, k in
        k.index < dimensions
      } then: { s, k in
        if s.contains(k) { s.remove(k) } else { s.insert(k) }
      }
    }
    try expect(cube, distinct: corners, generated: 1 + 2 * edges, depth: dimensions + 1)
  }

  /// So many states share their first word that some also share the few hash bits that the table stores.
  @Test(arguments: [SearchOptions.Storage.full, .compact])
  func statesThatDifferInTheirSecondWord(storage: SearchOptions.Storage) throws {
    struct Pair: BitwiseCopyable { var first: UInt64 = 0, second: UInt64 = 0 }
    // The number of inner nodes is 1 + 8 + … + 8^3. In CI, the sum continues to 8^5.
    let parents = Scale.size(small: 585, ci: 37_449)
    let tree = Sketch(Pair()) {
      Action("Child", for: Bounded<1, 8>.self) { s, _ in
        s.second < UInt64(parents)
      } then: { s, k in
        s.second = 8 * s.second + UInt64(k.value)
      }
    }
    let result = Checker(try tree.lowered(), options: SearchOptions(threads: 2, storage: storage)).check()
    #expect(result.holds)
    #expect(result.distinctStates == 8 * parents + 1)
  }

  @Test func permutations() throws {
    typealias Row = InlineArray<7, UInt8>
    let sort = Sketch(Row { UInt8($0) }) {
      Action("Swap", for: Bounded<0, 5>.self) { _, _ in
        true
      } then: { s, k in
        s.swapAt(k.value, k.value + 1)
      }
    }
    // Each swap of neighbours changes the number of inversions by one. That number ranges from 0 to 21,
    // so the depth is 22.
    try expect(sort, distinct: 5040, generated: 1 + 6 * 5040, depth: 22)
  }

  @Test func severalInitialStatesWithDuplicates() throws {
    let system = Sketch(5, 0, 5, 3, 0) {
      Action("Down") { s in
        s > 0
      } then: { s in
        s -= 1
      }
    }
    try expect(system, distinct: 6, generated: 5 + 5, depth: 3)
  }

  /// An action that changes nothing still counts as a step.
  @Test func selfLoop() throws {
    let loop = Sketch(0) {
      Action("Stay", for: Bounded<1, 7>.self) { _, _ in
        true
      } then: { _, _ in
      }
    }
    try expect(loop, distinct: 1, generated: 8, depth: 1)
  }

  @Test func emptyState() throws {
    struct Nothing: BitwiseCopyable {}
    let system = Sketch(Nothing(), Nothing()) {
      Action("Stay") { _ in
        true
      } then: { _ in
      }
    }
    try expect(system, distinct: 1, generated: 3, depth: 1)
    #expect(try check(system).stateBits == 0)
  }

  @Test func sameResultEachTime() throws {
    for seed in Scale.first(small: 8, ci: 30, of: 0..<100) {
      var generator = SplitMix64(seed: seed)
      let encoding = RandomEncoding(count: 200, fieldCount: 4, using: &generator)
      let table = TableSystem.random(stateCount: encoding.words.count, instanceCounts: [3, 2, 4], using: &generator)
      let system = TransitionSystem(table, encoding)
      let first = Checker(system).check()
      let second = Checker(system).check()
      #expect(first.verdict == second.verdict, "seed \(seed)")
      #expect(first.distinctStates == second.distinctStates, "seed \(seed)")
      #expect(first.generatedStates == second.generatedStates, "seed \(seed)")
      #expect(first.actions.map(\.coverage) == second.actions.map(\.coverage), "seed \(seed)")
      #expect(first.counterexample?.token == second.counterexample?.token, "seed \(seed)")
    }
  }
}
