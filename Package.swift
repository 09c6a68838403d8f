// swift-tools-version: 6.2
import PackageDescription

/// The folder `Sources/X` is the module `DistCheckX`, and `Sources/CX` is `CDistCheckX`.
func modules(_ folders: [String]) -> [Target.Dependency] {
  folders.map {
    .target(name: ["CEngine", "CCommand"].contains($0) ? "CDistCheck\($0.dropFirst())" : "DistCheck\($0)")
  }
}

extension Target {
  static func module(_ folder: String, uses: [String] = [], products: [Dependency] = [], resources: [Resource]? = nil)
    -> Target
  {
    .target(
      name: "DistCheck\(folder)", dependencies: modules(uses) + products, path: "Sources/\(folder)",
      resources: resources)
  }
}

let package = Package(
  name: "distcheck",
  // Integer generic parameters and `InlineArray` need the runtime of Swift 6.2.
  platforms: [.macOS(.v26)],
  products: [
    .library(name: "DistCheck", targets: ["DistCheck"]),
    // What the command links a specification with, wherever it is installed.
    .library(name: "DistCheckArchive", type: .static, targets: ["DistCheck"]),
    .executable(name: "distcheck", targets: ["distcheck-cli"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-system", from: "1.5.0"),
    .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.0"),
    .package(url: "https://github.com/swhitty/FlyingFox", from: "0.27.1"),
    .package(url: "https://github.com/attaswift/BigInt", from: "6.0.1"),
  ],
  targets: [
    // The library. Documentation/Engine/Engine.md says what each module is for.
    .target(name: "CDistCheckEngine", path: "Sources/CEngine"),
    .module("System", uses: ["CEngine"]),
    .module("Runtime", uses: ["CEngine", "System"]),
    .module("Cluster", uses: ["Runtime", "System"]),
    .module("JSON"),
    .module("Graphs"),
    .module("Temporal", uses: ["Graphs"]),
    .module("Core", uses: ["CEngine", "Runtime", "System", "Temporal"]),
    .module("Symmetry", uses: ["CEngine", "Core", "Runtime"]),
    .module("Tables", uses: ["CEngine", "Core", "Runtime", "Symmetry", "System"]),
    .module("StateSpace", uses: ["CEngine", "Core", "Graphs", "Runtime", "Temporal"]),
    .module("Simulation", uses: ["CEngine", "Core", "Runtime", "System"]),
    .module("Conformance", uses: ["CEngine", "Core", "Runtime", "StateSpace", "Symmetry", "System"]),
    .module(
      "Search",
      uses: [
        "CEngine", "Cluster", "Core", "Graphs", "Runtime", "StateSpace", "Symmetry", "System", "Tables", "Temporal",
      ]),
    .module("Engine", uses: ["Conformance", "Core", "Runtime", "Search", "Simulation", "StateSpace", "Symmetry"]),
    .module("Proofs", uses: ["CEngine", "Core", "Runtime", "System"]),
    .module("Symbolic", uses: ["Core", "Proofs", "Search"]),
    .module("Language", uses: ["CEngine", "Core", "Runtime", "Symmetry", "Temporal"]),
    .module("Logs", uses: ["JSON", "System"]),
    .module("Reporting", uses: ["Core", "JSON", "Runtime"]),
    .module("Messages", uses: ["Cluster", "Core", "JSON", "Reporting"]),
    // Engine is not imported here, but specifications may import it.
    .target(
      name: "DistCheck",
      dependencies: modules([
        "CEngine", "Cluster", "Conformance", "Core", "Engine", "Language", "Logs", "Messages", "Reporting", "Runtime",
        "Search",
        "Simulation", "StateSpace", "Symbolic", "System",
      ])),

    // The command.
    .target(name: "CDistCheckCommand", path: "Sources/CCommand"),
    .module("XML"),
    // BigInt needs Foundation, so the solver runs in the command, and no specification links it.
    .module("Probability", uses: ["Graphs"], products: [.product(name: "BigInt", package: "BigInt")]),
    .module(
      "Exports", uses: ["Core", "Reporting", "Runtime", "XML"],
      resources: [
        "report.html", "report.css", "report.js", "tables.js", "viewer.js", "explorer.html", "explorer.css",
        "explorer.js", "timeline.html", "timeline.css",
      ].map { .embedInCode("HTML/Resources/\($0)") }),
    .module(
      "Histories", uses: ["Graphs", "JSON", "Logs", "Runtime", "System", "XML"],
      resources: [.embedInCode("Reporting/Resources/history.css")]),
    .module(
      "Driver", uses: ["CCommand", "Cluster", "Core", "Messages", "Probability", "Reporting", "Runtime", "System"],
      products: [
        .product(name: "SystemPackage", package: "swift-system"),
        .product(name: "Subprocess", package: "swift-subprocess"),
      ], resources: [.embedInCode("Cluster/Resources/shim.c")]),
    // Named apart from the library, so that a file system that ignores case keeps their build folders apart.
    .executableTarget(
      name: "distcheck-cli",
      dependencies: modules([
        "Cluster", "Core", "Driver", "Exports", "Histories", "Logs", "Messages", "Reporting", "Runtime", "Proofs",
        "System",
      ]) + [
        // Not imported, but specifications are compiled against it.
        "DistCheck",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
        .product(name: "FlyingFox", package: "FlyingFox"),
      ]),

    // The specifications as a module, so that editors complete them and tests import them.
    .target(name: "Specs", dependencies: ["DistCheck"], path: "Specs", exclude: ["README.md"]),
    // A store that its specification watches while it runs.
    .executableTarget(name: "ReplicatedStore", dependencies: ["DistCheck"], path: "Examples/ReplicatedStore"),
    // Seeded random numbers and formulas, and how the executable is run: what tests have in common.
    .target(name: "TestSupport", dependencies: ["DistCheckTemporal"], path: "Tests/TestSupport"),
    .testTarget(
      name: "CommandTests", dependencies: ["distcheck-cli", "DistCheckDriver", "DistCheckReporting", "TestSupport"],
      exclude: ["Shapes", "Translations"]),
    .testTarget(
      name: "DistCheckTests", dependencies: ["DistCheck", "DistCheckCore", "DistCheckEngine", "TestSupport"]),
    .testTarget(name: "DocumentationTests", dependencies: ["distcheck-cli", "DistCheck", "Specs", "TestSupport"]),
    .testTarget(
      name: "EngineTests",
      dependencies: [
        "CDistCheckEngine", "DistCheck", "DistCheckCluster", "DistCheckConformance", "DistCheckCore", "DistCheckEngine",
        "DistCheckLanguage", "DistCheckRuntime", "DistCheckSearch", "DistCheckStateSpace", "DistCheckSymmetry",
        "DistCheckTemporal", "TestSupport",
      ]),
    .testTarget(
      name: "ExportsTests",
      dependencies: ["DistCheckCore", "DistCheckExports", "DistCheckLogs", "DistCheckReporting", "TestSupport"]),
    .testTarget(name: "GraphsTests", dependencies: ["DistCheckGraphs", "TestSupport"]),
    .testTarget(
      name: "HistoriesTests", dependencies: ["DistCheck", "DistCheckHistories", "DistCheckLogs", "TestSupport"],
      exclude: ["Fixtures"]),
    .testTarget(name: "LogsTests", dependencies: ["DistCheckLogs", "TestSupport"], exclude: ["Corpus"]),
    .testTarget(name: "MessagesTests", dependencies: ["DistCheckMessages", "DistCheckReporting", "TestSupport"]),
    .testTarget(name: "ProbabilityTests", dependencies: ["DistCheckProbability", "TestSupport"]),
    .testTarget(
      name: "PromiseTests", dependencies: ["distcheck-cli", "TestSupport"], exclude: ["Distributed", "Released"]),
    // Imports nothing of the library: it has its own idea of what a specification means.
    .testTarget(name: "RandomSpecificationTests", dependencies: ["distcheck-cli", "TestSupport"]),
    .testTarget(
      name: "SpecsTests",
      dependencies: ["DistCheck", "DistCheckConformance", "DistCheckCore", "DistCheckSymmetry", "Specs", "TestSupport"]),
    .testTarget(name: "SymbolicTests", dependencies: ["DistCheckCore", "DistCheckProofs", "TestSupport"]),
    .testTarget(name: "SystemTests", dependencies: ["DistCheckSystem", "TestSupport"]),
    .testTarget(name: "TemporalTests", dependencies: ["DistCheckTemporal", "TestSupport"]),
  ],
  swiftLanguageModes: [.v6]
)

// The inner loops of a search are optimised in the build of `swift run`, too. An evaluation error leaves the code of the tables
// by a jump, which must not strand a record of an exclusive access.
for target in package.targets {
  if target.name == "CDistCheckEngine" { target.cSettings = [.unsafeFlags(["-O2"])] }
  if target.name == "DistCheckSymmetry" { target.swiftSettings = [.unsafeFlags(["-O"])] }
  if target.name == "DistCheckTables" {
    target.swiftSettings = [.unsafeFlags(["-O", "-enforce-exclusivity=unchecked"])]
  }
}

// Each batch of files reads its whole module again, so a first debug build is faster without batches. That ends incremental
// builds, and the compiler says so for each module. So outside CI only the large modules are compiled as a whole.
let isCI = Context.environment["CI"] != nil
let largeModules =
  ["", "Core", "Driver", "Histories", "Language", "Proofs", "Reporting", "Search", "Symmetry", "Tables"].map {
    "DistCheck\($0)"
  }
for target in package.targets where !target.name.hasPrefix("CDistCheck") {
  let isWhole = isCI || largeModules.contains(target.name) && Context.environment["DISTCHECK_INCREMENTAL"] == nil
  let batches =
    isWhole
    ? ["-wmo", "-num-threads", "2", "-disable-batch-mode", "-no-emit-module-separately-wmo"]
    : ["-driver-batch-size-limit", "200"]
  let flags = SwiftSetting.unsafeFlags(batches + ["-index-ignore-system-modules"], .when(configuration: .debug))
  target.swiftSettings = (target.swiftSettings ?? []) + [flags]
}

if isCI {
  // Not the tests: what Swift 6.3's own testing macros expand to has warnings.
  for target in package.targets where target.type != .test {
    target.swiftSettings = (target.swiftSettings ?? []) + [.treatAllWarnings(as: .error)]
  }
}

// `swift test` builds all tests, whatever its filter. This leaves one test target, and what that needs.
if let only = Context.environment["DISTCHECK_ONLY_TESTS"] {
  var needed: Set = [only]
  for _ in package.targets {
    for dependency in package.targets.filter({ needed.contains($0.name) }).flatMap(\.dependencies) {
      if case .targetItem(let name, _) = dependency { needed.insert(name) }
      if case .byNameItem(let name, _) = dependency { needed.insert(name) }
    }
  }
  package.targets.removeAll { !needed.contains($0.name) }
  if !needed.contains("distcheck-cli") { (package.products, package.dependencies) = ([], []) }
}
