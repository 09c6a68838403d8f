import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem
import Foundation
import Synchronization

// Reads the compiled code of a file, to learn what its results can depend on. The facts are kept beside each program.
extension SpecificationCompiler {
  private static let withLocations: [String] = ["-Xllvm", "-sil-print-debuginfo"]

  /// An unoptimised build writes its SIL on the way, which costs almost nothing.
  func argumentsForSIL(of build: Build, in work: WorkFolder) -> [String] {
    guard build.kind == .unoptimized || build.kind == .reference, writesSIL, knownFacts == nil else { return [] }
    // For a few files, the compiler's driver would pass a map of outputs, which cannot be combined with this path.
    let output = ["-Xfrontend", "-sil-output-path", "-Xfrontend", Self.silFile(in: work).path]
    return output + ["-driver-filelist-threshold=1000000"] + Self.withLocations
  }

  private static func silFile(in work: WorkFolder) -> URL { work.scratch.appending(path: "program.sil") }

  private var inputsOfFacts: [String] { file.sources.map(\.source) + [modules.digest] }
  private var knownFacts: [CodeFacts]? { file.knownFacts.value(for: inputsOfFacts) }

  /// The facts about the file's specifications, from the SIL that a build has left in its folder, or else from a run of
  /// the compiler for this purpose.
  func codeFacts(from work: WorkFolder? = nil) async throws -> [CodeFacts] {
    if let knownFacts { return knownFacts }
    var own = work.flatMap { try? Data(contentsOf: Self.silFile(in: $0)) }.map { String(decoding: $0, as: UTF8.self) }
    if own == nil { own = try await unoptimizedSIL() }

    var texts = [(name: "CheckedSpecification", sil: own ?? "")]
    for (name, arguments) in modules.ownModules { texts.append((name, try await sil(ofModule: name, arguments))) }
    guard let code = CompiledCode(texts, importsPackage: !modules.isEmpty) else { throw unreadable("") }

    let facts = CodeFacts.all(in: code)
    // Without facts, a specification would only be watched while it runs.
    if let missing = file.specifications.first(where: { wanted in
      !facts.contains { $0.specification == wanted.name[...].unquoted }
    }) {
      throw unreadable(": it has no specification \(missing.name)")
    }
    file.knownFacts.set(facts, for: inputsOfFacts)
    return facts
  }

  private func unreadable(_ reason: String) -> CommandError {
    CommandError(.inconclusive, "\(file.path): the compiled code cannot be read for hidden inputs\(reason)")
  }

  private func unoptimizedSIL() async throws -> String {
    let work = try cache.workFolder()
    let main = try work.write(main(Build(.unoptimized)), to: GeneratedSource.mainName)
    let flags = Build(.unoptimized).flags(forCollections: false, mayOptimize: false)
    let arguments = flags + moduleArguments + [main] + Self.argumentsForOnlySIL(in: work)
    return try sil(after: await runCompiler(arguments, on: file.sources.map(\.source), in: work), in: work)
  }

  private func sil(ofModule name: String, _ arguments: [String]) async throws -> String {
    let inputs = [identity, "SIL of \(name)", modules.digest, modules.fingerprint].joined(separator: "\n--\n")
    if let entry = cache.program(for: inputs), let data = try? Data(contentsOf: entry) {
      return String(decoding: data, as: UTF8.self)
    }
    let work = try cache.workFolder()
    let all = ["-Onone", "-wmo", "-gline-tables-only"] + arguments + Self.argumentsForOnlySIL(in: work)
    let sil = try sil(after: await run(toolchain.compiler, all, in: work), in: work)
    if !modules.areOutdated { try? store(sil, inputs: inputs) }
    return sil
  }

  private static func argumentsForOnlySIL(in work: WorkFolder) -> [String] {
    ["-emit-sil", "-suppress-warnings", "-o", silFile(in: work).path] + withLocations
  }

  private func sil(after result: ChildProcess.Result, in work: WorkFolder) throws -> String {
    guard result.isSuccess else { throw unreadable(": \(result.errors.prefix { $0 != "\n" })") }
    return String(decoding: try Data(contentsOf: Self.silFile(in: work)), as: UTF8.self)
  }
}

/// The facts about the latest version of a file, which all its builds share.
final class KnownFacts: Sendable {
  private let latest: Mutex<(inputs: [String], facts: [CodeFacts])?> = Mutex(nil)

  func value(for inputs: [String]) -> [CodeFacts]? { latest.withLock { $0?.inputs == inputs ? $0?.facts : nil } }
  func set(_ facts: [CodeFacts], for inputs: [String]) { latest.withLock { $0 = (inputs, facts) } }
}
