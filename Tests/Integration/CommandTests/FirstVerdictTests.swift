import Foundation
import TestSupport
import Testing

#if os(Linux)
  /// The builds of a newly saved file race each other. These tests delay clang to choose the winner.
  @Suite(.timed, .needs(.linux, .tool("script"))) struct FirstVerdictTests {
    let workspace: Workspace

    init() throws {
      workspace = try Workspace()
      // The second model has 4⁸ states. Its property sleeps until the file "optimized" exists, so the unoptimised build
      // would take minutes to search them.
      try workspace.write(
        "counters.swift",
        """
        import DistCheck
        import Glibc

        struct Counters: Specification {
          enum Kind {}
          typealias Node = ID<Kind, 8>
          var top: Bounded<0, 3> = 3
          struct State: BitwiseCopyable { var counts = Node.Map<Bounded<0, 3>>(0) }
          var initial: Initial<State> { State() }
          var actions: Actions<State> {
            Action("Set", for: Node.self, Bounded<0, 3>.self) { s, n, v in v <= top } then: { s, n, v in s.counts[n] = v }
          }
          var properties: Properties<State> {
            Always("low") { s in
              if top > 1 && access("optimized", F_OK) != 0 { usleep(2_000) }
              return s.counts.allSatisfy { $0 <= top }
            }
          }
          static var models: Models {
            Model("small", Counters(top: 1))
            Model("medium", Counters())
          }
        }

        """)
    }

    /// Runs the command on a terminal. `swiftc` and `clang` are shell `case` branches, which match the first argument
    /// of each compiler before it runs.
    private func run(swiftc: String = "", clang: String = "", _ options: String = "") async throws -> Outcome {
      let found = try await workspace.shell("dirname \"$(readlink -f \"$(command -v swiftc)\")\"")
      for (tool, cases) in [("swiftc", swiftc), ("ld.lld", ""), ("clang", clang)] {
        try workspace.write(
          "bin/\(tool)", "#!/bin/sh\ncase $1 in \(cases)\nesac\nexec '\(found.output.dropLast())/\(tool)' \"$@\"\n",
          isExecutable: true)
      }
      let outcome = try await workspace.shell(
        "PATH=$PWD/bin:$PATH DISTCHECK_OPTIMIZE=auto DISTCHECK_CACHE=$PWD/cache exec script -qfec '\"$distcheck\" counters.swift \(options)' shown"
      )
      #expect(!workspace.entries().contains { $0.hasPrefix("work-") })
      return outcome
    }

    @Test func optimizedBuildOvertakes() async throws {
      let outcome = try await run(clang: "-O2) touch optimized", "--json | cat")
      #expect(outcome.code == 0 && workspace.names().contains("optimized"))
      #expect(outcome.output.matches(of: /"distinctStates":(\d+)/).map(\.1) == ["256", "65536"])
    }

    /// The optimised build never finishes, and the command does not wait for it.
    @Test(arguments: Scale.first(1, of: ["--model small --json | cat", "--model small"]))
    func smallModelNeedsNoOptimizedBuild(options: String) async throws {
      let outcome = try await run(swiftc: "-O) sleep 1000", options)
      #expect(outcome.code == 0)
      #expect(outcome.output.contains("256"))
    }

    /// Gives the medium model a type of its own, and adds a second model of the first type.
    private func useTwoTypes() throws {
      let source = try workspace.contents(of: "counters.swift")
        .replacing("struct Counters:", with: "struct Counters<let nodes: Int>:").replacing(
          "Kind, 8", with: "Kind, nodes"
        )
        .replacing("Counters(top: 1))", with: "Counters<2>(top: 1)); Model(\"tiny\", Counters<2>(top: 0))")
        .replacing("Counters())", with: "Counters<8>())")
      try workspace.write("counters.swift", source)
    }

    /// The build for the commoner type never finishes, so only the build for the other models can search the last one.
    /// That build waits until the command has stopped the first, which no model needs.
    @Test(.needs(.deep)) func otherTypesGetTheirOwnBuild() async throws {
      try useTwoTypes()
      let hangs = "grep -q specializing $a && echo $$ > first && exec sleep 1000"
      let waits = "while [ -s first ] && kill -0 $(cat first) 2> /dev/null; do sleep 0.1; done"
      let outcome = try await run(
        swiftc: "-O) for a; do case $a in *-main.swift) \(hangs); esac; done; true",
        clang: "-O2) \(waits); touch optimized", "--json | cat")
      #expect(outcome.code == 0 && workspace.names().contains("optimized"))
      #expect(outcome.output.matches(of: /"distinctStates":(\d+)/).map(\.1) == ["4", "1", "65536"])
    }

    @Test(.needs(.deep)) func optimizingDespiteNeverIsExplainedAndTimed() async throws {
      let waitsForClock = "until grep -q '… 2 s' shown; do sleep 0.1; done; kill -INT $PPID; sleep 1000"
      let outcome = try await run(swiftc: "-O) \(waitsForClock)", "--optimize never --coverage")
      #expect(outcome.code == 20)
      #expect(
        outcome.output.contains("optimising despite --optimize never, because --coverage needs the optimised code"))
      #expect(outcome.output.contains("compiling counters.swift with optimisation … 2 s"))
    }

    @Test func interruptedBeforeClangHasReadAnything() async throws {
      let outcome = try await run(clang: "-O1) kill -INT $PPID; sleep 1000", "--optimize always")
      #expect(outcome.code == 20)
      #expect(outcome.output.contains("counters.swift: interrupted during compilation"))
    }

    /// The cached unoptimised build depends on a shared library, and must still work if that library is
    /// damaged or moved.
    @Test(.needs(.deep)) func sharedLibraryIsDamagedOrMoved() async throws {
      let outcome = try await workspace.shell(
        """
        set -e
        export DISTCHECK_OPTIMIZE=always
        DISTCHECK_CACHE=cache "$distcheck" counters.swift --model small
        library=$(grep -lx 'shared library' cache/*/manifest)
        echo damaged > "$(dirname "$library")/program"
        rm cache/*/compared-*
        DISTCHECK_CACHE=cache "$distcheck" counters.swift --model small
        rm cache/*/compared-*
        mv cache 'other, cache'
        DISTCHECK_CACHE='other, cache' "$distcheck" counters.swift --model small
        rm other*/*/compared-*
        """)
      #expect(outcome.code == 0)
      #expect(outcome.errors.isEmpty)
    }
  }
#endif
