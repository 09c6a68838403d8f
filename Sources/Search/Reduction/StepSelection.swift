import DistCheckCore

/// What a reduced search notes of the states of a block.
struct StepSelection {
  let chooser: StepChooser
  let actionCount: Int
  /// By source, how many steps of each action were chosen.
  let taken: UnsafeMutablePointer<Int>
  /// By action, where its successors of the source in work end.
  let ends: UnsafeMutablePointer<Int>
  let states: UnsafeMutablePointer<Choice>

  enum Choice { case none, some, all }

  init(_ relation: StepRelation) {
    chooser = StepChooser(relation)
    actionCount = relation.actions.count
    taken = .allocate(capacity: SuccessorBlock.sourceLimit * actionCount)
    ends = .allocate(capacity: actionCount)
    states = .allocate(capacity: SuccessorBlock.sourceLimit)
  }

  func deallocate() {
    chooser.deallocate()
    taken.deallocate()
    ends.deallocate()
    states.deallocate()
  }
}
