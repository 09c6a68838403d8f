import Foundation

extension Programs {
  /// The executable's result for a model or a scenario. Unlike `Report`, it has the steps of the trace.
  struct Result {
    struct Step {
      var title: String
      var fault: String?
      var state: [String: Any]
    }

    var verdict: String
    var distinct: Int
    /// The names of the service fields whose late requests were dropped.
    var dropped: [String]
    var error: String?
    /// The property that is violated, and its counterexample.
    var violated: String?
    var steps: [Step] = []
    var loop: Int?
    /// How many steps of a scenario were taken.
    var taken: Int?

    /// Parses the command's JSON output into results, keyed by model name.
    static func results(in output: String) -> [String: Result] {
      output.split(separator: "\n").reduce(into: [:]) { results, line in
        guard let object = try? JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any] else { return }
        if let model = object["model"] as? String { results[model] = Result(object) }
      }
    }

    private init(_ object: [String: Any]) {
      verdict = object["verdict"] as? String ?? "none"
      distinct = object["distinctStates"] as? Int ?? -1
      dropped = object["droppedRequests"] as? [String] ?? []
      error = (object["error"] as? [String: Any])?["message"] as? String
      taken = (object["scenario"] as? [String: Any])?["steps"] as? Int
      let property = (object["properties"] as? [[String: Any]])?.first { $0["verdict"] as? String == "violated" }
      violated = property?["name"] as? String
      let trace = property?["trace"] as? [String: Any]
      loop = trace?["loop"] as? Int
      steps = (trace?["steps"] as? [[String: Any]] ?? []).map {
        Step(
          title: $0["title"] as? String ?? "", fault: $0["fault"] as? String,
          state: $0["state"] as? [String: Any] ?? [:])
      }
    }
  }
}

extension Programs.Design {
  /// Whether a state in a trace has the same plain variables, ghost and locals as the interpreter's state.
  func shows(_ shown: [String: Any], _ state: State) -> Bool {
    func has(_ object: [String: Any]?, _ field: Programs.Field, _ value: Int) -> Bool {
      let shown = object?[field.name]
      switch field.sort {
      case .counter, .optionalCounter, .parity: return true
      case .flag: return shown as? Bool == (value == 1)
      case .hue: return shown as? String == ["red", "green", "blue"][value]
      case .optional where value == 0: return shown is NSNull
      case .bounded, .integer, .optional: return shown as? Int == value % 3
      }
    }
    let variables = Programs.Shared.plain + (features.contains(.ghost) ? [Programs.Shared.ghost] : [])
    return variables.allSatisfy { has(shown, shared[$0], state.shared[$0]) }
      && zip(roles, state.processes).allSatisfy { role, processes in
        processes.enumerated().allSatisfy { identity, process in
          let all = shown[role.name] as? [String: Any]
          let own = role.family == .single ? all : all?["\(identity)"] as? [String: Any]
          return zip(role.locals, process.locals).allSatisfy { has(own, $0, $1) }
        }
      }
  }
}
