import DistCheckKernel
import DistCheckProbability
import DistCheckRuntime

struct LoadedModel: Sendable {
  /// The goal, condition and rewards of one quantity. Those that the quantity does not have are nil.
  struct Labels: Sendable {
    var goal: [Bool]?
    var condition: [Bool]?
    var values: Rewards?
    var reward: Rewards?
    var per: Rewards?
    /// The step rewards, indexed by branch.
    var steps: Rewards?
  }

  let model: MarkovModel
  let starts: [Int]
  let solver: Solver
  let isContinuous: Bool
  /// The choices that fairness applies to, or nil if no action is fair.
  let fairness: FairChoices?
  private(set) var labels: [Labels] = []
  private let marks: [MarkovFile.Marks]
  let allMarks: MarkovFile.Marks
  let hasChoices: Bool
  /// Whether a weight is so small or so large that bounds on rounding errors would not hold.
  let hasExtremeWeight: Bool

  init(_ path: String, quantities: Int, isContinuous: Bool) throws(FileError) {
    let file = try ArrayFile(path, isNew: false)
    var numbers: NumberTable = NumberTable()
    var indices: [NumberTable.Index] = []
    for number: MarkovFile.Number in try file.read() {
      let value =
        switch number.kind {
        case .fraction: Rational(number.first, number.second)
        case .sum: numbers[indices[number.first]] + numbers[indices[number.second]]
        case .product: numbers[indices[number.first]] * numbers[indices[number.second]]
        }
      indices.append(numbers.index(of: value))
    }

    starts = try file.read(Int32.self).map { Int($0) }
    marks = try file.read()
    let firstChoices = try file.read(UInt32.self)
    let firstBranches = try file.read(UInt32.self)
    var branches = try file.read(MarkovModel.Branch.self)
    var isWeight = [Bool](repeating: false, count: indices.count)
    for index in branches.indices {
      branches[index].weight = indices[Int(branches[index].weight)]
      isWeight[Int(branches[index].weight)] = true
    }
    hasExtremeWeight = isWeight.indices.contains { isWeight[$0] && !NumberTable.isInRange(numbers.exact[$0]) }

    model = MarkovModel(numbers: numbers, firstChoices: firstChoices, firstBranches: firstBranches, branches: branches)
    solver = Solver(model, starts: starts)
    let choices = FairChoices(conditions: try file.read(), isStrong: try file.read())
    fairness = choices.conditions.isEmpty ? nil : choices
    self.isContinuous = isContinuous
    allMarks = marks.reduce([]) { $0.union($1) }
    hasChoices = starts.count > 1 || model.choiceCount > model.stateCount

    func truths() throws(FileError) -> [Bool]? {
      let truths = try file.read(Bool.self)
      return truths.isEmpty ? nil : truths
    }
    func rewards() throws(FileError) -> Rewards? {
      let own = try file.read(UInt32.self)
      return own.isEmpty ? nil : Rewards(own.map { indices[Int($0)] }, among: numbers)
    }

    for _ in 0..<quantities {
      labels.append(
        Labels(
          goal: try truths(), condition: try truths(), values: try rewards(), reward: try rewards(), per: try rewards(),
          steps: try rewards())
      )
    }
  }

  func has(_ wanted: MarkovFile.Marks) -> [Bool] { marks.map { !$0.isDisjoint(with: wanted) } }

  /// The flags that identify states whose successors were not explored.
  static let unknown: MarkovFile.Marks = [.outside, .unexplored]

  /// Returns a copy of the rewards in which every choice of a marked state has the reward `other`.
  func reward(_ reward: Rewards, butIn marked: MarkovFile.Marks, _ other: NumberTable.Index) -> Rewards {
    guard !allMarks.isDisjoint(with: marked) else { return reward }
    var reward = reward
    for state in marks.indices where !marks[state].isDisjoint(with: marked) {
      for choice in model.choices(of: state) { reward.indices[choice] = other }
    }
    return reward
  }

  var time: Rewards {
    var time = reward(Rewards(NumberTable.one, in: model), butIn: .instantaneous, NumberTable.zero)
    // In a state where only faults are enabled, the last choice is a self-loop that stands for "no fault happens".
    for state in marks.indices where marks[state].contains(.idle) {
      time.indices[model.choices(of: state).upperBound - 1] = NumberTable.one
    }
    return time
  }
}
