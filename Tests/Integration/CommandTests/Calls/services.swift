import DistCheck

typealias Node = ID<Nodes, 2>

/// The client asks the second server if the first does not answer.
struct Failover: Specification {
  var crashes = Crashes.anywhere
  struct State: Variables {
    var client = Single.Processes<NoLocals>(), server = Node.Processes<NoLocals>()
    var add = Method<Node, 2, Void, Void>(), sum = 0
  }
  var actions: Actions<State> {
    Role(\.client) {
      for n in Node.allValues { Call("try", to: \.add, at: n, attempts: 1, reply: { s, me, _ in me.exit() }) }
    }
    Role(\.server, crashes: crashes) { Handle("add", \.add) { s, me, _ in s.sum += 1 } }
  }
  var properties: Properties<State> { Always("at most once") { s in s.sum <= 1 } }
  static var models: Models {
    Model("crash before reply", Failover()).faults([.crash: 1]).expects(.violates("at most once"))
    Model("restart before reply", Failover(crashes: .restarting)).faults([.crash: 1]).expects(.violates("at most once"))
    Model("unused budget", Failover(crashes: .never)).faults([.loss: 1, .duplication: .max])
  }
}

struct Acknowledgements: Specification {
  var deduplicates = true
  struct Locals: Variables { var answers = Node.Answers<Bool>() }
  struct State: Variables {
    var client = Single.Processes<Locals>(), put = Method<Node, 3, Void, Bool>(.unordered.duplicating),
      stored = Node.Set()
  }
  var actions: Actions<State> {
    Role(\.client) {
      CallAll("write", to: \.put, deduplicates: deduplicates, into: \.answers)
      Assert("on both") { s, me in s.stored == .all }
    }
    Serve("put", \.put) { s, n, _ in
      s.stored.insert(n)
      return true
    }
  }
  static var models: Models {
    Model("by target", Acknowledgements()).faults([.duplication: 1])
    Model("by number", Acknowledgements(deduplicates: false)).faults([.duplication: 1]).expects(.violates("on both"))
  }
}

/// Two requests add their amounts to a balance.
struct Deposits: Specification {
  var concurrency = 2, compares = true, slip = 0
  struct Locals: Variables {
    @PerRequest var amount = 0
    @PerRequest var entry = StoreReply<Int>()
    @PerRequest var isUsed = false
    var shared = 0
  }
  struct State: Variables {
    var client = Node.Processes<NoLocals>(), server = Single.Processes<Locals>()
    var add = Method<Single, 2, Int, Void>(), db = Store<Single, 1, Int, 2>()
  }
  var actions: Actions<State> {
    Role(\.client) { Call("deposit", to: \.add) { s, me in me.id.index + 1 } }
    Role(\.server) {
      if slip == 1 { Line("outside") { s, me in me.amount += 1 } }
      Handle("add", \.add, into: slip == 2 ? \.shared : \.amount, concurrency: concurrency) {
        Assert("fresh locals") { s, me in !me.isUsed }
        Line("use") { s, me in me.isUsed.toggle() }
        While({ me in !me.entry.succeeded }) {
          Call("read", to: \.db.api, into: \.entry) { s, me in .get(0) }
          Call("write", to: \.db.api, into: \.entry) { s, me in
            .put(0, (me.entry.value ?? 0) + me.amount, if: compares ? .version(me.entry.version) : .always)
          }
        }
        Reply(to: \.add) { s, me in me.locals = Locals() }
      }
    }
    Serve("db", \.db)
  }
  var properties: Properties<State> {
    Always("no lost update") { s in s.client.done != .all || s.db[0] == 3 }
    if concurrency == 2 {
      Sometimes("both write") { s in s.server.process.isAt("add#1.write") && s.server.process.isAt("add#2.write") }
    }
  }
  static var models: Models {
    Model("own locals", Deposits())
    Model("one at a time", Deposits(concurrency: 1, compares: false))
    Model("side by side", Deposits(compares: false)).expects(.violates("no lost update"))
    Model("outside a handler", Deposits(slip: 1)).expects(.fails)
  }
}

