import DistCheck

enum Awakening: CaseIterable {
  /// The request never has an effect.
  case never
  /// The request has an effect only if its counter is strictly between the counters in the state.
  case betweenCounters
  /// The request can be served only at the end, and has an effect only once.
  case onlyOnce
  /// The request can be served only at the start. Later it blocks its connection.
  case blocksConnection
}

/// A program with a late request that looks harmless for longer than any random walk lasts.
/// `CallSpecification` explains `Opaque`.
struct SleepingRequest<Opaque: Variables>: Specification {
  var awakening: Awakening = .never

  struct State: Variables {
    var client = Single.Processes<NoLocals>()
    var put = Method<Single, 2, Counter?, Void>()
    var low = Counter()
    var high = Counter()
    var clock: Int8 = 0
    var isServed = false
    var isBad = false
    var opaque = Opaque()

    var isAwake: Bool { clock == 70 }
  }

  var initial: Initial<State> { State(put: Method(awakening == .blocksConnection ? .fifo : .unordered)) }

  var actions: Actions<State> {
    Role(\.client) {
      Line("low") { s, _ in s.low.makeLargest() }
      Line("high") { s, _ in s.high.makeLargest() }
      CallAll("post", to: \.put, until: .count(0)) { s, _ in s.high }
      While("sleep", { s, _ in !s.isAwake }) {
        Line("tick") { s, _ in
          s.clock += 1
          s.high.makeLargest()
        }
      }
      if awakening == .onlyOnce { Line("judge") { s, _ in s.isBad = !s.isServed } }
      Call("finish", to: \.put) { _, _ in nil }
    }

    Serve("put", \.put) { [awakening] s, _, version in
      switch awakening {
      case .never, .betweenCounters: true
      case .onlyOnce: s.isAwake
      case .blocksConnection: version == nil || s.clock == 0
      }
    } then: { [awakening] s, _, version in
      guard let version, s.isAwake else { return }
      if awakening == .betweenCounters && s.low < version && version < s.high { s.isBad = true }
      if awakening == .onlyOnce { s.isServed = true }
    }
    if awakening == .never {
      Serve("put later", \.put) { s, _, version in
        version != nil && s.isAwake
      } then: { _, _, _ in
      }
    }
  }

  var properties: Properties<State> { Always("good") { s in !s.isBad } }

  static var models: Models { Model("never", Self()) }
}
