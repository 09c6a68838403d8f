import DistCheckReporting

/// Source code in which closures name their parameters, so that `{ $0.isOn }` becomes
/// `{ __shorthand0 in __shorthand0.isOn }`.
///
/// The versions of a condition are wrapped in a new closure, where `$0` would mean something else. All ranges refer to
/// the original source.
struct NamedParameters {
  private let source: [UInt8]
  /// Maps a byte offset in the source to the text that replaces that byte.
  private var replacements: [Int: String] = [:]

  private static let name = "__shorthand"

  init(_ tree: SyntaxTree) {
    source = tree.text
    visit(tree.root, isInShorthand: false)
  }

  var indices: Range<Int> { source.indices }

  subscript(range: Range<Int>) -> [UInt8] {
    range.flatMap { offset in replacements[offset].map { Array($0.utf8) } ?? [source[offset]] }
  }

  private mutating func visit(_ node: JSON, isInShorthand: Bool) {
    var isInShorthand = isInShorthand
    if let start = node["range"]["start"].integer, source.indices.contains(start) {
      if node.kind == "closure_expr" {
        let parameters = node["params"]["params"].array.compactMap { $0["name"]["base_name"]["name"].string }
        isInShorthand = parameters.first == "$0" && source[start] == UInt8(ascii: "{")
        if isInShorthand { declare(parameters.count, at: start) }
      } else if isInShorthand, isShorthand(at: start) {
        replacements[start] = Self.name
      }
    }
    for part in node.parts { visit(part, isInShorthand: isInShorthand) }
  }

  private func isShorthand(at start: Int) -> Bool {
    source[start...].starts(with: "$".utf8)
      && source[start...].dropFirst().first.map("0123456789".utf8.contains) == true
  }

  /// - Parameter brace: The offset of the closure's opening brace.
  private mutating func declare(_ count: Int, at brace: Int) {
    let names = (0..<count).map { "\(Self.name)\($0)" }.joined(separator: ", ")
    // A closure with a capture list or an attribute already has the keyword `in`.
    let text = String(decoding: source[brace...].prefix(1_000), as: UTF8.self)
    if let head = text.prefixMatch(of: /(\{\s*(?:@\w+\s+)*(?:\[[^\]]*\]\s*)?)in\s/) {
      replacements[brace + head.output.1.utf8.count] = " \(names) i"
    } else {
      replacements[brace] = "{ \(names) in "
    }
  }
}
