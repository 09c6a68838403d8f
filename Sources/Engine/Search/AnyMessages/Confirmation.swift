import DistCheckKernel
import DistCheckSaturation

/// Turns the findings of a saturated search into traces of the specification, or says why that is not possible.
struct Confirmation {
  private let search: SaturatedSearch
  private let interpreter: MoveInterpreter
  private let control: UnsafeMutablePointer<SearchControl>
  private var system: TransitionSystem { interpreter.system }

  init(_ system: TransitionSystem, _ search: SaturatedSearch, _ control: UnsafeMutablePointer<SearchControl>) {
    self.search = search
    self.control = control
    interpreter = MoveInterpreter(system, search.networks)
  }

  func trace(to finding: SaturationFinding) -> Trace? {
    guard let path = execution(to: finding, by: interpreter)?.path, let last = try? path.states(in: system).last else {
      return nil
    }
    return try? Trace(path, of: system, failing: interpreter.failingChoice(finding, in: last))
  }

  /// Looks for any execution that violates a property or reaches a goal, with two searches of limited size.
  ///
  /// A saturated search finds the shortest paths first. Those paths often rely on duplicated messages, even when a
  /// longer path would need no duplicates.
  func trace(
    like finding: SaturationFinding, deciding property: Int, _ setup: SearchSetup, within time: Duration?,
    by plainSearch: SearchFunction
  ) -> Trace? {
    var plain = system
    plain.reductions.erasure = nil
    plain.mayStop = { _ in true }
    plain.properties = [system.properties[property]]
    if case .sometimes(let holds) = plain.properties[0].predicate {
      plain.properties[0].predicate = .always { !holds($0) }
    }

    // One thread, so that the state limit cuts the search at the same place in every run.
    let bounds = Bounds(maxStates: 1_000_000, timeout: time, memory: max(0, setup.bounds.memory - search.byteCount))
    let ordinary = plainSearch(plain, bounds, 1)
    var path = ordinary.properties[0].trace?.path
    if path == nil && !ordinary.isComplete {
      let deeper = MaximalStateSearch(finding: finding, interpreter: interpreter, control: control)
      path = deeper.path(within: bounds.memory)
    }
    return path.flatMap { try? Trace($0, of: system) }
  }

  func obstacle(to finding: SaturationFinding) -> String {
    if control.pointee.isLeft { return "the search was stopped before the execution had been replayed" }

    let limit = isBudgeted ? "the transport or the fault budget" : "the transport"
    if let record = moves(to: finding, reordering: false)?.first(where: \.duplicates)?.message {
      let message = system.layout.networks[Int(record[0])].list.element.value(at: Array(record.dropFirst()))
      return "the execution needs a duplicate of \(message), which \(limit) does not allow; "
        + "allow duplicates to get a trace, or raise the network's capacity if the protocol can send the copies itself"
    }
    if moves(to: finding, reordering: true) != nil {
      return "the execution needs messages to be lost or reordered in a way that \(limit) does not allow; "
        + "use .unordered.losing.duplicating to get a trace"
    }
    return
      "the execution could not be replayed; to get a trace, try raising the network's capacity, or a guard's bound on its count"
  }

  private var isBudgeted: Bool {
    [FaultKind.loss, .duplication].contains { system.faultLimits?.allowsAnyNumber(of: $0) == false }
  }

  /// Looks for an execution that reproduces the finding if the networks may duplicate any number of messages and, if
  /// `reordering` is true, also lose and reorder them.
  private func moves(to finding: SaturationFinding, reordering: Bool) -> [NetworkMove]? {
    var relaxed = system
    for site in system.layout.networks {
      for index in relaxed.initialStates.indices {
        site.relaxTransport(in: &relaxed.initialStates[index], reordering: reordering)
      }
    }
    // The outline already keeps all other faults within the budget.
    for (index, action) in system.actions.enumerated() where isBudgeted {
      relaxed.actions[index].expand = action.bare ?? action.expand
    }

    guard isBudgeted || relaxed.initialStates != system.initialStates else { return nil }
    return execution(to: finding, by: MoveInterpreter(relaxed, search.networks))?.moves
  }

  private func execution(to finding: SaturationFinding, by interpreter: MoveInterpreter) -> (
    moves: [NetworkMove], path: Path
  )? {
    guard let outline = Outline(to: finding, of: search, in: system) else { return nil }
    let concretization = Concretization(outline: outline, finding: finding, interpreter: interpreter, control: control)
    return concretization.execution().flatMap(concretization.shortened)
  }
}
