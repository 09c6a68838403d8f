import DistCheck
import Glibc

// Each model gives a wrong result if an assumption of the transition cache is false. `TableFactTests` runs them.

/// A livelock that begins late: "Finish" is disabled again and again, so weak fairness does not force it.
struct Retry: Specification {
  typealias Worker = ID<Workers, 3>
  var last = 5
  struct State: Variables { var stage = Worker.Map<Bounded<0, 31>>(0) }
  var actions: Actions<State> {
    Action("Advance", for: Worker.self, fairness: .weak.each) { s, w in
      s.stage[w] < last
    } then: { s, w in
      s.stage[w] += 1
    }
    Action("Retry", for: Worker.self) { s, w in
      s.stage[w] == last
    } then: { s, w in
      s.stage[w] = Bounded(last / 2)
    }
    Action("Finish", for: Worker.self, fairness: .weak.each) { s, w in
      s.stage[w] == last
    } then: { s, w in
      s.stage[w] = 31
    }
  }
  func mayStop(_ s: State) -> Bool { true }
  var properties: Properties<State> { EventuallyAlways("all finish") { s in s.stage.min == 31 } }
  static var models: Models {
    Model("retry", Retry()).expects(.violates("all finish"))
    Model("late retry", Retry(last: 28)).expects(.violates("all finish")).nightly()
  }
}

/// Only the second initial state has a network that keeps the order of the pings.
struct Pings: Specification {
  typealias Node = ID<Nodes, 2>
  struct Ping: NetworkMessage {
    var from: Node
    var link: Int { 0 }
  }
  var first = Transport.unordered
  /// If not nil, the FIFO network starts with two pings, in the order that this flag selects, and no more are sent.
  var leaderIsFirst: Bool?
  struct State: Variables {
    var sent = Node.Map<Bounded<0, 2>>(0)
    var network = Network<9, Ping>(.fifo)
  }
  var interchangeable: Interchangeable { Node.self }
  func filled(_ leader: Node) -> State {
    var state = State()
    state.sent[leader] = 1
    for from in leaderIsFirst! ? [leader, leader.next] : [leader.next, leader] { state.network.send(Ping(from: from)) }
    return state
  }
  var initial: Initial<State> {
    State(network: Network(first))
    for leader in Node.all { leaderIsFirst == nil ? State() : filled(leader) }
  }
  var actions: Actions<State> {
    Action("Send", for: Node.self) { s, n in
      s.sent[n] < 2
    } then: { s, n in
      s.sent[n] += 1
      if leaderIsFirst == nil { s.network.send(Ping(from: n)) }
    }
  }
  func mayStop(_ s: State) -> Bool { true }
  static var models: Models {
    // The unordered network has 6 orbits. The FIFO network has 19 ping sequences: the empty one and 9 symmetric pairs.
    Model("two transports", Pings()).symmetric().expects(.holds, distinctStates: 6 + 10)
    // The FIFO network has 6 orbits here, because `sent` takes 2 values for the leader and 3 for the other node.
    for isFirst in [false, true] {
      Model("ordered \(isFirst)", Pings(first: .growing, leaderIsFirst: isFirst)).symmetric().expects(
        .holds, distinctStates: 6 + 6)
    }
  }
}

