import DistCheck

/// The ABD register (Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", 1995).
///
/// The single writer numbers its writes, so a label also represents the value. A read queries a majority and writes
/// back the greatest label; otherwise a later read could return an older value. Any minority of replicas can crash.
struct ABD<let readers: Int>: Specification {
  typealias Replica = ID<Replicas, 3>
  typealias Reader = ID<Readers, readers>
  var writes = 1, reads = 2, writesBack = true

  struct Copy: Variables { var label = 0 }
  /// `floor` is the greatest label of any operation that had finished when the read began.
  struct Read: Variables { var labels = Replica.Answers<Int>(), label = 0, floor = 0 }
  struct State: Variables {
    var writer = Single.Processes<Copy>(), reader = Reader.Processes<Read>(), replica = Replica.Processes<Copy>()
    var get = Method<Replica, 6, Void, Int>(), set = Method<Replica, 10, Int, Void>()
    /// The greatest label of any finished operation. Only the check of atomicity reads it.
    var returned = 0
  }

  var actions: Actions<State> {
    Role(\.writer) {
      While({ me in me.label < writes }) {
        Line("write") { s, me in me.label += 1 }
        CallAll("store", to: \.set, until: .majority) { s, me in me.label }
        Line("written") { s, me in s.returned = max(s.returned, me.label) }
      }
    }
    Role(\.reader) {
      for _ in 0..<reads {
        Line("read") { s, me in me.floor = s.returned }
        CallAll("query", to: \.get, until: .majority, into: \.labels)
        Line("choose") { s, me in me.label = me.labels.max()! }
        if writesBack { CallAll("write back", to: \.set, until: .majority) { s, me in me.label } }
        Assert("atomic") { s, me in me.label >= me.floor }
        Line("return") { s, me in s.returned = max(s.returned, me.label) }
      }
    }
    Role(\.replica, crashes: .anywhere) {
      Handle("get", \.get) { s, me, _ in me.label }
      Handle("set", \.set) { s, me, label in me.label = max(me.label, label) }
    }
  }

  var interchangeable: Interchangeable {
    Replica.self
    Reader.self
  }

  static var models: Models {
    Model("two reads", ABD<1>()).faults([.crash: 0]).symmetric()
    Model("one crash", ABD<1>(reads: 1)).faults([.crash: 1]).symmetric()
    Model("no write-back", ABD<1>(writesBack: false)).faults([.crash: 0]).symmetric().expects(.violates("atomic"))
  }
}
