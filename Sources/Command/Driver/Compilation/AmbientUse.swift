/// Whether a source reads a clock or draws random numbers, as far as its text shows.
///
/// Where distcheck cannot watch these inputs, as on macOS, a specification that uses them is inconclusive.
package struct AmbientUse: OptionSet, Sendable {
  package let rawValue: Int

  package static let clock: AmbientUse = AmbientUse(rawValue: 1)
  package static let randomNumbers: AmbientUse = AmbientUse(rawValue: 2)

  private static let clockWords: Set<String> = [
    "ContinuousClock", "SuspendingClock", "DispatchTime", "DispatchWallTime", "systemUptime", "timeIntervalSinceNow",
    "clock_gettime", "clock_gettime_nsec_np", "gettimeofday", "timespec_get", "mach_absolute_time",
    "mach_continuous_time", "CFAbsoluteTimeGetCurrent",
  ]
  private static let randomWords: Set<String> = [
    "SystemRandomNumberGenerator", "arc4random", "arc4random_uniform", "arc4random_buf", "getentropy", "getrandom",
    "globallyUniqueString",
  ]
  /// These use the system's generator, unless they are given another one.
  private static let randomMethods: Set<String> = ["random", "randomElement", "shuffle", "shuffled"]
  private static let wordsBeforeOperand: Set<String> = [
    "=", ":", "(", "[", "{", ",", "<", ">", "+", "-", "&", "|", "if", "guard", "while", "return", "in",
  ]

  package init(rawValue: Int) { self.rawValue = rawValue }

  package init(in source: String) {
    let code = SourceTokens(source, readsInterpolations: true)
    self = code.tokens.indices.reduce([]) { $0.union(Self.use(at: $1, in: code)) }
  }

  private static func use(at index: Int, in code: SourceTokens) -> AmbientUse {
    let word = code[index]
    if clockWords.contains(word) { return .clock }
    if randomWords.contains(word) { return .randomNumbers }
    // The type of a date is often inferred, as in `var start: Date = .now`.
    if word == "now" && code[index - 1] == "." {
      let owner = code[index - 2]
      return owner == "Date" || wordsBeforeOperand.contains(owner) ? .clock : []
    }

    let name = word == "init" && code[index - 1] == "." ? code[index - 2] : word
    let isCall = code[index + 1] == "(" && code[index - 1] != "func"
    let arguments = isCall ? code.outerIndices(from: index + 2, to: code.partners[index + 1] ?? 0).map { code[$0] } : []
    let takesNothing = isCall ? arguments.isEmpty : word == "init"
    switch name {
    case "Date", "NSDate": return takesNothing ? .clock : []
    case "UUID", "NSUUID": return takesNothing ? .randomNumbers : []
    case "time": return arguments == ["nil"] || arguments == ["NULL"] ? .clock : []
    default: return isCall && randomMethods.contains(name) && !arguments.contains("using") ? .randomNumbers : []
    }
  }
}
