import DistCheck

/// The benefits and costs of a token bucket. It keeps a server's backlog below the bucket size, but rejects bursts of
/// requests even when the average rate is below the limit.
///
/// On each tick, the bucket gains one token and the server completes one request. ``RateLimiter`` checks the guarantees
/// that such limiters provide.
///
/// Assumptions: on each tick, either two requests arrive or none do, independently of other ticks.
///
///     distcheck Specs/rate-limiter-refusals.swift -D bucket=1...12 --plot bucket.svg
struct RateLimiterRefusals: Specification {
  var bucket = 5
  /// The mean number of requests in a tick.
  var load: Fraction = 0.8

  typealias Count = Bounded<0, 255>

  struct State {
    var chance = Chance()
    var tokens: Count
    var backlog: Count = 0
    /// The number of requests offered, and refused, in the last tick.
    var offered: Count = 0, refused: Count = 0
  }

  var assumptions: Assumptions { Assume("the bucket holds a token") { bucket > 0 } }

  var initial: Initial<State> { State(tokens: Count(bucket)) }

  var actions: Actions<State> {
    Action("Tick") { s in
      s.offered = s.chance.flip(load / 2) ? 2 : 0
      let admitted = min(s.offered, s.tokens).value
      s.refused = Count(s.offered - admitted)
      s.tokens = Count(min(bucket, s.tokens - admitted + 1))
      s.backlog = Count(max(0, s.backlog + admitted - 1))
    }
  }

  var properties: Properties<State> {
    Always("the bucket bounds the backlog") { s in s.backlog < bucket }
    LongRun("refused", of: .states { s in Fraction(s.refused) }, per: .states { s in Fraction(s.offered) })
    LongRun("backlog", of: .states { s in Fraction(s.backlog) })
  }

  static var models: Models {
    // The backlog is a random walk, and each length is 2/3 as likely as the one before.
    Model("five tokens", RateLimiterRefusals()).expects("refused", is: 8 / 211).expects("backlog", is: 262 / 211)
    Model("one token", RateLimiterRefusals(bucket: 1)).expects("refused", is: 1 / 2).expects("backlog", is: 0)
    Model("below the limit, nothing is refused", RateLimiterRefusals()).expects("refused", atMost: 0.01)
      .expects(.violates("refused"))
  }
}
