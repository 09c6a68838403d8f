import Foundation
import Testing

/// A tool, file or privilege that a test needs: `@Test(.needs(.z3))`. Without it the test is shown as skipped.
package struct Requirement: Sendable {
  fileprivate let name: String
  /// Whether the test fails instead of being skipped if the requirement is not met and `DISTCHECK_CI` is set.
  fileprivate var isMandatoryInCI = false
  package let isMet: @Sendable () async -> Bool

  package static let z3 = Requirement(name: "the library of Z3", isMandatoryInCI: true) {
    ["libz3.so.4", "libz3.so", "libz3.dylib", "/opt/homebrew/lib/libz3.dylib"].contains { name in
      guard let library = dlopen(name, RTLD_NOW) else { return false }
      dlclose(library)
      return true
    }
  }
  package static let cvc5 = python(module: "cvc5")
  package static let java = tool("java", isMandatoryInCI: true)
  package static let python = tool("python3", isMandatoryInCI: true)
  package static let pgrep = tool("pgrep", isMandatoryInCI: true)
  package static let ps = tool("ps", isMandatoryInCI: true)
  package static let browser = Requirement(name: "Chromium", isMandatoryInCI: true) { Browser.path != nil }

  package static func python(module: String, isMandatoryInCI: Bool = true) -> Requirement {
    Requirement(name: "the Python module \(module)", isMandatoryInCI: isMandatoryInCI) { await Python.has(module) }
  }

  /// A program on `PATH`.
  package static func tool(_ name: String, isMandatoryInCI: Bool = false) -> Requirement {
    Requirement(name: "the program \(name)", isMandatoryInCI: isMandatoryInCI) {
      (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").contains {
        FileManager.default.isExecutableFile(atPath: "\($0)/\(name)")
      }
    }
  }

  package static func file(_ path: String) -> Requirement {
    Requirement(name: path) { FileManager.default.fileExists(atPath: path) }
  }

  /// A file or folder in `Checkout.data`. If it is missing, the skip message says where to get it.
  package static func published(_ path: String) -> Requirement {
    let repositories = path.split(separator: "/").flatMap { origins[String($0), default: []] }
    precondition(!repositories.isEmpty, "add the origin of \(path) to Requirement.origins")
    let addresses = repositories.map { "github.com/\($0)" }.joined(separator: ", ")
    return Requirement(name: "$DISTCHECK_TEST_DATA/\(path) (data from \(addresses); see Tests/README.md)") {
      Checkout.dataFolder.map { FileManager.default.fileExists(atPath: $0.appending(path: path).path) } ?? false
    }
  }

  /// The repositories on GitHub that publish the files of `Checkout.data`, by the name of the data's folder.
  private static let origins: [String: [String]] = [
    "two-phase-commit": ["lbinria/TwoPhase"],
    "key-value-store": ["lbinria/KeyValueStore"],
    "etcd-raft": ["etcd-io/raft"],
    "histories": ["anishathalye/porcupine", "jepsen-io/knossos", "jepsen-io/elle", "lassemoldrup/AWDIT"],
  ]

  /// The transition cache, line numbers for evaluation errors and the allocation notes need a Linux
  /// toolchain's LLVM tools. Clocks and random numbers can be watched only on Linux.
  package static let linux = Requirement(name: "Linux") { isLinux }

  package static var isLinux: Bool {
    #if os(Linux)
      !Switches.imitatesMacOS
    #else
      false
    #endif
  }

  package static let root = Requirement(name: "to be root") { geteuid() == 0 }
  package static let notRoot = Requirement(name: "not to be root") { geteuid() != 0 }

  /// The util-linux version of `script`. The BSD version takes different options.
  package static let terminal = Requirement(name: "the program script of util-linux") {
    (try? await Outcome.of(URL(filePath: "/bin/sh"), ["-c", "script -qec true /dev/null"], in: Checkout.root))?.code
      == 0
  }

  package static let mounting = Requirement(name: "the privilege to mount a file system") {
    guard let workspace = try? Workspace() else { return false }
    defer { withExtendedLifetime(workspace) {} }
    let line = "mkdir probe && mount -t tmpfs none probe && umount probe"
    return (try? await Outcome.of(URL(filePath: "/bin/sh"), ["-c", line], in: workspace.folder))?.code == 0
  }

  /// Marks tests that cannot be made small enough for a plain `swift test`. CI runs them.
  package static let fullSize = Requirement(name: "DISTCHECK_CI=1") { !Scale.isSmall }

  /// Marks thorough integration tests that take too long for CI.
  package static let deep = Requirement(name: "DISTCHECK_TEST_DEEP=1, or DISTCHECK_TEST_SCALE=2 or more") {
    Switches.isOn("DISTCHECK_TEST_DEEP") || Scale.factor > 1
  }

  /// Marks integration tests that take minutes without the optimiser.
  package static let nightly = Requirement(name: "DISTCHECK_TEST_SCALE=\(Scale.nightly) (nightly)") { Scale.isNightly }

  static let isCI = Switches.isOn("DISTCHECK_CI")
}

extension Trait where Self == ConditionTrait {
  /// Skips a test or suite unless all requirements are met. If `DISTCHECK_CI` is set and a mandatory tool is missing,
  /// the test fails instead.
  package static func needs(
    _ requirements: Requirement..., sourceLocation: Testing.SourceLocation = #_sourceLocation
  ) -> Self {
    let reason = "needs " + requirements.map(\.name).joined(separator: " and ") + "; see CONTRIBUTING.md"
    return .enabled(Comment(rawValue: reason), sourceLocation: sourceLocation) {
      let isCI = Requirement.isCI
      var areMet = true
      for requirement in requirements where await !requirement.isMet() {
        if isCI && requirement.isMandatoryInCI { throw MissingTool(name: requirement.name) }
        areMet = false
      }
      return areMet
    }
  }
}

private struct MissingTool: Error, CustomStringConvertible {
  let name: String
  var description: String { "\(name) is missing, and DISTCHECK_CI is set" }
}
