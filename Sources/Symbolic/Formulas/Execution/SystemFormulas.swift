import DistCheckKernel

/// The actions and properties of a specification as formulas over the bytes of a state.
package final class SystemFormulas {
  package struct Step {
    package var isEnabled: Term
    /// The successor state, byte by byte.
    package var successor: [Term]
    /// The ways in which the instance can fail. A failure does not count as a step.
    package var failures: [Failure] = []
    /// The ways in which the instance can access invalid memory. The other formulas say nothing about such a step.
    package var strays: [Failure] = []
  }

  package let system: TransitionSystem
  package let terms: Terms
  package let executor: Executor
  package let state: StateVariables

  package var solver: Satisfiability { executor.solver }

  package init(_ system: TransitionSystem, _ program: ProgramCode, isStopped: @escaping () -> Bool) {
    self.system = system
    terms = Terms()
    executor = Executor(program, terms, isStopped: isStopped)
    state = StateVariables(system.layout, named: "s", like: system.initialStates[0], terms)
  }

  /// Translates a second specification, sharing the terms of `other` so that one formula can refer to both.
  package init(_ system: TransitionSystem, named name: String, beside other: SystemFormulas) {
    self.system = system
    terms = other.terms
    executor = other.executor
    state = StateVariables(system.layout, named: name, like: system.initialStates[0], terms)
  }

  // MARK: Actions

  package func instanceLimit(of action: ActionTable) throws(Untranslatable) -> Int {
    if case .ordinals(let parameters, let counts) = action.identity, parameters > 0 { return counts().reduce(1, *) }
    var memory = Memory()
    let source = executor.newRegion(whole(state.bytes), in: &memory)
    let closure = Closure(ofCount: action.instanceCount)
    // If precompiled library code computes the count, then it is the same in all states.
    guard let name = executor.symbols.symbol(at: UInt64(closure.code)), try executor.code.function(named: name) != nil
    else { return system.initialStates[0].withUnsafeBytes { action.instanceCount($0.baseAddress!) } }
    guard let outcome = try call(closure, [Memory.address(of: source)], memory),
      case .scalar(let count)? = outcome.value
    else { return 0 }
    return Int(terms.facts(of: count).high)
  }

  /// The bytes of a state, padded with zeros to a whole number of words.
  private func whole(_ state: [Term]) -> [Term] {
    state + Array(repeating: terms.constant(0, 8), count: system.layout.words * 8 - state.count)
  }

  /// `state` has the bytes of the source state, or is nil for the default symbolic state that all formulas refer to.
  package func step(_ action: ActionTable, _ ordinal: Int, from state: [Term]? = nil) throws(Untranslatable) -> Step {
    let state = state ?? self.state.bytes
    let (outcome, buffer, target) = try expand(action, ordinal, from: state, room: 1)
    guard let outcome, let room = outcome.memory[Memory.region(at: buffer)!.number]?[8],
      let successor = outcome.memory[Memory.region(at: target)!.number]
    else {
      return Step(isEnabled: terms.isFalse, successor: state, failures: executor.failures, strays: executor.strays)
    }
    return Step(
      isEnabled: terms.and(outcome.condition.term(terms), terms.equal(room, terms.constant(0, 8))),
      successor: Array(successor.prefix(state.count)), failures: executor.failures, strays: executor.strays)
  }

  /// Whether the guard of an instance is false, and does not fail. The effect is not translated.
  package func isDisabled(_ action: ActionTable, _ ordinal: Int, in state: [Term]) throws(Untranslatable) -> Term {
    // Pass a successor buffer with no room. An enabled instance then returns its ordinal instead of running its effect.
    guard let outcome = try expand(action, ordinal, from: state, room: 0).outcome,
      case .scalar(let next)? = outcome.value
    else { return terms.isFalse }
    return terms.all([outcome.condition.term(terms), terms.equal(next, terms.constant(.max, 64)), staysInMemory])
  }

  /// Returns the outcome, and the addresses of the `SuccessorBuffer` and of the successor.
  private func expand(
    _ action: ActionTable, _ ordinal: Int, from state: [Term], room: UInt64
  ) throws(Untranslatable) -> (outcome: Executor.Outcome?, buffer: UInt64, target: UInt64) {
    let size = system.layout.words * 8
    var memory = Memory()
    let zero = terms.constant(0, 8)
    func region(_ bytes: [Term]) -> UInt64 { Memory.address(of: executor.newRegion(bytes, in: &memory)) }
    func word(_ value: UInt64) -> [Term] { (0..<8).map { terms.constant(value >> UInt64(8 * $0), 8) } }
    let source = region(whole(state))
    let target = region(Array(repeating: zero, count: size))
    let ordinals = region(Array(repeating: zero, count: 4))
    let buffer = region(word(target) + word(room) + word(UInt64(size)) + word(ordinals))
    let arguments = [source, buffer, UInt64(ordinal), UInt64(ordinal + 1)]
    return (try call(Closure(of: action.expand), arguments, memory), buffer, target)
  }

  // MARK: Predicates

  /// The condition that a predicate is true in a state. It is false if evaluating the predicate fails.
  package func holds(
    _ predicate: @escaping (UnsafeRawPointer) -> Bool, in bytes: [Term]
  ) throws(Untranslatable) -> Term {
    try truth(of: Closure(of: predicate), [bytes])
  }

  /// The condition that a predicate is false in a state. It is also false if evaluating the predicate fails.
  package func isFalse(_ predicate: @escaping (UnsafeRawPointer) -> Bool, in bytes: [Term]) throws(Untranslatable)
    -> Term
  {
    try truth(of: Closure(of: predicate), [bytes], isNegated: true)
  }

  package func holds(
    _ predicate: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool, from before: [Term], to after: [Term]
  ) throws(Untranslatable) -> Term {
    try truth(of: Closure(ofStep: predicate), [before, after])
  }

  private func truth(of closure: Closure, _ states: [[Term]], isNegated: Bool = false) throws(Untranslatable) -> Term {
    var memory = Memory()
    let arguments = states.map { bytes in
      Memory.address(of: executor.newRegion(whole(bytes), in: &memory))
    }
    guard let outcome = try call(closure, arguments, memory), case .scalar(let value)? = outcome.value else {
      return terms.isFalse
    }
    return terms.all([outcome.condition.term(terms), isNegated ? terms.not(value) : value, staysInMemory])
  }

  // MARK: Mappings

  /// Applies a refinement mapping symbolically. Returns the bytes of the abstract state, and the condition that the
  /// mapping does not fail.
  package func image(
    of bytes: [Term], by mapping: @escaping (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void, _ layout: Layout
  ) throws(Untranslatable) -> (isDefined: Term, bytes: [Term]) {
    var memory = Memory()
    let zero = terms.constant(0, 8)
    let source = Memory.address(of: executor.newRegion(whole(bytes), in: &memory))
    let target = executor.newRegion(zeros: layout.words * 8, in: &memory)
    let outcome = try call(Closure(ofMapping: mapping), [source, Memory.address(of: target)], memory)
    guard let outcome, let image = outcome.memory[target] else {
      return (terms.isFalse, Array(repeating: zero, count: layout.size))
    }
    return (terms.and(outcome.condition.term(terms), staysInMemory), Array(image.prefix(layout.size)))
  }

  // MARK: Closures

  package var staysInMemory: Term { terms.not(terms.any(executor.strays.map(\.condition))) }

  private func call(
    _ closure: Closure, _ arguments: [UInt64], _ memory: Memory
  ) throws(Untranslatable) -> Executor.Outcome? {
    guard let name = executor.symbols.symbol(at: UInt64(closure.code)) else {
      throw Untranslatable(Reason.unknown("code without a symbol name"))
    }
    guard let function = try executor.code.function(named: name) else { throw .function(name) }
    let values = (arguments + [UInt64(closure.context)]).map { SymbolicValue.scalar(terms.constant($0, 64)) }
    executor.begin()
    return try executor.call(function, values, memory, PathCondition())
  }

  /// The conditions under which the last call failed or accessed invalid memory.
  package var lastErrors: [Failure] { executor.failures + executor.strays }

  package func line(of location: Int?) -> Int? {
    location.flatMap { executor.code.specificationPosition(of: $0)?.line }
  }

  // MARK: States

  package func newState(named name: String) -> StateVariables {
    StateVariables(system.layout, named: name, like: system.initialStates[0], terms)
  }

  /// The value of each variable in a concrete state, indexed by variable number.
  package func values(of words: [UInt64]) -> [UInt64] {
    var values = [UInt64](repeating: 0, count: terms.variables.count)
    state.read(words, into: &values)
    return values
  }

  package func words(of values: [UInt64]) -> [UInt64] {
    stateEvaluation.run(values)
    var words = [UInt64](repeating: 0, count: system.layout.words)
    for (index, byte) in state.bytes.enumerated() { words[index / 8] |= stateEvaluation[byte] << UInt64(index % 8 * 8) }
    return system.canonical(words)
  }

  private lazy var stateEvaluation = Evaluation(of: state.bytes, terms)
}
