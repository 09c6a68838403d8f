import DistCheckFormulas

/// The declaration that a symbol stands for.
struct Callee {
  static let ownModule: String = "CheckedSpecification"

  var symbol: Substring = ""
  /// As the demangler writes it.
  var text: Substring = ""
  /// With its module, without parameters: `Swift.Sequence.contains`.
  var name: String
  var labels: [String] = []
  /// The nominal type of its result.
  var result: Substring = ""

  init(name: String) { self.name = name }

  init(symbol: Substring) {
    (self.symbol, text) = (symbol, Demangling.declaration(of: String(symbol))[...])
    var rest = text.trimmingPrefix("static ").trimmingPrefix("(extension in Swift):").trimmingPrefix(
      "(extension in DistCheckLanguage):")
    var sign: Substring = ""
    if let (head, tail) = rest.cut(at: " infix") ?? rest.cut(at: " prefix") {
      // The angle brackets of an operator are no brackets.
      let signs = head.suffix(head.reversed().prefix { "<>=!+-*/%&|^~?.".contains($0) }.count)
      sign = signs.drop { $0 != "." }
      rest = head.dropLast(sign.count) + tail
    }
    let words = rest.pieces(" ")
    let call = words.first?.group("(")
    name =
      (call?.before ?? words.first ?? "").pieces(".").map { $0.before("<") }.filter { $0 != "getter" }.joined(
        separator: ".") + sign
    labels = call?.inside.pieces().map { $0.before(" ").hasSuffix(":") ? String($0.before(":")) : "_" } ?? []
    result = words.last?.before("<") ?? ""
    // The two differ only in their layout.
    if name.hasPrefix("DistCheckLanguage.Table.") { name.replace(".Table.", with: ".Map.") }
    if !sign.isEmpty { labels = [] } else if call != nil { name += "(\(labels.map { "\($0):" }.joined()))" }
  }

  /// The library's functions have bodies too, if they are always emitted into their clients.
  var isOwn: Bool {
    text.includes(Self.ownModule) || text.hasPrefix("reabstraction thunk") || text.hasPrefix("one-time initialization")
  }
}
