import DistCheckSystem

typealias SymbolicValue = RegisterValue<Term>

extension RegisterValue where Scalar == Term {
  func term() throws(Untranslatable) -> Term {
    guard case .scalar(let term) = self else {
      throw Untranslatable("the compiled code has an aggregate where a single value was expected")
    }
    return term
  }
}

/// Executes compiled functions on terms instead of numbers. It follows all paths, and merges them where they meet.
///
/// (Symbolic execution: King 1976. With joins: Kuznetsov et al., "Efficient State Merging in Symbolic Execution",
/// 2012.)
package final class Executor {
  let code: CompiledCode
  let terms: Terms
  let symbols: SymbolTable
  private var regionCount = 0
  /// The addresses assigned to symbols that have no address in this process, by name.
  private(set) var named: [String: UInt64] = [:]
  /// The bytes of constants that do not exist in this process, by region number.
  private var constants: [Int: [Term]] = [:]
  let coding: ByteCoding
  /// The call stack. `start` is the number of terms in the path condition when the call began.
  private var stack: [(function: CompiledFunction, start: Int)] = []
  private(set) var condition = PathCondition()
  private(set) var location: Int?
  /// The innermost call in the specification's own file that has not returned.
  var callSite: Int?
  /// The possible failures found since ``begin()``. `strays` has the possible accesses to invalid memory.
  var failures: [Failure] = []
  var strays: [Failure] = []
  /// For each state-dependent branch since ``begin()``, the conditions of the first few paths that take it.
  private(set) var branches: [Branch: [[Term]]] = [:]
  /// Whether to ask the solver about loop bounds early. It is set when an array is allocated, and cleared by
  /// ``begin()`` or by a query that gets no answer.
  var hasArrays = false
  /// For each loop, an iteration count that the solver could not prove unreachable.
  private var knownIterations: [Branch: Int] = [:]
  /// For each function, a recursion depth that some run can reach.
  private var knownDepths: [ObjectIdentifier: Int] = [:]
  /// How many instructions may still be executed.
  private var budget = Executor.allowance
  private static let allowance = 20_000_000
  /// The maximum CPU time, in seconds, for translating one action instance or property.
  package var patience = Double.infinity
  private var start = clock()
  let solver: Satisfiability
  private var exclusions: [Term: Bool] = [:]
  private let isStopped: () -> Bool

  /// An edge between two blocks of a function.
  struct Branch: Hashable {
    var function: ObjectIdentifier
    var source: Int
    var target: Int
  }

  init(_ program: ProgramCode, _ terms: Terms, isStopped: @escaping () -> Bool) {
    code = program.code
    symbols = program.symbols
    self.terms = terms
    coding = ByteCoding(terms)
    self.isStopped = isStopped
    solver = Satisfiability(terms, isStopped: isStopped)
  }

  func begin() {
    failures = []
    strays = []
    branches = [:]
    hasArrays = false
    budget = Self.allowance
    start = clock()
  }

  /// Whether a term is known to be false on this path, by intervals or by the solver.
  func isExcluded(_ term: Term, milliseconds: Int = 10_000) -> Bool {
    if let known = condition.decides(term, terms), !known { return true }
    return isUnsatisfiable(terms.and(condition.term(terms), term), milliseconds: milliseconds)
  }

  private func isUnsatisfiable(_ query: Term, milliseconds: Int) -> Bool {
    if query == terms.isTrue { return false }
    if let known = exclusions[query] { return known }
    let answer = solver.check(query, milliseconds: milliseconds)
    // If this query got no answer, stop asking about loops: later iterations have even larger conditions.
    if case .unknown = answer { hasArrays = false } else { exclusions[query] = answer.isImpossible }
    return answer.isImpossible
  }

  /// The location to report. Inside library code, this is the place where the specification called the library.
  func specificationLocation(_ location: Int?) -> Int? {
    location.flatMap { code.specificationPosition(of: $0) } != nil ? location : callSite ?? location
  }

  // MARK: Functions

  struct Outcome {
    var value: SymbolicValue?
    var memory: Memory
    var condition: PathCondition
  }

  /// Returns nil if the function never returns.
  func call(
    _ function: CompiledFunction, _ arguments: [SymbolicValue], _ memory: Memory, _ condition: PathCondition
  ) throws(Untranslatable) -> Outcome? {
    if isBeyondLastCall(of: function, condition) { return nil }
    stack.append((function, condition.terms.count))
    defer { stack.removeLast() }
    if stack.count > 200 { throw Untranslatable(Reason.recursion, kind: .limit) }

    var paths = Paths(function, arguments, memory, condition, terms)
    while var path = paths.next() {
      var lastKnown: Int?
      do throws(Untranslatable) {
        self.condition = path.condition
        if try isBeyondLastIteration(path, of: function) { continue }
        for instruction in function.blocks[path.block].instructions {
          location = instruction.location
          lastKnown = instruction.location ?? lastKnown
          try countInstruction()
          if try !execute(instruction, &path, &paths) { break }
        }
      } catch {
        self.condition = path.condition
        // Unreachable code needs no translation.
        if error.kind == .deadEnd || error.kind == .refusal && isExcluded(terms.isTrue) { continue }
        var located = error
        if error.location.flatMap({ code.specificationPosition(of: $0) }) == nil {
          located.location = specificationLocation(lastKnown ?? function.blocks[path.block].instructions.last?.location)
        }
        throw located
      }
    }

    return paths.finish()
  }

  /// Whether the recursion depth of this path is known to be unreachable.
  ///
  /// The tests that end a recursion are usually inside the recursive function. Leaving out earlier tests keeps the
  /// query small.
  private func isBeyondLastCall(of function: CompiledFunction, _ condition: PathCondition) -> Bool {
    let outer = stack.filter { $0.function === function }
    guard outer.count > knownDepths[ObjectIdentifier(function), default: 1] else { return false }
    let within = terms.all(condition.terms.dropFirst(outer[0].start))
    if isUnsatisfiable(within, milliseconds: 1_000) { return true }
    if outer.count <= 3, exclusions[within] == false { knownDepths[ObjectIdentifier(function)] = outer.count }
    return outer.count > 8 && isUnsatisfiable(condition.term(terms), milliseconds: 10_000)
  }

  /// Whether the loop iteration that this path is in is known to be unreachable.
  ///
  /// Interval analysis finds the end of most loops. SMT queries are slow, so the solver is asked only in iterations 16,
  /// 32 and so on, and not about iterations that the loop is known to reach on other paths.
  private func isBeyondLastIteration(_ path: CodePath, of function: CompiledFunction) throws(Untranslatable) -> Bool {
    guard path.iteration > 0, function.order.loops[path.block].last == path.block else { return false }
    // An array's length is loaded from memory, where interval analysis loses track of it.
    if hasArrays, isExcluded(terms.isTrue, milliseconds: 1_000) { return true }
    let loop = Branch(function: ObjectIdentifier(function), source: path.block, target: path.block)
    // The same loop may have a different bound on each path, so beyond 64 iterations, query the solver even if another
    // path got further.
    if path.iteration.nonzeroBitCount == 1, path.iteration > min(knownIterations[loop] ?? 8, 64) {
      if isExcluded(terms.isTrue, milliseconds: path.iteration < 64 ? 1_000 : 10_000) { return true }
      knownIterations[loop] = path.iteration
    }
    // Each iteration that depends on the state adds a term to the path condition.
    if path.condition.terms.count > 1_200 { throw Untranslatable(Reason.unboundedLoop, kind: .limit) }
    return false
  }

  private func countInstruction() throws(Untranslatable) {
    budget -= 1
    var isOver = budget < 0 || terms.count > ChunkedArray<Terms.Node>.capacity / 2
    if budget % 32 == 0 {
      if isStopped() { throw Untranslatable("the translation was stopped before it finished", kind: .limit) }
      isOver = isOver || Double(clock() - start) / Double(CLOCKS_PER_SEC) > patience
    }
    if isOver { throw Untranslatable(Reason.tooLarge, kind: .limit) }
  }

  /// Returns false if the path cannot continue.
  private func execute(
    _ instruction: Instruction, _ path: inout CodePath, _ paths: inout Paths
  ) throws(Untranslatable) -> Bool {
    switch instruction.kind {
    case .branch(let target): try go(to: target, path, &paths)

    case .conditionalBranch(let condition, let first, let second):
      let test = try scalar(condition, path.registers)
      try go(to: first, where: test, path, &paths)
      try go(to: second, where: terms.not(test), path, &paths)

    case .switch(let type, let operand, let otherwise, let cases):
      let subject = try scalar(operand, path.registers)
      let width = try type.width()
      var rest = terms.isTrue
      for (value, target) in cases {
        let test = terms.equal(subject, terms.constant(value, width))
        try go(to: target, where: test, path, &paths)
        rest = terms.and(rest, terms.not(test))
      }
      try go(to: otherwise, where: rest, path, &paths)

    case .return(let operand):
      var value: SymbolicValue?
      if let operand { value = try self.value(operand, path.registers) }
      paths.end(path, value)

    case .unreachable: return false
    case .unknown(let name): throw .instruction(name, at: location)

    case .call(let callee, let result, let arguments, let context):
      let known = try values(arguments, path.registers)
      let call = Call(name: try name(of: callee, path), arguments: known, context: context, result: result)
      guard let returned = try self.call(call, &path) else { return false }
      if let register = instruction.result { path.registers[register] = returned }
      condition = path.condition

    case .allocate(let type, let count):
      let count = try bound(of: try scalar(count, path.registers))
      let region = newRegion(zeros: max(1, type.stride * count), in: &path.memory)
      paths.frame.append(region)
      path.registers[instruction.result!] = .scalar(terms.constant(Memory.address(of: region), 64))

    case .store(let type, let operand, let target):
      let bytes = coding.bytes(of: try value(operand, path.registers), type)
      try store(bytes, to: try scalar(target, path.registers), &path.memory)

    default:
      if let register = instruction.result {
        path.registers[register] = try result(of: instruction.kind, path.registers, path.memory)
      }
    }
    return true
  }

  // MARK: Branches

  private func go(to target: Int, where test: Term, _ path: CodePath, _ paths: inout Paths) throws(Untranslatable) {
    if path.condition.decides(test, terms) == false { return }
    guard let condition = path.condition.adding(test, terms) else { return }
    if condition.terms.count > path.condition.terms.count {
      let branch = Branch(function: ObjectIdentifier(paths.function), source: path.block, target: target)
      if branches[branch, default: []].count < 8 { branches[branch, default: []].append(condition.terms) }
    }
    var path = path
    path.condition = condition
    try go(to: target, path, &paths)
  }

  /// Evaluates the phi nodes of the target block, and queues the path there to wait for other paths to the same block.
  private func go(to target: Int, _ path: CodePath, _ paths: inout Paths) throws(Untranslatable) {
    var result = path
    for phi in paths.function.blocks[target].phis {
      guard let operand = phi.values[path.block] else {
        throw Untranslatable("the compiled code has an incomplete phi instruction")
      }
      result.registers[phi.result] = try value(operand, path.registers)
    }
    paths.add(result, to: target)
  }

  // MARK: Memory

  func bytes(in region: Int, _ memory: Memory) -> [Term]? { memory[region] ?? constants[region] }

  func newRegion(_ bytes: [Term], in memory: inout Memory) -> Int {
    regionCount += 1
    memory[regionCount] = bytes
    return regionCount
  }

  func newRegion(zeros count: Int, in memory: inout Memory) -> Int {
    newRegion(Array(repeating: terms.constant(0, 8), count: count), in: &memory)
  }

  /// Executes code twice with identical memory addresses, so that any difference between the resulting terms comes from
  /// the inputs.
  package func comparing<Result>(
    _ first: [Term], _ second: [Term], _ run: ([Term]) throws(Untranslatable) -> Result
  ) throws(Untranslatable) -> (Result, Result) {
    let regions = regionCount
    let names = named.count
    let result = try run(first)
    if named.count == names { regionCount = regions }
    return (result, try run(second))
  }

  func symbol(at address: UInt64) -> String? { symbols.symbol(at: address) ?? named.first { $1 == address }?.key }

  func address(of symbol: String) throws(Untranslatable) -> UInt64 {
    if let address = symbols.address(of: symbol) ?? named[symbol] ?? ProcessMemory.address(of: symbol) {
      return address
    }
    // Even if the optimiser has removed a constant from the executable, the LLVM IR still has it.
    let global = try code.global(named: symbol)
    regionCount += 1
    let region = regionCount
    named[symbol] = Memory.address(of: region)
    if let (type, value) = global { constants[region] = coding.bytes(of: try self.value(value, []), type) }
    return Memory.address(of: region)
  }
}
