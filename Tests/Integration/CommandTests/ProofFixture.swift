extension Fixture {
  /// The specifications that tests give to `prove`. They share a file, because each file costs an optimised build.
  static let proofs: Fixture = Fixture(name: "proofs.swift", source: ProofSources.all, needsIR: true)
}

/// The parts of `Fixture.proofs`.
enum ProofSources {
  static var all: String {
    let switching = changing("Switching", initial: "State()", next: ".unordered")
    let mixed = changing("Mixed", initial: "State(); State(network: Network(.unordered))", next: ".fifo")
    let parts: [String] = [tickets, lock, late, switching, mixed, twice, service, overtaking, RefinementTests.clock]
    return parts.joined(separator: "\n\n")
  }

  /// A ticket lock with more states than any search could explore.
  static let tickets: String = """
    import DistCheck

    struct Tickets<let clients: Int>: Specification {
      enum Variant: Enumeration { case plain, strengthened, idle, started, onlyGoal, assuming }
      var variant = Variant.plain
      var fewest = 2

      enum Kind {}
      typealias Client = ID<Kind, clients>
      typealias Ticket = Bounded<0, 60_000>
      struct State: BitwiseCopyable {
        var ticket = Client.Map<Ticket>(0)
        var next: Ticket = 1
        var served: Ticket = 1
        var inside = Client.Set()
      }
      var assumptions: Assumptions {
        return variant == .assuming ? [Assume("somebody is there") { clients >= fewest }] : []
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Take", for: Client.self) { s, c in s.ticket[c] == 0 && s.next < .max } then: { s, c in
          s.ticket[c] = s.next
          s.next += 1
        }
        Action("Enter", for: Client.self) { s, c in s.ticket[c] == s.served && !s.inside.contains(c) } then: { s, c in
          s.inside.insert(c)
        }
        Action("Leave", for: Client.self) { s, c in s.inside.contains(c) } then: { s, c in
          s.inside.remove(c)
          s.ticket[c] = 0
          s.served += 1
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> {
        if variant == .onlyGoal { Sometimes("one inside") { s in s.inside.count <= 1 } }
        if variant != .onlyGoal { Always("one inside") { s in s.inside.count <= 1 } }
        if variant == .strengthened || variant == .idle {
          Inductive("tickets differ") { s in
            s.served > 0
              && Client.all.allSatisfy { c in
                s.ticket[c] < s.next && (!s.inside.contains(c) || s.ticket[c] == s.served)
                  && Client.all.allSatisfy { d in c == d || s.ticket[c] == 0 || s.ticket[c] != s.ticket[d] }
              }
          }
        }
        if variant == .idle { Always("nothing happens") { s in s.next == 1 && s.served == 1 } }
        if variant == .started { Always("a ticket is out") { s in s.next > 1 } }
      }
      static var models: Models {
        Model("three clients", Tickets<3>())
        Model("strengthened", Tickets<3>(variant: .strengthened))
        Model("idle", Tickets<3>(variant: .idle))
        Model("started", Tickets<3>(variant: .started))
        Model("only a goal", Tickets<3>(variant: .onlyGoal))
        Model("assuming", Tickets<3>(variant: .assuming))
      }
    }
    """

  /// The proof needs the lemma that the lock is taken while a client is inside. Otherwise a second client could enter.
  static let lock: String = """
    import DistCheck

    struct Lock: Specification {
      enum Kind {}
      typealias Client = ID<Kind, 5>
      struct State: BitwiseCopyable {
        var inside = Client.Set()
        var isTaken = false
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Enter", for: Client.self) { s, c in !s.isTaken } then: { s, c in
          s.inside.insert(c)
          s.isTaken = true
        }
        Action("Leave", for: Client.self) { s, c in s.inside.contains(c) } then: { s, c in
          s.inside.remove(c)
          s.isTaken = false
        }
      }
      var properties: Properties<State> {
        Always("mutual exclusion") { s in s.inside.count <= 1 }
        Step("one at a time") { before, after in before.inside.isEmpty || after.inside.isSubset(of: before.inside) }
      }
      static var models: Models { Model("five clients", Lock()) }
    }
    """

