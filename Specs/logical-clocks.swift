import DistCheck

/// Logical clocks count events instead of seconds. This specification shows what they reveal about causality.
///
/// Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978. Fidge, "Timestamps in
/// Message-Passing Systems That Preserve the Partial Ordering", 1988. Mattern, "Virtual Time and Global States of
/// Distributed Systems", 1989.
///
/// Event a happened before event b, written a → b, if a chain of local steps and messages leads from a to b. Only then
/// can a have influenced b. Lamport clocks guarantee that if a → b, then a has the smaller timestamp. The converse does
/// not hold, because the two events may be concurrent. A vector clock, which has one counter per process, can
/// distinguish the two cases.
///
/// At each event, a process may broadcast a message. Messages can be delayed, reordered or lost. Only the number of
/// events is bounded.
struct LogicalClocks<let processes: Int, let limit: Int>: Specification {
  /// Whether a process advances its clocks when it receives a message with a later timestamp.
  var heedsTimestamps = true

  enum Processes {}
  typealias Process = ID<Processes, processes>
  /// Events are numbered as they occur. The processes do not know these numbers.
  typealias Number = Bounded<1, limit>
  typealias Time = Bounded<0, limit>

  struct Event {
    var process: Process
    /// For a receive event, the corresponding send event.
    var received: Number?
    /// The process's Lamport clock after this event.
    var C: Time = 0
    /// The process's vector clock after this event, which counts the events of each process that it knows of. The
    /// library provides this as `Process.VectorClock`.
    var V = Process.Map<Time>(0)
  }

  struct State: Variables {
    var events = Log<limit, Event>()

    /// The next event of process p. Both clocks count it.
    func next(_ p: Process) -> Event {
      var event = Event(process: p)
      for earlier in events where earlier.process == p { event = earlier }
      event.received = nil
      event.C += 1
      event.V[p] += 1
      return event
    }

    /// Whether event a happened before event b (a → b), as Lamport defines it.
    func happenedBefore(_ a: Int, _ b: Int) -> Bool {
      events.indices.contains { c in
        let isDirect = c < b && (events[c].process == events[b].process || events[b].received == Number(c))
        return isDirect && (a == c || happenedBefore(a, c))
      }
    }

    /// Whether the vector clock of event a is less than that of event b: V(a) < V(b).
    func isLess(_ a: Int, _ b: Int) -> Bool {
      events[a].V != events[b].V && Process.all.allSatisfy { p in events[a].V[p] <= events[b].V[p] }
    }

    func allPairs(_ holds: (Int, Int) -> Bool) -> Bool {
      events.indices.allSatisfy { a in events.indices.allSatisfy { b in holds(a, b) } }
    }
  }

  var actions: Actions<State> {
    Action("Event", for: Process.self) { s, _ in
      !s.events.isFull
    } then: { s, p in
      s.events.append(s.next(p))
    }
    Action("Receive", for: Process.self, Number.self) { s, p, e in
      !s.events.isFull && s.events.contains(index: e.value) && s.events[e.value].process != p
    } then: { s, p, e in
      let message = s.events[e.value]
      var event = s.next(p)
      event.received = e
      if heedsTimestamps {
        event.C = max(event.C, message.C + 1)
        for q in Process.all { event.V[q] = max(event.V[q], message.V[q]) }
      }
      s.events.append(event)
    }
  }

  var properties: Properties<State> {
    Always("if a → b, then C(a) < C(b)") { s in
      s.allPairs { a, b in !s.happenedBefore(a, b) || s.events[a].C < s.events[b].C }
    }
    Always("if C(a) < C(b), then a → b") { s in
      s.allPairs { a, b in !(s.events[a].C < s.events[b].C) || s.happenedBefore(a, b) }
    }
    Always("a → b exactly if V(a) < V(b)") { s in s.allPairs { a, b in s.happenedBefore(a, b) == s.isLess(a, b) } }
    Sometimes("one process influences another") { s in
      !s.allPairs { a, b in s.events[a].process == s.events[b].process || !s.happenedBefore(a, b) }
    }
  }

  func mayStop(_ s: State) -> Bool { s.events.isFull }

  static var models: Models {
    Model("what the clocks tell", LogicalClocks<3, 5>())
      .checking("if a → b, then C(a) < C(b)", "a → b exactly if V(a) < V(b)", "one process influences another")
      .expects(.holds, distinctStates: 11_464, generatedStates: 11_464, depth: 6)
    Model("what Lamport's clock does not tell", LogicalClocks<3, 5>()).expects(.violates("if C(a) < C(b), then a → b"))
    Model("timestamps are ignored", LogicalClocks<3, 5>(heedsTimestamps: false))
      .refutes("if a → b, then C(a) < C(b)")
  }
}
