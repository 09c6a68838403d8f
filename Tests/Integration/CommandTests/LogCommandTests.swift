import Foundation
import TestSupport
import Testing

/// Tests `distcheck log`, and runs `distcheck verify` on the logs that it generates.
@Suite(.timed, .serialized) struct LogCommandTests {
  private static let root = Checkout.root

  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  private func shell(_ line: String) async throws -> Outcome {
    try await workspace.shell(line, environment: Scale.isNightly ? Workspace.optimized : [:])
  }

  private static func specification(_ name: String) -> String { root.appending(path: "Specs/\(name).swift").path }

  private static let models = [
    ("two-phase-commit", "three"), ("paxos", ""), ("alternating-bit", ""), ("token-ring", ""), ("crdt-counter", ""),
    ("ring-election", ""), ("raft", ""),
  ]

  @Test func aHandlerThatTwoRolesCall() async throws {
    try workspace.write(
      "callers.swift",
      """
      import DistCheck
      struct Callers: Specification {
        typealias Reader = ID<Readers, 2>
        struct State: Variables {
          var reader = Reader.Processes<NoLocals>(), writer = Single.Processes<NoLocals>()
          var server = Single.Processes<NoLocals>(), set = Method<Single, 6, Bool, Void>()
        }
        var actions: Actions<State> {
          Role(\\.reader) { Call("read", to: \\.set, attempts: 1) { s, me in false } }
          Role(\\.writer) { Call("write", to: \\.set, attempts: 1) { s, me in true } }
          Role(\\.server) { Handle("set", \\.set) { s, me, _ in } }
        }
        static var models: Models { Model("all", Callers()) }
      }
      """)
    for seed in 1...4 {
      let outcome = try await shell(
        #""$distcheck" log callers.swift --seed \#(seed) > log.ndjson && "$distcheck" verify callers.swift log.ndjson"#)
      #expect(outcome.code == 0, "\(outcome)")
    }
  }

  /// Both strategies accept a generated log. A mutated log gets the verdict that it declares.
  @Test(arguments: Scale.first(1, of: models)) func writtenLogs(name: String, model: String) async throws {
    let specification = Self.specification(name)
    let choice = model.isEmpty ? "" : "--model '\(model)'"
    for seed in Scale.first(1, of: 1...3) {
      let log = try await shell(
        "\"$distcheck\" log '\(specification)' \(choice) --length 40 --seed \(seed) > log.ndjson")
      #expect(log.code == 0, "\(log.errors)")
      for strategy in ["breadth", "depth"] {
        let outcome = try await shell(
          "\"$distcheck\" verify '\(specification)' \(choice) --strategy \(strategy) log.ndjson")
        #expect(outcome.code == 0, "\(name) \(seed): \(outcome.output)\(outcome.errors)")
      }
    }
    for seed in Scale.first(3, of: 1...6) {
      let log = try await shell(
        "\"$distcheck\" log '\(specification)' \(choice) --length 15 --seed \(seed) --mutate | tee log.ndjson | head -1"
      )
      #expect(log.code == 0, "\(log.errors)")
      guard log.output.contains("\"mutation\"") else { continue }  // the log is too short to mutate
      let isAllowed = log.output.contains("\"allowed\":true")
      #expect(isAllowed || log.output.contains("\"allowed\":false"))
      let outcome = try await shell("\"$distcheck\" verify '\(specification)' \(choice) --strategy depth log.ndjson")
      #expect(outcome.code == (isAllowed ? 0 : 12), "\(name) \(seed): \(log.output)\(outcome.output)\(outcome.errors)")
    }
  }

  /// The tour covers every transition of a small model, so it has as many distinct transitions as a search generates.
  @Test func tour() async throws {
    let specification = Self.specification("two-phase-commit")
    let tour = try await shell("\"$distcheck\" log '\(specification)' --model three --tour")
    #expect(tour.code == 0, "\(tour.errors)")
    var state: [String: String] = [:]
    var transitions: Set<String> = []
    for line in tour.output.split(separator: "\n") {
      let object = try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any] ?? [:]
      if let initial = object["initial"] as? [String: String] {
        state = initial
        continue
      }
      let before = state
      state.merge(object["changes"] as? [String: String] ?? [:]) { $1 }
      transitions.insert("\(before.sorted { $0.key < $1.key }) \(object["action"] ?? "") \(object["args"] ?? "")")
    }
    // TLC and the model both count 1,146 generated states, one of which is the initial state.
    #expect(transitions.count == 1_145)
  }

  @Test func tourOfALargeModel() async throws {
    let specification = Self.specification("two-phase-commit")
    let large = try await shell("\"$distcheck\" log '\(specification)' --model seven --tour --max-states 10000")
    #expect(large.code == 20)
    #expect(large.errors.contains("--tour: the model has more than 10,000 states"))
  }

  @Test(arguments: [
    (
      "{\"action\": \"RMPrepares\"}",
      "l.ndjson:1: action: \"RMPrepares\" is not one of TMRcvPrepared, TMCommit, TMAbort, "
        + "RMPrepare, RMChooseToAbort, RMRcvCommitMsg, RMRcvAbortMsg"
    ),
    (
      "{\"action\": \"RMPrepare\", \"args\": [3]}",
      "l.ndjson:1: args[0]: 3 is not a valid value for parameter 1 of RMPrepare"
    ),
    ("{\"action\": \"TMCommit\", \"args\": [1, 2]}", "l.ndjson:1: args: too many arguments: TMCommit has 0 parameters"),
    (
      "{\"action\": \"TMAbort\", \"changes\": {\"phase\": \"x\"}}",
      "l.ndjson:1: changes.phase: the state has no field \"phase\""
    ),
    (
      "{\"step\": \"TMAbort\"}",
      "l.ndjson:1: step: unknown field; an event can have the fields action, args, changes, initial"
    ),
    ("{}", "l.ndjson:1: action: the field is missing"),
  ])
  func unreadable(line: String, message: String) async throws {
    _ = try workspace.write("l.ndjson", line + "\n")
    let outcome = try await shell("\"$distcheck\" verify '\(Self.specification("two-phase-commit"))' l.ndjson")
    #expect(outcome.code == 65)
    #expect(outcome.errors == "distcheck: \(message)\n")
  }

  @Test(arguments: [
    ("log -D resourceManagers=2...3", "-D resourceManagers: log takes a single value, not a range or a list"),
    ("verify --pattern x", "--pattern: needs a mapping; give one with --log"),
    ("verify --config x", "--config: needs a mapping; give one with --log"),
    ("verify --model nobody /dev/null", "no model named \"nobody\""),
  ])
  func usage(arguments: String, message: String) async throws {
    let words = arguments.split(separator: " ", maxSplits: 1)
    let rest = words.count > 1 ? String(words[1]) : ""
    let outcome = try await shell("\"$distcheck\" \(words[0]) '\(Self.specification("two-phase-commit"))' \(rest)")
    #expect(outcome.code == 64)
    #expect(outcome.errors.contains(message), "\(outcome.errors)")
  }
}
