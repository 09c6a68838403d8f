import DistCheckKernel
import DistCheckRuntime

/// Finds the ghost fields and counters of a state. If there are any, it runs a ``Normalizer`` after every step.
struct Normalization {
  let layout: Layout
  private(set) var initialStates: [[UInt64]]
  private let rawActions: [ActionTable]
  let normalizer: UnsafePointer<Normalizer>?
  /// Whether a handler's effect and an `OnCrash` can both create new counter values in the same step.
  private(set) var separatesCrashes: Bool = false

  private var hasCounters: Bool { !(normalizer?.pointee.counters.isEmpty ?? true) }

  var renumber: ((UnsafeMutableRawPointer) -> Void)? {
    guard hasCounters, let normalizer else { return nil }
    return { normalizer.pointee.renumber($0) }
  }

  init(_ programs: ProgramLowering) throws(SpecificationError) {
    let hasChance = programs.layout.has { $0 == .chance } || programs.actions.contains { $0.rate != nil }
    rawActions = hasChance ? programs.actions.map { $0.withOutcomes(words: programs.layout.words) } : programs.actions
    initialStates = programs.initialStates
    layout = Self.numbering(programs.layout)

    let ghosts = try Self.ghosts(in: layout)
    let counters = try Self.counters(in: layout)
    for role in programs.roles where !counters.isEmpty && role.runsOnCrashAfterEffect {
      role.table.pointee.counters = UnsafeBufferPointer(lasting: Array(counters.joined()))
      separatesCrashes = true
    }

    let constants = programs.roles.filter { $0.program > 0 }.map {
      $0.declaration.table.pointee.header + MemoryLayout<ProcessHeader>.offset(of: \.program)!
    }
    guard !ghosts.isEmpty || !counters.isEmpty || !constants.isEmpty else {
      normalizer = nil
      return
    }

    let made = Normalizer(
      constants: UnsafeBufferPointer(lasting: constants), ghosts: UnsafeBufferPointer(lasting: ghosts),
      counters: UnsafeBufferPointer(lasting: counters.map { UnsafeBufferPointer(lasting: $0) }))
    normalizer = UnsafeBufferPointer(lasting: [made]).baseAddress
    for index in initialStates.indices {
      initialStates[index].withUnsafeMutableBytes { made.renumber($0.baseAddress!) }
    }
  }

  /// The layout for renumbered counters, which need fewer bits than newly created ones.
  static func numbering(_ layout: Layout) -> Layout {
    layout.changingFeatures { part, _ in
      if part.feature?.isCounter ?? false { part.kind = .ordinal((0..<firstFreshCounter).map { .integer($0) }) }
    }
  }

  private static func refusal(_ reason: String, at site: Layout.Site) -> SpecificationError {
    .layout(type: "State", LayoutError(reason, path: site.field))
  }

  private static func ghosts(in layout: Layout) throws(SpecificationError) -> [Normalizer.GhostSite] {
    let sites = layout.sites { $0 == .ghost }
    for site in sites {
      if !site.isFixed { throw refusal("a ghost field cannot be inside a container, an optional or an enum", at: site) }
      if site.layout.sites(where: { $0 == .ghost || $0 == .processes || $0 == .service }).count > 1 {
        throw refusal("a ghost field cannot hold other ghost fields, processes or a service", at: site)
      }
      if Set(sites.map(\.field)).count > 255 { throw refusal("a state can have at most 255 ghost fields", at: site) }
    }
    return sites.map { Normalizer.GhostSite(offset: $0.offset, mark: $0.offset + $0.layout.size - 1) }
  }

