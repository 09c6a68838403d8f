import Foundation

enum GeneratedSource {
  static let mainName = "distcheck-main.swift"

  /// The entry points. For a program, they name the specifications and their sizes.
  ///
  /// - Parameter traits: The result of `traits(of:importsPackage:)`, which is the same for all builds.
  static func main(for file: SpecificationFile, build: Build, traits: String, importsPackage: Bool) -> String {
    let parts = [file.object.map { library(for: $0.name) }, file.historyMapping.map { library(mapping: $0.name) }]
    let text =
      file.isForHistories ? parts.compactMap(\.self).joined() : program(for: file, build: build, traits: traits)
    return text + shadows(for: file) + (importsPackage ? TrapMessages.source : "")
  }

  /// The entry point of the rewritten module in a flat build. The program's `main` calls it.
  static func flatMain(for file: SpecificationFile, build: Build) -> String {
    """
    import DistCheck
    \(flatEntryPoint) { SpecificationProgram.declare(flat: [
    \(entries(for: file, build: build))]) }
    \(modelLists(for: file, build: build))
    """ + shadows(for: file)
  }

  private static let flatEntryPoint: String = "@_silgen_name(\"distcheck_flat\") public func distcheckDeclareFlatCode()"

  private static func shadows(for file: SpecificationFile) -> String {
    assertions.filter { file.mentions($0.name) && !file.mentions($0.declaration) }.map(shadow).joined()
  }

