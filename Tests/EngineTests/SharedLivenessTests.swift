import DistCheck
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch
import TestSupport

/// A pseudorandom graph. Each place has `ways` successors, which a hash function chooses.
private struct Maze: Specification {
  typealias Place = Bounded<0, 2999>
  typealias Way = Bounded<0, 3>

  static let lastPlace = Scale.size(small: 799, ci: Place.max.value)

  var seed = 0
  var ways = 1
  /// The largest number of places that a step can go back.
  var back = 0

  struct State: BitwiseCopyable { var place: Place = 0 }

  var initial: Initial<State> {
    for start in 0...seed % 4 { State(place: Place(7 * start)) }
  }

  func target(_ place: Int, _ way: Int) -> Int {
    var generator = SplitMix64(seed: seed * 100_000 + place * 10 + way)
    return min(Self.lastPlace, max(0, place - back) + Int(generator.next() % UInt64(2 * back + 9)))
  }

  var actions: Actions<State> {
    Action("Step", for: Way.self, fairness: .weak.each) { s, way in
      way.value < ways && s.place.value % 5 != way.value
    } then: { s, way in
      s.place = Place(target(s.place.value, way.value))
    }
    Action("Leap", fairness: .strong) { s in
      s.place.value % 7 == 0
    } then: { s in
      s.place = Place(target(s.place.value, 5))
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var properties: Properties<State> {
    let rare = seed % 3 == 0 ? 500 : 40
    AlwaysEventually("again and again") { s in s.place.value % rare < 20 }
    EventuallyAlways("for good") { s in s.place.value % rare > 0 }
    LeadsTo("leads to") { s in
      s.place.value % 11 == 0
    } then: { s in
      s.place.value % rare < 15
    }
    Eventually("some time") { s in s.place.value % 100 == 99 }
  }
}

/// A parallel liveness check gives the same result as a single worker. The graphs have small components, where workers
/// rarely meet, or large ones, where they meet constantly.
@Suite(.timed) struct SharedLivenessTests {
  @Test(.needs(.fullSize)) func asAlone() throws {
    var found = (holds: 0, violated: 0)
    for seed in Scale.first(5, of: 0..<30) {
      let maze = Maze(seed: seed, ways: 1 + seed % 4, back: [0, 1, 4, 30, 3000][seed % 5])
      let system = try maze.lowered()
      func check(_ threads: Int, _ storage: SearchOptions.Storage) -> CheckResult {
        var options = SearchOptions(threads: threads, storage: storage)
        options.searchThresholds.leastShared = 0
        options.explains = seed % 4 == 0
        return Checker(system, options: options).check()
      }
      let alone = check(1, .compact)
      for property in alone.properties where property.kind == .temporal {
        if property.verdict == .violated { found.violated += 1 } else { found.holds += 1 }
      }
      for (threads, storage) in [(2, SearchOptions.Storage.compact), (3, .full), (7, .compact)] {
        let shared = check(threads, storage)
        let label = "seed \(seed), \(threads) threads"
        expectSame(shared, alone, label)
        #expect(shared.properties.map(\.temporal?.needs) == alone.properties.map(\.temporal?.needs), "\(label)")
        #expect(shared.properties.map(\.temporal?.isCut) == alone.properties.map(\.temporal?.isCut), "\(label)")
      }
    }
    #expect(found.holds > Scale.share(of: 10) && found.violated > Scale.share(of: 10), "\(found)")
  }
}
