import CDistCheckEngine
import DistCheckKernel

/// Evaluates an invariant or a goal for the lines that merged steps have skipped.
///
/// In the unreduced system, a thread might not have taken its latest merged steps yet, and a property that calls `isAt`
/// could observe that. So the property is also evaluated with the threads at every combination of the skipped lines.
/// Some combinations may be unreachable. If one of them changes the result, the search restarts, and no longer merges
/// steps that affect the property's queries.
///
/// Such queries are called *binding*. A property's queries also become binding if a state has more than 256
/// combinations, because not merging is then cheaper than trying them all. Queries in code other than invariants and
/// goals are binding from the start.
///
/// To move a thread back, the search needs to know which lines the thread may have skipped on its way to its current
/// line. Random walks collect a list of those lines before the search begins. If merging a step would skip a line that
/// is not on the list, the search does not merge the step, because the property would never be evaluated at that line.
final class SkippedLineCheck {
  /// The context for one evaluation of the property, which is passed to the C callback of `ce_guard`.
  private struct Evaluation {
    let property: Closure
    let state: UnsafeRawPointer
    var value: Bool?
  }

  /// Beyond this many combinations in one state, not merging the steps is cheaper.
  private static let maxCombinations: Int = 256

  private let holds: (UnsafeRawPointer) -> Bool
  private let property: Closure
  /// The property's value when there is nothing to report: true for an invariant, and false for a goal.
  private let usualValue: Bool
  private let threads: UnsafeBufferPointer<MergedThread>
  private let stateSize: Int
  private let objections: Objections

  init(_ holds: @escaping (UnsafeRawPointer) -> Bool, usualValue: Bool, _ merger: StepMerger, _ objections: Objections)
  {
    self.holds = holds
    self.usualValue = usualValue
    self.objections = objections
    property = Closure(of: holds)
    threads = merger.threads
    stateSize = merger.stateSize
  }

  func value(in state: UnsafeRawPointer) -> Bool {
    var own: Bool?
    let hasAsked = ProcessObservations.listening { own = evaluate(state) }
    // After an evaluation error, evaluate the property again so that the search catches the error and reports it.
    guard let own else { return holds(state) }
    guard hasAsked && own == usualValue else { return own }

    withScratch(stateSize) { copy in
      copy.copyMemory(from: state, byteCount: stateSize)
      var remaining = Self.maxCombinations
      var isUsual = true
      _ = ProcessObservations.listening { isUsual = isUsualEarlier(copy, thread: 0, process: 0, &remaining) }
      if isUsual { return }

      // Evaluate the property outside `listening`, so that steps which affect its queries are no longer merged.
      _ = evaluate(copy)
      objections.raise(.observation)
    }
    return own
  }

  /// Whether the property has `usualValue` for every way of moving threads back to lines that they skipped, starting
  /// with thread `first`. If not, `state` is left as the counterexample.
  private func isUsualEarlier(
    _ state: UnsafeMutableRawPointer, thread first: Int, process start: Int, _ remaining: inout Int
  ) -> Bool {
    for index in first..<threads.count {
      let thread = threads.baseAddress! + index
      for process in (index == first ? start : 0)..<thread.pointee.processCount {
        let line = thread.pointee.line(of: process, in: state)
        var others = thread.pointee.earlierClasses[line] & ~(1 << UInt64(thread.pointee.askedClasses[line]))

        while others != 0 {
          thread.pointee.move(process, to: others.trailingZeroBitCount, in: state)
          others &= others - 1
          remaining -= 1
          guard remaining >= 0, evaluate(state) == usualValue,
            isUsualEarlier(state, thread: index, process: process + 1, &remaining)
          else { return false }
        }
        thread.pointee.move(process, to: line, in: state)
      }
    }
    return true
  }

  /// Returns nil after an evaluation error.
  private func evaluate(_ state: UnsafeRawPointer) -> Bool? {
    var evaluation = Evaluation(property: property, state: state)
    var fault = ce_fault()
    let kind = withUnsafeMutablePointer(to: &evaluation) { evaluation in
      ce_guard(
        { address in
          let evaluation = address!.assumingMemoryBound(to: Evaluation.self)
          evaluation.pointee.value = evaluation.pointee.property.holds(evaluation.pointee.state)
        }, evaluation, &fault, false)
    }

    // A failure marks the thread as having left the specification's code, but the caller's evaluation goes on.
    if kind != CE_OK { ce_enter() }
    return evaluation.value
  }
}
