import DistCheckKernel

/// Tests whether a model behaves differently when its sets and dictionaries iterate in other orders.
///
/// Each state is evaluated in as many rounds as `OrderCoverage` asks for. If the model's constants or globals have
/// tables, each round also uses another copy of the model.
final class OrderCheck {
  private typealias Difference = HiddenInputCheck.Difference

  /// The number of evaluations, successors and tables after which no further state of a sample is tested.
  private var workLimit: Int { 300_000 }
  /// The states of a log can have tables with thousands of elements, which every round has to rebuild.
  private enum Huge {
    static var count: Int { 256 }
    static var workLimit: Int { 1_000_000 }
  }
  /// A table of eight elements needs about 40 rounds.
  private static var maxRounds: Int { 256 }

  /// Tables that cannot be measured get a fixed number of rounds, which is larger in the first states and in rare ones.
  private enum Unmeasured {
    static var copyCount: Int { 8 }
    static func rounds(inState index: Int, isRare: Bool) -> Int { index < 32 || isRare ? 24 : 2 }
  }

  private let check: HiddenInputCheck
  let reordering: Reordering
  private let constants: [(offset: Int, codec: ImageCodec)]
  private var copies: [ModelCopy] = []
  private lazy var searched: BehaviourDigest? = check.searchedDigest(comparableWith: copies[0])
  private var copiesDiffer: Bool = false
  /// The number of copies that it takes to cover their own tables.
  private var minRounds: Int = 1
  private var hasSeenTables: Bool = false
  private var hasSeenLargeTable: Bool = false
  private var firstStateWithTables: [UInt64]?
  private var work: Int = 0
  private var testedCount: Int = 0
  /// The elements of the huge tables that have been rebuilt.
  private var hugeWork: Int = 0

  /// - Parameter selection: The tables to reorder, or nil for all.
  init(_ check: HiddenInputCheck, _ selection: Reordering.Selection?) {
    self.check = check
    reordering = Reordering(selection)
    // Rebuilding a constant would change the order of its imported tables, even with the same seeds.
    let all = (unlessFailing { check.model.constantsWithHashTables } ?? []).filter {
      selection == nil || (try? Layout.of($0.property.type))?.hasImportedParts == false
    }
    constants = all.compactMap { property, codec in codec.map { (property.offset, $0) } }

    for (property, codec) in all where codec == nil && !check.runsInitializers {
      check.assume(
        "the sets and dictionaries in the constant \(property.name) could not be reordered",
        at: ProgramTraits.location(of: property.name, in: "\(check.model.type)".prefix { $0 != "<" }))
    }
  }

  func run(inSample: Bool) throws(HiddenInputCheck.Difference) {
    try coverConstants()
    guard inSample else { return }
    for (index, entry) in check.sample.entries.enumerated() where work < workLimit && !check.limit.isReached {
      guard hugeWork < Huge.workLimit else { break }
      try test(state: index)
      if entry.isRare { work = min(work, workLimit / 2) }
      testedCount += 1
    }
    check.hasSeenTables = hasSeenTables
    check.hasTestedAllOrders = check.sample.isComplete && testedCount == check.sample.entries.count
    noteGaps()
  }

  func run(inAllOf searched: HiddenInputs.SearchedStates, _ sight: CodeFacts.Sight) throws(HiddenInputCheck.Difference)
  {
    // If the code has not been read, only the sample tells whether there is anything to test.
    guard check.hasSeenTables || check.system.codeFacts?.isKnown == true else { return }
    // A list can have states that the sample of reachable states lacks.
    if case .reachable = searched, check.hasTestedAllOrders { return }
    check.willTestAllStates()
    try coverConstants()

    let focus = focus(on: sight)
    func test(_ state: [UInt64], trace: @escaping () -> Trace?) throws(Difference) {
      check.sample = StateSample(only: .init(state: check.system.state(from: state), focus: focus, trace: trace))
      try self.test(state: 0)
      testedCount += 1
    }
    switch searched {
    case .reachable(let system):
      try ReachableStates(of: system).forEach(until: check.limit) { state, path throws(Difference) in
        try test(state) { [plain = check.system] in unlessFailing { try? Trace(path(), of: plain) } }
      }
    case .listed(let states):
      for state in states {
        if check.limit.isReached { break }
        try test(state) { nil }
      }
    }
    noteGaps()
  }

  private func focus(on sight: CodeFacts.Sight) -> StateSample.Focus {
    let system = check.system
    // A property of steps needs the successors under all actions.
    guard let (actions, properties) = system.parts(of: sight),
      properties.allSatisfy({ [.always, .sometimes].contains(system.properties[$0].kind) })
    else { return .all }

    let parts: [SpecificationPart] = actions.map { .action($0) } + properties.map { .property($0) }
    return .named((parts + [.constraint, .mayStop]).map { $0.name(in: system) })
  }

