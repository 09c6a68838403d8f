import DistCheckKernel

/// Compares formulas with the compiled code, in many states at a time.
///
/// The formulas of all instances and predicates are evaluated for a block of states. The code of an action then runs
/// once in each state, for all of its instances. Instances are examined individually only if something differs.
struct Comparison {
  /// Consecutive instances of an action.
  private struct Group {
    var action: ActionTable
    var instances: Range<Int>
    /// For each instance, the columns with the values of its formulas.
    var isEnabled: [UnsafePointer<UInt8>] = []
    var successors: [[UnsafePointer<UInt8>]] = []
  }

  private let system: TransitionSystem
  private let state: StateVariables
  private let evaluation: ColumnEvaluation
  private let code: NativeCode
  private var groups: [Group] = []
  private let translation: TranslatedSystem
  private let predicates: [(formula: TranslatedSystem.Predicate, truth: UnsafePointer<UInt8>)]
  /// For each state, whether its containers are sorted, as proofs assume.
  private let isOrdered: UnsafePointer<UInt8>
  private var values: [UInt64]
  private(set) var count = 0
  private(set) var differences: [String] = []

  init(_ translation: TranslatedSystem) {
    system = translation.formulas.system
    state = translation.formulas.state
    let predicates = translation.predicates
    self.translation = translation
    let roots = translation.instances.flatMap { [$0.step.isEnabled] + $0.step.successor } + predicates.map(\.term)
    let evaluation = ColumnEvaluation(of: roots + [state.isOrdered], translation.formulas.terms)
    self.evaluation = evaluation
    isOrdered = evaluation.bytes(of: state.isOrdered)
    self.predicates = predicates.map { ($0, evaluation.bytes(of: $0.term)) }

    values = Array(repeating: 0, count: translation.formulas.terms.variables.count)
    var last = -1
    for instance in translation.instances {
      if instance.action != last || groups[groups.count - 1].instances.upperBound != instance.ordinal {
        let range = instance.ordinal..<instance.ordinal
        groups.append(Group(action: system.actions[instance.action], instances: range))
        last = instance.action
      }
      let group = groups.count - 1
      groups[group].instances = groups[group].instances.lowerBound..<instance.ordinal + 1
      groups[group].isEnabled.append(evaluation.bytes(of: instance.step.isEnabled))
      groups[group].successors.append(instance.step.successor.map { evaluation.bytes(of: $0) })
    }

    code = NativeCode(system, room: groups.map(\.instances.count).max() ?? 1)
  }

  /// Returns the number of states compared.
  mutating func run(_ states: [[UInt64]], isStopped: () -> Bool) -> Int {
    for start in stride(from: 0, to: states.count, by: ColumnEvaluation.height) {
      if isStopped() { return start }
      run(states[start...].prefix(ColumnEvaluation.height))
    }
    return states.count
  }

  private mutating func run(_ states: ArraySlice<[UInt64]>) {
    for (row, state) in states.enumerated() {
      self.state.read(state, into: &values)
      evaluation.set(values, row: row)
    }
    evaluation.run()

    for (row, state) in states.enumerated() {
      if isOrdered[row] == 0 { note("the elements of a container are not sorted", state) }
      for (action, limit) in translation.instanceLimits {
        let action = system.actions[action]
        if (try? code.instanceCount(of: action, in: state)) ?? 0 > limit {
          note("\(action.name) has more instances than its formulas cover", state)
        }
      }
      for group in groups {
        count += group.instances.count
        if !agrees(on: group, in: state, row) { compareEach(of: group, in: state, row) }
      }
      for (predicate, truth) in predicates {
        count += 1
        let found = (try? code.holds(predicate.holds, in: state)) ?? false
        if found != (truth[row] == 1) { note("\(translation.name(of: predicate.part)) is \(found)", state) }
      }
    }
  }

  // MARK: Actions

  /// Whether running all instances of a group at once gives the results that the formulas predict. Also false if an
  /// instance fails.
  private func agrees(on group: Group, in state: [UInt64], _ row: Int) -> Bool {
    guard (try? code.run(group.action, group.instances, from: state)) != nil else { return false }
    var taken = 0
    for index in group.isEnabled.indices where group.isEnabled[index][row] == 1 {
      guard taken < code.memory.count,
        Int(code.memory.ordinals[taken]) == group.instances.lowerBound + index,
        leads(group.successors[index], row, toSuccessor: taken)
      else { return false }
      taken += 1
    }
    return taken == code.memory.count
  }

  private func leads(_ columns: [UnsafePointer<UInt8>], _ row: Int, toSuccessor index: Int) -> Bool {
    assert(index >= 0 && index < code.memory.room)
    let address = code.memory.successor + index * code.memory.size
    let isSame = columns.indices.allSatisfy { columns[$0][row] == address.load(fromByteOffset: $0, as: UInt8.self) }
    // Padding and unused payload bytes can have any value.
    return isSame || system.canonical(code.memory.words(index)) == successor(columns, row)
  }

  private func successor(_ columns: [UnsafePointer<UInt8>], _ row: Int) -> [UInt64] {
    var words = [UInt64](repeating: 0, count: system.layout.words)
    for (index, column) in columns.enumerated() { words[index / 8] |= UInt64(column[row]) << UInt64(index % 8 * 8) }
    return system.canonical(words)
  }

  private mutating func compareEach(of group: Group, in state: [UInt64], _ row: Int) {
    for (index, instance) in group.instances.enumerated() {
      // The formulas count an instance with an evaluation error as disabled.
      let found = (try? code.successor(of: state, group.action, instance)) ?? nil
      let isEnabled = group.isEnabled[index][row] == 1
      let name = "\(group.action.name)(\(instance))"
      if isEnabled != (found != nil) {
        note("\(name) is \(isEnabled ? "not " : "")enabled", state)
      } else if let found {
        let expected = successor(group.successors[index], row)
        if expected != found { note("\(name) leads to \(value(of: found)), not \(value(of: expected)),", state) }
      }
    }
  }

  // MARK: Differences

  private func value(of state: [UInt64]) -> Value { system.layout.value(at: state) }

  private mutating func note(_ difference: String, _ state: [UInt64]) {
    if differences.count < 10 {
      differences.append("in the compiled code, \(difference) in the state \(value(of: state))")
    }
  }
}
