internal import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime

/// Explores only some of the steps of a state where the others can wait.
///
/// **Why nothing is missed.** Let a run lead from a stored state to a state that violates an `Always`, by as few further steps
/// as possible. The chosen steps of the stored state are the enabled ones of a stubborn set, see ``StepChooser``.
/// - If the run takes a step of the set, the first such step can be taken at once, and the rest of the run leads to the same
///   end. One step fewer is missing then.
/// - If it takes none, each chosen step can be put before the run, which then ends in a state that violates the property as
///   well: steps that could mend it are chosen only together with all that can break it. The run is as long as before, but
///   begins in a successor.
///
/// The second case cannot go on for ever. A state keeps to its chosen steps only if one of them leads to the next level, that
/// is, to a state that no shorter path leads to in what is explored. Otherwise all its steps are explored. Levels come to an
/// end, so at last there is a state with all its steps, and there the first case applies. (The condition on what is known
/// already is that of breadth-first search: Bošnački and Holzmann, "Improving Spin's Partial-Order Reduction for Breadth-First
/// Search", 2005; Bošnački, Leue and Lluch Lafuente, "Partial-Order Reduction for General State Exploring Algorithms", 2009.)
///
/// The same is true of deadlocks, of what a `Sometimes` asks for, of actions that fail, and of whether an action is ever taken.
/// Nothing is said of liveness, nor of what can be reached *from* a state.
///
/// To choose takes time. After a level, the search takes all steps from there on if few states had steps that could wait.
///
/// Of a state with more successors than a block holds, all are explored. Apart from that, which states are explored depends
/// neither on threads nor on the size of blocks as long as paths have no more than `DepthLabel.exact` states: up to there the
/// store remembers levels exactly.
extension Expander {
  /// Takes the chosen steps of each source of the block. Sources that need all their steps are left for `advance`.
  ///
  /// - Returns: False where the block has to wait, or was given up.
  func advanceSelection(_ selection: StepSelection) -> Bool {
    if workerState.pointee.site == .flushing && !flushSelection() { return false }
    while workerState.pointee.source < workerState.pointee.sourceCount {
      if control.pointee.isLeft {
        leaveBlock()
        return false
      }
      let source = workerState.pointee.source
      selection.states[source] = .none
      workerState.pointee.site = .choosing
      let isWhole = select(selection, source)
      workerState.pointee.site = .none
      // Others are in the way of its successors, or it has more than a block can hold.
      if !isWhole && workerState.pointee.count > 0 {
        if !flushSelection() { return false }
        continue
      }
      workerState.pointee.source &+= 1
    }
    if workerState.pointee.count > 0 && !flushSelection() { return false }
    for source in 0..<workerState.pointee.sourceCount { settle(selection, source) }
    workerState.pointee.isSelecting = false
    workerState.pointee.action = 0
    workerState.pointee.source = 0
    return true
  }

  /// Tests the reduction on sources of the block: on the first states, on each level that is narrow, and on a sample of the rest.
  func checkReduction() {
    guard let reductionCheck else { return }
    let (stored, count) = (workerState.pointee.storedBefore, workerState.pointee.sourceCount)
    let isThorough = stored < 64 || count < 8 && stored < 100 * workerState.pointee.depth
    let rate: UInt64 = stored < 20_000 ? 64 : 1024
    for source in 0..<count where !control.pointee.isLeft {
      let seed = hash(block.packedSources + source * packing.width, width: packing.width)
      guard isThorough || seed % rate == 0 else { continue }
      let state = UnsafeBufferPointer(start: block.sources + source * packing.stateWords, count: packing.stateWords)
      if let flaw = reductionCheck.flaw(in: Array(state), most: isThorough ? 16 : 1, seed: Int(seed >> 32)) {
        workerState.pointee.findings.note(flaw, at: position(ofSource: source))
      }
    }
  }

  /// False where the store has to grow first, or the block was given up.
  private func flushSelection() -> Bool {
    flush()
    return !workerState.pointee.wantsRoom && workerState.pointee.sourceCount > 0
  }

  /// Puts the successors under the chosen steps of a source into the block. Nothing is changed where a step fails.
  ///
  /// - Returns: False where there is no room for all successors.
  private func select(_ selection: StepSelection, _ source: Int) -> Bool {
    let (words, chooser) = (packing.stateWords, selection.chooser)
    let state = block.sources + source &* words
    let first = workerState.pointee.count
    var end = first
    chooser.begin()
    for action in 0..<selection.actionCount {
      workerState.pointee.action = action
      var buffer = SuccessorBuffer(
        next: UnsafeMutableRawPointer(block.successors + end &* words), room: block.capacity &- end,
        stride: words &* 8, ordinals: block.ordinals + end)
      ce_enter()
      let next = system.actions[action].expand(state, &buffer, 0, Int.max)
      ce_leave()
      if next >= 0 { return false }
      let last = block.capacity &- buffer.room
      while end < last {
        chooser.enable(chooser.step(action, block.ordinals[end], in: state))
        end &+= 1
      }
      selection.ends[action] = end
    }
    let isReduced = end > first &+ 1 && chooser.choose(in: state)
    selection.states[source] = isReduced ? .some : .all
    keep(selection, source, first, isReduced: isReduced)
    return true
  }

  /// Moves the successors that are kept together, and notes where they come from.
  private func keep(_ selection: StepSelection, _ source: Int, _ first: Int, isReduced: Bool) {
    let (words, chooser) = (packing.stateWords, selection.chooser)
    let state = block.sources + source &* words
    var (next, destination) = (first, first)
    for action in 0..<selection.actionCount {
      let begin = destination
      while next < selection.ends[action] {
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
      selection.taken[source &* selection.actionCount &+ action] = destination &- begin
      if destination == begin { continue }
      block.runs[workerState.pointee.runCount] = SuccessorRun(end: destination, source: source, action: action)
      workerState.pointee.runCount &+= 1
    }
    workerState.pointee.count = destination
  }

  /// Notes which sources lead to the next level. The successors of the block were just looked up.
  func noteNextLevel(_ newCount: Int) {
    // Beyond that, a label stands for several levels.
    if !Store.isLossy && workerState.pointee.depth < DepthLabel.exact {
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
  private func settle(_ selection: StepSelection, _ source: Int) {
    var weight = 0
    for action in 0..<selection.actionCount {
      weight &+= selection.taken[source &* selection.actionCount &+ action] &* workerState.pointee.weights[action]
    }
    // Crashes alone are not enough: they could pass a deadlock by.
    let isDone =
      selection.states[source] == .all
      || selection.states[source] == .some && block.reachesNextLevel[source] && weight > 0
    block.isSettled[source] = isDone
    if !isDone { return }
    block.successorCounts[source] &+= weight
    if selection.states[source] == .some { workerState.pointee.reducedStates &+= 1 }
    for action in 0..<selection.actionCount {
      let taken = selection.taken[source &* selection.actionCount &+ action]
      if taken == 0 { continue }
      workerState.pointee.coverage[action].enabled &+= 1
      workerState.pointee.coverage[action].taken &+= taken
      workerState.pointee.generatedStates &+= taken
    }
  }
}
