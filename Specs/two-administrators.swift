import DistCheck

/// Two administrators edit the same configuration. Each change is safe on its own, but together they can cause
/// an outage.
///
/// The configuration is kept in a store such as etcd, and lists the sites to which a load balancer sends traffic. Each
/// administrator removes one site from the list, repairs it, and adds it back. A site may be removed only if another
/// site remains on the list.
///
/// An administrator who writes back an edited copy can overwrite the other's change, which is a lost update.
/// Compare-and-set detects the conflict. However, simply reapplying the edit to the new list causes write skew, because
/// the precondition was checked against the old list. These are the same transaction anomalies as in `isolation.swift`.
/// The model is not based on any particular system.
///
/// None of this prevents someone from editing the load balancer by hand. A balancer that continually reconciles
/// its routes with the store will revert such an edit, whereas one that only watches the store for changes may
/// keep it forever.
///
/// Assumptions: the store is linearizable, calls are never lost, and nothing crashes. Bounds: one repair per site.
///
///     distcheck fallacies Specs/two-administrators.swift
struct TwoAdministrators<let sites: Int>: Specification {
  var comparesVersions = true
  var checksAgain = true
  /// Whether the balancer compares the store with its routes, and not with what it loaded last.
  var reconciles = true
  var transport = Transport.unordered

  /// A site, and its administrator.
  typealias Site = ID<Servers, sites>

  struct Administrator: Variables {
    var copy = StoreReply<Site.Set>()
  }

  struct State {
    var administrator = Site.Processes<Administrator>()
    var store: Store<Single, 1, Site.Set, 4>
    // The load balancer's state.
    var loaded = Site.Set.all
    var routes = Site.Set.all

    var listed: Site.Set { store[0]! }

    init(_ transport: Transport) {
      store = Store(transport)
      store.put(0, .all)
    }
  }

  var initial: Initial<State> { State(transport) }

  var actions: Actions<State> {
    Role(\.administrator, fairness: .weak) {
      Await("watch") { s, me in s.listed != [me.id] }
      Call("read", to: \.store.api, into: \.copy) { s, me in .get(0) }
      If({ me in me.copy.value == [me.id] }) { Goto("watch") }
      Call("take off", to: \.store.api, into: \.copy) { s, me in
        .put(0, me.copy.value!.subtracting([me.id]), if: comparesVersions ? .version(me.copy.version) : .always)
      }
      // A rejected write returns the current list and its version.
      If({ me in !me.copy.succeeded }) { Goto(checksAgain ? "read" : "take off") }

      Await("shut down") { s, me in !s.routes.contains(me.id) }
      Line("repair") { s, me in }

      Call("put back", to: \.store.api, into: \.copy) { s, me in
        .put(0, me.copy.value!.union([me.id]), if: comparesVersions ? .version(me.copy.version) : .always)
      }
      If({ me in !me.copy.succeeded }) { Goto("put back") }
    }
    Serve("store", \.store, fairness: .weak)

    Action("Load", fairness: .weak) { s in
      s.listed != (reconciles ? s.routes : s.loaded)
    } then: { s in
      s.loaded = s.listed
      s.routes = s.listed
    }
    Action("EditByHand", for: Site.self, fault: .misconfiguration) { s, site in
      s.routes = s.routes.contains(site) ? s.routes.subtracting([site]) : s.routes.union([site])
    }
  }

  var properties: Properties<State> {
    Always("some site gets the traffic") { s in !s.routes.isEmpty }
    Always("no site gets traffic during its repair") { s in s.routes.isDisjoint(with: s.administrator.at("repair")) }
    Eventually("all repairs end") { s in s.administrator.done == .all }
    EventuallyAlways("all sites are back") { s in s.routes == .all }
    Sometimes("all edit at once") { s in s.administrator.at("take off") == .all }
    Sometimes("all sites but one are under repair") { s in s.administrator.count(at: "repair") == sites - 1 }
  }

  static var models: Models {
    Model("compare-and-set", TwoAdministrators<2>()).faults(.none)
    Model("compare-and-set, a third administrator", TwoAdministrators<3>()).faults(.none)
    Model("the last write wins", TwoAdministrators<2>(comparesVersions: false)).faults(.none)
      .refutes("no site gets traffic during its repair")
    Model("a conflict is merged unchecked", TwoAdministrators<2>(checksAgain: false)).faults(.none)
      .refutes("some site gets the traffic")

    Model("an edit by hand does harm", TwoAdministrators<2>()).faults([.misconfiguration: 1])
      .refutes("some site gets the traffic")
    Model("an edit by hand is undone", TwoAdministrators<2>()).faults([.misconfiguration: 2])
      .checking("all repairs end", "all sites are back")
    Model("an edit by hand stays", TwoAdministrators<2>(reconciles: false)).faults([.misconfiguration: 1])
      .mayStopAnywhere().refutes("all sites are back")
  }
}
