import ArgumentParser
import DistCheckCluster
import DistCheckCore
import DistCheckDriver
import DistCheckReporting
import DistCheckProofs
import DistCheckSystem
import Foundation

/// `distcheck doctor`: what this machine has of what distcheck needs, or can use.
struct DoctorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor", abstract: "Say what distcheck finds on this machine, and what each part is for.")

  /// A line of the report; what is missing has a reason, and what to do.
  private struct Finding {
    var name: String
    var text: String
    var isMissing = false
    /// Whether nothing works without it.
    var isNeeded = true
  }

  func run() async throws {
    let findings = [
      executable, await compiler, cache, memory, processors, optimizer, symbolizer, solver, await graphviz, await mpi,
    ]
    let width = findings.map(\.name.count).max() ?? 0
    let style = Terminal.outputStyle
    for finding in findings {
      let name = finding.name.padding(toLength: width, withPad: " ", startingAt: 0)
      let mark = !finding.isMissing ? style.green("✓") : finding.isNeeded ? style.red("✗") : style.yellow("–")
      Terminal.print("\(mark) \(name)  \(finding.text)")
    }
    if findings.contains(where: { $0.isMissing && $0.isNeeded }) {
      throw ExitCode(.internalFault)
    }
  }

  private var executable: Finding {
    let path = Bundle.main.executableURL?.resolvingSymlinksInPath().path ?? CommandLine.arguments[0]
    do {
      _ = try Toolchain.shared.get()
      let advice = Product.isOptimized ? "" : ": built without optimisation; ./install makes it several times as fast"
      return Finding(name: "distcheck", text: "\(Product.description), \(path)\(advice)")
    } catch { return Finding(name: "distcheck", text: error.message, isMissing: true) }
  }

  private var compiler: Finding {
    get async {
      guard let compiler = Toolchain.find("swiftc") else {
        return Finding(name: "compiler", text: "swiftc is not on PATH: specifications need it", isMissing: true)
      }
      guard let toolchain = try? Toolchain.shared.get() else { return Finding(name: "compiler", text: compiler.path) }
      if let mismatch = await toolchain.mismatch { return Finding(name: "compiler", text: mismatch, isMissing: true) }
      let version = await toolchain.version ?? "of unknown version"
      return Finding(name: "compiler", text: "\(version), \(toolchain.compiler.path): compiles specifications")
    }
  }

  private var cache: Finding {
    do {
      let path = try CacheFolder.path()
      try CacheFolder.prepare(path)
      let count = CacheFolder.entryCount(path)
      return Finding(name: "cache", text: "\(path), \(grouped(count)) entries: keeps compiled specifications")
    } catch {
      let reason = (error as? CacheFolder.Unusable)?.reason ?? (error as? CommandError)?.message ?? "\(error)"
      return Finding(
        name: "cache", text: "\(reason); each run compiles its specifications anew", isMissing: true, isNeeded: false)
    }
  }

  private var memory: Finding {
    Finding(
      name: "memory", text: "\(formatted(bytes: Bounds().memory)) for states, unless --memory says otherwise")
  }

  private var processors: Finding {
    Finding(name: "processors", text: "\(Machine.processors): threads of a search")
  }

  private var optimizer: Finding {
    guard let toolchain = try? Toolchain.shared.get(), let tool = toolchain.optimizer else {
      let reason = Platform.hasMatchingLLVM ? "clang is not beside swiftc" : "used on Linux only"
      return Finding(
        name: "optimizer", text: "\(reason): searches can take twice as long", isMissing: true, isNeeded: false)
    }
    return Finding(name: "optimizer", text: "\(tool.path): makes compiled specifications faster")
  }

  private var symbolizer: Finding {
    guard let tool = (try? Toolchain.shared.get())?.companion("llvm-symbolizer") else {
      return Finding(
        name: "symbolizer", text: "llvm-symbolizer is not beside swiftc: faults of a specification have no line",
        isMissing: true, isNeeded: false)
    }
    return Finding(name: "symbolizer", text: "\(tool.path): finds the line where a specification fails")
  }

  private var graphviz: Finding {
    get async {
      let result = try? await ChildProcess("dot", ["-V"]).run()
      guard let result, result.isSuccess else {
        return Finding(
          name: "Graphviz", text: "not found: distcheck graph -o FILE.svg needs it; \(Platform.installGraphviz)",
          isMissing: true, isNeeded: false)
      }
      let version = result.errors.firstMatch(of: /\d+(\.\d+)+/).map { "\($0.0)" } ?? "of unknown version"
      return Finding(name: "Graphviz", text: "\(version): for distcheck graph -o FILE.svg")
    }
  }

  private var mpi: Finding {
    get async {
      do {
        let choice = try await MPIChoice.find()
        let way = choice.compiler.map { "through a shim that \($0) has built" } ?? "\(choice.library), the standard ABI"
        return Finding(name: "MPI", text: "\(try MPILibrary(path: choice.library).version), \(way): for --distributed")
      } catch {
        let reason = (error as? CommandError)?.message ?? (error as? ClusterError)?.message ?? "\(error)"
        return Finding(name: "MPI", text: "\(reason); --distributed needs it", isMissing: true, isNeeded: false)
      }
    }
  }

  private var solver: Finding {
    guard let version = SolverLibrary.version else {
      return Finding(
        name: "Z3",
        text: SolverLibrary.problem
          ?? "not found: distcheck prove needs it, --reduce leaves out more with it; \(Platform.installZ3)",
        isMissing: true, isNeeded: false)
    }
    return Finding(name: "Z3", text: "\(version): for distcheck prove and --reduce")
  }
}
