internal import CDistCheckEngine

/// Turns an action with random draws into an action that has one instance for each pair of an original instance and an
/// outcome of the draws. A search can then treat a draw like any other nondeterministic choice.
///
/// The high bits of an ordinal select the instance, and the low bits select the outcome. Few bit patterns are real
/// outcomes, so most ordinals are disabled.
package final class OutcomeTable {
  private let action: ActionTable
  private let words: Int
  /// The number of bits of an outcome, if the number of instances is the same in all states.
  private let fixedBits: Int?

  private static let ordinalBits = 31

  fileprivate init(_ action: ActionTable, words: Int) {
    self.action = action
    self.words = words
    guard case .ordinals(let parameters, let counts) = action.identity, parameters > 0 else {
      fixedBits = nil
      return
    }
    fixedBits = Self.bits(instances: counts().reduce(1, *))
  }

  private static func bits(instances: Int) -> Int {
    max(0, ordinalBits - (Int.bitWidth - max(0, instances - 1).leadingZeroBitCount))
  }

  @inline(__always)
  fileprivate func bits(in state: UnsafeRawPointer) -> Int {
    fixedBits ?? Self.bits(instances: action.instanceCount(state))
  }

  package func instance(of ordinal: Int, in state: UnsafeRawPointer) -> Int { ordinal >> bits(in: state) }

  /// Whether an instance receives a message and leaves a duplicate in flight. This is false on a `.growing` network,
  /// where receiving never removes a message.
  fileprivate func isDuplication(_ ordinal: Int, in state: UnsafeRawPointer) -> Bool {
    guard let takesMessage = action.takesMessage else { return false }
    return !takesMessage(state, instance(of: ordinal, in: state)) && takesMessage(state, 0)
  }

  fileprivate func expand(
    _ state: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int, _ limit: Int
  ) -> Int {
    let draws = ce_current_draws()!
    let bits = bits(in: state)
    let end = (limit &- 1) &>> bits &+ 1
    var ordinal = first
    draws.pointee.isOpen = false

    while ordinal < limit {
      let instance = action.firstEnabled(in: state, from: ordinal &>> bits, end)
      if instance < 0 { break }
      let base = instance &<< bits
      let rate = rate(of: instance, in: state)
      ordinal = max(ordinal, base)
      while rate.numerator > 0 && ordinal < limit {
        if buffer.pointee.room == 0 { return ordinal }
        let before = buffer.pointee
        take(instance, outcome: ordinal &- base, of: bits, rate, state, buffer)
        if Int(draws.pointee.taken) == ordinal &- base {
          before.ordinals.pointee = UInt32(truncatingIfNeeded: ordinal)
          draws.pointee.weights?.pointee = draws.pointee.weight
          draws.pointee.weights = draws.pointee.weights?.successor()
        } else {
          buffer.pointee = before
        }
        if draws.pointee.next == 0 { break }
        ordinal = base &+ Int(draws.pointee.next)
      }
      ordinal = base &+ 1 &<< bits
    }
    return -1
  }

  @inline(__always)
  private func rate(of instance: Int, in state: UnsafeRawPointer) -> Fraction {
    guard let rate = action.rate?(state, instance) else { return 1 }
    if rate.numerator < 0 { specificationFailure("the rate %/% is negative", rate.numerator, rate.denominator) }
    return rate
  }

  @inline(__always)
  private func take(
    _ instance: Int, outcome: Int, of bits: Int, _ rate: Fraction, _ state: UnsafeRawPointer,
    _ buffer: UnsafeMutablePointer<SuccessorBuffer>
  ) {
    let draws = ce_current_draws()!
    draws.pointee.wanted = Int64(outcome)
    draws.pointee.bitsLeft = Int64(bits)
    draws.pointee.taken = 0
    draws.pointee.next = 0
    draws.pointee.isOpen = true
    draws.pointee.weight = ce_weight(
      numerator: Int64(rate.numerator), denominator: Int64(rate.denominator), instance: Int64(instance))
    _ = action.expand(state, buffer, instance, instance &+ 1)
    draws.pointee.isOpen = false
  }

  /// Takes a step only to record its draws. If the step fails, the record has the draws up to the failure.
  package func draws(of ordinal: Int, in state: UnsafeRawPointer) -> (record: Draws.Record, next: Int) {
    let draws = ce_current_draws()!
    let bits = bits(in: state)
    let record = Draws.Record()
    let scratch = UnsafeMutablePointer<UInt64>.allocate(capacity: words + 1)
    defer { scratch.deallocate() }
    draws.pointee.record = Unmanaged.passUnretained(record).toOpaque()
    draws.pointee.next = 0

    let instance = ordinal >> bits
    ignoringTraps { [self] in
      var buffer = SuccessorBuffer(
        next: scratch, room: 1, stride: words * 8,
        ordinals: UnsafeMutableRawPointer(scratch + words).assumingMemoryBound(to: UInt32.self))
      guard action.firstEnabled(in: state, from: instance, instance + 1) >= 0 else { return }
      record.factors = [rate(of: instance, in: state)]
      take(instance, outcome: ordinal - instance << bits, of: bits, 1, state, &buffer)
    }
    draws.pointee.record = nil
    draws.pointee.isOpen = false
    return (record, instance << bits + (draws.pointee.next == 0 ? 1 << bits : Int(draws.pointee.next)))
  }

  /// The title of a step without its drawn values, such as `Toss(p0)`.
  package func title(of ordinal: Int, in state: UnsafeRawPointer) -> String {
    TransitionSystem.title(action.name, arguments(of: ordinal, in: state))
  }

  func arguments(of ordinal: Int, in state: UnsafeRawPointer) -> [Value] {
    action.arguments(state, instance(of: ordinal, in: state))
  }

  /// For fairness and for logs, all outcomes of an instance count as the same instance.
  fileprivate var identity: InstanceIdentity {
    switch action.identity {
    case .bytes(let parameters, let limit, let write):
      return .bytes(parameters: parameters, limit: limit) { [self] in write($0, instance(of: $1, in: $0), $2, $3) }
    case .ordinals(let parameters, let allCounts):
      let counts = allCounts()
      return .bytes(parameters: parameters, limit: 8) { [self] state, ordinal, parameter, bytes in
        guard parameter < counts.count else { return -1 }
        let rest = counts[..<parameter].reduce(instance(of: ordinal, in: state), /)
        bytes.storeBytes(of: rest % counts[parameter], as: Int.self)
        return 8
      }
    }
  }
}

