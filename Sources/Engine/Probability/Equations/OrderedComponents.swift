import DistCheckGraphs

/// The strongly connected components of a path problem that are reachable from its start. Each leads only to earlier
/// components.
struct OrderedComponents {
  private let model: MarkovModel
  private let ofState: [Int32]
  /// For each state, its index among the members of its component.
  private var places: [Int32]
  /// The states of each component, in reverse breadth-first order, because values flow from the goal back to the start.
  let members: CompressedRows<Int32, Int32>

  init(of model: MarkovModel, from starts: [Int]) {
    var isStart = [Bool](repeating: false, count: model.stateCount)
    for start in starts { isStart[start] = true }
    let isReached = model.reachable(from: isStart)
    let (ofState, count) = model.stronglyConnectedComponents { isReached[$0] && $0 > PathProblem.one }
    var states: [Int32] = []
    states.reserveCapacity(ofState.count)
    for state in ofState.indices.reversed() where ofState[state] >= 0 { states.append(Int32(state)) }
    members = CompressedRows(rowCount: count, count: states.count, row: { ofState[Int(states[$0])] }) { states[$0] }
    self.model = model
    self.ofState = ofState.map { Int32($0) }
    places = Array(repeating: 0, count: model.stateCount)
    for component in 0..<count {
      let indices = members.indices(ofRow: component)
      for index in indices.dropFirst() { places[Int(members.elements[index])] = Int32(index - indices.lowerBound) }
    }
  }

  var indices: Range<Int> { 0..<members.rowCount }

  func block<Number>(_ component: Int, numbers: [Number]) -> Block<Number> {
    Block(members[component], of: model, place: { ofState[$0] == component ? places[$0] : nil }, numbers: numbers)
  }

  /// The weighted sum that a choice gets from the states outside its component, whose values are known.
  func inflow<Number: Weight>(of choice: Int, in component: Int, numbers: [Number], values: [Number]) -> Number {
    var sum = Number.zero
    for index in model.branchIndices(of: choice) where ofState[model.target(ofEdge: index)] != component {
      sum = sum + numbers[Int(model.branches[index].weight)] * values[model.target(ofEdge: index)]
    }
    return sum
  }

  /// An upper bound on the number of multi-state components on any one path. Iteration errors add up along such a path.
  var depth: Int {
    let large = indices.count { members.indices(ofRow: $0).count > 1 }
    guard large > 64 else { return large }
    var depths = [Int32](repeating: 0, count: members.rowCount)
    for component in indices {
      var deepest: Int32 = 0
      for index in members.indices(ofRow: component) {
        for edge in model.edgeIndices(from: Int(members.elements[index])) {
          let next = Int(ofState[model.target(ofEdge: edge)])
          if next >= 0 { deepest = max(deepest, depths[next]) }
        }
      }
      depths[component] = deepest + (members.indices(ofRow: component).count > 1 ? 1 : 0)
    }
    return Int(depths.max() ?? 0)
  }
}

extension Double: Weight {
  var cost: Int { 1 }
}
