import DistCheck

/// Chain replication: updates enter at the head of a chain of servers and propagate to the tail, which sends the reply.
///
/// Van Renesse and Schneider, "Chain Replication for Supporting High Throughput and Availability", 2004. As in the
/// paper, `hist` is the sequence of updates that a server has applied. Here it also serves as the value of the object.
///
/// A server never has an update that its predecessor lacks. Any update at the tail is therefore on every server, and
/// the tail can answer queries by itself. When a server fails, a master removes it from the chain:
/// - If the head fails, its successor becomes the head. Clients resend any updates that only the old head had.
/// - If the tail fails, its predecessor becomes the tail.
/// - If a middle server fails, its predecessor sends the missing updates to its successor.
///
/// In CRAQ every server answers queries. A server that has updates which the tail may lack is dirty, and first asks the
/// tail for its latest version. (Terrace and Freedman, "Object Storage on CRAQ", 2009.)
///
/// Assumptions: servers are fail-stop, meaning that a failed server halts and the master reliably detects the failure.
/// The master itself never fails. Links are reliable and FIFO, so sending and receiving are modelled as a single step.
/// A query is also a single step: if an instantaneous query is linearizable, so is a slower one.
///
/// Not modelled: adding servers to the chain, and acknowledgements, which let a server discard updates that have
/// reached the tail. Each client sends one update.
struct ChainReplication<let servers: Int, let clients: Int>: Specification {
  /// Whether a server resends the updates that were lost with its successor.
  var sendsAgain = true
  var queries = Queries.tail

  /// Who answers queries.
  enum Queries: Enumeration {
    case tail, anyServer
    /// Any server answers, but with the tail's version, as in CRAQ.
    case apportioned
  }

  typealias Server = ID<Servers, servers>
  typealias Client = ID<Clients, clients>
  typealias Updates = Log<clients, Client>

  /// The sequential specification: the object as an unreplicated server would store it.
  struct Object: SequentialObject {
    enum Operation { case query, update(Client) }
    enum Response: Equatable { case ok, value(Updates) }

    var hist = Updates()

    mutating func apply(_ operation: Operation) -> Response {
      guard case .update(let c) = operation else { return .value(hist) }
      hist.append(c)
      return .ok
    }
  }

  struct State: Variables {
    /// The servers that the master has not removed. They form the chain in numerical order.
    var chain = Server.Set.all
    var failed = Server.Set()
    var hist = Server.Map(Updates())
    /// How many updates each server has sent to its successor.
    var sent = Server.Map<Bounded<0, clients>>(0)
    /// The clients that have sent their update, and those that have an answer.
    var asked = Client.Set()
    var answered = Client.Set()
    var history = Client.History(Object())

    func predecessor(_ i: Server) -> Server? { Server.allValues.last { j in j.index < i.index && chain.contains(j) } }
    func successor(_ i: Server) -> Server? { chain.first { j in j.index > i.index } }

    // A live server that was removed from the chain still believes that it has its old role.
    func isHead(_ i: Server) -> Bool { !failed.contains(i) && predecessor(i) == nil }
    func isTail(_ i: Server) -> Bool { !failed.contains(i) && successor(i) == nil }
    func isClean(_ i: Server) -> Bool { !failed.contains(i) && chain.allSatisfy { j in hist[i].isPrefix(of: hist[j]) } }
  }

  func takeOut(_ i: Server, _ s: inout State) {
    s.chain.remove(i)
    if sendsAgain, let before = s.predecessor(i), let after = s.successor(i) {
      s.sent[before] = Bounded(s.hist[after].count)
    }
  }

  /// A server's answer to a query, or nil if it cannot answer.
  func answer(_ s: State, _ i: Server) -> Updates? {
    switch queries {
    case .tail: return s.isTail(i) ? s.hist[i] : nil
    case .anyServer: return s.failed.contains(i) ? nil : s.hist[i]
    case .apportioned:
      // A server that has the same updates as the tail knows this, and need not ask.
      guard !s.failed.contains(i), let tail = s.chain.first(where: { j in s.successor(j) == nil }) else { return nil }
      return s.hist[tail] == s.hist[i] || !s.failed.contains(tail) ? s.hist[tail] : nil
    }
  }

