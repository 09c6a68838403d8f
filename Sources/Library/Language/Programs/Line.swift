import DistCheckKernel

// Like the initialisers of `Action`, each function here has its own copy of the closure that computes a state's
// successors.

/// One atomic step of a program. Other processes can take steps before or after it, but not during it.
///
/// ```swift
/// Line("read") { s, me in me.base = s.pointer }
/// Line("lock") { s, me in s.owner == nil } then: { s, me in s.owner = me.id }
/// ```
/// With a guard, the process waits at the line until the guard is true.
///
/// The line becomes an action with the same name. A second line `ask` in one thread becomes `ask 2`. If another role or
/// action uses the name, it gets the role's field as a prefix, as in `worker.ask`.
@inlinable @inline(__always)
public func Line<State, Identity, Locals>(
  _ name: String, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>) -> Bool = { _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>) -> Void
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let step = StepTable.allocate()

  let action = ActionTable("", file, line, .none, fault, .process(Identity.self)) { source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: Identity.count,
      isEnabled: { s, k in Process.isAt(step, k, in: s) && isEnabled(s.pointee, Process(k, in: s, step)) },
      effect: { s, old, k in
        var me = Process(k, in: old, step)
        effect(&s.pointee, &me)
        me.go(step.pointee.next, in: s, from: old, step)
      })
  }

  let canProceed = StateTest { state, k, _ in
    isEnabled(state.assumingMemoryBound(to: State.self).pointee, Process(k, in: state, step))
  }
  let probe = PrivacyProbe { address in
    let frame = ProbeFrame<State, Process>(address)
    guard frame.evaluate(isEnabled) else { return false }
    effect(&frame.state.pointee, &frame.me.pointee)
    return true
  }

  let statement = ProgramStep(name, file, line, step, [action], canProceed: canProceed)
  statement.add(probe)
  return Statement(.step(statement))
}

/// A line that chooses any value of a finite type for which the guard is true.
///
/// ```swift
/// Line("pick", for: Key.self) { s, me, key in me.key = key }
/// ```
@inlinable @inline(__always)
public func Line<State, Identity, Locals, Choice: Finite>(
  _ name: String, for choice: Choice.Type, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Choice) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Choice) -> Void
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let step = StepTable.allocate()

  let action = ActionTable("", file, line, .none, fault, .process(Identity.self, Choice.self)) {
    source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: Identity.count &* Choice.count,
      isEnabled: { s, k in
        Process.isAt(step, k % Identity.count, in: s)
          && isEnabled(
            s.pointee, Process(k % Identity.count, in: s, step), Choice(uncheckedOrdinal: k / Identity.count))
      },
      effect: { s, old, k in
        var me = Process(k % Identity.count, in: old, step)
        effect(&s.pointee, &me, Choice(uncheckedOrdinal: k / Identity.count))
        me.go(step.pointee.next, in: s, from: old, step)
      })
  }

  let statement = ProgramStep(name, file, line, step, [action])
  statement.choiceProbe = PrivacyProbe { address in
    let frame = ProbeFrame<State, Process>(address)
    guard frame.element < Choice.count else { return false }

    let choice = Choice(uncheckedOrdinal: frame.element)
    guard frame.allows(choice, isEnabled) else { return false }
    effect(&frame.state.pointee, &frame.me.pointee, choice)
    return true
  }
  return Statement(.step(statement))
}

/// A line that waits until a condition is true, and changes nothing.
@inlinable @inline(__always)
public func Await<State, Identity, Locals>(
  _ name: String, file: String = #fileID, line: Int = #line,
  until condition: @escaping (borrowing State, Me<Identity, Locals>) -> Bool
) -> Statement<State, Identity, Locals> {
  Line(name, file: file, line: line, when: condition, then: { _, _ in })
}

