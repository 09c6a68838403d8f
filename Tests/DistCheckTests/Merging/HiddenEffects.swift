import DistCheck

enum HiddenEffect: CaseIterable {
  /// A late request increases a counter without changing its order relative to the other counters.
  case lateCounter
  /// Like `lateCounter`, but the caller is still waiting for the reply, and times out later.
  case awaitedCounter
  /// Only a crash before the reply keeps a handler's effect within the state constraint.
  case crashInQuorum
}

/// Programs that violate a property only after a server step that appears to have no effect. See `CallSpecification`
/// for the purpose of `Opaque`.
struct HiddenEffects<Opaque: Variables>: Specification {
  typealias Replica = ID<Replicas, 2>

  var effect: HiddenEffect = .lateCounter

  struct Request: Variables { var raises = false, version = Counter() }
  struct Client: Variables { var answers = Replica.Answers<Bool>() }
  struct Server: Variables { var isDirty = false }

  struct State: Variables {
    var client = Single.Processes<Client>()
    var other = Single.Processes<Server>()
    var replica = Replica.Processes<Server>()
    var put = Method<Single, 2, Request, Void>()
    var ask = Method<Replica, 2, Void, Bool>()
    var version = Counter()
    var isStale = false
    var isBad = false
    var opaque = Opaque()
  }

  var actions: Actions<State> {
    Role(\.client, daemon: true) {
      if effect != .crashInQuorum { Line("first") { s, _ in s.version.makeLargest() } }
      if effect == .lateCounter {
        CallAll("post", to: \.put, until: .count(0)) { s, _ in Request(raises: true, version: s.version) }
        Line("judge") { s, _ in s.isBad = s.isStale }
      }
      if effect == .awaitedCounter {
        Call("raise", to: \.put) { s, _ in
          Request(raises: true, version: s.version)
        } timeout: { s, _ in
          s.isBad = s.isStale
        }
      }
      if effect == .crashInQuorum {
        CallAll("ask", to: \.ask, until: .count(1), into: \.answers)
        Line("judge") { s, me in s.isBad = me.answers[0] == false && s.isStale }
      }
    }

    Role(\.other, daemon: true) {
      Await("started") { s, _ in s.version > Counter() }
      Line("second") { s, _ in s.version.makeLargest() }
      Call("check", to: \.put) { s, _ in Request(version: s.version) }
    }

    Role(\.replica, crashes: effect == .crashInQuorum ? .anywhere : .never) {
      Handle("answer", \.ask) { s, me, _ in
        if me.id == 1 {
          s.isStale = true
          me.isDirty = true
        }
        return s.isStale
      }
    }

    Serve("put", \.put) { s, _, request in
      guard request.version < s.version else { return }
      if request.raises { s.version.makeLargest() } else { s.isStale = true }
    }
  }

  func constraint(_ s: State) -> Bool { !s.replica[1].isDirty }

  var properties: Properties<State> { Always("good") { s in !s.isBad } }

  static var models: Models { Model("late counter", Self()) }
}
