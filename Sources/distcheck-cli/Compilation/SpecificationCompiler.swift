import Foundation
import Subprocess
import SystemPackage

/// Turns specification files into programs.
struct SpecificationCompiler {
  var toolchain: Toolchain
  var cache: SpecificationCache
  /// Is given LLVM's text of an optimised build before LLVM works on it. `withDraft` makes a program of that.
  var receiveText: @Sendable (String) -> Void = { _ in }

  init() throws(CommandError) {
    toolchain = try Toolchain()
    do { cache = try SpecificationCache.shared.get() } catch let error as CommandError { throw error } catch {
      throw CommandError(.internalFault, "\(error)")
    }
  }

  /// Line tables so that a fault can be traced to its line; `-wmo` so that guards and effects are inlined into their loops.
  ///
  /// The rest is against faults of Swift 6.3, and costs nothing that could be measured. Where a map is handed to a function
  /// the optimiser takes it apart, and code generation dies of the bare array; so it is to leave arguments whole. An element
  /// of an `InlineArray` is written, and two passes take loads and stores of the whole array to be independent of that.
  private static let flags =
    ["-wmo", "-gline-tables-only", "-swift-version", "6", "-parse-as-library"]
    + [
      "-sil-fso-disable-arg-explosion", "-sil-disable-pass=redundant-load-elimination",
      "-sil-disable-pass=dead-store-elimination",
    ].flatMap { ["-Xllvm", $0] } + Processor.flags

  enum Build {
    case optimized
    /// What is compared with.
    case unoptimized, unoptimizedInBackground
    /// No program, but what the optimised one is made of: LLVM's text before LLVM optimises it.
    case text
    /// Of a source that `distcheck mutate` has written: warnings would be about that.
    case mutated

    fileprivate var flags: [String] {
      let level = self == .unoptimized || self == .unoptimizedInBackground ? "-Onone" : "-O"
      return [level] + SpecificationCompiler.flags + (self == .text ? ["-emit-irgen"] : [])
        + (self == .mutated ? ["-suppress-warnings"] : [])
    }
  }

  /// The program for a file, from the cache or newly compiled.
  ///
  /// - Parameter sizes: Other values for the integer generic parameters of one of its specifications.
  func program(
    for file: SpecificationFile, sizes: (specification: String, values: [Int])? = nil, build: Build = .optimized
  ) async throws -> URL {
    let main = Self.main(for: file, sizes: sizes)
    let library = build == .unoptimizedInBackground ? try await sharedLibrary(for: file) : nil
    // The program names the library by its path, and is to load no other than the one that was just found intact.
    let inputs = inputs(file, main, build) + (library.map { "\n--\n\($0.path)" } ?? "")
    if let program = cache.program(for: inputs) { return program }
    let work = try cache.workFolder()
    defer { try? FileManager.default.removeItem(at: work) }
    try await compile(file, main: main, build, sharing: library, in: work)
    // Entries of the cache can be run, even if nobody will run this one.
    if build == .text { chmod(work.appending(path: "program").path, 0o700) }
    return try cache.add(work, inputs: inputs)
  }

  /// Whether a file, in its own sizes, was compiled before.
  func isCompiled(_ file: SpecificationFile, _ build: Build = .optimized) -> Bool {
    cache.program(for: inputs(file, Self.main(for: file, sizes: nil), build)) != nil
  }

  /// Has the compiler look at a file, and write no program.
  ///
  /// - Parameter onlyFirst: Whether companions are looked at only as far as the specification needs them.
  func examine(
    _ file: SpecificationFile, _ arguments: [String], onlyFirst: Bool = false
  ) async throws -> (status: TerminationStatus, output: String) {
    let arguments =
      ["-frontend"] + arguments + ["-swift-version", "6", "-parse-as-library"] + moduleArguments
      + (onlyFirst ? ["-primary-file"] : []) + file.sources.map(\.url.path)
    return try await run(toolchain.compiler, arguments, file)
  }

