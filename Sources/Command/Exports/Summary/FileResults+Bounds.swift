import DistCheckReporting

extension FileResults {
  /// For each specification, a sentence that lists the constants of the models whose properties hold. `isAbridged` is
  /// true if some constants are only counted instead of listed.
  var bounds: [(text: String, isAbridged: Bool)] {
    let claims = properties.filter(\.isAssertion).map { Set($0.models(.holds)) }
    let searches = Set(holding + claims.joined()).sorted()
    return searches.groups { models[$0].specification }.compactMap { specification, all in
      let own = claims.filter { !$0.isDisjoint(with: all) }
      // If every model violates some property, list the constants of all models, since their other properties may still
      // hold.
      let checked = all.contains(where: holding.contains) ? all.filter(holding.contains) : all
      let owner = hasSeveralSpecifications ? specification.map { $0 + " " } ?? "" : ""
      return bounds(of: checked, own).map { ("Checked \(owner)for \($0).", $1) }
    }
  }

  /// - Parameter claims: For each property, the models in which it holds.
  private func bounds(of checked: [Int], _ claims: [Set<Int>]) -> (text: String, isAbridged: Bool)? {
    let constants = checked.flatMap { models[$0].constants }.groups(by: \.key)
    guard !constants.isEmpty else { return nil }
    let all = constants.map { key, members in
      (text: "\(key)=\(Self.text(of: members.map(\.value)))", isNumber: members.contains { $0.value.integer != nil })
    }

    // A long list of non-numeric constants would hide the sizes, so they are only counted.
    let numbers = all.filter(\.isNumber).map(\.text)
    let isBrief = [0, all.count].contains(numbers.count) || all.map(\.text).joined(separator: ", ").width <= 100
    let texts = isBrief ? all.map(\.text) : numbers + ["and \(counted(all.count - numbers.count, "more constant"))"]

    func combinations(_ indices: [Int]) -> Double {
      Double(Set(indices.map { models[$0].constants.map(\.setting) }).count)
    }
    let possible = constants.reduce(1.0) { $0 * Double(Set($1.members.map(\.setting)).count) }
    let gaps = [
      combinations(checked) < possible ? "in all combinations" : nil,
      claims.contains { combinations(checked.filter($0.contains)) < combinations(checked) }
        ? "with every property" : nil,
    ].compactMap { $0 }
    let restriction = gaps.isEmpty ? "" : ", but not " + gaps.joined(separator: ", nor ")
    return (texts.joined(separator: ", ") + restriction, !isBrief)
  }

  /// Formats values as a range (`1–4`) or as alternatives (`4|7`). "Up to 7" would wrongly include the sizes in
  /// between.
  private static func text(of values: [JSON]) -> String {
    let numbers = Set(values.compactMap(\.integer)).sorted()
    let isRange = numbers.count > 1 && zip(numbers, numbers.dropFirst()).allSatisfy { $0 + 1 == $1 }
    let texts = isRange ? ["\(numbers[0])–\(numbers[numbers.count - 1])"] : numbers.map { "\($0)" }
    let others = Set(values.filter { $0.integer == nil }.map { $0.string ?? $0.description })
    return (texts + others.sorted()).joined(separator: "|")
  }
}
