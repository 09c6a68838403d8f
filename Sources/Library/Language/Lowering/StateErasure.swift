import DistCheckKernel

/// Erases the ghost fields that no property reads, and the locals that are dead. It also stores counters in the bits
/// that their ranks need.
///
/// The actions are not changed. Instead, flags in the state say which values are erased, and successors inherit the
/// flags.
final class StateErasure: Erasure {
  private(set) var ghosts: [GhostField] = []
  private var ghostSites: [[Layout.Site]] = []
  private let roles: [LoweredRole]
  private let flows: [Int: (role: Int, flow: LoweredRole.Flow)]
  private let normalizer: UnsafePointer<Normalizer>?
  /// For each role, the locals that are never reset; see `ProcessHeader.watched`.
  private var watched: [UInt64]
  /// For each role, thread and program counter, the locals that are known to be read before they are written.
  private var live: [[UInt64]]
  /// Whether the search may set the state flags that make steps report reads of erased values.
  private let allowsMarks: Bool

  /// Returns nil if there is nothing to erase.
  init?(of system: TransitionSystem, _ programs: ProgramLowering, _ normalizer: UnsafePointer<Normalizer>?) {
    roles = programs.roles
    flows = programs.flows
    self.normalizer = normalizer
    allowsMarks = !system.failsToRefineAtOnce
    watched = roles.map { _ in 0 }
    live = roles.map { Array(repeating: 0, count: $0.threads.count * RoleTable.maxLines) }

    let sites = system.layout.sites { $0 == .ghost }
    let names = sites.map(\.field).withoutRepetitions
    ghosts = names.map { GhostField(name: $0, isStored: false) }
    ghostSites = names.map { name in sites.filter { $0.field == name } }

    guard !ghosts.isEmpty || !roles.isEmpty || system.layout.has(\.isCounter) else { return nil }
    if !allowsMarks { _ = keepEverything() }
  }

  private static let liveCount = RoleTable.maxThreads * RoleTable.maxLines

  private func dead(_ role: Int, at index: Int) -> UInt64 {
    roles[role].resettable & ~watched[role] & ~(index < live[role].count ? live[role][index] : 0)
  }

  private func resets(_ role: Int) -> Bool {
    let anywhere = roles[role].threads.enumerated().map { number, thread in
      thread.graph.lines.indices.reduce(0) { $0 | dead(role, at: number * RoleTable.maxLines + $1) }
    }
    return anywhere.reduce(.max, &) != 0
  }

  /// Whether a role's steps have to report reads of dead locals, or reads by unnamed conditions.
  private func isMarked(_ role: Int) -> Bool { resets(role) || allowsMarks && roles[role].races != nil }

  var resettableBytes: Set<Int> {
    var bytes: Set<Int> = []
    for declaration in roles.map(\.declaration) {
      for process in 0..<declaration.count {
        let entry = declaration.offset + process * declaration.entryStride
        bytes.formUnion(entry..<entry + declaration.localBytes)
      }
    }
    return bytes
  }

  // MARK: Erasing

  func erasing(_ system: TransitionSystem) -> TransitionSystem {
    for role in roles.indices {
      for index in 0..<Self.liveCount {
        roles[role].table.pointee.deadLocals[index] = roles[role].declaration.bytes(ofLocals: dead(role, at: index))
      }
    }

    var erased = system
    let states = system.initialStates.map { state in
      var state = ghosts.indices.filter { !ghosts[$0].isStored }.reduce(state) { erasing(ghost: $1, in: $0) }
      state.withUnsafeMutableBytes { bytes in
        for role in roles.indices where isMarked(role) { resetLocals(of: role, in: bytes.baseAddress!) }
        normalizer?.pointee.renumber(bytes.baseAddress!)
      }
      return state
    }

    erased.setLayout(erasing(system.layout), initialStates: states)
    erased.ownLayout = system.ownLayout.map { erasing($0) }
    erased.presentation.growth = nil
    return erased
  }

  func erasing(ghost: Int, in state: [UInt64]) -> [UInt64] {
    var state = state
    state.withUnsafeMutableBytes { bytes in
      for site in ghostSites[ghost] {
        for byte in site.offset..<site.offset + site.layout.size { bytes[byte] = 0 }
        bytes[site.offset + site.layout.size - 1] = UInt8(ghost + 1)
      }
      // Renumber the counters, because erasing some of them may have left gaps.
      normalizer?.pointee.renumber(bytes.baseAddress!)
    }
    return state
  }

  private func resetLocals(of role: Int, in state: UnsafeMutableRawPointer) {
    let table = roles[role].table
    let declaration = roles[role].declaration
    let header = UnsafeMutablePointer(mutating: table.pointee.header(in: state))
    header.pointee.isErased = true
    header.pointee.watched = watched[role]
    for process in 0..<declaration.count {
      let entry = state + declaration.offset + process * declaration.entryStride
      let lines = (entry + declaration.localBytes).assumingMemoryBound(to: UInt8.self)
      RoleTable.reset(table.pointee.dead(at: lines), at: entry, table)
    }
  }

