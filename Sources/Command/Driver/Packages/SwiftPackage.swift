import DistCheckReporting
import Foundation

/// The SwiftPM package around a specification that imports modules of the package, or of its dependencies.
struct SwiftPackage: Sendable {
  let root: String
  /// The imported modules that belong neither to distcheck nor to the toolchain.
  let imports: [String]
  /// The specification's path, for messages.
  private let subject: String

  /// The modules that can be imported without running SwiftPM. If any other import is not found in the package, the
  /// compiler is left to resolve it.
  private static let knownModules: Set<String> = Set(CompiledLibrary.moduleNames).union([
    "Darwin", "Dispatch", "Distributed", "Foundation", "FoundationEssentials", "FoundationInternationalization",
    "FoundationNetworking", "FoundationXML", "Glibc", "Musl", "Observation", "RegexBuilder", "Swift", "Synchronization",
    "Testing", "XCTest", "_Concurrency", "_StringProcessing",
  ])

  init(root: String, imports: [String], subject: String) {
    self.root = root
    self.imports = imports
    self.subject = subject
  }

  /// Returns nil if the file imports nothing that a package could provide, or is not in a package.
  init?(around file: SpecificationFile) {
    var folder = file.sources[0].original.resolvingSymlinksInPath().pathComponents.dropFirst().dropLast()
    var path: String { "/" + folder.joined(separator: "/") }
    while access("\(path)/Package.swift", F_OK) != 0 {
      guard folder.popLast() != nil else { return nil }
    }

    root = path
    subject = file.path
    imports = Set(file.sources.flatMap { SourceOutline($0.source).modules }).subtracting(Self.knownModules).sorted()
    if imports.isEmpty { return nil }
  }

  /// The build folder. It is separate from the user's, because distcheck's flags would make the next `swift build`
  /// start from scratch.
  var scratch: String { "\(root)/.build/distcheck" }

  // MARK: Sources

  static func isSource(_ path: String) -> Bool {
    [".swift", ".c", ".cc", ".cpp", ".cxx", ".m", ".mm", ".s", ".S", ".h", ".hpp"].contains(where: path.hasSuffix)
  }

  /// The source files below a folder, sorted, and without those in hidden folders.
  static func sources(below folder: String) -> [String] {
    let files = FileManager.default.enumerator(
      at: URL(fileURLWithPath: folder), includingPropertiesForKeys: [], options: .skipsHiddenFiles)
    return (files?.compactMap { ($0 as? URL)?.path } ?? []).filter(isSource).sorted()
  }

  // MARK: Building

  /// Blocks until the imported modules and their dependencies are built.
  func build() throws(CommandError) -> ImportedModules {
    // A build can take minutes, so print this line even if the output is not a terminal.
    let activity = "building \(imports.joined(separator: ", ")) …"
    if Terminal.showsProgress { ProgressLine.show(activity) } else { Terminal.inform(activity) }
    defer { ProgressLine.clear() }

    var plan = if let recentPlan { recentPlan } else { try self.plan() }
    var built: Set<String> = []
    // A build brings the plan up to date, which can reveal further targets.
    while let target = try targets(in: plan).first(where: { !built.contains($0) }) {
      plan = try swiftBuild(["--target", target])
      built.insert(target)
    }
    return try ImportedModules(of: self, plan)
  }

  /// Makes SwiftPM plan a build, without compiling anything.
  func plan() throws(CommandError) -> BuildPlan { try swiftBuild(["--print-manifest-job-graph"]) }

  /// The plan of an earlier build, if it is newer than Package.swift and has all imported modules.
  private var recentPlan: BuildPlan? {
    guard let planned = Installation.modificationTime(of: "\(scratch)/debug.yaml"),
      let edited = Installation.modificationTime(of: "\(root)/Package.swift"), edited < planned,
      let plan = BuildPlan(in: scratch), (try? targets(in: plan)) != nil
    else { return nil }
    return imports.allSatisfy { plan.modules[$0] != nil } ? plan : nil
  }

  private func targets(in plan: BuildPlan) throws(CommandError) -> [String] {
    // A program cannot contain two copies of the library.
    for name in imports where plan.linkedModules(for: [name]).contains("DistCheck") {
      throw CommandError(
        .notASpecification,
        "\(subject): cannot import \(name), because that module depends on DistCheck; move the dependency to a test "
          + "target, or replace the import with a line for each file that you need: // distcheck: with FILE.swift")
    }
    return plan.targets(producing: plan.linkedModules(for: imports))
  }

  /// The code is optimised, but behaves as in `swift test`: it has assertions and their messages, `DEBUG` is defined,
  /// and `@testable` works. Inlinable code keeps its lines in the specification's build. Without the last two options,
  /// LLVM would merge the traps of different lines.
  private static let swiftFlags: [String] =
    Build.optimizerFlags + Build.disabledPasses + ["-assert-config", "Debug", "-gline-tables-only"]
    + ["-Xfrontend", "-experimental-serialize-debug-info"]
    + ["-Xllvm", "-enable-tail-merge=false", "-Xllvm", "-sink-common-insts=false"]

  private func swiftBuild(_ task: [String]) throws(CommandError) -> BuildPlan {
    // Prefer the `swift` next to the compiler, without resolving symbolic links. A version manager decides which tool
    // to run from the name of the link.
    let toolchain = try Toolchain.shared.get()
    let sibling = toolchain.compiler.deletingLastPathComponent().appending(path: "swift").path
    let swift = access(sibling, X_OK) == 0 ? sibling : toolchain.companion("swift")?.path ?? "swift"

    let options = ["--package-path", root, "--scratch-path", scratch, "--build-system", "native"]
    let flags = ["--disable-index-store", "-debug-info-format", "none"] + Self.swiftFlags.flatMap { ["-Xswiftc", $0] }
    try run(swift, ["build"] + options + flags + task)

    guard let plan = BuildPlan(in: scratch) else {
      throw CommandError(
        .internalError,
        "\(subject): cannot read SwiftPM's build plan in \(scratch); delete that folder, or call check() in a test")
    }
    return plan
  }

  /// Runs a tool of the build, and shows its errors if it fails.
  func run(_ tool: String, _ arguments: [String]) throws(CommandError) {
    let result: ChildProcess.Result
    do { result = try ChildProcess.runBlocking(tool, arguments) } catch {
      throw CommandError(.internalError, "\(tool): cannot be run: \(error)")
    }
    if Interrupts.count > 0 { throw CommandError(.inconclusive, "\(subject): interrupted during compilation") }
    if result.isSuccess { return }

    let progress = /\[\d+\/\d+\] |Building for/
    let lines = (result.errors + result.output).split(separator: "\n").filter { !$0.starts(with: progress) }
    ProgressLine.clear()
    let diagnostics = lines.joined(separator: "\n")
    Terminal.passOn(diagnostics)
    throw CommandError.doesNotCompile(
      "\(subject): imports \(imports.joined(separator: ", ")), but the package in \(root) does not build",
      diagnostics: diagnostics)
  }
}
