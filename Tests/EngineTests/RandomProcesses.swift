import DistCheckKernel
import TestSupport

/// Small random systems of processes that share a few variables: unlike random tables, they have independent steps.
struct RandomProcesses {
  /// A step that is enabled when every tested variable has an allowed value, and that assigns to some variables.
  struct Rule {
    var conditions: [(variable: Int, values: [Bool])]
    var effects: [(variable: Int, source: Source)]
    /// The variable and value for which the step has an evaluation error.
    var failure: (variable: Int, value: UInt8)?
  }

  enum Source {
    case value(UInt8)
    case sum(of: Int, UInt8)
  }

  enum Outcome: Equatable {
    case disabled, fails
    case taken([UInt8])
  }

  /// The number of variables. Each has four possible values.
  var variables: Int
  /// The rules, indexed by action and instance ordinal.
  var actions: [[Rule]]
  var initial: [[UInt8]]
  var properties: [PropertyTable] = []
  /// The variables that each property reads.
  var watched: [[Int]] = []
  var mayStop: [Bool]

  static let values = 4

  init(using generator: inout SplitMix64) {
    let processes = Int.random(in: 2...4, using: &generator)
    let shared = Int.random(in: 0...2, using: &generator)
    let count = processes + shared
    variables = count
    let locality = [0.5, 0.8, 0.95].randomElement(using: &generator)!
    let failures = [0, 0.1, 0.5].randomElement(using: &generator)!

    func value(_ generator: inout SplitMix64) -> UInt8 { UInt8.random(in: 0..<4, using: &generator) }
    func variable(of process: Int, _ generator: inout SplitMix64) -> Int {
      shared == 0 || generator.chance(locality) ? process : Int.random(in: 0..<count, using: &generator)
    }

    actions = (0..<Int.random(in: 2...6, using: &generator)).map { _ in
      (0..<processes).map { process in
        var rule = Rule(conditions: [], effects: [])
        let at = Int(value(&generator))
        rule.conditions.append((process, (0..<4).map { $0 == at }))
        if generator.chance(0.4) {
          rule.conditions.append((variable(of: process, &generator), (0..<4).map { _ in generator.chance(0.6) }))
        }
        rule.effects.append((process, .value(value(&generator))))
        if generator.chance(0.5) {
          let target = variable(of: process, &generator)
          rule.effects.append(
            (
              target,
              generator.chance(0.5)
                ? .value(value(&generator)) : .sum(of: variable(of: process, &generator), value(&generator))
            ))
        }
        if generator.chance(failures) { rule.failure = (variable(of: process, &generator), value(&generator)) }
        return rule
      }
    }

    initial = (0..<Int.random(in: 1...2, using: &generator)).map { _ in (0..<count).map { _ in value(&generator) } }
    let stops = [0, 0.5, 0.9, 1, 1].randomElement(using: &generator)!
    mayStop = (0..<1 << (2 * count)).map { _ in generator.chance(stops) }
    for number in 0..<Int.random(in: 0...2, using: &generator) { properties.append(property(number, &generator)) }
  }

  /// A random property of one or two variables.
  private mutating func property(_ number: Int, _ generator: inout SplitMix64) -> PropertyTable {
    let first = Int.random(in: 0..<variables, using: &generator)
    let second = Int.random(in: 0..<variables, using: &generator)
    watched.append([first, second])
    let chance = [0.05, 0.2, 0.5].randomElement(using: &generator)!
    let isBad = (0..<16).map { _ in generator.chance(chance) }
    func pair(_ state: UnsafeRawPointer) -> Int {
      Int(state.load(fromByteOffset: first, as: UInt8.self)) * 4
        + Int(state.load(fromByteOffset: second, as: UInt8.self))
    }
    let location = SourceLocation(file: "Tests", line: 0)
    switch Int.random(in: 0..<4, using: &generator) {
    case 0, 1:
      return PropertyTable(name: "always \(number)", location: location, predicate: .always { !isBad[pair($0)] })
    case 2:
      return PropertyTable(name: "sometimes \(number)", location: location, predicate: .sometimes { isBad[pair($0)] })
    default:
      let isBadBefore = (0..<16).map { _ in generator.chance(0.3) }
      return PropertyTable(
        name: "step \(number)", location: location,
        predicate: .step { !(isBadBefore[pair($0)] && isBad[pair($1)]) })
    }
  }

