import DistCheckKernel
import DistCheckMessages
import DistCheckProbability

extension Answer {
  private static let maxDecisions = 40

  /// The scheduler's decisions and most probable paths, in terms of the model's state numbers. Nil for a quantity
  /// without a goal.
  ///
  /// - Parameter reachesGoal: Whether to find paths that reach the goal, or paths that miss it.
  func schedule(reachesGoal: Bool) -> (schedule: Request.Check.Schedules.Schedule, omitted: Int)? {
    guard labels.goal != nil || question.kind == .sum && question.bound == nil, labels.condition == nil else {
      return nil
    }

    let model = loaded.model
    let goal = goal
    let scheduler = solution?.scheduler ?? []
    let isLost = traps ?? solver.isLost(goal, under: scheduler)

    // With a bound on steps, a path also misses the goal by being too long.
    let limit = question.kind != .quantile && !loaded.isContinuous ? question.bound.flatMap { Int($0) } : nil
    let found = ProbablePaths(
      in: model, from: solution.map { [$0.start] } ?? loaded.starts, scheduler: scheduler,
      counted: limit.map { _ in labels.reward ?? loaded.time }
    ) { state, length in
      if length > limit ?? .max { return !reachesGoal }
      if goal[state] { return reachesGoal }
      return isLost[state] || length == limit && labels.reward == nil ? !reachesGoal : nil
    }.paths

    var schedule = Request.Check.Schedules.Schedule()
    schedule.paths = found.map {
      MarkovPath(start: $0.start, steps: $0.steps.map { .init(choice: $0.choice, target: $0.target) })
    }
    schedule.probabilities = found.map(\.probability)
    guard let solution else { return (schedule, 0) }

    let states = model.choosingStates(
      from: solution.start, under: scheduler, isFinal: traps.map { zip($0, goal).map { $0 || $1 } } ?? goal)
    schedule.decisions = states.prefix(Self.maxDecisions).map {
      MarkovPath(start: $0, steps: [.init(choice: Int(scheduler[$0]) - model.choices(of: $0).lowerBound, target: $0)])
    }
    return (schedule, states.count - schedule.decisions.count)
  }
}
