import DistCheck

// Some specifications count to 1,000 once their client is done. A checkpoint from that phase has explored all other
// states, so a later release that gives these states other steps has to search them again.

/// Two uploads run side by side. Each adds its size, and warns if the total has just crossed the limit.
struct Quota: Specification {
  typealias Client = ID<Clients, 2>
  var uploads = 1

  struct Server: Variables {
    var used = 0
    @PerRequest var size = 0
  }
  struct State: Variables {
    var client = Client.Processes<NoLocals>(), server = Single.Processes<Server>()
    var upload = Method<Single, 2, Int, Void>()
    var warnings = 0
  }

  var actions: Actions<State> {
    Role(\.client) {
      for _ in 0..<uploads { Call("send", to: \.upload) { s, me in 60 } }
    }
    Role(\.server) {
      Handle("upload", \.upload, into: \.size, concurrency: 2) {
        Line("add") { s, me in me.used += me.size }
        If("test", { s, me in me.used >= 100 && me.used - me.size < 100 }) {
          Line("warn") { s, me in s.warnings += 1 }
        }
        Reply(to: \.upload) { s, me in }
      }
    }
  }

  var properties: Properties<State> {
    Always("one warning") { s in s.warnings <= 1 }
    Always("a warning for each thread") { s in s.warnings <= 2 }
  }

  static var models: Models {
    Model("race", Quota()).checking("one warning")
    Model("concurrency", Quota(uploads: 2)).checking("a warning for each thread")
  }
}

/// Two clients call for ever. A handler that is fair only as a whole can serve one of them all the time.
struct Starvation: Specification {
  typealias Client = ID<Clients, 2>
  var isConcurrent = false

  struct Locals: Variables { var isServed = false }
  struct State: Variables {
    var client = Client.Processes<Locals>(), server = Single.Processes<NoLocals>()
    var ping = Method<Single, 2, Void, Void>()
  }

  var actions: Actions<State> {
    Role(\.client, fairness: .weak) {
      Loop { Call("ask", to: \.ping, reply: { s, me, _ in me.isServed = true }) }
    }
    Role(\.server, fairness: .weak) {
      if isConcurrent {
        Handle("ping", \.ping, concurrency: 2) { Reply(to: \.ping) { s, me in } }
      } else {
        Handle("ping", \.ping) { s, me, _ in }
      }
    }
  }

  var properties: Properties<State> {
    EventuallyAlways("all are served") { s in s.client[0].isServed && s.client[1].isServed }
  }

  static var models: Models {
    Model("starvation", Starvation(isConcurrent: true))
    Model("each caller", Starvation()).fairness(.weak.eachCaller, of: "ping")
  }
}

/// A client asks server 0 to book a seat, and after a timeout server 1. A server can crash.
struct Booking: Specification {
  typealias Server = ID<Servers, 2>
  var isOneStep = false
  var concurrency = 1

  struct Locals: Variables { var hasFailed = false }
  struct State: Variables {
    var client = Single.Processes<Locals>(), server = Server.Processes<NoLocals>()
    var book = Method<Server, 2, Void, Void>()
    var seats = 0, count = 0
  }

  var actions: Actions<State> {
    Role(\.client) {
      Call("ask", to: \.book, at: 0, timeout: { s, me in me.hasFailed = true })
      If({ me in me.hasFailed }) { Call("ask again", to: \.book, at: 1, attempts: 1) }
    }
    Role(\.server, crashes: .anywhere) {
      if isOneStep {
        Handle("book", \.book) { s, me, _ in s.seats += 1 }
      } else {
        Handle("book", \.book, concurrency: concurrency) { Reply(to: \.book) { s, me in s.seats += 1 } }
      }
    }
    Action("Count") { s in s.client.process.isDone && s.count < 1_000 } then: { s in s.count += 1 }
  }

  var properties: Properties<State> {
    Always("one seat") { s in s.seats <= 1 }
    Always("a seat at each server") { s in s.seats <= 2 }
    Always("no failover") { s in s.seats == 0 || !s.client.process.hasFailed }
  }

