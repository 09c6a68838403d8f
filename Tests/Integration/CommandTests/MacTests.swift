import Foundation
import TestSupport
import Testing

/// Runs the command with only the features that it has on macOS.
@Suite(.timed, .needs(.linux, .python)) struct MacTests {
  private static let imitate = Checkout.root.appending(path: "Tests/Scripts/Systems/macos/imitate").path

  private static let globals = """
    import DistCheck

    nonisolated(unsafe) var written = false

    struct Failover: Specification {
      static let replicas: Set<String> = ["east", "north", "west"]
      enum Mistake { case none, order, global, trap }
      var mistake = Mistake.none
      struct State: Variables { var primary = "", flags = [false] }
      var actions: Actions<State> {
        Action("Promote") { s in s.primary.isEmpty } then: { s in
          s.primary = mistake == .order ? Self.replicas.first! : Self.replicas.min()!
          if mistake == .global { written = true }
        }
        Action("Look") { s in s.flags[mistake == .trap ? 1 : 0] = written }
      }
      var properties: Properties<State> { Always("known") { s in s.primary.count < 6 } }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        Model("sorted", Failover()).accepting(.variablesOutsideState)
        Model("order", Failover(mistake: .order)).accepting(.variablesOutsideState)
        Model("global", Failover(mistake: .global))
        Model("trap", Failover(mistake: .trap))
      }
    }

    """

  private static let ambient = """
    import DistCheck

    struct Coin: Specification {
      static let end = ContinuousClock.now + .seconds(1e10)
      var limit = 2
      struct State: Variables { var tosses = 0 }
      var actions: Actions<State> {
        Action("Toss") { s in
          let isLate = ContinuousClock.now > Self.end
          s.tosses = isLate && Bool.random() ? 0 : min(s.tosses + 1, 2)
        }
      }
      var properties: Properties<State> { Always("few") { s in s.tosses <= limit } }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        Model("holds", Coin())
        Model("fails", Coin(limit: 1))
      }
    }

    """

  let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    try workspace.write("globals.swift", Self.globals)
    try workspace.write("ambient.swift", Self.ambient)
  }

  private func imitated(_ arguments: String) async throws -> Outcome {
    try await workspace.shell("'\(Self.imitate)' \"$distcheck\" \(arguments)")
  }

  @Test func variablesAreTestedAndTrapsAreReportedOnce() async throws {
    #expect(try await imitated("globals.swift --model sorted").code == 0)

    for (model, reason) in [("order", "order"), ("global", "the variable written"), ("trap", "Index out of range")] {
      let outcome = try await imitated("globals.swift --model \(model)")
      #expect([20, 75].contains(outcome.code) && outcome.output.contains(reason), "\(outcome)")
      #expect(outcome.code == 75 || model == "global", "\(outcome)")
      #expect(!outcome.errors.contains("Fatal error"), "\(outcome)")
    }
  }

  /// An untested compiler costs three optimised builds.
  @Test(.needs(.deep)) func anOptimisedSearchSaysWhyItTrapsAndWhatItLacks() async throws {
    let outcome = try await imitated("globals.swift --model trap --optimize always --verbose")
    #expect(outcome.code == 75 && outcome.output.contains("Index out of range"), "\(outcome)")
    #expect(outcome.output.contains("no transition cache, because it needs the LLVM tools"), "\(outcome)")
    #expect(outcome.output.contains("as does the extra optimisation pass"), "\(outcome)")
  }

  @Test func hiddenInputsAreFoundWithoutWatchingThem() async throws {
    for command in ["check", "simulate --walks 3 --depth 3", "graph"] {
      let outcome = try await imitated("\(command) ambient.swift --model holds")
      let text = outcome.output + outcome.errors
      #expect(outcome.code == 20 && text.contains("the result can depend on the clock"), "\(outcome)")
    }
    #expect(try await imitated("ambient.swift --model fails").code == 12)
  }

  @Test func aDeeplyNestedHistoryNeedsNoLargeDefaultStack() async throws {
    let value = String(repeating: "[", count: 190) + "1" + String(repeating: "]", count: 190)
    let events = ["invoke", "ok"].map { #"{"process": 0, "type": "\#($0)", "f": "write", "value": \#(value)}"# }
    try workspace.write("deep.json", events.joined(separator: "\n"))

    let expected = try await workspace.shell("\"$distcheck\" history deep.json --type register")
    let outcome = try await imitated("history deep.json --type register")
    #expect([0, 20].contains(expected.code) && outcome.code == expected.code, "\(expected) \(outcome)")
  }

  /// The compiler's wrapper takes the SDK away again, because Linux has none. It also strips the program, so that its variables cannot be listed.
  @Test func everyCompilationGetsTheSDK() async throws {
    try workspace.write(
      "bin/swiftc",
      """
      #!/bin/sh
      echo "$*" >> "$CALLS"
      unset SDKROOT
      for argument; do
        shift
        case $argument in -sdk | /) ;; *) set -- "$@" "$argument" ;; esac
      done
      case "$*" in
        -frontend*) exec "$REAL" "$@" ;;
        *-Xlinker*) exec "$REAL" "$@" -Xlinker --strip-all ;;
        *) exec "$REAL" "$@" ;;
      esac
      """)
    let outcome = try await workspace.shell(
      """
      chmod +x bin/swiftc
      export REAL=$(command -v swiftc) CALLS=$PWD/calls PATH=$PWD/bin:$PATH SDKROOT=/ DISTCHECK_CACHE=$PWD/cache
      "$distcheck" new other > /dev/null && "$distcheck" globals.swift --model order
      """)

    #expect(outcome.code == 20 && outcome.output.contains("global and static variables cannot run"), "\(outcome)")
    let calls = try workspace.contents(of: "calls").split(separator: "\n").filter { $0 != "--version" }
    #expect(!calls.isEmpty && calls.allSatisfy { $0.contains(" -sdk / ") }, "\(calls)")
    #expect(try workspace.contents(of: "compile_flags.txt").contains("\n-sdk\n/\n"))
  }

  @Test func aLaterCompilerGetsNoPrivateFlags() async throws {
    func text(_ path: String) throws -> String {
      try String(contentsOf: Checkout.root.appending(path: path), encoding: .utf8)
    }
    // In CI, the manifest ends with the flags for contributors.
    let manifest = try text("Package.swift").replacing(text(".ci/settings.swift"), with: "")
    try workspace.write("Package.swift", manifest.replacing("compiler(>=6.4)", with: "true"))
    let outcome = try await workspace.shell("swift package dump-package")

    let flags = Set(outcome.output.matches(of: /"(-[^"]*)"/).map(\.1))
    #expect(flags == ["-O", "-O2", "-Onone", "-enforce-exclusivity=unchecked"], "\(outcome.errors)")
  }
}