  var actions: Actions<State> {
    /// The head receives an update. The client retries until it gets a reply.
    Action("Update", for: Client.self, Server.self, fairness: .weak.each(0)) { s, c, i in
      s.isHead(i) && !s.hist[i].contains(c) && !s.answered.contains(c)
    } then: { s, c, i in
      if !s.asked.contains(c) { s.history.invoke(.update(c), by: c) }
      s.asked.insert(c)
      s.hist[i].append(c)
    }
    Action("Forward", for: Server.self, Server.self, fairness: .weak.each) { s, i, next in
      s.chain.contains(i) && s.successor(i) == next && s.failed.isDisjoint(with: [i, next])
        && s.sent[i] < s.hist[i].count
    } then: { s, i, next in
      s.sent[i] += 1
      s.hist[next].append(s.hist[i][s.sent[i].value])
    }
    Action("Reply", for: Client.self, Server.self, fairness: .weak.each(0)) { s, c, i in
      s.isTail(i) && s.hist[i].contains(c) && !s.answered.contains(c)
    } then: { s, c, i in
      s.history.respond(.ok, to: c)
      s.answered.insert(c)
    }
    Action("Query", for: Client.self, Server.self) { s, c, i in
      answer(s, i) != nil && s.asked.contains(c) == s.answered.contains(c)
    } then: { s, c, i in
      s.history.invoke(.query, by: c)
      s.history.respond(.value(answer(s, i)!), to: c)
    }

    Action("Fail", for: Server.self, fault: .crash) { s, i in
      !s.failed.contains(i)
    } then: { s, i in
      s.failed.insert(i)
    }
    Action("TakeOut", for: Server.self, fairness: .weak.each) { s, i in
      s.chain.contains(i) && s.failed.contains(i)
    } then: { s, i in
      takeOut(i, &s)
    }
    // A server is slow, and the master wrongly declares it dead. The server is not told, and keeps running.
    Action("TakeOutAlive", for: Server.self, fault: .pause) { s, i in
      s.chain.contains(i) && !s.failed.contains(i)
    } then: { s, i in
      takeOut(i, &s)
    }
  }

  var properties: Properties<State> {
    Always("linearizable") { s in s.history.isLinearizable }
    Always("Update Propagation Invariant") { s in
      s.chain.allSatisfy { i in s.successor(i).map { next in s.hist[next].isPrefix(of: s.hist[i]) } ?? true }
    }
    Step("a server that has failed takes no updates") { before, after in
      before.failed.allSatisfy { i in after.hist[i] == before.hist[i] }
    }
    Always("a successor has what counts as sent") { s in
      s.chain.allSatisfy { i in s.successor(i).map { next in s.sent[i] <= s.hist[next].count } ?? true }
    }
    Step("a server only appends") { before, after in
      Server.all.allSatisfy { i in before.hist[i].isPrefix(of: after.hist[i]) }
    }
    if queries == .apportioned {
      Temporal(
        "a clean read does not wait for the tail",
        forAll(Server.self) { i in
          always(now { s in s.isClean(i) && !s.asked.contains(0) } ==> enabled("Query", Client(0), i))
        })
    }
    LeadsTo("every update is answered", for: Client.self) { s, c in
      s.asked.contains(c)
    } then: { s, c in
      s.answered.contains(c)
    }
    Sometimes("all get an answer although two servers fail") { s in s.answered == .all && s.failed.count == 2 }
  }

  func mayStop(_ s: State) -> Bool { s.answered == .all || s.failed == .all }

  static var models: Models {
    Model("all but one fail", ChainReplication<3, 2>()).faults([.crash: 2])
      .expects(.holds, distinctStates: 4_225, generatedStates: 10_183, depth: 14)
    Model("all fail", ChainReplication<3, 2>()).faults([.crash: 3]).expects(.violates("every update is answered"))

    // The head has updates that were lost with the middle server, and that never reach the tail.
    Model("lost updates are not sent again", ChainReplication<3, 2>(sendsAgain: false)).faults([.crash: 2])
      .refutes("linearizable")
    // The old tail answers queries, and does not hear of new updates.
    Model("the master takes out a live tail", ChainReplication<3, 2>()).faults([.pause: 1])
      .expects(.violates("linearizable"))
    // A server exposes an update that its successor has not received yet.
    Model("any server answers queries", ChainReplication<3, 2>(queries: .anyServer)).faults(.none)
      .expects(.violates("linearizable"))
    Model("any server answers queries, as in CRAQ", ChainReplication<3, 2>(queries: .apportioned)).faults([.crash: 2])

    Scenario("in CRAQ the head answers a query while it is ahead", ChainReplication<3, 2>(queries: .apportioned)) {
      "Update(c0, s0)"
      "Query(c1, s0)"
    }
    Scenario("the middle becomes the tail, and answers", ChainReplication<3, 2>()) {
      "Update(c0, s0)"
      "Forward(s0, s1)"
      "Fail(s2)"
      "TakeOut(s2)"
      "Reply(c0, s1)"
      "Query(c0, s1)"
    }
  }
}
