import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages

extension Program {
  /// The subject's model, which runs flat code if the program has any.
  func findWithFlatCode(_ subject: Request.Subject, canStartAgain: Bool = true) throws(Event.Failure) -> Target {
    var target = try find(subject)
    // A scenario takes only a few steps.
    guard FlatCode.isLinked, target.model.script == nil || subject.start != nil else { return target }

    let flat = Program(entries: SpecificationProgram.flatEntries, logEntry: nil, channel: channel)
    guard let model = try? FlatCode.makingConstants({ () throws(Event.Failure) in try flat.find(subject).model }) else {
      throw .retry(.cannotUseFlatCode, because: "the rewritten model cannot be set up")
    }
    target.flatCode = FlatCode(model, canStartAgain: canStartAgain)
    return target
  }
}

extension Target {
  /// The system with Swift's own collections, if `system` runs flat code.
  func referenceSystem() -> TransitionSystem? {
    guard flatCode != nil else { return nil }
    var reference = duringSearch
    reference.flatCode = nil
    return try? reference.system()
  }

  /// Throws if a run with flat code has to be repeated with Swift's own collections. The run must have been tested for
  /// hidden inputs.
  ///
  /// - Parameter fault: The evaluation error with which the run has ended, if any.
  func requireFlatCodeToHold(after fault: CheckResult.Fault?) throws(Event.Failure) {
    guard let flatCode else { return }
    if let fault, fault.fault.signal?.kind == .fullArena {
      throw .retry(.flatCodeHasFailed, because: "\(fault.place) copies too many elements in one step")
    }
    if let fault, fault.fault.signal?.kind == .undecidedIndex {
      throw .retry(
        .flatCodeHasFailed, because: "\(fault.place) uses an index that only Swift's own collections can judge")
    }
    if let objection = flatCode.objection { throw .retry(.flatCodeHasFailed, because: objection) }
  }
}
