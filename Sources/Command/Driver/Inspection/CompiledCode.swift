import DistCheckSystem

/// The unoptimised SIL (Swift's intermediate language) of a specification, and of the modules of its own package.
///
/// Only the user's functions are kept. Their instructions are parsed when they are first needed.
final class CompiledCode {
  /// The functions with which a type conforms to a protocol, or those of a class.
  struct MethodTable {
    /// The name of the type, without its enclosing types and its generic arguments.
    let type: Substring
    /// The outermost type around it, or the type itself.
    let outermost: Substring
    /// Empty for a class.
    let protocolName: Substring
    /// A requirement is written as `Sequence.makeIterator`, or as `Lease.end!getter`.
    let methods: [(requirement: Substring, function: CodeFunction)]

    var isOfSpecification: Bool { protocolName == "Specification" }
  }

  private(set) var functions: [CodeFunction] = []
  private(set) var tables: [MethodTable] = []
  private(set) lazy var typesWithTables: Set<Substring> = Set(tables.map(\.type))
  /// The protocols that the code declares itself.
  private(set) var protocols: Set<Substring> = []
  let importsPackage: Bool
  private var functionsBySymbol: [Substring: CodeFunction] = [:]
  private var implementations: [Substring: [CodeFunction]] = [:]
  /// For each type, the declarations of its stored properties or of its cases.
  private var storage: [Substring: [Substring]] = [:]

  /// Returns nil if a text is not SIL of the expected stage.
  ///
  /// - Parameter modules: The specification's own module comes first.
  init?(_ modules: [(name: String, sil: String)], importsPackage: Bool) {
    self.importsPackage = importsPackage
    var tableTexts: [Substring] = []
    for (index, module) in modules.enumerated() {
      guard module.sil.hasPrefix("sil_stage canonical") else { return nil }
      tableTexts += read(module.sil[...], ofModule: module.name, isImported: index > 0)
    }

    tables = tableTexts.map(table)
    for (requirement, function) in tables.flatMap(\.methods) {
      implementations[requirement, default: []].append(function)
    }
  }

  func function(_ symbol: Substring) -> CodeFunction? { functionsBySymbol[symbol] }

  /// The user's functions that a call through a protocol or a class may reach.
  func implementations(of requirement: Substring) -> [CodeFunction] { implementations[requirement] ?? [] }

  /// Whether the text of a type satisfies a test, or that of anything that the type stores.
  func type(_ type: Substring, stores isSought: (Substring) -> Bool) -> Bool {
    var seen: Set<Substring> = []
    var open = [type]
    while let text = open.popLast() {
      if isSought(text) { return true }
      for name in text.identifiers where seen.insert(name).inserted { open += storage[name] ?? [] }
    }
    return false
  }

  // MARK: Reading

  /// Returns the texts of the module's method tables.
  private func read(_ sil: Substring, ofModule module: String, isImported: Bool) -> [Substring] {
    let mark = "\(module.utf8.count)\(module)"
    var tables: [Substring] = []
    var comment: Substring?
    var rest = sil
    while let (line, following) = rest.cut(at: "\n") {
      let start = rest
      rest = following
      if line.isEmpty {
        comment = nil
      } else if line.begins(with: "// ") {
        comment = comment ?? line.after("// ")
      } else if line.utf8.last == UInt8(ascii: "{"), let (block, after) = start.cut(at: "\n}") {
        rest = after
        if line.begins(with: "sil ") {
          let function = CodeFunction(block, comment: comment ?? "", isImported: isImported, in: self)
          if function.isOwn(inModule: mark) { add(function) }
        } else if line.begins(with: "sil_vtable")
          || line.begins(with: "sil_witness_table") && line.includes(" module \(module) ")
        {
          tables.append(block)
        } else if !line.begins(with: "sil") {
          readDeclarations(block)
        }
      }
    }
    return tables
  }

  private func add(_ function: CodeFunction) {
    guard functionsBySymbol[function.symbol] == nil else { return }
    functions.append(function)
    functionsBySymbol[function.symbol] = function
  }

  private func readDeclarations(_ block: Substring) {
    var enclosing: [(indentation: Int, name: Substring)] = []
    for line in block.lines {
      let indentation = line.utf8.prefix { $0 == UInt8(ascii: " ") }.count
      while let last = enclosing.last, last.indentation >= indentation { enclosing.removeLast() }

      if line.utf8.last == UInt8(ascii: "{") {
        let words = line.identifiers.drop { !["struct", "enum", "class", "actor", "protocol"].contains($0) }
        guard let name = words.dropFirst().first else { continue }
        if words.first == "protocol" { protocols.insert(name) }
        enclosing.append((indentation, name))
      } else if line.includes("@_hasStorage") || line.includes(" case "), let type = enclosing.last?.name {
        storage[type, default: []].append(line)
      }
    }
  }

  private func table(_ text: Substring) -> MethodTable {
    let words = text.before("\n").pieces(" ")
    // These look like `sil_witness_table hidden <let n : Int> Raft<n>.State: Variables module Name {`, and `sil_vtable Box {`.
    let colon = words.firstIndex { $0.utf8.last == UInt8(ascii: ":") }
    let type = colon.map { words[$0].dropLast() } ?? words[max(0, words.count - 2)]
    let methods = text.lines.dropFirst().compactMap { line -> (Substring, CodeFunction)? in
      let symbol = line.after(" : @$").before("\t").before(" ")
      return function("$" + symbol).map { (line.after("#").before(": "), $0) }
    }
    // The first line for a class has only its own name.
    let path = colon == nil ? methods.first { $0.0.includes(".deinit!") }?.0 ?? type : type
    return MethodTable(
      type: (type.pieces(".").last ?? type).before("<").unquoted[...],
      outermost: (path.pieces(".").first ?? path).before("<").unquoted[...],
      protocolName: colon.flatMap { words[$0 + 1].pieces(".").last } ?? "", methods: methods)
  }
}

extension Substring {
  var lines: [Substring] {
    var lines: [Substring] = []
    var rest = self
    while let (line, following) = rest.cut(at: "\n") {
      lines.append(line)
      rest = following
    }
    return lines + [rest]
  }

  var identifiers: [Substring] { utf8.split { !Self.isOfIdentifier($0) }.map(Substring.init) }

  /// Whether a name occurs in the text, other than as a part of a longer name.
  func mentions(_ name: Substring) -> Bool {
    let name = String(name)
    var rest = self
    while !name.isEmpty, let (before, after) = rest.cut(at: name) {
      if ![before.utf8.last, after.utf8.first].contains(where: { $0.map(Self.isOfIdentifier) ?? false }) {
        return true
      }
      rest = after
    }
    return false
  }

  private static func isOfIdentifier(_ byte: UInt8) -> Bool {
    byte >= 0x80 || byte == UInt8(ascii: "_") || byte &- UInt8(ascii: "0") < 10
      || (byte | 0x20) &- UInt8(ascii: "a") < 26
  }
}
