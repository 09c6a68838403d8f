internal import CDistCheckEngine
import DistCheckKernel

/// A version of `catchingTraps` that allocates nothing, for use on every line of a log. The body receives `context`.
package func catchingTraps(
  with context: UnsafeMutableRawPointer, _ body: @convention(c) (UnsafeMutableRawPointer?) -> Void
) throws(EvaluationError) {
  var fault = ce_fault()
  guard ce_guard(body, context, &fault, true) != CE_OK else { return }
  EngineBug.endProcess(ifItCaused: fault)
  throw EvaluationError(fault)
}

/// Catches an evaluation error without collecting its stack frames, which is slow. Most errors in a log are never
/// reported.
func fault(in context: UnsafeMutableRawPointer, _ body: @convention(c) (UnsafeMutableRawPointer?) -> Void) -> ce_fault?
{
  var fault = ce_fault()
  return ce_guard(body, context, &fault, false) == CE_OK ? nil : fault
}

/// Follows a line from one state after an evaluation error. An error in one instance aborts the loop over all
/// instances, so this class tries each instance separately.
final class Recovery {
  private let tracker: LogTracker
  private let observation: Observation
  private let origin: [UInt64]
  private let target: StateSet
  private var fault: LogTracker.Fault?

  init(_ tracker: LogTracker, _ observation: Observation, _ origin: [UInt64], _ target: StateSet) {
    self.tracker = tracker
    self.observation = observation
    self.origin = origin
    self.target = target
  }

  /// Adds the states after the line to the target, and returns the first evaluation error.
  func run() -> LogTracker.Fault? {
    let agrees = attempt({ "specification" }) { [self] in
      observation.fields.allSatisfy { !$0.isBefore || $0.agrees(origin, origin) }
    }
    guard agrees == true else { return fault }
    for steps in observation.alternatives.isEmpty ? [[.any]] : observation.alternatives {
      follow(steps[...], after: [])
    }
    return fault
  }

  /// Runs the body and returns its result. If the body traps, this records the first error and returns nil.
  private func attempt<Value>(_ part: () -> String, _ body: @escaping () -> Value) -> Value? {
    var result: Value?
    tracker.workerState.pointee.part = nil
    var run = { result = body() }
    let failure = withUnsafeMutablePointer(to: &run) { run in
      DistCheckConformance.fault(in: run) { $0!.assumingMemoryBound(to: (() -> Void).self).pointee() }
    }
    if let failure, fault == nil {
      fault = (EvaluationError(failure), tracker.workerState.pointee.part?.name(in: tracker.system) ?? part())
    }
    return result
  }

  private func follow(_ steps: ArraySlice<StepPattern>, after taken: [(choice: Path.Choice, state: [UInt64])]) {
    let matcher = tracker.matcher
    let state = taken.last?.state ?? origin
    guard let pattern = steps.first else {
      _ = attempt({ "specification" }) { [self] in
        guard observation.fields.allSatisfy({ $0.isBefore || $0.agrees(origin, state) }) else { return }
        matcher.setTrail(taken)
        var state = state
        tracker.reach(&state, from: origin, target)
      }
      return
    }

    for action in pattern.action.map({ $0..<$0 + 1 }) ?? tracker.system.actions.indices {
      let ordinals = attempt({ "action \(tracker.system.actions[action].name)" }) {
        var ordinals: [Int] = []
        matcher.forEachOrdinal(of: pattern, action: action, in: state) { ordinals.append($0) }
        return ordinals
      }
      for ordinal in ordinals ?? [] {
        let choice = Path.Choice(action: action, ordinal: ordinal)
        func part() -> String {
          tracker.refreshShown()
          return "action \(tracker.shown.title(of: choice, in: state))"
        }
        let next = attempt(part) { [self] in
          matcher.mismatch(observation.parameters, action: action, ordinal, state) == nil
            ? matcher.successor(of: state, choice) : nil
        }
        if let next = next ?? nil { follow(steps.dropFirst(), after: taken + [(choice, next)]) }
      }
    }
  }
}
