import DistCheckKernel
import DistCheckReporting

// Says in a few sentences what the models of a file cover, if their constants and caveats are too many to list.
extension FileResults {
  var scope: [String] {
    let reports = holding.compactMap { models[$0].report }
    let premises = [
      (reports.contains { $0.statesOutsideConstraint > 0 }, "a state constraint"), (!budgets.isEmpty, "a fault budget"),
      (reports.contains { $0.reductions.contains("symmetry") }, "symmetry"), (assumesOtherFairness, "other fairness"),
    ].filter(\.0).map(\.1)
    let unbounded = anyMessages.isEmpty ? 0 : reports.count(where: \.hasAnyMessages)
    let clauses = [
      premises.isEmpty ? nil : "some verdicts rest on \(Self.list(premises, "or"))",
      ignoredDeadlocks.isEmpty ? nil : "some models skip deadlocks",
      unbounded == 0 ? nil : "\(counted(unbounded, "model covers", "models cover")) any number of messages",
    ].compactMap(\.self).joined(separator: "; ")

    let caveats = clauses.isEmpty ? [] : [clauses.prefix(1).uppercased() + clauses.dropFirst() + "."]
    return explored + caveats + rareLimits + ["Nothing else is known; see --verbose."]
  }

  private var explored: [String] {
    holding.groups { models[$0].specification }.compactMap { specification, indices in
      let constants = indices.flatMap { models[$0].constants }.filter { $0.value.integer != nil }.groups(by: \.key)
      let limits = constants.filter { $0.key.hasPrefix("max") && $0.key.dropFirst(3).first?.isUppercase == true }
      // Beside such limits, a size that never changes is likely to be the capacity of a type, which no model reaches.
      let sizes = constants.enumerated().filter { position, constant in
        let varies = Set(constant.members.map(\.value.integer)).count > 1
        return limits.isEmpty || models[indices[0]].isSize(constant.members[0]) && (position == 0 || varies)
      }

      let phrases =
        sizes.map { Self.phrase(forSize: $1.key, $1.members.compactMap(\.value.integer)) }
        + limits.map { Self.phrase(forLimit: $0.key, $0.members.compactMap(\.value.integer).max() ?? 0) }
      guard !phrases.isEmpty else { return nil }
      let owner = hasSeveralSpecifications ? specification.map { $0 + " " } ?? "" : ""
      return
        "Checked \(owner)for \(Self.list(phrases, "and"))\(indices.count > 1 ? ", but not in all combinations" : "")."
    }
  }

  private static func phrase(forSize name: String, _ values: [Int]) -> String {
    let numbers = list(Set(values).sorted().map { "\($0)" }, "or")
    return name.hasSuffix("s") && name.allSatisfy(\.isLowercase) && values.max() != 1
      ? "\(numbers) \(name)" : "\(name) = \(numbers)"
  }

  private static func phrase(forLimit name: String, _ value: Int) -> String {
    let words = name.dropFirst(3).map { $0.isUppercase ? " \($0.lowercased())" : "\($0)" }.joined().dropFirst()
    return value == .max ? "unlimited \(words)" : "\(words) up to \(value)"
  }

  private static func list(_ items: [String], _ conjunction: String) -> String {
    items.count < 2 ? items.joined() : "\(items.dropLast().joined(separator: ", ")) \(conjunction) \(items.last!)"
  }
}
