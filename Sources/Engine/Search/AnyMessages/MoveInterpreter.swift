import DistCheckKernel
import DistCheckSaturation

/// Executes `NetworkMove`s in the specification as it is written, with its own transports, capacities and fault budget.
final class MoveInterpreter {
  let system: TransitionSystem
  let networks: Networks
  private let scan: SuccessorScan
  private let sites: [Layout.NetworkSite]
  /// For each network, the actions that take a message from it. Those that only lose it come last.
  private let consumers: [[Int]]

  init(_ system: TransitionSystem, _ networks: Networks) {
    self.system = system
    self.networks = networks
    scan = SuccessorScan(system)
    sites = system.layout.networks
    consumers = sites.indices.map { network in
      let all = system.actions.indices.filter { system.network(of: system.actions[$0]) == network }
      return all.filter { system.actions[$0].lossOffset == nil } + all.filter { system.actions[$0].lossOffset != nil }
    }
  }

  deinit { scan.deallocate() }

  func moves(consuming messages: [[UInt64]]) -> [NetworkMove] {
    messages.flatMap { message in consumers[Int(message[0])].map { NetworkMove(action: $0, message: message) } }
  }

  /// Executes a move in a state, or returns nil if the move is not enabled or has an evaluation error.
  ///
  /// - Parameter messages: The messages in the state.
  func take(_ move: NetworkMove, from state: [UInt64], with messages: [[UInt64]]) -> (
    choice: Path.Choice, target: [UInt64]
  )? {
    var choice = Path.Choice(action: move.action, ordinal: move.ordinal)
    if let message = move.message {
      guard let position = messages.firstIndex(of: message) else { return nil }
      let slot = position - messages.firstIndex { $0[0] == message[0] }!
      let hasTwoReceipts =
        system.actions[move.action].networkOffset != nil && sites[Int(message[0])].duplicates(in: state)
      if move.duplicates && !hasTwoReceipts { return nil }
      choice.ordinal = hasTwoReceipts ? 2 * slot + (move.duplicates ? 1 : 0) : slot
    }

    return unlessFailing { [self, choice] in scan.successor(of: state, choice) }.map { (choice, system.canonical($0)) }
  }

  /// The state without its messages and fault counters, so that losing or duplicating a message does not change it.
  func ownCore(of state: [UInt64]) -> ArraySlice<UInt64> {
    networks.core(of: state).prefix((system.ownLayout ?? system.layout).words)
  }

  /// Whether a state is within the state constraint, apart from any bound on messages.
  func mayContinue(from state: [UInt64]) -> Bool {
    unlessFailing { [self] in evaluating { system.isWithinConstraint(networks.core(of: state)) } } ?? false
  }

  /// Whether a state, or the step that leads to it, reproduces a finding of the saturated search.
  func confirms(_ finding: SaturationFinding, _ state: [UInt64], after previous: [UInt64]?) -> Bool {
    let isFound: () -> Bool
    switch finding.part {
    case .action: return failingChoice(finding, in: state) != nil
    case .constraint, .mayStop: isFound = { [self] in system.isWithinConstraint(state) }
    case .property(let index):
      switch system.properties[index].predicate {
      case .always(let holds): isFound = { !holds(state) }
      case .sometimes(let holds): isFound = { holds(state) }
      case .step(let holds): isFound = { previous.map { !holds($0, state) } ?? false }
      case .possible, .temporal: return false
      }
    }

    var result = false
    let message = errorMessage { result = evaluating(isFound) }
    return finding.error == nil ? result : message == finding.error?.message
  }

  func failingChoice(_ finding: SaturationFinding, in state: [UInt64]) -> Path.Choice? {
    guard case .action(let action) = finding.part, mayContinue(from: state) else { return nil }
    let count = unlessFailing { [self] in system.actions[action].instanceCount(state) } ?? 0
    return (0..<count).lazy.map { Path.Choice(action: action, ordinal: $0) }.first { choice in
      errorMessage { [self] in _ = scan.successor(of: state, choice) } == finding.error?.message
    }
  }

  private func errorMessage(of body: @escaping () -> Void) -> String? {
    // Without its frames, an error would also lack the message of Swift's runtime, which the finding has.
    do { try catchingTraps(body) } catch { return error.message }
    return nil
  }
}
