internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Hashes of the reachable states and transitions of a small system, for comparison with another version of the system.
///
/// The hashes do not depend on the order in which the specification declares fields and enum cases.
package struct StateSummary {
  /// Names of fields, as traces show them.
  package var fields: [String]
  /// A hash of each state's printed form, in breadth-first order.
  package var states: [UInt64]
  /// A hash of each transition: state, action with arguments, state.
  package var transitions: [UInt64]
  /// How many of the first states are initial states.
  package var initialCount: Int

  /// - Parameters:
  ///   - fields: The fields to include, or nil for all fields.
  ///   - limit: The maximum number of states.
  /// - Returns: Nil if there are more states, if the specification has an evaluation error, or if the search is
  ///   interrupted.
  package init?(of system: TransitionSystem, fields wanted: Set<String>?, limit: Int) {
    guard let graph = try? StateGraph(system, limit: limit, isStopped: { ce_interrupted() }) else { return nil }
    self.init(of: graph, fields: wanted)
  }

  package init(of graph: StateGraph, fields wanted: Set<String>?) {
    let system = graph.system
    let all = Self.fields(of: system.layout, named: "", at: 0)
    let compared = all.filter { wanted?.contains($0.name) ?? true }.sorted { $0.name < $1.name }
    fields = all.map(\.name)
    initialCount = graph.initial.count

    states = (0..<graph.count).map { node in
      compared.reduce(0x9E37_79B9_7F4A_7C15) { hash, field in
        let value = field.layout.value(at: UnsafeRawPointer(graph.states[node]) + field.offset)
        return mix(mix(hash, field.name), value.sorted.description)
      }
    }

    transitions = []
    for node in 0..<graph.count {
      for edge in graph.edges(from: node) {
        let action = system.actions[Int(edge.action)]
        let arguments = action.arguments(graph.states[node], Int(edge.ordinal)).map(\.sorted)
        let title = TransitionSystem.title(action.name, arguments)
        transitions.append(mix(mix(states[node], title), states[Int(edge.target)]))
      }
    }
  }

  /// The parts that every state has, named by their paths. Structs and maps are split into parts, but optionals are
  /// not.
  static func fields(of layout: Layout, named path: String, at offset: Int) -> [Layout.Field] {
    switch layout.kind {
    case .record(let parts):
      parts.enumerated().flatMap { index, part in
        fields(of: part.layout, named: Value.path(path, part.name, index), at: offset + part.offset)
      }
    case .map(let keys, let value):
      keys.enumerated().flatMap { index, key in
        fields(of: value, named: "\(path)[\(key.sorted)]", at: offset + index * value.stride)
      }
    case .hidden(_, let shown) where layout.pooled == nil:
      fields(of: shown.layout, named: path, at: offset + shown.offset)
    default: [Layout.Field(name: path, offset: offset, layout: layout)]
    }
  }

  /// A shortest path to one of the states.
  package static func trace(to state: Int, of system: TransitionSystem) -> Trace? {
    guard let graph = try? StateGraph(system), state < graph.count else { return nil }
    return try? Trace(graph.path(to: state), of: system)
  }
}
