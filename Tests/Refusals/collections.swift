// row: A class in the state
// options: --model class
// row: A closure in the state
// options: --model closure
// row: Code that depends on the iteration order of a `Set` or a `Dictionary`
// options: --model order
// row: Several classes, closures or pointers in the state
// options: --model several
// row: Code that depends on a random number
// options: --model jitter
// row: Code that depends on the real clock
// options: --model deadline
// row: A real task or continuation in the state
// options: --model task
// row: Code that depends on `hashValue`
// options: --model hash
// row: Code that reads a global variable which a step changes
// options: --model global
// row: A collection that grows without end
// options: --model growing --max-states 10
// row: `distcheck prove`, and a Swift collection or a string in the state
// command: prove
// options: --model growing

import DistCheck

final class Connection { var isOpen: Bool = true }

struct Sharing: Specification {
  struct State: Variables { var connection: Connection = Connection() }
  var actions: Actions<State> { Action("Close") { s in s.connection.isOpen = false } }
  static var models: Models { Model("class", Sharing()) }
}

struct Calling: Specification {
  struct State: Variables { var onClose: () -> Void = {} }
  var actions: Actions<State> { Action("Close") { s in s.onClose() } }
  static var models: Models { Model("closure", Calling()) }
}

struct Holding: Specification {
  struct State: Variables {
    var connection: Connection = Connection()
    var onClose: () -> Void = {}
  }
  var actions: Actions<State> { Action("Close") { s in s.onClose() } }
  static var models: Models { Model("several", Holding()) }
}

struct Retrying: Specification {
  struct State: Variables { var delays: [Int] = [] }
  var actions: Actions<State> { Action("Retry") { s in s.delays = [Int.random(in: 900...1100)] } }
  static var models: Models { Model("jitter", Retrying()).mayStopAnywhere() }
}

struct Expiring: Specification {
  static let start = ContinuousClock.now
  struct State: Variables { var isExpired = false }
  var actions: Actions<State> { Action("Expire") { s in s.isExpired = .now > Self.start + .seconds(3_600) } }
  static var models: Models { Model("deadline", Expiring()).mayStopAnywhere() }
}

struct Spawning: Specification {
  struct State: Variables { var task: Task<Void, Never>? }
  var actions: Actions<State> { Action("Start") { s in s.task = Task {} } }
  static var models: Models { Model("task", Spawning()) }
}

struct Electing: Specification {
  struct State: Variables {
    var members: Set<Int> = [1, 2, 3]
    var leader: Int? = nil
  }
  var actions: Actions<State> { Action("Elect") { s in s.leader = s.members.first } }
  static var models: Models { Model("order", Electing()).mayStopAnywhere() }
}

struct Sharding: Specification {
  struct State: Variables { var shard: Int = 0 }
  var actions: Actions<State> { Action("Route") { s in s.shard = "key".hashValue & 3 } }
  static var models: Models { Model("hash", Sharding()).mayStopAnywhere() }
}

nonisolated(unsafe) var isStarted: Bool = false

struct Starting: Specification {
  struct State: Variables { var isEarly: Bool = false }
  var actions: Actions<State> {
    Action("Start") { _ in isStarted = true }
    Action("Use") { s in s.isEarly = !isStarted }
  }
  static var models: Models { Model("global", Starting()).mayStopAnywhere() }
}

struct Growing: Specification {
  struct State: Variables { var log: [Int] = [] }
  var actions: Actions<State> { Action("Append") { s in s.log.append(1) } }
  var properties: Properties<State> { Always("no zero") { s in !s.log.contains(0) } }
  static var models: Models { Model("growing", Growing()) }
}
