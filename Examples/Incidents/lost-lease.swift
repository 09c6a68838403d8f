import DistCheck

/// etcd: Lock succeeds for a client whose lease has expired.
/// Report: https://github.com/etcd-io/etcd/issues/11456
///
/// A client creates a key attached to its lease, and acquires the lock once all older keys are gone. It then reads a
/// value from a store, increments it and writes it back. However, the client does not watch its own key while waiting,
/// so Lock succeeds even if the lease has expired. The next client also acquires the lock, and an update is lost.
///
/// A partial fix, which was shipped, checks the key after the wait. But the lease can expire right after that check, as
/// the report warns. The full fix is our own, since no patch to the lock can close that gap. Each request carries the
/// key's revision as a fencing token, and the store refuses a token that is older than one it has seen.
struct LostLease<let clients: Int>: Specification {
  typealias Client = ID<Clients, clients>
  enum Policy { case trustWait, checkKey, fence }
  var policy = Policy.fence

  enum Lock { case locked, expired }
  enum Request { case get(token: Counter), put(Int, token: Counter) }
  struct Locals: Variables { var token = Counter(), isLocked = false, value: Int? }
  struct State: Variables {
    var client = Client.Processes<Locals>()
    var etcd = Service<Client, 4, Void, Lock>(.fifo)
    var store = Service<Client, 4, Request, Int?>(.fifo)
    var revision = Counter(), keys = Client.Map<Counter?>(nil)
    var value = 0, newestToken = Counter()
    @Ghost var updates = 0
    @Ghost var hadNoLease = Client.Set()
  }

  var actions: Actions<State> {
    Role(\.client) {
      Line("create key") { s, me in
        s.revision.makeLargest()
        me.token = s.revision
        s.keys[me.id] = s.revision
      }
      Call("lock", to: \.etcd) { s, me in } reply: { s, me, reply in me.isLocked = reply == .locked }
      If({ me in me.isLocked }) {
        Call("read", to: \.store) { s, me in .get(token: me.token) } reply: { s, me, value in me.value = value }
        If({ me in me.value != nil }) { Call("write", to: \.store) { s, me in .put(me.value! + 1, token: me.token) } }
        Line("unlock") { s, me in s.keys[me.id] = nil }
      }
    }
    Action("lease expires", for: Client.self) { s, c in s.keys[c] != nil } then: { s, c in s.keys[c] = nil }.by("etcd")
    Serve("no older key", \.etcd) { s, c, _ in
      s.keys.allSatisfy { key in key == nil || key! >= s.client[c].token }
    } then: { s, c, _ in
      if s.keys[c] == nil { s.hadNoLease.insert(c) }
      return s.keys[c] != nil || policy == .trustWait ? .locked : .expired
    }
    Serve("access", \.store) { s, _, request in
      let token = switch request { case .get(let token), .put(_, let token): token }
      if policy == .fence && token < s.newestToken { return nil }
      s.newestToken = token
      if case .put(let value, _) = request { s.value = value; s.updates += 1 }
      return s.value
    }
  }

  var properties: Properties<State> {
    Always("no lock without a lease") { s in s.hadNoLease.allSatisfy { c in !s.client[c].isAt("read") } }
    Always("no update is lost") { s in s.value == s.updates }
    Sometimes("all update") { s in s.value == clients }
  }

  static var models: Models {
    Model("bug", LostLease<2>(policy: .trustWait)).expects(.violates("no lock without a lease"))
    Model("half a fix", LostLease<2>(policy: .checkKey)).expects(.violates("no update is lost"))
    Model("fix", LostLease<2>())
    Scenario("a waiter's lease expires", LostLease<3>(policy: .trustWait)) {
      "create key(c0)"; "lock(c0)"; "no older key(c0)"; "lock: reply(c0, locked)"
      "create key(c1)"; "lock(c1)"; "lease expires(c1)"
      "read(c0)"; "access"; "read: reply"; "write(c0)"; "access"; "write: reply"; "unlock(c0)"
      "no older key(c1)"; "lock: reply(c1, locked)"
      "create key(c2)"; "lock(c2)"; "no older key(c2)"; "lock: reply(c2, locked)"
      "read(c1)"; "access"; "read: reply"; "read(c2)"; "access"; "read: reply"
      "write(c1)"; "access"; "write(c2)"; "access"
    }.refutes("no update is lost")
  }
}
