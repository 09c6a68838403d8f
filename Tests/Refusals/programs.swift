// row: Processes without a `Role`
// options: --model Idle
// row: Two roles for the same processes
// options: --model twice
// row: A role without a line
// options: --model empty
// row: A loop that can repeat without taking a step
// options: --model spinning
// row: A branch of `Either` that does not begin with a step
// options: --model branch
// row: `Goto` a line that does not exist, or exists twice
// options: --model lost
// row: `Break()` or `Continue()` outside a loop
// options: --model stray
// row: A `Routine` that is mixed with other statements, or nested in one
// options: --model mixed
// row: More than 4 routines
// options: --model crowded
// row: A thread with more than 64 program locations
// options: --model long
// row: One statement in two places
// options: --model shared
// row: `durable:` with a part of a local, or a computed one
// options: --model partial
// row: A call with `attempts: 0`
// options: --model never
// row: A call of a service that nothing answers
// options: --model unanswered
// row: A thread that uses `.toAnyCall` for only some of its calls to a service
// options: --model unlike
// row: `isAt` with a name that the program does not have
// options: --model misspelt
// row: A guard or an effect that reads a ghost field
// options: --model reading
// row: An effect that lets a ghost field influence another field
// options: --model leaking
// row: A ghost field in a container, an optional or an enum
// options: --model Buried
// row: A temporal formula about steps, with counters or a view
// options: --model stepwise
// row: Fairness of each value of a parameter that contains a counter
// options: --model fair
// row: A view that merges states which behave differently
// options: --model blind
// row: `On` with a function that is not a case of the message enum
// options: --model disguised
// row: `--from` with neither a scenario nor a token
// options: --from nowhere

import DistCheck

struct Programs: Specification {
  enum Mistake: Enumeration {
    case twice, empty, spinning, branch, lost, stray, mixed, crowded, long, shared, partial, never, unanswered, unlike,
      misspelt
  }
  var mistake = Mistake.misspelt

  struct Locals: Variables { var pair = (first: 0, second: 0) }
  struct State: Variables {
    var worker = Single.Processes<Locals>()
    var store = Service<Single, 2, Bool, Bool>()
  }

  func step() -> Statement<State, Single, Locals> { Line("step") { s, me in } }

  var actions: Actions<State> {
    if mistake == .twice { Role(\.worker) { step() } }
    Role(\.worker, durable: mistake == .partial ? [\.pair.second] : []) {
      switch mistake {
      case .empty: .nothing
      case .spinning: Loop { If({ me in me.pair.first > 0 }) { step() } }
      case .branch:
        Either {
          step()
        } or: {
        }
      case .lost: Goto("on")
      case .stray: Break()
      case .mixed:
        step()
        Routine("extra") { step() }
      case .crowded: for number in 1...5 { Routine("thread \(number)") { step() } }
      case .long: for _ in 1...64 { step() }
      case .shared:
        let once = step()
        once
        once
      case .never, .unanswered: Call("ask", to: \.store, attempts: mistake == .never ? 0 : 1) { s, me in true }
      case .unlike:
        Call("ask", to: \.store) { s, me in true }
        Call("ask again", to: \.store, accepting: .toAnyCall) { s, me in true }
      case .twice, .partial, .misspelt: step()
      }
    }
    if mistake == .unlike { Serve("store", \.store) { s, caller, request in true } }
  }

  var properties: Properties<State> { Always("there") { s in !s.worker.process.isAt("stop") } }

  static var models: Models { for mistake in Mistake.allCases { Model("\(mistake)", Programs(mistake: mistake)) } }
}

struct Idle: Specification {
  struct State: Variables { var worker = Single.Processes<NoLocals>() }
  var actions: Actions<State> { Action("Wait") { s in } }
  static var models: Models { Model("Idle", Idle()) }
}

struct Buried: Specification {
  struct Entry { @Ghost var note = 0 }
  struct State: Variables { var last: Entry? }
  var actions: Actions<State> { Action("Wait") { s in } }
  static var models: Models { Model("Buried", Buried()) }
}

struct Abstractions: Specification {
  enum Mistake: Enumeration { case reading, leaking, stepwise, fair, blind, disguised }
  enum Message: NetworkMessage { case token(Counter), flag(Bool) }
  var mistake = Mistake.reading

  struct State: Variables {
    var isOn = false
    var epoch = Counter()
    var network = Network<2, Message>(.unordered)
    @Ghost var history = false
  }

  var actions: Actions<State> {
    Action("Switch") { s in
      s.isOn = true
      s.history = true
    }
    Action("Use") { s in
      s.isOn
    } then: { s in
      s.epoch.makeLargest()
    }
    switch mistake {
    case .reading:
      Action("Look") { s in
        s.history
      } then: { s in
        s.isOn = false
      }
    case .leaking:
      Action("Swap") { s in
        var copy = false
        swap(&copy, &s.history)
        s.isOn = copy
      }
    case .fair: On("Take", \.network, Message.token, fairness: .weak.each) { s, token in }
    case .disguised: On("Take", \.network, { (flag: Bool) in Message.flag(!flag) }) { s, flag in }
    case .stepwise, .blind: Action("Wait") { s in }
    }
  }

  var properties: Properties<State> {
    if mistake == .stepwise { Temporal("used", eventually(taken("Use"))) }
    if mistake == .blind { View("off") { s in s.isOn = false } }
  }

  static var models: Models { for mistake in Mistake.allCases { Model("\(mistake)", Abstractions(mistake: mistake)) } }
}