/// Each node polls for a lock, and then renews it.
struct Lock: Specification {
  var expiry = LeaseExpiry.anyTime, renews = true, crashes = Crashes.anywhere
  struct Locals: Variables { var reply = StoreReply<Node>() }
  struct State: Variables { var node = Node.Processes<Locals>(), etcd = Store<Node, 2, Node, 3>() }
  var actions: Actions<State> {
    Role(\.node, crashes: crashes, fairness: .weak) {
      While({ me in !me.reply.succeeded }) {
        Call("poll", to: \.etcd.api, into: \.reply) { s, me in .put(1, me.id, if: .absent, leased: true) }
      }
      While({ me in me.reply.succeeded && renews }) {
        Call("renew", to: \.etcd.api, into: \.reply) { s, me in .put(1, me.id, if: .value(me.id), leased: true) }
      }
    }
    Serve("etcd", \.etcd, fairness: .weak.eachCaller, expiry: expiry)
  }
  var properties: Properties<State> {
    Always("one leader") { s in s.node.count(at: "renew") <= 1 }
    AlwaysEventually("a dead lease ends") { s in s.etcd[1].map { !s.node[$0].hasCrashed } ?? true }
    Eventually("all get it") { s in s.node.count(at: "poll") == 0 }
    AlwaysEventually("somebody leads") { s in s.node.count(at: "renew") > 0 }
  }
  static var models: Models {
    Model("stalled holder", Lock()).faults(.none).refutes("one leader")
    Model("renewals", Lock()).faults(.none).refutes("all get it")
    Model("renewals, all fair", Lock()).faults(.none).fairness(.strong).fairness(.strong.eachCaller, of: "etcd")
      .refutes("all get it")
    Model("no renewals", Lock(renews: false)).faults(.none).checking("all get it")
    Model("dead holder", Lock(expiry: .whenHolderIsDown)).faults([.crash: 1]).checking("one leader", "somebody leads")
    Model("restarted holder", Lock(expiry: .whenHolderIsDown, crashes: .restarting)).faults([.crash: 1]).checking(
      "somebody leads")
    Model("starved renewal", Lock(expiry: .whenHolderIsDown)).faults([.crash: 1]).fairness(.weak, of: "etcd").checking(
      "a dead lease ends")
    Model("one fault", Lock(expiry: .whenHolderIsDown)).faults(.atMost(1)).checking("one leader")
    // A renewal from before the crash can take the key from the restarted holder.
    Model("orphaned renewal", Lock(expiry: .whenHolderIsDown, crashes: .restarting)).faults([.crash: 1]).refutes(
      "one leader")
  }
}

/// A role with one instance reads once, while others poll.
struct Polling: Specification {
  var fairness = Fairness.weak.eachCaller
  struct State: Variables {
    var poller = Node.Processes<NoLocals>(), reader = Single.Processes<NoLocals>(), db = Store<Single, 1, Int, 3>()
  }
  var actions: Actions<State> {
    Role(\.poller, fairness: .weak) { Loop { Call("poll", to: \.db.api) { s, me in .get(0) } } }
    Role(\.reader, fairness: .weak) { Call("read", to: \.db.api, attempts: 1) { s, me in .get(0) } }
    Serve("db", \.db, fairness: fairness)
  }
  var properties: Properties<State> { Eventually("answered") { s in s.reader.process.isDone } }
  var interchangeable: Interchangeable { Node.self }
  static var models: Models {
    Model("each caller", Polling()).symmetric()
    Model("starved caller", Polling(fairness: .weak)).expects(.violates("answered"))
  }
}

/// A writer stores 1, 2 and 3, and a watcher appends each value that it receives to `digits`.
struct Watching<let history: Int>: Specification {
  typealias Database = WatchedStore<Single, 1, Int, 1, history>
  var isDurable = true
  struct Locals: Variables { var cache = Database.Cache() }
  struct State: Variables {
    var writer = Single.Processes<NoLocals>(), watcher = Single.Processes<Locals>(), db = Database(staleReads: true)
    var digits = 0, read = 3, highest = 0
  }
  var actions: Actions<State> {
    Role(\.writer, fairness: .weak) {
      Await("synced") { s, me in s.watcher.process.cache.isSynced }
      for n in 1...3 { Call("write", to: \.db.api) { s, me in .put(0, n) } }
      Call("read", to: \.db.api, request: { s, me in .get(0) }, reply: { s, me, entry in s.read = entry.value ?? 0 })
    }
    Role(\.watcher, crashes: .restarting, durable: isDurable ? [\.cache] : [], fairness: .weak) {
      Watch("informer", \.db, into: \.cache) { s, me, event in
        s.digits = s.digits * 10 + event.value!
        s.highest = max(s.highest, event.value!)
      }
    }
    Serve("db", \.db, fairness: .weak)
  }
  var properties: Properties<State> {
    Always("all events") { s in s.watcher.process.cache[0] != 3 || s.digits == 123 }
    Always("never back") { s in s.watcher.process.cache[0] ?? 3 >= s.highest }
    Always("one write behind") { s in s.read >= 2 }
    Sometimes("late") { s in s.db[0] == 3 && s.watcher.process.cache.count == 0 }
    EventuallyAlways("catches up") { s in s.watcher.process.cache[0] == 3 }
  }
  static var models: Models {
    Model("resumes", Watching<3>()).faults([.crash: 1])
    Model("compacted", Watching<3>()).faults([.compaction: 1]).refutes("all events")
    Model("short history", Watching<1>()).faults(.none).refutes("all events")
    Model("lists again", Watching<1>(isDurable: false)).faults([.crash: 1, .compaction: 1]).checking(
      "never back", "catches up")
    Model("stale list", Watching<3>(isDurable: false)).faults([.crash: 1, .staleRead: 1]).refutes("never back")
    Model("very stale read", Watching<3>()).faults([.staleRead: 1]).refutes("one write behind")
  }
}

