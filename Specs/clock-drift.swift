import DistCheck

/// The maximum error of a drifting clock between two synchronizations.
///
/// We model the message exchanges of ``CristianClock``, ``NetworkTimeProtocol`` (RFC 5905) and
/// ``PrecisionTimeProtocol`` (IEEE 1588). A clock drifts at a rate of up to ρ in either direction, even during an
/// exchange. Message delays range from m to M. In NTP and PTP, the receiver of the first message replies after a hold
/// time h. At time t after a synchronization, the error is at most:
///
/// | method   | from the delays | from drift during the exchange | from drift since |
/// |----------|-----------------|--------------------------------|------------------|
/// | Cristian | (M − m) / 2     | + ρ (M + m) / 2                | + ρ t            |
/// | NTP      | (M − m) / 2     | + ρ (M + m + h) / 2            | + ρ t            |
/// | PTP      | (M − m) / 2     | + ρ (2 M + h / 2)              | + ρ t            |
/// | Berkeley | M − m           | + ρ (5 M + 3 m)                | + 2 ρ t          |
///
/// The first three methods measure the mean of the clock's errors at its two timestamps. The middle column is how far
/// the clock drifts from that mean before it is set. PTP is the most precise in practice, because its hardware makes
/// M − m small. The last row bounds the skew between any two of three machines; see ``BerkeleyDrift`` below.
///
/// Each bound is tight: some behaviour reaches it just before the next synchronization.
///
/// Assumptions: the server has the true time, and no message is lost. The client steps its clock rather than adjusting
/// its frequency. The error is linear in each delay and each rate, so the model tries only their extremes. The number
/// of synchronizations is unbounded.
struct ClockDrift: Specification {
  enum Exchange: Enumeration { case cristian, ntp, ptp }

  var exchange = Exchange.ntp
  /// The drift rate ρ, in per cent. Clocks count hundredths of a tick.
  var drift = 2
  /// The minimum delay m, the maximum delay M and the hold time h, in ticks.
  var leastDelay = 1
  var mostDelay = 2
  var hold = 1
  /// The number of ticks from a synchronization to the beginning of the next exchange.
  var pause = 20
  var assumesEqualRates = false

  enum Rate: Enumeration { case slow, fast }
  /// The delay of a message, and the rate of the client's clock while the message is in flight.
  enum Trip: Enumeration { case shortSlow, shortFast, longSlow, longFast }

  struct Timestamps: Variables { var t1 = 0, t2 = 0, t3 = 0, t4 = 0 }

  struct State: Variables {
    /// The time t since the last synchronization, in ticks. Both clocks are relative to the true time of that
    /// event.
    var age = 0
    var client = 0
    /// A single process models both the client's steps and the server's steps.
    var period = Single.Processes<Timestamps>()

    var server: Int { 100 * age }
    var error: Int { abs(client - server) }
  }

  var assumptions: Assumptions {
    Assume("ρ is small, and even so that nothing is rounded") { (0...10).contains(drift) && drift % 2 == 0 }
    Assume("0 ≤ m ≤ M") { 0 <= leastDelay && leastDelay <= mostDelay }
  }

  func pass(_ s: inout State, _ ticks: Int, _ rate: Rate) {
    s.age += ticks
    s.client += ticks * (rate == .fast ? 100 + drift : 100 - drift)
  }

  func travel(_ s: inout State, _ trip: Trip) {
    switch trip {
    case .shortSlow: pass(&s, leastDelay, .slow)
    case .shortFast: pass(&s, leastDelay, .fast)
    case .longSlow: pass(&s, mostDelay, .slow)
    case .longFast: pass(&s, mostDelay, .fast)
    }
  }

  func setClock(_ s: inout State, to time: Int) {
    s.client = time - s.server
    s.age = 0
  }

