import DistCheckKernel
import DistCheckRuntime

/// Records the hashes of the states that some walks have visited, and finds fair lassos that stay within these states.
///
/// A walk never returns to a state, but it sees the steps that would do so. Those steps close loops, and a fair loop
/// may need several of them. So temporal properties are checked on all steps between the recorded states.
final class WalkedStates {
  private let system: TransitionSystem
  private let search: SearchFunction
  private let packed: UnsafeMutablePointer<UInt64>
  /// Maps the hash of each state to the first walk that visited the state.
  private var walks: [UInt64: Int] = [:]

  /// Returns nil if there is no search function, or no temporal property that walks can check.
  init?(_ system: TransitionSystem, search: SearchFunction?) {
    guard let search, system.admitsWalkedLassos else { return nil }
    self.system = system
    self.search = search
    packed = .allocate(capacity: system.packing.width)
  }

  deinit { packed.deallocate() }

  func insert(_ hash: UInt64, walk: Int) { walks[hash] = min(walk, walks[hash] ?? walk) }

  private func walk(to state: UnsafeRawPointer) -> Int? {
    system.packing.pack(state.assumingMemoryBound(to: UInt64.self), into: packed)
    return walks[hash(packed, width: system.packing.width)]
  }

  func takeFindings(timeout: Duration?) -> [WalkFinding] {
    defer { walks.removeAll(keepingCapacity: true) }

    let temporal = system.properties.indices.filter { system.properties[$0].isTemporal }
    var walked = system
    walked.properties = temporal.map { system.properties[$0] }
    walked.isWithinConstraint = { [self] in walk(to: $0) != nil && system.isWithinConstraint($0) }
    walked.mayStop = { _ in true }
    // Walks record complete states, so no reduction may apply.
    walked.isSymmetric = false
    walked.reductions.erasure = nil
    walked.reductions.abstractView = nil

    let result = search(walked, Bounds(timeout: timeout), 1)

    func finding(_ kind: WalkFinding.Kind, _ trace: Trace) -> WalkFinding {
      let states = (try? trace.path.states(in: system)) ?? []
      return WalkFinding(
        walk: states.compactMap { walk(to: system.canonical($0)) }.max() ?? 0, kind: kind, path: trace.path)
    }

    if let fault = result.fault, let trace = fault.trace {
      let part: SpecificationPart? = fault.part?.property.map { .property(temporal[$0]) }
      return [finding(.fault(fault.fault, WalkSite(part: part)), trace)]
    }
    return zip(temporal, result.properties).compactMap { index, property in
      property.trace.map { finding(.lasso(property: index, $0), $0) }
    }
  }
}

extension TransitionSystem {
  /// Walks cannot check temporal properties if counters are renumbered: a step might then seem to change nothing, and
  /// fairness would be misjudged.
  package var admitsWalkedLassos: Bool {
    properties.contains(where: \.isTemporal) && actions.allSatisfy { $0.unnumbered == nil }
  }
}
