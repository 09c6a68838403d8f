import DistCheck

/// A shared register implemented by message passing. It works as long as a majority of the processors are up.
///
/// The single-writer algorithm is due to Attiya, Bar-Noy and Dolev (1995). In the multi-writer version of Lynch and
/// Shvartsman (1997), writes also begin with a query. We follow the description of both algorithms in Kleppmann's
/// lecture notes "Distributed Systems", section 6.2.
///
/// Every processor holds a copy of the register. Reads and writes have two phases, each of which waits for replies from
/// a majority:
/// 1. Query: ask the processors for their copies, and pick the newest.
/// 2. Record: ask the processors to store a copy, unless their own is newer. A write records the new value, and a read
///    records the value that it is about to return.
///
/// Because any two majorities intersect, a query cannot miss a copy whose record phase finished before the query began.
/// If a read skipped the record phase, a later read could return an older value, and the register would appear to go
/// back in time.
///
/// Assumptions: messages can be delayed and reordered, and crashed processors do not recover. A query and its reply are
/// modelled as a single step, since a slow reply is indistinguishable from a slow processor. Record requests are
/// explicit messages, because they may arrive long after their operation has completed. Each writer writes once, and
/// the number of reads is unbounded.
struct ABD<let processors: Int>: Specification {
  /// The number of writers. They are the lowest-numbered processors.
  var writers = 1
  /// The number of readers. They are the highest-numbered processors.
  var readers = 1
  /// How many processors have to answer, including the one that asks.
  var quorumSize = processors / 2 + 1
  /// Whether a read has a record phase.
  var writesBack = true
  var maxCrashes = (processors - 1) / 2

  typealias Processor = ID<Participants, processors>

  /// A value and its timestamp. Each processor writes its own ID, and the initial value is nil.
  struct Copy: Equatable {
    var timestamp: Bounded<0, processors> = 0
    var value: Processor? = nil

    /// If two writes have the same timestamp, the writer's number breaks the tie.
    func isNewer(than other: Copy) -> Bool {
      timestamp > other.timestamp || timestamp == other.timestamp && value.ordinal > other.value.ordinal
    }
  }

  enum Phase: Enumeration { case idle, query, record }

  struct State: Variables {
    var copy = Processor.Map<Copy>(Copy())

    var phase = Processor.Map<Phase>(.idle)
    var writing = Processor.Set()
    /// The newest copy that each processor's query has found. In the record phase, this is the copy being recorded.
    var newest = Processor.Map<Copy>(Copy())
    /// The processors that have answered in the current phase.
    var answered = Processor.Map<Processor.Set>([])

    var network = Network<12, Packet<Processor, Copy>>(.unordered)
    var hasWritten = Processor.Set()
    var crashed = Processor.Set()
    var history = Processor.History(Register<Processor?>(nil))

    func isIdle(_ p: Processor) -> Bool { phase[p] == .idle && !crashed.contains(p) }

    mutating func begin(_ p: Processor) {
      phase[p] = .query
      newest[p] = copy[p]
      answered[p] = [p]
    }

    mutating func keep(_ p: Processor, _ new: Copy) {
      if new.isNewer(than: copy[p]) { copy[p] = new }
    }
  }

  func hasQuorum(_ s: State, _ p: Processor) -> Bool { s.answered[p].count >= quorumSize }