  var actions: Actions<State> {
    Role(\.period) {
      Loop {
        Line("pause", for: Rate.self) { s, me, rate in pass(&s, pause, rate) }
        if exchange == .ptp {
          Line("Sync", for: Trip.self) { s, me, trip in
            me.t1 = s.server
            travel(&s, trip)
            me.t2 = s.client
          }
          Line("hold", for: Rate.self) { s, me, rate in pass(&s, hold, rate) }
          Line("Delay_Req", for: Trip.self) { s, me, trip in
            me.t3 = s.client
            travel(&s, trip)
            me.t4 = s.server
          }
          Line("Delay_Resp", for: Trip.self) { s, me, trip in travel(&s, trip) }
          Line("set") { s, me in setClock(&s, to: s.client - ((me.t2 - me.t1) - (me.t4 - me.t3)) / 2) }
        } else {
          Line("request", for: Trip.self) { s, me, trip in
            me.t1 = s.client
            travel(&s, trip)
            me.t2 = s.server
          }
          if exchange == .ntp { Line("hold", for: Rate.self) { s, me, rate in pass(&s, hold, rate) } }
          Line("reply", for: Trip.self) { s, me, trip in
            me.t3 = s.server
            travel(&s, trip)
            me.t4 = s.client
          }
          if exchange == .ntp {
            Line("set") { s, me in setClock(&s, to: s.client + ((me.t2 - me.t1) + (me.t3 - me.t4)) / 2) }
          } else {
            Line("set") { s, me in setClock(&s, to: me.t3 + (me.t4 - me.t1) / 2) }
          }
        }
      }
    }
    Action("Overheat", fault: .drift) { s in s.client += 1 }
  }

  var properties: Properties<State> {
    let fromDelays = 100 * (mostDelay - leastDelay) / 2
    let (fromExchange, longestPeriod) =
      switch exchange {
      case .cristian: (drift * (mostDelay + leastDelay) / 2, pause + 2 * mostDelay)
      case .ntp: (drift * (mostDelay + leastDelay + hold) / 2, pause + 2 * mostDelay + hold)
      case .ptp: (drift * (4 * mostDelay + hold) / 2, pause + 3 * mostDelay + hold)
      }
    Always("the error is within the bound") { s in s.error <= fromDelays + fromExchange + drift * s.age }
    Always("the clock is set in time") { s in s.age <= longestPeriod }
    let greatest = fromDelays + fromExchange + drift * longestPeriod
    Sometimes("the clock is ahead by the whole bound") { s in s.client - s.server == greatest }
    // PTP sets a clock furthest behind after a quick Delay_Req, which leaves less time to drift.
    if exchange != .ptp {
      Sometimes("the clock is behind by the whole bound") { s in s.server - s.client == greatest }
    }
    if assumesEqualRates { Always("only the delays count") { s in s.error <= fromDelays } }
  }

  static var models: Models {
    for (name, exchange) in [("NTP", Exchange.ntp), ("PTP", .ptp), ("Cristian", .cristian)] {
      Model(name, ClockDrift(exchange: exchange)).faults(.none)
      Model("\(name), rates that only seem equal", ClockDrift(exchange: exchange, assumesEqualRates: true))
        .faults(.none).refutes("only the delays count")
    }
    Model("PTP, symmetric paths", ClockDrift(exchange: .ptp, leastDelay: 2)).faults(.none)
    Model("NTP, equal rates", ClockDrift(drift: 0, assumesEqualRates: true)).faults(.none)
    // Even one extra hundredth of a tick breaks the bound.
    Model("NTP, a clock drifts more than ρ", ClockDrift()).faults([.drift: 1]).refutes("the error is within the bound")
  }
}

