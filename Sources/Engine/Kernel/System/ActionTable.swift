/// One action of a specification. In each state, the action has one instance for each combination of parameter values.
/// The instances are numbered from 0, and these numbers are called ordinals.
@usableFromInline
package struct ActionTable {
  /// Writes the successors of `state` under the instances `first..<limit` into the buffer.
  ///
  /// Returns -1 if it has tried them all, or the ordinal to continue from if the buffer is full.
  @usableFromInline
  package typealias Expand = (
    _ state: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int, _ limit: Int
  ) -> Int

  @usableFromInline package var name: String
  /// Where the specification declares the action.
  @usableFromInline package var location: SourceLocation
  @usableFromInline package var expand: Expand { didSet { bare = nil } }
  /// The function that `expand` wraps, if the wrapper adds only a fault budget and counter renumbering.
  package var bare: Expand?
  /// How many instances there are to try in a state, enabled or not.
  @usableFromInline package var instanceCount: (UnsafeRawPointer) -> Int
  /// The arguments of one instance.
  @usableFromInline package var arguments: (_ state: UnsafeRawPointer, _ ordinal: Int) -> [Value]
  /// Whether a model may switch the action off. Coverage does not warn if an optional action is never enabled.
  @usableFromInline package var isOptional: Bool
  /// The fairness assumption, which says which instances cannot be postponed forever.
  @usableFromInline package var fairness: Fairness
  /// Selects the instances that `fairness` applies to, by state and ordinal. Nil selects all. It is called only for
  /// enabled instances.
  @usableFromInline package var isFair: ((UnsafeRawPointer, Int) -> Bool)?
  /// Whether fairness applies only to the instances that inject no fault. This is true of a timeout, unless it belongs
  /// to a call and a model names its action when it sets fairness.
  package var isFairOnlyWithoutFault = false
  /// The kind of fault that the action injects; nil for a step of the protocol.
  @usableFromInline package var fault: FaultKind?
  /// Selects the instances that inject `fault`, by state and ordinal. Nil selects all.
  @usableFromInline package var isFaulty: ((UnsafeRawPointer, Int) -> Bool)?
  /// Whether `isFaulty` runs the specification's code, as for an action that is marked with `timeout(on:)`.
  package var hasWrittenFaultCondition: Bool = false
  /// Whether `isFaulty` ignores the state.
  package var isFaultyByOrdinal: Bool = false
  /// Whether an instance takes a message off its network; nil for an action that receives none.
  @usableFromInline package var takesMessage: ((UnsafeRawPointer, Int) -> Bool)?
  /// The offset in the state of the `Network` from which the action receives.
  @usableFromInline package var networkOffset: Int?
  /// The same for a step of a program or a service.
  package var receiptOffset: Int?
  /// The offset of the `Network` whose messages are the values of the action's `each:` parameter.
  @usableFromInline package var choiceOffset: Int?
  /// The same for an `each:` parameter that follows `for:` parameters.
  @usableFromInline package var listingOffset: Int?
  /// The offset of a `Network`, if the action does nothing but lose one of its messages.
  @usableFromInline package var lossOffset: Int?
  /// Whether the action lists and sorts the values of its `each:` parameters in every state.
  @usableFromInline package var listsChoices: Bool = false
  /// Whether an ordinal has the same arguments in every state, although `identity` gives them as bytes.
  package var hasFixedArguments: Bool = false
  /// Identifies the action's instances across states.
  @usableFromInline package var identity: InstanceIdentity { didSet { domains = nil } }
  /// The collections that the parameters range over, if the ordinals are still those that the collections give.
  package var domains: ParameterDomains?
  /// The instances that a log has added to the action's own.
  package var logged: LoggedInstances?
  /// Returns the reason why the action cannot be explored, or nil if it can.
  @usableFromInline package var flaw: () -> String?
  /// The types of the action's parameters. Equal values of one type are identified by the same bytes in every action.
  @usableFromInline package var parameterTypes: [Any.Type]
  /// Returns the actor of an instance, if the specification names one.
  package var actor: ((_ state: UnsafeRawPointer, _ ordinal: Int, _ arguments: [Value]) -> String)?
  /// The actor, if the specification names one for all instances.
  package var actorName: String?
  /// The type of the actor, if the specification computes it.
  package var actorType: Any.Type?
  /// For a step of a program or a service, returns the offset in the state of the message that an instance receives, if
  /// any. Any other message that the instance removes is dropped.
  package var messageOffset: ((_ state: UnsafeRawPointer, _ ordinal: Int) -> Int?)?
  /// For a server action, the layout of the (caller, target) pair by which `.eachCaller` fairness distinguishes
  /// requests.
  package var connection: Layout?
  /// For a crash before a reply, the name of the role's ordinary crash. `taken` and rewards count both under that name.
  package var crashName: String?
  /// A fault that each instance injects in addition to `fault`. Both count against the fault budget.
  package var secondFault: FaultKind?
  /// A second name for the action, in a handler with several threads. For example, `put#2.save` is also called
  /// `put.save`, so that name means any thread. The first thread's `put.save` is also called `put#1.save`.
  package var alias: String?
  package var isTick = false
  /// The crash of a role never has to happen, so a state in which only crashes are enabled is a deadlock.
  package var isCrash = false
  /// Whether the library added the action, so that its name means nothing to the user.
  package var isImplicit = false
  /// Whether the action ends a call that has not been answered.
  @usableFromInline package var isTimeout: Bool = false
  /// A version of `expand` that does not renumber counters. Set only if counters are renumbered after each step.
  package var unnumbered: Expand?
  /// The rate of an instance, in continuous time.
  package var rate: ((_ state: UnsafeRawPointer, _ instance: Int) -> Fraction)?
  /// In a probabilistic specification, the outcomes that the ordinals stand for.
  package var outcomes: OutcomeTable?
  package var compatibility: Compatibility = Compatibility()

  @usableFromInline
  package init(
    name: String, location: SourceLocation, isOptional: Bool = false, expand: @escaping Expand,
    instanceCount: @escaping (UnsafeRawPointer) -> Int,
    arguments: @escaping (UnsafeRawPointer, Int) -> [Value], fairness: Fairness = .none, fault: FaultKind? = nil,
    isFaulty: ((UnsafeRawPointer, Int) -> Bool)? = nil,
    takesMessage: ((UnsafeRawPointer, Int) -> Bool)? = nil,
    identity: InstanceIdentity = .ordinals(parameters: 0, counts: { [] }), parameterTypes: [Any.Type] = [],
    flaw: @escaping () -> String? = { nil }
  ) {
    self.name = name
    self.location = location
    self.isOptional = isOptional
    self.expand = expand
    self.instanceCount = instanceCount
    self.arguments = arguments
    self.fairness = fairness
    self.fault = fault
    self.isFaulty = isFaulty
    self.takesMessage = takesMessage
    self.identity = identity
    self.flaw = flaw
    self.parameterTypes = parameterTypes
  }
}

