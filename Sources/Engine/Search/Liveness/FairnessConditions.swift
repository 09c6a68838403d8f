import DistCheckKernel
import DistCheckRuntime

/// The fairness of a system, as conditions on behaviours.
///
/// An *assumption* is the fairness that the specification declares for an action or a group of actions. The members of
/// a group have the same strength, and distinguish their instances by values of the same types. An assumption stands
/// for a single *condition*, or for one condition per process, message or other distinguishing value. Conditions that
/// depend on values in the state are discovered during the search.
package final class FairnessConditions {
  package struct Assumption {
    package var strength: Fairness.Strength
    /// The text that names the actions, such as `RMPrepare`, `each RMPrepare` or `step (Enter, Leave) for each of the
    /// Nodes`.
    var subject: String
    var actions: [Int]

    var description: String { "\(strength.rawValue) fairness of \(subject)" }
  }

  package let assumptions: [Assumption]
  private let lookups: UnsafeMutablePointer<Lookup>
  private let lookupCount: Int
  /// The assumption that each condition belongs to.
  package private(set) var owners: [Int] = []
  /// For each condition, the bytes that distinguish it from the other conditions of its assumption.
  private(set) var arguments: [[UInt8]] = []
  private var numbers: [Key: Int] = [:]

  private struct Key: Hashable {
    var assumption: Int
    var argument: [UInt8]
  }

  private struct Lookup {
    enum Kind { case none, action, ordinals, bytes }
    var kind = Kind.none
    /// The fairness condition that all instances share, if fairness applies to the action as a whole.
    var condition = -1
    /// The condition of each instance, by ordinal.
    var conditions: UnsafeMutablePointer<Int32>?
    /// The conditions of instances that are identified by the bytes of some parameters.
    var dynamic: Unmanaged<Dynamic>?
    /// Selects the instances that fairness applies to; nil for all.
    var isFair: ((UnsafeRawPointer, Int) -> Bool)?
  }

  private final class Dynamic {
    let assumption: Int
    private let parameters: [Int]
    private let write: (UnsafeRawPointer, Int, Int, UnsafeMutableRawPointer) -> Int
    /// The key of an instance: `parameterWords` words for each parameter, padded with zeros.
    private let words: UnsafeMutablePointer<UInt64>
    private let parameterWords: Int
    private let width: Int
    /// A cache of recent conditions. Each slot has a key followed by its condition, which is `UInt64.max` in an empty
    /// slot.
    private let recent: UnsafeMutablePointer<UInt64>
    private static let recentCount = 128

    init(
      assumption: Int, parameters: [Int], limit: Int,
      write: @escaping (UnsafeRawPointer, Int, Int, UnsafeMutableRawPointer) -> Int
    ) {
      self.assumption = assumption
      self.parameters = parameters
      self.write = write
      parameterWords = (limit + 7) / 8
      width = max(1, parameters.count * parameterWords)
      words = .allocateLines(capacity: width)
      recent = .filled(with: .max, count: Self.recentCount * (width + 1))
    }

    deinit {
      words.deallocate()
      recent.deallocate()
    }

    /// Returns the index of the fairness condition that applies to an action instance.
    ///
    /// - Parameter number: Maps the bytes of the parameters that identify the instance to a condition index. It is
    ///   called only on a cache miss.
    @inline(__always)
    func condition(_ ordinal: Int, _ state: UnsafeRawPointer, _ number: ([UInt8]) -> Int) -> Int {
      for word in 0..<width { words[word] = 0 }
      for index in 0..<parameters.count {
        _ = write(state, ordinal, parameters[index], UnsafeMutableRawPointer(words + index * parameterWords))
      }
      let slot = recent + Int(truncatingIfNeeded: hash(words, width: width)) & (Self.recentCount - 1) * (width + 1)
      if slot[width] != .max && equal(slot, words, width: width) { return Int(slot[width]) }

      // Mark the slot as empty first, in case the specification traps below.
      slot[width] = .max
      slot.update(from: words, count: width)
      var argument: [UInt8] = []
      for parameter in parameters {
        let count = write(state, ordinal, parameter, UnsafeMutableRawPointer(words))
        argument += UnsafeRawBufferPointer(start: words, count: count)
      }
      let condition = number(argument)
      slot[width] = UInt64(condition)
      return condition
    }
  }

  private(set) var count = 0

  package init(_ system: TransitionSystem) {
    var assumptions: [Assumption] = []
    var groups: [String: Int] = [:]
    var assumptionOfAction: [Int: Int] = [:]
    for (index, action) in system.actions.enumerated() {
      guard let strength = action.fairness.strength else { continue }
      let group = action.fairness.group.map { "\(strength) \($0)" }
      if let group, let known = groups[group] {
        assumptionOfAction[index] = known
        assumptions[known].actions.append(index)
      } else {
        assumptionOfAction[index] = assumptions.count
        if let group { groups[group] = assumptions.count }
        assumptions.append(Assumption(strength: strength, subject: "", actions: [index]))
      }
    }

    for index in assumptions.indices {
      assumptions[index].subject = Self.subject(of: assumptions[index].actions.map { system.actions[$0] }, in: system)
    }
    self.assumptions = assumptions

    lookupCount = system.actions.count
    lookups = .filled(with: Lookup(), count: lookupCount)
    for (index, action) in system.actions.enumerated() {
      guard let assumption = assumptionOfAction[index] else { continue }
      lookups[index] = makeLookup(for: action, assumption)
      lookups[index].isFair = action.fairPart
    }
  }

  /// Numbers those conditions of an action that do not depend on a state.
  private func makeLookup(for action: ActionTable, _ assumption: Int) -> Lookup {
    guard case .each = action.fairness.scope else {
      return Lookup(kind: .action, condition: condition(of: assumption, argument: []))
    }
    let parameters = action.fairParameters
    switch action.identity {
    case .ordinals(_, let allCounts):
      let counts = allCounts()
      let conditions = UnsafeMutablePointer<Int32>.allocateLines(capacity: counts.reduce(1, *))
      for ordinal in 0..<counts.reduce(1, *) {
        let digits = parameters.map { (index: Int) -> Int in ordinal / counts[..<index].reduce(1, *) % counts[index] }
        conditions[ordinal] = Int32(condition(of: assumption, argument: digits.withUnsafeBytes { [UInt8]($0) }))
      }
      return Lookup(kind: .ordinals, conditions: conditions)
    case .bytes(_, let limit, let write):
      return Lookup(
        kind: .bytes,
        dynamic: .passRetained(Dynamic(assumption: assumption, parameters: parameters, limit: limit, write: write)))
    }
  }

  deinit {
    for index in 0..<lookupCount {
      lookups[index].conditions?.deallocate()
      lookups[index].dynamic?.release()
    }
    lookups.deinitialize(count: lookupCount).deallocate()
  }

  private static func subject(of actions: [ActionTable], in system: TransitionSystem) -> String {
    let fairness = actions[0].fairness
    let names = actions.filter { !$0.isImplicit }.map { $0.isFair == nil ? $0.name : "\($0.name) in part" }.joined(
      separator: ", ")
    let subject = fairness.group.map { "\($0) (\(names))" } ?? names
    switch fairness.scope {
    case .action: return subject
    case .each([]): return "each \(subject)"
    case .each(let parameters):
      let types = actions[0].parameterTypes
      let ranges = parameters.map { index in
        if index == Fairness.caller { return "each caller" }
        let layout = index < types.count ? system.describeParameter(types[index])?.layout : nil
        return layout?.identity.map { "each of the \($0.name)" } ?? "each \(layout?.typeName ?? "argument")"
      }
      return "\(subject) for \(ranges.joined(separator: " and "))"
    }
  }

  /// Returns -1 if the instance belongs to no fairness condition.
  @inline(__always)
  package func condition(of action: Int, _ ordinal: Int, in state: UnsafeRawPointer) -> Int {
    assert(action >= 0 && action < lookupCount)
    let lookup = lookups + action
    if let isFair = lookup.pointee.isFair, !isFair(state, ordinal) { return -1 }
    switch lookup.pointee.kind {
    case .none: return -1
    case .action: return lookup.pointee.condition
    case .ordinals: return Int(lookup.pointee.conditions![ordinal])
    case .bytes: return lookup.pointee.dynamic!._withUnsafeGuaranteedRef { number($0, ordinal, state) }
    }
  }

  @inline(__always)
  private func number(_ dynamic: Dynamic, _ ordinal: Int, _ state: UnsafeRawPointer) -> Int {
    dynamic.condition(ordinal, state) { condition(of: dynamic.assumption, argument: $0) }
  }

  /// Registers the condition if it is new.
  func condition(of assumption: Int, argument: [UInt8]) -> Int {
    let key = Key(assumption: assumption, argument: argument)
    if let number = numbers[key] { return number }
    numbers[key] = owners.count
    owners.append(assumption)
    arguments.append(argument)
    count = owners.count
    return count - 1
  }
}

extension ActionTable {
  /// The parameters that distinguish the action's fairness conditions.
  var fairParameters: [Int] {
    guard case .each(let chosen) = fairness.scope else { return [] }
    return chosen.isEmpty ? Array(0..<identity.parameterCount) : chosen
  }
}
