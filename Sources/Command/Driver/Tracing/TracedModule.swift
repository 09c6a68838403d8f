/// An instrumented copy of a specification's LLVM IR, which records the bytes of a state that each function depends on.
///
/// Each closure that the engine may call gets an instrumented copy in a separate module. The search runs
/// the copies to fill its transition cache. The plain functions are not changed, so they lose no speed.
struct TracedModule {
  /// The specification's uninstrumented module, with a list of the symbols that the instrumented code refers to.
  let plain: String
  let traced: String

  /// - Parameter text: The IR after LLVM has inlined guards and effects.
  init(_ text: String, isInstrumented: Bool = true) {
    guard isInstrumented else {
      plain = text
      traced = ""
      return
    }

    let symbols = ModuleSymbols(text)
    let entries = symbols.closures.filter(symbols.isTraceable)
    var references = References(listed: entries)
    var queue = entries
    var seen = Set(entries)
    var copies = ""
    while let name = queue.popLast(), let function = symbols.functions[name] {
      var instrumented = TracedFunction(function, symbols)
      copies += instrumented.text(&references)
      queue += instrumented.callees.filter { seen.insert($0).inserted }
    }

    let defined = references.globals.filter { symbols.declarations[$0] == nil }.sorted()
    // This list also keeps the optimiser from removing a variable that only instrumented code uses.
    let list = references.listed + defined
    plain =
      Self.untraced(Self.exporting(defined, in: text, symbols))
      + "@ce_plain_functions = hidden constant \(Self.array(list))\n"

    var lines: [String] = symbols.preamble.map { String($0) }
    lines += references.globals.sorted().map { name -> String in
      symbols.declarations[name].map { String(LLVMIR.withoutMetadata($0)) }
        ?? "\(Self.exportedName(of: name)) = external hidden global i8"
    }
    lines += [
      "@ce_plain_functions = external hidden constant ptr",
      "@ce_traced_functions = hidden constant \(Self.array(entries + ["null"]))", TracedFunction.declarations, copies,
    ]
    let module: String = lines.joined(separator: "\n")
    traced = Self.settingFlag(to: 1, in: module)
  }

  /// Disables the branches that only instrumented code takes, and inlines the list functions that contain these
  /// branches.
  private static func untraced(_ text: String) -> String {
    LLVMIR.replacingFunctions(in: settingFlag(to: 0, in: text)) { function in
      guard !LLVMIR.head(of: function).hasSyntax(" optnone ") else { return String(function) }
      return SwiftSymbol.listFunctions.reduce(String(function)) { function, name in
        function[...].has(name) ? ClosureInlining.inliningCalls(in: function[...], of: name) : function
      }
    }
  }

  /// Gives a module its own constant `ce_is_traced`.
  private static func settingFlag(to value: Int, in text: String) -> String {
    guard let name = text[...].first("\n@ce_is_traced = ") else { return text }
    let end = LLVMIR.head(of: text[name.upperBound...]).endIndex
    return text[..<name.upperBound] + "internal constant i8 \(value)" + text[end...]
  }

  /// The symbols that instrumented code uses from the uninstrumented module and from libraries.
  struct References {
    /// The uninstrumented functions whose addresses are in `ce_plain_functions`. Those with an instrumented copy come
    /// first.
    var listed: [Substring]
    /// The global variables and the external library functions that instrumented code uses.
    var globals: Set<Substring> = []

    mutating func index(of function: Substring) -> Int {
      if let index = listed.firstIndex(of: function) { return index }
      listed.append(function)
      return listed.count - 1
    }
  }

  /// The name under which a variable is exported. A variable whose name is a number gets an alias.
  static func exportedName(of global: Substring) -> Substring {
    global.utf8.dropFirst().allSatisfy { (48...57).contains($0) } ? "@ce_unnamed_\(global.dropFirst())" : global
  }

  private static func array(_ names: [Substring]) -> String {
    "[\(names.count) x ptr] [\(names.map { "ptr \($0)" }.joined(separator: ", "))]"
  }

