import DistCheckKernel
import DistCheckTables

extension Findings {
  /// Evaluates the real specification in the state of each finding. Fails if it does not confirm all of them.
  init?(confirming found: [SetFinding], in system: TransitionSystem) {
    self.init(propertyCount: system.properties.count)
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    for finding in found {
      let count = count
      let state = finding.state
      let position = Position.state(system.packing.pack(state), depth: finding.depth, nil)
      switch finding.kind {
      case .property(let index):
        let isGoal = system.properties[index].kind == .sometimes
        if (try? Self.value(of: .property(index), in: state, system)) == isGoal { note(property: index, position) }
      case .deadlock:
        if scan.isDeadlock(state) { note(deadlock: position) }
      case .error(let part):
        do { _ = try Self.value(of: part, in: state, system) } catch {
          note(FailedEvaluation(part: part, at: position, fault: error))
        }
      case .step(let part, _): noteSteps(from: finding, affecting: part, system, scan)
      }
      guard self.count > count else { return nil }
    }
  }

  private static func value(of part: SpecificationPart, in state: [UInt64], _ system: TransitionSystem)
    throws(EvaluationError) -> Bool?
  {
    let holds: ((UnsafeRawPointer) -> Bool)? =
      switch part {
      case .constraint: system.isWithinConstraint
      case .mayStop: system.mayStop
      case .property(let index):
        switch system.properties[index].predicate {
        case .always(let holds), .sometimes(let holds): holds
        default: nil
        }
      case .action: nil
      }
    return try resultCatchingTraps { () throws(Never) in holds.map { holds in evaluating { holds(state) } } }.get()
  }

  /// Notes the evaluation errors of actions in a state, and what a step property says about its steps.
  private mutating func noteSteps(
    from finding: SetFinding, affecting part: SpecificationPart, _ system: TransitionSystem, _ scan: SuccessorScan
  ) {
    let state = finding.state
    func position(_ choice: Path.Choice) -> Position {
      .transition(from: system.packing.pack(state), depth: finding.depth, choice, nil)
    }

    for (index, action) in system.actions.enumerated() {
      do { try catchingTraps { _ = evaluating { action.instanceCount(state) } } } catch {
        note(
          FailedEvaluation(part: .action(index), at: position(Path.Choice(action: index, ordinal: -1)), fault: error))
      }
    }
    scan.forEachInstance(of: state) { choice, successor in
      switch successor {
      case .failure(let fault): note(FailedEvaluation(part: .action(choice.action), at: position(choice), fault: fault))
      case .success(let after):
        guard let after, case .property(let index) = part, case .step(let holds) = system.properties[index].predicate
        else { break }
        do throws(EvaluationError) {
          let result = try resultCatchingTraps { () throws(Never) in evaluating { holds(state, after) } }
          if !result.get() { note(property: index, position(choice)) }
        } catch { note(FailedEvaluation(part: part, at: position(choice), fault: error)) }
      }
      return true
    }
  }
}
