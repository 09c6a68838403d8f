import DistCheckKernel
import DistCheckTemporal

/// The product of a `ReversedGraph` with the automaton of one property. Its edges are not stored, but computed when
/// messages are sent along the graph's edges.
///
/// A node is `state × span + automaton state`. The last automaton state means that the automaton has not been entered
/// yet.
final class ReversedProduct {
  /// An edge of the product, as seen by the rank that owns its source node.
  struct Step {
    var node: Int
    var label: Int
    var marks: UInt64
  }

  /// A first-in, first-out queue of nodes whose predecessors have to be notified.
  final class Queue {
    @exclusivity(unchecked) fileprivate var nodes: [Int] = []
    @exclusivity(unchecked) fileprivate var next = 0

    func append(_ node: Int) { nodes.append(node) }
  }

  let graph: ReversedGraph
  let automaton: BuchiAutomaton
  let property: Int
  private let span: Int
  /// For each automaton state, its incoming transitions and their sources.
  private let incoming: [[(source: Int, transition: BuchiAutomaton.Transition)]]
  /// The atoms that are true in each valuation, and for each label.
  let stateLetters: [UInt64]
  let stepLetters: [UInt64]

  init(_ graph: ReversedGraph, _ automaton: BuchiAutomaton, property: Int) {
    self.graph = graph
    self.automaton = automaton
    self.property = property
    let waiting = automaton.states.count
    span = waiting + 1
    let loop = BuchiAutomaton.Transition(target: waiting, positive: 0, negative: 0, marks: 0)
    var incoming = Array(repeating: [(source: Int, transition: BuchiAutomaton.Transition)](), count: span)
    for (source, transitions) in (automaton.states + [automaton.entersAnywhere ? [loop] : []]).enumerated() {
      for transition in transitions { incoming[transition.target].append((source, transition)) }
    }
    self.incoming = incoming
    // Some valuations are empty, because workers number them independently and leave gaps.
    stateLetters = graph.valuations.map { $0.letters.isEmpty ? 0 : $0.letters[property] }
    stepLetters = graph.labels.map { $0.letters.isEmpty ? 0 : $0.letters[property] }
  }

  var waiting: Int { span - 1 }
  var nodes: Range<Int> { 0..<graph.states.count * span }
  /// The memory in use, including the per-node arrays of the algorithms.
  var byteCount: Int { graph.byteCount + 40 * nodes.count }

  func node(state: Int, automatonState: Int) -> Int { state * span + automatonState }
  func state(of node: Int) -> Int { node / span }
  func automatonState(of node: Int) -> Int { node % span }
  func valuation(of node: Int) -> Int { Int(graph.valuationOf[state(of: node)]) }

  /// An identifier for a node that is valid on all ranks.
  func address(of node: Int) -> UInt64 { UInt64(graph.rounds.world.rank) << 44 | UInt64(node) }
  static func place(of address: UInt64) -> (rank: Int, node: Int) { (Int(address >> 44), Int(address & (1 << 44 - 1))) }

  /// Sends a value from each queued node to its predecessors, until the queues of all ranks are empty. This is a
  /// collective operation.
  ///
  /// - Parameters:
  ///   - isDone: Whether this rank knows that all ranks can stop.
  ///   - arrive: Called with each step and the value sent along it. It may add nodes to the queue.
  @inline(__always)
  func propagate(
    _ queue: Queue, isDone: () -> Bool = { false }, value: (_ node: Int) -> UInt64, arrive: (Step, UInt64) -> Void
  ) throws(LivenessOutcome.Obstacle) {
    let rounds = graph.rounds
    let edges = graph.edges
    let valuationOf = graph.valuationOf
    var isBusy: Bool
    func receive(_ words: UnsafeBufferPointer<UInt64>, from rank: Int) {
      for first in stride(from: 0, to: words.count, by: 3) {
        let state = Int(words[first] >> 32)
        let label = Int(words[first] & 0xFFFF_FFFF)
        let letter = stateLetters[Int(valuationOf[state])] | stepLetters[label]
        for (source, transition) in incoming[Int(words[first + 1])] where transition.admits(letter) {
          arrive(
            Step(node: node(state: state, automatonState: source), label: label, marks: transition.marks),
            words[first + 2])
        }
      }
    }

    repeat {
      var room = rounds.share(ofWords: 3)
      isBusy = queue.next < queue.nodes.count
      while room > 0 && queue.next < queue.nodes.count {
        let node = queue.nodes[queue.next]
        queue.next += 1
        let (state, automatonState) = node.quotientAndRemainder(dividingBy: span)
        let value = value(node)
        room -= 1
        if incoming[automatonState].isEmpty { continue }
        for index in edges.indices(ofRow: state) {
          let edge = edges.elements[index]
          let message = rounds.outgoing.baseAddress! + Int(edge.rank)
          message.pointee.append(UInt64(edge.source) << 32 | UInt64(edge.label))
          message.pointee.append(UInt64(automatonState))
          message.pointee.append(value)
          room -= 1
        }
      }

      if queue.next > queue.nodes.count / 2 {
        queue.nodes.removeFirst(queue.next)
        queue.next = 0
      }
    } while try rounds.exchange(isBusy: isBusy, isDone: isDone(), bytes: byteCount, receive)
  }
}
