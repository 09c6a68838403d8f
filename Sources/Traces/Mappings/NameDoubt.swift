import DistCheckKernel
import DistCheckLogs

/// Names in a log whose identities are unknown. Any numbering will do only if the identities are interchangeable.
struct NameDoubt {
  /// The type as Swift source, such as `ID<Nodes, 3>`.
  fileprivate let type: String
  fileprivate let names: [String]
  /// Why the identities are not interchangeable, although the specification declares that they are.
  fileprivate let flaw: String?

  var reason: String {
    "the identities of \(type) are not interchangeable\(flaw.map { " (\($0))" } ?? ""), "
      + "so it matters which name is identity 0, 1, and so on"
  }

  /// The call that declares the names. It suggests the natural order, in which `n2` comes before `n10`.
  var call: String {
    let sorted: [String] = names.sorted { ($0.count, $0) < ($1.count, $1) }
    return "names(\(type).self, are: [\(sorted.map(\.debugDescription).joined(separator: ", "))])"
  }

  var alternative: [String] {
    guard flaw == nil else { return [] }
    return ["or, if the specification treats them alike, add: var interchangeable: Interchangeable { \(type).self }"]
  }
}

extension LogFollower {
  /// The types whose names have been numbered in order of appearance, although the numbering can matter.
  var doubtfulNames: [NameDoubt] {
    interpreter.context.names.byType.compactMap { type, name, table in
      let isNumbered: Bool = table.names.enumerated().allSatisfy { $1 == "\($0)" }
      guard !table.isDeclared, !isNumbered, table.capacity > 1 else { return nil }

      let isInterchangeable: Bool = system.interchangeable.contains { $0.type == type }
      let flaw: String? = isInterchangeable ? system.flawOfSymmetry() : nil
      if isInterchangeable, flaw == nil { return nil }
      // The second part of a flaw is advice for a search.
      return NameDoubt(
        type: "ID<\(name), \(table.capacity)>", names: table.names, flaw: flaw.map { String($0.prefix { $0 != ";" }) })
    }
  }
}
