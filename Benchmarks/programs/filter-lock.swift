import DistCheck

/// Peterson's filter lock (1981), as a program and cut into actions by hand. Both have the same states.
struct FilterLock<let workers: Int>: Specification {
  typealias Worker = ID<Workers, workers>
  typealias Level = Bounded<0, workers>
  struct Locals: Variables { var level: Level = 1 }
  struct State: Variables {
    var level = Worker.Map<Level>(0)
    var victim = Level.Map<Worker?>(nil)
    var worker = Worker.Processes<Locals>()
  }

  var actions: Actions<State> {
    Role(\.worker) {
      Loop {
        Line("climb") { s, me in s.level[me.id] = me.level }
        Line("yield") { s, me in s.victim[me.level] = me.id }
        Line("wait") { s, me in
          s.victim[me.level] != me.id || Worker.all.allSatisfy { $0 == me.id || s.level[$0] < me.level }
        } then: { s, me in
          me.level += 1
        }
        If({ me in me.level == .max }) {
          Line("leave") { s, me in
            s.level[me.id] = 0
            me.level = 1
          }
        }
      }
    }
  }

  var properties: Properties<State> { Always("mutual exclusion") { s in s.worker.count(at: "leave") <= 1 } }

  static var models: Models { Model("program", FilterLock<6>()) }
}

struct FilterLockByHand<let workers: Int>: Specification {
  typealias Worker = ID<Workers, workers>
  typealias Level = Bounded<0, workers>
  enum Line { case climb, yield, wait, leave }
  struct State: Variables {
    var level = Worker.Map<Level>(0)
    var victim = Level.Map<Worker?>(nil)
    var own = Worker.Map<Level>(1)
    var line = Worker.Map<Line>(.climb)
  }

  var actions: Actions<State> {
    Action("Climb", for: Worker.self) { s, w in s.line[w] == .climb } then: { s, w in
      s.level[w] = s.own[w]
      s.line[w] = .yield
    }
    Action("Yield", for: Worker.self) { s, w in s.line[w] == .yield } then: { s, w in
      s.victim[s.own[w]] = w
      s.line[w] = .wait
    }
    Action("Wait", for: Worker.self) { s, w in
      s.line[w] == .wait && (s.victim[s.own[w]] != w || Worker.all.allSatisfy { $0 == w || s.level[$0] < s.own[w] })
    } then: { s, w in
      s.own[w] += 1
      s.line[w] = s.own[w] == .max ? .leave : .climb
    }
    Action("Leave", for: Worker.self) { s, w in s.line[w] == .leave } then: { s, w in
      s.level[w] = 0
      s.own[w] = 1
      s.line[w] = .climb
    }
  }

  var properties: Properties<State> { Always("mutual exclusion") { s in s.line.count { $0 == .leave } <= 1 } }

  static var models: Models { Model("by hand", FilterLockByHand<6>()) }
}
