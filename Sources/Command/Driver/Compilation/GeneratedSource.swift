import Foundation

/// The Swift code that is compiled together with a specification.
enum GeneratedSource {
  static let mainName = "distcheck-main.swift"

  /// The entry points. For a program, they name the specifications and their sizes.
  static func main(for file: SpecificationFile, sizes: Build.Sizes?, importsPackage: Bool) -> String {
    let text =
      file.object.map { library(for: $0.name) } ?? program(for: file, sizes: sizes, importsPackage: importsPackage)
    func has(_ word: String) -> Bool { file.sources.contains { strstr($0.source, word) != nil } }
    return text + assertions.filter { has($0.name) && !has("func \($0.name)(") }.map(shadow).joined()
      + (importsPackage ? TrapMessages.source : "")
  }

  /// Shadows `Inductive` with a function that discards its closure, so that the optimiser does not compile it.
  ///
  /// Only proofs evaluate these lemmas. A file with few of them keeps them, so that a search and a proof share one build.
  static func omissionOfLemmas(in file: SpecificationFile) -> String {
    let texts = file.sources.map(\.source).filter { $0[...].has("Inductive") }
    let count = texts.reduce(0) { $0 + $1.components(separatedBy: "Inductive(").count - 1 }
    guard !file.isForProofs, count >= 20, !texts.contains(where: { $0.contains(/(func|struct|enum) +Inductive\b/) })
    else { return "" }

    return """
      @_transparent public func Inductive<State>(
        _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
      ) -> DistCheck.Property<State> {
        distcheckOmittedLemma(name, file, line)
      }
      @inline(never) public func distcheckOmittedLemma<State>(_ name: String, _ file: String, _ line: Int)
        -> DistCheck.Property<State>
      {
        DistCheck.Inductive(name, file: file, line: line) { _ in Swift.fatalError("this build omits Inductive") }
      }

      """
  }

  /// Whether the word `set` occurs before a brace or a parenthesis, as it does in every setter.
  static func hasSetter(_ source: String) -> Bool {
    var rest = source[...]
    while let found = rest.first("set") {
      let before = source[..<found.lowerBound].last ?? " "
      rest = source[found.upperBound...]
      let after = rest.first { !$0.isWhitespace }
      if !before.isLetter && before != "." && (after == "{" || after == "(") { return true }
    }
    return false
  }

  private static let assertions: [(name: String, kind: String, hasCondition: Bool, result: String)] = [
    ("assert", "assertion failure", true, "Void"), ("assertionFailure", "assertion failure", false, "Void"),
    ("precondition", "precondition failure", true, "Void"),
    ("preconditionFailure", "precondition failure", false, "Never"), ("fatalError", "fatal error", false, "Never"),
  ]

  /// Shadows an assertion function. The optimiser removes the standard library's assertions and messages, so reports
  /// would otherwise depend on the build.
  private static func shadow(name: String, kind: String, hasCondition: Bool, result: String) -> String {
    """
    import CDistCheckEngine
    @_transparent public func \(name)(
      \(hasCondition ? "_ condition: @autoclosure () -> Swift.Bool," : "")
      _ message: @autoclosure () -> Swift.String = "", file: StaticString = #file, line: UInt = #line
    ) -> Swift.\(result) {
      \(hasCondition ? "if _fastPath(condition()) { return }" : "")
      ce_begin_failure_here()
      ce_fail("\(kind)", message())
    }

    """
  }

  /// The functions that `ObjectLibrary` calls.
  private static func library(for type: String) -> String {
    """
    import DistCheck
    nonisolated(unsafe) private let distcheckHost = ObjectHost<\(type)>()
    @_cdecl("distcheck_add")
    public func distcheckAdd(_ json: UnsafePointer<CChar>, _ kind: UnsafeMutablePointer<Int>) -> UnsafePointer<CChar> {
      distcheckHost.add(json, kind)
    }
    @_cdecl("distcheck_forget")
    public func distcheckForget(_ operationsToo: Bool) { distcheckHost.forget(operationsToo: operationsToo) }
    @_cdecl("distcheck_step")
    public func distcheckStep(_ operation: Int, _ state: Int) -> Int { distcheckHost.state(after: operation, in: state) }

    """
  }

