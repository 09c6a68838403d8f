import DistCheckKernel
import DistCheckRuntime
import DistCheckSaturation

/// Looks for any real execution that reproduces a finding, among the states that have the most messages in flight.
///
/// The search is breadth-first, and skips a state if an earlier one has the same core and at least the same messages. So
/// it gets much deeper than an ordinary search. It can miss an execution, for example on a FIFO network, and therefore
/// proves nothing if it finds none.
struct MaximalStateSearch {
  let finding: SaturationFinding
  let interpreter: MoveInterpreter
  let control: UnsafeMutablePointer<SearchControl>

  private static let stateLimit: Int = 250_000
  /// A protocol that resends can have any number of incomparable states with one core, and comparing them all is slow.
  private static let maxStatesPerCore: Int = 32

  /// The messages of the states that were kept, as sorted hashes, by the hash of their core.
  private typealias Kept = [UInt64: [[UInt64]]]

  private struct Node {
    var packed: [UInt64]
    var path: (parent: Int, choice: Path.Choice)?
    var initial: Int
  }

  private var system: TransitionSystem { interpreter.system }

  /// - Parameter memory: The number of bytes that the search may use.
  func path(within memory: Int) -> Path? {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let limit = min(Self.stateLimit, memory / (512 + 16 * system.layout.words))
    var kept: Kept = [:]
    var nodes: [Node] = system.initialStates.enumerated().filter { keep($1, in: &kept) }.map {
      Node(packed: system.packing.pack($1), initial: $0)
    }

    var index = 0
    while index < nodes.count && nodes.count < limit && !control.pointee.isLeft {
      defer { index += 1 }
      let state = system.packing.unpack(nodes[index].packed)
      guard interpreter.mayContinue(from: state) else { continue }

      // Losing a message leads to a state that would be skipped. An action that fails, as on a full network, is left out.
      for action in system.actions.indices where system.actions[action].lossOffset == nil {
        let steps = unlessFailing { Optional(scan.steps(from: state, action: action)) }
        for (choice, target) in steps ?? [] where keep(target, in: &kept) {
          nodes.append(Node(packed: system.packing.pack(target), path: (index, choice), initial: nodes[index].initial))
          if interpreter.confirms(finding, target, after: state) { return path(toLastOf: nodes) }
        }
      }
    }
    return nil
  }

  /// Returns false if the state is to be skipped.
  private func keep(_ state: [UInt64], in kept: inout Kept) -> Bool {
    let core = hash(interpreter.networks.core(of: state), width: state.count)
    let messages = interpreter.networks.messages(in: state).map { hash($0, width: $0.count) }.sorted()
    guard !kept[core, default: []].contains(where: { Self.includes($0, messages) }) else { return false }

    kept[core, default: []].removeAll { Self.includes(messages, $0) }
    guard kept[core, default: []].count < Self.maxStatesPerCore else { return false }
    kept[core, default: []].append(messages)
    return true
  }

  /// Whether a sorted list has each element of another at least as often.
  private static func includes(_ all: [UInt64], _ some: [UInt64]) -> Bool {
    var found = 0
    for element in all where found < some.count && element == some[found] { found += 1 }
    return found == some.count
  }

  private func path(toLastOf nodes: [Node]) -> Path {
    let last = nodes[nodes.count - 1]
    let steps = sequence(first: last) { $0.path.map { nodes[$0.parent] } }.compactMap(\.path?.choice)
    return Path(initial: last.initial, choices: steps.reversed())
  }
}
