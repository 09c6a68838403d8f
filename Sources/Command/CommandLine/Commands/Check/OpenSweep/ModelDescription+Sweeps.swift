import DistCheckKernel
import DistCheckMessages
import DistCheckReporting

// Finds the open sweep that leads up to a model which is too large.
extension [Event.ModelDescription] {
  /// The models of a file, each with `sweepFromSmaller` set.
  var withSmallerModels: Self {
    let starts = filter { $0.expectation == "holds" && $0.isScenario != true && $0.isOnlyProved != true }
    let preferred = starts.filter(\.isNightly) + starts.filter { !$0.isNightly }
    return map { listed in
      var model = listed
      model.sweepFromSmaller = preferred.reversed().lazy.compactMap { $0.sweep(toward: listed) }.first
      return model
    }
  }
}

extension Event.ModelDescription {
  /// The arguments of a sweep that starts from this model, or nil unless the other model is a larger version of it.
  fileprivate func sweep(toward other: Self) -> [String]? {
    guard specification == other.specification, isResizable != false, other.isResizable != false,
      traits?.checkedNames == other.traits?.checkedNames, let budget = Self.budget(from: faults, to: other.faults)
    else { return nil }

    var arguments: [String] = []
    for (own, wanted) in zip(allConstants, other.allConstants) where own.value != wanted.value {
      // A flag chooses another design. A collection may only fit the other model's sizes, so it stays as it is.
      if own.value.boolean != nil { return nil }
      guard let start = own.value.integer, let end = wanted.value.integer else { continue }
      guard start < end else { return nil }
      arguments += ["-D", "\(own.key)=\(start)..."]
    }
    arguments += budget
    return arguments.isEmpty ? nil : ["--model", selector] + arguments
  }

  /// The arguments that let one fault budget grow to another. Nil if it has to shrink.
  private static func budget(from first: String?, to second: String?) -> [String]? {
    guard first != second else { return [] }
    guard let small = first.flatMap(FaultBudget.init) else { return nil }
    guard let large = second.flatMap(FaultBudget.init) else { return [] }

    if large.others > 0 {
      let start = small == .none ? 0 : small.total
      return large.limits.isEmpty && start < large.total && large.total < .max ? ["--faults", "\(start)..."] : []
    }
    let kinds = Set(small.limits.keys).union(large.limits.keys).sorted { $0.name < $1.name }
    guard small.others == 0, kinds.allSatisfy({ small.limit(of: $0) <= large.limit(of: $0) }) else { return nil }
    let parts = kinds.map { kind in
      let limit = small.limit(of: kind)
      return "\(kind.name)=\(limit == .max ? "any" : "\(limit)")\(limit < large.limit(of: kind) ? "..." : "")"
    }
    return parts.contains { $0.hasSuffix("...") } ? ["--faults", parts.joined(separator: ",")] : []
  }

  /// The arguments of a sweep up to this model with these constants, if no other model of the file leads to it. Each
  /// size starts at 2, and each other constant at the value that it would have had.
  func sweepFromLowerValues(_ values: ConstantValues) -> [String]? {
    var opened: [String: Int] = [:]
    for constant in allConstants {
      guard let own = constant.value.integer else { continue }
      let wanted = values.first { $0.name == constant.key }.flatMap { Int($0.value) } ?? own
      let isSize = isResizable != false && sizes.members.contains(constant)
      let lower = own < wanted ? own : isSize ? min(2, wanted - 1) : traits?.defaults[constant.key].integer ?? own
      if (1..<max(1, wanted)).contains(lower) { opened[constant.key] = lower }
    }
    guard !opened.isEmpty else { return nil }

    let kept = values.filter { opened[$0.name] == nil }.map { "\($0.name)=\($0.value)" }
    let ranges = allConstants.compactMap { constant in opened[constant.key].map { "\(constant.key)=\($0)..." } }
    return ["--model", selector] + (kept + ranges).flatMap { ["-D", $0] }
  }
}
