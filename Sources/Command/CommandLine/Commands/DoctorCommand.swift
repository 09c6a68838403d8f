import ArgumentParser
import DistCheckCluster
import DistCheckDriver
import DistCheckFormulas
import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation

struct DoctorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor",
    abstract: "Show which of the tools that distcheck uses are installed, and what each one is for.")

  private enum Finding {
    case found(String)
    /// The dependency is missing, but distcheck works without it.
    case absent(String)
    /// The dependency is missing or unusable, and distcheck cannot work without it.
    case broken(String)
  }

  func run() async throws {
    let findings: KeyValuePairs<String, Finding> = [
      "distcheck": executable, "compiler": await compiler(), "cache": cache,
      "memory": .found("\(formatted(bytes: Bounds().memory)) for states; change this with --memory"),
      "processors": .found("\(Machine.processors): the default number of search threads"),
      "optimizer": optimizer, "stages": try await stages(), "features": try await features(),
      "symbolizer": symbolizer, "Z3": solver,
      "Graphviz": await graphviz(), "MPI": await mpi(),
    ]
    let width = findings.map { $0.key.count }.max() ?? 0
    let style = Terminal.outputStyle
    for (part, finding) in findings {
      let name = part.padding(toLength: width, withPad: " ", startingAt: 0)
      switch finding {
      case .found(let text): Terminal.print("\(style.green("✓")) \(name)  \(text)")
      case .absent(let text): Terminal.print("\(style.yellow("–")) \(name)  \(text)")
      case .broken(let text): Terminal.print("\(style.red("✗")) \(name)  \(text)")
      }
    }
    for case (_, .broken) in findings { throw ExitCode(.internalError) }
  }

  private var executable: Finding {
    let path = Bundle.main.executableURL?.resolvingSymlinksInPath().path ?? CommandLine.arguments[0]
    do {
      _ = try Toolchain.shared.get()
      let advice = Product.isOptimized ? "" : ": a debug build; run ./install for one that is several times faster"
      return .found("\(Product.description), \(path)\(advice)")
    } catch { return .broken(error.message) }
  }

  private func compiler() async -> Finding {
    guard let compiler = Toolchain.find("swiftc") else {
      return .broken("swiftc is not on PATH: it is needed to compile specifications")
    }
    guard let toolchain = try? Toolchain.shared.get() else { return .found(compiler.path) }
    if let mismatch = await toolchain.mismatch { return .broken(mismatch) }
    let version = await toolchain.version ?? "of unknown version"
    return .found("\(version), \(toolchain.compiler.path): compiles specifications")
  }

  private var cache: Finding {
    do {
      let path = try CacheFolder.path()
      try CacheFolder.prepare(path)
      let count = CacheFolder.entryCount(path)
      return .found("\(path), \(counted(count, "entry", "entries")): stores compiled specifications")
    } catch let error as CacheFolder.Unusable {
      return .absent("\(error.reason); each run compiles its specifications again")
    } catch {
      // Every other command refuses such a folder.
      return .broken(CommandError(error).message)
    }
  }

  private var optimizer: Finding {
    guard let toolchain = try? Toolchain.shared.get(), let tool = toolchain.optimizer else {
      let reason = Platform.hasMatchingLLVM ? "clang is not in the same folder as swiftc" : "used on Linux only"
      return .absent("\(reason): searches have no transition cache, and can take several times as long")
    }
    return .found("\(tool.path): optimises specifications, and instruments them for the transition cache")
  }

  private func stages() async throws -> Finding {
    guard let toolchain = try? Toolchain.shared.get(), await toolchain.mismatch == nil else {
      return .absent("not tried")
    }
    let trial = CompilerTrial(toolchain)
    let failing: Set<CompilerStage>
    do { failing = try await trial.failingStages() } catch let error as CommandError where Interrupts.count == 0 {
      return .broken(error.message)
    }
    let isTested = await trial.isTested
    if !isTested { trial.remember(failing) }
    let compiler = isTested ? "this compiler has been tested" : "this compiler has not been tested"
    let losses = CompilerStage.allCases.filter(failing.contains).map { "\($0) fails, so \($0.loss)" }
    return failing.isEmpty
      ? .found("a test model passes every compilation stage; \(compiler)")
      : .absent((losses + [compiler]).joined(separator: "; "))
  }

  private func features() async throws -> Finding {
    guard let toolchain = try? Toolchain.shared.get(), await toolchain.mismatch == nil else {
      return .absent("not tried")
    }

    let essential: [CompilerFeature] = [.warnings]
    let all = essential + [.syntaxTree, .buildPlan, .disabledPasses, .rawSIL]
    var failing: [CompilerFeature] = []
    do {
      for feature in all where try await !feature.works() { failing.append(feature) }
    } catch let error as CommandError where Interrupts.count == 0 { return .broken(error.message) }
    if failing.isEmpty {
      return .found("these tests of the toolchain pass: \(all.map(\.name).joined(separator: ", "))")
    }

    let losses = failing.map { "the test of \"\($0.name)\" fails, so \($0.loss)" }.joined(separator: "; ")
    return failing.contains { essential.map(\.name).contains($0.name) } ? .broken(losses) : .absent(losses)
  }

  private var symbolizer: Finding {
    guard let tool = (try? Toolchain.shared.get())?.companion("llvm-symbolizer") else {
      return .absent(
        "llvm-symbolizer is not in the same folder as swiftc: evaluation errors will not have an exact line number")
    }
    return .found("\(tool.path): finds the line where a specification fails")
  }

  private func graphviz() async -> Finding {
    let result = try? await ChildProcess("dot", ["-V"]).run()
    guard let result, result.isSuccess else {
      return .absent("not found: distcheck graph -o FILE.svg needs it; \(Platform.installGraphviz)")
    }
    let version = result.errors.firstMatch(of: /\d+(\.\d+)+/).map { "\($0.0)" } ?? "of unknown version"
    return .found("\(version): for distcheck graph -o FILE.svg")
  }

  private func mpi() async -> Finding {
    do {
      let choice = try await MPIChoice.find()
      let way = choice.compiler.map { "through a shim built by \($0)" } ?? "\(choice.library), the standard ABI"
      return .found("\(try MPILibrary(path: choice.library).version), \(way): for --distributed")
    } catch {
      let reason = (error as? CommandError)?.message ?? (error as? ClusterError)?.message ?? "\(error)"
      return .absent("\(reason); --distributed needs it")
    }
  }

  private var solver: Finding {
    guard let version = SolverLibrary.version else {
      return .absent(
        SolverLibrary.problem
          ?? "not found: distcheck prove needs it, and --reduce skips more states with it; \(Platform.installZ3)")
    }
    return .found("\(version): for distcheck prove and --reduce")
  }
}
