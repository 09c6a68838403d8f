import DistCheck

/// Rate limiters: how many requests each algorithm admits, and which requests it rejects.
///
/// A client may send `limit` requests every `limit` ticks, an average of one per tick. Ideally, no window of that
/// length exceeds the limit, a client that stays within the limit is never rejected, and no request has to wait. Only
/// the sliding window log, which records the time of every request, achieves all three:
///
/// | algorithm              | keeps the limit | refuses only above it | nobody waits |
/// |------------------------|-----------------|-----------------------|--------------|
/// | sliding window log     | yes             | yes                   | yes          |
/// | fixed window           | no              | yes                   | yes          |
/// | sliding window counter | no              | no                    | yes          |
/// | token bucket           | no              | yes                   | yes          |
/// | ... with one token     | yes             | no                    | yes          |
/// | leaky bucket           | yes             | yes                   | no           |
///
/// The leaky bucket is the queue variant from Wikipedia's article "Leaky bucket". The sliding window counter is
/// Cloudflare's algorithm (Desgats, "How we built rate limiting capable of scaling to millions of domains", 2017),
/// which assumes that requests were spread evenly over the previous window.
///
/// Assumptions: there is one client and one limiter. For multiple limiters, see ``SharedRateLimiter``. The state space
/// is finite without any extra bounds.
struct RateLimiter<let limit: Int>: Specification {
  enum Algorithm: Enumeration { case slidingLog, fixedWindow, slidingCounter, tokenBucket, leakyBucket }

  var algorithm = Algorithm.slidingLog
  /// The capacity of a bucket, in tokens or waiting requests.
  var bucket = limit

  typealias Count = Bounded<0, limit>
  /// A recent tick: 1 is the current tick, and 2 is the previous one.
  typealias Tick = Bounded<1, limit>

  struct State: BitwiseCopyable {
    /// The number of requests accepted in each recent tick. The sliding window log bases its decisions on this.
    var accepted = Map<Tick, limit, Count>(0)

    /// For fixed windows: the position in the current window, and the request counts of this window and the previous
    /// one.
    var tick: Tick = 1
    var count: Count = 0
    var previous: Count = 0

    var tokens: Count
    /// The requests in the leaky bucket, and the number released in each recent tick.
    var waiting: Count = 0
    var leaked = Map<Tick, limit, Count>(0)

    func sum(_ requests: Map<Tick, limit, Count>, last ticks: Int = limit) -> Int {
      (1...ticks).reduce(0) { sum, tick in sum + requests[Tick(tick)] }
    }
  }

  var initial: Initial<State> { State(tokens: Count(bucket)) }

  /// Shifts the request counts one tick into the past, dropping the oldest.
  func shifted(_ requests: Map<Tick, limit, Count>) -> Map<Tick, limit, Count> {
    Map { tick in tick == 1 ? 0 : requests[tick.previous] }
  }

  func accepts(_ s: State) -> Bool {
    switch algorithm {
    case .slidingLog: s.sum(s.accepted) < limit
    case .fixedWindow: s.count < limit
    // Count the part of the previous window that the sliding window still covers.
    case .slidingCounter: s.count + s.previous * (limit - s.tick) / limit < limit
    case .tokenBucket: s.tokens > 0
    case .leakyBucket: s.waiting < bucket
    }
  }

  var actions: Actions<State> {
    Action("Request") { s in
      accepts(s)
    } then: { s in
      s.accepted[1] += 1
      switch algorithm {
      case .slidingLog: break
      case .fixedWindow, .slidingCounter: s.count += 1
      case .tokenBucket: s.tokens -= 1
      case .leakyBucket: s.waiting += 1
      }
    }
    Action("Tick") { s in
      s.accepted = shifted(s.accepted)
      s.leaked = shifted(s.leaked)
      switch algorithm {
      case .slidingLog: break
      case .fixedWindow, .slidingCounter:
        s.tick = s.tick.next
        if s.tick == 1 {
          s.previous = s.count
          s.count = 0
        }
      case .tokenBucket:
        if s.tokens < bucket { s.tokens += 1 }
      case .leakyBucket:
        if s.waiting > 0 {
          s.waiting -= 1
          s.leaked[1] = 1
        }
      }
    }
  }

