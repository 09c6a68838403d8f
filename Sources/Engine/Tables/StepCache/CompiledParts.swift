import DistCheckKernel
import DistCheckRuntime

struct SuccessorBatch {
  static var capacity: Int { 8 }

  let states: UnsafeMutablePointer<UInt64>
  let ordinals: UnsafeMutablePointer<UInt32>
  let buffer: UnsafeMutablePointer<SuccessorBuffer>

  init(stateWords: Int, in memory: ScratchMemory) {
    states = memory.zeros(Self.capacity * stateWords)
    ordinals = memory.zeros(Self.capacity)
    buffer = memory.allocate(1)
  }
}

/// The actions and predicates of a system, in a form that one thread can call without counting references. The system
/// must outlive it.
struct CompiledParts {
  struct Action {
    let expand: Closure
    let instanceCount: Closure
    let takesMessage: Closure?
    /// The network from which the action receives, chooses or loses a message.
    let network: Int?
    /// Whether the action may choose a message that is not the oldest of its link, as an eavesdropper does.
    let choosesMessage: Bool
    /// Whether the action has an `each:` parameter over a Swift collection, which may be an observed set.
    let listsChoices: Bool
    /// Whether an ordinal has the same arguments in every state.
    let hasFixedArguments: Bool
    /// A crash does not count as a step in the deadlock check.
    let isCrash: Bool
    /// Whether the action does nothing but lose a message.
    let isLoss: Bool
  }

  struct Predicate {
    let holds: Closure
    let part: SpecificationPart
    /// Whether the predicate runs an action's guard, which sees only the message that it could receive.
    var receives: Bool = false
  }

  enum StepChecks: BitwiseCopyable {
    case all, none
    /// A position in `stepProperties`.
    case only(Int)

    /// Whether the caller wants the step itself, and not just the value of one property.
    var includesStep: Bool { if case .only = self { false } else { true } }
  }

  /// The positions in `predicates` of the two that every system has. The invariants, the goals and the atoms
  /// of temporal properties follow them.
  static var constraint: Int { 0 }
  static var mayStop: Int { 1 }

  let actions: UnsafeMutableBufferPointer<Action>
  let predicates: UnsafeMutableBufferPointer<Predicate>
  let invariants: Range<Int>
  let goals: Range<Int>
  let atoms: Range<Int>
  /// The part that was called last, so that a stopped search can name an evaluation that never ends.
  let lastPart: UnsafeMutablePointer<SpecificationPart>
  let callCount: UnsafeMutablePointer<Int>
  let stepProperties: UnsafeMutableBufferPointer<Predicate>
  private let stateWords: Int
  private let unusedBytes: Blanks

  @_optimize(none)
  init(_ system: TransitionSystem, _ checks: PropertyChecks, atoms: [Predicate] = [], in memory: ScratchMemory) {
    actions = memory.copy(
      of: system.actions.map { action in
        var takesMessage: Closure?
        if let takes = action.takesMessage { takesMessage = Closure(ofInstance: takes) }
        return Action(
          expand: Closure(of: action.expand), instanceCount: Closure(ofCount: action.instanceCount),
          takesMessage: takesMessage, network: system.source(ofMessagesFor: action),
          choosesMessage: action.choiceOffset != nil || action.listingOffset != nil, listsChoices: action.listsChoices,
          hasFixedArguments: action.hasFixedArguments, isCrash: action.isCrash, isLoss: action.lossOffset != nil)
      })

    let fixed = [
      Predicate(holds: Closure(of: system.isWithinConstraint), part: .constraint),
      Predicate(holds: Closure(of: system.mayStop), part: .mayStop),
    ]
    let properties = (checks.invariants + checks.goals).map {
      Predicate(holds: Closure(of: $0.holds), part: .property($0.index))
    }
    predicates = memory.copy(of: fixed + properties + atoms)
    invariants = fixed.count..<fixed.count + checks.invariants.count
    goals = invariants.upperBound..<fixed.count + properties.count
    self.atoms = goals.upperBound..<predicates.count
    stepProperties = memory.copy(
      of: checks.steps.map { Predicate(holds: Closure(ofStep: $0.holds), part: .property($0.index)) })

    lastPart = memory.copy(of: [SpecificationPart.constraint]).baseAddress!
    callCount = memory.zeros(1)
    stateWords = system.layout.words
    unusedBytes = Blanks(system.layout)
  }

  func holds(_ predicate: Int, in state: UnsafeRawPointer) -> Bool {
    lastPart.pointee = predicates[predicate].part
    callCount.pointee &+= 1
    return evaluating { predicates[predicate].holds.call(state.word) } & 1 == 1
  }

  func instanceCount(of action: Int, in state: UnsafeRawPointer) -> Int {
    lastPart.pointee = .action(action)
    return Int(truncatingIfNeeded: evaluating { actions[action].instanceCount.call(state.word) })
  }

  func takesMessage(action: Int, ordinal: Int, in state: UnsafeRawPointer) -> Bool {
    guard let takesMessage = actions[action].takesMessage else { return true }
    return evaluating { takesMessage.call(state.word, ordinal.word) } & 1 == 1
  }

  /// Calls the body with each successor under some instances of an action, and with its ordinal. The successor's unused
  /// payload bytes are cleared.
  ///
  /// - Returns: False if the body has returned false, or a step violates a step property.
  @inline(__always)
  func forEachSuccessor(
    of state: UnsafeRawPointer, action: Int, _ instances: Range<Int>, _ batch: SuccessorBatch,
    checking checks: StepChecks = .all, _ body: (UnsafeMutablePointer<UInt64>, Int) -> Bool
  ) -> Bool {
    let checked: Range<Int> =
      switch checks {
      case .all: stepProperties.indices
      case .none: 0..<0
      case .only(let position): position..<position + 1
      }
    var next = instances.lowerBound
    while next >= 0 {
      batch.buffer.initialize(
        to: SuccessorBuffer(
          next: batch.states, room: SuccessorBatch.capacity, stride: 8 &* stateWords, ordinals: batch.ordinals))
      lastPart.pointee = .action(action)
      callCount.pointee &+= 1
      let buffer = UnsafeRawPointer(batch.buffer)
      next = Int(
        truncatingIfNeeded: evaluating {
          actions[action].expand.call(state.word, buffer.word, next.word, instances.upperBound.word)
        })

      for index in 0..<SuccessorBatch.capacity &- batch.buffer.pointee.room {
        let successor = batch.states + index &* stateWords
        for property in stepProperties[checked] {
          lastPart.pointee = property.part
          if evaluating({ property.holds.call(state.word, UnsafeRawPointer(successor).word) }) & 1 == 0 { return false }
        }
        lastPart.pointee = .action(action)
        unusedBytes.clear(successor)
        guard body(successor, Int(batch.ordinals[index])) else { return false }
      }
    }
    return true
  }
}