/// How far apart the clocks of three machines can drift between two rounds of ``BerkeleyClocks`` (Gusella and Zatti,
/// 1989).
///
/// The master reads the other two clocks in turn, by Cristian's method. Its two readings can be wrong in opposite
/// directions, and two clocks can drift in opposite directions. The first and last terms of the bound are therefore
/// twice those of ``ClockDrift``.
///
/// In the worst case, the first clock drifts for 3 M + m between its reading and its correction, and the second for
/// M + m. The master's clock drifts for M + m between the two readings. The total drift is ρ (5 M + 3 m).
///
/// Assumptions: each clock runs at a constant rate, all clocks are included in the average, and all corrections take
/// effect simultaneously.
struct BerkeleyDrift: Specification {
  /// The constants are those of ``ClockDrift``.
  var drift = 2
  var leastDelay = 1
  var mostDelay = 2
  var pause = 20
  var assumesEqualRates = false

  /// The first machine is the master.
  typealias Machine = ID<Nodes, 3>
  enum Delay: Enumeration { case least, most }

  struct Master: Variables {
    var asked = 0, answer = 0
    /// The measured offset of each clock from the master's clock.
    var ahead = Machine.Map<Int>(0)
  }

  struct State {
    var fast: Machine.Set
    var age = 0
    var clock = Machine.Map<Int>(0)
    var master = Single.Processes<Master>()

    var skew: Int { clock.max - clock.min }
    var sum: Int { Machine.all.reduce(0) { $0 + clock[$1] } }
  }

  var initial: Initial<State> {
    for fast in Machine.Set.allValues { State(fast: fast) }
  }

  var assumptions: Assumptions {
    return ClockDrift(drift: drift, leastDelay: leastDelay, mostDelay: mostDelay).assumptions
  }

  func run(_ s: inout State, for ticks: Int) {
    s.age += ticks
    for m in Machine.all { s.clock[m] += ticks * (s.fast.contains(m) ? 100 + drift : 100 - drift) }
  }

  func ticks(_ delay: Delay) -> Int { delay == .most ? mostDelay : leastDelay }

  var actions: Actions<State> {
    Role(\.master) {
      Loop {
        Line("pause") { s, me in
          // Only differences matter, so the master's clock begins each round at 0.
          s.clock = Machine.Map { [clock = s.clock] m in clock[m] - clock[0] }
          run(&s, for: pause)
        }
        for m in Machine.all where m != 0 {
          Line("ask", for: Delay.self) { s, me, there in
            me.asked = s.clock[0]
            run(&s, for: ticks(there))
            me.answer = s.clock[m]
          }
          Line("hear", for: Delay.self) { s, me, back in
            run(&s, for: ticks(back))
            me.ahead[m] = me.answer - (me.asked + s.clock[0]) / 2
          }
        }
        Line("send corrections", for: Delay.self) { s, me, delay in run(&s, for: ticks(delay)) }
        Line("correct") { s, me in
          let average = Machine.all.reduce(0) { $0 + me.ahead[$1] } / Machine.all.count
          for m in Machine.all { s.clock[m] += average - me.ahead[m] }
          s.age = 0
          me.ahead = Machine.Map(0)
        }
      }
    }
  }

  var properties: Properties<State> {
    let fromDelays = 100 * (mostDelay - leastDelay)
    let fromRound = drift * (5 * mostDelay + 3 * leastDelay)
    let longestPeriod = pause + 5 * mostDelay
    Always("the skew is within the bound") { s in s.skew <= fromDelays + fromRound + 2 * drift * s.age }
    Always("the clocks are set in time") { s in s.age <= longestPeriod }
    Sometimes("the bound is reached") { s in s.skew == fromDelays + fromRound + 2 * drift * longestPeriod }
    Step("corrections keep the average, but for rounding") { before, after in
      !before.master.process.isAt("correct") || abs(after.sum - before.sum) < Machine.all.count
    }
    if assumesEqualRates { Always("only the delays count") { s in s.skew <= fromDelays } }
  }

  static var models: Models {
    Model("Berkeley", BerkeleyDrift())
    Model("Berkeley, symmetric paths", BerkeleyDrift(leastDelay: 2))
    Model("Berkeley, rates that only seem equal", BerkeleyDrift(assumesEqualRates: true))
      .refutes("only the delays count")
  }
}