  static var models: Models {
    Model("crash before reply", Booking(isOneStep: true)).faults([.crash: 1]).checking("one seat")
    Model("one step", Booking(isOneStep: true)).faults([.crash: 1]).checking("a seat at each server")
    Model("failover", Booking()).faults([.crash: 1]).checking("no failover")
    Model("concurrent failover", Booking(concurrency: 2)).faults([.crash: 1]).checking("no failover")
    Model("effect in the reply", Booking(concurrency: 2)).faults([.crash: 1]).checking("one seat")
  }
}

/// A server hands out a token. When it crashes, a fence rises above all tokens so far.
struct Fence: Specification {
  struct State: Variables {
    var client = Single.Processes<NoLocals>(), server = Single.Processes<NoLocals>()
    var lock = Method<Single, 1, Void, Void>()
    var token = Counter(), fence = Counter()
    var issued = 0, received = 0, count = 0
  }

  var actions: Actions<State> {
    Role(\.client) { Call("ask", to: \.lock, attempts: 1, reply: { s, me, _ in s.received += 1 }) }
    Role(\.server, crashes: .anywhere) {
      OnCrash { s, me in s.fence.makeLargest() }
      Handle("lock", \.lock) { s, me, _ in
        s.token.makeLargest()
        s.issued += 1
      }
    }
    Action("Count") { s in s.client.process.isDone && s.count < 1_000 } then: { s in s.count += 1 }
  }

  var properties: Properties<State> {
    Always("no token is wasted") { s in !s.client.process.isDone || s.issued == s.received }
    Always("old tokens are fenced") { s in s.count < 1_000 || !s.server.process.hasCrashed || s.token < s.fence }
  }

  static var models: Models {
    Model("wasted token", Fence()).faults([.crash: 1]).checking("no token is wasted")
    Model("counter", Fence()).faults([.crash: 1]).checking("old tokens are fenced")
  }
}

/// A client writes 1 and then 2. Each of the server's two threads has its own ordered connection to a database.
struct Pool: Specification {
  /// Whether the client can give up on its first write, so that both threads are busy at once.
  var isImpatient = false

  struct Worker: Variables { @PerRequest var value = 0 }
  struct State: Variables {
    var client = Single.Processes<NoLocals>(), server = Single.Processes<Worker>()
    var put = Method<Single, 2, Int, Void>(), save = Method<Single, 2, Int, Void>(.fifo)
    var stored = 0, count = 0
  }

  var actions: Actions<State> {
    Role(\.client) {
      if isImpatient {
        Call("first", to: \.put, attempts: 1) { s, me in 1 }
      } else {
        Call("first", to: \.put) { s, me in 1 }
      }
      Call("second", to: \.put) { s, me in 2 }
    }
    Role(\.server) {
      Handle("put", \.put, into: \.value, concurrency: 2) {
        Call("write", to: \.save, attempts: 1) { s, me in me.value }
        Reply(to: \.put) { s, me in }
      }
    }
    Serve("save", \.save) { s, _, value in s.stored = value }
    Action("Count") { s in s.client.process.isDone && s.count < 1_000 } then: { s in s.count += 1 }
  }

  var properties: Properties<State> { Step("no older write wins") { before, after in before.stored <= after.stored } }

  static var models: Models {
    Model("two connections", Pool(isImpatient: true))
    Model("connections", Pool())
  }
}

/// A client writes to a majority, and reads twice. The reads for which it no longer waits change nothing.
struct LateReads: Specification {
  typealias Replica = ID<Replicas, 3>
  var readers = 2
  var deduplicates = true
  /// Makes the search long enough to be stopped.
  var ticks = 0

  struct Copy: Variables { var value = 0 }
  struct State: Variables {
    var client = Single.Processes<Copy>(), replica = Replica.Processes<Copy>()
    var put = Method<Replica, 3, Int, Void>(), get = Method<Replica, 6, Void, Int>()
    var time = 0
  }

  var initial: Initial<State> { State(get: Method(deduplicates ? .unordered : .unordered.duplicating)) }

