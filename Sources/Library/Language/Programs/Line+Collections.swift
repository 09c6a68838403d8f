import DistCheckKernel

/// A line that chooses any element of a range or another constant collection for which the guard is true.
///
/// ```swift
/// Line("pick", for: 1...3) { s, me, amount in me.amount = amount }
/// ```
@inlinable @_disfavoredOverload
public func Line<State, Identity, Locals, Values: Sequence>(
  _ name: String, for values: Values, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Values.Element) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Values.Element) -> Void
) -> Statement<State, Identity, Locals> {
  let choices = ConstantChoices(values)
  let all = UnsafeBufferPointer(start: choices.first, count: choices.count)
  return Line(name, each: { _, _ in all }, fault: fault, file: file, line: line, when: isEnabled, then: effect)
}

/// A line that chooses any element for which the guard is true, from a Swift collection in the state.
@inlinable @_disfavoredOverload
public func Line<State, Identity, Locals, Elements: Collection>(
  _ name: String, each path: KeyPath<State, Elements>, fault: FaultKind? = nil, file: String = #fileID,
  line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Elements.Element) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Elements.Element) -> Void
) -> Statement<State, Identity, Locals> {
  Line(name, each: { s, _ in s[keyPath: path] }, fault: fault, file: file, line: line, when: isEnabled, then: effect)
}

/// A line that chooses any element for which the guard is true, from a collection that is computed from the state and
/// the locals: `each: { s, me in me.pending }`.
@inlinable @_disfavoredOverload
public func Line<State, Identity, Locals, Elements: Sequence>(
  _ name: String, each elements: @escaping (borrowing State, Me<Identity, Locals>) -> Elements,
  fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Elements.Element) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Elements.Element) -> Void
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let step = StepTable.allocate()

  let action = InstanceLoop<State>.choosing(
    "", file, line, .none, fault, owners: Identity.count, ChosenParameter.process(Identity.self),
    elements: { s, process -> [Elements.Element] in
      Process.isAt(step, process, in: s) ? choices(in: elements(s.pointee, Process(process, in: s, step))) : []
    },
    isEnabled: { s, process, choice in isEnabled(s.pointee, Process(process, in: s, step), choice) },
    effect: { s, old, process, choice in
      var me = Process(process, in: old, step)
      effect(&s.pointee, &me, choice)
      me.go(step.pointee.next, in: s, from: old, step)
    })

  let statement = ProgramStep(name, file, line, step, [action])
  statement.choiceProbe = PrivacyProbe { address in
    let frame = ProbeFrame<State, Process>(address)
    let all = sortedByContent(choices(in: frame.evaluate(elements)))
    guard frame.element < all.count else { return false }

    let choice = all[frame.element]
    guard frame.allows(choice, isEnabled) else { return false }
    effect(&frame.state.pointee, &frame.me.pointee, choice)
    return true
  }
  return Statement(.step(statement))
}