  var properties: Properties<State> {
    Always("keeps the limit") { s in s.sum(algorithm == .leakyBucket ? s.leaked : s.accepted) <= limit }
    Always("refuses only above the limit") { s in accepts(s) || s.sum(s.accepted) >= limit }
    if algorithm == .tokenBucket {
      Always("a full bucket at most, and then one request a tick") { s in
        (1...limit).allSatisfy { ticks in s.sum(s.accepted, last: ticks) < bucket + ticks }
      }
    }
    if algorithm == .fixedWindow || algorithm == .slidingCounter {
      Always("keeps the limit within each fixed window") { s in s.sum(s.accepted, last: s.tick.value) <= limit }
      Always("at most twice the limit") { s in s.sum(s.accepted) <= 2 * limit }
    }
    if algorithm == .slidingCounter {
      Always("less than twice the limit") { s in s.sum(s.accepted) < 2 * limit }
    }
    if algorithm == .leakyBucket {
      Always("nobody waits") { s in s.waiting == 0 }
      Sometimes("requests leave at the full rate") { s in s.sum(s.leaked) == limit }
    }
    Sometimes("a request is refused") { s in !accepts(s) }
  }

  static var models: Models {
    // These models check the table above, row by row. The counts come from rate-limiter.py, an independent search.
    Model("sliding window log", RateLimiter<3>()).expects(.holds, distinctStates: 20, generatedStates: 31, depth: 6)
    Model("fixed window, a burst at the border of two windows", RateLimiter<3>(algorithm: .fixedWindow))
      .expects(.violates("keeps the limit"))
    Model("fixed window, what it guarantees", RateLimiter<3>(algorithm: .fixedWindow))
      .checking("refuses only above the limit", "keeps the limit within each fixed window", "at most twice the limit")
    Model("sliding window counter, requests are not evenly spread", RateLimiter<3>(algorithm: .slidingCounter))
      .refutes("keeps the limit")
    Model("sliding window counter, refuses too much", RateLimiter<3>(algorithm: .slidingCounter))
      .refutes("refuses only above the limit")
    Model("sliding window counter, what it guarantees", RateLimiter<3>(algorithm: .slidingCounter))
      .checking("keeps the limit within each fixed window", "less than twice the limit")
    Model("token bucket, a burst after a quiet time", RateLimiter<3>(algorithm: .tokenBucket))
      .expects(.violates("keeps the limit"))
    Model("token bucket, what it guarantees", RateLimiter<3>(algorithm: .tokenBucket))
      .checking("refuses only above the limit", "a full bucket at most, and then one request a tick")
      .expects(.holds, distinctStates: 60, generatedStates: 100, depth: 10)
    Model("one token, what it guarantees", RateLimiter<3>(algorithm: .tokenBucket, bucket: 1))
      .checking("keeps the limit")
    Model("one token, a burst", RateLimiter<3>(algorithm: .tokenBucket, bucket: 1))
      .expects(.violates("refuses only above the limit"))
    Model("leaky bucket", RateLimiter<3>(algorithm: .leakyBucket))
      .checking("keeps the limit", "refuses only above the limit", "requests leave at the full rate")
      .expects(.holds, distinctStates: 121, generatedStates: 203, depth: 10)
    Model("leaky bucket, a burst has to wait", RateLimiter<3>(algorithm: .leakyBucket))
      .expects(.violates("nobody waits"))
  }
}

/// A token bucket without a timer: each request adds the tokens that have accrued since the last refill. One tick is
/// worth only a fraction of a token, and the bucket counts whole tokens, so any leftover time must be carried over to
/// the next refill.
struct LazyTokenBucket: Specification {
  var bucket = 2
  var ticksPerToken = 3

  struct State: Variables {
    var tokens = 0
    var sinceRefill = 0
    /// The level of an ideal bucket that gains one unit at every tick. A token is worth `ticksPerToken` units.
    var exact = 0
    var hasRefused = false
  }

  var actions: Actions<State> {
    Action("Request") { s in
      s.tokens = min(s.tokens + s.sinceRefill / ticksPerToken, bucket)
      s.sinceRefill = s.tokens == bucket ? 0 : s.sinceRefill % ticksPerToken
      s.hasRefused = s.tokens == 0
      if s.hasRefused { return }
      s.tokens -= 1
      s.exact -= ticksPerToken
    }
    Action("Tick") { s in
      // Cap the elapsed time at the time that it takes to fill the bucket.
      s.sinceRefill = min(s.sinceRefill + 1, bucket * ticksPerToken)
      s.exact = min(s.exact + 1, bucket * ticksPerToken)
      s.hasRefused = false
    }
  }

  var properties: Properties<State> {
    Always("a token is earned before it is spent") { s in s.exact >= 0 }
    Always("no fraction of a token is lost") { s in !s.hasRefused || s.exact < ticksPerToken }
  }

  static var models: Models { Model("a third of a token a tick", LazyTokenBucket()) }
}
