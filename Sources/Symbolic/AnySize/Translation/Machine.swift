/// Runs the functions of a specification on formulas. The machine takes both sides of each branch, and merges the
/// results.
final class Machine {
  /// The content of a variable. A write creates a new cell, so that changes can be detected without comparing values.
  final class Cell {
    let value: Symbolic
    init(_ value: Symbolic) { self.value = value }
  }

  /// The condition under which the code traps. A trap can depend on the order of identities, so the condition has a
  /// lower and an upper bound. Values are exact wherever the code does not trap.
  struct Failure {
    var certain: Term = .no
    var possible: Term = .no
  }

  let module: SILModule
  let types: Types
  var memory: [Int: Cell] = [:]
  var globals: [Substring: Symbolic] = [:]
  var place: Place? {
    get { types.place }
    set { types.place = newValue }
  }
  var captured: Set<Int> = []
  /// The captured variables that a closure may change without the machine tracking it.
  var escaped: Set<Int> = []
  lazy var hiddenTypes: Set<String> = Declarations.hideable.filter { module.declarations[$0] != nil }
  var hasRing: Bool = false
  var placesOfTransports: [Term: Place] = [:]
  /// Whether the machine is evaluating the specification's `properties`. If so, converting an identity to its index
  /// gives an opaque value, because the name of a property that the proof skips often contains such an index.
  var isListingProperties: Bool = false
  /// The `ModelListing` that is currently running the specification's `models`, if any.
  var modelListing: ModelListing?
  var ghosts: GhostFields?
  /// The tests that the effect of the current action has made so far. Nil outside an effect.
  var branches: [Branch]?
  private var failure: Failure = Failure()
  private var cells = 0
  private var depth = 0
  let isStopped: () -> Bool

  init(_ module: SILModule, isStopped: @escaping () -> Bool) {
    self.module = module
    types = Types(module)
    self.isStopped = isStopped
  }

  // MARK: Memory

  func allocate(_ value: Symbolic = .undefined) -> Symbolic {
    cells += 1
    memory[cells] = Cell(value)
    return .address(cell: cells, path: [])
  }

  func release(_ address: Symbolic) { if case .address(let cell, _) = address { memory[cell] = nil } }

  func load(_ address: Symbolic) throws -> Symbolic {
    guard case .address(let cell, let path) = address, let content = memory[cell] else { throw Symbolic.unusable }
    guard !escaped.contains(cell) else {
      throw Refusal("a closure may have changed this variable; declare it with let")
    }
    return content.value[path]
  }

  func store(_ value: Symbolic, at address: Symbolic) throws {
    guard case .address(let cell, let path) = address, var whole = memory[cell]?.value else { throw Symbolic.unusable }
    whole[path] = value
    memory[cell] = Cell(whole)
  }

  static func merge(_ one: [Int: Cell], if condition: Term, else other: [Int: Cell]) -> [Int: Cell] {
    merge(one, other) { $0.merged(if: condition, else: $1) }
  }

  /// Combines the cells that differ, in the order of their addresses. Iterating in dictionary order would give the new
  /// terms different numbers and names in every run.
  static func merge(_ one: [Int: Cell], _ other: [Int: Cell], with combine: (Symbolic, Symbolic) throws -> Symbolic)
    rethrows -> [Int: Cell]
  {
    var merged = one
    for (address, cell) in other.filter({ one[$0.key] !== $0.value }).sorted(by: { $0.key < $1.key }) {
      merged[address] = try one[address].map { Cell(try combine($0.value, cell.value)) } ?? cell
    }
    return merged
  }

  // MARK: Conditions

  func fail(if certain: Term, possibly possible: Term? = nil) {
    failure = Failure(certain: failure.certain | certain, possible: failure.possible | (possible ?? certain))
  }

  /// Whether every path through the code that is running has trapped.
  var hasTrapped: Bool { failure.certain == .yes }

  /// Returns the failures of `body` instead of recording them.
  func isolated<Result>(_ body: () throws -> Result) rethrows -> (result: Result, failure: Failure) {
    let outer = failure
    defer { failure = outer }
    failure = Failure()
    return (try body(), failure)
  }

  /// Runs code whose failures count only under a condition.
  func assuming<Result>(_ condition: Term, _ body: () throws -> Result) rethrows -> Result {
    let (result, failure) = try isolated(body)
    fail(if: condition & failure.certain, possibly: condition & failure.possible)
    return result
  }

  /// Runs code whose writes, result and failures count only under a condition.
  func branch(if condition: Term, else other: Symbolic, _ body: () throws -> Symbolic) rethrows -> Symbolic {
    guard condition != .no else { return other }
    let before = memory
    let result = try assuming(condition, body)
    memory = Self.merge(memory, if: condition, else: before)
    return result.merged(if: condition, else: other)
  }

  /// Runs code that may be called any number of times in any order, and so must not write to captured variables.
  func pure<Result>(_ body: () throws -> Result) throws -> (result: Result, failure: Failure) {
    let before = memory
    defer { memory = before }
    let outcome = try isolated(body)
    guard before.allSatisfy({ memory[$0] === $1 }) else {
      throw Refusal(
        "a closure changes a captured variable, which is not supported; use a for loop, or a field of the state")
    }
    return outcome
  }

  // MARK: Calls

  /// Arguments and results are values, however SIL passes them. Only an `inout` argument is an address.
  func call(_ function: Symbolic, _ given: [Symbolic] = []) throws -> Symbolic {
    // The only defaulted closure that is ever called is the guard of an action, which defaults to true.
    if case .defaulted = function { return .scalar(.yes) }
    guard case .closure(var closure) = function else {
      throw Refusal("cannot tell which function is called here; call the function directly by name")
    }
    guard !isStopped() else { throw Refusal("the translation was stopped before it finished") }

    let arguments = given + closure.captured
    let outer = place
    if module.derived.contains(closure.callee.symbol),
      ["__derived_enum_equals(_:_:)", "__derived_struct_equals(_:_:)"].contains(where: closure.callee.name.hasSuffix),
      case .type(let type)? = arguments.last
    {
      return .scalar(try types.equatable(type).equal(arguments[0], arguments[1]))
    }

    guard let body = try module.function(closure.callee) else {
      let call = LibraryCall(
        machine: self, callee: closure.callee, types: closure.types, arguments: arguments, place: place)
      return try modelListing?.result(of: call) ?? call.result()
    }

    modelListing?.makeSizesSymbolic(in: &closure)
    let convention = body.convention
    guard convention.generics.count == closure.types.count, convention.parameters.count == arguments.count else {
      throw Refusal.unknown(closure.callee.text)
    }

    depth += 1
    defer { depth -= 1 }
    guard depth < 100 else {
      throw Refusal("calls are nested more than 100 deep; replace the recursion with a for loop", endsSurvey: true)
    }

    let results = (0..<convention.leading).map { _ in allocate() }
    let passed = zip(arguments, convention.parameters).map { $1 ? allocate($0) : $0 }
    let direct = try Frame(self, body, Dictionary(zip(convention.generics, closure.types)) { $1 }).run(results + passed)
    var indirect = results[...]
    var others = Frame.spread(direct, convention.results.count { !$0 })[...]
    let all = try convention.results.map { $0 ? try load(indirect.removeFirst()) : others.removeFirst() }

    (results + zip(passed, convention.parameters).filter(\.1).map(\.0)).forEach(release)
    place = outer
    return Frame.gather(all)
  }
}
