import DistCheck

enum Strategy: Enumeration { case fixed, moving, sliding }

/// The three strategies of the Python package `limits`, with a separate quota for each key.
struct Limiter<let keys: Int>: Specification {
  typealias Key = ID<Keys, keys>
  typealias Cost = Bounded<1, 2>

  /// The only strategy to test; nil for all.
  var only: Strategy? = nil

  /// The settings are in the state, so that `reset` passes them to the driver.
  struct Settings: Variables {
    var strategy = Strategy.fixed
    var limit = 3
    var window = 5
    /// The length of a `Tick` in seconds. It avoids the ambiguous case of a hit that is exactly one window old.
    var tick = 2
  }

  struct State: Variables {
    var settings = Settings()
    /// For each unit of cost, the seconds until it stops counting.
    var used = Key.Map<Log<6, Int>>(Log())
    /// The seconds since the current sliding window began. These windows are aligned with the clock.
    var phase = 0
    var remaining = Key.Map<Int>(Settings().limit)

    func lifetime(for key: Key) -> Int {
      switch settings.strategy {
      case .fixed: used[key].last ?? settings.window
      case .moving: settings.window
      case .sliding: 2 * settings.window - phase
      }
    }

    func load(of key: Key) -> Int {
      guard settings.strategy == .sliding else { return used[key].count }
      // The hits of the previous window fade out during the current one.
      return used[key].reduce(0) { $0 + min($1, settings.window) } / settings.window
    }

    mutating func recount() {
      for key in Key.all { remaining[key] = settings.limit - load(of: key) }
    }
  }

  var initial: Initial<State> {
    for strategy in Strategy.allCases where only == nil || only == strategy {
      State(settings: Settings(strategy: strategy))
    }
  }

  var actions: Actions<State> {
    Action("Hit", for: Key.self, Cost.self) { s, key, cost in
      let fits = cost.value <= s.remaining[key]
      // A fixed window also charges for a hit that it refuses.
      if fits || s.settings.strategy == .fixed {
        let lifetime = s.lifetime(for: key)
        for _ in 0..<min(cost.value, s.remaining[key]) { s.used[key].append(lifetime) }
      }
      s.recount()
    }
    Action("Test", for: Key.self, Cost.self) { _, _, _ in }
    Action("Clear", for: Key.self) { s, key in
      s.used[key] = Log()
      s.recount()
    }
    Action("Tick") { s in
      let tick = s.settings.tick
      for key in Key.all {
        let before = s.used[key]
        s.used[key] = Log()
        for seconds in before where seconds > tick { s.used[key].append(seconds - tick) }
      }
      if s.settings.strategy == .sliding { s.phase = (s.phase + tick) % s.settings.window }
      s.recount()
    }
    // The storage frees expired entries in the background, which must not change any quota.
    Action("Sweep") { _ in }
  }

  var properties: Properties<State> {
    Always("the limit is kept") { s in Key.all.allSatisfy { s.load(of: $0) <= s.settings.limit } }
    Sometimes("a quota is used up") { s in s.remaining[0] == 0 }
    for call in ["Hit", "Test"] {
      Returns(call, for: Key.self, Cost.self) { s, _, key, cost in cost.value <= s.remaining[key] }
    }
  }

  static var models: Models {
    Model("all", Limiter<2>())
    for strategy in Strategy.allCases { Model("\(strategy)", Limiter<2>(only: strategy)) }
  }
}
