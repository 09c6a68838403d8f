import DistCheck

typealias Node = ID<Nodes, 2>

/// A second write can overtake the first only if it uses a different connection.
struct Connections: Specification {
  var reconnects = false, crashes = Crashes.never
  struct State: Variables {
    var client = Single.Processes<NoLocals>(), server = Single.Processes<NoLocals>()
    var put = Method<Single, 2, Int, Void>(.fifo), stored = 0
  }
  var actions: Actions<State> {
    Role(\.client) {
      for n in 1...2 { Call("put \(n)", to: \.put, attempts: 1, reconnects: reconnects) { s, me in n } }
    }
    Role(\.server, crashes: crashes) { Handle("store", \.put) { s, me, n in s.stored = n } }
  }
  var properties: Properties<State> { Step("in order") { a, b in a.stored <= b.stored } }
  static var models: Models {
    Model("one connection", Connections())
    Model("reconnects", Connections(reconnects: true)).expects(.violates("in order"))
    Model("server restarts", Connections(crashes: .restarting)).expects(.violates("in order"))
  }
}

/// Guards route each request to one replica. Requests to different replicas can be reordered, even with `.fifo`.
struct Guarded: Specification {
  var second: Node = 0
  struct State: Variables {
    var client = Single.Processes<NoLocals>(), node = Node.Processes<NoLocals>()
    var put = Service<Single, 2, (to: Node, value: Int), Void>(.fifo), stored = 0
  }
  var actions: Actions<State> {
    Role(\.client) {
      Call("first", to: \.put) { s, me in
        (0, 1)
      } timeout: { s, me in
      }
      Call("second", to: \.put) { s, me in (second, 2) }
    }
    Role(\.node, daemon: true) {
      Loop {
        Answer("store", \.put) { s, me, _, r in
          r.to == me.id
        } then: { s, me, _, r in
          s.stored = r.value
        }
      }
    }
  }
  var properties: Properties<State> { Step("in order") { a, b in a.stored <= b.stored } }
  static var models: Models {
    Model("one replica", Guarded())
    Model("two replicas", Guarded(second: 1)).expects(.violates("in order"))
  }
}

/// Two roles call the same method, whose handler calls a database in turn.
struct Chain: Specification {
  var isDaemon = true, retries = false
  struct Locals: Variables { var value: Int? }
  struct State: Variables {
    var node = Node.Processes<Locals>(), admin = Single.Processes<NoLocals>()
    var api = Single.Processes<Locals>(), database = Single.Processes<NoLocals>()
    var add = Method<Single, 3, Int, Int>(), double = Method<Single, 1, Int, Int>()
  }
  var actions: Actions<State> {
    Role(\.node) {
      Call("ask", to: \.add, attempts: 1, into: \.value) { s, me in 3 }
      Assert("answered") { s, me in me.value == 7 }
    }
    Role(\.admin) { CallAll("tell", to: \.add, until: .count(0)) { s, me in 5 } }
    Role(\.api, daemon: isDaemon) {
      Handle("add", \.add, into: \.value) {
        Call("query", to: \.double, attempts: retries ? .max : nil, into: \.value) { s, me in me.value! }
        Reply(to: \.add) { s, me in me.value! + 1 }
      }
    }
    Role(\.database, crashes: .anywhere) { Handle("double", \.double) { s, me, n in 2 * n } }
  }
  var properties: Properties<State> {
    Sometimes("all end") { s in s.node.done == .all }
    Sometimes("idle") { s in !s.api.process.isAt("add") }
  }
  var interchangeable: Interchangeable { Node.self }
  static var models: Models {
    Model("no fault", Chain()).faults([.crash: 0]).symmetric()
    Model("dead database", Chain()).faults([.crash: 1]).expects(.violates("answered"))
    Model("retries", Chain(retries: true)).faults([.crash: 1]).expects(.violates("answered"))
    Model("stuck handler", Chain(isDaemon: false)).faults([.crash: 1]).checking("all end").expects(.deadlocks)
  }
}