  /// Shadows `Inductive` with a function that discards its closure, so that the optimiser does not compile it.
  ///
  /// Only proofs evaluate `Inductive` lemmas. If a file has only a few, they are compiled anyway, so that a search and
  /// a proof can share one build.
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
    var scanner = SourceScanner(source)
    var previous: SourceScanner.Token?
    var followsSet = false
    while let token = scanner.next() {
      if followsSet && (token == .sign(UInt8(ascii: "{")) || token == .sign(UInt8(ascii: "("))) { return true }
      followsSet = scanner.isWord(token, "set") && previous != .sign(UInt8(ascii: "."))
      previous = token
    }
    return false
  }

  private struct Assertion {
    var name: StaticString
    /// The text which shows that a file declares its own function with this name.
    var declaration: StaticString
    var kind: String
    var hasCondition: Bool = false
    var result: String = "Void"
  }

  private static let assertions: [Assertion] = [
    Assertion(name: "assert", declaration: "func assert(", kind: "assertion failure", hasCondition: true),
    Assertion(name: "assertionFailure", declaration: "func assertionFailure(", kind: "assertion failure"),
    Assertion(
      name: "precondition", declaration: "func precondition(", kind: "precondition failure", hasCondition: true),
    Assertion(
      name: "preconditionFailure", declaration: "func preconditionFailure(", kind: "precondition failure",
      result: "Never"),
    Assertion(name: "fatalError", declaration: "func fatalError(", kind: "fatal error", result: "Never"),
  ]

  /// Shadows an assertion function. The optimiser removes the standard library's assertions and messages, so reports
  /// would otherwise depend on the build.
  private static func shadow(_ assertion: Assertion) -> String {
    """
    import CDistCheckEngine
    @_transparent public func \(assertion.name)(
      \(assertion.hasCondition ? "_ condition: @autoclosure () -> Swift.Bool," : "")
      _ message: @autoclosure () -> Swift.String = "", file: StaticString = #file, line: UInt = #line
    ) -> Swift.\(assertion.result) {
      \(assertion.hasCondition ? "if _fastPath(condition()) { return }" : "")
      ce_begin_failure_here()
      ce_fail("\(assertion.kind)", message())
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

  /// The function that `MappingLibrary` calls.
  private static func library(mapping type: String) -> String {
    """
    import DistCheck
    @_cdecl("distcheck_map")
    public func distcheckMap(
      _ path: UnsafePointer<CChar>, _ name: UnsafePointer<CChar>, _ pattern: UnsafePointer<CChar>?,
      _ isForObject: Bool, _ context: UnsafeMutableRawPointer?, _ receiver: HistoryMappingHost.Receiver
    ) {
      HistoryMappingHost(\(type)(), isForObject: isForObject, context: context, receiver: receiver)
        .read(path, name: name, pattern: pattern)
    }

    """
  }

  /// A specification with its sizes, spelt as Swift prints it.
  static func type(_ name: String, _ values: [Int]) -> String {
    values.isEmpty ? name : "\(name)<\(values.map(String.init).joined(separator: ", "))>"
  }

  private static func program(for file: SpecificationFile, build: Build, traits: String) -> String {
    let log = file.mapping.map { mapping in
      let values = build.sizes.flatMap { $0.type == mapping.name ? $0.values : nil } ?? mapping.sizeNames.map { _ in 1 }
      let names = mapping.sizeNames.map { "\"\($0)\"" }.joined(separator: ", ")
      return ", log: .init(\(type(mapping.name, values)).self, name: \"\(mapping.name)\", sizeNames: [\(names)])"
    }

    let isFlat = build.kind == .flat
    return """
      import DistCheck
      @main enum CheckedSpecificationMain {
        static func main() { \(traits)\(isFlat ? "; distcheckDeclareFlatCode()" : "")
          SpecificationProgram.run([
      \(entries(for: file, build: build))  ]\(log ?? "")) }
      }
      \(isFlat ? flatEntryPoint + "\n" : "")\(modelLists(for: file, build: build))
      """
  }

  /// The elements of an array of `SpecificationProgram.Entry`.
  private static func entries(for file: SpecificationFile, build: Build) -> String {
    let entries = file.specifications.map { specification in
      let any = type(specification.name, specification.sizeNames.map { _ in 1 })
      let names = specification.sizeNames.map { "\"\($0)\"" }.joined(separator: ", ")
      var entry =
        ".init(name: \"\(specification.name)\", sizeNames: [\(names)], models: distcheckModelsOf\(specification.name)"
      if let sizes = build.sizes, sizes.type == specification.name {
        entry += ", resize: { $0.resized(to: \(type(specification.name, sizes.values)).self) }"
      }
      return "  \(entry), type: \(any).self),\n"
    }
    let others = (file.mapping == nil ? file.specificationsOfCompanions : []).map {
      "  .init(name: \"\($0.name)\", sizeNames: \($0.sizeNames), models: { [] }),\n"
    }
    return (entries + others).joined()
  }

  /// The functions that list the models, and the initialiser that decides which of them are specialised.
  private static func modelLists(for file: SpecificationFile, build: Build) -> String {
    // Without the attributes, the list of models would be optimised a second time, for sizes that no model has.
    let lists: [String] = file.specifications.map {
      "@_optimize(none) @inline(never) private func distcheckModelsOf\($0.name)() -> [DistCheck.Model] "
        + "{ \(type($0.name, $0.sizeNames.map { _ in 1 })).models }\n"
    }

    let isResized = file.specifications.contains { $0.name == build.sizes?.type }
    var models = isResized ? modelInitializer("self.init(name, generic: specification, file: file, line: line)") : ""
    if file.mapping != nil {
      if !file.companions.contains(where: { $0.source[...].has(".models") }) { models = noModels }
    } else if !isResized {
      models = modelInitializer(for: build.scope)
    }
    return lists.joined() + models
  }

  /// The statements that tell the program what its sources contain.
  static func traits(of file: SpecificationFile, importsPackage: Bool) -> String {
    func has(_ words: StaticString...) -> Bool { words.contains(where: file.mentions) }
    let calls = "leavesLines: \(has(".exit()", ".break()", ".continue()")), disconnects: \(has("disconnect("))"
    let hasSetters =
      importsPackage || has("_modify", "didSet", "willSet", "@propertyWrapper", "dynamicMember")
      || file.sources.contains { hasSetter($0.source) }
    let checks = "hasSetters: \(hasSetters), asksForLines: \(has("isAt", "(at:"))"
    let links = has("link") ? LinkMembers(in: file.sources.map(\.source)).literal : nil
    return "SpecificationProgram.declare(\(calls)); SpecificationProgram.declare(\(checks))"
      + (links.map { "; SpecificationProgram.declare(links: \($0))" } ?? "")
      + hiddenInputs(of: file, importsPackage: importsPackage)
  }

  /// The statements that tell the program which sets and dictionaries to test in other orders.
  private static func hiddenInputs(of file: SpecificationFile, importsPackage: Bool) -> String {
    let variables = file.sources.map { SourceVariables(in: $0.source) }
    var statements = ""

    let hasHashTables = file.sources.contains { HashTableUse.occurs(in: $0.source) }
    if importsPackage, let modules = try? file.packageBuild.modules(of: SwiftPackage(around: file)) {
      statements +=
        "; SpecificationProgram.declare(importedModules: \(modules.names), "
        + "inlinesHashTables: \(modules.hashTables.mayBeInlined), hasOwnHashTables: \(hasHashTables), "
        + "declarations: \(modules.hashTables.declarations.joined(separator: "\n").debugDescription))"
    }
    if importsPackage || hasHashTables {
      statements +=
        "; SpecificationProgram.declareHashTables(includingGlobal: \(variables.contains(where: \.hasGlobals)))"
    }
    if file.mentions("func ==") && SourceHints.definesEqualityWithoutHash(file.sources.map(\.source)) {
      statements += "; SpecificationProgram.declareEqualityWithoutHash()"
    }

    let wordsOfRemarks: [StaticString] = ["Data", "Substring", "Slice", "OpaqueFields", "InState", "Glibc", "Darwin"]
    guard importsPackage || wordsOfRemarks.contains(where: file.mentions) else { return statements }

    let declarations = zip(file.sources, variables).flatMap { source, variables in
      variables.declarations.map {
        "\($0.type)\t\($0.name)\t\(variables.line(of: $0))\tCheckedSpecification/\(source.name)"
      }
    }
    return statements
      + "; SpecificationProgram.declare(declarations: \(declarations.joined(separator: "\n").debugDescription))"
  }

  /// Trace validation needs no models, because it uses the instance that the mapping names.
  private static let noModels: String = modelInitializer(
    "fatalError(\"models are not available in a build for trace validation\")")

  private static func modelInitializer(for scope: Build.Scope) -> String {
    let generic = "self.init(name, generic: specification, file: file, line: line)"
    switch scope {
    case .all: return ""
    case .only(let type):
      let special = "self.init(name, specializing: specification as! \(type), file: file, line: line)"
      return modelInitializer("if S.self == \(type).self { \(special) } else { \(generic) }")
    case .allBut(let type):
      return modelInitializer(for: type, generic)
    }
  }

  /// Source code that takes the place of the library's `Model` initialiser, which would compile the specification again
  /// for each type of model.
  ///
  /// - Parameter type: The only type to which the new initialiser applies, or nil for all types.
  private static func modelInitializer(for type: String? = nil, _ body: String) -> String {
    """
    extension DistCheck.Model {
      @inline(never) @_semantics("optimize.sil.specialize.generic.never")
      init\(type == nil ? "<S: DistCheck.Specification>" : "")(
        _ name: Swift.String, _ specification: \(type ?? "S"), file: Swift.String = #fileID, line: Swift.Int = #line
      ) { \(body) }
    }

    """
  }
}

extension SpecificationFile {
  fileprivate func mentions(_ text: StaticString) -> Bool { sources.contains { $0.source[...].has(text) } }
}
