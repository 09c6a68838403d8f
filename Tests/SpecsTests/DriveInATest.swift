import DistCheck
import Testing

private struct Semaphore: Specification {
  struct State: BitwiseCopyable { var free: Bounded<0, 2> = 2 }
  var initial: Initial<State> { State() }
  var actions: Actions<State> {
    Action("Take") { s in
      s.free > 0
    } then: { s in
      s.free -= 1
    }
    Action("Give") { s in
      s.free < 2
    } then: { s in
      s.free += 1
    }
  }
  var properties: Properties<State> { Always("at most two") { s in s.free <= 2 } }
  static var models: Models { Model("two", Semaphore()) }
}

private struct SemaphoreDriver: Driver {
  var free = 0
  var givesAll = false

  mutating func reset(seed: Int, initial: LogValue) throws -> Reply {
    free = try initial["free"].integer
    return [:]
  }

  mutating func take(_ action: String, _ arguments: [LogValue]) -> Reply {
    free = action == "Take" ? free - 1 : givesAll ? 2 : free + 1
    return ["state": ["free": free]]
  }
}

@Test func theSemaphoreAgrees() throws {
  let report = try drive(Semaphore(), SemaphoreDriver(), DriveOptions(walks: 10))
  #expect(report.agrees, "\(report)")
}

@Test func aFailureIsShrunkAndReplayed() throws {
  var options = DriveOptions()
  options.replay = try drive(Semaphore(), SemaphoreDriver(givesAll: true)).replay
  #expect(options.replay?.matches(of: /Take|Give/).map(\.output) == ["Take", "Take", "Give"])
  #expect(try !drive(Semaphore(), SemaphoreDriver(givesAll: true), options).agrees)
  #expect(try drive(Semaphore(), SemaphoreDriver(), options).agrees)
}