  var actions: Actions<State> {
    Action("Read", for: Processor.self) { s, p in
      p.index >= processors - readers && s.isIdle(p)
    } then: { s, p in
      s.history.invoke(.read, by: p)
      s.begin(p)
    }
    Action("Write", for: Processor.self) { s, p in
      p.index < writers && s.isIdle(p) && !s.hasWritten.contains(p)
    } then: { s, p in
      s.history.invoke(.write(p), by: p)
      s.hasWritten.insert(p)
      s.writing.insert(p)
      s.begin(p)
    }
    /// Processor p asks processor q for its copy.
    Action("Query", for: Processor.self, Processor.self, fairness: .weak.each) { s, p, q in
      s.phase[p] == .query && !hasQuorum(s, p) && !s.answered[p].contains(q) && s.crashed.isDisjoint(with: [p, q])
    } then: { s, p, q in
      s.answered[p].insert(q)
      if s.copy[q].isNewer(than: s.newest[p]) { s.newest[p] = s.copy[q] }
    }
    Action("Record", for: Processor.self, fairness: .weak.each) { s, p in
      s.phase[p] == .query && hasQuorum(s, p) && !s.crashed.contains(p)
    } then: { s, p in
      s.phase[p] = .record
      if s.writing.contains(p) {
        s.newest[p] = Copy(timestamp: s.newest[p].timestamp + 1, value: p)
      } else if !writesBack {
        return
      }
      s.keep(p, s.newest[p])
      s.answered[p] = [p]
      // A message that is still in flight from an earlier read need not be sent again.
      for q in Processor.all where q != p && !s.network.contains(Packet(from: p, to: q, s.newest[p])) {
        s.network.send(s.newest[p], from: p, to: q)
      }
    }
    Action("Receive", receiving: \.network, fairness: .weak.each) { s, record in
      !s.crashed.contains(record.to)
    } then: { s, record in
      s.keep(record.to, record.body)
      if s.phase[record.from] == .record && s.newest[record.from] == record.body {
        s.answered[record.from].insert(record.to)
      }
    }
    Action("Return", for: Processor.self, fairness: .weak.each) { s, p in
      s.phase[p] == .record && hasQuorum(s, p) && !s.crashed.contains(p)
    } then: { s, p in
      s.history.respond(s.writing.contains(p) ? .ok : .value(s.newest[p].value), to: p)
      s.phase[p] = .idle
      s.writing.remove(p)
      s.newest[p] = Copy()
      s.answered[p] = []
    }
    if maxCrashes > 0 {
      Action("Crash", for: Processor.self, fault: .crash) { s, p in
        s.crashed.count < maxCrashes && !s.crashed.contains(p)
      } then: { s, p in
        s.crashed.insert(p)
      }
    }
  }

  var properties: Properties<State> {
    Always("linearizable") { s in s.history.isLinearizable }
    LeadsTo("every operation returns", for: Processor.self) { s, p in
      s.phase[p] != .idle
    } then: { s, p in
      s.phase[p] == .idle || s.crashed.contains(p)
    }
    // This invariant is the reason to wait for a majority. Counting answers to earlier operations would
    // break it.
    if writesBack {
      Always("who has answered has the copy") { s in
        Processor.all.allSatisfy { p in
          s.phase[p] != .record || s.answered[p].allSatisfy { q in !s.newest[p].isNewer(than: s.copy[q]) }
        }
      }
    }
    Step("a copy only gets newer") { before, after in
      Processor.all.allSatisfy { p in before.copy[p] == after.copy[p] || after.copy[p].isNewer(than: before.copy[p]) }
    }
    Sometimes("a read records what is still being written") { s in
      Processor.all.contains { p in
        s.phase[p] == .record && !s.writing.contains(p) && s.writing.contains { w in s.newest[p].value == w }
      }
    }
    AlwaysEventually("messages end with the operations") { s in
      s.crashed.complement.contains { p in s.phase[p] != .idle } || s.network.allSatisfy { s.crashed.contains($0.to) }
    }
  }

  func mayStop(_ s: State) -> Bool { !s.crashed.isEmpty }

  static var models: Models {
    Model("a writer and a reader", ABD<3>())
      .expects(.holds, distinctStates: 2_876, generatedStates: 9_698, depth: 24)
    Model("reads without write-back", ABD<3>(writesBack: false)).expects(.violates("linearizable"))
    // Each processor asks only itself, so a read misses a finished write.
    Model("no majority needed", ABD<2>(quorumSize: 1)).expects(.violates("linearizable"))
    Model("a majority crashes", ABD<3>(maxCrashes: 2)).expects(.violates("every operation returns"))

    // A crashed processor is indistinguishable from a slow one, so crashes affect only liveness.
    Model("two readers", ABD<3>(readers: 2, maxCrashes: 0))
      .expects(.holds, distinctStates: 55_310, generatedStates: 331_510, depth: 31)
    Model("two writers", ABD<3>(writers: 2, maxCrashes: 0))
      .expects(.holds, distinctStates: 89_883, generatedStates: 473_433, depth: 34)
    Model("two writers, one crash", ABD<3>(writers: 2)).nightly()
    Model("five processors, two crashes", ABD<5>(maxCrashes: 2)).nightly()
    Model("two processors", ABD<2>(writers: 2, readers: 2))
      .expects(.holds, distinctStates: 950, generatedStates: 1_933, depth: 24)

    Scenario("a read finishes the write of a crashed processor", ABD<3>()) {
      "Write(p0)"
      "Query(p0, p1)"
      "Record(p0)"
      "Receive(p0→p1*)"
      "Crash(p0)"
      "Read(p2)"
      "Query(p2, p1)"
      "Record(p2)"
      Check("only the reader and p1 are left") { s in s.crashed == [0] && s.copy[2].value == 0 }
      "Receive(p2→p1*)"
      "Return(p2)"
    }
  }
}
