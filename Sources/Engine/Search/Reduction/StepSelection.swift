internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Explores only some of the steps of a state where the others can wait.
///
/// **Why nothing is missed.** Let a run lead from a stored state to a state that violates an `Always`, by as few
/// further steps as possible. The chosen steps of the stored state are the enabled ones of a stubborn set, see
/// ``StepChooser``.
/// - If the run takes a step of the set, the first such step can be taken at once, and the rest of the run leads to the
///   same end. One step fewer is missing then.
/// - If it takes none, each chosen step can be put before the run, which then ends in a state that violates the
///   property as well: steps that could mend it are chosen only together with all that can break it. The run is as long
///   as before, but begins in a successor.
///
/// The second case cannot go on for ever. A state keeps to its chosen steps only if one of them leads to the next
/// level, that is, to a state that no shorter path leads to in what is explored. Otherwise all its steps are explored.
/// Levels come to an end, so at last there is a state with all its steps, and there the first case applies. (The
/// condition on what is known already is that of breadth-first search: Bošnački and Holzmann, "Improving Spin's
/// Partial-Order Reduction for Breadth-First Search", 2005; Bošnački, Leue and Lluch Lafuente, "Partial-Order Reduction
/// for General State Exploring Algorithms", 2009.)
///
/// The same is true of deadlocks, of what a `Sometimes` asks for, of actions that fail, and of whether an action is
/// ever taken. Nothing is said of liveness, nor of what can be reached *from* a state.
///
/// Choosing takes time. So the search gives it up after a level, if few states had steps that could wait.
///
/// Of a state with more successors than a block holds, all are explored. Apart from that, which states are explored
/// depends neither on threads nor on the size of blocks as long as paths have no more than `DepthLabel.exact` states:
/// up to there the store remembers levels exactly.
final class StepSelection: WorkerFeature {
  struct Status {
    /// Whether only the chosen steps of the block in work are taken as yet.
    var isSelecting: Bool = false
    /// Whether steps are to be left out at all, and of how many states some were.
    var isReducing: Bool = true
    var reducedStates: Int = 0
  }

  private enum Choice { case none, some, all }

  let workspace: WorkerBlock
  let chooser: StepChooser
  let status: UnsafeMutablePointer<Status> = .filled(with: Status())
  // The inner loops read these without going through the workspace.
  let block: SuccessorBlock
  let workerState: UnsafeMutablePointer<WorkerState>
  private let actionCount: Int
  /// By source, how many steps of each action were chosen.
  private let takenSteps: UnsafeMutablePointer<Int>
  /// By action, where its successors of the source in work end.
  private let ends: UnsafeMutablePointer<Int>
  private let choices: UnsafeMutablePointer<Choice> = .allocateLines(capacity: SuccessorBlock.sourceLimit)

  init(_ relation: StepRelation, _ workspace: WorkerBlock) {
    self.workspace = workspace
    block = workspace.block
    workerState = workspace.workerState
    chooser = StepChooser(relation)
    actionCount = relation.actions.count
    takenSteps = .allocateLines(capacity: SuccessorBlock.sourceLimit * actionCount)
    ends = .allocateLines(capacity: actionCount)
  }

  func deallocate() {
    chooser.deallocate()
    status.deallocate()
    takenSteps.deallocate()
    ends.deallocate()
    choices.deallocate()
  }

  /// Takes the chosen steps of each source of the block. Sources that need all their steps are left for `Expander`.
  ///
  /// - Parameter flush: Stores the gathered successors. Its result means the same as that of this function.
  /// - Returns: False where the block has to wait, or was given up.
  func advance(flush: () -> Bool) -> Bool {
    if workerState.pointee.site == .flushing && !flush() { return false }
    while workerState.pointee.source < workerState.pointee.sourceCount {
      if control.pointee.isLeft {
        workspace.leaveBlock()
        return false
      }
      let source = workerState.pointee.source
      choices[source] = .none
      workerState.pointee.site = .choosing
      let isWhole = select(source)
      workerState.pointee.site = .none
      // Its successors may fit once the block is empty.
      if !isWhole && workerState.pointee.count > 0 {
        if !flush() { return false }
        continue
      }
      workerState.pointee.source &+= 1
    }
    if workerState.pointee.count > 0 && !flush() { return false }
    for source in 0..<workerState.pointee.sourceCount { settle(source) }
    status.pointee.isSelecting = false
    workerState.pointee.action = 0
    workerState.pointee.source = 0
    return true
  }

