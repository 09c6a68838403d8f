import DistCheck

/// A resource allocator that grants free resources to the clients that have asked for them, in no particular order.
///
/// Merz, "TLA+ Case Study: A Resource Allocator", 2004. The actions and names follow his module `SimpleAllocator`.
/// ``SchedulingAllocator`` refines this specification.
///
/// Assumptions: the clients and the allocator access shared variables atomically. A request can be granted in
/// instalments. The state space is finite without any extra bounds.
struct SimpleAllocator<let clients: Int, let resources: Int>: Specification {
  typealias Client = ID<Clients, clients>
  enum Resources {}
  typealias Resource = ID<Resources, resources>

  /// Whether a client must return its resources even if its request is only partly satisfied. The module's
  /// `SimpleAllocator` requires this, but `SimpleAllocator2` does not.
  var returnsUnsatisfied = true
  /// Whether the allocator checks that a resource is free before it grants it.
  var looksForFree = true

  struct State: Variables {
    /// The resources that each client has requested but not yet received.
    var unsat = Client.Map<Resource.Set>([])
    /// The resources that each client holds.
    var alloc = Client.Map<Resource.Set>([])

    var available: Resource.Set { Resource.Set { r in !alloc.contains { $0.contains(r) } } }
  }

  /// Whether a client is obliged to return all that it holds.
  func mustReturn(_ s: State, _ c: Client) -> Bool {
    !s.alloc[c].isEmpty && (s.unsat[c].isEmpty || returnsUnsatisfied)
  }

  var actions: Actions<State> {
    Action("Request", for: Client.self, Resource.Set.self) { s, c, wanted in
      s.unsat[c].isEmpty && s.alloc[c].isEmpty && !wanted.isEmpty
    } then: { s, c, wanted in
      s.unsat[c] = wanted
    }
    // Strong fairness: a client that can be served infinitely often is eventually served.
    Action("Allocate", for: Client.self, Resource.Set.self, fairness: .strong.each(0)) { s, c, given in
      !given.isEmpty && given.isSubset(of: s.unsat[c]) && (given.isSubset(of: s.available) || !looksForFree)
    } then: { s, c, given in
      s.alloc[c].formUnion(given)
      s.unsat[c].subtract(given)
    }
    // The TLA+ module's Return is split in two: the return that a client must make, and optional early returns.
    Action("Return", for: Client.self, fairness: .weak.each) { s, c in
      mustReturn(s, c)
    } then: { s, c in
      s.alloc[c] = []
    }
    Action("ReturnEarly", for: Client.self, Resource.Set.self) { s, c, returned in
      !returned.isEmpty && returned.isSubset(of: s.alloc[c]) && !(mustReturn(s, c) && returned == s.alloc[c])
    } then: { s, c, returned in
      s.alloc[c].subtract(returned)
    }
  }

  /// The guarantees for clients, for any state that `view` can map to this one. ``SchedulingAllocator`` reuses them.
  @inline(__always) @PropertiesBuilder<S>
  func guarantees<S: BitwiseCopyable>(of view: @escaping (S) -> State) -> Properties<S> {
    Always("resource mutex") { s in
      Resource.all.allSatisfy { r in view(s).alloc.count { $0.contains(r) } <= 1 }
    }
    Step("a client gets what it has asked for, and keeps what it has") { s, t in
      let before = view(s)
      let after = view(t)
      return Client.all.allSatisfy { c in
        let given = before.unsat[c].subtracting(after.unsat[c])
        return given.isEmpty
          ? after.alloc[c].isSubset(of: before.alloc[c]) : after.alloc[c] == before.alloc[c].union(given)
      }
    }
    Sometimes("a request is met in part") { s in
      Client.all.contains { c in !view(s).alloc[c].isEmpty && !view(s).unsat[c].isEmpty }
    }
    for c in Client.all {
      LeadsTo("client \(c.index) will return") { s in
        view(s).unsat[c].isEmpty
      } then: { s in
        view(s).alloc[c].isEmpty
      }
      for r in Resource.all {
        LeadsTo("client \(c.index) will obtain resource \(r.index)") { s in
          view(s).unsat[c].contains(r)
        } then: { s in
          view(s).alloc[c].contains(r)
        }
      }
      AlwaysEventually("client \(c.index) is satisfied again and again") { s in view(s).unsat[c].isEmpty }
    }
  }

  var properties: Properties<State> {
    guarantees { s in s }
    Step("a client asks only while it holds nothing") { before, after in
      Client.all.allSatisfy { c in after.unsat[c].isSubset(of: before.unsat[c]) || before.alloc[c].isEmpty }
    }
  }

  static var models: Models {
    Model("three clients, two resources", SimpleAllocator<3, 2>())
      .expects(.holds, distinctStates: 400, generatedStates: 1_633, depth: 6)
    // A resource keeps becoming free, but another client gets it each time.
    Model("weakly fair allocator", SimpleAllocator<3, 2>()).fairness(.weak.each(0), of: "Allocate")
      .expects(.violates("client 0 will obtain resource 0"))
    // Each client holds one of the two resources that both want.
    Model("keeping half", SimpleAllocator<2, 2>(returnsUnsatisfied: false))
      .expects(.violates("client 0 will obtain resource 0"))
    Model("nothing returned", SimpleAllocator<2, 2>()).fairness(.none, of: "Return")
      .expects(.violates("client 0 will return"))
    Model("one resource for two", SimpleAllocator<2, 1>(looksForFree: false)).expects(.violates("resource mutex"))
    Scenario("a client returns a part", SimpleAllocator<2, 2>()) {
      "Request(c0, *)"
      "Allocate(c0, *)"
      Check("it holds both") { s in s.alloc[0] == .all }
      "ReturnEarly(c0, *)"
      Check("it holds one") { s in s.alloc[0].count == 1 }
    }
  }
}
