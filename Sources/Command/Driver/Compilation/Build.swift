import DistCheckReporting
import DistCheckSystem
import Foundation

/// When a specification is compiled with optimisation, which takes five to ten times as long.
package enum Optimization: String, CaseIterable, Sendable {
  /// Unless the unoptimised build finishes the models first. Only `distcheck check` and
  /// `distcheck verify` try that.
  case auto
  case always
  case never

  /// The default, for a command line without the option.
  package static func fromEnvironment() throws(CommandError) -> Optimization {
    guard let text = ProcessInfo.processInfo.environment["DISTCHECK_OPTIMIZE"], !text.isEmpty else { return .auto }
    guard let optimization = Optimization(rawValue: text) else {
      throw CommandError(.usage, "DISTCHECK_OPTIMIZE=\(text): must be auto, always or never")
    }
    return optimization
  }
}

/// One way of compiling a specification.
package struct Build: Hashable, Sendable {
  package enum Kind: Sendable {
    case optimized
    case unoptimized
    /// No program, but the LLVM IR of the optimised one, before LLVM optimises it.
    case ir
    /// Optimised by Swift alone, which takes less time, for the large source that `distcheck mutate` writes.
    case mutated
    /// No program, but a shared library with the type of `distcheck history --object`.
    case object
  }

  /// Other values for the integer generic parameters of one specification or mapping.
  package struct Sizes: Hashable, Sendable {
    var type: String
    var values: [Int]

    package init(of type: String, _ values: [Int]) {
      self.type = type
      self.values = values
    }
  }

  var kind: Kind
  var sizes: Sizes?

  package init(_ kind: Kind, sizes: Sizes? = nil) {
    self.kind = kind
    self.sizes = sizes
  }

  /// Line tables, so that an evaluation error has a line; `-wmo`, so that guards and effects are inlined into their loops.
  ///
  /// The rest avoids bugs of Swift 6.3, and costs nothing that could be measured. Where a map is handed to a function
  /// the optimiser takes it apart, and code generation dies of the bare array; so it is to leave arguments whole. An element
  /// of an `InlineArray` is written, and two passes take loads and stores of the whole array to be independent of that.
  func flags(mayOptimize: Bool) -> [String] {
    let level = mayOptimize && kind != .unoptimized ? ["-O", "-Xllvm", "-sil-fso-disable-arg-explosion"] : ["-Onone"]
    return level + ["-wmo", "-gline-tables-only", "-swift-version", "6", "-parse-as-library"]
      + ["redundant-load-elimination", "dead-store-elimination"].flatMap { ["-Xllvm", "-sil-disable-pass=\($0)"] }
      + Platform.nativeProcessorFlags
  }
}
