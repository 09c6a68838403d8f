import DistCheckKernel
import DistCheckRuntime

/// The findings that invalidate a search with reduced calls. Threads only ever add to them.
struct Objections {
  enum Kind: Int, CaseIterable {
    /// A skipped state may be a deadlock.
    case deadlock
    /// A `Step` property is false for a step that changes nothing visible.
    case stuttering
    /// An effect has assigned a whole `Processes`, `Method` or `Service`.
    case replacement
    /// A step has left the state constraint; see `CallReduction.Settings.splitsCrashes`.
    case constraint
    /// The specification has made a new query about its processes, such as `isAt` with another name.
    case observation
    /// A choice that has priority is not private in some state.
    case choice
  }

  private let flags: UnsafeMutablePointer<Bool> = .copying(Kind.allCases.map { _ in false })

  var raised: [Kind] { Kind.allCases.filter { flags[$0.rawValue] } }

  /// Records the objection and restarts the search.
  func raise(_ kind: Kind) -> Never {
    flags[kind.rawValue] = true
    raiseSignal(.objection)
  }
}

/// Tests, in every state of a search, the facts that merging and covering rely on.
///
/// These are the facts, with what happens if one is false:
/// - A read of the inaccessible memory fails. Otherwise, calls are not reduced.
/// - No code inspects messages, or makes a query about processes (such as `isAt`) that the search has not seen before.
///   Otherwise, the search starts again, and no longer merges the steps that this code can observe.
/// - If a state has steps and `mayStop` is false in it, at least one of its steps needs neither a late request nor a
///   fault that the budget limits. If not, a skipped state may be a deadlock. The search starts again without covering,
///   and then without merging.
/// - Every `Step` property holds for a step that leaves the state unchanged. Otherwise, a merged step could violate it,
///   so calls are not reduced.
/// - No effect replaces a `Processes`, `Method` or `Service` value. Otherwise, calls are not reduced.
/// - Every choice with priority passes its four tests. Otherwise, the search starts again, and gives no choice
///   priority.
/// - The requests that are served at once would change nothing. Otherwise, the search starts again, and no longer
///   serves the offending request at once. If a trial request fails or takes too long, the search leaves all late
///   requests in flight.
/// - No step has an evaluation error. Otherwise, the plain search runs, so that the error is reported at the right
///   step.
final class MergeMonitor {
  /// An action other than a crash.
  private struct Move {
    let expand: Closure
    /// Whether an instance needs a late request or a fault, which a skipped state may lack.
    let isOptional: Closure
  }

  private let objections: Objections
  private let versions: UnsafeBufferPointer<(current: UnsafeMutablePointer<Int>, assumed: Int)>
  /// The bytes of a state that no step may change: the marks of the services and of the roles.
  private let marks: UnsafeBufferPointer<(offset: Int, value: UInt8, mask: UInt8)>
  private let stepProperties: UnsafeBufferPointer<Closure>
  private let constraint: Closure
  private let mayStop: Closure
  /// The actions that the deadlock test tries. The list is empty if no step needs a late request or a limited fault,
  /// because the search then reaches every deadlock.
  private let moves: UnsafeBufferPointer<Move>
  // These keep the contexts of the closures alive.
  private let system: TransitionSystem
  private let tests: [OptionalInstances]

