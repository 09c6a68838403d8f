import DistCheck

/// Apache Iceberg: a commit deletes the file that it has just committed.
/// Report: https://github.com/apache/iceberg/issues/11866
///
/// A table is a pointer to a metadata file. A writer writes a new file, and asks the catalog to swap the pointer by
/// compare-and-set. It retries the request after a timeout, and removes its file if the swap was refused. But the
/// catalog may refuse the second request because the first one has succeeded.
///
/// A partial fix checks the table's history before removing the file, even after the final timeout, but a request may
/// still be in flight at that point. The full fix keeps the file whenever the outcome is unknown.
struct TableCommit<let writers: Int>: Specification {
  typealias Writer = ID<Writers, writers>
  enum Policy { case trustRefusal, verifyAlways, verifyRefusalOnly }
  var policy = Policy.verifyRefusalOnly

  struct Locals: Variables { var base: Writer?, isRefused = false }
  struct State: Variables {
    var pointer: Writer?
    var history = Writer.Set(), files = Writer.Set()
    var writer = Writer.Processes<Locals>()
    var catalog = Service<Writer, 4, Writer?, Bool>(.unordered.losing)
  }

  var actions: Actions<State> {
    Role(\.writer, crashes: .anywhere) {
      Line("read") { s, me in me.base = s.pointer }
      Line("write") { s, me in s.files.insert(me.id) }
      Call("commit", to: \.catalog, attempts: 2) { s, me in me.base }
        reply: { s, me, ok in me.isRefused = !ok } timeout: { s, me in me.isRefused = policy == .verifyAlways }
      If({ me in me.isRefused }) {
        if policy != .trustRefusal { If("verify", { s, me in s.history.contains(me.id) }) { Return() } }
        Line("clean up") { s, me in s.files.remove(me.id) }
      }
    }
    Serve("swap", \.catalog) { s, writer, base in
      if s.pointer != base { return false }
      s.pointer = writer
      s.history.insert(writer)
      return true
    }
  }

  var properties: Properties<State> {
    Always("the file exists") { s in s.pointer == nil || s.files.contains(s.pointer!) }
    Sometimes("all commit") { s in s.history == .all }
  }

  static var models: Models {
    Model("bug", TableCommit<2>(policy: .trustRefusal)).expects(.violates("the file exists"))
    Model("half a fix", TableCommit<2>(policy: .verifyAlways)).expects(.violates("the file exists"))
    Model("fix", TableCommit<2>())
  }
}
