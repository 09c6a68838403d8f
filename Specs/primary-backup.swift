import DistCheck

/// Primary-backup replication, with a view server that assigns the two roles. No client data is lost if either the
/// primary or the backup fails.
///
/// The idea is due to Alsberg and Day (1976). The view server and its rules come from lab 2 of MIT's course 6.824. A
/// view consists of a view number, a primary and an optional backup. There are three rules:
/// 1. The primary of a new view must have been the primary or the backup in the previous view.
/// 2. The view cannot change until the primary has copied its data to the backup and then acknowledged the view.
/// 3. The primary replies to a client only with the backup's approval, which requires both to be in the same view.
///
/// Rule 2 comes at a cost: if the primary or the backup fails before the acknowledgement, the view can never change.
///
/// Assumptions: the view server never fails. It cannot distinguish a slow server from a failed one, so it may
/// replace any server at any time. Receiving a request, consulting the backup and replying form one atomic step.
/// Only views are bounded.
struct PrimaryBackup<let servers: Int>: Specification {
  /// Whether the next primary is the current primary or backup (rule 1). Otherwise any server can become the primary.
  var promotesBackup = true
  /// Whether the view server waits for the primary to acknowledge a view before it starts the next one (rule 2).
  var waitsForAcknowledgement = true
  /// Whether the primary needs its backup's agreement to answer a read or a write (rule 3).
  var asksBackup = true
  /// Whether the view server changes views only to replace failed servers with live ones. Liveness requires this.
  var detectsFailures = false

  typealias Server = ID<Servers, servers>

  struct View: Equatable {
    var number: Bounded<1, 4> = 1
    var primary: Server = 0
    var backup: Server? = 1
  }

  struct State: Variables {
    var current = View()
    var isAcknowledged = true
    /// The most recent view that each server has learned of.
    var view = Server.Map(View())
    /// The servers that have all writes that clients know of.
    var upToDate = Server.Set.all
    var failed = Server.Set()

    func isPrimary(_ i: Server) -> Bool { view[i].primary == i && !failed.contains(i) }

    /// Whether the backup of server i, if it has one, is in the same view.
    func backupAgrees(_ i: Server) -> Bool {
      guard let backup = view[i].backup else { return true }
      return view[backup] == view[i] && !failed.contains(backup)
    }
  }

  func answers(_ s: State, _ i: Server) -> Bool { s.isPrimary(i) && (s.backupAgrees(i) || !asksBackup) }

  func hasFailure(_ s: State, _ primary: Server, _ backup: Server?) -> Bool {
    s.failed.contains { i in i == primary || i == backup }
  }

  var actions: Actions<State> {
    Action("Write", for: Server.self) { s, i in
      answers(s, i)
    } then: { s, i in
      // Any server that misses this write becomes out of date.
      s.upToDate.formIntersection(Server.Set { j in j == i || j == s.view[i].backup && s.view[j] == s.view[i] })
    }

    Action("Ping", for: Server.self) { s, i in
      s.view[i] != s.current && !s.failed.contains(i)
    } then: { s, i in
      s.view[i] = s.current
    }
    /// The primary sends its data to the backup. Then it acknowledges the view.
    Action("Acknowledge", for: Server.self) { s, i in
      s.view[i] == s.current && s.isPrimary(i) && s.backupAgrees(i) && !s.isAcknowledged
    } then: { s, i in
      s.isAcknowledged = true
      if let backup = s.current.backup, s.upToDate.contains(i) { s.upToDate.insert(backup) }
    }
    /// The view server replaces one server or both.
    Action("ChangeView", for: Server.self, Server?.self) { s, primary, backup in
      s.current.number < .max && backup != primary
        && (s.isAcknowledged || !waitsForAcknowledgement)
        && (primary == s.current.primary || primary == s.current.backup || !promotesBackup)
        && (!detectsFailures || hasFailure(s, s.current.primary, s.current.backup) && !hasFailure(s, primary, backup))
    } then: { s, primary, backup in
      s.current = View(number: s.current.number + 1, primary: primary, backup: backup)
      s.isAcknowledged = false
    }

    Action("Crash", for: Server.self, fault: .crash) { s, i in
      !s.failed.contains(i)
    } then: { s, i in
      s.failed.insert(i)
    }
  }