  // MARK: Steps

  func outcome(_ action: Int, _ ordinal: Int, in state: [UInt8]) -> Outcome {
    let rule = actions[action][ordinal]
    if rule.conditions.contains(where: { !$0.values[Int(state[$0.variable])] }) { return .disabled }
    if let failure = rule.failure, state[failure.variable] == failure.value { return .fails }
    var result = state
    for (variable, source) in rule.effects {
      result[variable] =
        switch source {
        case .value(let value): value
        case .sum(let other, let amount): (state[other] + amount) % 4
        }
    }
    return .taken(result)
  }

  func state(_ number: Int) -> [UInt8] { (0..<variables).map { UInt8(number >> (2 * $0) & 3) } }

  // MARK: As a system

  var system: TransitionSystem {
    let variables = variables
    let location = SourceLocation(file: "Tests", line: 0)
    func bytes(_ source: UnsafeRawPointer) -> [UInt8] {
      (0..<variables).map { source.load(fromByteOffset: $0, as: UInt8.self) }
    }
    let tables = actions.indices.map { action in
      ActionTable(
        name: "\(action)", location: location,
        expand: { source, buffer, first, limit in
          let state = bytes(source)
          for ordinal in first..<max(first, min(limit, actions[action].count)) {
            switch outcome(action, ordinal, in: state) {
            case .disabled: continue
            case .fails: specificationFailure("it fails")
            case .taken(let successor):
              if buffer.pointee.room == 0 { return ordinal }
              successor.withUnsafeBytes { buffer.pointee.next.copyMemory(from: $0.baseAddress!, byteCount: $0.count) }
              buffer.pointee.commit(ordinal: ordinal)
            }
          }
          return -1
        }, instanceCount: { _ in actions[action].count }, arguments: { [.integer($1)] })
    }
    let ordinal = Layout(
      typeName: "Four", size: 1, stride: 1, kind: .ordinal((0..<Self.values).map { .integer($0) }))
    let layout = Layout(
      typeName: "State", size: variables, stride: variables,
      kind: .record((0..<variables).map { Layout.Field(name: "v\($0)", offset: $0, layout: ordinal) }))
    return TransitionSystem(
      constants: [], layout: layout,
      initialStates: initial.map { bytes in
        [bytes.enumerated().reduce(0) { $0 | UInt64($1.element) << UInt64(8 * $1.offset) }]
      },
      actions: tables, properties: properties, isWithinConstraint: { _ in true },
      mayStop: { source in mayStop[bytes(source).enumerated().reduce(0) { $0 | Int($1.element) << (2 * $1.offset) }] })
  }
}

extension RandomProcesses {
  private typealias Steps = StepRelation.Steps

