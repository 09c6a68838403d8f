import DistCheck

/// Three-phase commit: the surviving sites can reach a decision without waiting for sites that have crashed.
///
/// Skeen's protocol (1981), as described in Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in
/// Database Systems", 1987, section 7.5. In the book, a backup coordinator first collects the states of all sites.
/// Here, it bases its decision on its own state alone.
///
/// In two-phase commit, a site that has voted yes must wait, because the coordinator may have committed or aborted and
/// then crashed before telling anyone. Three-phase commit adds an intermediate phase. No site commits until all sites
/// are prepared, and no site is prepared until all have voted yes. A site that is still waiting therefore knows that no
/// site has committed.
///
/// When the coordinator crashes, a backup takes over and proceeds in two steps:
/// 1. It moves every undecided site that it can reach to the same state as itself.
/// 2. If it is prepared, it commits. Otherwise it aborts.
///
/// Assumptions: sites fail only by crashing, and never recover. Messages between live sites arrive on time, so a
/// timeout always indicates a crash, and a message and its reply can be modelled as one step. A partition, or even a
/// single late message, violates this assumption. There can then be two coordinators, one of which commits while the
/// other aborts. ``PaxosCommit`` needs no such assumption. The state space is finite without any extra bounds.
struct ThreePhaseCommit<let sites: Int>: Specification {
  /// Whether sites are prepared before anybody commits. Otherwise this is two-phase commit.
  var hasThirdPhase = true
  var hasBackups = true
  var backupAligns = true

  /// Site 0 is the coordinator. The backup is the lowest-numbered live site.
  typealias Site = ID<Servers, sites>
  enum Phase: Enumeration { case initial, waiting, prepared, committed, aborted }

  struct State: Variables {
    var phase = Site.Map<Phase>(.initial)
    var up = Site.Set.all
    var links = Site.Links()

    /// The sites that answer site i in time, itself included.
    func reached(by i: Site) -> Site.Set { Site.Set { j in up.contains(j) && links.connects(i, j) } }

    /// Whether site i has voted yes, and does not know the decision.
    func isOpen(_ i: Site) -> Bool { phase[i] == .waiting || phase[i] == .prepared }

    func hasDecided(_ i: Site) -> Bool { phase[i] == .committed || phase[i] == .aborted }
  }

  /// Whether site i is the coordinator, or acts as the backup because no lower site answers.
  func leads(_ s: State, _ i: Site) -> Bool {
    s.up.contains(i) && (i == 0 || hasBackups && s.reached(by: i).allSatisfy { j in j.index >= i.index })
  }

  func isAligned(_ s: State, _ i: Site) -> Bool {
    s.reached(by: i).allSatisfy { j in !s.isOpen(j) || s.phase[j] == s.phase[i] }
  }

  var actions: Actions<State> {
    Action("Vote", for: Site.self, Bool.self, fairness: .weak) { s, i, _ in
      s.up.contains(i) && s.phase[i] == .initial
    } then: { s, i, yes in
      s.phase[i] = yes ? .waiting : .aborted
    }
    // The coordinator has received a yes vote from every site.
    Action("Prepare", fairness: .weak) { s in
      s.up.contains(0) && s.phase.allSatisfy { $0 == .waiting }
    } then: { s in
      s.phase[0] = hasThirdPhase ? .prepared : .committed
    }
    // The coordinator moves the other sites to the prepared state. A waiting backup moves them back to waiting.
    Action("Align", for: Site.self, Site.self, fairness: .weak) { s, i, j in
      leads(s, i) && s.reached(by: i).contains(j) && s.isOpen(i) && s.isOpen(j) && s.phase[i] != s.phase[j]
    } then: { s, i, j in
      s.phase[j] = s.phase[i]
    }
    Action("Commit", for: Site.self, fairness: .weak) { s, i in
      leads(s, i) && s.phase[i] == .prepared && (isAligned(s, i) || i != 0 && !backupAligns)
    } then: { s, i in
      s.phase[i] = .committed
    }
    // A coordinator or backup that is still waiting may abort.
    Action("Abort", for: Site.self, fairness: .weak) { s, i in
      leads(s, i) && s.phase[i] == .waiting && (isAligned(s, i) || i != 0 && !backupAligns)
    } then: { s, i in
      s.phase[i] = .aborted
    }
    // A site that has decided tells the others.
    Action("Learn", for: Site.self, Site.self, fairness: .weak) { s, i, j in
      s.up.contains(i) && !s.hasDecided(i) && s.reached(by: i).contains(j) && s.hasDecided(j)
    } then: { s, i, j in
      s.phase[i] = s.phase[j]
    }

    Action("Crash", for: Site.self, fault: .crash) { s, i in
      s.up.contains(i)
    } then: { s, i in
      s.up.remove(i)
    }
    Action("Partition", splitting: \.links)
    // A message between two sites arrives after the timeout, so each believes that the other has crashed.
    Action("Delay", for: Site.self, Site.self, fault: .delay) { s, i, j in
      i.index < j.index && s.links.connects(i, j)
    } then: { s, i, j in
      s.links.cut(i, j)
      s.links.cut(j, i)
    }
  }

