import DistCheckReporting
import DistCheckSystem
import Foundation

/// Controls when a specification is compiled with optimisation, which makes compiling five to ten times slower.
package enum Optimization: String, CaseIterable, Sendable {
  /// Optimises unless the unoptimised build finishes the models first. Only `distcheck check` and `distcheck verify`
  /// try the unoptimised build.
  case auto
  case always
  case never

  /// The setting from `DISTCHECK_OPTIMIZE`, which applies when the command line has no `--optimize` option.
  package static func fromEnvironment() throws(CommandError) -> Optimization {
    guard let text = ProcessInfo.processInfo.environment["DISTCHECK_OPTIMIZE"], !text.isEmpty else { return .auto }
    guard let optimization = Optimization(rawValue: text) else {
      throw CommandError(.usage, "DISTCHECK_OPTIMIZE=\(text): must be auto, always or never")
    }
    return optimization
  }
}

package struct Build: Hashable, Sendable {
  package enum Kind: Sendable {
    case optimized
    /// Takes the place of `optimized` in a search or a simulation, and runs the file as rewritten for flat collections.
    case flat
    /// The part of a flat build with the user's own text, unoptimised. No program is produced.
    case reference
    case unoptimized
    /// The LLVM IR of the optimised program, before LLVM optimises it. No program is produced.
    case ir
    /// A build of the large source that `distcheck mutate` writes. To save time, only Swift's own optimiser runs.
    case mutated
    /// A shared library with the type for `distcheck history --object`. No program is produced.
    case object
  }

  /// Overrides the integer generic parameters of one specification or mapping.
  package struct Sizes: Hashable, Sendable {
    var type: String
    var values: [Int]

    package init(of type: String, _ values: [Int]) {
      self.type = type
      self.values = values
    }
  }

  /// The types of model for which an optimised build specialises the code. Other models run slow, generic code.
  package enum Scope: Hashable, Sendable {
    case all
    case only(String)
    case allBut(String)
  }

  var kind: Kind
  package let scope: Scope
  var sizes: Sizes?
  /// The capacity of an `UnboundedNetwork`, if it is not the library's.
  var networkCapacity: Int?

  package init(_ kind: Kind, scope: Scope = .all, sizes: Sizes? = nil, networkCapacity: Int? = nil) {
    self.kind = kind
    // A build with other sizes searches only the model that has them.
    self.scope = kind == .unoptimized || sizes != nil ? .all : scope
    self.sizes = sizes
    self.networkCapacity = networkCapacity
  }

  var ir: Build { Build(.ir, scope: scope, sizes: sizes, networkCapacity: networkCapacity) }

  /// The compiler flags. Line tables give evaluation errors a line number, and `-wmo` lets guards and effects be
  /// inlined into their loops.
  ///
  /// The other flags avoid two bugs in Swift 6.3, at no measurable cost. First, the optimiser splits up a map that is
  /// passed to a function, and code generation crashes on the bare array, so arguments are kept whole. Second, two
  /// passes wrongly assume that loads and stores of a whole `InlineArray` are independent of a write to one of its
  /// elements.
  func flags(forCollections: Bool, mayOptimize: Bool) -> [String] {
    let level = mayOptimize && kind != .unoptimized && kind != .reference ? Self.optimizerFlags : ["-Onone"]
    return level + timeSavers(forCollections: forCollections)
      + ["-wmo", "-gline-tables-only", "-swift-version", "6", "-parse-as-library"] + Self.disabledPasses
      + Platform.nativeProcessorFlags
  }

  /// Whether to pass the private flags that only save time. A later compiler may reject them. Only the compiler that
  /// has built distcheck can compile specifications, so its version is known here.
  static var savesTime: Bool {
    #if compiler(>=6.4)
      false
    #else
      true
    #endif
  }

  /// Flags that only shorten the compilation.
  private func timeSavers(forCollections: Bool) -> [String] {
    guard Self.savesTime else { return [] }
    let checksOfCompiler: [String] = ["-Xfrontend", "-sil-verify-none", "-Xfrontend", "-disable-llvm-verify"]
    guard kind != .unoptimized, kind != .reference else { return checksOfCompiler }

    // The unoptimised build looks for data races, and LLVM optimises the loops again.
    var passes: [String] = ["send-non-sendable", "loop-invariant-code-motion", "bcopts"]
    if kind == .flat || !forCollections {
      // These passes save reference counting, which only Swift's collections need.
      passes += [
        "release-hoisting", "late-release-hoisting", "retain-sinking", "arc-sequence-opts", "destroy-hoisting",
        "compute-escape-effects",
      ]
    }
    return checksOfCompiler + Self.flags(disabling: passes)
  }

  static let optimizerFlags: [String] = ["-O", "-Xllvm", "-sil-fso-disable-arg-explosion"]
  package static let faultyPasses: [String] = ["redundant-load-elimination", "dead-store-elimination"]
  static let disabledPasses: [String] = flags(disabling: faultyPasses)

  static func flags(disabling passes: [String]) -> [String] {
    passes.flatMap { ["-Xllvm", "-sil-disable-pass=\($0)"] }
  }
}
