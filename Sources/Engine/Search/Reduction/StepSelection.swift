internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Partial-order reduction: explores only some of a state's steps if the others can be postponed.
///
/// **Why nothing is missed.** Take a shortest run from a stored state to a state that violates an `Always`. The chosen
/// steps of the stored state are the enabled steps of a stubborn set (see ``StepChooser``).
/// - If the run takes a step from the set, the first such step can be moved to the front, and the run still ends in the
///   same state. The remaining run is then one step shorter.
/// - If the run takes no step from the set, any chosen step can be put in front of it, and the run still ends in a
///   violation. This is because steps that could restore the property are chosen only together with all steps that can
///   break it. The run is as long as before, but starts in a successor.
///
/// The second case cannot repeat forever. A state is limited to its chosen steps only if one of them leads to the next
/// level, that is, to a state that no shorter explored path reaches. Otherwise all its steps are explored. There are
/// finitely many levels, so eventually a state is fully expanded, and the first case applies there. (This is the
/// proviso for breadth-first search: Bošnački and Holzmann, "Improving Spin's Partial-Order Reduction for Breadth-First
/// Search", 2005; Bošnački, Leue and Lluch Lafuente, "Partial-Order Reduction for General State Exploring Algorithms",
/// 2009.)
///
/// The same argument covers deadlocks, the witnesses of `Sometimes` properties, evaluation errors in actions, and
/// whether an action is ever taken. It does not cover liveness, or what can be reached *from* a state.
///
/// Choosing steps takes time, so the search turns the reduction off after a level if few states had steps to postpone.
///
/// If a state has more successors than fit in a block, all of them are explored. Apart from that, the set of explored
/// states depends neither on threads nor on the block size, as long as paths have at most `DepthLabel.exact` states. Up
/// to that depth, the store records levels exactly.
final class StepSelection: WorkerFeature {
  struct Status {
    /// Whether the current block is still in the phase that takes only the chosen steps.
    var isSelecting: Bool = false
    /// Whether the reduction is still on, and the number of states in which it has skipped steps.
    var isReducing: Bool = true
    var reducedStates: Int = 0
  }

  private enum Choice { case none, some, all }

  let workspace: WorkerBlock
  let chooser: StepChooser
  let status: UnsafeMutablePointer<Status> = .filled(with: Status())
  // Copies of workspace fields, which save an indirection in the inner loops.
  let block: SuccessorBlock
  let workerState: UnsafeMutablePointer<WorkerState>
  private let actionCount: Int
  /// For each source state, the number of chosen steps of each action.
  private let takenSteps: UnsafeMutablePointer<Int>
  /// For each action, the index just past its successors of the current source state.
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
  /// - Parameter flush: Stores the gathered successors. Its result has the same meaning as this function's result.
  /// - Returns: False if the block has to wait, or was abandoned.
  func advance(flush: () -> Bool) -> Bool {
    if workerState.pointee.site == .flushing && !flush() { return false }
    while workerState.pointee.source < workerState.pointee.sourceCount {
      if control.pointee.isLeft {
        workspace.abandonBlock()
        return false
      }

      let source = workerState.pointee.source
      choices[source] = .none
      workerState.pointee.site = .choosing
      let isWhole = select(source)
      workerState.pointee.site = .none
      // This source's successors may fit once the block is empty.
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

  /// Puts the successors from a source state's chosen steps into the block. Changes nothing if a step has an evaluation
  /// error.
  ///
  /// - Returns: False if the block has no room for all successors.
  private func select(_ source: Int) -> Bool {
    assert(source >= 0 && source < SuccessorBlock.sourceLimit)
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
    assert(newCount >= 0 && newCount <= block.capacity)

    // Depth labels wrap around after `DepthLabel.exact`, so they identify the next level only up to that depth.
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

  private func settle(_ source: Int) {
    var weight = 0
    for action in 0..<actionCount {
      weight &+= takenSteps[source &* actionCount &+ action] &* workerState.pointee.weights[action]
    }

    // If only crashes were chosen, expand the state fully, because the search could otherwise miss a deadlock.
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
