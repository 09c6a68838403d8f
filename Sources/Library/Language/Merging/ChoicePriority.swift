import DistCheckKernel
import DistCheckRuntime

/// Lets a thread make a private choice before any other kind of step is taken.
///
/// A choice, such as an `Either` or a `Line` with a parameter, has several successors, so it cannot become part of the
/// step before it. But if all its branches are private, it commutes with the steps of all other threads. The search then
/// needs only the order in which the choice comes first (Peled's ample sets, "All from one, one for all", 1993).
///
/// The search tests four facts in every state with such a choice:
///
/// - Every enabled branch is private, and no branch is a fault. The branch can then move before the steps of other
///   threads.
/// - The guard of every other branch returns false, and does not use `s` or shared locals to do so. Otherwise another
///   step could enable that branch.
/// - Some branch is enabled. Otherwise the search would stop here.
/// - No branch leads back to this choice, or to an earlier choice with priority, even after its merged steps. A cycle
///   of choices would keep the other threads waiting forever.
///
/// A choice in a request handler gets no priority, because the caller must be able to time out while the handler is at
/// that choice. Merging a `Reply` is correct only if the search explores the caller's timeout in the state before the
/// reply. If the choice had priority, the search would take no other step in that state, and so would miss the timeout.
final class ChoicePriority {
  /// The first step of one branch. Its ordinals are `element * processCount + process`.
  struct Branch {
    let step: MergedStep
    let instanceCount: (UnsafeRawPointer) -> Int
  }

  /// A line at which a thread has several steps, all of which are candidates for merging.
  struct Choice {
    /// The index in `StepMerger.threads`.
    let thread: Int
    let line: Int
    let branches: UnsafeBufferPointer<Branch>
    var wasReached: Bool = false
  }

  private let choices: UnsafeMutableBufferPointer<Choice>
  /// For each thread, the bit mask of the lines whose choices have priority. It changes only during the random walks
  /// that precede a search.
  private let lines: UnsafeMutableBufferPointer<UInt64>
  private let threads: UnsafeBufferPointer<MergedThread>
  private let merger: StepMerger
  private let objections: Objections

  init(_ choices: [Choice], _ merger: StepMerger, _ objections: Objections) {
    self.choices = .copy(of: choices)
    self.merger = merger
    self.objections = objections
    threads = merger.threads
    lines = .copy(of: merger.threads.map { _ in 0 })
    for choice in choices { lines[choice.thread] |= 1 << UInt64(choice.line) }
  }

  var actions: [Int] {
    choices.filter { hasPriority(thread: $0.thread, line: $0.line) }.flatMap { $0.branches.map(\.step.action) }
  }

  func isPending(in state: UnsafeRawPointer) -> Bool {
    for thread in threads.indices where lines[thread] != 0 {
      for process in 0..<threads[thread].processCount
      where hasPriority(thread: thread, line: threads[thread].line(of: process, in: state)) {
        return true
      }
    }
    return false
  }

  /// Removes the priority of every choice that the random walks before the search never reached, and so never tested.
  func endLearning() {
    for choice in choices where !choice.wasReached { demote(choice) }
  }

  func check(_ state: UnsafeRawPointer) {
    for (index, choice) in choices.enumerated() where hasPriority(thread: choice.thread, line: choice.line) {
      for process in 0..<threads[choice.thread].processCount
      where threads[choice.thread].line(of: process, in: state) == choice.line {
        if merger.isLearning { choices[index].wasReached = true }
        if deservesPriority(choice, process, in: state) { continue }

        if !merger.isLearning { objections.raise(.choice) }
        demote(choice)
      }
    }
  }

  private func deservesPriority(_ choice: Choice, _ process: Int, in state: UnsafeRawPointer) -> Bool {
    let thread = threads.baseAddress! + choice.thread
    var isEnabled = false

    for branch in choice.branches {
      // An empty collection needs a probe too, because the shared state may be the reason why it is empty.
      for element in 0..<max(1, branch.instanceCount(state) / thread.pointee.processCount) {
        switch merger.outcome(of: branch.step, element: element, thread, process, in: state) {
        case .isObservable: return false
        case .staysDisabled: continue
        case .leads(let line):
          // A cycle of choices would keep all other threads waiting forever, and every cycle has such a backward edge.
          if line <= choice.line && hasPriority(thread: choice.thread, line: line) { return false }
          isEnabled = true
        }
      }
    }
    return isEnabled
  }

  private func hasPriority(thread: Int, line: Int) -> Bool { lines[thread] &>> UInt64(line) & 1 == 1 }

  private func demote(_ choice: Choice) { lines[choice.thread] &= ~(1 << UInt64(choice.line)) }
}
