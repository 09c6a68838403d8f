import DistCheck

/// Little's law, L = λW: the mean number of customers in a system equals the arrival rate multiplied by the mean time
/// that a customer spends in the system.
///
/// Little's theorem (1961), as stated in Wikipedia's article "Little's law".
///
/// Suppose that N customers arrive and leave within T ticks, so that λ = N / T. L is the number of customers in the
/// system, summed over all ticks and divided by T. W is the time spent in the system, summed over all customers and
/// divided by N. The law therefore says that the two sums are equal. This holds for every run that ends with an empty
/// system, regardless of the service order, the number of servers or the arrival distribution.
///
/// Both sums must cover the same customers. For example, a response time metric that excludes timed-out
/// requests underestimates the mean. The law exposes this error, because the number of requests in the system
/// is easy to measure.
///
/// Bounds: each customer arrives once, and time is finite.
struct LittlesLaw<let customers: Int>: Specification {
  /// Whether the sum of times includes customers who give up before they are served.
  var countsWhoGiveUp = true
  var endsEmpty = true

  enum Customers {}
  typealias Customer = ID<Customers, customers>
  typealias Time = Bounded<0, 4>
  typealias Sum = Bounded<0, 20>

  struct State: Variables {
    var now: Time = 0
    var hasCome = Customer.Set()
    /// Each customer's arrival time, or nil if the customer is not in the system.
    var arrival = Customer.Map<Time?>(nil)
    /// The number of customers in the system, summed over all ticks.
    var sumOfNumbers: Sum = 0
    /// The time spent in the system, summed over all customers who have left.
    var sumOfTimes: Sum = 0

    var count: Int { arrival.count { $0 != nil } }
  }

  var actions: Actions<State> {
    Action("Arrive", for: Customer.self) { s, c in
      !s.hasCome.contains(c)
    } then: { s, c in
      s.hasCome.insert(c)
      s.arrival[c] = s.now
    }
    // Customers are served in any order.
    Action("Leave", for: Customer.self) { s, c in
      s.arrival[c] != nil
    } then: { s, c in
      s.sumOfTimes += s.now - s.arrival[c]!
      s.arrival[c] = nil
    }
    Action("GiveUp", for: Customer.self) { s, c in
      s.arrival[c] != nil
    } then: { s, c in
      if countsWhoGiveUp { s.sumOfTimes += s.now - s.arrival[c]! }
      s.arrival[c] = nil
    }
    Action("Tick") { s in
      s.now < .max
    } then: { s in
      s.now += 1
      s.sumOfNumbers += s.count
    }
  }

  var properties: Properties<State> {
    Always("Little's law") { s in s.count > 0 && endsEmpty || s.sumOfNumbers == s.sumOfTimes }
    if countsWhoGiveUp {
      // The law also holds for a non-empty system, if we add the time that the remaining customers have spent so far.
      Always("the sums differ by the time of those who are still there") { s in
        s.sumOfNumbers == Customer.all.reduce(s.sumOfTimes.value) { sum, c in sum + (s.now - (s.arrival[c] ?? s.now)) }
      }
    }
    Sometimes("all have been there together, and have left") { s in
      s.hasCome == .all && s.count == 0 && s.sumOfTimes == customers * Time.max.value
    }
  }

  func mayStop(_ s: State) -> Bool { s.now == .max && s.count == 0 }

  static var models: Models {
    Model("three customers", LittlesLaw<3>())
      .expects(.holds, distinctStates: 1_885, generatedStates: 7_750, depth: 11)
    Model("those who give up are not counted", LittlesLaw<3>(countsWhoGiveUp: false)).expects(.violates("Little's law"))
    // A customer who is still in the system counts towards the first sum, but not yet towards the second.
    Model("the system is not empty", LittlesLaw<3>(endsEmpty: false)).expects(.violates("Little's law"))
  }
}
