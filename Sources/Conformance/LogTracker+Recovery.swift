internal import CDistCheckEngine
import DistCheckCore

/// `catchingFaults` without its allocations, for each line of a log. The body gets the context.
package func catchingFaults(
  with context: UnsafeMutableRawPointer, _ body: @convention(c) (UnsafeMutableRawPointer?) -> Void
) throws(SpecificationFault) {
  var fault = ce_fault()
  guard ce_guard(body, context, &fault, true) != CE_OK else { return }
  EngineBug.endProcess(ifItCaused: fault)
  throw SpecificationFault(fault)
}

/// The same without the frames of the fault, which take long to find. Most faults of a log's steps are never reported.
func fault(in context: UnsafeMutableRawPointer, _ body: @convention(c) (UnsafeMutableRawPointer?) -> Void) -> ce_fault?
{
  var fault = ce_fault()
  return ce_guard(body, context, &fault, false) == CE_OK ? nil : fault
}

extension LogTracker {
  /// What fails, and in which part of the specification.
  typealias Fault = (SpecificationFault, String)

  /// A fault in one instance leaves the loop over all of them. So they are tried again, each by itself.
  ///
  /// - Returns: The first that fails.
  func recover(_ observation: Observation, from origin: [UInt64], into target: StateSet) -> Fault? {
    let recovery = Recovery(self, observation, origin, target)
    let agrees = recovery.attempt({ "specification" }) {
      observation.fields.allSatisfy { !$0.isBefore || $0.agrees(origin, origin) }
    }
    guard agrees == true else { return recovery.fault }
    for steps in observation.alternatives.isEmpty ? [[.any]] : observation.alternatives {
      recovery.follow(steps[...], after: [])
    }
    return recovery.fault
  }
}

private final class Recovery {
  private let tracker: LogTracker
  private let observation: Observation
  private let origin: [UInt64]
  private let target: StateSet
  private(set) var fault: LogTracker.Fault?

  init(_ tracker: LogTracker, _ observation: Observation, _ origin: [UInt64], _ target: StateSet) {
    (self.tracker, self.observation, self.origin, self.target) = (tracker, observation, origin, target)
  }

  /// Nil if the body fails.
  func attempt<Value>(_ part: () -> String, _ body: @escaping () -> Value) -> Value? {
    let result = Found<Value?>(nil)
    tracker.workerState.pointee.part = nil
    var run = { result.value = body() }
    let failure = withUnsafeMutablePointer(to: &run) { run in
      DistCheckConformance.fault(in: run) { $0!.assumingMemoryBound(to: (() -> Void).self).pointee() }
    }
    if let failure, fault == nil {
      fault = (SpecificationFault(failure), tracker.workerState.pointee.part?.name(in: tracker.system) ?? part())
    }
    return result.value
  }

  func follow(_ steps: ArraySlice<StepPattern>, after taken: [(choice: Path.Choice, state: [UInt64])]) {
    let (matcher, state) = (tracker.matcher, taken.last?.state ?? origin)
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
