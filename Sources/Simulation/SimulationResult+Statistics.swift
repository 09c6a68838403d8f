import DistCheckCore

extension SimulationResult {
  init(_ system: TransitionSystem, _ options: SimulationOptions, _ statistics: WalkStatistics) {
    self.init(system, options)
    walks = statistics.walks
    steps = statistics.steps
    checkedStates = statistics.checkedStates
    statesOutsideConstraint = statistics.statesOutsideConstraint
    lengths = Lengths(
      shortest: statistics.walks == 0 ? 0 : statistics.shortest,
      mean: statistics.walks == 0 ? 0 : Double(statistics.totalLength) / Double(statistics.walks),
      longest: statistics.longest, histogram: statistics.histogram)
    endings = statistics.endings
    for (index, walks) in zip(system.properties.indices, statistics.reached) where walks > 0 {
      properties[index].verdict = .holds
      properties[index].walks = walks
    }
    for index in actions.indices {
      actions[index].enabled = statistics.enabled[index]
      actions[index].taken = statistics.taken[index]
    }
  }
}
