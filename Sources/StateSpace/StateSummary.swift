internal import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime

/// The reachable states and transitions of a small system as numbers that another version of it can be compared with.
public struct StateSummary {
  /// Names of fields, as traces show them.
  public var fields: [String]
  /// A hash of what each state looks like, in the order of a breadth-first search.
  public var states: [UInt64]
  /// The same of each transition: state, action with arguments, state.
  public var transitions: [UInt64]

  /// - Parameters:
  ///   - fields: Only these are looked at; all where it is nil.
  ///   - limit: The most states.
  /// - Returns: nil where there are more, or the specification fails, or the search is interrupted.
  public init?(of system: TransitionSystem, fields wanted: Set<String>?, limit: Int) {
    guard let graph = try? StateGraph(system, limit: limit, isStopped: { ce_interrupted() }) else { return nil }
    fields = system.layout.value(at: system.initialStates[0]).lines().map(\.path)
    states = (0..<graph.count).map { node in
      var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
      for line in system.layout.value(at: graph.states[node]).lines() where wanted?.contains(line.path) ?? true {
        hash = mix(hash, "\(line.path)=\(line.text)")
      }
      return hash
    }
    transitions = []
    for node in 0..<graph.count {
      for edge in graph.edges(from: node) {
        let action = system.actions[Int(edge.action)]
        let title = TransitionSystem.title(action.name, action.arguments(graph.states[node], Int(edge.ordinal)))
        transitions.append(mix(mix(states[node], title), states[Int(edge.target)]))
      }
    }
  }

  /// A shortest path to one of the states.
  public static func trace(to state: Int, of system: TransitionSystem) -> Trace? {
    guard let graph = try? StateGraph(system), state < graph.count else { return nil }
    return try? Trace(graph.path(to: state), of: system)
  }
}
