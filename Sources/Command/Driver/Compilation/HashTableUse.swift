/// How a source uses Swift's `Set` and `Dictionary`, as far as its text shows.
///
/// Testing whether a specification depends on their iteration order takes time, so the test is skipped if the source
/// mentions neither type.
enum HashTableUse: Comparable {
  case absent
  case local
  /// A static or global constant may hold a `Set` or a `Dictionary`. Swift initialises the constant only once, so the
  /// checker cannot vary its iteration order.
  case global

  /// After one of these words, a `[key: value]` literal is a fault budget or a list of probabilities, and not a
  /// `Dictionary`.
  private static let wordsBeforeOtherLiterals: [StaticString] = ["faults", "limits", "FaultBudget", "draw"]
  private static let declarationKeywords: [StaticString] = [
    "let", "var", "func", "init", "struct", "enum", "extension", "typealias",
  ]

  init(in source: String) {
    self = .absent
    var scanner = SourceScanner(source)
    // For each open bracket, whether a colon directly inside it would make it a dictionary.
    var brackets: [Bool] = []
    var previous: SourceScanner.Token?
    var previousEnd = 0
    var lastWord: SourceScanner.Token?
    var scope = HashTableUse.local

    func isWord(_ token: SourceScanner.Token?, among words: [StaticString]) -> Bool {
      guard let token else { return false }
      return words.contains { scanner.isWord(token, $0) }
    }

    while let token = scanner.next() {
      switch token {
      case .word:
        if isWord(token, among: Self.declarationKeywords) {
          let isShared = brackets.isEmpty || isWord(previous, among: ["static"])
          scope = isShared && scanner.isWord(token, "let") ? .global : .local
        } else if scanner.isWord(token, "Set") || scanner.isWord(token, "Dictionary") {
          // Ignore a qualified name such as `Node.Set`, which is the library's bounded set and not Swift's `Set`.
          if previous != .sign(UInt8(ascii: ".")) || isWord(lastWord, among: ["Swift"]) { self = max(self, scope) }
        }
        lastWord = token
      case .sign(UInt8(ascii: "[")):
        let followsValue = previous == lastWord || "])".utf8.contains { previous == .sign($0) }
        let isSubscript = followsValue && previousEnd == scanner.offset - 1
        brackets.append(!isSubscript && !isWord(lastWord, among: Self.wordsBeforeOtherLiterals))
      case .sign(UInt8(ascii: "(")), .sign(UInt8(ascii: "{")): brackets.append(false)
      case .sign(UInt8(ascii: "]")), .sign(UInt8(ascii: ")")), .sign(UInt8(ascii: "}")): _ = brackets.popLast()
      case .sign(UInt8(ascii: "?")) where brackets.last == true && previousEnd < scanner.offset - 1:
        // The next colon belongs to a conditional expression.
        brackets[brackets.count - 1] = false
      case .sign(UInt8(ascii: ":")) where brackets.last == true: self = max(self, scope)
      case .sign: break
      }

      previous = token
      previousEnd = scanner.offset
    }
  }
}