/// Nodes join a tree. Following `parent` from a node that has not joined would loop forever.
struct Tree: Specification {
  enum Twist: Enumeration { case loop, recursion, counted, outside }
  typealias Node = ID<Nodes, 3>
  var twist = Twist.loop
  struct State: Variables {
    var parent = Node.Map<Node> { $0 }
    var joined = ValueSet<9, Node>()
  }
  @inline(never) func climbs(_ node: Node, _ s: State) -> Bool { node == 0 || climbs(s.parent[node], s) }
  func depth(of start: Node, _ s: State) -> Int {
    var node = start
    var depth = 0
    while node != 0 {
      node = s.parent[node]
      depth += 1
    }
    return depth
  }
  var actions: Actions<State> {
    Action("Join", for: Node.self, Node.self) { s, n, p in
      n != 0 && s.parent[n] == n && (p == 0 || s.parent[p] != p)
    } then: { s, n, p in
      s.parent[n] = p
    }
    Action("Tell", for: Node.self) { s, n in
      s.parent[n] != n
    } then: { s, n in
      s.joined.insert(n)
    }
  }
  func constraint(_ s: State) -> Bool { twist != .outside || s.parent[2] != 1 }
  var properties: Properties<State> {
    Always("sound") { s in
      var seen = 0
      switch twist {
      case .loop: return s.joined.allSatisfy { depth(of: $0, s) < 3 }
      case .recursion: return s.joined.allSatisfy { climbs($0, s) }
      case .counted:
        _ = s.joined.contains { _ in
          seen += 1
          return false
        }
        return seen <= Node.all.count { s.parent[$0] != $0 }
      case .outside: return s.joined.count == 0 || s.parent[2] != 1
      }
    }
  }
  static var models: Models {
    // There is 1 tree of one node, 2 of two nodes and 3 of three. `joined` can be any subset of the non-root nodes.
    for twist in [Twist.loop, .recursion, .counted] {
      Model("\(twist)", Tree(twist: twist)).mayStopAnywhere().expects(.holds, distinctStates: 1 + 2 * 2 + 3 * 4)
    }
    Model("outside", Tree(twist: .outside)).mayStopAnywhere().expects(.violates("sound"))
  }
}

/// These actions move, clear and compare bytes without doing arithmetic on them. The state is too large for one key.
struct Moves: Specification {
  typealias Node = ID<Nodes, 3>
  struct State: Variables {
    var mark = Node.Map<UInt8>(0)
    var page = Node.Map(InlineArray<96, UInt8>(repeating: 0))
  }
  var actions: Actions<State> {
    Action("Mark", for: Node.self) { s, n in s.mark[n] = 1 }
    Action("Zero", for: Node.self) { s, n in s.mark[n] = 0 }
    Action("Move", for: Node.self) { s, n in s.mark[n] = s.mark[n.next] }
    Action("Follow", for: Node.self) { s, n in if s.mark[n.next] > s.mark[n.previous] { s.mark[n] = 1 } }
    Action("Write", for: Node.self) { s, n in s.page[n][50] = 1 }
    Action("Clear", for: Node.self) { s, n in
      withUnsafeMutableBytes(of: &s.page) { _ = memset($0.baseAddress! + 96 * n.index, 0, 96) }
    }
    Action("Copy", for: Node.self) { s, n in s.page[n] = s.page[n.next] }
    Action("Compare", for: Node.self) { s, n in
      withUnsafeBytes(of: s.page) {
        memcmp($0.baseAddress! + 96 * n.index, $0.baseAddress! + 96 * n.next.index, 96) == 0
      }
    } then: { _, _ in
    }
  }
  static var models: Models {
    // Seven actions are always enabled for each node, and "Compare" in half of the states.
    Model("moves", Moves()).expects(.holds, distinctStates: 64, generatedStates: 1 + 3 * (7 * 64 + 32))
  }
}

/// The only step that violates the property leads to a state that the search has already visited.
struct Rewind: Specification {
  struct State: Variables { var clock = Bounded<0, 7>(0) }
  var actions: Actions<State> { Action("Tick") { s in s.clock = s.clock < 7 ? Bounded(s.clock + 1) : 5 } }
  var properties: Properties<State> { Step("forward") { s, t in s.clock <= t.clock } }
  static var models: Models { Model("rewind", Rewind()).expects(.violates("forward")) }
}

/// Whether a step is a fault varies: for a timeout with the server's state, and for a crash with the action's argument.
struct Budgets: Specification {
  typealias Client = ID<Clients, 2>
  struct Locals: Variables { var isSure = false }
  struct State: Variables {
    var client = Client.Processes<Locals>()
    var store = Service<Client, 4, Bool, Bool>(.unordered)
    var isWritten = false
  }
  var actions: Actions<State> {
    Role(\.client) {
      Call("write", to: \.store) { _, _ in
        true
      } reply: { _, me, ok in
        me.isSure = ok
      } timeout: { _, _ in
      }
    }
    Serve("store", \.store) { s, _, value in
      s.isWritten = value
      return true
    }
    Action("Flush", for: CrashPoint<1>.self) { _, _ in }
  }
  var properties: Properties<State> {
    Always("sure") { s in s.isWritten || Client.all.allSatisfy { !s.client[$0].isSure } }
  }
  static var models: Models { Model("budgets", Budgets()).faults([.delay: 1, .crash: 1]) }
}

