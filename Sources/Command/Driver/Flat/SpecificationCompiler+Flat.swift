import DistCheckKernel
import DistCheckReporting
import Foundation

// A flat build is one program with two modules: the user's own text, unoptimised, and the rewritten text, optimised.
extension SpecificationCompiler {
  /// The file is correct, but its rewritten text does not compile.
  struct FlatFailure: Error { let rewriting: Rewriting }

  private static let flatModule: String = "FlatSpecification"

  /// Whether a search should use a flat build, as far as can be told without compiling. Nil if the question does not arise.
  var rewriting: Rewriting? {
    guard let rewriting = FlatSources(file).rewriting else { return nil }
    guard rewriting.isUsed, let entry = cache.program(for: inputsOfFlatFailure),
      let note = (try? String(contentsOf: entry, encoding: .utf8)).flatMap(JSON.init(parsing:))
    else { return rewriting }
    return Rewriting(json: note) ?? rewriting
  }

  private var inputsOfFlatFailure: String {
    ([identity, "flat failure"] + file.sources.map(\.source)).joined(separator: "\n--\n")
  }

  /// - Parameter declarations: Those that any build of the file needs.
  func compileFlat(_ build: Build, declarations: String, in work: WorkFolder, _ diagnostics: inout String) async throws
  {
    let referenceWork = try cache.workFolder()
    let main = self.main(build) + declarations
    let reference = Task(executorPreference: .largeStacks) { () -> (Result<Void, any Error>, String) in
      var unoptimized = build
      unoptimized.kind = .reference
      var diagnostics = ""
      do { try await compile(unoptimized, main: main, in: referenceWork, &diagnostics) } catch {
        return (.failure(error), diagnostics)
      }
      return (.success(()), diagnostics)
    }

    async let flat: Void = compileRewritten(build, in: work) { hasNativeTables in
      try await reference.value.0.get()
      // Swift's own tables would not tell flat code when their order is seen.
      if try await codeFacts(from: referenceWork).contains(where: { $0.orders != nil }) && hasNativeTables {
        throw FlatFailure(rewriting: .unused(because: "a dictionary literal without a type remains Swift's own"))
      }
      return referenceWork.program.path
    }
    let (outcome, text) = await withTaskCancellationHandler(
      operation: { await reference.value }, onCancel: reference.cancel)
    diagnostics = text
    try outcome.get()

    do { try await flat } catch let failure as FlatFailure {
      // The next run goes straight to the ordinary build.
      if !Task.isCancelled { try? store("\(failure.rewriting.json)", inputs: inputsOfFlatFailure) }
      throw failure
    }
  }

  /// - Parameter waitForReference: Returns the object file of the user's own text.
  private func compileRewritten(
    _ build: Build, in work: WorkFolder, waitForReference: (_ hasNativeTables: Bool) async throws -> String
  ) async throws {
    let sources = FlatSources(file)
    let texts = sources.texts
    let main = GeneratedSource.flatMain(for: file, build: build) + additions(to: build) + sources.aliases
    let generated = try work.write(main, to: GeneratedSource.mainName)

    let optimizer = omittedStages.contains(.inlining) ? nil : toolchain.optimizer
    let output = optimizer == nil ? work.scratch.appending(path: "flat.o").path : work.program.path
    let flags = build.flags(forCollections: true, mayOptimize: !omittedStages.contains(.optimization))
    // Without the implicit import, the methods that return flat arrays would not be visible in the user's files.
    let imports = ["-Xfrontend", "-import-module", "-Xfrontend", "DistCheckFlat", "-suppress-warnings"]
    let arguments = flags + imports + moduleArguments(named: Self.flatModule) + [generated]
    let product = ["-o", output, optimizer == nil ? "-c" : "-emit-irgen"]
    let result = try await runCompiler(arguments + product, on: texts, in: work)
    guard result.isSuccess else { throw FlatFailure(rewriting: rewriting(after: result.errors)) }

    let code = String(decoding: try Data(contentsOf: URL(fileURLWithPath: output)), as: UTF8.self)[...]
    let hasNativeTables = code.has("_DictionaryStorage") || code.has("$sSD17dictionaryLiteral")
    func reference() async throws -> String { try await waitForReference(hasNativeTables) }

    let isLinked =
      if let optimizer {
        try await optimize(in: work, with: optimizer, isFlat: true, linking: reference)
      } else {
        try await link([output, reference()], in: work)
      }
    guard isLinked else { throw FlatFailure(rewriting: .unused(because: "the rewritten file cannot be linked")) }
  }

  /// Makes an ordinary optimised build in which closures have replaced some key paths. Swift builds a key path again on
  /// every use if its type depends on a size.
  ///
  /// - Returns: False if the file has to be compiled as it is. The user never sees diagnostics about the changed text.
  func compileWithoutKeyPaths(_ build: Build, main: String, in work: WorkFolder) async throws -> Bool {
    guard let texts = withoutKeyPaths(for: build) else { return false }

    // The analyses quote the user's own text, so they must not get this IR.
    var compiler = self
    compiler.receiveIR = { _ in }
    var diagnostics = ""
    do { try await compiler.compile(build, main: main, texts: texts, in: work, &diagnostics) } catch is Rejection {
      return false
    }
    return diagnostics.isEmpty
  }

  /// The sources for `compileWithoutKeyPaths`, or nil if the build has no use for it.
  func withoutKeyPaths(for build: Build) -> [String]? {
    guard build.kind == .optimized, !file.isForProofs, file.specifications.contains(where: { !$0.sizeNames.isEmpty }),
      case let sources = FlatSources(file), sources.rewriting != nil, case let texts = sources.textsWithoutKeyPaths
    else { return nil }
    return texts == file.sources.map(\.source) ? nil : texts
  }

  private func rewriting(after errors: String) -> Rewriting {
    guard let (_, path, line, message) = errors.firstMatch(of: /(?m)^(.+?):(\d+):\d+: error: (.*)$/)?.output else {
      return .unused(because: "the compiler fails on the rewritten file")
    }
    let isInMainFile = path.hasSuffix("/" + file.sources[0].name)
    return .unused(because: "the rewritten file does not compile: \(message)", line: isInMainFile ? Int(line) : nil)
  }
}
