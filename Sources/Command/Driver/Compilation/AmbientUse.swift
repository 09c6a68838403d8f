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

  package init(rawValue: Int) { self.rawValue = rawValue }

  package init(in source: String) {
    let reader = Reader(code: SourceTokens(source, readsInterpolations: true))
    self = reader.code.tokens.indices.reduce([]) { $0.union(reader.use(at: $1)) }
  }

  /// The text does not give the types of expressions. So where a spelling is ambiguous, it counts as a use.
  private struct Reader {
    let code: SourceTokens
    /// The types whose initialiser without arguments uses an input, and their aliases.
    private var types: [String: AmbientUse] = [
      "Date": .clock, "NSDate": .clock, "UUID": .randomNumbers, "NSUUID": .randomNumbers,
    ]
    /// The inputs of those types that the source mentions.
    private var mentioned: AmbientUse = []

    init(code: SourceTokens) {
      self.code = code
      for index in code.occurrences(of: "typealias") where code[index + 2] == "=" {
        types[code[index + 1]] = types[code[code[index + 4] == "." ? index + 5 : index + 3]] ?? types[code[index + 1]]
      }
      for token in code.tokens { mentioned.formUnion(types[token.text] ?? []) }
    }

    func use(at index: Int) -> AmbientUse {
      let word = code[index]
      if clockWords.contains(word) { return .clock }
      if randomWords.contains(word) { return .randomNumbers }
      if let use = types[word] { return arguments(of: index) == [] ? use : [] }

      switch word {
      case "init" where code[index - 1] == "." && arguments(of: index) ?? [] == []:
        return isImplicitMember(index) ? mentioned : types[code[index - 2]] ?? []
      case "now", "timeIntervalSinceReferenceDate":
        let mayBeDate = isStaticMember(index) && (mentioned.contains(.clock) || !declaresMember(word))
        return mayBeDate ? .clock : []
      case "continuous", "suspending": return isImplicitMember(index) && !declaresMember(word) ? .clock : []
      case "time", "clock":
        let isOwn = code[index - 1] == "." || code.declares(word) || declaresMember(word)
        return !isOwn && arguments(of: index).map { !$0.contains(":") } ?? false ? .clock : []
      case "randomElement", "shuffle", "shuffled": return arguments(of: index) == [] ? .randomNumbers : []
      case "random":
        // Without arguments, this may be the function itself, as in `map(Int.random)`.
        let draws =
          arguments(of: index).map { !$0.contains("using") } ?? (isStaticMember(index) && !declaresMember(word))
        return draws ? .randomNumbers : []
      default: return []
      }
    }

    /// The outer tokens of a call's arguments, or nil if the name is not called.
    private func arguments(of index: Int) -> [String]? {
      guard code[index + 1] == "(", !["func", "case"].contains(code[index - 1]) else { return nil }
      return code.outerIndices(from: index + 2, to: code.partners[index + 1] ?? 0).map { code[$0] }
    }

    /// Whether a name follows a dot that has no expression before it, as in `start = .now`.
    private func isImplicitMember(_ index: Int) -> Bool {
      guard code[index - 1] == "." else { return false }
      guard index >= 2, code.isWord(index - 2) || [")", "]", "}", "?", "!"].contains(code[index - 2]) else {
        return true
      }
      return code.tokens[index - 2].offset + code[index - 2].utf8.count < code.tokens[index - 1].offset
    }

    private func isStaticMember(_ index: Int) -> Bool {
      isImplicitMember(index) || code[index - 1] == "." && code[index - 2].first?.isUppercase == true
    }

    /// Whether the source has an enum case or a static property of this name.
    private func declaresMember(_ name: String) -> Bool {
      code.occurrences(of: name).contains { index in
        var before = index - 1
        while code[before] == "," { before = (code[before - 1] == ")" ? code.partners[before - 1] ?? 0 : before) - 2 }
        return code[before] == "case" || code[before - 1] == "static"
      }
    }
  }
}