  private func erasing(_ layout: Layout) -> Layout {
    layout.withRankedCounters.changingFeatures { part, field in
      switch part.feature {
      case .ghost? where ghosts.contains { !$0.isStored }:
        // Every ghost needs room for its "erased" flag, because an effect can copy an erased ghost into one that is
        // kept.
        guard case .hidden(var mark, var value) = part.kind else { return }
        mark.layout = Layout(
          typeName: "mark", size: 1, stride: 1, kind: .ordinal((0...ghosts.count).map { .integer($0) }))
        if ghosts.contains(GhostField(name: field, isStored: false)) {
          value.layout = Layout(typeName: value.layout.typeName, size: 0, stride: 1, kind: .ordinal([.name("…")]))
        }
        part.kind = .hidden(mark, behind: value)
      case .processes?:
        guard let role = roles.firstIndex(where: { $0.name == field }), isMarked(role) else { return }
        roles[role].describeHeader(in: &part, watched: watched[role])
      default: break
      }
    }
  }

  // MARK: Learning

  func learn(from fault: EvaluationError, isOfAction: Bool) -> ErasureLesson {
    let before = knowledge
    switch ErasedRead(fault) {
    case .ghost(let number)? where ghosts.indices.contains(number - 1):
      let name = ghosts[number - 1].name
      guard !isOfAction else {
        return .misuse(
          "it reads the ghost field \(name), which only properties can read; to use the old value in an effect, call "
            + "$\(name.split(separator: ".").last ?? "").update { … }")
      }
      ghosts[number - 1].isStored = true
    case .locals(let bytes, let place)? where roles.indices.contains(place / Self.liveCount):
      let role = place / Self.liveCount
      live[role][place % Self.liveCount] |= roles[role].declaration.locals(containing: bytes)
    case .watched(let bytes, let lineTable)?:
      // Update every matching role, because roles with the same type and lines share one line table.
      for role in roles.indices where Int(bitPattern: roles[role].lineTable) == lineTable {
        watched[role] |= bytes | roles[role].declaration.locals(containing: bytes)
      }
    case .condition(let number, let offset)?:
      for role in roles { role.races?.learn(condition: number, reads: offset) }
    default: return .unrelated
    }
    return knowledge != before || keepEverything() ? .learned : .unrelated
  }

  /// Keeps the ghosts and locals that are read, using a compiler's live-variable analysis (Kildall, "A Unified Approach
  /// to Global Program Optimization", 1973).
  func keep(_ accesses: StateAccesses) {
    for (index, sites) in ghostSites.enumerated() {
      let bytes = sites.flatMap { $0.offset..<$0.offset + $0.layout.size }
      if !accesses.observed.isDisjoint(with: bytes) { ghosts[index].isStored = true }
    }

    for role in roles.indices {
      let declaration = roles[role].declaration
      func locals(_ bytes: Set<Int>, of process: Int) -> UInt64 {
        let entry = declaration.offset + process * declaration.entryStride
        return declaration.locals.filter { !bytes.isDisjoint(with: entry + $0.offset..<entry + $0.offset + $0.size) }
          .reduce(0) { $0 | 1 << UInt64($1.offset) }
      }

      var edges: [(flow: LoweredRole.Flow, read: UInt64, kept: UInt64)] = []
      for process in 0..<declaration.count {
        watched[role] |= locals(accesses.observed, of: process)
        for step in accesses.steps {
          if let (owner, flow) = flows[step.action], owner == role,
            !flow.ordinalIdentifiesProcess || step.ordinal % declaration.count == process
          {
            edges.append((flow, locals(step.read, of: process), locals(step.kept, of: process)))
          } else {
            watched[role] |= locals(step.read, of: process)
          }
        }
      }

      var before: [UInt64]
      repeat {
        before = knowledge
        for (flow, read, kept) in edges {
          let needed = read | kept & flow.targets.reduce(0) { $0 | live[role][$1] }
          for source in flow.sources { live[role][source] |= needed }
        }
      } while knowledge != before
    }
  }

  func keepForFairness(of actions: [ActionTable]) {
    // Keep all locals at a fair step that loops back to its own line, or the step could seem to change nothing.
    // Timeouts are exempt, because they only resend a request.
    for (index, (role, flow)) in flows where actions[index].fairness.strength != nil && actions[index].fault != .delay {
      for line in flow.sources where flow.targets.contains(line) { live[role][line] = .max }
    }
  }

  func keepEverything() -> Bool {
    let erases = ghosts.contains { !$0.isStored } || roles.indices.contains(where: resets)
    for index in ghosts.indices { ghosts[index].isStored = true }
    watched = watched.map { _ in .max }
    return erases
  }

  var knowledge: [UInt64] {
    get {
      let stored: [UInt64] = ghosts.map { $0.isStored ? 1 : 0 }
      return stored + watched + live.joined() + roles.compactMap(\.races).flatMap(\.knowledge)
    }
    set {
      guard newValue.count == knowledge.count else { return }
      var words = newValue[...]
      for index in ghosts.indices { ghosts[index].isStored = words.removeFirst() != 0 }
      watched = watched.map { _ in words.removeFirst() }
      live = live.map { $0.map { _ in words.removeFirst() } }
      for races in roles.compactMap(\.races) { races.knowledge = races.knowledge.map { _ in words.removeFirst() } }
    }
  }
}

extension TransitionSystem {
  /// Whether an initial state violates a refinement. The check recognises such states by their bytes, so erasure must
  /// not set flags in them.
  var failsToRefineAtOnce: Bool {
    properties.contains { if case .always = $0.predicate { $0.refinement != nil } else { false } }
  }
}
