import Foundation
import TestSupport

/// An object in the executable's JSON output. Each accessor returns nil or an empty collection if the key is missing.
struct JSONObject {
  let members: [String: Any]

  func string(_ key: String) -> String? { members[key] as? String }
  func integer(_ key: String) -> Int? { members[key] as? Int }
  func boolean(_ key: String) -> Bool? { members[key] as? Bool }
  func strings(_ key: String) -> [String] { members[key] as? [String] ?? [] }

  func object(_ key: String) -> JSONObject? {
    (members[key] as? [String: Any]).map { JSONObject(members: $0) }
  }

  func objects(_ key: String) -> [JSONObject] {
    (members[key] as? [[String: Any]] ?? []).map { JSONObject(members: $0) }
  }

  /// The verdicts of a report's declared properties, by name.
  var propertyVerdicts: [String: String] {
    var verdicts: [String: String] = [:]
    // A declared property can also be named "deadlock".
    for property in objects("properties") where property.string("kind") != "deadlock" {
      if let name = property.string("name") { verdicts[name] = property.string("verdict") }
    }
    return verdicts
  }
}

extension Outcome {
  /// The JSON objects on standard output, one for each line.
  var objects: [JSONObject] {
    output.split(separator: "\n").compactMap { line -> JSONObject? in
      let value = try? JSONSerialization.jsonObject(with: Data(line.utf8))
      return (value as? [String: Any]).map { JSONObject(members: $0) }
    }
  }

  func report(of model: String) -> JSONObject? { objects.first { $0.string("model") == model } }
}
