import DistCheckReporting
import Foundation
import Synchronization

/// A part of the compilation that relies on details of the compiler.
package enum CompilerStage: String, CaseIterable, Sendable {
  /// Swift's optimiser, without the passes that are known to miscompile specifications.
  case optimization
  /// Our own passes over the LLVM IR: `ClosureInlining` and `CopyRemoval`.
  case inlining
  /// The instrumented copies of functions that `TracedModule` makes.
  case tracing
  /// The translation of LLVM IR to formulas.
  case translation

  fileprivate var withDependants: [Self] {
    switch self {
    case .optimization: Self.allCases
    case .inlining: [.inlining, .tracing]
    case .tracing, .translation: [self]
    }
  }

  package var loss: String {
    switch self {
    case .optimization: "searches are many times slower"
    case .inlining: "searches can take twice as long"
    case .tracing: "searches have no transition cache"
    case .translation: "prove, --reduce and explanations of guards are unavailable"
    }
  }
}

/// Finds the stages that do not work with a compiler, by running the command on a small model with a known result. It
/// also tests each `CompilerFeature` before the feature is used.
package struct CompilerTrial: Sendable {
  package static let testedVersions: [String] = ["Swift version 6.3.1 (swift-6.3.1-RELEASE)"]

  /// The target triple on which all tests have passed. The same compiler generates different code for other processors.
  package static let testedTarget: String = "x86_64-unknown-linux-gnu"

  /// If this environment variable is set, it lists the stages to turn off, and the compiler is not tested.
  private static let variable: String = "DISTCHECK_WITHOUT_STAGES"
  static let given: Set<CompilerStage>? = ProcessInfo.processInfo.environment[variable].map(stages)
  private static let isRunning: Atomic<Bool> = Atomic(false)
  private static let known: Mutex<Set<CompilerStage>?> = Mutex(given)
  private static let hasWarned: Atomic<Bool> = Atomic(false)

  private let toolchain: Toolchain

  package init(_ toolchain: Toolchain) { self.toolchain = toolchain }

  private static func stages(_ text: String) -> Set<CompilerStage> {
    Set(text.split(separator: ",").compactMap { CompilerStage(rawValue: String($0)) }.flatMap(\.withDependants))
  }

  static func text(_ stages: some Sequence<CompilerStage>) -> String {
    stages.map(\.rawValue).sorted().joined(separator: ",")
  }

  private var memo: CacheMemo? { memo(about: []) }

  private func memo(about subjects: [String]) -> CacheMemo? {
    let tools = [Installation.executable, toolchain.compilerIdentity, toolchain.companion("clang")?.path ?? ""]
    let sdk = toolchain.library.sdk.map { [$0.identity] } ?? []
    return (try? SpecificationCache.shared.get()).map { CacheMemo(about: tools + sdk + subjects, in: $0.folder) }
  }

  /// This is nil until `settle` has been called for this compiler.
  var omittedStages: Set<CompilerStage>? {
    Self.known.withLock { known in
      known = known ?? memo?.read().map(Self.stages)
      return known
    }
  }

  /// Runs the trial, unless the compiler is a tested version or the result is cached. Tells the user once which stages
  /// are turned off.
  func settle() async throws {
    for name in ProcessInfo.processInfo.environment[Self.variable]?.split(separator: ",") ?? []
    where Self.stages(String(name)).isEmpty {
      throw CommandError(.usage, "\(Self.variable): \"\(name)\" is not one of \(Self.text(CompilerStage.allCases))")
    }

    // Only one build at a time may test the compiler. The others poll, so that they can be cancelled while they wait.
    while Self.isRunning.exchange(true, ordering: .acquiring) { try await Task.sleep(for: .milliseconds(20)) }
    defer { Self.isRunning.store(false, ordering: .releasing) }
    if omittedStages == nil { remember(await isTested ? [] : try await failingStages()) }

    guard let omitted = omittedStages, !omitted.isEmpty, !Self.hasWarned.exchange(true, ordering: .relaxed) else {
      return
    }
    let cause = Self.given == nil ? "fails with this untested compiler" : "is turned off by \(Self.variable)"
    ProgressLine.clear()
    for stage in CompilerStage.allCases where omitted.contains(stage) {
      Terminal.complain("the stage \"\(stage)\" \(cause), so \(stage.loss)")
    }
  }

  package var isTested: Bool { get async { Self.isTested(versionText: await toolchain.versionText) } }

  /// - Parameter versionText: The output of `swiftc --version`.
  package static func isTested(versionText: String) -> Bool {
    guard let version = Toolchain.version(in: versionText), testedVersions.contains(version) else { return false }
    return versionText.split(separator: "\n").contains("Target: \(testedTarget)")
  }

  var hasBuiltWithTestedCompiler: Bool { toolchain.library.compilerVersion.map(Self.testedVersions.contains) ?? false }

  /// Tests a feature, unless the compiler is a tested version or has passed the test before.
  ///
  /// - Throws: If the feature does not work. Unlike a stage, a feature cannot be left out.
  package func require(_ feature: CompilerFeature) async throws {
    guard await !isTested else { return }
    let memo = memo(about: [feature.name])
    if memo?.read() != nil { return }

    let works = try await feature.works()
    try Task.checkCancellation()
    guard works else {
      throw CommandError(
        .internalError,
        "the test of \"\(feature.name)\" fails with \(toolchain.compiler.path), so \(feature.loss); "
          + "use \(Self.testedVersions[0]), with which distcheck is tested")
    }
    memo?.write("works")
  }

  package func remember(_ omitted: Set<CompilerStage>) {
    Self.known.withLock { $0 = omitted }
    memo?.write(Self.text(omitted))
  }

  /// - Throws: If the model fails even without any of the stages.
  package func failingStages() async throws -> Set<CompilerStage> {
    // Put this toolchain's key into a comment in the source, so that the cache cannot return a program from another
    // toolchain.
    let file = try PrivateFolder.write("// \(memo?.key ?? "")\n\(Self.model)", to: "trial.swift")

    var failing: [CompilerStage] = []
    var lastErrors = ""
    func report(_ options: String...) async throws -> JSON {
      let arguments = ["check", file.path, "--json", "--optimize", "always", "--no-self-check", "--timeout", "1m"]
      var process = ChildProcess(Installation.executable, arguments + options, role: .disposable)
      process.environment = [
        Self.variable: Self.text(failing), "DISTCHECK_CACHE": try SpecificationCache.shared.get().folder.path,
      ]
      guard Interrupts.count == 0, case let result = try await process.run(), Interrupts.count == 0 else {
        throw CommandError(.inconclusive, "interrupted while the compiler was being tested")
      }
      lastErrors = result.errors
      return result.isSuccess ? JSON(parsing: result.output) ?? .null : .null
    }

    if try await !CompilerFeature.disabledPasses.works() {
      try Task.checkCancellation()
      failing = CompilerStage.optimization.withDependants
      guard try await report() != .null else { throw await failure(printing: lastErrors) }
      return Set(failing)
    }

    if toolchain.optimizer != nil {
      let tables = try await report("--table-rows", "10000")["tables"]
      if tables["states"].integer ?? 0 == 0 || tables["givenUp"] != .null || tables["direct"] != .null {
        failing = [.tracing]
      }
    }

    var suspects: [CompilerStage] = toolchain.optimizer == nil ? [.optimization] : [.optimization, .inlining]
    while try await report("--tables", "never") == .null {
      guard let stage = suspects.popLast() else { throw await failure(printing: lastErrors) }
      failing += stage.withDependants
    }

    let reductions = try await report("--reduce", "--analyze-first")["reductions"].array
    if !reductions.contains("dead-fields") { failing.append(.translation) }
    return Set(failing)
  }

  /// Explains why the model fails even without any of the stages. The cause may be a full disk, and not the compiler.
  private func failure(printing errors: String) async -> CommandError {
    let version = await toolchain.version
    if let mismatch = toolchain.mismatch(withVersion: version) { return CommandError(.internalError, mismatch) }

    let lastLine = errors.split(separator: "\n").last?.trimmingPrefix("distcheck: ")
    let cause = lastLine.map { ": \($0)" } ?? ""
    let isTestedVersion = version.map(Self.testedVersions.contains) ?? false
    let advice = isTestedVersion ? "" : "; try \(Self.testedVersions[0]), with which distcheck is tested"
    return CommandError(
      .internalError, "the built-in test model cannot be checked with \(toolchain.compiler.path)\(cause)\(advice)")
  }

  /// The specification that the trial checks. Each node has five states, with one step from each. A known bug in
  /// Swift's optimiser drops the write to `stamp`.
  private static let model: String = """
    import DistCheck
    struct Trial: Specification {
      typealias Node = ID<Nodes, 3>
      struct Done: NetworkMessage { var node: Node }
      struct State: Variables {
        var count = Node.Map<Bounded<0, 3>>(0)
        var stamp = InlineArray<2, UInt8>(repeating: 0)
        var stamps = Node.Map(InlineArray<2, UInt8>(repeating: 0))
        var sent = Network<9, Done>(.growing)
      }
      var limit = 3
      var actions: Actions<State> {
        Action("Count", for: Node.self) { s, n in s.count[n] < limit } then: { s, n in
          s.stamp[1] = 7
          s.stamps[n] = s.stamp
          s.count[n] += 1
        }
        Action("Tell", for: Node.self) { s, n in s.count[n] == limit } then: { s, n in s.sent.send(Done(node: n)) }
      }
      var properties: Properties<State> {
        Always("stamped") { s in Node.all.allSatisfy { s.count[$0] == 0 || s.stamps[$0][1] == 7 } }
        Always("done") { s in s.sent.allSatisfy { s.count[$0.node] == limit } }
      }
      func mayStop(_ s: State) -> Bool { s.sent.count == 3 }
      static var models: Models { Model("trial", Trial()).expects(.holds, distinctStates: 125, generatedStates: 376) }
    }
    """
}
