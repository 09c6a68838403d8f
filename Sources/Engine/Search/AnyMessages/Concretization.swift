import DistCheckKernel
import DistCheckSaturation

/// Looks for a real execution of the specification that follows an `Outline` and reproduces a finding.
///
/// The execution has to send each message when it can, keep a duplicate if it needs the message again, and get rid of
/// other messages if the network is full. A best-first search finds such a schedule.
struct Concretization {
  let outline: Outline
  let finding: SaturationFinding
  let interpreter: MoveInterpreter
  let control: UnsafeMutablePointer<SearchControl>

  private static let stateLimit: Int = 20_000

  private struct Node: Hashable {
    var state: [UInt64]
    var stages: [Int]
  }

  private var initial: [UInt64] { interpreter.system.initialStates[outline.initial] }

  /// The moves of an execution, or nil if none was found.
  func execution() -> [NetworkMove]? {
    if interpreter.confirms(finding, initial, after: nil) { return [] }
    if let moves = schedule(inOrder: true, messageLimit: .max) { return moves }

    // Another order of the stages can need fewer messages at once, or resend a message instead of duplicating it.
    for limit in [1, 2, .max] {
      if let moves = schedule(inOrder: false, messageLimit: limit) { return moves }
    }
    return nil
  }

  private func schedule(inOrder: Bool, messageLimit: Int) -> [NetworkMove]? {
    var nodes = [Node(state: initial, stages: Array(outline.stages.indices))]
    var origins: [(parent: Int, move: NetworkMove)?] = [nil]
    var seen = Set(nodes)
    // There is a queue for each number of remaining stages.
    var queues = [ArraySlice<Int>](repeating: [], count: outline.stages.count) + [[0]]
    let allSends = outline.stages.flatMap(\.sends).map(\.move).withoutRepetitions

    while let queue = queues.firstIndex(where: { !$0.isEmpty }), nodes.count < Self.stateLimit, !control.pointee.isLeft
    {
      let index = queues[queue].removeFirst()
      let node = nodes[index]
      let messages = interpreter.networks.messages(in: node.state)
      guard let stage = node.stages.first, messages.count <= messageLimit, interpreter.mayContinue(from: node.state),
        !inOrder || outline.canFinish(from: stage, with: messages)
      else { continue }

      let sends = inOrder ? outline.stages[stage].sends.map(\.move) : allSends
      for (move, next) in successors(
        of: node, with: messages, advancing: inOrder ? [stage] : node.stages, sending: sends)
      {
        if interpreter.confirms(finding, next.state, after: node.state) {
          return sequence(first: (parent: index, move: move)) { origins[$0.parent] }.map(\.move).reversed()
        }
        guard seen.insert(next).inserted else { continue }
        queues[next.stages.count].append(nodes.count)
        nodes.append(next)
        origins.append((index, move))
      }
    }
    return nil
  }

  private func successors(
    of node: Node, with messages: [[UInt64]], advancing stages: [Int], sending sends: [NetworkMove]
  )
    -> [(NetworkMove, Node)]
  {
    var successors: [(NetworkMove, Node)] = []
    var tried: Set<NetworkMove> = []
    for stage in stages {
      for option in outline.stages[stage].advances where tried.insert(option.move).inserted {
        for move in withDuplicate(option.move) {
          guard let step = interpreter.take(move, from: node.state, with: messages) else { continue }
          successors.append((move, Node(state: step.target, stages: node.stages.filter { $0 != stage })))
        }
      }
    }

    let core = interpreter.ownCore(of: node.state)
    for move in sends.flatMap(withDuplicate) + interpreter.moves(consuming: messages) {
      guard let step = interpreter.take(move, from: node.state, with: messages),
        interpreter.ownCore(of: step.target) == core
      else { continue }
      successors.append((move, Node(state: step.target, stages: node.stages)))
    }
    return successors
  }

  private func withDuplicate(_ move: NetworkMove) -> [NetworkMove] {
    move.message == nil ? [move] : [move, NetworkMove(action: move.action, message: move.message, duplicates: true)]
  }

  // MARK: Shortening

  /// Shortens an execution by removing steps and message duplications that are not needed to reproduce the finding.
  func shortened(_ given: [NetworkMove]) -> (moves: [NetworkMove], path: Path)? {
    guard var best = replay(given) else { return nil }
    var index = best.moves.count - 1
    while index >= 0 && !control.pointee.isLeft {
      var without = best.moves
      without.remove(at: index)
      var single = best.moves
      single[index].duplicates = false

      if let shorter = replay(without) ?? (single == best.moves ? nil : replay(single)) {
        best = shorter
        index = best.moves.count
      }
      index -= 1
    }
    return best
  }

  /// Replays the moves, skipping any that are disabled, and stops once the finding is reproduced.
  private func replay(_ moves: [NetworkMove]) -> (moves: [NetworkMove], path: Path)? {
    var state = initial
    var taken: [NetworkMove] = []
    var path = Path(initial: outline.initial, choices: [])
    if interpreter.confirms(finding, state, after: nil) { return (taken, path) }

    for move in moves where interpreter.mayContinue(from: state) {
      guard let step = interpreter.take(move, from: state, with: interpreter.networks.messages(in: state)) else {
        continue
      }
      taken.append(move)
      path.choices.append(step.choice)
      if interpreter.confirms(finding, step.target, after: state) { return (taken, path) }
      state = step.target
    }
    return nil
  }
}