  var properties: Properties<State> {
    Always("no split brain") { s in Server.all.count { i in answers(s, i) } <= 1 }
    Always("whoever answers has all writes") { s in
      Server.all.allSatisfy { i in !answers(s, i) || s.upToDate.contains(i) }
    }
    AlwaysPossible("clients are answered") { s in
      s.current.number == .max || Server.all.contains { i in answers(s, i) }
    }
    Lemmas {
      Step("a server that has failed does nothing") { before, after in
        before.failed.allSatisfy { i in after.view[i] == before.view[i] }
      }
      Step("a new view has a higher number") { before, after in
        (before.current == after.current || before.current.number < after.current.number)
          && Server.all.allSatisfy { i in
            before.view[i] == after.view[i] || before.view[i].number < after.view[i].number
          }
      }
      Always("the backup of an acknowledged view has what its primary has") { s in
        !s.isAcknowledged || !s.upToDate.contains(s.current.primary)
          || s.current.backup.map(s.upToDate.contains) != false
      }
      Always("the backup knows an acknowledged view") { s in
        !s.isAcknowledged || s.current.backup.map { s.view[$0] == s.current } != false
      }
    }
    if detectsFailures {
      EventuallyAlways("the service goes on") { s in s.isAcknowledged && answers(s, s.current.primary) }
    } else {
      Sometimes("the spare server takes over from two that are behind") { s in answers(s, 2) && s.upToDate == [2] }
      Sometimes("two servers take themselves for the primary") { s in Server.all.count { i in s.isPrimary(i) } > 1 }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("three servers", PrimaryBackup<3>()).faults(.none).checking(
      "no split brain", "whoever answers has all writes", "clients are answered", "a new view has a higher number",
      "the backup of an acknowledged view has what its primary has", "the backup knows an acknowledged view",
      "the spare server takes over from two that are behind", "two servers take themselves for the primary")
    // The primary fails before it has acknowledged its view.
    Model("a server fails", PrimaryBackup<3>()).faults([.crash: 1]).expects(.violates("clients are answered"))
    Model("a server fails, nothing is lost", PrimaryBackup<3>()).faults([.crash: 1])
      .checking(
        "no split brain", "whoever answers has all writes", "a server that has failed does nothing",
        "a new view has a higher number", "the backup of an acknowledged view has what its primary has")

    Model("any server is promoted", PrimaryBackup<3>(promotesBackup: false)).faults(.none)
      .expects(.violates("no split brain"))
    // The view server runs two views ahead.
    Model("views without acknowledgement", PrimaryBackup<3>(waitsForAcknowledgement: false)).faults(.none)
      .expects(.violates("no split brain"))
    Model("primary without data", PrimaryBackup<3>(waitsForAcknowledgement: false)).faults(.none)
      .refutes("whoever answers has all writes")
    Model("primary that answers alone", PrimaryBackup<3>(asksBackup: false)).faults(.none)
      .expects(.violates("no split brain"))

    Scenario("the backup takes over", PrimaryBackup<3>()) {
      "Crash(s0)"
      "ChangeView(s1, s2)"
      "Ping(s1)"
      "Ping(s2)"
      "Acknowledge(s1)"
      "Write(s1)"
      Check("the new pair has all writes") { s in s.failed == [0] && s.upToDate == [1, 2] && s.current.number == 2 }
    }

    Model("one server stays down", PrimaryBackup<3>(detectsFailures: true)).faults([.crash: 1]).fairness(.weak)
    Model("two servers stay down", PrimaryBackup<3>(detectsFailures: true)).faults([.crash: 2]).fairness(.weak)
      .refutes("the service goes on")
  }
}
