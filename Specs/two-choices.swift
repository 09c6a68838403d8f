import DistCheck

/// The power of two choices: balls are placed one at a time, each in the emptier of two randomly chosen bins. The
/// fullest bin ends up with far fewer balls than if each ball went into a single random bin.
///
/// The result is due to Azar, Broder, Karlin and Upfal. This file follows Mitzenmacher's formulation for queues
/// (see ``Supermarket``), in which the two choices are independent and may pick the same bin. There are as many
/// balls as bins.
struct TwoChoices<let bins: Int>: Specification {
  var choices = 2

  typealias Bin = ID<Servers, bins>

  struct State: Variables {
    var chance = Chance()
    var load = Bin.Map<Bounded<0, bins>>(0)
    var thrown: Bounded<0, bins> = 0
  }

  var interchangeable: Interchangeable { Bin.self }

  func mayStop(_ s: State) -> Bool { s.thrown == bins }

  var actions: Actions<State> {
    Action("Throw") { s in
      s.thrown < bins
    } then: { s in
      var best = s.chance.pick(Bin.self)
      for _ in 1..<choices {
        let other = s.chance.pick(Bin.self)
        if s.load[other] < s.load[best] { best = other }
      }
      s.load[best] += 1
      s.thrown += 1
    }
  }

  var properties: Properties<State> {
    Expected("greatest load") { s in
      Fraction(s.load.max)
    } when: { s in
      s.thrown == bins
    }
  }

  static var models: Models {
    Model("two choices", TwoChoices<6>()).symmetric().expects("greatest load", is: 9_725_293 / 5_038_848)
    Model("one choice", TwoChoices<6>(choices: 1)).symmetric().expects("greatest load", is: 3121 / 1296)
    Model("three bins", TwoChoices<3>()).expects("greatest load", is: 41 / 27)
    Model("a random choice spreads evenly", TwoChoices<6>(choices: 1)).symmetric().expects("greatest load", atMost: 2)
      .expects(.violates("greatest load"))
  }
}

/// The power of two choices in a load balancer: each job joins the shortest of several randomly chosen queues, and is
/// dropped if that queue is full.
///
/// This is the supermarket model from the abstract of Mitzenmacher, "The Power of Two Choices in Randomized Load
/// Balancing", 2001. Our version has only a few servers, each with room for three jobs.
struct Supermarket<let servers: Int>: Specification {
  var choices = 2
  /// The arrival rate per server. It equals the offered load, because each server finishes one job per unit of time.
  var utilisation: Fraction = 0.8

  typealias Server = ID<Servers, servers>

  struct State: Variables {
    var chance = Chance()
    var jobs = Server.Map<Bounded<0, 3>>(0)
  }

  var interchangeable: Interchangeable { Server.self }

  var actions: Actions<State> {
    Action("Arrive") { s in
      var best = s.chance.pick(Server.self)
      for _ in 1..<choices {
        let other = s.chance.pick(Server.self)
        if s.jobs[other] < s.jobs[best] { best = other }
      }
      if s.jobs[best] < .max { s.jobs[best] += 1 }
    }.rate(utilisation * Fraction(servers))
    Action("Finish", for: Server.self) { s, i in
      s.jobs[i] > 0
    } then: { s, i in
      s.jobs[i] -= 1
    }.rate(1)
  }

  var properties: Properties<State> {
    LongRun("lost", of: .steps { s, t in s.jobs == t.jobs ? 1 : 0 }, per: .steps("Arrive"))
  }

  static var models: Models {
    Model("one queue at random", Supermarket<2>(choices: 1)).expects("lost", is: 64 / 369)
    Model("the shorter of two", Supermarket<2>()).expects("lost", is: 23_982_232 / 212_687_947)
    Model("three servers", Supermarket<3>()).symmetric()
      .expects("lost", is: "169442073138683555347648/1913883245242115281800473")
  }
}
