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

/// The raw SIL of a specification: types and overloads are resolved, sizes are still generic, and nothing is inlined.
final class SILModule {
  let types: Types
  private var bodies: [Substring: ArraySlice<Substring>] = [:]
  private var functions: [Substring: SILFunction] = [:]
  private var callees: [Substring: Callee] = [:]
  /// By type and requirement, as in `Raft Specification.actions`.
  private var witnesses: [String: Substring] = [:]
  private(set) var constantGlobals: Set<Substring> = []

  init(_ text: String) throws {
    let lines = text.utf8.split(separator: 10).map(Substring.init)
    guard lines.first == "sil_stage raw" else { throw Refusal.unknown(lines.first ?? "") }
    types = try Types(lines.dropFirst().prefix { !$0.hasPrefix("sil") })
    var (start, conformer): (Int?, String) = (nil, "")
    for (index, line) in lines.enumerated() {
      if let first = start {
        if line.hasPrefix("}") { (bodies[lines[first].after("@").before(" ")], start) = (lines[first..<index], nil) }
      } else if line.hasPrefix("sil "), line.hasSuffix("{") {
        start = index
      } else if line.hasPrefix("// static "), let (owner, _) = line.after("static ").cut(at: ".allCases.getter, loc ") {
        // Its declaration can look like the derived one, but that has no place in the source.
        types.noteOwnOrdinals(of: owner.unquoted)
      } else if line.hasPrefix("sil_global"), line.includes("[let]") {
        constantGlobals.insert(line.after("@").before(" "))
      } else if line.hasPrefix("sil") {
        conformer =
          line.pieces(" ").first { $0.hasSuffix(":") }?.dropLast().pieces(".").map { $0.before("<") }.joined(
            separator: ".") ?? ""
      } else if line.hasPrefix("  method #") {
        witnesses["\(conformer) \(line.after("#").before(":").before("!"))"] = line.after(" : @").before("\t")
      }
    }
  }

  func callee(_ symbol: Substring) -> Callee {
    if callees[symbol] == nil { callees[symbol] = Callee(symbol: symbol) }
    return callees[symbol]!
  }

  func function(_ callee: Callee) throws -> SILFunction? {
    if functions[callee.symbol] == nil, let lines = bodies[callee.symbol], callee.isOwn {
      functions[callee.symbol] = try SILFunction(lines)
    }
    return functions[callee.symbol]
  }

  func witness(_ requirement: String, of type: SwiftType) throws -> Closure {
    guard let symbol = witnesses["\(type.name) \(requirement)"] else {
      throw Refusal.unknown("\(requirement) of \(type.name)")
    }
    return Closure(callee: callee(symbol), types: type.arguments)
  }
}
