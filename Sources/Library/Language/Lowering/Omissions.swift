import DistCheckKernel

/// Lists the behaviours of real processes and networks that a specification leaves out.
struct Omissions {
  private typealias Subject = (name: String, location: SourceLocation)

  private(set) var all: [Omission] = []
  private let programs: ProgramLowering

  init(of programs: ProgramLowering) {
    self.programs = programs
    addMessages()
    addCalls()
    addCrashes()
    addHandlers()
    addWatches()
    for service in programs.services { addStore(service) }
  }

  /// - Parameters:
  ///   - faults: The behaviour needs one of these kinds of faults. The list is empty if it needs none.
  ///   - excluded: Report the omission only if the budget forbids this kind of fault, or allows fewer than two faults
  ///     in total.
  private mutating func add(
    _ subjects: [Subject], _ faults: [FaultKind], unless excluded: FaultKind? = nil, remedy: String,
    _ text: (String) -> String
  ) {
    guard let first = subjects.first else { return }
    let names = subjects.map(\.name).withoutRepetitions.joined(separator: ", ")
    all.append(
      Omission(text(names), remedy: remedy, at: first.location) { result in
        let budget = result.faults?.budget ?? .unlimited
        return (faults.isEmpty || faults.contains(where: budget.allows))
          && (excluded.map(budget.allows) != true || budget.total < 2)
      })
  }

  private func services(where isWanted: (LoweredService) -> Bool) -> [Subject] {
    programs.services.filter { !$0.calls.isEmpty && isWanted($0) }.map { ($0.site.field, $0.declaration.loss.location) }
  }

  private func roles(where isWanted: (LoweredRole) -> Bool) -> [Subject] {
    programs.roles.filter(isWanted).map { ($0.name, $0.declaration.location) }
  }

  private func steps(of roles: [LoweredRole]? = nil, where isWanted: (ProgramGraph.PlacedStep) -> Bool) -> [Subject] {
    (roles ?? programs.roles).flatMap(\.steps).filter(isWanted).map { ($0.step.name, $0.step.location) }
  }

  private func calls(where isWanted: (ProgramStep.Call, LoweredService) -> Bool) -> [Subject] {
    programs.services.flatMap { service in
      service.calls.filter { $0.awaitsReplies && $0.call.map { isWanted($0, service) } == true }.map {
        ($0.name, $0.location)
      }
    }
  }

  private static func changes(_ count: Int) -> String { count == 1 ? "one change" : "\(count) changes" }

  private mutating func addMessages() {
    func keepsAll(_ service: LoweredService) -> Bool { !service.transports.contains(where: \.loses) }
    add(services(where: keepsAll), [.loss], remedy: ".unordered.losing") { "lost messages on \($0)" }
    add(services { !$0.hasCopies }, [.duplication], remedy: ".unordered.duplicating") { "duplicated messages on \($0)" }

    let ordered = services { $0.hasLateRequests && $0.transports.allSatisfy(\.isFIFO) }
    add(ordered, [], remedy: ".unordered") { "reordered messages on \($0)" }
    let exposed = services { ($0.callers + $0.answering).contains(where: \.canCrash) }
    add(exposed, [.crash], unless: .loss, remedy: ".unordered.losing, and allow a loss in the fault budget") {
      "messages on \($0) that are lost in a crash"
    }
  }

  private mutating func addCalls() {
    let waiting = steps { $0.step.awaitsReplies && $0.step.call?.policy.timesOut == false }
    add(waiting, [.delay, .crash, .loss], remedy: "attempts:") { "timeouts of \($0)" }

    let retried = calls { call, _ in call.policy.retries && call.policy.replies == .toLastAttempt }
    add(retried, [.delay], remedy: "accepting: .toAnyAttempt") { "a late reply to \($0) reaching the next attempt" }
    for (isMethod, remedy) in [
      (false, "accepting: .toAnyCall in all calls"), (true, "a Service or a Network instead of the Method"),
    ] {
      let numbered = calls {
        $0.policy.timesOut && $0.policy.replies != .toAnyCall && $1.store == nil && $1.declaration.isMethod == isMethod
      }
      add(numbered, [.delay], remedy: remedy) { "a late reply to \($0) reaching the next call" }
    }

    let uncancelled = steps { $0.isAlternative && $0.step.call != nil && $0.step.awaitsReplies }
    add(uncancelled, [], remedy: "timeout:") { "cancellation of \($0) by another branch of Either" }

    let deduplicating = calls {
      $0.isToAll && !$0.policy.takesCopies && ($0.policy.retries && $0.policy.replies == .toAnyAttempt || $1.hasCopies)
    }
    add(deduplicating, [], remedy: "deduplicates: false") { "a reply to \($0) being counted twice" }
    let single = calls { $0.isToAll && $0.policy.retries && $0.policy.replies == .toLastAttempt && !$1.hasCopies }
    add(single, [], remedy: "deduplicates: false, accepting: .toAnyAttempt") { "a reply to \($0) being counted twice" }
    add(steps(where: \.step.sortsReplies), [], remedy: "a reply: closure, because Answers is ordered by target") {
      "the order in which replies to \($0) arrive"
    }
  }

