// The flags that only contributors need. `.ci/cached` appends this file to the Package.swift of its copy of the checkout.
// CONTRIBUTING.md describes the variables.

/// The modules in which the tests spend most of their time.
let engine: Set<String> = [
  "AnySize", "Driver", "Formulas", "Graphs", "JSON", "Kernel", "Language", "Participants", "Runtime", "Search",
  "System", "Temporal",
]

/// The tests gain mostly from the specialisation of generic code, so the engine is compiled without LLVM's optimiser and
/// without some of Swift's passes. That saves a third of the time of `-O`.
func optimization(of target: Target) -> [String] {
  let common: [String] = ["-DOPTIMIZED", "-Xfrontend", "-disable-llvm-optzns"]
  // Specifications inline this module, so they should get the same code from it as from an installed copy.
  if target.shortName == "Language" { return ["-O"] + common }

  let passes: [String] = [
    "arc-sequence-opts", "bcopts", "compute-escape-effects", "dead-store-elimination", "loop-invariant-code-motion",
    "redundant-load-elimination", "release-hoisting", "retain-sinking",
  ]
  return ["-Osize"] + common + passes.flatMap { ["-Xllvm", "-sil-disable-pass=\($0)"] }
}

let isForDebugger: Bool = Context.environment["DISTCHECK_DEBUG_INFO"] != nil

for target in package.targets where !target.isC {
  var settings = swiftSettings(of: target, checksAccesses: true)
  if isForDebugger {
    settings.append(.unsafeFlags(["-Xfrontend", "-g"]))
  } else if engine.contains(target.shortName) {
    settings.append(.unsafeFlags(optimization(of: target), .when(configuration: .debug)))
  }

  // These modules are optimised, so their assertions would otherwise never run.
  if hotModules.contains(target.shortName) || target.shortName == "Search" {
    settings.append(.unsafeFlags(["-assert-config", "Debug"], .when(configuration: .debug)))
  }

  // The macros of Swift 6.3's testing library expand to code that has warnings.
  if target.type != .test { settings.append(.treatAllWarnings(as: .error)) }
  target.swiftSettings = settings
}

// `swift test` builds all tests, whatever its filter. This leaves one in-process test target, and what that needs.
if let only = Context.environment["DISTCHECK_ONLY_TESTS"] {
  let needed: [String] = [only] + package.targets.filter { $0.name == only }.flatMap(\.neededNames)
  package.targets.removeAll { !needed.contains($0.name) }
  package.products = []
}