  /// A specification in which only the last initial state leads to a violation.
  static let late: String = """
    struct Late: Specification {
      enum Kind {}
      typealias Client = ID<Kind, 3>
      struct State: BitwiseCopyable {
        var start: Bounded<0, 5000> = 0
        var inside = Client.Set()
        var known = Client.Set()
        var x: Bounded<0, 2000> = 0
        var y: Bounded<0, 2000> = 0
        var isBroken = false
      }
      var initial: Initial<State> {
        for n in 0...5000 { State(start: Bounded(n), inside: n == 5000 ? [Client(0), Client(1)] : []) }
      }
      var actions: Actions<State> {
        Action("X") { s in s.inside.count > 1 && s.x < 2000 } then: { s in s.x += 1 }
        Action("Y") { s in s.inside.count > 1 && s.y < 2000 } then: { s in s.y += 1 }
        Action("Break") { s in s.inside.count > 1 && s.x == 2000 && s.y == 2000 } then: { s in s.isBroken = true }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { Always("whole") { s in !s.isBroken } }
      static var models: Models { Model("late", Late()) }
    }
    """

  /// A specification whose network does not keep the transport of the first initial state.
  private static func changing(_ name: String, initial: String, next: String) -> String {
    """
    struct \(name): Specification {
      enum Message: Enumeration, NetworkMessage { case hello }
      struct State: BitwiseCopyable {
        var network = Network<2, Message>(.fifo)
        var isChanged = false
      }
      var initial: Initial<State> { \(initial) }
      var actions: Actions<State> {
        Action("Switch") { s in !s.isChanged } then: { s in
          s.network = Network(\(next))
          s.isChanged = true
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { Always("unchanged") { s in !s.isChanged } }
      static var models: Models { Model("\(name)", \(name)()) }
    }
    """
  }

  /// A specification that dequeues two elements in one step.
  static let twice: String = """
    struct Twice: Specification {
      enum Kind {}
      typealias Person = ID<Kind, 3>
      struct State: BitwiseCopyable { var queue = Person.Map<Queue<3, Person>>(Queue()) }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Two", for: Person.self) { s, p in true } then: { s, p in
          if !s.queue[p].isEmpty { _ = s.queue[p].dequeue() }
          if !s.queue[p].isEmpty { _ = s.queue[p].dequeue() }
        }
      }
      static var models: Models { Model("twice", Twice()) }
    }
    """

  /// Workers call a service that grants a lock.
  static let service: String = """
    struct LockService<let workers: Int>: Specification {
      typealias Worker = ID<Workers, workers>
      enum Mode { case only }
      struct Locals: Variables { var has = false }
      struct State: Variables {
        var owner: Worker?, mode = Mode.only
        var worker = Worker.Processes<Locals>()
        var server = Service<Worker, 2, Bool, Bool>(.unordered.losing)
      }
      var actions: Actions<State> {
        Role(\\.worker) {
          Call("acquire", to: \\.server, attempts: 1) { s, me in true } reply: { s, me, ok in me.has = ok }
          If({ me in me.has }) { Line("use") { s, me in } }
        }
        Serve("grant", \\.server) { s, w, _ in
          if s.owner == nil { s.owner = w }
          return s.owner == w
        }
      }
      var properties: Properties<State> { Always("alone") { s in s.worker.count(at: "use") <= 1 } }
      static var models: Models { Model("service", LockService<2>()) }
    }
    """

  /// Two counters overtake each other, but only after many steps.
  static let overtaking: String = """
    struct Overtaking: Specification {
      struct State: Variables { var a = Counter(), b = Counter(), time: Bounded<0, 50_000> = 0 }
      var actions: Actions<State> {
        Action("Tick") { s in s.time < .max } then: { s in s.time += 1 }
        Action("A") { s in s.time == .max } then: { s in s.a.makeLargest() }
        Action("B") { s in s.time == .max } then: { s in s.b.makeLargest() }
      }
      var properties: Properties<State> {
        Step("none falls") { s, t in s.a <= t.a && s.b <= t.b }
        Step("the largest stays") { s, t in s.a <= s.b || s.a == t.a }
      }
      static var models: Models { Model("overtaking", Overtaking()) }
    }
    """
}