/// Writing twice counts as a change although the counter keeps its rank, so fairness does not force "end".
struct Versions: Specification {
  struct State: Variables { var version = Counter(), isDone = false }
  var actions: Actions<State> {
    Action("write twice", fairness: .weak.together("steps")) { s in for _ in 0..<2 { s.version.makeLargest() } }
    Action("end", fairness: .weak.together("steps")) { s in s.isDone = true }
  }
  var properties: Properties<State> { Eventually("done") { s in s.isDone } }
  static var models: Models { Model("two writes", Versions()).expects(.violates("done")) }
}

/// A late read request. Each `Twist` is an obstacle to dropping it, hidden too deep for random walks to find.
struct LateRead: Specification {
  enum Twist { case none, effect, counter, trap, count, step, refusal, deadlock, violation, overflow }
  var twist = Twist.none, transport = Transport.unordered
  struct State: BitwiseCopyable {
    var client = Single.Processes<NoLocals>(), node = Node.Processes<NoLocals>()
    var get: Method<Node, 2, Bool, Void>, other = Method<Node, 2, Bool, Void>()
    var opened = 0, isWrong = false, epoch = Counter()
    var isOpen: Bool { opened == 8 }
  }
  var initial: Initial<State> { State(get: Method(transport)) }
  var actions: Actions<State> {
    Role(\.client) {
      CallAll("read", to: \.get, until: .count(1)) { s, me in true }
      for _ in 0..<8 {
        Line("turn", for: Bounded<0, 3>.self) { s, me, digit in if digit == 0 { s.opened += 1 } else { me.exit() } }
      }
      if twist == .refusal { Call("ping", to: \.get, at: 0) { s, me in false } }
      if twist == .overflow { CallAll("flood", to: \.get) { s, me in false } }
      Await("end") { s, me in twist != .deadlock }
    }
    Role(\.node) {
      Handle("rare", \.get, when: { s, me, _ in s.isOpen && twist == .none }) { s, me, _ in }
      Handle("refuse", \.get, when: { s, me, _ in false }) { s, me, _ in }
      Handle("get", \.get, when: { s, me, isRead in !(twist == .refusal && s.isOpen && isRead) }) { s, me, _ in
        if twist == .effect && s.isOpen { s.isWrong = true }
        if twist == .counter && s.isOpen { s.epoch.makeLargest() }
        precondition(!(twist == .trap && s.isOpen))
      }
    }
  }
  var properties: Properties<State> {
    Always("right") { s in
      !s.isWrong && s.epoch == Counter() && !(s.isOpen && (twist == .violation || twist == .count && s.get.count > 0))
    }
    Step("ends") { a, b in twist != .step || !a.isOpen || b.client.process.isDone }
  }
  static var models: Models {
    Model("late read", LateRead())
    Model("late read in order", LateRead(transport: .fifo))
    Model("late violation", LateRead(twist: .violation)).expects(.violates("right"))
    Model("late overflow", LateRead(twist: .overflow)).expects(.fails)
  }
}

/// Replay tokens from 0.4.1 must still work, although these handlers now have more actions and fairness conditions.
struct Booking: Specification {
  struct State: Variables {
    var client = Single.Processes<NoLocals>(), server = Single.Processes<NoLocals>()
    var hold = Method<Single, 2, Void, Void>(), book = Method<Single, 2, Void, Void>(.unordered.duplicating)
    var seats = 0
  }
  var actions: Actions<State> {
    Role(\.client) {
      Call("reserve", to: \.hold)
      Call("confirm", to: \.book, attempts: 2)
    }
    Role(\.server, crashes: .restarting) {
      Handle("hold", \.hold, concurrency: 2) { Reply(to: \.hold) { s, me in } }
      Handle("book", \.book) { s, me, _ in s.seats += 1 }
    }
  }
  var properties: Properties<State> {
    Always("one seat") { s in s.seats <= 1 }
    Eventually("booked") { s in s.seats > 0 }
  }
  static var models: Models {
    Model("booked twice", Booking()).faults([.crash: 1]).mayStopAnywhere().refutes("one seat")
    Model("never booked", Booking()).faults(.none).fairness(.weak, of: "reserve", "hold").refutes("booked")
  }
}