/// A line that changes nothing, and adds an invariant with the same name: the condition must hold for every process at
/// this line.
///
/// Assertions with the same name form one invariant.
@inlinable @inline(__always)
public func Assert<State, Identity, Locals>(
  _ name: String, file: String = #fileID, line: Int = #line,
  holds: @escaping (borrowing State, Me<Identity, Locals>) -> Bool
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let statement: Statement<State, Identity, Locals> = Line(name, file: file, line: line) { _, _ in }
  let probe = PrivacyProbe { address in
    let frame = ProbeFrame<State, Process>(address)
    return frame.evaluate(holds)
  }

  statement.node.addAssertion(probe) { step, others in
    { state in
      for process in 0..<Identity.count where Process.isAt(step, process, in: state) {
        if !holds(state.assumingMemoryBound(to: State.self).pointee, Process(process, in: state, step)) { return false }
      }
      return others?(state) ?? true
    }
  }
  return statement
}

/// A line that waits for a message for which the guard is true, and removes it from the network according to the
/// ``Transport``.
///
/// ```swift
/// Receive("hear", from: \.network) { s, me, m in m.to == me.id } then: { s, me, m in me.vote = m.body }
/// ```
/// A process can receive only the packets that are addressed to it.
@inlinable @inline(__always)
public func Receive<State, Identity, Locals, let capacity: Int, Message>(
  _ name: String, from path: WritableKeyPath<State, Network<capacity, Message>>, file: String = #fileID,
  line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Message) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Message) -> Void
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let step = StepTable.allocate()
  let network = Part(path)
  let receipts = Receipts(of: Network<capacity, Message>.self, at: network.offset, takenBy: Identity.self)
  let receiver = receipts.offsetOfReceiver

  let action = ActionTable(
    "", file, line, .none, nil, receipts.with(Message.self, at: 0),
    instanceCount: { network.of($0).pointee.receiptCount &* Identity.count },
    expand: { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: network.of(source).pointee.receiptCount &* Identity.count,
        isEnabled: { s, k in
          let process = k % Identity.count
          guard Process.isAt(step, process, in: s),
            let message = network.of(s).pointee.receivable(at: network.of(s).pointee.receipt(k / Identity.count).index),
            receiver < 0
              || withMemory(of: message, { Int(UnsafeRawPointer($0).load(fromByteOffset: receiver, as: UInt8.self)) })
                == process
          else { return false }
          return isEnabled(s.pointee, Process(process, in: s, step), message)
        },
        effect: { s, old, k in
          var me = Process(k % Identity.count, in: old, step)
          let message = network.of(s).pointee.receive(k / Identity.count)
          effect(&s.pointee, &me, message)
          me.go(step.pointee.next, in: s, from: old, step)
        })
    })

  return Statement(.step(ProgramStep(name, file, line, step, [action])))
}

extension ProgramTest {
  /// A condition that reads the shared state, and so is a step.
  @inlinable @inline(__always)
  init<State, Identity, Locals>(
    _ name: String, _ file: String, _ line: Int, _ holds: @escaping (borrowing State, Me<Identity, Locals>) -> Bool
  ) {
    typealias Process = Me<Identity, Locals>
    let step = StepTable.allocate()
    let action = ActionTable("", file, line, .none, nil, .process(Identity.self)) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: Identity.count, isEnabled: { s, k in Process.isAt(step, k, in: s) },
        effect: { s, old, k in
          let me = Process(k, in: old, step)
          if holds(old.pointee, me) {
            me.go(step.pointee.next, in: s, from: old, step)
          } else {
            me.go(step.pointee.other, in: s, from: old, step)
          }
        })
    }
    self = .step(ProgramStep(name, file, line, step, [action]))
  }

  @inlinable @inline(__always)
  init<Identity, Locals>(_ file: String, _ line: Int, _ holds: @escaping (Me<Identity, Locals>) -> Bool) {
    let condition = Condition(line: line) { holds($0.assumingMemoryBound(to: Me<Identity, Locals>.self).pointee) }
    self = .local(condition, SourceLocation(file: file, line: line))
  }
}
