import DistCheckFormulas
import DistCheckSystem

/// The function declaration that a SIL symbol refers to.
struct Callee {
  static let ownModule: String = "CheckedSpecification"

  var symbol: Substring = ""
  var text: Substring = ""
  /// The name with its module and without parameter types: `Swift.Sequence.contains(_:)`.
  var name: String
  var labels: [String] = []
  /// The nominal type of the result.
  var result: Substring = ""

  init(name: String) { self.name = name }

  init(symbol: Substring) {
    self.symbol = symbol
    text = Demangling.declaration(of: String(symbol))[...]
    var rest = text.trimmingPrefix("static ").trimmingPrefix("(extension in Swift):").trimmingPrefix(
      "(extension in DistCheckLanguage):")
    var sign: Substring = ""
    if let (head, tail) = rest.cut(at: " infix") ?? rest.cut(at: " prefix") {
      // The operator is cut out, so that its `<` and `>` are not read as brackets.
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

    // Treat the functions of `Table` as those of `Map`, since the two types differ only in their memory layout.
    if name.hasPrefix("DistCheckLanguage.Table.") { name.replace(".Table.", with: ".Map.") }
    if !sign.isEmpty { labels = [] } else if call != nil { name += "(\(labels.map { "\($0):" }.joined()))" }
  }

  /// Whether the function belongs to the specification. Library functions can have bodies in the SIL too.
  var isOwn: Bool {
    text.includes(Self.ownModule) || text.hasPrefix("reabstraction thunk") || text.hasPrefix("one-time initialization")
  }
}
