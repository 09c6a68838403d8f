/// Finds out whether a source may use Swift's `Set` or `Dictionary`, as far as its text shows.
///
/// Testing whether a specification depends on their iteration order takes time. If the state has only bounded types,
/// the test is therefore skipped unless the source uses one of them.
enum HashTableUse {
  /// In a call of one of these functions, a `[key: value]` literal is a fault budget or a list of probabilities, and not a
  /// `Dictionary`.
  private static let functionsWithOtherLiterals: [StaticString] = ["faults", "FaultBudget", "draw"]

  static func occurs(in source: String) -> Bool {
    var scanner = SourceScanner(source, readsInterpolations: true)
    // For each open bracket, whether a colon directly inside it would make it a dictionary.
    var brackets: [Bool] = []
    var previous: SourceScanner.Token?
    var previousEnd = 0
    var lastWord: SourceScanner.Token?
    // For each open bracket, whether it holds the arguments of such a function.
    var calls: [Bool] = []
    var isDeclaration = false

    while let token = scanner.next() {
      switch token {
      case .word:
        if scanner.isWord(token, "Set") || scanner.isWord(token, "Dictionary") {
          // Ignore a qualified name such as `Node.Set`, which is the library's bounded set and not Swift's `Set`.
          if previous != .sign(UInt8(ascii: ".")) || scanner.isWord(lastWord, "Swift") { return true }
        }
        isDeclaration = scanner.isWord(lastWord, "func")
        lastWord = token
      case .sign(UInt8(ascii: "[")):
        let followsValue = previous == lastWord || "])".utf8.contains { previous == .sign($0) }
        let isSubscript = followsValue && previousEnd == scanner.offset - 1
        let isBudget = scanner.isWord(lastWord, "FaultBudget") && previous == .sign(UInt8(ascii: "="))
        brackets.append(!isSubscript && !isBudget && calls.last != true)
        calls.append(false)
      case .sign(UInt8(ascii: "(")), .sign(UInt8(ascii: "{")):
        let isCall = token == .sign(UInt8(ascii: "(")) && previous == lastWord && !isDeclaration
        brackets.append(false)
        calls.append(isCall && functionsWithOtherLiterals.contains { scanner.isWord(lastWord, $0) })
      case .sign(UInt8(ascii: "]")), .sign(UInt8(ascii: ")")), .sign(UInt8(ascii: "}")):
        _ = brackets.popLast()
        _ = calls.popLast()
      case .sign(UInt8(ascii: "?")) where brackets.last == true && previousEnd < scanner.offset - 1:
        // The next colon belongs to a conditional expression.
        brackets[brackets.count - 1] = false
      case .sign(UInt8(ascii: ":")) where brackets.last == true: return true
      case .sign: break
      }

      previous = token
      previousEnd = scanner.offset
    }
    return false
  }
}
