import DistCheck

/// etcd 3.5: the index of an entry reaches the disk without the entry.
/// Report: https://github.com/etcd-io/etcd/issues/13766
///
/// One thread applies log entries to an open transaction while holding a lock. Another thread periodically commits that
/// transaction, together with the index of the last applied entry. The bug is that the applier advances the index
/// before taking the lock. A commit in that window persists the index without the data, so the member skips the entry
/// after a crash.
///
/// A partial fix advances the index after the applier has released the lock. A commit and a crash in that gap make the
/// member apply the entry twice. This variant exists only in the model, and was not shipped.
///
/// The fix, which was shipped, advances the index under the lock: https://github.com/etcd-io/etcd/pull/13854
struct AppliedIndex: Specification {
  typealias Index = Bounded<0, 3>
  enum Moment { case beforeLock, afterUnlock, underLock }
  var advances = Moment.underLock
  var entries = 2

  struct Database: Equatable { var index: Index = 0, data = Log<4, Index>() }
  enum Request: Equatable { case load, save(Database) }
  struct Locals: Variables { var memory = Database(), entry: Index = 0, isLocked = true }  // until recovered
  struct State: Variables {
    var etcd = Single.Processes<Locals>()
    var disk = Service<Single, 4, Request, Database>(.fifo)
    var stored = Database()
  }

  var actions: Actions<State> {
    Role(\.etcd, crashes: .restarting) {
      Routine("applier") {
        Call("recover", to: \.disk) { s, me in .load } reply: { s, me, stored in
          me.memory = stored
          me.entry = stored.index
          me.isLocked = false
        }
        While({ me in me.entry < entries }) {
          Line("take entry") { s, me in me.entry += 1 }
          if advances == .beforeLock { Line("advance index") { s, me in me.memory.index = me.entry } }
          Line("lock to apply") { s, me in !me.isLocked } then: { s, me in me.isLocked = true }
          if advances == .underLock { Line("advance index") { s, me in me.memory.index = me.entry } }
          Line("apply entry") { s, me in me.memory.data.append(me.entry) }
          Line("unlock") { s, me in me.isLocked = false }
          if advances == .afterUnlock { Line("advance index") { s, me in me.memory.index = me.entry } }
        }
      }
      Routine("committer", daemon: true) {
        Loop {
          Line("lock to commit") { s, me in !me.isLocked } then: { s, me in me.isLocked = true }
          Call("commit", to: \.disk) { s, me in .save(me.memory) } reply: { s, me, _ in me.isLocked = false }
        }
      }
    }
    Serve("read", \.disk) { s, _, request in request == .load } then: { s, _, _ in s.stored }
    Serve("write", \.disk) { s, _, request in request != .load } then: { s, _, request in
      if case .save(let database) = request { s.stored = database }
      return s.stored
    }
  }

  var properties: Properties<State> {
    Always("no entry is skipped") { s in
      !s.etcd.process.isAt("take entry") || s.etcd.process.memory.data.count >= s.etcd.process.entry
    }
    Always("no entry is applied twice") { s in
      let data = s.etcd.process.memory.data
      return Subset(data).count == data.count
    }
    Sometimes("all entries are stored") { s in s.stored.data.count == entries }
  }

  static var models: Models {
    Model("bug", AppliedIndex(advances: .beforeLock)).faults([.crash: 2]).expects(.violates("no entry is skipped"))
    Model("half a fix", AppliedIndex(advances: .afterUnlock)).faults([.crash: 2])
      .expects(.violates("no entry is applied twice"))
    Model("fix", AppliedIndex()).faults([.crash: 2])
  }
}
