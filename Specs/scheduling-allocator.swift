// distcheck: with simple-allocator.swift
import DistCheck

/// A resource allocator that schedules clients before serving them. Unlike ``SimpleAllocator``, it serves every client
/// under weak fairness alone, even if clients hold on to their resources until their requests are fully satisfied.
///
/// Merz, "TLA+ Case Study: A Resource Allocator", 2004. The actions and names follow his module `SchedulingAllocator`.
///
/// Assumptions: the clients and the allocator access shared variables atomically. A request can be granted in
/// instalments, and out of turn if no client earlier in the schedule needs the same resources. The state space is
/// finite without extra bounds, but the model supports at most four clients.
struct SchedulingAllocator<let clients: Int, let resources: Int>: Specification {
  typealias Client = ID<Clients, clients>
  typealias Simple = SimpleAllocator<clients, resources>
  typealias Resource = Simple.Resource
  /// A permutation of up to four clients.
  typealias Order = Bounded<0, 23>

  /// Whether resources are reserved for clients that are earlier in the schedule.
  var keepsToSchedule = true

  struct State: Variables {
    /// The resources that each client has requested but not yet received.
    var unsat = Client.Map<Resource.Set>([])
    /// The resources that each client holds.
    var alloc = Client.Map<Resource.Set>([])
    /// The order in which clients are served.
    var sched = Queue<clients, Client>()

    var simple: Simple.State { Simple.State(unsat: unsat, alloc: alloc) }

    var scheduled: Client.Set { Client.Set { c in sched.contains(c) } }

    /// The clients that have asked for something and are not scheduled yet.
    var toSchedule: Client.Set { unsat.keys { !$0.isEmpty }.subtracting(scheduled) }

    func place(of c: Client) -> Int { (0..<sched.count).first { sched[$0] == c } ?? sched.count }

    /// The resources that the clients before this place in the schedule are still waiting for.
    func wanted(before place: Int) -> Resource.Set {
      sched.prefix(place).reduce([]) { all, c in all.union(unsat[c]) }
    }

    /// The resources that will be available at this place in the schedule, once earlier clients have received and
    /// returned theirs.
    func prevResources(_ place: Int) -> Resource.Set {
      let before = sched.prefix(place).reduce(simple.available) { all, c in all.union(unsat[c]).union(alloc[c]) }
      return scheduled.complement.reduce(before) { all, c in all.union(alloc[c]) }
    }

    mutating func drop(_ c: Client) {
      let before = sched
      sched.removeAll()
      for other in before where other != c { sched.enqueue(other) }
    }

    /// Appends some clients to the schedule, in the permutation that `order` encodes.
    mutating func append(_ some: Client.Set, in order: Order) {
      var rest = some
      var number = order.value
      while !rest.isEmpty {
        let chosen = rest.dropFirst(number % rest.count).first { _ in true }!
        number /= rest.count
        rest.remove(chosen)
        sched.enqueue(chosen)
      }
    }
  }

  var assumptions: Assumptions {
    Assume("there is a number for each order") { clients <= 4 }
  }

  var actions: Actions<State> {
    Action("Request", for: Client.self, Resource.Set.self) { s, c, wanted in
      s.unsat[c].isEmpty && s.alloc[c].isEmpty && !wanted.isEmpty
    } then: { s, c, wanted in
      s.unsat[c] = wanted
    }
    Action("Allocate", for: Client.self, Resource.Set.self, fairness: .weak.each(0)) { s, c, given in
      !given.isEmpty && given.isSubset(of: s.simple.available.intersection(s.unsat[c])) && s.scheduled.contains(c)
        && (given.isDisjoint(with: s.wanted(before: s.place(of: c))) || !keepsToSchedule)
    } then: { s, c, given in
      if given == s.unsat[c] { s.drop(c) }
      s.alloc[c].formUnion(given)
      s.unsat[c].subtract(given)
    }
    // The TLA+ module's Return is split in two: the return that a client must make, and optional early returns.
    Action("Return", for: Client.self, fairness: .weak.each) { s, c in
      s.unsat[c].isEmpty && !s.alloc[c].isEmpty
    } then: { s, c in
      s.alloc[c] = []
    }
    Action("ReturnEarly", for: Client.self, Resource.Set.self) { s, c, returned in
      !returned.isEmpty && returned.isSubset(of: s.alloc[c]) && !(s.unsat[c].isEmpty && returned == s.alloc[c])
    } then: { s, c, returned in
      s.alloc[c].subtract(returned)
    }
    // The allocator appends whoever is waiting to the schedule, in some order.
    Action("Schedule", for: Order.self, fairness: .weak) { s, order in
      !s.toSchedule.isEmpty && order < (1...s.toSchedule.count).reduce(1, *)
    } then: { s, order in
      s.append(s.toSchedule, in: order)
    }
  }

  var properties: Properties<State> {
    Simple().guarantees { s in s.simple }
    Always("the scheduled wait for something") { s in s.sched.allSatisfy { c in !s.unsat[c].isEmpty } }
    Always("nobody holds what somebody earlier wants") { s in
      s.sched.allSatisfy { c in s.alloc[c].isDisjoint(with: s.wanted(before: s.place(of: c))) }
    }
    Always("everybody can be served in turn") { s in
      s.sched.allSatisfy { c in s.unsat[c].isSubset(of: s.prevResources(s.place(of: c))) }
    }
    // Merz proves this refinement. `Refines` leaves out fairness, so the guarantees above are still checked.
    Refines("it implements the simple allocator", Simple()) { s in s.simple }
  }

  static var models: Models {
    Model("three clients, two resources", SchedulingAllocator<3, 2>())
      .expects(.holds, distinctStates: 1_690, generatedStates: 5_854, depth: 7)
    Model("out of turn", SchedulingAllocator<2, 2>(keepsToSchedule: false))
      .expects(.violates("nobody holds what somebody earlier wants"))
    // One client is served repeatedly, while the first client in the schedule keeps waiting for another resource.
    Model("fair to nobody in particular", SchedulingAllocator<2, 2>()).fairness(.weak, of: "Allocate")
      .expects(.violates("client 0 will obtain resource 0"))
    Model("nothing allocated", SchedulingAllocator<2, 2>()).fairness(.none, of: "Allocate")
      .expects(.violates("client 0 will obtain resource 0"))
    Model("nothing returned", SchedulingAllocator<2, 2>()).fairness(.none, of: "Return")
      .expects(.violates("client 0 will return"))
    Model("nobody scheduled", SchedulingAllocator<2, 2>()).fairness(.none, of: "Schedule")
      .expects(.violates("client 0 will obtain resource 0"))
    Scenario("a client returns a part", SchedulingAllocator<2, 2>()) {
      "Request(c0, *)"
      "Schedule"
      "Allocate(c0, *)"
      Check("it holds both") { s in s.alloc[0] == .all }
      "ReturnEarly(c0, *)"
      Check("it holds one") { s in s.alloc[0].count == 1 }
    }
  }
}