  var actions: Actions<State> {
    Role(\.client) {
      CallAll("write", to: \.put, until: .majority) { s, me in 7 }
      for _ in 0..<2 {
        CallAll("read", to: \.get, until: .count(readers), deduplicates: deduplicates) { s, me in
          ()
        } reply: { s, me, _, value in
          me.value = max(me.value, value)
        }
      }
      Assert("reads its write") { s, me in me.value == 7 }
    }
    Role(\.replica) {
      Handle("put", \.put) { s, me, value in me.value = value }
      Handle("get", \.get) { s, me, _ in me.value }
    }
    Action("Tick") { s in s.time < ticks } then: { s in s.time += 1 }
  }

  static var models: Models {
    Model("late requests", LateReads(ticks: 4))
    Model("one reader", LateReads(readers: 1))
    Model("replies count twice", LateReads(deduplicates: false)).faults([.duplication: 2])
  }
}

/// A controller creates a pod if its cache shows none. It can create a second one before it hears of the first.
struct Controller: Specification {
  typealias Cluster = WatchedStore<Bounded<0, 1>, 2, Bool, 1, 2>
  /// Makes the search long enough to be stopped.
  var ticks = 0

  struct Locals: Variables { var pods = Cluster.Cache() }
  struct State: Variables {
    var controller = Single.Processes<Locals>(), cluster = Cluster(staleReads: true)
    var events = 0, lists = 0, time = 0
  }

  var actions: Actions<State> {
    Role(\.controller, daemon: true) {
      Watch("informer", \.cluster, into: \.pods) { s, me, _ in s.events += 1 } listed: { s, me, _ in s.lists += 1 }
      for name in 0...1 {
        Await("too few") { s, me in me.pods.isSynced && me.pods.count == 0 }
        Call("create", to: \.cluster.api) { s, me in .put(Bounded(name), true) }
      }
    }
    Serve("cluster", \.cluster)
    Action("Tick") { s in s.time < ticks } then: { s in s.time += 1 }
  }

  var properties: Properties<State> {
    Always("one pod") { s in s.cluster[0] == nil || s.cluster[1] == nil }
    Always("only lists or only events") { s in s.lists < 2 || s.events == 0 }
    Always("the cache invents no pod") { s in s.controller.process.pods[1] == nil || s.cluster[1] != nil }
  }

  static var models: Models {
    Model("stale cache", Controller()).faults(.none).checking("one pod")
    Model("relisting", Controller()).faults([.compaction: 1, .staleRead: 1]).checking("only lists or only events")
    Model("watch", Controller(ticks: 10)).faults([.compaction: 1, .staleRead: 1])
      .checking("the cache invents no pod")
  }
}

/// A lease expires only after its holder has crashed.
struct Holders: Specification {
  typealias Node = ID<Nodes, 2>

  struct Locals: Variables { var lease = StoreReply<Node>() }
  struct State: Variables {
    var node = Node.Processes<Locals>(), etcd = Store<Single, 1, Node, 4>()
    var leaders = 0
  }

  var actions: Actions<State> {
    Role(\.node, crashes: .anywhere) {
      Call("campaign", to: \.etcd.api, into: \.lease) { s, me in .put(0, me.id, if: .absent, leased: true) }
      If({ me in me.lease.succeeded }) { Line("lead") { s, me in s.leaders += 1 } }
      Await("stays") { s, me in false }
    }
    Serve("etcd", \.etcd, expiry: .whenHolderIsDown)
  }

  func mayStop(_ s: State) -> Bool { true }

  var properties: Properties<State> { Always("one leader ever") { s in s.leaders <= 1 } }

  static var models: Models {
    Model("holder stays up", Holders()).faults(.none)
    Model("holder crashes", Holders()).faults([.crash: 1])
  }
}

/// The seats of `seats.py`. `Take` returns whether the seat was free.
struct Seats: Specification {
  typealias Seat = ID<Nodes, 2>

  struct State: Variables { var isTaken = Seat.Map(false) }

  var actions: Actions<State> {
    Action("Take", for: Seat.self) { s, seat in s.isTaken[seat] = true }
    Action("Leave", for: Seat.self) { s, seat in s.isTaken[seat] = false }
  }

  var properties: Properties<State> {
    Returns("Take", for: Seat.self) { before, _, seat in !before.isTaken[seat] }
    Always("two seats") { s in s.isTaken.count { $0 } <= 2 }
  }

  static var models: Models {
    Model("seats", Seats())
    Model("only proved", Seats()).onlyProved()
  }
}