extension ActionTable {
  /// The label under which a trace shows a step's random draws, after its other arguments.
  package static let drawn = "drew"

  package func withOutcomes(words: Int) -> ActionTable {
    let table = OutcomeTable(self, words: words)
    func ofInstance<T>(_ body: @escaping (UnsafeRawPointer, Int) -> T) -> (UnsafeRawPointer, Int) -> T {
      { body($0, table.instance(of: $1, in: $0)) }
    }

    var action = self
    action.outcomes = table
    action.identity = table.identity
    action.hasFixedArguments = false
    action.expand = { table.expand($0, $1, $2, $3) }
    action.instanceCount = { instanceCount($0) << table.bits(in: $0) }
    action.arguments = { state, ordinal in
      let drawn = table.draws(of: ordinal, in: state).record.values.enumerated().map {
        Value.Field(name: "\($0)", value: $1)
      }
      return ofInstance(arguments)(state, ordinal) + (drawn.isEmpty ? [] : [.variant(Self.drawn, .record(drawn))])
    }

    action.isFair = isFair.map(ofInstance)
    action.isFaulty = isFaulty.map(ofInstance)
    action.takesMessage = takesMessage.map(ofInstance)
    action.messageOffset = messageOffset.map(ofInstance)
    if let actor { action.actor = { actor($0, table.instance(of: $1, in: $0), $2) } }
    return action
  }

  /// Raises an evaluation error if an action with a rate receives a message and leaves a duplicate in flight. The
  /// specification does not say how likely duplication is, and counting both cases would double the rate.
  package func refuseRatedDuplication(_ ordinal: Int, in state: UnsafeRawPointer) {
    guard let outcomes, outcomes.isDuplication(ordinal, in: state) else { return }
    specificationFailure(
      """
      it has a rate, but its transport duplicates messages with an unknown probability; use a transport that does \
      not duplicate messages, and use a random draw to decide whether to send a second copy
      """
    )
  }

  package func ordinal(after ordinal: Int, in state: UnsafeRawPointer) -> Int {
    outcomes?.draws(of: ordinal, in: state).next ?? ordinal + 1
  }

  /// The ordinals that can be enabled, for callers that try them one at a time.
  package func ordinals(below count: Int, in state: [UInt64]) -> some Sequence<Int> {
    sequence(first: 0) { ordinal(after: $0, in: state) }.lazy.prefix { $0 < count }
  }
}