  private func noteGaps() {
    if hasSeenLargeTable {
      check.noteGap(
        "sets and dictionaries with more than \(HashTable.smallCount) elements were tested in only a few iteration orders",
        at: locationOfTables)
    }
    if ProgramTraits.ownsProcess && !reordering.controlsAllTables {
      check.noteGap(
        "temporary sets and dictionaries were tested in only a few iteration orders, which vary between runs")
    }
  }

  /// Whether this check's tables cause a difference in the state in which another check has found one.
  func reproduces(_ difference: HiddenInputCheck.Difference) -> Bool {
    do {
      try coverConstants()
      if let state = difference.state { try test(state: state) }
      return false
    } catch { return true }
  }

  /// The first field of the state that holds a table, or else the first part that creates one.
  private var locationOfTables: SourceLocation? {
    let layout = check.system.layout
    if let field = layout.pooledTypes.first(where: \.type.isSorted)?.field {
      return ProgramTraits.location(ofField: field, in: layout)
    }
    guard let state = firstStateWithTables, let copy = copies.first else { return nil }

    let behaviour = copy.run { $0.behaviour(in: state) }
    let part = copy.digest.parts.indices.first { part in
      !reordering.round { copy.run { $0.evaluate(part, in: state, given: behaviour) } }.tables.isEmpty
    }
    return part.flatMap { copy.digest.parts[$0].location }
  }

  /// Makes copies until they cover the tables that are created while the model is set up.
  private func coverConstants() throws(Difference) {
    var coverage = OrderCoverage()
    repeat { coverage.add(try addCopy()) } while !isEnough(coverage, rounds: copies.count)
    minRounds = copies.count
    while !reordering.controlsAllTables && copies.count < Unmeasured.copyCount { _ = try addCopy() }
  }

  /// Returns the tables that were created for the new copy.
  private func addCopy() throws(Difference) -> [HashTable] {
    let (copy, tables) = reordering.round {
      Result { () throws(Difference) in
        try check.makeCopy(like: copies.first) { $0.rebuilding(constants, reordering) }
      }
    }
    copies.append(try copy.get())
    if !tables.isEmpty { copiesDiffer = true }
    note(tables)
    return tables
  }

  private func note(_ tables: [HashTable]) {
    hasSeenTables = hasSeenTables || !tables.isEmpty
    hasSeenLargeTable = hasSeenLargeTable || tables.contains { $0.count > HashTable.smallCount }
  }

  private func test(state index: Int) throws(Difference) {
    let entry = check.sample.entries[index]
    let state = entry.state
    // Flat code has found a difference in the state of a failure, perhaps in an order that a few rounds do not reach.
    let ownMinRounds =
      check.scope.isFailure
      ? Self.maxRounds
      : reordering.controlsAllTables ? 1 : Unmeasured.rounds(inState: testedCount, isRare: entry.isRare)
    var coverage = OrderCoverage()
    var expected: [UInt64] = []
    var initializesTables = false
    var rounds = 0

    repeat {
      if copiesDiffer && rounds == copies.count { _ = try addCopy() }
      let copy = copies[rounds % copies.count]
      let (behaviour, tables) = reordering.round { copy.run { $0.behaviour(in: state, focus: entry.focus) } }
      if rounds > 0 { try check.compare(expected, behaviour.hashes, of: copy.digest.parts, inState: index) }

      expected = behaviour.hashes
      coverage.add(tables)
      rounds += 1
      work += behaviour.hashes.count + behaviour.successors.count + tables.count
      for table in tables where table.count > Huge.count { hugeWork += table.count }
      guard !tables.isEmpty else { continue }

      note(tables)
      firstStateWithTables = firstStateWithTables ?? state
      // A global is initialised in the first state that uses it, so its tables are measured only there.
      if copy.hasTouchedGlobals {
        copiesDiffer = true
        initializesTables = true
      }
    } while rounds < max(minRounds, ownMinRounds) || !isEnough(coverage, rounds: rounds)

    if initializesTables { minRounds = rounds }
    guard rounds > 1 else { return }

    // In the search, equal tables have the same order, which may happen in none of the rounds.
    let usual =
      searched?.behaviour(in: state, focus: entry.focus)
      ?? copies[0].run { $0.behaviour(in: state, focus: entry.focus) }
    try check.compare(expected, usual.hashes, of: copies[0].digest.parts, inState: index)
  }

  private func isEnough(_ coverage: OrderCoverage, rounds: Int) -> Bool {
    guard let table = coverage.uncoveredTable else { return true }
    guard rounds >= Self.maxRounds else { return check.limit.isReached }

    check.noteGap("a set or a dictionary of \(table.elementType) could not be reordered, so its order was not tested")
    return true
  }
}
