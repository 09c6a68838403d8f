// swift-tools-version: 6.3
import PackageDescription

/// The folder `Sources/Group/X` is the module `DistCheckX`, and `CX` is `CDistCheckX`.
func modules(_ folders: [String]) -> [Target.Dependency] {
  folders.map {
    .target(name: ["CEngine", "CCommand"].contains($0) ? "CDistCheck\($0.dropFirst())" : "DistCheck\($0)")
  }
}

extension Target {
  static func module(
    _ folder: String, uses: [String] = [], products: [Dependency] = [], exclude: [String] = [],
    resources: [Resource]? = nil
  ) -> Target {
    .target(
      name: "DistCheck\(folder.split(separator: "/")[1])", dependencies: modules(uses) + products,
      path: "Sources/\(folder)", exclude: exclude, resources: resources)
  }
}

let package = Package(
  name: "distcheck",
  // Integer generic parameters and `InlineArray` need the runtime of Swift 6.2.
  platforms: [.macOS(.v26)],
  products: [
    .library(name: "DistCheck", targets: ["DistCheck", "DistCheckSwift"]),
    // The static library that an installed `distcheck` links each specification with.
    .library(name: "DistCheckArchive", type: .static, targets: ["DistCheck", "DistCheckFlat", "DistCheckSwift"]),
    .executable(name: "distcheck", targets: ["distcheck-cli"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.6.0"),
    .package(url: "https://github.com/swhitty/FlyingFox", from: "0.27.1"),
    .package(url: "https://github.com/attaswift/BigInt", from: "6.0.1"),
  ],
  targets: [
    // Documentation/Engine/Engine.md says what each module is for.
    .target(name: "CDistCheckEngine", path: "Sources/Base/CEngine"),
    .module("Base/System", uses: ["CEngine"]),
    .module("Base/Runtime", uses: ["CEngine", "System"]),
    .module("Base/Cluster", uses: ["Runtime", "System"]),
    .module("Base/JSON", uses: ["System"]),
    .module("Base/XML"),
    .module("Base/Graphs"),

    .module("Engine/Temporal", uses: ["Graphs"]),
    .module("Engine/Kernel", uses: ["CEngine", "Runtime", "System", "Temporal"]),
    .module("Engine/Symmetry", uses: ["CEngine", "Kernel", "Runtime"]),
    .module("Engine/Tables", uses: ["CEngine", "Graphs", "Kernel", "Runtime", "Symmetry", "System", "Temporal"]),
    .module("Engine/Saturation", uses: ["CEngine", "Kernel", "Runtime", "Symmetry", "System"]),
    .module("Engine/StateSpace", uses: ["CEngine", "Graphs", "Kernel", "Runtime", "Temporal"]),
    .module("Engine/Scenarios", uses: ["CEngine", "Kernel"]),
    .module("Engine/Simulation", uses: ["CEngine", "Kernel", "Runtime", "System"]),
    .module(
      "Engine/Search",
      uses: [
        "CEngine", "Cluster", "Graphs", "Kernel", "Runtime", "Saturation", "StateSpace", "Symmetry", "System", "Tables",
        "Temporal",
      ]),
    .module("Engine/Markov", uses: ["CEngine", "Kernel", "Runtime", "Search", "Symmetry", "System"]),
    // BigInt needs Foundation, so the solver runs in the command, and no specification links it.
    .module(
      "Engine/Probability", uses: ["CEngine", "Graphs", "Runtime", "System"],
      products: [.product(name: "BigInt", package: "BigInt")]),

    .module("Symbolic/Formulas", uses: ["CEngine", "Kernel", "Runtime", "System"]),
    .module("Symbolic/Prover", uses: ["Formulas", "Kernel", "Simulation"]),
    .module("Symbolic/Reductions", uses: ["CEngine", "Formulas", "Kernel"]),
    // The prover runs in the command, and no specification links it.
    .module("Symbolic/AnySize", uses: ["Formulas", "JSON", "Runtime", "System"]),
    .module("Symbolic/Explanations", uses: ["Formulas", "Kernel", "Runtime"]),

    .module("Traces/Logs", uses: ["JSON", "System"]),
    .module("Traces/Conformance", uses: ["CEngine", "Kernel", "Runtime", "StateSpace", "Symmetry", "System"]),
    .module(
      "Traces/Mappings",
      uses: ["CEngine", "Conformance", "Kernel", "Language", "Logs", "Messages", "Reporting", "Runtime", "System"]),
    .module(
      "Traces/Driving",
      uses: [
        "Conformance", "JSON", "Kernel", "Logs", "Mappings", "Messages", "Reporting", "Runtime", "StateSpace", "System",
      ]),
    .module(
      "Traces/Histories", uses: ["Graphs", "JSON", "Logs", "Runtime", "System", "XML"],
      resources: [.embedInCode("Reporting/Resources/history.css")]),

    .module("Library/Participants", uses: ["Kernel", "Runtime"]),
    .module(
      "Library/Language", uses: ["CEngine", "Kernel", "Participants", "Runtime", "Symmetry", "System", "Temporal"]),
    .module("Library/Reporting", uses: ["JSON", "Kernel", "Runtime", "System"]),
    .module("Library/Messages", uses: ["Cluster", "JSON", "Kernel", "Reporting"]),
    .target(
      name: "DistCheck",
      dependencies: modules([
        "CEngine", "Cluster", "Conformance", "Driving", "Explanations", "Formulas", "JSON", "Kernel", "Language",
        "Logs", "Mappings", "Markov", "Messages", "Prover", "Reductions", "Reporting", "Runtime", "Scenarios", "Search",
        "Simulation", "StateSpace", "System",
      ]), path: "Sources/Library/DistCheck"),
    .target(name: "DistCheckSwift", dependencies: ["DistCheck"], path: "Sources/Library/DistCheckSwift"),
    .module("Library/Flat", uses: ["CEngine", "Kernel", "Language", "System"]),

    .target(name: "CDistCheckCommand", path: "Sources/Command/CCommand"),
    .module(
      "Command/Exports", uses: ["CCommand", "Kernel", "Messages", "Reporting", "Runtime", "XML"],
      exclude: ["HTML/Resources", "Stubs"]),
    .module(
      "Command/Driver",
      uses: ["CCommand", "Cluster", "Kernel", "Messages", "Reporting", "Runtime", "System"],
      exclude: ["Cluster/Resources"]),
    .module(
      "Command/Quantities", uses: ["Driver", "Kernel", "Messages", "Probability", "Reporting", "Runtime", "System"]),
    .module(
      "Command/CommandLine",
      uses: [
        "AnySize", "Cluster", "Driver", "Exports", "Formulas", "Histories", "Kernel", "Logs", "Messages", "Quantities",
        "Reporting", "Runtime", "System",
      ],
      products: [
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
        .product(name: "FlyingFox", package: "FlyingFox"),
      ]),
    // The name differs from the library's, so that their build folders do not collide on a case-insensitive file
    // system. The command does not import the library, but compiles specifications against it.
    .executableTarget(
      name: "distcheck-cli", dependencies: ["DistCheckCommandLine", "DistCheck", "DistCheckFlat", "DistCheckSwift"],
      path: "Sources/Command/distcheck-cli"),

    // The specifications that tests import.
    .target(name: "Specs", dependencies: ["DistCheck"], path: "Tests/ImportedSpecs"),
    // An example store whose events are validated against its specification while it runs.
    .executableTarget(name: "ReplicatedStore", dependencies: ["DistCheck"], path: "Examples/ReplicatedStore"),
    // Shared test code: seeded random numbers, random formulas, and helpers that run the executable.
    .target(name: "TestSupport", dependencies: ["CDistCheckEngine", "DistCheckTemporal"], path: "Tests/TestSupport"),
    .testTarget(name: "CommandLineTests", dependencies: ["DistCheckCommandLine", "TestSupport"], exclude: ["Reports"]),
    .testTarget(name: "DistCheckTests", dependencies: ["DistCheck", "DistCheckKernel", "TestSupport"]),
    .testTarget(name: "DriverTests", dependencies: ["DistCheckDriver", "DistCheckReporting", "TestSupport"]),
    .testTarget(
      name: "EngineTests",
      dependencies: [
        "CDistCheckEngine", "DistCheck", "DistCheckCluster", "DistCheckConformance", "DistCheckKernel",
        "DistCheckLanguage", "DistCheckRuntime", "DistCheckSearch", "DistCheckStateSpace", "DistCheckSymmetry",
        "DistCheckTables", "DistCheckTemporal", "TestSupport",
      ]),
    .testTarget(
      name: "ExportsTests",
      dependencies: ["DistCheckKernel", "DistCheckExports", "DistCheckLogs", "DistCheckReporting", "TestSupport"]),
    .testTarget(name: "GraphsTests", dependencies: ["DistCheckGraphs", "TestSupport"]),
    .testTarget(
      name: "HistoriesTests", dependencies: ["DistCheck", "DistCheckHistories", "DistCheckLogs", "TestSupport"],
      exclude: ["Fixtures"]),
    .testTarget(name: "LogsTests", dependencies: ["DistCheck", "DistCheckLogs", "TestSupport"], exclude: ["Corpus"]),
    .testTarget(name: "MessagesTests", dependencies: ["DistCheckMessages", "DistCheckReporting", "TestSupport"]),
    .testTarget(name: "ProbabilityTests", dependencies: ["DistCheckProbability", "TestSupport"]),
    .testTarget(name: "SaturationTests", dependencies: ["DistCheck", "DistCheckSearch", "TestSupport"]),
    // These run the executable. So do the many more tests in the package Tests/Integration.
    .testTarget(name: "SmokeTests", dependencies: ["TestSupport"], exclude: ["Specifications"]),
    .testTarget(
      name: "SpecsTests",
      dependencies: [
        "DistCheck", "DistCheckConformance", "DistCheckKernel", "DistCheckSymmetry", "Specs", "TestSupport",
      ]),
    .testTarget(
      name: "SymbolicTests",
      dependencies: ["DistCheckAnySize", "DistCheckProver", "DistCheckReductions", "TestSupport"]),
    .testTarget(name: "SystemTests", dependencies: ["DistCheckSystem", "TestSupport"]),
    .testTarget(name: "TemporalTests", dependencies: ["DistCheckTemporal", "TestSupport"]),
    .testTarget(name: "ValuesTests", dependencies: ["DistCheck", "TestSupport"]),
    .testTarget(name: "FlatTests", dependencies: ["DistCheckFlat", "DistCheckKernel", "TestSupport"]),
  ],
  swiftLanguageModes: [.v6]
)

// A later compiler may reject a private flag, and so break every package that depends on this one.
#if compiler(>=6.4)
  let usesPrivateFlags: Bool = false
#else
  let usesPrivateFlags: Bool = true
#endif

// Swift Build fails on a debug build of a whole module, and a manifest cannot ask which build system is used.
#if compiler(>=6.4) || os(macOS)
  let isIncremental: Bool = true
#else
  let isIncremental: Bool = Context.environment["DISTCHECK_INCREMENTAL"] != nil
#endif

extension Target {
  var shortName: String { String(name.trimmingPrefix("DistCheck")) }
  var isC: Bool { name.hasPrefix("CDistCheck") }

  /// The targets of this package on which the target depends.
  var neededNames: [String] {
    dependencies.compactMap {
      switch $0 {
      case .targetItem(let name, _), .byNameItem(let name, _): name
      default: nil
      }
    }
  }
}

// The package manager rebuilds a target only if one of its direct dependencies has changed. The layout of a struct also
// depends on the indirect ones, so they are added. Otherwise, stale code would crash after a new field.
for target in package.targets {
  var unvisited: [String] = target.neededNames
  while let name = unvisited.popLast() {
    let indirect = package.targets.first { $0.name == name }!.neededNames.filter { !target.neededNames.contains($0) }
    target.dependencies += indirect.map { .target(name: $0) }
    unvisited += indirect
  }
}

/// The modules with the inner loops of a search. They are optimised in the build of `swift run`, too.
let hotModules: Set<String> = ["Saturation", "Symmetry", "Tables"]

/// The modules that parse options, write reports or wait for another process. Optimising them would only lengthen
/// `./install`.
let coldModules: Set<String> = [
  "AnySize", "CommandLine", "Driving", "Explanations", "Exports", "Messages", "Prover", "Reporting", "Scenarios",
]

// A flag that only saves time has to save at least 5%. The shares below are of the processor time for compiling one
// module in a debug build.

/// Compiling a module as a whole, instead of in batches, saves 25%.
let wholeModuleFlags: [String] = [
  "-wmo", "-num-threads", "2", "-disable-batch-mode", "-no-emit-module-separately-wmo",
]

/// Emitting a module's code once, instead of file by file with a hash for reuse and an index of its imports, saves 9%.
let singleEmissionFlags: [String] = [
  "-Xfrontend", "-enable-single-module-llvm-emission", "-Xfrontend", "-disable-incremental-llvm-codegen",
  "-index-ignore-system-modules", "-index-ignore-clang-modules",
]

/// The compiler's checks of its own work take 8%.
let omittedChecks: [String] = [
  "-disable-llvm-verify", "-sil-verify-none", "-disable-experimental-parser-round-trip", "-disable-llvm-value-names",
]

/// The private flags, which only shorten the build.
func timeSavers(of target: Target, checksAccesses: Bool) -> [SwiftSetting] {
  // LLVM repeats the work of the first pass (7%). The second looks for data races (6%), which CI still does.
  let passes: [String] = ["mandatory-redundant-load-elimination"] + (checksAccesses ? [] : ["send-non-sendable"])
  let flags: [String] =
    omittedChecks.flatMap { ["-Xfrontend", $0] } + passes.flatMap { ["-Xllvm", "-sil-disable-pass=\($0)"] }
  let isWhole: Bool = !isIncremental && target.type != .executable
  // Debug information takes 11%.
  var debug: [String] = ["-Xfrontend", "-gnone"] + (isWhole ? wholeModuleFlags : [])
  // These two modules finish last, when a second thread has a core to itself.
  if isWhole && !["CommandLine", "EngineTests"].contains(target.shortName) { debug += singleEmissionFlags }

  var settings: [SwiftSetting] = [.unsafeFlags(flags), .unsafeFlags(debug, .when(configuration: .debug))]
  // The package manager asks for an incremental build, and the compiler remarks on each whole module that it cannot do
  // one. The only exception is a target that mentions Embedded Swift, even for a platform that does not exist. Tests
  // cannot use this, because they would be linked without Swift's runtime.
  if isWhole && target.type == .regular {
    settings.append(.enableExperimentalFeature("Embedded", .when(platforms: [.custom("none")])))
  }
  return settings
}

/// - Parameter checksAccesses: Whether to look for data races and overlapping accesses, as CI does.
func swiftSettings(of target: Target, checksAccesses: Bool) -> [SwiftSetting] {
  let name = target.shortName
  var flags: [String] = []
  // The search of `swift run` would otherwise check nearly every access to a worker's fields.
  let debug: [String] = checksAccesses ? [] : ["-enforce-exclusivity=unchecked"]

  if hotModules.contains(name) { flags.append("-O") }
  // An evaluation error jumps out of these modules. With exclusivity checks, that would leave an access open.
  if name == "Saturation" || name == "Tables" { flags.append("-enforce-exclusivity=unchecked") }
  if coldModules.contains(name) || target.name == "DistCheck" { flags.append("-Onone") }

  return [.unsafeFlags(flags), .unsafeFlags(debug, .when(configuration: .debug))]
    + (usesPrivateFlags ? timeSavers(of: target, checksAccesses: checksAccesses) : [])
}

// Flags that only contributors need are in .ci/settings.swift.
for target in package.targets {
  if target.isC {
    target.cSettings = [.unsafeFlags(["-O2"])]
  } else {
    target.swiftSettings = swiftSettings(of: target, checksAccesses: false)
  }
}