extension ActionTable {
  package var names: [String] { alias.map { [name, $0] } ?? [name] }

  package var isCrashBeforeReply: Bool { crashName != nil }

  /// Whether every instance of the action is a fault.
  package var isAlwaysFault: Bool { fault != nil && isFaulty == nil }

  /// Selects the instances that the action's fairness applies to. Nil selects all.
  package var fairPart: ((UnsafeRawPointer, Int) -> Bool)? {
    guard isFairOnlyWithoutFault, let isFaulty else { return isFair }
    return { [isFair] in !isFaulty($0, $1) && isFair?($0, $1) ?? true }
  }

  /// The specification's own conditions on an instance, apart from the guard. Nil if there are none.
  package var writtenConditions: ((UnsafeRawPointer, Int) -> Bool)? { hasWrittenFaultCondition ? fairPart : isFair }

  /// Returns the first enabled ordinal in `first..<limit`, or -1 if there is none. Does not run any effect.
  package func firstEnabled(in state: UnsafeRawPointer, from first: Int, _ limit: Int) -> Int {
    // With a full buffer, `expand` returns the first enabled ordinal and does not run its effect.
    withUnsafeTemporaryAllocation(of: UInt32.self, capacity: 1) { ordinals in
      var buffer = SuccessorBuffer(
        next: UnsafeMutableRawPointer(mutating: state), room: 0, stride: 0, ordinals: ordinals.baseAddress!)
      return expand(state, &buffer, first, limit)
    }
  }

  /// The kind of fault that an instance injects; nil for a step of the protocol.
  package func fault(of ordinal: Int, in state: UnsafeRawPointer) -> FaultKind? {
    guard let isFaulty else { return fault }
    // A search reports an evaluation error in a timeout's condition where the condition matters. Traces only describe it.
    let isFault = hasWrittenFaultCondition ? unlessFailing { isFaulty(state, ordinal) } : isFaulty(state, ordinal)
    return isFault == true ? fault : nil
  }
}

/// Identifies an instance of an action across states.
@usableFromInline
package enum InstanceIdentity {
  /// An instance is identified by its ordinal, which combines the ordinals of its parameters. `counts` returns the
  /// number of values of each parameter. The first parameter changes fastest.
  case ordinals(parameters: Int, counts: () -> [Int])
  /// An instance is identified by the bytes of its arguments, because the parameters range over values in the state. An
  /// argument of a finite type is represented by its ordinal, in eight bytes.
  ///
  /// `write` copies up to `limit` bytes of one argument, and returns the number of bytes, or -1 if there is no such
  /// instance.
  case bytes(
    parameters: Int, limit: Int,
    write: (_ state: UnsafeRawPointer, _ ordinal: Int, _ parameter: Int, UnsafeMutableRawPointer) -> Int)

  package var parameterCount: Int {
    switch self {
    case .ordinals(let parameters, _), .bytes(let parameters, _, _): parameters
    }
  }
}
