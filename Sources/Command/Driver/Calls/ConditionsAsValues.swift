/// Finds an action whose effect has one parameter too many, although Swift accepts it.
///
/// Swift takes such a call for one whose guard passes a value to the effect, and turns the guard's `Bool` into an optional
/// that is never nil. The action would always be enabled. So the compiler checks a version of the sources in which the
/// extra parameter goes to a function that is deprecated for `Bool`.
enum ConditionsAsValues {
  static let message: String = "this effect takes the guard's condition as a parameter"
  static let advice: String =
    "the effect has one parameter more than its guard; remove it. A guard that passes a Bool to the effect must "
    + "declare its result, as in { s -> Bool? in … }"

  private static let support: String = """

    @available(*, deprecated, message: "\(message)") private func distcheckFound(_: Bool) {}
    private func distcheckFound<Value>(_: Value) {}
    """

  /// The versions of the sources to check, or nil if no action is in doubt. Every line keeps its number.
  static func probes(for sources: [String]) -> [String]? {
    let parameters = CallSyntax.all(named: ["Action"], in: sources).map { $0.compactMap(parameterInDoubt) }
    guard parameters.contains(where: { !$0.isEmpty }) else { return nil }

    return zip(sources, parameters).map { source, parameters in
      let code = SourceTokens(source)
      var bytes: [UInt8] = Array(source.utf8)
      for token in parameters.sorted(by: >) {
        let name = code[token] == "_" ? "distcheckValue" : code[token]
        let place = code.tokens[token].offset..<code.tokens[token + 1].offset + "in".utf8.count
        bytes.replaceSubrange(place, with: "\(name) in distcheckFound(\(name));".utf8)
      }
      return String(decoding: bytes, as: UTF8.self) + support
    }
  }

  /// The lines of a source on which the compiler has found a condition.
  static func lines(in output: String, of name: String) -> [Int] {
    output.matches(of: /([^\/\n]+):(\d+):\d+: warning: (.*)/).filter { $0.1 == name && $0.3.contains(message) }
      .compactMap { Int($0.2) }
  }

  /// The token of the effect's last parameter, if only a value from the guard can explain it.
  private static func parameterInDoubt(in call: CallSyntax) -> Int? {
    let fitting = (Signature.all[call.name] ?? []).filter { signature in
      signature.matches(call.arguments).contains { match in
        // Swift could also take the guard for `each:`, but not if it is a condition.
        match.miscountedClosures.isEmpty && !match.contains { $0.isFirstTrailing && $1.label == "each" }
      }
    }
    func head(_ argument: CallSyntax.Argument?) -> ArraySlice<SourceWord> {
      argument?.words.prefix { $0.text != "in" } ?? []
    }

    guard !fitting.isEmpty, fitting.allSatisfy({ $0.parameters.contains { $0.label == "finding" } }),
      !call.arguments.contains(where: { $0.label == "finding" }),
      head(call.arguments.dropLast().last).last?.text != "?", case .closure(_?) = call.arguments.last?.form,
      let parameter = head(call.arguments.last).last, parameter.isName
    else { return nil }
    return parameter.token
  }
}