  private static func counters(in layout: Layout) throws(SpecificationError) -> [[Normalizer.CounterSite]] {
    var types: [Layout.Feature?] = []
    var counters: [[Normalizer.CounterSite]] = []
    for site in layout.sites(where: \.isCounter) {
      guard let tests = site.tests else {
        throw refusal("the Counter is nested in too many optionals", at: site)
      }
      if !types.contains(site.layout.feature) {
        types.append(site.layout.feature)
        counters.append([])
      }
      let index = types.firstIndex(of: site.layout.feature) ?? 0
      counters[index].append(Normalizer.CounterSite(offset: site.offset, tests: UnsafeBufferPointer(lasting: tests)))
      // Count distinct offsets, because counters in different cases of an enum share their bytes.
      if Set(counters[index].map(\.offset)).count >= firstFreshCounter {
        throw refusal("a state can hold at most \(firstFreshCounter - 1) counters of one type", at: site)
      }
    }
    return counters
  }

  func actions(wrappedBy wrap: Normalizer.Wrapping) -> [ActionTable] {
    guard let normalizer else { return rawActions }
    let own = normalizer.pointee
    let ghostsAlone = UnsafeMutablePointer.copying([
      Normalizer(constants: own.constants, ghosts: own.ghosts, counters: .init(lasting: []))
    ])
    return rawActions.map { action in
      var action = action
      if hasCounters { action.unnumbered = wrap(action.expand, ghostsAlone) }
      action.expand = wrap(action.expand, normalizer)
      action.bare = action.unnumbered
      return action
    }
  }

  /// Adapts a step property so that it sees the counters after a step before they are renumbered, and can compare them
  /// with the old ones.
  func adapted(_ property: PropertyTable, to actions: [ActionTable]) throws(SpecificationError) -> PropertyTable {
    func refusal(_ reason: String) -> SpecificationError { .formula(property.name, property.location, reason: reason) }
    if let abstract = property.refinement?.abstract, abstract.layout.has({ $0.isCounter || $0 == .processes }) {
      throw refusal("the abstract specification cannot have counters or roles")
    }
    guard let renumber else { return property }
    if case .temporal(let temporal) = property.predicate, temporal.hasSteps {
      throw refusal(
        "a formula about steps cannot be checked if the state contains a Counter, "
          + "because counters are renumbered after each step")
    }
    return property.judgingSteps(of: actions.compactMap(\.unnumbered), Packing(layout), normalizedBy: renumber)
  }

  /// Replays a path without renumbering its counters. Each fresh counter gets the next unused number.
  var growingStates: ((_ initial: [UInt64], [Path.Choice]) -> [[UInt64]]?)? {
    guard hasCounters, let normalizer else { return nil }
    let counters = normalizer.pointee.counters
    let actions = rawActions.map(\.expand)
    let packing = Packing(layout)
    let limit = separatesCrashes ? RoleTable.firstShiftedCounter : firstFreshCounter
    return { initial, choices in
      var states = [initial]
      var greatest = counters.map { sites in sites.map { $0.value(in: initial) }.max() ?? 0 }
      for choice in choices {
        let before = states[states.count - 1]
        guard var state = successor(of: before, by: actions[choice.action], choice.ordinal) else { return nil }
        state.withUnsafeMutableBytes { normalizer.pointee.inherit($0.baseAddress!, from: before) }

        for (type, sites) in counters.enumerated() {
          let values = sites.map { $0.value(in: state) }
          let fresh = Set(values.filter { $0 >= firstFreshCounter }).sorted()
          for (site, value) in zip(sites, values) {
            guard let rank = fresh.firstIndex(of: value) else { continue }
            state.withUnsafeMutableBytes { $0[site.offset] = UInt8(truncatingIfNeeded: greatest[type] + 1 + rank) }
          }
          greatest[type] += fresh.count
          if greatest[type] >= limit { return nil }
        }

        packing.clearUnusedPayloads(&state)
        states.append(state)
      }
      return states
    }
  }
}

extension LoweredRole {
  fileprivate var runsOnCrashAfterEffect: Bool {
    declaration.crashes != .never && threads.contains { !$0.graph.cleanups.isEmpty }
      && steps.contains { $0.step.crashBeforeReply != nil || $0.step.crashBeforeSending != nil }
  }
}
