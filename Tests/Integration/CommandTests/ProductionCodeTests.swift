import Foundation
import TestSupport
import Testing

#if os(Linux)
  /// Tests imported code that draws random numbers, iterates over sets, or traps in inlinable functions. All cases share
  /// one package and one specification.
  @Suite(.timed, .needs(.linux)) struct ProductionCodeTests {
    private static let cluster: String = """
      public final class Logger: Sendable {}
      public struct Cluster {
        var peers: Set<String> = ["a", "b", "c", "d"]
        var leader = ""
        var delay = 0
        public mutating func elect() { leader = peers.first! }
        public mutating func sample() { leader = Set(["w", "x", "y", "z"]).first! }
        public mutating func retry() { delay = Int.random(in: 0..<1000) }
      }
      """
    private static let slots: String = """
      public struct Slots<Tag> {
        public var free: UInt8 = 0
        public var tags: [Tag] = []
        @inlinable public mutating func take(_ kind: Int) {
          precondition(kind != 0 || free > 0, "no slot is free")
          precondition(kind != 1 || free > 1, "too few slots")
          if kind == 2 { free -= 1 }
          if kind == 3 { tags[0] = tags[1] }
        }
      }
      """
    private static let specification: String = """
      import DistCheck
      @testable import Cluster
      @testable import Slots

      enum Fake { @TaskLocal static var time = 0 }

      struct Members: Specification {
        var use = ""
        struct State: Variables {
          var cluster = Cluster()
          var slots = Slots<String>()
          var own: Set<Int> = [1, 2, 3]
          var picked = 0
        }
        var actions: Actions<State> {
          Action("Step") { s in
            if use.contains("stored") { s.cluster.elect() }
            if use.contains("temporary") { s.cluster.sample() }
            if use.contains("jitter") { s.cluster.retry() }
            if use.contains("field") { s.picked = s.own.first! }
            if use.contains("local") { s.picked = Set([4, 5, 6]).first! }
            if let kind = Int(use) { s.slots.take(kind) }
          }
          Action("Add", for: ["e", "f", "g"]) { s, name in s.cluster.peers.insert(name) }
        }
        var properties: Properties<State> { Sometimes("grown") { s in s.cluster.peers.count > 4 } }
        func mayStop(_ s: State) -> Bool { true }
        static var models: Models {
          for use in ["stored", "temporary", "jitter", "0", "1", "2", "3"] { Model(use, Members(use: use)) }
          for use in ["stored jitter", "temporary jitter", "stored field", "stored local"] {
            Model(use, Members(use: use)).accepting(.fixedRandomNumbers, .fixedOrderInImportedCode)
          }
          Model("everywhere", Members(use: "stored field local")).accepting(.fixedOrderEverywhere)
        }
      }

      struct Plain: Specification {
        struct State: Variables { var delay = 0 }
        var actions: Actions<State> {
          Action("Retry") { s in
            var cluster = Cluster()
            cluster.retry()
            s.delay = cluster.delay
          }
        }
        static var models: Models { Model("bounded", Plain()) }
      }

      struct Logging: Specification {
        struct State { var first = Logger(), second: Logger? }
        var initial: Initial<State> { State() }
        var actions: Actions<State> { Action("Stay") { _ in } }
        static var models: Models { Model("refused", Logging()) }
      }
      """

    private func write() throws -> Workspace {
      let workspace = try Workspace()
      try workspace.write(
        "Package.swift",
        """
        // swift-tools-version: 6.3
        import PackageDescription
        let package = Package(name: "Members", targets: [.target(name: "Cluster"), .target(name: "Slots")])
        """)
      try workspace.write("Sources/Cluster/Cluster.swift", Self.cluster)
      try workspace.write("Sources/Slots/Slots.swift", Self.slots)
      try workspace.write("members.swift", Self.specification)
      return workspace
    }

    @Test func causesAreNamedAndCanBeAccepted() async throws {
      let workspace = try write()
      func report(_ options: String...) async throws -> String {
        let outcome = try await workspace.run(arguments: ["members.swift"] + options)
        return (outcome.output + outcome.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
      }

      for optimization in ["never", "always"] {
        let text = try await report("--optimize", optimization)
        let cluster = "Sources/Cluster/Cluster.swift"
        let order = "its result depends on the iteration order of a Set or a Dictionary"
        for expected in [
          "\(cluster):3: action Step: \(order) in Cluster.peers; sort its elements, or add `.accepting(",
          "\(cluster):7: action Step: \(order) that imported code creates",
          "jitter: fails: action Step: its result changed", "the result can depend on a random number (",
          "Cluster.swift:8); make the number a parameter",
          "stored field: fails: action Step: \(order); iterate over",
          "stored local: fails: action Step: \(order); iterate over",
          "Sources/Slots/Slots.swift:5: action Step: precondition failure: no slot is free replay",
          "Sources/Slots/Slots.swift:6: action Step: precondition failure: too few slots replay",
          "Sources/Slots/Slots.swift:7: action Step: arithmetic overflow",
          "Sources/Slots/Slots.swift:8: action Step: ",
          "2 fields cannot be in a state: first (the class Logger), second (the class Logger)",
        ] {
          #expect(text.contains(expected), "\(optimization): \(expected)")
        }
        #expect(!text.contains("stack trace"))
      }

      let assumptions = "holds, assuming one fixed sequence of random numbers and one iteration order in imported code"
      #expect(try await report("--model=temporary jitter", "--optimize=never").contains(assumptions))
      #expect(
        try await report("--model=everywhere", "--optimize=never").contains(
          "holds, assuming one iteration order of all"))

      for command in [["outcomes"], ["fallacies"], ["outcomes", "--json"], ["fallacies", "--json"], ["graph"]] {
        let outcome = try await workspace.run(arguments: command + ["members.swift", "--model=stored jitter"])
        let expected = command.count > 1 ? #""assumes":["fixedRandomNumbers","# : ", assuming one fixed sequence"
        #expect(outcome.output.contains(expected), "\(command)")
      }

      // The states depend neither on the run, nor on the threads, nor on the build.
      var counts: Set<Substring> = []
      for (threads, optimization) in [("1", "never"), ("4", "never"), ("4", "always")] {
        let json = try await report("--model=stored jitter", "--json", "--threads", threads, "--optimize", optimization)
        #expect(json.contains(#""verdict":"holds""#))
        #expect(json.contains(#""assumes":["fixedRandomNumbers","fixedOrderInImportedCode"]"#))
        counts.insert(try #require(json.firstMatch(of: /"distinctStates":\d+/)).output)
      }
      #expect(counts.count == 1)
    }
  }
#endif