  private mutating func addCrashes() {
    add(roles { !$0.canCrash }, [.crash], remedy: "crashes:") { "crashes of \($0)" }
    add(services { $0.answering.isEmpty && $0.store == nil }, [.crash], remedy: "a Role instead of Serve") {
      "crashes of the process that serves \($0)"
    }

    add(roles { $0.declaration.crashes == .anywhere }, [.crash], remedy: "crashes: .restarting") { "restarts of \($0)" }
    add(roles { $0.declaration.crashes == .restarting }, [.crash], remedy: "crashes: .anywhere") {
      "\($0) staying down after a crash"
    }

    let ending = roles {
      $0.canCrash && $0.location(of: .crashesWhenDone) == nil && $0.threads.allSatisfy { $0.graph.done != nil }
    }
    add(ending, [.crash], remedy: "MayCrashWhenDone()") { "crashes of \($0) after the last line" }

    let hasDisks = programs.actions.contains { $0.fault == .lostWrite }
    add(
      roles { $0.canCrash && !$0.declaration.durable.isEmpty && !hasDisks }, [.crash],
      remedy: "a Disk in the state, an Action with losingWrites:, and a lost write in the fault budget"
    ) {
      "writes to the durable locals of \($0) that are lost in a crash"
    }

    let answers = steps(of: programs.roles.filter(\.canCrash)) {
      $0.step.answered != nil && $0.step.crashBeforeReply == nil && $0.step.table.pointee.endOfHandler == nil
    }
    add(answers, [.crash], remedy: "a Handle of a Method") { "a crash between the effect and the reply of \($0)" }
  }

  private mutating func addWatches() {
    for history in programs.roles.flatMap(\.steps).compactMap(\.step.history).withoutRepetitions {
      add(steps { $0.step.history == history }, [], remedy: "a longer history") {
        "events of \($0) that are more than \(Self.changes(history)) behind"
      }
    }
    add(steps { $0.step.history != nil }, [.compaction], remedy: "another write, or a restart") {
      "listing the store again after \($0) has caught up"
    }
  }

  private mutating func addHandlers() {
    add(steps { $0.step.crashBeforeReply != nil }, [], remedy: "a multi-step Handle") {
      "requests that overlap in \($0)"
    }
    add(services { $0.answering.isEmpty && $0.store == nil }, [], remedy: "a Method with a multi-step Handle") {
      "requests that overlap in \($0)"
    }

    let handlers = programs.roles.flatMap(\.threads).filter { $0.end != nil }.map(\.graph.steps[0].step)
    let limits: [(count: Int, subject: Subject)] = programs.services.compactMap { service in
      let own = handlers.filter { $0.answered?.offset == service.site.offset }
      return own.first.map { (own.count, ($0.name, $0.location)) }
    }
    for count in limits.map(\.count).withoutRepetitions {
      add(limits.filter { $0.count == count }.map(\.subject), [], remedy: "concurrency:, up to four threads per role") {
        "more than \(count == 1 ? "one request" : "\(count) requests") at a time in \($0)"
      }
    }
  }

  private mutating func addStore(_ service: LoweredService) {
    guard let store = service.store else { return }
    let subject: Subject = (store.name, service.declaration.loss.location)
    if service.hasStaleReads == false {
      add([subject], [.staleRead], remedy: "staleReads: true") { "stale reads of \($0)" }
    } else {
      add([subject], [.staleRead], remedy: store.history == nil ? "a WatchedStore" : "a longer history") {
        "stale reads of \($0) that are more than \(Self.changes(store.history ?? 1)) behind"
      }
    }

    guard store.endOfLeases == nil else {
      return add([subject], [], remedy: "expiry: .anyTime") { "a lease of \($0) expiring while its holder is paused" }
    }
    all.append(
      Omission(
        "a lease of \(store.name) that stays valid without being renewed", remedy: "expiry: .whenHolderIsDown",
        at: subject.location
      ) { result in
        result.properties.contains { $0.kind == .temporal && $0.verdict == .holds }
          && result.actions.contains { $0.name == store.name + StoreDeclaration.expiry && $0.coverage.enabled > 0 }
      })
  }
}

extension LoweredRole {
  fileprivate var canCrash: Bool { declaration.crashes != .never }
}

extension LoweredService {
  fileprivate var hasCopies: Bool { transports.contains { $0.duplicates || $0.isGrowing } }
}