  /// What the files are compiled as, and against.
  private var moduleArguments: [String] {
    [
      "-module-name", "CheckedSpecification", "-I", toolchain.modules.path, "-Xcc",
      "-fmodule-map-file=\(toolchain.moduleMap.path)",
    ] + (cache.moduleCache.map { ["-module-cache-path", $0.path] } ?? [])
  }

  private func inputs(_ file: SpecificationFile, _ main: String, _ build: Build) -> String {
    ([toolchain.identity, Processor.identity, build.flags.joined(separator: " "), main]
      + file.sources.flatMap { [$0.original.standardizedFileURL.path, $0.source] }).joined(separator: "\n--\n")
  }

  /// The part of the program that is not the specification: it names the specifications and their sizes.
  static func main(for file: SpecificationFile, sizes: (specification: String, values: [Int])?) -> String {
    func type(_ name: String, _ values: [Int]) -> String {
      values.isEmpty ? name : "\(name)<\(values.map(String.init).joined(separator: ", "))>"
    }
    let entries = file.specifications.map { specification in
      let any = type(specification.name, specification.sizeNames.map { _ in 1 })
      let names = specification.sizeNames.map { "\"\($0)\"" }.joined(separator: ", ")
      var entry = ".init(name: \"\(specification.name)\", sizeNames: [\(names)], models: { \(any).models }"
      if let sizes, sizes.specification == specification.name {
        entry += ", resize: { $0.resized(to: \(type(specification.name, sizes.values)).self) }"
      }
      return "  \(entry)),\n"
    }
    let log = file.mapping.map { mapping in
      let isSized = sizes?.specification == mapping.name
      let values = isSized ? sizes!.values : mapping.sizeNames.map { _ in 1 }
      let names = mapping.sizeNames.map { "\"\($0)\"" }.joined(separator: ", ")
      return ", log: .init(\(type(mapping.name, values)).self, name: \"\(mapping.name)\", sizeNames: [\(names)])"
    }
    return """
      import DistCheck
      @main enum CheckedSpecificationMain {
        static func main() { SpecificationProgram.run([
      \(entries.joined())  ]\(log ?? "")) }
      }

      """
  }

  private func compile(
    _ file: SpecificationFile, main: String, _ build: Build, sharing library: URL?, in work: URL
  ) async throws {
    let mainFile = work.appending(path: CacheFolder.mainName)
    do {
      try Data(main.utf8).write(to: mainFile)
    } catch {
      throw CommandError(.internalFault, "\(work.path): cannot be written: \(SpecificationCache.reason(error))")
    }
    let program = work.appending(path: "program")
    let optimizer = build == .optimized ? toolchain.optimizer : nil
    let arguments =
      // A relative path that begins with @ would be a list of arguments to the compiler, one with - an option.
      build.flags + moduleArguments + [mainFile.path] + file.sources.map(\.url.path)
      + (optimizer == nil ? [] : ["-emit-irgen"]) + ["-o", program.path]
      + (optimizer == nil && build != .text ? linkArguments(sharing: library) : [])
    let (status, output) = try await run(
      toolchain.compiler, arguments, file, inBackground: build == .unoptimizedInBackground)
    // The compiler may end well although it could not write all. Lines that it quotes from the source are indented or numbered.
    if output.contains(/(?m)^[^\s\d].*No space left on device/) {
      throw CommandError(.internalFault, "\(cache.folder.path): No space left on device")
    }
    if toolchain.usesLLD, !status.isSuccess, output.contains("link command failed") {
      // A full disk, for one, makes lld crash. The default linker says what is wrong.
      var plain = self
      plain.toolchain.usesLLD = false
      return try await plain.compile(file, main: main, build, sharing: library, in: work)
    }
    if let failure = CompilerFailure(output, status) {
      throw CommandError(.internalFault, "\(file.path): \(failure.message(keptIn: cache, for: file))")
    }
    let diagnostics = Self.diagnostics(output, of: file, generated: mainFile.path)
    if !diagnostics.isEmpty && build != .unoptimizedInBackground { Terminal.passOn(diagnostics) }
    guard status.isSuccess else {
      // The compiler has said why, or it is not the specification that is wrong.
      guard output.contains(/:\d+:\d+: error:/) else {
        throw CommandError(
          .internalFault, "\(file.path): \(toolchain.compiler.path) failed (\(status))")
      }
      let reason =
        diagnostics.contains("error:")
        ? "" : "; a specification is a struct at the top level of its file, and not private"
      if build != .unoptimizedInBackground { CompilerAdvice.lines(for: diagnostics).forEach(Terminal.complain) }
      throw CommandError(.notASpecification, "\(file.path): does not compile\(reason)")
    }
    if let optimizer, try await !optimize(program, with: optimizer, file) {
      var plain = self
      plain.toolchain.optimizer = nil
      try await plain.compile(file, main: main, build, sharing: library, in: work)
    }
  }

