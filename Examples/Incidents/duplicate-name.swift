import DistCheck

/// Docker: two requests to one daemon create two networks of the same name.
/// Report: https://github.com/moby/moby/issues/20648
///
/// The daemon creates a network only if its name is unused, but two concurrent requests can both pass this check.
///
/// Our own partial fix checks again just before it adds the network, but both requests can pass that check too. The
/// full fix locks the name before the check. It follows a proposal, not a shipped patch.
/// https://github.com/moby/moby/pull/20911
struct DuplicateName: Specification {
  enum Names {}
  typealias Client = ID<Clients, 2>
  typealias Name = ID<Names, 2>
  enum Policy { case checkOnce, checkTwice, lockName }
  var policy = Policy.lockName

  struct Command: Variables { var name: Name = 0 }
  struct Daemon: Variables {
    var networks = Name.Map(0), locked = Name.Set()
    @PerRequest var name: Name = 0
    @PerRequest var isFree = false
  }
  struct State: Variables {
    var client = Client.Processes<Command>()
    var daemon = Single.Processes<Daemon>()
    var create = Method<Single, 2, Name, Bool>()
  }

  var actions: Actions<State> {
    Role(\.client) {
      Line("choose", for: Name.self) { s, me, name in me.name = name }
      Call("ask", to: \.create) { s, me in me.name }
    }
    Role(\.daemon) {
      Handle("create", \.create, into: \.name, concurrency: 2) {
        if policy == .lockName {
          Line("lock") { s, me in !me.locked.contains(me.name) } then: { s, me in me.locked.insert(me.name) }
        }
        Line("check") { s, me in me.isFree = me.networks[me.name] == 0 }
        if policy == .checkTwice { Line("check again") { s, me in me.isFree = me.networks[me.name] == 0 } }
        If({ me in me.isFree }) { Line("add") { s, me in me.networks[me.name] += 1 } }
        if policy == .lockName { Line("unlock") { s, me in me.locked.remove(me.name) } }
        Reply(to: \.create) { s, me in me.isFree }
      }
    }
  }

  var properties: Properties<State> {
    Always("names are unique") { s in s.daemon.process.networks.allSatisfy { count in count <= 1 } }
    Sometimes("both names are taken") { s in s.daemon.process.networks.allSatisfy { count in count == 1 } }
  }

  static var models: Models {
    Model("bug", DuplicateName(policy: .checkOnce)).expects(.violates("names are unique"))
    Model("half a fix", DuplicateName(policy: .checkTwice)).expects(.violates("names are unique"))
    Model("fix", DuplicateName())
  }
}