  var properties: Properties<State> {
    Always("nobody aborts what another commits") { s in
      !(s.phase.contains(.committed) && s.phase.contains(.aborted))
    }
    Always("nobody commits before all have voted") { s in !(s.phase.contains(.committed) && s.phase.contains(.initial))
    }
    if hasThirdPhase && backupAligns {
      // The invariant that lets a backup decide. It holds as long as no live site is mistaken for a crashed one.
      Always("nobody commits while a site that is up waits") { s in
        !(s.phase.contains(.committed) && s.up.contains { i in s.phase[i] == .waiting })
          || Site.all.contains { i in Site.all.contains { j in !s.links.connects(i, j) } }
      }
    }
    Step("decisions are final") { before, after in
      Site.all.allSatisfy { i in !before.hasDecided(i) || after.phase[i] == before.phase[i] }
    }
    Step("a site that has crashed does nothing") { before, after in
      before.up.complement.allSatisfy { i in after.phase[i] == before.phase[i] }
    }
    Eventually("whoever is up decides") { s in s.up.allSatisfy { i in s.hasDecided(i) } }
    Sometimes("all commit") { s in s.phase.allSatisfy { $0 == .committed } }
    Sometimes("a backup commits") { s in s.phase[0] == .prepared && s.phase.contains(.committed) }
  }

  /// Waiting forever is reported as a violation of "whoever is up decides", not as a deadlock.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("three sites that crash", ThreePhaseCommit<3>()).faults([.crash: .max])
      .expects(.holds, distinctStates: 326, generatedStates: 870, depth: 13)
    Model("four sites that crash", ThreePhaseCommit<4>()).faults([.crash: .max])
      .expects(.holds, distinctStates: 1_830, generatedStates: 6_822, depth: 17)

    // A site that has voted yes cannot know the decision.
    Model("two phases", ThreePhaseCommit<3>(hasThirdPhase: false, hasBackups: false))
      .faults([.crash: 1]).expects(.violates("whoever is up decides"))
    // The backup aborts a transaction that the crashed coordinator had committed.
    Model("two phases, and a backup that decides", ThreePhaseCommit<3>(hasThirdPhase: false)).faults([.crash: 1])
      .expects(.violates("nobody aborts what another commits"))
    // The backup dies before the others are in its state, and the next backup decides otherwise.
    Model("a backup that decides at once", ThreePhaseCommit<3>(backupAligns: false)).faults([.crash: 2])
      .expects(.violates("nobody aborts what another commits"))
    Model("a partition", ThreePhaseCommit<3>()).faults([.partition: 1])
      .expects(.violates("nobody aborts what another commits"))
    Model("a late message", ThreePhaseCommit<3>()).faults([.delay: 1])
      .expects(.violates("nobody aborts what another commits"))
  }
}
