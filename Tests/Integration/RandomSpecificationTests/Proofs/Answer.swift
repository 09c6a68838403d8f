import Foundation

/// The JSON object that a search or a proof prints for one model.
struct Answer {
  let json: [String: Any]

  /// Parses the command's JSON output into answers, keyed by model name.
  static func all(in output: String) -> [String: Answer] {
    var answers: [String: Answer] = [:]
    for line in output.split(separator: "\n") {
      guard let json = try? JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any],
        let model = json["model"] as? String
      else { continue }
      answers[model] = Answer(json: json)
    }
    return answers
  }

  var verdict: String { json["verdict"] as? String ?? "no verdict" }

  /// Whether a search came to a verdict about the properties.
  var isDecided: Bool { verdict == "holds" || verdict == "violated" }

  var isComplete: Bool { json["complete"] as? Bool ?? false }

  private var error: String { (json["error"] as? [String: Any])?["message"] as? String ?? "" }

  /// The verdict, and the reason if it is inconclusive.
  var summary: String {
    [verdict, json["stopReason"] as? String ?? "", error].filter { !$0.isEmpty }.joined(separator: ", ")
  }

  var distinctStates: Int { json["distinctStates"] as? Int ?? -1 }

  var generatedStates: Int { json["generatedStates"] as? Int ?? -1 }

  /// The declared properties. The built-in deadlock check is left out, because a property may also be named "deadlock".
  var properties: [(name: String, json: [String: Any])] {
    (json["properties"] as? [[String: Any]] ?? []).filter { $0["kind"] as? String != "deadlock" }
      .map { ($0["name"] as? String ?? "", $0) }
  }

  /// The verdicts of the declared properties, by name.
  var verdicts: [String: String] {
    Dictionary(properties.map { ($0.name, $0.json["verdict"] as? String ?? "no verdict") }) { first, _ in first }
  }
}
