import Foundation
import TestSupport

/// The counts and verdicts in a `--json` report. They must not depend on interruptions, the thread
/// count or the storage.
struct Numbers: Equatable {
  var verdict: String
  var distinct: Int
  var generated: Int
  var depth: Int
  var outside: Int
  /// How often each action was enabled, was taken, and led to a state on the next level.
  var coverage: [[Int]]
  /// Each property's verdict, and the replay token of its trace.
  var properties: [String]

  init?(_ outcome: Outcome) {
    guard let report = outcome.report else { return nil }
    let actions = report["actions"] as? [[String: Any]] ?? []
    let properties = report["properties"] as? [[String: Any]] ?? []
    verdict = report["verdict"] as? String ?? ""
    distinct = report["distinctStates"] as? Int ?? -1
    generated = report["generatedStates"] as? Int ?? -1
    depth = report["depth"] as? Int ?? -1
    outside = report["statesOutsideConstraint"] as? Int ?? -1
    coverage = actions.map { action in ["enabled", "taken", "newStates"].map { action[$0] as? Int ?? -1 } }
    self.properties = properties.map { property in
      let trace = property["trace"] as? [String: Any]
      return "\(property["name"] ?? ""): \(property["verdict"] ?? "") \(trace?["token"] ?? "")"
    }
  }

  /// Drops the counts of steps to a deeper level. A spilled state that is found again counts as deeper, because its
  /// depth is only known later.
  func ignoringDepths(_ ignores: Bool = true) -> Numbers {
    var numbers = self
    if ignores { for action in coverage.indices { numbers.coverage[action][2] = 0 } }
    return numbers
  }

  /// Drops the counts that cannot be cross-checked: action coverage, and the number of states outside the constraint.
  func ignoringTallies() -> Numbers {
    var numbers = self
    numbers.coverage = []
    numbers.outside = 0
    return numbers
  }

  /// Drops the replay tokens.
  func ignoringTraces(_ ignores: Bool = true) -> Numbers {
    var numbers = self
    if ignores { numbers.properties = properties.map { String($0[..<($0.lastIndex(of: " ") ?? $0.endIndex)]) } }
    return numbers
  }
}

extension Outcome {
  /// The parsed `--json` report, or nil if the output is not a JSON object.
  var report: [String: Any]? { try? JSONSerialization.jsonObject(with: Data(output.utf8)) as? [String: Any] }
}