  private static func program(for file: SpecificationFile, sizes: Build.Sizes?, importsPackage: Bool) -> String {
    func type(_ name: String, _ values: [Int]) -> String {
      values.isEmpty ? name : "\(name)<\(values.map(String.init).joined(separator: ", "))>"
    }

    let entries = file.specifications.map { specification in
      let any = type(specification.name, specification.sizeNames.map { _ in 1 })
      let names = specification.sizeNames.map { "\"\($0)\"" }.joined(separator: ", ")
      var entry = ".init(name: \"\(specification.name)\", sizeNames: [\(names)], models: { \(any).models }"
      if let sizes, sizes.type == specification.name {
        entry += ", resize: { $0.resized(to: \(type(specification.name, sizes.values)).self) }"
      }
      return "  \(entry), type: \(any).self),\n"
    }

    let others = (file.mapping == nil ? file.specificationsOfCompanions : []).map {
      "  .init(name: \"\($0.name)\", sizeNames: \($0.sizeNames), models: { [] }),\n"
    }
    let log = file.mapping.map { mapping in
      let values = sizes.flatMap { $0.type == mapping.name ? $0.values : nil } ?? mapping.sizeNames.map { _ in 1 }
      let names = mapping.sizeNames.map { "\"\($0)\"" }.joined(separator: ", ")
      return ", log: .init(\(type(mapping.name, values)).self, name: \"\(mapping.name)\", sizeNames: [\(names)])"
    }

    func has(_ words: StaticString...) -> Bool {
      file.sources.contains { file in words.contains { file.source[...].has($0) } }
    }
    let traits = "leavesLines: \(has(".exit()", ".break()", ".continue()")), disconnects: \(has("disconnect("))"
    let hasSetters =
      importsPackage || has("_modify", "didSet", "willSet", "@propertyWrapper")
      || file.sources.contains { hasSetter($0.source) }
    let checks = "hasSetters: \(hasSetters), asksForLines: \(has("isAt", "(at:"))"

    let use = file.sources.map { HashTableUse(in: $0.source) }.max() ?? .absent
    let tables =
      importsPackage || use != .absent
      ? "; SpecificationProgram.declareHashTables(includingGlobal: \(use == .global))" : ""

    let isResized = file.specifications.contains { $0.name == sizes?.type }
    var models = ""
    if file.mapping != nil {
      models = noModels
    } else if isResized {
      models = genericModels(of: file)
    }

    return """
      import DistCheck
      @main enum CheckedSpecificationMain {
        static func main() { SpecificationProgram.declare(\(traits)); SpecificationProgram.declare(\(checks))\(tables)
          SpecificationProgram.run([
      \((entries + others).joined())  ]\(log ?? "")) }
      }

      """ + (file.companions.contains { $0.source[...].has(".models") } ? "" : models)
  }

  /// Source code that shadows the library's `Model` initialiser, which would compile the specification again for the
  /// sizes of each model. Trace validation needs no models, because it uses the instance that the mapping names.
  private static let noModels = """
    extension Model {
      init<S: ValueSpecification>(_ name: String, _ specification: S, file: String = #fileID, line: Int = #line) {
        fatalError("models are not available in a build for trace validation")
      }
    }

    """

  /// Source code for a `Model` initialiser that does not specialise the specification. A build with overridden sizes
  /// never searches the models at their declared sizes. Swift prefers this initialiser to the library's because it has
  /// fewer parameters.
  private static func genericModels(of file: SpecificationFile) -> String {
    // The initialiser has no `file` parameter, so it works only if all models are declared in one file.
    let declaring = file.parts.filter { $0.source[...].has("Model(") }
    guard declaring.count == 1 else { return "" }
    return """
      extension Model {
        @inline(never) @_semantics("optimize.sil.specialize.generic.never")
        init<S: ValueSpecification>(_ name: String, _ specification: S, line: Int = #line) {
          self.init(name, specification, file: "CheckedSpecification/" + \(declaring[0].name.debugDescription), line: line)
        }
      }

      """
  }
}