/// An action inserts an element into a set, searches the changed set, and may then undo the insertion.
struct Undo: Specification {
  var limit = 0
  struct State: Variables { var seen = ValueSet<9, Bounded<0, 7>>() }
  var actions: Actions<State> {
    Action("Try", for: Bounded<0, 7>.self) { s, number in
      let old = s.seen
      s.seen.insert(number)
      if !s.seen.contains(where: { $0 == number && $0 >= limit }) { s.seen = old }
    }
  }
  static var models: Models {
    for limit in [0, 2] {
      Model("undo below \(limit)", Undo(limit: limit)).mayStopAnywhere().expects(.holds, distinctStates: 256 >> limit)
    }
  }
}

/// Each node points to a node, so a state is a function on four points. Up to symmetry, there are 19 such functions.
struct Pointers: Specification {
  typealias Node = ID<Nodes, 4>
  struct State: Variables { var target = Node.Map<Node> { $0 } }
  var interchangeable: Interchangeable { Node.self }
  var actions: Actions<State> { Action("Point", for: Node.self, Node.self) { s, n, other in s.target[n] = other } }
  static var models: Models { Model("pointers", Pointers()).symmetric().expects(.holds, distinctStates: 19) }
}

/// "Pass" reads `round` of every node and writes `round` of one node. It must leave that node's `work` unchanged.
struct Barrier: Specification {
  typealias Node = ID<Nodes, 3>
  struct State: Variables {
    var round = Node.Map<Bounded<0, 2>>(0)
    var work = Node.Map<Bounded<0, 2>>(0)
  }
  var actions: Actions<State> {
    Action("Work", for: Node.self) { s, n in s.work[n] = s.work[n].next }
    Action("Pass", for: Node.self) { s, n in
      s.round[n.next] >= s.round[n] && s.round.min == s.round[n] && s.round[n] < 2
    } then: { s, n in
      s.round[n] += 1
    }
  }
  // The rounds are all in 0...1, or all in 1...2.
  static var models: Models { Model("barrier", Barrier()).expects(.holds, distinctStates: (8 + 8 - 1) * 27) }
}

struct Text: Specification {
  struct State: Variables { var number = Bounded<0, 12>(0) }
  var actions: Actions<State> {
    Action("Count") { s in
      String(s.number.value).count < 2
    } then: { s in
      s.number += 1
    }
  }
  static var models: Models { Model("text", Text()).mayStopAnywhere().expects(.holds, distinctStates: 11).nightly() }
}

/// "Count" and "short" use strings, so the transition cache cannot trace them. Both numbers take the values 0 to 10.
struct Digits: Specification {
  var longest = 3
  typealias Node = ID<Nodes, 2>
  struct State: Variables { var number = Node.Map<Bounded<0, 12>>(0) }
  var actions: Actions<State> {
    Action("Reset", for: Node.self) { s, n in s.number[n] = 0 }
    Action("Count", for: Node.self) { s, n in
      s.number[n] < 5 || String(s.number[n].value).count < 2
    } then: { s, n in
      s.number[n] += 1
    }
  }
  var properties: Properties<State> {
    Always("short") { s in String(s.number[0].value * s.number[1].value).count <= longest }
  }
  static var models: Models {
    Model("digits", Digits()).mayStopAnywhere().expects(.holds, distinctStates: 121, generatedStates: 463).nightly()
    Model("long digits", Digits(longest: 2)).mayStopAnywhere().expects(.violates("short")).nightly()
  }
}

/// Only in the last state does the property read `excuses`. Its new cache key there equals the second state's old key.
struct Rekeyed: Specification {
  struct State: Variables {
    var flag = ID<Nodes, 2>.Map(false)
    var excuses = Log<100, Bool>()
  }
  var actions: Actions<State> {
    Action("Shift") { s in
      s.flag[0] = s.flag[1]
      s.flag[1] = !s.flag[0]
    }
  }
  @inline(never) func isExcused(_ s: State) -> Bool { s.excuses.contains(true) }
  var properties: Properties<State> { Always("small") { s in !s.flag[0] || isExcused(s) } }
  static var models: Models { Model("rekeyed", Rekeyed()).expects(.violates("small")) }
}
