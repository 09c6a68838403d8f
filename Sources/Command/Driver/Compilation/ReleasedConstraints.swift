/// Type aliases that give the library's generic types the constraints that they had in version 0.4.1.
///
/// In extensions and generic functions, Swift infers an alias's constraints just as it inferred those of the type in
/// 0.4.1.
enum ReleasedConstraints {
  private static let types: [(name: String, parameters: String)] = [
    ("Action", "State: BitwiseCopyable"),
    ("Actions", "State: BitwiseCopyable"),
    ("Answers", "Kind, let size: Int, Reply: BitwiseCopyable"),
    ("Disk", "Content: BitwiseCopyable"),
    ("Formula", "State: BitwiseCopyable"),
    ("Ghost", "Value: BitwiseCopyable"),
    ("LogEvent", "Spec: DistCheck.Specification"),
    ("Map", "Key: Finite, let size: Int, Value: BitwiseCopyable"),
    ("Me", "Identity: Finite, Locals: DistCheck.Variables"),
    ("Method", "Target: Finite, let capacity: Int, Request: BitwiseCopyable, Reply: BitwiseCopyable"),
    ("Network", "let capacity: Int, Message: DistCheck.NetworkMessage"),
    ("PerRequest", "Value: BitwiseCopyable"),
    ("ProcessState", "Locals: DistCheck.Variables"),
    ("Processes", "Kind, let size: Int, Locals: DistCheck.Variables"),
    ("Properties", "State: BitwiseCopyable"),
    ("Property", "State: BitwiseCopyable"),
    ("Quorum", "Identity: Finite, Locals: DistCheck.Variables"),
    ("Reward", "State: BitwiseCopyable"),
    ("ScenarioItem", "State: BitwiseCopyable"),
    ("Service", "Caller: Finite, let capacity: Int, Request: BitwiseCopyable, Reply: BitwiseCopyable"),
    ("Statement", "State: BitwiseCopyable, Identity: Finite, Locals: DistCheck.Variables"),
    ("Table", "Key: Finite, let room: Int, Value: BitwiseCopyable"),
  ]

  static func aliases(for sources: [String]) -> String {
    // Swift does not allow a conformance to be declared through a constrained alias, so find the types that the sources
    // extend.
    let extended = sources.map(SourceTokens.init).flatMap { code in
      code.occurrences(of: "extension").filter { code[$0 + 2] == ":" }.map { code[$0 + 1] }
    }
    let taken = Set(extended + sources.flatMap { SourceOutline($0).types })

    return types.filter { !taken.contains($0.name) }.map { name, parameters in
      let arguments = parameters.replacing(/let |: [\w.]+/, with: "")
      return "public typealias \(name)<\(parameters)> = DistCheck.\(name)<\(arguments)>\n"
    }.joined()
  }
}
