import DistCheck

/// Anti-entropy: each site periodically compares its copy of a database with another site's copy. Updates spread like
/// an epidemic until every site has them.
///
/// Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", 1987. We use the same names.
///
/// A site that finds a difference can push its own value to its partner, pull the partner's value, or do both.
///
/// Assumptions: later updates have larger timestamps. Each site picks every other site as its partner infinitely often,
/// whereas in the paper it picks at random. The database has a single entry, which is updated at most twice.
struct AntiEntropy<let sites: Int>: Specification {
  enum Exchange: Enumeration { case push, pull, pushPull }
  var exchange = Exchange.pushPull
  /// The sites that all others know. A site that has just joined knows the others, but they do not know it yet.
  var known = Subset<Site>.all
  /// The sites that are down forever.
  var down = Subset<Site>()

  typealias Site = ID<Servers, sites>
  typealias Timestamp = Bounded<0, 2>

  struct State: Variables {
    /// The value of the entry at each site. Only its timestamp matters.
    var valueOf = Site.Map<Timestamp>(0)
    var latest: Timestamp = 0
  }

  var actions: Actions<State> {
    Action("Update", for: Site.self) { s, site in
      s.latest < .max && !down.contains(site)
    } then: { s, site in
      s.latest += 1
      s.valueOf[site] = s.latest
    }
    Action("ResolveDifference", for: Site.self, Site.self, fairness: .weak.each) { s, site, partner in
      site != partner && known.contains(partner) && down.isDisjoint(with: [site, partner])
    } then: { s, site, partner in
      let newer = max(s.valueOf[site], s.valueOf[partner])
      if exchange != .pull { s.valueOf[partner] = newer }
      if exchange != .push { s.valueOf[site] = newer }
    }
  }

  func mayStop(_ s: State) -> Bool { down.complement.allSatisfy { s.valueOf[$0] == .max } }

  var properties: Properties<State> {
    EventuallyAlways("every site has the latest update") { s in down.complement.allSatisfy { s.valueOf[$0] == s.latest }
    }
    Step("no site goes back to an older value") { before, after in
      Site.all.allSatisfy { site in before.valueOf[site] <= after.valueOf[site] }
    }
    Always("a site that is down gets no update") { s in down.allSatisfy { s.valueOf[$0] == 0 } }
    Sometimes("two updates spread at once") { s in s.valueOf.contains(0) && s.valueOf.contains(1) && s.latest == 2 }
  }

  static var models: Models {
    Model("push", AntiEntropy<3>(exchange: .push))
      .expects(.holds, distinctStates: 27, generatedStates: 187, depth: 5)
    Model("pull", AntiEntropy<3>(exchange: .pull))
      .expects(.holds, distinctStates: 27, generatedStates: 187, depth: 5)
    Model("push-pull", AntiEntropy<3>())
      .expects(.holds, distinctStates: 27, generatedStates: 187, depth: 5)

    // No site contacts the new site. With push it receives no updates, and with pull its own updates never spread.
    Model("push, and a site that nobody knows", AntiEntropy<3>(exchange: .push, known: [0, 1])).mayStopAnywhere()
      .expects(.violates("every site has the latest update"))
    Model("pull, and a site that nobody knows", AntiEntropy<3>(exchange: .pull, known: [0, 1])).mayStopAnywhere()
      .expects(.violates("every site has the latest update"))
    Model("push-pull, and a site that nobody knows", AntiEntropy<3>(known: [0, 1]))
      .expects(.holds, distinctStates: 27, generatedStates: 133, depth: 5)

    // Two new sites reach each other only through the sites that both know.
    Model("one of two known sites is down", AntiEntropy<4>(known: [0, 1], down: [0]))
    Model("both known sites are down", AntiEntropy<4>(known: [0, 1], down: [0, 1])).mayStopAnywhere()
      .expects(.violates("every site has the latest update"))
  }
}

/// Rumour mongering: a site that learns of an update calls other sites to pass it on. It loses interest after calling
/// too many sites that already knew. The calls therefore stop eventually, but the rumour may die out before it reaches
/// every site.
///
/// This is the variant with push, feedback and a counter from the same paper. As a backup, sites occasionally run
/// anti-entropy to reach any site that the rumour has missed.
///
/// Assumptions: every call arrives. There is one rumour, which begins at the first site.
struct RumorMongering<let sites: Int>: Specification {
  /// The number of unnecessary calls after which a site loses interest.
  var k = 1
  var hasAntiEntropy = true

  typealias Site = ID<Servers, sites>
  /// A site either has not heard the rumour, is spreading it, or has lost interest in it.
  enum Phase: Enumeration { case susceptible, infective, removed }

  struct State: Variables {
    var phase = Site.Map<Phase> { site in site == 0 ? .infective : .susceptible }
    var unnecessaryCalls = Site.Map<Bounded<0, 3>>(0)
  }

  var actions: Actions<State> {
    Action("Call", for: Site.self, Site.self, fairness: .weak.each) { s, site, partner in
      site != partner && s.phase[site] == .infective
    } then: { s, site, partner in
      if s.phase[partner] == .susceptible {
        s.phase[partner] = .infective
      } else {
        s.unnecessaryCalls[site] += 1
        if s.unnecessaryCalls[site] == k { s.phase[site] = .removed }
      }
    }
    if hasAntiEntropy {
      Action("ResolveDifference", for: Site.self, Site.self, fairness: .weak.each) { s, site, partner in
        s.phase[site] != .susceptible && s.phase[partner] == .susceptible
      } then: { s, _, partner in
        s.phase[partner] = .removed
      }
    }
  }

  var properties: Properties<State> {
    Eventually("everybody hears the rumour") { s in !s.phase.contains(.susceptible) }
    Always("a site loses interest after k unnecessary calls") { s in
      Site.all.allSatisfy { site in
        s.phase[site] == .infective ? s.unnecessaryCalls[site] < k : [0, k].contains(s.unnecessaryCalls[site].value)
      }
    }
    Step("only unnecessary calls make a site lose interest") { before, after in
      Site.all.allSatisfy { site in
        before.phase[site] != .infective || after.phase[site] == .infective || after.unnecessaryCalls[site] == k
      }
    }
    Step("a call is unnecessary only if another site knows") { before, after in
      before.unnecessaryCalls == after.unnecessaryCalls || before.phase.count { $0 != .susceptible } > 1
    }
    Sometimes("the rumour alone reaches everybody") { s in s.phase.allSatisfy { $0 == .infective } }
    Sometimes("the rumour dies early") { s in !s.phase.contains(.infective) && s.phase.contains(.susceptible) }
  }

  func mayStop(_ s: State) -> Bool { !s.phase.contains(.infective) }

  static var models: Models {
    Model("rumour, with anti-entropy", RumorMongering<3>())
      .expects(.holds, distinctStates: 31, generatedStates: 91, depth: 6)
    Model("rumour, without anti-entropy", RumorMongering<3>(hasAntiEntropy: false))
      .expects(.violates("everybody hears the rumour"))
    // A larger k makes it less likely that the rumour dies early, but it still can.
    Model("rumour, without anti-entropy, three unnecessary calls", RumorMongering<3>(k: 3, hasAntiEntropy: false))
      .expects(.violates("everybody hears the rumour"))
  }
}
