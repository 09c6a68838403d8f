import DistCheckCluster
import DistCheckKernel

/// For nodes of a product, the next step on a path to some goal, found by a backward breadth-first search.
final class PathsToGoal {
  /// A step of a path, in a form that is shared with all ranks.
  struct Stride {
    var choice: Path.Choice
    var letter: UInt64
    var marks: UInt64
    var condition: Int
    var enabled: Set<Int>
    var target: UInt64
  }

  private enum Post: UInt8 {
    case unreached
    /// The path ends here.
    case goal
    /// The path enters the automaton here, without taking a step of the system.
    case entry
    case step
    /// The path ends with this step.
    case lastStep
  }

  private let product: ReversedProduct
  private var world: Communicator { product.graph.rounds.world }
  @exclusivity(unchecked) private var posts: [Post]
  @exclusivity(unchecked) private var steps: [(target: UInt64, label: UInt32)]
  private let queue = ReversedProduct.Queue()
  /// The node of an initial state on this rank that can reach the goal. In this node, the automaton has not been
  /// entered yet.
  @exclusivity(unchecked) private var start: Int?

  init(_ product: ReversedProduct) {
    self.product = product
    posts = Array(repeating: .unreached, count: product.nodes.count)
    steps = Array(repeating: (0, 0), count: product.nodes.count)
  }

  private func mark(_ node: Int, _ post: Post, target: UInt64 = 0, label: Int = 0) {
    guard posts[node] == .unreached else { return }
    posts[node] = post
    steps[node] = (target, UInt32(label))
    queue.append(node)
  }

  // MARK: Searches, all of them collectives

  /// Looks for a path from an initial state to a node.
  ///
  /// - Parameter includesWaiting: Whether a node in which the automaton has not been entered can be a goal.
  /// - Returns: The address at which the path begins, or nil if there is no path.
  func searchFromInitialStates(includesWaiting: Bool = false, to isGoal: (Int) -> Bool) throws(LivenessOutcome.Obstacle)
    -> UInt64?
  {
    let waiting = product.waiting
    func reach(_ node: Int, _ post: Post, target: UInt64 = 0, label: Int = 0) {
      guard posts[node] == .unreached else { return }
      mark(node, post, target: target, label: label)
      let state = product.state(of: node)
      let automatonState = product.automatonState(of: node)
      if automatonState == waiting && state < product.graph.initialCount { start = start ?? node }
      let letter = product.stateLetters[product.valuation(of: node)]
      if product.automaton.entries.contains(where: { $0.state == automatonState && $0.admits(letter) }) {
        reach(product.node(state: state, automatonState: waiting), .entry, target: product.address(of: node))
      }
    }

    for node in product.nodes where (includesWaiting || product.automatonState(of: node) != waiting) && isGoal(node) {
      reach(node, .goal)
    }
    try product.propagate(queue, isDone: { start != nil }, value: product.address) { step, target in
      reach(step.node, .step, target: target, label: step.label)
    }
    return world.allGather(start.map { [product.address(of: $0)] } ?? []).joined().first
  }

  /// Looks for a path within the core that ends with a certain step.
  ///
  /// - Parameter isGoal: Given a step and the address of its target, returns whether the path may end with that step.
  /// - Returns: Whether such a path exists.
  func search(
    from address: UInt64, within core: FairCore, to isGoal: (ReversedProduct.Step, UInt64) -> Bool
  ) throws(LivenessOutcome.Obstacle) -> Bool {
    let (rank, start) = ReversedProduct.place(of: address)
    func isReached() -> Bool { rank == world.rank && posts[start] != .unreached }
    try product.propagate(core.queue(), value: product.address) { step, target in
      if core.contains[step.node] && isGoal(step, target) {
        mark(step.node, .lastStep, target: target, label: step.label)
      }
    }
    try product.propagate(queue, isDone: isReached, value: product.address) { step, target in
      if core.contains[step.node] { mark(step.node, .step, target: target, label: step.label) }
    }
    return world.sum(isReached() ? 1 : 0) > 0
  }

  // MARK: Paths

  /// Follows the recorded next steps from a node to the goal. All ranks must call this together.
  func path(from address: UInt64) -> (strides: [Stride], end: UInt64) {
    var strides: [Stride] = []
    var address = address
    var isOver = false
    while !isOver {
      let (rank, node) = ReversedProduct.place(of: address)
      var reader = WordReader(world.allGather(rank == world.rank ? words(at: node) : [])[rank])
      let post = Post(rawValue: UInt8(reader.word()))!
      isOver = post == .goal || post == .lastStep
      if post != .goal { address = reader.word() }
      guard post == .step || post == .lastStep else { continue }
      strides.append(
        Stride(
          choice: Path.Choice(action: reader.number(), ordinal: reader.number()), letter: reader.word(),
          marks: reader.word(), condition: reader.number(), enabled: Set(reader.words().map { Int($0) }),
          target: address))
    }
    return (strides, address)
  }

  private func words(at node: Int) -> [UInt64] {
    var writer = WordWriter()
    writer.put(UInt64(posts[node].rawValue))
    writer.put(steps[node].target)
    guard posts[node] == .step || posts[node] == .lastStep else { return writer.words }
    let number = Int(steps[node].label)
    let valuation = product.valuation(of: node)
    let source = product.automatonState(of: node)
    let target = product.automatonState(of: ReversedProduct.place(of: steps[node].target).node)
    let letter = product.stateLetters[valuation] | product.stepLetters[number]
    // Combine the marks of all matching transitions, because repeating the loop can take each of them in turn.
    let transitions = source == product.waiting ? [] : product.automaton.states[source]
    let label = product.graph.labels[number]
    writer.put(label.choice.action)
    writer.put(label.choice.ordinal)
    writer.put(product.stepLetters[number])
    writer.put(transitions.reduce(0 as UInt64) { $0 | ($1.target == target && $1.admits(letter) ? $1.marks : 0) })
    writer.put(label.condition)
    writer.put(product.graph.valuations[valuation].enabled.map { UInt64($0) })
    return writer.words
  }
}