struct Control: Specification {
  var order = IterationOrder.fixed
  struct Locals: Variables { var peer = Cursor<Node.Set>(), digits = 0, exit = false }
  struct State: Variables { var p = Single.Processes<Locals>(), peers = Node.Set.all }
  func append(_ digit: Int) -> Steps {
    Steps("append", of: \State.p) {
      Line("shift") { s, me in me.digits *= 10 }
      Line("add") { s, me in me.digits += digit }
    }
  }
  var actions: Actions<State> {
    Role(\.p, fairness: .weak) {
      Loop {
        ForEach("peers", \.peers, as: \.peer, order: order) {
          Line("note") { s, me in me.digits = me.digits * 10 + me.peer.value.index + 1 }
        }
        for digit in 3...6 {
          Line("skip") { s, me in if digit == 3 { me.continue() } }
          append(digit)
          if digit == 5 { Break() }
        }
        Either { for n in 0..<4 { Branch { Await("branch \(n)") { s, me in n == 3 } } } }
        Line("pop", each: \.peers) { s, me, peer in
          s.peers.remove(peer)
          me.exit = true
        }
        Assert("digits") { s, me in me.digits == 1245 && s.peers.count == 1 }
        Line("leave") { s, me in if me.exit { me.exit() } }
      }
    }
  }
  var properties: Properties<State> {
    Eventually("ends") { s in s.p.process.isDone }
    Always("in the loop") { s in !s.p.process.isAt("note") || s.p.process.isAt("peers") }
  }
  static var models: Models {
    Model("fixed order", Control())
    Model("any order", Control(order: .any)).expects(.violates("digits"))
  }
}

/// Without delay faults, only crashed nodes fail to answer a ping. Requests to those nodes must not pile up.
struct Detector: Specification {
  struct Locals: Variables { var pongs = Node.Answers<Void>() }
  struct State: Variables {
    var monitor = Single.Processes<Locals>(), node = Node.Processes<NoLocals>(), ping = Method<Node, 2, Void, Void>()
  }
  var actions: Actions<State> {
    Role(\.monitor) {
      Loop {
        CallAll("round", to: \.ping, attempts: 1, into: \.pongs)
        Assert("accurate") { s, me in me.pongs.senders.union(s.node.crashed) == .all }
      }
    }
    Role(\.node, crashes: .anywhere) { Handle("pong", \.ping) { s, me, _ in } }
  }
  static var models: Models { Model("detector", Detector()).faults([.crash: 1]) }
}

/// The call never gets a reply, so the process would deadlock if its second thread did not cancel the call.
struct Cancellation: Specification {
  struct Locals: Variables { var isCancelled = false }
  struct State: Variables { var p = Single.Processes<Locals>(), ping = Method<Node, 2, Void, Void>() }
  var actions: Actions<State> {
    Role(\.p) {
      Routine("a") { CallAll("round", to: \.ping, until: .condition { me in me.isCancelled }) }
      Routine("b") { Line("cancel") { s, me in me.isCancelled = true } }
    }
    Serve("pong", \.ping, when: { s, _, _ in false }) { s, _, _ in }
  }
  static var models: Models { Model("cancelled", Cancellation()) }
}

struct Restarts: Specification {
  var whenDone = false, keeps = true
  struct Locals: Variables { var number = 0 }
  struct State: Variables { var node = Node.Processes { Locals(number: $0.index + 1) }, acknowledged = Node.Set() }
  var actions: Actions<State> {
    Role(\.node, crashes: .restarting) {
      if whenDone { MayCrashWhenDone() }
      if keeps { KeepsInitialLocals() }
      Assert("numbered") { s, me in me.number == me.id.index + 1 }
      Line("acknowledge") { s, me in s.acknowledged.insert(me.id) }
    }
  }
  var properties: Properties<State> { Always("stays done") { s in s.acknowledged == s.node.done } }
  static var models: Models {
    Model("keeps", Restarts())
    Model("loses", Restarts(keeps: false)).expects(.violates("numbered"))
    Model("when done", Restarts(whenDone: true)).expects(.violates("stays done"))
  }
}

struct Increments: Specification {
  var compares = true, leased = false
  struct Locals: Variables { var entry = StoreReply<Int>() }
  struct State: Variables {
    var node = Node.Processes<Locals>(), etcd = Store<Single, 1, Int, 2>(staleReads: true), counted = 0
  }
  var actions: Actions<State> {
    Role(\.node) {
      Call("read", to: \.etcd.api, into: \.entry) { s, me in .get(0) }
      Call("write", to: \.etcd.api, attempts: 1, into: \.entry) { s, me in
        .put(0, (me.entry.value ?? 0) + 1, if: compares ? .version(me.entry.version) : .always, leased: leased)
      }
      Line("count") { s, me in if me.entry.succeeded { s.counted += 1 } }
    }
    Serve("etcd", \.etcd)
  }
  var properties: Properties<State> {
    Always("exact") { s in s.node.done != .all || s.etcd[0] ?? 0 == s.counted }
    Always("none is made up") { s in leased || !compares || s.counted <= s.etcd[0] ?? 0 }
  }
  static var models: Models {
    Model("compare and set", Increments()).faults([.staleRead: 1])
    Model("blind", Increments(compares: false)).faults([.delay: 0]).expects(.violates("exact"))
    Model("late write", Increments()).faults([.delay: 1]).expects(.violates("exact"))
    Model("expiry", Increments(leased: true)).faults([.delay: 0]).expects(.violates("exact"))
  }
}
