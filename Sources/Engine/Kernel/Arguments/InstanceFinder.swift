/// Finds the instances of an action that have given arguments, for one thread. Its time depends on the parameters that
/// are left unknown, and not on the sizes of the other parameters' collections.
package final class InstanceFinder {
  /// The bytes that identify an argument, or nil if it is unknown.
  package typealias Argument = [UInt8]?

  /// An element of a larger collection is looked up, because ranking it would encode the whole collection.
  private static var maxRanked: Int { 256 }

  private let action: ActionTable
  private let domains: ParameterDomains
  /// For each constant parameter, the number of instances after which its value changes.
  private let periods: [Int]
  private let ownerCount: Int
  /// For each constant parameter, its values with their positions, which are computed on demand. They are not in a
  /// `Dictionary`, which the test of iteration orders would take for one of the specification's.
  private var values: [StateSet?]

  package init?(_ action: ActionTable) {
    guard let domains = action.domains, action.outcomes == nil else { return nil }
    self.action = action
    self.domains = domains
    periods = domains.constants.indices.map { domains.constants[..<$0].reduce(1) { $0 * $1.count } }
    ownerCount = domains.ownerCount
    values = domains.constants.map { _ in nil }
  }

  /// The position of a value in a constant parameter's collection, or nil if the collection lacks it.
  package func position(of argument: [UInt8], at parameter: Int, in state: UnsafeRawPointer) -> Int? {
    guard ownerCount > 0 else { return nil }
    let known = values[parameter] ?? list(parameter, in: state)
    return known.index(of: Self.words(argument, count: known.words)).map { Int(known.note($0).node) }
  }

  private func list(_ parameter: Int, in state: UnsafeRawPointer) -> StateSet {
    let known = StateSet(words: domains.constants[parameter].size / 8 + 1)
    for position in 0..<domains.constants[parameter].count {
      guard let value = action.argument(parameter, of: position * periods[parameter], in: state) else { continue }
      let (index, isNew) = known.insert(Self.words(value, count: known.words))
      if isNew { known.setNode(Int32(position), of: index) }
    }
    values[parameter] = known
    return known
  }

  private static func words(_ bytes: [UInt8], count: Int) -> [UInt64] {
    var words = [UInt64](repeating: 0, count: count)
    words.withUnsafeMutableBytes { $0.copyBytes(from: bytes) }
    return words
  }

  /// Calls the body with the ordinal of each instance that has the known arguments, until it returns false.
  package func forEachOrdinal(
    with arguments: [Argument], in state: UnsafeRawPointer, isReversed: Bool = false, _ body: (Int) -> Bool
  ) {
    guard ownerCount > 0 else { return }
    let count = domains.constants.count
    var owner = 0
    var unknown: [Int] = []
    var substitutes: [Argument] = []
    for parameter in 0..<count {
      guard parameter < arguments.count, let argument = arguments[parameter] else {
        unknown.append(parameter)
        continue
      }
      if let position = position(of: argument, at: parameter, in: state) {
        owner += position * periods[parameter]
      } else if action.logged?.openParameters.contains(parameter) == true {
        substitutes += repeatElement(nil, count: parameter - substitutes.count) + [argument]
      } else {
        return
      }
    }

    let combinations = unknown.reduce(1) { $0 * domains.constants[$1].count }
    var chosen: [(base: Int, ordinal: Int)] = []
    for index in 0..<combinations {
      var rest = isReversed ? combinations - 1 - index : index
      var base = owner
      for parameter in unknown {
        base += rest % domains.constants[parameter].count * periods[parameter]
        rest /= domains.constants[parameter].count
      }

      if domains.chosen != nil {
        chosen += instances(of: base, substitutes, arguments.dropFirst(count), in: state)
      } else if !body(checked(ordinal(base, substitutes), arguments, in: state)) {
        return
      }
    }
    chosen.sort { isReversed ? $0.base > $1.base : $0.base < $1.base }
    for (_, ordinal) in chosen where !body(ordinal) { return }
  }

  private func ordinal(_ base: Int, _ substitutes: [Argument]) -> Int {
    substitutes.isEmpty ? base : action.logged!.ordinal(of: base, with: substitutes)
  }

  /// Tests the fact on which the positions rely: each parameter's value depends on its own digit alone.
  private func checked(_ ordinal: Int, _ arguments: [Argument], in state: UnsafeRawPointer) -> Int {
    precondition(has(arguments[...], ordinal, in: state), "the instance has other arguments than those looked up")
    return ordinal
  }

  private func has(_ arguments: ArraySlice<Argument>, _ ordinal: Int, in state: UnsafeRawPointer) -> Bool {
    arguments.indices.allSatisfy {
      arguments[$0] == nil || action.argument($0, of: ordinal, in: state) == arguments[$0]
    }
  }

  /// The instances of one owner whose later parameters have the known arguments.
  private func instances(
    of owner: Int, _ substitutes: [Argument], _ arguments: ArraySlice<Argument>, in state: UnsafeRawPointer
  ) -> [(base: Int, ordinal: Int)] {
    let chosen = domains.chosen!
    let wanted = chosen.substitute == nil ? nil : arguments.first ?? nil
    let limit = action.logged == nil ? .max : Self.maxRanked
    let ranks =
      action.logged.map { $0.running(ordinal(owner, substitutes)) { chosen.ranks(state, $0, wanted, limit) } }
      ?? chosen.ranks(state, owner, wanted, limit)

    guard let ranks else {
      let all = substitutes + repeatElement(nil, count: domains.constants.count - substitutes.count) + [wanted]
      let found = ordinal(owner, all)
      return has(arguments, found, in: state) ? [(owner, found)] : []
    }
    let found = ranks.map { rank in (owner + rank * ownerCount, ordinal(owner + rank * ownerCount, substitutes)) }
    return wanted == nil ? found.filter { has(arguments, $0.1, in: state) } : found
  }
}
