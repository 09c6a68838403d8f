import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckStateSpace

extension DriveReport {
  /// Adds up the coverage of all drivers, and sets the verdict that applies if no run has failed.
  mutating func add(
    _ sessions: [DriverSession], of system: TransitionSystem, _ graph: StateGraph?, isMapped: Bool, isReplay: Bool
  ) {
    let all = sessions.map(\.coverage)
    let judge = sessions[0].judge as? ModelJudge
    let hidden = zip(system.actions, judge?.isHidden ?? []).filter(\.1).map(\.0.name)
    isThin = sessions[0].judge is ThinJudge
    steps = all.map(\.steps).reduce(0, +)
    for (name, same) in all.flatMap(\.actions).groups(by: \.name) where !hidden.contains(name) {
      var sum = Action(name: name)
      sum.taken = same.map(\.taken).reduce(0, +)
      sum.refused = same.map(\.refused).reduce(0, +)
      if sum.taken > 0 || !system.actions.contains(where: { $0.name == name && $0.isOptional }) { actions.append(sum) }
    }

    if let graph, let judge {
      let wanted = graph.edges.indices.lazy.filter { !judge.isHidden[graph.edges[$0].choice.action] }
      transitions = wanted.count
      transitionsTaken = wanted.count { edge in all.contains { edge < $0.isTaken.count && $0.isTaken[edge] } }
    } else {
      transitionsTaken += Self.countOfUnion(all.map(\.seen))
    }

    fieldsCompared = all.flatMap(\.fields).map(\.name).withoutRepetitions
    resultsCompared = all.map(\.results).reduce(0, +)
    if !isMapped {
      let union = all[0].leaves
      for other in all.dropFirst() { union.formUnion(other.leaves) }
      leaves = union.count
      leavesCompared = union.seen
      partsNotCompared = union.unseen.map { String($0.drop { $0 == "." }) }
      fieldsCompared = (fieldsCompared + union.seenFields).withoutRepetitions
      let fields = system.plainInitial(0).members.filter {
        system.hasPooledValues ? union.fields.contains($0.key) : $0.value != .object([JSON.Member]())
      }
      fieldsNotCompared = fields.map(\.key).filter { !fieldsCompared.contains($0) }
    }

    addNotes(all, system, judge, isReplay: isReplay)
    if !hidden.isEmpty { notes.append("hidden actions, which are never requested: \(hidden.joined(separator: ", "))") }
    stopReason = stopReason ?? all.lazy.compactMap(\.unchecked).first
    if isMapped, !system.results.isEmpty {
      stopReason =
        stopReason ?? "the Returns declarations were not checked, because the replies are read by a log mapping"
    }
    guard stopReason == nil else { return }

    if steps == 0 && !isReplay {
      stopReason = "nothing was tested, because there was no step to request from the driver"
    } else if fieldsCompared.isEmpty, resultsCompared == 0, actions.allSatisfy({ $0.refused == 0 }),
      steps > 0 || !sessions[0].hasReportedState
    {
      stopReason = "the driver's replies to steps contain no state fields"
    } else if steps > 0, actions.allSatisfy({ $0.taken + $0.refused == 0 }) {
      stopReason = "none of the driver's replies was matched to a step of the specification"
    } else if isThin, resultsCompared == 0,
      !system.properties.contains(where: { $0.kind == .always || $0.kind == .step || $0.refinement != nil })
    {
      stopReason = "the driver lists its steps, but the model has no Always, Step, Refines or Returns to check"
    }
    verdict = stopReason == nil ? .agrees : .nothingCompared
  }

  /// The number of bits that any of the equally long bitmaps has.
  private static func countOfUnion(_ bitmaps: [[UInt64]]) -> Int {
    var count = 0
    var word = 0
    // This module is not optimised, and `while` is then ten times as fast as `for`.
    while word < bitmaps[0].count {
      var union: UInt64 = 0
      var index = 0
      while index < bitmaps.count {
        union |= bitmaps[index][word]
        index += 1
      }
      count += union.nonzeroBitCount
      word += 1
    }
    return count
  }

  private mutating func addNotes(_ all: [Coverage], _ system: TransitionSystem, _ judge: ModelJudge?, isReplay: Bool) {
    func list(_ title: String, _ isListed: (Int, PropertyTable) -> Bool) {
      let names = system.properties.enumerated().filter(isListed).map { "\"\($1.name)\"" }
      if !names.isEmpty { notes.append("\(title): \(names.joined(separator: ", "))") }
    }

    for (reason, same) in all.flatMap({ $0.endings.sorted { $0 < $1 } }).groups(by: \.key) {
      notes.append("\(counted(same.map(\.value).reduce(0, +), "run")) ended early: \(reason)")
    }
    if let most = all.map(\.maxStates).max(), most > 1 {
      notes.append("up to \(grouped(most)) states match the replies; every matching transition counts as taken")
    }
    if isThin, !system.isThin {
      notes.append("the driver lists its own steps, so the actions of the specification were not used")
    }

    guard !isReplay else { return }
    if judge?.isRefusable.contains(true) == false {
      notes.append("disabled steps were not tested; to test them, add \"refuses\" to the driver's first reply")
    }
    for name in system.results.map(\.action) where isThin && !actions.contains(where: { $0.name == name }) {
      stopReason = stopReason ?? "the driver never listed the action that Returns(\"\(name)\") refers to"
    }
    list("never reached") { index, property in
      isThin && property.kind == .sometimes && !all.contains { $0.reachedGoals.contains(index) }
    }
    list("not checked, because test runs are finite") { $1.isTemporal || $1.kind == .possible }
  }
}