  /// Puts the successors under the chosen steps of a source into the block. Nothing is changed where a step fails.
  ///
  /// - Returns: False where there is no room for all successors.
  private func select(_ source: Int) -> Bool {
    let words = workspace.packing.stateWords
    let chooser = chooser
    let state = block.sources + source &* words
    let first = workerState.pointee.count
    var end = first
    chooser.begin()
    for action in 0..<actionCount {
      workerState.pointee.action = action
      var buffer = SuccessorBuffer(
        next: UnsafeMutableRawPointer(block.successors + end &* words), room: block.capacity &- end,
        stride: words &* 8, ordinals: block.ordinals + end)
      ce_enter()
      let next = workspace.system.actions[action].expand(state, &buffer, 0, Int.max)
      ce_leave()
      if next >= 0 { return false }
      let last = block.capacity &- buffer.room
      while end < last {
        chooser.enable(chooser.step(action, block.ordinals[end], in: state))
        end &+= 1
      }
      ends[action] = end
    }
    let isReduced = end > first &+ 1 && chooser.choose(in: state)
    choices[source] = isReduced ? .some : .all
    keep(source, first, isReduced: isReduced)
    return true
  }

  /// Moves the successors that are kept together, and notes where they come from.
  private func keep(_ source: Int, _ first: Int, isReduced: Bool) {
    let words = workspace.packing.stateWords
    let chooser = chooser
    let state = block.sources + source &* words
    var next = first
    var destination = first
    for action in 0..<actionCount {
      let begin = destination
      while next < ends[action] {
        if !isReduced || chooser.isChosen(chooser.step(action, block.ordinals[next], in: state)) {
          if destination != next {
            for word in 0..<words {
              block.successors[destination &* words &+ word] = block.successors[next &* words &+ word]
            }
            block.ordinals[destination] = block.ordinals[next]
          }
          destination &+= 1
        }
        next &+= 1
      }
      takenSteps[source &* actionCount &+ action] = destination &- begin
      if destination == begin { continue }
      block.runs[workerState.pointee.runCount] = SuccessorRun(end: destination, source: source, action: action)
      workerState.pointee.runCount &+= 1
    }
    workerState.pointee.count = destination
  }

  /// Notes which sources lead to the next level. The successors of the block were just looked up.
  func noteNextLevel(_ newCount: Int) {
    // Beyond that, a label stands for several levels.
    if !workspace.isLossy && workerState.pointee.depth < DepthLabel.exact {
      for run in 0..<workerState.pointee.runCount where block.runs[run].deeper > 0 {
        block.reachesNextLevel[block.runs[run].source] = true
      }
    }
    for index in 0..<newCount where !block.isOutside[index] {
      let run = Int(block.runOf[block.newStates[index]])
      block.reachesNextLevel[block.runs[run].source] = true
    }
  }

  /// A source is done if all its steps were taken, or if those that were chosen are enough.
  private func settle(_ source: Int) {
    var weight = 0
    for action in 0..<actionCount {
      weight &+= takenSteps[source &* actionCount &+ action] &* workerState.pointee.weights[action]
    }
    // Crashes alone are not enough: they could pass a deadlock by.
    let isDone = choices[source] == .all || choices[source] == .some && block.reachesNextLevel[source] && weight > 0
    block.isSettled[source] = isDone
    if !isDone { return }
    block.successorCounts[source] &+= weight
    if choices[source] == .some { status.pointee.reducedStates &+= 1 }
    for action in 0..<actionCount {
      let taken = takenSteps[source &* actionCount &+ action]
      if taken == 0 { continue }
      workerState.pointee.coverage[action].enabled &+= 1
      workerState.pointee.coverage[action].taken &+= taken
      workerState.pointee.generatedStates &+= taken
    }
  }
}