  /// Runs the compiler, or what else turns a specification into a program.
  ///
  /// - Returns: With its status all that it has printed.
  func run(
    _ tool: URL, _ arguments: [String], _ file: SpecificationFile, inBackground: Bool = false
  ) async throws -> (status: TerminationStatus, output: String) {
    let result: (status: TerminationStatus, output: String, errors: String)
    do {
      result =
        try await inBackground
        ? BackgroundProcess.run(tool, arguments, limit: .seconds(3600)) : runInForeground(tool, arguments, file)
    } catch {
      throw CommandError(.internalFault, "\(tool.path): cannot be run: \(error)")
    }
    if Interrupts.count > 0 { throw CommandError(.inconclusive, "\(file.path): interrupted while it was compiled") }
    if inBackground, case .signaled(SIGKILL) = result.status {
      throw CommandError(.inconclusive, "\(file.path): an unoptimized build was given up")
    }
    return (result.status, result.output + result.errors)
  }

  private func runInForeground(
    _ tool: URL, _ arguments: [String], _ file: SpecificationFile
  ) async throws -> (status: TerminationStatus, output: String, errors: String) {
    Terminal.showProgress("compiling \(file.path) …")
    defer {
      Terminal.clearProgress()
      Interrupts.forward(to: 0)
    }
    var options = PlatformOptions()
    options.processGroupID = 0  // so that a signal ends all that it has started
    let result = try await Subprocess.run(
      .path(FilePath(tool.path)), arguments: Arguments(arguments), platformOptions: options,
      input: .none, output: .string(limit: 1 << 30), error: .string(limit: 4 << 20)
    ) { execution in Interrupts.forward(toGroup: execution.processIdentifier.value) }
    return (result.terminationStatus, result.standardOutput, result.standardError)
  }

  /// What the compiler says, less what it says of the generated file and what only follows from another error, and with the
  /// paths of files as the user named them.
  ///
  /// A diagnostic begins with `path:line:column:` and goes on until the next one does.
  static func diagnostics(_ text: String, of file: SpecificationFile, generated: String) -> String {
    let sources = file.sources.map { (path: $0.path, full: $0.url.path) }
    let all = text.split(separator: "\n", omittingEmptySubsequences: false)
    // Next to a name that does not exist, the type of `.case` is unknown.
    let follows = "cannot infer contextual base"
    func place(_ line: Substring, follows isFollowing: Bool) -> Substring? {
      guard let head = line.firstMatch(of: /^(\S.*?:\d+):\d+: error: (.*)/) else { return nil }
      return head.output.2.hasPrefix(follows) == isFollowing ? head.output.1 : nil
    }
    let wrong = Set(all.compactMap { place($0, follows: false) })
    var keeps = true
    var lines: [Substring] = []
    for line in all {
      let source = sources.first { line.hasPrefix("\($0.full):") }
      if let head = line.firstMatch(of: /^\S.*?:\d+:\d+: (error|warning|note|remark):/) {
        // A note on a declaration of this library helps nobody who does not know its source.
        let isExplained = place(line, follows: true).map(wrong.contains) ?? false
        keeps =
          !line.hasPrefix(generated) && !isExplained
          && (source != nil || head.output.1 != "note" || !line.hasPrefix("/"))
      }
      guard keeps else { continue }
      lines.append(source.map { $0.path + line.dropFirst($0.full.count) } ?? line)
    }
    while lines.last?.isEmpty == true { lines.removeLast() }
    return lines.joined(separator: "\n")
  }
}