  private static func exporting(_ globals: [Substring], in text: String, _ symbols: ModuleSymbols) -> String {
    var result = ""
    var end = text.startIndex
    var aliases = ""
    var linkages: [Range<String.Index>] = []
    for name in globals {
      if exportedName(of: name) != name {
        aliases += "\(exportedName(of: name)) = hidden alias i8, ptr \(name)\n"
      } else if let line = symbols.variables[name] {
        linkages += [line.firstSyntax(" = internal ") ?? line.firstSyntax(" = private ")].compactMap { $0 }
      }
    }

    for linkage in linkages.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      result += text[end..<linkage.lowerBound] + " = hidden "
      end = linkage.upperBound
    }
    return result + text[end...] + aliases
  }
}

struct ModuleSymbols {
  /// The text of each function, from just after the word `define` to the closing brace.
  private(set) var functions: [Substring: Substring] = [:]
  /// The lines that define the module's variables.
  private(set) var variables: [Substring: Substring] = [:]
  /// The lines of all symbols that the module only declares.
  private(set) var declarations: [Substring: Substring] = [:]
  /// The lines of the module that declare its target, its types and its attributes.
  private(set) var preamble: [Substring] = []
  /// Functions whose addresses are taken, and which could be a guard, an effect, a condition or the loop of an action.
  private(set) var closures: [Substring] = []

  var hasScans: Bool { declarations["@ce_begin_scan"] != nil }

  init(_ text: String) {
    var end = text.startIndex
    var addresses = Set<Substring>()
    LLVMIR.forEachFunction(in: text) { function in
      note(text[end..<function.startIndex])
      end = function.endIndex
      let head = LLVMIR.head(of: function)
      if let name = LLVMIR.symbols(in: head).first { functions[name] = function }
      var rest = function[head.endIndex...]
      while let sign = rest.first(" @") {
        let line = LLVMIR.head(of: rest[sign.lowerBound...])
        addresses.formUnion(LLVMIR.symbols(in: line).filter { !LLVMIR.isCalled($0, in: line) })
        rest = function[line.endIndex...]
      }
    }

    // Only metadata follows the attributes.
    note(text[end..<(text[end...].first("\n!")?.lowerBound ?? text.endIndex)])
    addresses.formUnion(variables[ColdCode.addressList[...]].map(LLVMIR.references) ?? [])
    closures = addresses.filter { name in
      guard let head = functions[name].map(LLVMIR.head), head.hasSyntax(" swiftcc ") else { return false }
      return head.hasSyntax(" i1 @") || head.hasSyntax(" i64 @") || head.hasSyntax(" void @")
    }.sorted()
  }

  private mutating func note(_ text: Substring) {
    for line in LLVMIR.lines(of: text) {
      switch line.utf8.first.map(Unicode.Scalar.init) {
      case "@":
        let name = LLVMIR.symbols(in: line)[0]
        let rest = line[name.endIndex...]
        if rest.hasPrefix(" = extern") { declarations[name] = line } else { variables[name] = line }
      case "d":
        guard let name = LLVMIR.symbols(in: line).first else { continue }
        let words = line.dropFirst("declare ".count)
        declarations[name] = words.hasPrefix("!dbg !") ? "declare" + words.dropFirst(6).drop(while: \.isNumber) : line
      case "%", "t": preamble.append(line)
      case "a":
        // Drop the `memory` attribute, because an instrumented function writes memory that the original does not.
        guard let start = line.first(" memory("), let end = line[start.upperBound...].first(")") else {
          preamble.append(line)
          continue
        }
        preamble.append(line[..<start.lowerBound] + " nounwind" + line[end.upperBound...])
      default: break
      }
    }
  }

  /// Whether a function can be instrumented. Generic code cannot, because it accesses the state through Swift's runtime
  /// functions.
  func isTraceable(_ name: Substring) -> Bool {
    guard let function = functions[name] else { return false }
    // Instrumented code loads function addresses at run time, which is impossible inside a constant expression.
    for constant: StaticString in ["ptrtoint (ptr @", "{ ptr @"] {
      var rest = function
      while let found = rest.first(constant) {
        if functions[LLVMIR.symbols(in: LLVMIR.head(of: rest[found.lowerBound...]))[0]] != nil { return false }
        rest = rest[found.upperBound...]
      }
    }
    return !LLVMIR.head(of: function).hasSyntax(" personality ") && !function.has(" = alloca i8, i64 %")
  }
}
