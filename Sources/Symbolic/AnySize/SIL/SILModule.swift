import DistCheckSystem

/// The raw SIL of a specification: types and overloads are resolved, sizes are still generic, and nothing is inlined.
final class SILModule {
  let declarations: Declarations
  private var bodies: [Substring: ArraySlice<Substring>] = [:]
  private var functions: [Substring: SILFunction] = [:]
  private var callees: [Substring: Callee] = [:]
  /// The lines of each witness table, keyed by type and protocol, such as `Raft Specification`.
  private var conformances: [String: ArraySlice<Substring>] = [:]
  /// The compiler-generated functions. They are the only ones without a source location.
  private(set) var derived: Set<Substring> = []
  private(set) var constantGlobals: Set<Substring> = []

  init(_ text: String) throws {
    var lines = text.utf8.split(separator: 10).map(Substring.init)[...]
    guard lines.popFirst() == "sil_stage raw" else { throw Refusal.unknown(text) }
    declarations = try Declarations(&lines)

    while let line = lines.first {
      let block = line.hasSuffix("{") ? lines.prefix { !$0.hasPrefix("}") } : lines.prefix(1)
      lines.removeFirst(block.count)
      let symbol = line.after("@").before(" ")
      switch line.before(" ") {
      case "sil" where block.count > 1: bodies[symbol] = block
      case "sil_scope" where line.after("{").hasPrefix("  parent @"): derived.insert(symbol)
      case "sil_global" where line.includes("[let]"): constantGlobals.insert(symbol)
      case "sil_witness_table":
        let words = line.pieces(" ").drop { !$0.hasSuffix(":") }
        guard let type = words.first?.dropLast(), let name = words.dropFirst().first else {
          throw Refusal.unknown(line)
        }
        conformances[
          type.pieces(".").map { $0.before("<").unquoted }.joined(separator: ".") + " " + name, default: []] += block
      case "//":
        // Types declared inside functions are missing from the declarations. If such a type has a clashing name, only
        // the SIL comments above its members reveal that.
        let words = line.before(", loc ").split(separator: " ")
        for (name, number) in zip(words, words.dropFirst())
        where number.hasPrefix("#")
          && (declarations.isTaken(name.unquoted) || Declarations.hideable.contains(name.unquoted))
        {
          throw Refusal.ambiguous(name, quoting: " \(name)")
        }
      default: break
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

  // MARK: Conformances

  private func methods(of name: Substring, by type: SwiftType) -> [(requirement: Substring, thunk: Substring)] {
    conformances["\(type.name) \(name)", default: []].filter { $0.hasPrefix("  method #") }.map {
      ($0.after("#").before(":").before("!"), $0.after(" : @").before("\t"))
    }
  }

  /// The functions with which a type implements a protocol's requirements, wherever and however they are declared.
  func implementations(of name: Substring, by type: SwiftType) -> [Callee] {
    methods(of: name, by: type).map { _, thunk in
      let calls = bodies[thunk, default: []].compactMap { $0.cut(at: " = function_ref @")?.after.before(" ") }
      return calls.count == 1 ? callee(calls[0]) : callee(thunk)
    }
  }

  func derives(_ name: Substring, for type: SwiftType) -> Bool {
    let all = implementations(of: name, by: type)
    return !all.isEmpty
      && all.allSatisfy { $0.isOwn && derived.contains($0.symbol) && !$0.text.hasPrefix("protocol witness") }
  }

  /// Whether `==` compares raw values that the compiler has checked to be distinct.
  func comparesRawValues(_ type: SwiftType) -> Bool {
    derives("RawRepresentable", for: type) && implementations(of: "Equatable", by: type).map(\.name) == ["Swift.=="]
      && implementations(of: "RawRepresentable", by: type).contains {
        ["Swift.Int", "Swift.UInt8", "Swift.String"].contains($0.result)
      }
  }

  /// The function that a call through a protocol dispatches to. Nil unless the text of the call determines it.
  ///
  /// - Parameter signature: The requirement with its type. It has no argument labels.
  func witness(signature: Substring, of type: SwiftType) -> Closure? {
    let name = signature.before(".")
    // The libraries' witness tables are not in the SIL, so a library protocol with the same name would not show up as a
    // second match.
    guard declarations[type.name] != nil || !Self.wordsOfLibraryProtocols.contains(where: name.includes) else {
      return nil
    }

    // SIL qualifies a name with its module in some places but not in others.
    func plain(_ text: Substring) -> Substring { text.replacing("DistCheckLanguage.", with: "") }
    let start = plain("  method #\(signature.before(" : ")): \(signature.after(" : ")) : @")
    let matches = conformances["\(type.name) \(name)", default: []].filter {
      $0.hasPrefix(start.before(":")) && plain($0).hasPrefix(start)
    }
    guard matches.count == 1 else { return nil }
    return Closure(callee: callee(matches.first!.after(" : @").before("\t")), types: type.arguments, knowsSelf: true)
  }

  private static let wordsOfLibraryProtocols: [String] = [
    "Comparable", "Hashable", "Strideable", "Numeric", "Arithmetic", "Integer", "Sequence", "Collection", "Expressi",
    "Iterator", "Convertible", "SetAlgebra", "Choosable", "Layout", "Traversable", "NetworkMessage",
    "AddressedMessage", "Volatile",
    "codable", "Representable", "_",
  ]

  /// - Parameter requirement: The name with its protocol: `Specification.actions`.
  func witness(_ requirement: Substring, of type: SwiftType) throws -> Closure {
    guard
      let symbol = methods(of: requirement.before("."), by: type).first(where: { $0.requirement == requirement })?.thunk
    else {
      throw Refusal.unknown("\(requirement) of \(type.name)")
    }
    return Closure(callee: callee(symbol), types: type.arguments)
  }
}
