/// The parameters of one overload of a construct of the language.
///
/// In `table`, each line has the name of a construct and then its parameters, as `label:form`. The label `_` stands for
/// none, a closure's form is its number of parameters in braces, and `?` marks a parameter that can be left out. `…`
/// stands for `fairness:` and `fault:`.
struct Signature {
  struct Parameter {
    /// Nil if the parameter has no label.
    let label: String?
    var isOptional: Bool
    fileprivate let form: Substring

    /// Nil unless the parameter is a closure.
    var parameterCount: Int? { form.hasPrefix("{") ? Int(form.dropFirst().dropLast()) : nil }

    /// This ignores the number of a closure's parameters.
    func accepts(_ argument: CallSyntax.Argument) -> Bool {
      guard argument.isFirstTrailing || label == argument.label else { return false }
      return switch argument.form {
      case .closure: parameterCount != nil
      case .type: form == "type"
      case .keyPath: form == "path" || parameterCount != nil
      case .string: form == "string" || form == "any"
      case .member:
        ["member", "any"].contains(form) || !argument.isLiteral && (form == "plain" || parameterCount != nil)
      case .range: ["values", "any"].contains(form)
      case .ofType(let isCall) where form == "path" || isCall && form == "string": false
      case .ofType, .other: form != "type" && !(argument.isLiteral && parameterCount != nil)
      }
    }

    var description: String {
      label.map { "\($0):" } ?? ["string": "the name", "path": "the key path"][form]
        ?? (parameterCount == nil ? "the value" : "the closure")
    }
  }

  /// Each argument of a call, with the parameter that takes it.
  typealias Match = [(argument: CallSyntax.Argument, parameter: Parameter)]

  var parameters: [Parameter]

  /// The overloads, by the name of their construct.
  static let all: [String: [Signature]] = table.replacing("…", with: "fairness:member? fault:member?")
    .split(separator: "\n").map { $0.split(separator: " ") }
    .reduce(into: [:]) { all, words in all[String(words[0]), default: []].append(Signature(words.dropFirst())) }

  private init(_ words: ArraySlice<Substring>) {
    parameters = words.map { word in
      let parts = word.split(separator: ":")
      let isOptional = word.hasSuffix("?")
      return Parameter(
        label: parts[0] == "_" ? nil : String(parts[0]), isOptional: isOptional,
        form: parts[1].dropLast(isOptional ? 1 : 0))
    }
  }

  /// All ways in which the parameters can take the arguments in their order. Swift may accept fewer.
  func matches(_ arguments: [CallSyntax.Argument]) -> [Match] { Self.matches(arguments[...], parameters[...]) }

  private static func matches(_ arguments: ArraySlice<CallSyntax.Argument>, _ parameters: ArraySlice<Parameter>)
    -> [Match]
  {
    guard let argument = arguments.first else { return parameters.allSatisfy(\.isOptional) ? [[]] : [] }
    guard let parameter = parameters.first else { return [] }

    let taken = parameter.accepts(argument) ? matches(arguments.dropFirst(), parameters.dropFirst()) : []
    let skipped = parameter.isOptional ? matches(arguments, parameters.dropFirst()) : []
    return taken.map { [(argument, parameter)] + $0 } + skipped
  }
}

extension Signature.Match {
  /// The closures that have another number of parameters than they need.
  var miscountedClosures: [(argument: CallSyntax.Argument, given: Int, needed: Int)] {
    compactMap { argument, parameter in
      guard case .closure(let given?) = argument.form, let needed = parameter.parameterCount, given != needed else {
        return nil
      }
      return (argument, given, needed)
    }
  }
}
