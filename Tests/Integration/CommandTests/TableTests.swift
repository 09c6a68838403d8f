import Foundation
import TestSupport
import Testing

/// A search gives the same results with and without the transition cache.
@Suite(.timed, .serialized, .needs(.linux)) struct TableTests {
  /// This specification's network only grows, so the transition cache splits it into separate messages. Each `Twist` is
  /// a case that the cache must not miss.
  private static let votes = """
    import DistCheck

    struct Votes: Specification {
      enum Twist: Enumeration { case nothing, invariant, outside, step, deadlock, full, effect, partial, whole, reset }
      var twist = Twist.nothing
      typealias Node = ID<Nodes, 3>
      typealias Round = Bounded<0, 3>
      enum Message: NetworkMessage {
        case call(Round)
        case vote(Round, Node)
        func isVote(in r: Round) -> Bool { if case .vote(r, _) = self { true } else { false } }
      }
      struct State: Variables {
        var round = Node.Map<Round>(0)
        var sent = Network<9, Message>(.growing)
      }
      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        Action("Call", for: Round.self) { s, r in
          r > 0 && r < 3 && !s.sent.contains(.call(r)) && (r == 1 || s.sent.count { $0.isVote(in: 1) } >= 2)
        } then: { s, r in s.sent.send(.call(r)) }
        Action("Vote", for: Node.self, Round.self, fairness: .weak.each) { s, n, r in
          s.round[n] < r && s.sent.contains(.call(r))
        } then: { s, n, r in
          s.round[n] = r
          s.sent.send(.vote(r, n))
        }
        Action("Leave", for: Node.self) { s, n in s.round[n] == 2 && twist != .deadlock } then: { s, n in s.round[n] = 3 }
        Action("Forget", for: Node.self, fault: .crash) { s, n in s.round[n] == 1 } then: { s, n in s.round[n] = 0 }
        Action("Twist", for: Node.self) { s, n in
          var seen = 0
          switch twist {
          case .full, .reset: return true
          case .effect: return s.sent.contains { _ in seen += 1; return seen == 7 }
          case .partial:
            return s.sent.contains { if case .vote(2, n) = $0 { Round(s.round[n].value - 2) == 1 } else { false } }
          default: return false
          }
        } then: { s, n in
          if twist == .full { s.sent.send(.vote(0, n)) }
          if twist == .reset && s.round[n] == 2 { s.sent = Network(.growing) }
        }
      }
      func constraint(_ s: State) -> Bool { s.round.max < 3 }
      var properties: Properties<State> {
        Always("invariant") { s in twist != .invariant || s.sent.count { $0.isVote(in: 2) } < 3 }
        Always("outside") { s in twist != .outside || s.round.max < 3 || s.round.min < 2 }
        Always("whole") { s in twist != .whole || s.sent.count < 8 }
        Step("step") { s, t in twist != .step || s.round.min < 2 || t.round.max < 3 }
        Sometimes("goal") { s in s.sent.contains { $0.isVote(in: 2) } }
        if twist == .nothing { Eventually("all vote") { s in s.round.min == 2 } }
      }
      static var models: Models {
        for twist in Twist.allCases { Model("\\(twist)", Votes(twist: twist)).livenessWithinConstraint() }
      }
    }

    /// Uses two kinds of counter in a role that makes a remote call. The properties compare newly created values, too.
    struct Tokens: Specification {
      enum Twist: Enumeration { case sound, stale, overtaken, largest }
      var twist = Twist.sound
      typealias Client = ID<Clients, 2>
      enum Epochs {}
      struct Locals: Variables { var token = Counter() }
      struct State: Variables {
        var client = Client.Processes<Locals>()
        var store = Service<Client, 4, Counter, Bool>(.unordered)
        var latest = Counter(), newest = Counter(), epoch = CounterOf<Epochs>(), seen = Client.Map(CounterOf<Epochs>())
      }
      var interchangeable: Interchangeable { Client.self }
      var actions: Actions<State> {
        Role(\\.client, crashes: .anywhere, daemon: true) {
          Loop {
            Line("take") { s, me in s.latest.makeLargest(); me.token = s.latest }
            Call("write", to: \\.store) { s, me in me.token } reply: { s, me, ok in if ok { s.seen[me.id] = s.epoch } }
          }
        }
        Serve("store", \\.store) { s, _, token in
          if token < s.newest && twist != .overtaken { return false }
          s.newest = token
          return true
        }
        Action("Elect") { s in s.epoch.makeLargest() }
      }
      var properties: Properties<State> {
        Always("fresh") { s in twist != .stale || s.seen.contains { $0 == s.epoch } || s.seen[0] == s.seen[1] }
        Step("monotonic") { s, t in s.newest <= t.newest && s.latest <= t.latest }
        Always("largest") { s in
          var next = s.newest
          next.makeLargest()
          return twist != .largest || s.latest < next
        }
      }
      static var models: Models {
        for twist in Twist.allCases { Model("\\(twist)", Tokens(twist: twist)) }
      }
    }

    /// Its constraint weighs the nodes against each other, and a value can change in more ways than there are classes. It has more
    /// actions and predicates than one tally holds, a set and a bag.
    struct Loads: Specification {
      var forbidden = -1
      typealias Node = ID<Nodes, 3>
      typealias Load = Bounded<0, 24>
      struct State: Variables {
        var load = Node.Map<Load>(0)
        var used = ValueSet<9, Node>(), ones = Bag<9, Node>()
      }
      // A short search would otherwise add a new element in every block, and the cache would serve none of them.
      var start: State {
        var s = State()
        for n in Node.all where forbidden >= 0 { s.used.insert(n); s.ones.insert(n) }
        return s
      }
      var initial: Initial<State> { start }
      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        for value in 1...24 {
          Action("Set\\(value)", for: Node.self) { s, n in value > 1 || !s.ones.contains(n) } then: { s, n in
            s.load[n] = Load(value)
            s.used.insert(n)
            if value == 1 { s.ones.insert(n) }
          }
        }
        Action("Drop", for: Node.self, fault: .crash) { s, n in s.load[n] > 0 } then: { s, n in s.load[n] = 0 }
      }
      func constraint(_ s: State) -> Bool { s.load[0].value + s.load[1].value + s.load[2].value <= 5 }
      var properties: Properties<State> {
        for k in 0..<8 { Always("used \\(k)") { s in Node.all.allSatisfy { s.load[$0] <= k || s.used.contains($0) } } }
        Always("allowed") { s in !s.load.contains { $0 == forbidden } || !s.load.contains { $0 == 4 } }
      }
      static var models: Models {
        Model("loads", Loads())
        Model("overload", Loads(forbidden: 24))
      }
    }

    /// Each state is another value of its only part.
    struct Words: Specification {
      var longest = 18
      struct State: Variables { var word = Log<18, Bool>() }
      var actions: Actions<State> {
        Action("Append", for: Bool.self) { s, _ in s.word.count < 18 } then: { s, bit in s.word.append(bit) }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { Always("short") { s in s.word.count <= longest } }
      static var models: Models { Model("words", Words()).nightly() }
    }
    """

  private static let workspace = Result {
    let workspace = try Workspace()
    try workspace.write("votes.swift", votes)
    return workspace
  }

  /// Returns each model's report without timings, and the number of states that the transition cache has served.
  private func reports(_ options: String, of file: String = "votes.swift") async throws -> [String: (
    said: NSDictionary, served: Int
  )] {
    let outcome = try await Self.workspace.get().shell(
      "\"$distcheck\" \(file) --json --optimize always --no-self-check \(options)")
    var reports: [String: (said: NSDictionary, served: Int)] = [:]
    for line in outcome.output.split(separator: "\n") {
      var report = try #require(JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
      if report["verdict"] as? String == "not-checked" { continue }
      let served = (report["tables"] as? [String: Any])?["states"] as? Int ?? 0
      for key in ["tables", "seconds", "peakMemoryBytes", "searchMemoryBytes", "contention"] { report[key] = nil }
      reports[try #require(report["model"] as? String)] = (NSDictionary(dictionary: report), served)
    }
    return reports
  }

  /// The guards of Paxos ask for messages with predicates. If those counted as reads of the whole network, the cache would
  /// need a number for nearly every state, and the search would be four times slower.
  @Test(.needs(.deep)) func predicatesOverAGrowingNetworkAreCachedByMessage() async throws {
    let file = Checkout.root.appending(path: "Specs/paxos.swift").path
    let outcome = try await Self.workspace.get().shell(
      "\"$distcheck\" '\(file)' --model 'three ballots' --json --optimize always --no-self-check "
        + "--tables always --max-states 20000")
    let report = try #require(JSONSerialization.jsonObject(with: Data(outcome.output.utf8)) as? [String: Any])
    let tables = try #require(report["tables"] as? [String: Any])
    let values = try #require(tables["values"] as? Int)
    #expect(tables["givenUp"] is NSNull && values < 5_000, "\(tables)")
  }

  @Test(
    arguments: zip(1...3, ["--threads 1", "--threads 2 --symmetry --safety", "--threads 3 --faults crash=1"]))
  func sameResults(rows: Int, options: String) async throws {
    let plain = try await reports("--tables never \(options)")
    let verdicts = plain.filter { $0.key != "nothing" }.mapValues { $0.said["verdict"] as? String }
    #expect(
      verdicts == [
        "invariant": "violated", "outside": "violated", "step": "violated", "deadlock": "violated",
        "full": "spec-error", "effect": "holds", "partial": "holds", "whole": "violated", "reset": "holds",
        "sound": "holds", "stale": "violated", "overtaken": "violated", "largest": "holds", "loads": "holds",
        "overload": "violated",
      ])
    for tables in ["--tables always", "--table-rows \(rows)", "--table-rows 1000 --direct-every \(rows)"] {
      let tabled = try await reports("\(tables) \(options)")
      for (model, report) in plain {
        let other = try #require(tabled[model])
        #expect(report.served == 0 && other.served > 0, "\(model), \(tables)")
        if ["sound", "loads"].contains(model) {
          // The cache cannot serve every state: when a set gains an element that the cache has not seen, the compiled
          // code explores that block of states.
          #expect(2 * other.served > other.said["distinctStates"] as? Int ?? .max, "\(model), \(tables)")
        }
        #expect(report.said == other.said, "\(model), \(tables)")
      }
    }
  }

  /// The instrumented copy of this property copies whole processes to the stack. The taint marks that it leaves there
  /// must not count as reads by later actions.
  @Test func taintsThatAPropertyLeavesBehind() async throws {
    let incident = try String(
      contentsOf: Checkout.root.appending(path: "Examples/Incidents/lost-lease.swift"), encoding: .utf8)
    let step = #"Step("token") { a, b in Client.all.allSatisfy { a.client[$0].token <= b.client[$0].token } }"#
    let lines = incident.split(separator: "\n").map { $0.contains("Always(") || $0.contains("Sometimes(") ? "" : $0 }
    let changed = lines.joined(separator: "\n").replacing("Properties<State> {", with: "Properties<State> { \(step)")
    try Self.workspace.get().write("lease.swift", changed)
    let plain = try #require(try await reports("--model fix --tables never", of: "lease.swift")["fix"])
    let tabled = try #require(try await reports("--model fix --tables always", of: "lease.swift")["fix"])
    #expect(tabled.said == plain.said && tabled.served == plain.said["distinctStates"] as? Int)
  }

  /// There are 511 words of up to 8 letters, so the bound keeps every violating state out of the store.
  @Test func traceToAStateThatIsNotStored() async throws {
    let options = "--model words --nightly -D longest=8 --tables always --threads 1 --max-states 511"
    let report = try #require(try await reports(options)["words"])
    #expect(report.said["verdict"] as? String == "violated" && report.served > 0)
  }

  @Test(arguments: ["always", "never"]) func aCheckpointIsResumedWithOrWithoutTables(use: String)
    async throws
  {
    let options = "--model words --nightly --tables always --checkpoint saved-\(use) --max-depth 12"
    let first = try #require(try await reports(options)["words"])
    #expect(first.served > 0 && (first.said["checkpoint"] as? [String: Any])?["written"] as? Bool == true)
    let resumed = try #require(try await reports("--tables \(use)", of: "resume saved-\(use)")["words"])
    #expect(resumed.said["distinctStates"] as? Int == (1 << 12) - 1)
  }

  @Test func tablesLeaveTheMemoryToTheStates() async throws {
    let report = try #require(try await reports("--model words --nightly --tables always --memory 16M")["words"])
    #expect(report.said["verdict"] as? String == "holds" && report.served > 0)
    #expect(report.said["distinctStates"] as? Int == (1 << 19) - 1)
  }
}
