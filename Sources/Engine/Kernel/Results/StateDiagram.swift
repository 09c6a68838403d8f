/// The reachable states of a small system, prepared for drawing. A node is either a group of states that agree on
/// chosen fields, or an action. In the second case, edges show which actions each action enables and disables.
package struct StateDiagram {
  package struct Node {
    /// The name of the action, or an empty string if the node stands for states.
    package var name = ""
    /// The values that the states have in common, each as a path and a text, such as `role[n0]` and `leader`.
    package var parts: [(path: String, text: String)] = []
    /// The number of states that the node stands for.
    package var states: Int
    package var isInitial: Bool
    /// Whether one of the node's states is a deadlock: nothing is enabled, but the system may not stop there.
    package var isDeadlock: Bool = false
    /// The invariants that are false in one of the node's states.
    package var violated: [String] = []

    package init(name: String = "", parts: [(path: String, text: String)] = [], states: Int, isInitial: Bool) {
      self.name = name
      self.parts = parts
      self.states = states
      self.isInitial = isInitial
    }
  }

  package struct Edge: Hashable {
    package enum Kind: String { case step, enables, disables }
    package var from: Int
    package var to: Int
    /// For a step, the name of its action.
    package var text: String
    package var kind: Kind
    /// The step properties that these transitions violate.
    package var violated: [String] = []

    package init(from: Int, to: Int, text: String, kind: Kind) {
      self.from = from
      self.to = to
      self.text = text
      self.kind = kind
    }
  }

  package var nodes: [Node] = []
  /// The edges, each with the number of transitions that it stands for.
  package var edges: [(edge: Edge, count: Int)] = []
  /// The number of states in the whole graph.
  package var states = 0

  package enum Obstacle: Error {
    case tooManyStates, stopped
    case noSuchField(String, [String])
    case fault(EvaluationError)
  }

  package init() {}
}
