import DistCheck

enum HiddenEffect: CaseIterable {
  /// A late request increases a counter without changing its order relative to the other counters.
  case lateCounter
  /// Like `lateCounter`, but the caller is still waiting for the reply, and times out later.
  case awaitedCounter
  /// Only a crash before the reply keeps a handler's effect within the state constraint.
  case crashInQuorum
  /// Two branches end in states that differ only in a late request. Only the longer branch sends a stale request.
  case differentRequest
  /// Two branches end in states that differ only in the fault count. Only the longer branch leaves a fault to spend.
  case savedFault
}

/// Programs that violate a property only after a step or a branch that appears to make no difference. See
/// `CallSpecification` for the purpose of `Opaque`.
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
    var isOnDetour = false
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
      if effect == .differentRequest {
        Either {
          CallAll("post", to: \.put, until: .count(0)) { s, _ in Request(version: s.version) }
        } or: {
          detour
          CallAll("post stale", to: \.put, until: .count(0)) { _, _ in Request() }
        }
        Line("judge") { s, _ in s.isBad = s.isStale }
      }
      if effect == .savedFault {
        // `CoverIndex` ignores a state with no late request and no fault left, so keep a harmless request in flight.
        CallAll("post", to: \.put, until: .count(0)) { s, _ in Request(version: s.version) }
        Either {
          Line("shortcut", fault: .loss) { _, _ in }
        } or: {
          detour
        }
        Line("fail", fault: .loss) { s, _ in s.isBad = true }
      }
    }

    Role(\.other, daemon: true) {
      Await("started") { [isOn = effect == .lateCounter || effect == .awaitedCounter] s, _ in
        s.version > Counter() && isOn
      }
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

  /// Two steps that delay a branch until a later level of the search. They write the shared state to prevent merging.
  @ProgramBuilder<State, Single, Client>
  private var detour: Statement<State, Single, Client> {
    Line("leave") { s, _ in s.isOnDetour = true }
    Line("return") { s, _ in s.isOnDetour = false }
  }

  func constraint(_ s: State) -> Bool { !s.replica[1].isDirty }

  var properties: Properties<State> { Always("good") { s in !s.isBad } }

  static var models: Models { Model("late counter", Self()) }
}
