import DistCheck

/// The fix of `Examples/Incidents/table-commit.swift`, with more writers and more attempts.
///
/// A writer writes a new file, and asks the catalog to swap the table's pointer by compare-and-set. It removes its file
/// only if the swap was refused and the table's history does not have the file.
///
/// Every request of every writer can be in flight at once, so `capacity` is `writers` times `attempts`.
struct TableCommit<let writers: Int, let capacity: Int>: Specification {
  typealias Writer = ID<Writers, writers>
  var attempts = 2

  struct Locals: Variables { var base: Writer?, isRefused = false }
  struct State: Variables {
    var pointer: Writer?
    var history = Writer.Set(), files = Writer.Set()
    var writer = Writer.Processes<Locals>()
    var catalog = Service<Writer, capacity, Writer?, Bool>(.unordered.losing)
  }

  var actions: Actions<State> {
    Role(\.writer, crashes: .anywhere) {
      Line("read") { s, me in me.base = s.pointer }
      Line("write") { s, me in s.files.insert(me.id) }
      Call("commit", to: \.catalog, attempts: attempts) { s, me in me.base }
        reply: { s, me, ok in me.isRefused = !ok } timeout: { s, me in me.isRefused = false }
      If({ me in me.isRefused }) {
        If("verify", { s, me in s.history.contains(me.id) }) { Return() }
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
    Model("small", TableCommit<2, 4>())
    Model("large", TableCommit<3, 12>(attempts: 4))
  }
}