  /// Computes the dependencies between steps by trying every state.
  ///
  /// - Parameter division: How the instances of each action are grouped into steps.
  func relation(_ division: (Int) -> StepRelation.Division) -> StepRelation {
    var members: [[Int]] = []
    var tables: [StepRelation.Action] = []
    var instances: [(action: Int, ordinal: Int)] = []
    for action in actions.indices {
      let division = division(action)
      tables.append(StepRelation.Action(first: members.count, division))
      let numbers = actions[action].indices.map { $0 + instances.count }
      switch division {
      case .none: members.append(numbers)
      case .instances: members += numbers.map { [$0] }
      case .kinds(let kind):
        let kinds = [UInt64(0)].withUnsafeBytes { state in actions[action].indices.map { kind(state.baseAddress!, $0) }
        }
        members += (0...kinds.max()!).map { kind in numbers.indices.filter { kinds[$0] == kind }.map { numbers[$0] } }
      }
      instances += actions[action].indices.map { (action, $0) }
    }

    var relation = StepRelation(actions: tables, count: members.count)
    let none = Steps(of: members.count)
    relation.groups = none
    var stepOf = Array(repeating: 0, count: instances.count)
    for (step, members) in members.enumerated() {
      if members.count > 1 { relation.groups.insert(step) }
      for member in members { stepOf[member] = step }
    }

    relation.conflicts = members.map { _ in none }
    relation.enablers = relation.conflicts

    // The successor's number, indexed by instance and state.
    let next = instances.map { instance in
      (0..<1 << (2 * variables)).map { number in
        switch outcome(instance.action, instance.ordinal, in: state(number)) {
        case .disabled: Self.disabled
        case .fails: Self.fails
        case .taken(let state): state.enumerated().reduce(0) { $0 | Int($1.element) << (2 * $1.offset) }
        }
      }
    }

    for first in instances.indices {
      for second in instances.indices where first != second {
        let (isEnabling, isConflict) = Self.compare(next[first], next[second])
        let one = stepOf[first]
        let other = stepOf[second]
        if isEnabling { relation.enablers[other].insert(one) }
        if isConflict {
          relation.conflicts[one].insert(other)
          relation.conflicts[other].insert(one)
        }
      }
    }

    for (step, members) in members.enumerated() where members.count == 1 {
      let instance = instances[members[0]]
      for condition in actions[instance.action][instance.ordinal].conditions {
        var enablers = none
        for (instance, next) in next.enumerated() {
          for (state, next) in next.enumerated()
          where next >= 0 && !condition.values[state >> (2 * condition.variable) & 3]
            && condition.values[next >> (2 * condition.variable) & 3]
          { enablers.insert(stepOf[instance]) }
        }
        relation.guards[step].append(relation.conditions.count)
        relation.conditions.append(
          StepRelation.Condition(
            bits: [StepRelation.Condition.Bits(word: 0, first: 8 * condition.variable, count: 2)],
            values: condition.values, enablers: enablers))
      }
    }

    for (property, watched) in zip(properties, watched) { add(property, watched, to: &relation, next, stepOf) }
    return relation
  }

  private static let disabled = -1
  private static let fails = -2

  /// Whether the first step can enable the second, and whether it matters which comes first.
  private static func compare(_ first: [Int], _ second: [Int]) -> (isEnabling: Bool, isConflict: Bool) {
    var isEnabling = false
    var isConflict = false
    for state in first.indices where first[state] >= 0 {
      let there = second[state]
      let after = second[first[state]]
      if there == disabled {
        if after != disabled { isEnabling = true }
      } else if there == fails {
        if after != fails { isConflict = true }
      } else if after == disabled || after != first[there] {
        isConflict = true
      }
    }
    return (isEnabling, isConflict)
  }

  private func add(
    _ property: PropertyTable, _ watched: [Int], to relation: inout StepRelation, _ next: [[Int]], _ stepOf: [Int]
  ) {
    var first = Steps(of: relation.count)
    var second = Steps(of: relation.count)
    let states = (0..<1 << (2 * variables)).map { state($0) }

    for (instance, next) in next.enumerated() {
      for (state, next) in next.enumerated() where next >= 0 {
        let step = stepOf[instance]
        states[state].withUnsafeBytes { before in
          states[next].withUnsafeBytes { after in
            let before = before.baseAddress!
            let after = after.baseAddress!
            switch property.predicate {
            case .always(let holds):
              if !holds(before) && holds(after) { first.insert(step) }
              if holds(before) && !holds(after) { second.insert(step) }
            case .sometimes(let holds):
              if holds(before) && !holds(after) { first.insert(step) }
              if !holds(before) && holds(after) { second.insert(step) }
            case .step(let holds):
              if !holds(before, after) { second.insert(step) }
              if watched.contains(where: { states[state][$0] != states[next][$0] }) { first.insert(step) }
            default: break
            }
          }
        }
      }
    }

    for step in 0..<relation.count {
      if first.contains(step) { relation.conflicts[step].formUnion(second) }
      if case .step = property.predicate, second.contains(step) { relation.conflicts[step].formUnion(first) }
    }
  }
}
