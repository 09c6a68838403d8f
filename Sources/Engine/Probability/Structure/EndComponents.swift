import DistCheckGraphs

/// The maximal end components: the largest sets of states in which a scheduler can stay forever while visiting every
/// state of the set.
///
/// In a chain they are the bottom strongly connected components. De Alfaro: Formal Verification of Probabilistic
/// Systems, 1997.
struct EndComponents {
  /// The end component of each state, or -1 if it is in none.
  private(set) var ofState: [Int32]
  private(set) var count = 0
  private(set) var isInside: [Bool]

  init(noneOf model: MarkovModel) {
    ofState = Array(repeating: -1, count: model.stateCount)
    isInside = Array(repeating: false, count: model.choiceCount)
  }

  init(_ attractors: Attractors, by isAllowed: (Int) -> Bool) {
    let model = attractors.model
    let owners = attractors.owners
    self.init(noneOf: model)
    var isInside = (0..<model.choiceCount).map(isAllowed)
    let nowhere = [Bool](repeating: false, count: model.stateCount)

    while true {
      let canStay = attractors.canAvoid(nowhere) { isInside[$0] }.contains
      guard canStay.contains(true) else { return }
      let graph = model.restricted { isInside[$0] && model.allTargets(of: $0) { canStay[$0] } }
      let (component, count) = graph.stronglyConnectedComponents { canStay[$0] }

      var isSettled = true
      for choice in isInside.indices where isInside[choice] {
        let own = component[Int(owners[choice])]
        if own >= 0 && model.allTargets(of: choice, satisfy: { component[$0] == own }) { continue }
        // Removing a choice that was not part of the graph cannot split a component.
        if own >= 0 && model.allTargets(of: choice, satisfy: { canStay[$0] }) { isSettled = false }
        isInside[choice] = false
      }

      guard isSettled else { continue }
      ofState = component.map { Int32($0) }
      self.count = count
      self.isInside = isInside
      return
    }
  }

  var members: CompressedRows<Int, Int32> {
    let states = count == 0 ? [] : ofState.indices.filter { ofState[$0] >= 0 }
    return CompressedRows(rowCount: count, count: states.count, row: { Int(ofState[states[$0]]) }) { Int32(states[$0]) }
  }
}

extension MarkovModel {
  /// A state may be left without any choice.
  func restricted(to isKept: (Int) -> Bool) -> MarkovModel {
    var model = MarkovModel(numbers: numbers)
    for state in 0..<stateCount {
      for choice in choices(of: state) where isKept(choice) {
        for index in branchIndices(of: choice) { model.append(branches[index]) }
        model.endChoice()
      }
      model.endState()
    }
    return model
  }
}
