import DistCheckReporting

extension FileResults {
  /// For each specification, a sentence with the constants of its models that hold.
  var bounds: [String] {
    let claims = properties.filter { !$0.isGoal && $0.rank != .deadlock }.map { Set($0.models(.holds)) }
    let searches = models.indices.filter { index in
      models[index].report.map {
        $0.scenario == nil && $0.properties.contains { $0.verdict == .holds && $0.kind != .sometimes }
      } ?? false
    }
    return searches.groups { models[$0].specification }.compactMap { specification, all in
      let holding = all.filter { models[$0].report?.verdict == .holds }
      let owner = hasSeveralSpecifications ? specification.map { $0 + " " } ?? "" : ""
      let own = claims.filter { !$0.isDisjoint(with: all) }
      return bounds(of: holding.isEmpty ? all : holding, own).map { "Checked \(owner)for \($0)." }
    }
  }

  /// - Parameter claims: For each property, the models in which it holds.
  private func bounds(of checked: [Int], _ claims: [Set<Int>]) -> String? {
    let constants = checked.flatMap { models[$0].constants }.groups(by: \.key)
    guard !constants.isEmpty else { return nil }
    let all = constants.map { key, members in
      (text: "\(key)=\(Self.text(of: members.map(\.value)))", isNumber: members.contains { $0.value.integer != nil })
    }
    // Many switches would bury the sizes.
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
    return texts.joined(separator: ", ") + (gaps.isEmpty ? "" : ", but not " + gaps.joined(separator: ", nor "))
  }

  /// `1–4`, or `4|7`. "Up to 7" would claim the sizes in between.
  private static func text(of values: [JSON]) -> String {
    let numbers = Set(values.compactMap(\.integer)).sorted()
    let isRange = numbers.count > 1 && zip(numbers, numbers.dropFirst()).allSatisfy { $0 + 1 == $1 }
    let texts = isRange ? ["\(numbers[0])–\(numbers[numbers.count - 1])"] : numbers.map { "\($0)" }
    let others = Set(values.filter { $0.integer == nil }.map { $0.string ?? $0.description })
    return (texts + others.sorted()).joined(separator: "|")
  }
}
