import DistCheck

/// Apache BookKeeper: recovery closes a ledger without an entry that its writer acknowledges.
/// Report: https://github.com/apache/bookkeeper/issues/2614
///
/// A writer sends an entry to three storage nodes, the bookies, and acknowledges it once two have it. To take over the
/// ledger, another client fences two bookies, so that they refuse the writer. It then reads the entry, and closes the
/// ledger as empty if two bookies lack it. But one of these two can be the unfenced bookie, which accepts the entry
/// later. The reporter found this with a TLA+ specification.
///
/// Our own partial fix waits until all bookies are fenced. One lost request then stops the recovery.
/// The fix, which was shipped, also fences on each recovery read. https://github.com/apache/bookkeeper/pull/2616
///
/// The model has one entry, and loses only fencing messages. It omits retries, the metadata in ZooKeeper, and the
/// recovery steps that follow if the entry is found.
struct UnfencedRead: Specification {
  enum Bookies {}
  typealias Bookie = ID<Bookies, 3>
  enum Policy { case fenceTwo, fenceAll, readsFence }
  var policy = Policy.readsFence

  struct Writer: Variables { var copies = 0 }
  struct Disk: Variables { var hasEntry = false, isFenced = false }
  struct State: Variables {
    var writer = Single.Processes<Writer>()
    var recovery = Single.Processes<NoLocals>()
    var bookie = Bookie.Processes<Disk>()
    var add = Method<Bookie, 3, Void, Bool>()
    var fence = Method<Bookie, 3, Void, Void>(.unordered.losing)
    var read = Method<Bookie, 3, Void, Bool>()
    var isClosedEmpty = false
    var isAcknowledged: Bool { writer.process.copies == 2 }
  }

  var actions: Actions<State> {
    Role(\.writer) {
      CallAll("append", to: \.add, until: .condition { me in me.copies == 2 }, reply: { s, me, _, isStored in
        if isStored { me.copies += 1 } else { me.exit() }
      })
    }
    Role(\.recovery, fairness: .weak) {
      CallAll("take over", to: \.fence, until: policy == .fenceAll ? .all : .count(2))
      CallAll("find entry", to: \.read, until: .count(2), reply: { s, me, _, hasEntry in if hasEntry { me.exit() } })
      Line("close as empty") { s, me in s.isClosedEmpty = true }
    }
    Role(\.bookie, fairness: .weak) {
      Handle("add", \.add) { s, me, _ in
        if !me.isFenced { me.hasEntry = true }
        return me.hasEntry
      }
      Handle("fence", \.fence) { s, me, _ in me.isFenced = true }
      Handle("read", \.read) { s, me, _ in
        if policy == .readsFence { me.isFenced = true }
        return me.hasEntry
      }
    }
  }

  var properties: Properties<State> {
    Always("no entry is lost") { s in !(s.isAcknowledged && s.isClosedEmpty) }
    Eventually("recovery ends") { s in s.recovery.process.isDone }
    Sometimes("the entry is acknowledged") { s in s.isAcknowledged }
    Sometimes("the ledger is empty") { s in s.isClosedEmpty }
  }

  func mayStop(_ s: State) -> Bool { s.writer.process.isDone }
  var interchangeable: Interchangeable { Bookie.self }

  static var models: Models {
    Model("bug", UnfencedRead(policy: .fenceTwo)).faults([.loss: 1]).symmetric().expects(.violates("no entry is lost"))
    Model("half a fix", UnfencedRead(policy: .fenceAll)).faults([.loss: 1]).symmetric().expects(.violates("recovery ends"))
    Model("fix", UnfencedRead()).faults([.loss: 1]).symmetric()
    Scenario("a fence is lost", UnfencedRead(policy: .fenceTwo)) {
      "append"; "take over"; "fence(b0)"; "take over: reply(b0)"
      "add(b1)"; "append: reply(b1, true)"; "fence(b1)"; "take over: reply(b1)"; "fence: loss"
      "find entry"; "read(b0)"; "find entry: reply(b0, false)"; "read(b2)"; "find entry: reply(b2, false)"
      "close as empty"; "add(b2)"; "append: reply(b2, true)"
    }.refutes("no entry is lost")
  }
}