  init(_ rules: MergeRules, _ objections: Objections) {
    let system = rules.system
    self.system = system
    self.objections = objections
    versions = .init(lasting: rules.programs.roles.flatMap(\.observations).map { ($0.version, $0.version.pointee) })
    constraint = Closure(of: system.isWithinConstraint)
    mayStop = Closure(of: system.mayStop)
    stepProperties = .init(
      lasting: system.properties.compactMap {
        if case .step(let holds) = $0.writtenPredicate ?? $0.predicate { Closure(ofStep: holds) } else { nil }
      })

    var marks: [(offset: Int, value: UInt8, mask: UInt8)] = rules.channels.map {
      ($0.replies.transport, $0.mark << InertRequests.markShift, UInt8.max << InertRequests.markShift)
    }
    for role in rules.programs.roles {
      let offset = role.table.pointee.header + MemoryLayout<ProcessHeader>.offset(of: \.isErased)!
      marks.append((offset, system.initialStates[0].withUnsafeBytes { $0[offset] }, 1))
    }
    self.marks = .init(lasting: marks)

    // Servers come first, because most states have a request in flight.
    let servers = rules.programs.servers.values.joined().sorted()
    let actions = (servers + system.actions.indices).withoutRepetitions.filter { !system.actions[$0].isCrash }
    let tests = actions.map { OptionalInstances(of: $0, rules) }
    let moves = zip(actions, tests).map {
      Move(expand: Closure(of: system.actions[$0].expand), isOptional: Closure(ofInstance: $1.contains))
    }
    self.tests = tests
    self.moves = .init(
      lasting: rules.faultCounts.isEmpty && !rules.channels.contains(where: \.hasLateRequests) ? [] : moves)
  }

  /// Whether the specification has made a query, such as `isAt`, that was not known when the merge rules were built.
  var hasNewObservations: Bool { versions.contains { $0.current.pointee != $0.assumed } }

  /// - Returns: Whether the state is within the state constraint, so that its steps matter.
  func check(_ state: UnsafeRawPointer) -> Bool {
    if hasNewObservations { objections.raise(.observation) }
    for mark in marks where state.load(fromByteOffset: mark.offset, as: UInt8.self) & mark.mask != mark.value {
      objections.raise(.replacement)
    }

    guard constraint.holds(state) else { return false }
    for property in stepProperties where !property.holds(state, state.word) { objections.raise(.stuttering) }
    if hasOnlyOptionalSteps(state) && !mayStop.holds(state) { objections.raise(.deadlock) }
    return true
  }

  /// Whether the state has steps that change it, but all of them need a late request or a fault that a skipped state may
  /// lack. The search itself checks the states that no step changes.
  private func hasOnlyOptionalSteps(_ state: UnsafeRawPointer) -> Bool {
    var hasSteps = false
    for move in moves {
      var ordinal = move.expand.firstEnabled(in: state, from: 0)
      while ordinal >= 0 {
        if move.isOptional.holds(state, ordinal.word) {
          hasSteps = true
        } else if system.packing.changes(state.assumingMemoryBound(to: UInt64.self), move.expand.expand, ordinal) {
          return false
        }
        ordinal = move.expand.firstEnabled(in: state, from: ordinal + 1)
      }
    }
    return hasSteps
  }
}

/// The instances of an action that may be enabled in an explored state, but disabled in a skipped state that it covers.
private struct OptionalInstances {
  let contains: (_ state: UnsafeRawPointer, _ ordinal: Int) -> Bool

  init(of index: Int, _ rules: MergeRules) {
    let action = rules.system.actions[index]
    let isLimited = !rules.isUnlimited(action.fault)
    let channel = rules.channel(ofAction: index).map { rules.channels[$0] }
    // Without covering, an extra request can only come from a caller that has sent it early and then crashed.
    let hasExtras = channel.map { rules.isCovered($0) || $0.service.callers.contains(where: rules.canCrash) } ?? false
    let list = hasExtras ? channel?.requests : nil

    contains = { [isFaulty = action.isFaulty, messageOffset = action.messageOffset] state, ordinal in
      if isLimited && isFaulty?(state, ordinal) ?? true { return true }
      guard let list, let offset = messageOffset?(state, ordinal), offset < list.countOffset else { return false }
      return list.mayBeExtra((offset - list.first) / list.stride, in: state)
    }
  }
}

extension RequestList {
  /// Whether a request is late and, if the transport keeps the order, on a connection that a crash may have closed.
  fileprivate func mayBeExtra(_ index: Int, in state: UnsafeRawPointer) -> Bool {
    let own = request(index, in: state)
    guard own[marks] & Self.lateMark != 0 else { return false }
    guard state.load(fromByteOffset: transport, as: Transport.self).isFIFO else { return true }

    return (index..<count(in: state)).contains { later in
      let other = request(later, in: state)
      return other[marks] & Self.endMark != 0 && (bodySize..<marks).allSatisfy { other[$0] == own[$0] }
    }
  }
}
