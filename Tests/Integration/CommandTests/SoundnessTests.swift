import Foundation
import TestSupport
import Testing

/// Tests interactions between parts of the engine, on models that are small enough to work out by hand.
@Suite(.timed, .serialized) struct SoundnessTests {
  /// Each model expects the violation that an unreduced search finds, and a reduced search must find it too.
  @Test func reductionsKeepViolations() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "reduced.swift",
      """
      import DistCheck

      /// At the second line the local is dead, so the search stores a value there that no execution has.
      struct DeadLocal: Specification {
        struct Locals: Variables { var isReady = false }
        struct State: Variables {
          var worker = Single.Processes<Locals>()
          var isClosed = false, isLate = false
        }
        var actions: Actions<State> {
          Action("Close") { s in !s.isClosed } then: { s in s.isClosed = true }
          Role(\\.worker) {
            Line("prepare") { s, me in me.isReady = true }
            Line("confirm") { s, me in me.isReady = true }
            Line("act") { s, me in me.isReady && !s.isClosed } then: { s, me in s.isLate = true }
          }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Always("idle") { s in !s.isLate } }
        static var models: Models { Model("local", DeadLocal()).expects(.violates("idle")) }
      }

      /// The same with a field of the state.
      struct DeadField: Specification {
        struct State: Variables {
          var line: Bounded<0, 3> = 0
          var isReady = false, isClosed = false, isLate = false
        }
        var actions: Actions<State> {
          Action("Close") { s in !s.isClosed } then: { s in s.isClosed = true }
          Action("Prepare") { s in s.line == 0 } then: { s in s.isReady = true; s.line = 1 }
          Action("Confirm") { s in s.line == 1 } then: { s in s.isReady = true; s.line = 2 }
          Action("Act") { s in s.isReady && s.line == 2 && !s.isClosed } then: { s in
            s.isLate = true
            s.line = 3
          }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Always("idle") { s in !s.isLate } }
        static var models: Models { Model("field", DeadField()).expects(.violates("idle")) }
      }

      /// Alone in the network, `hangUp` changes nothing. But it takes other messages with it.
      struct HangUp: Specification {
        enum Message: NetworkMessage, Equatable { case greeting, answer, hangUp }
        struct State: Variables {
          var line = Network<3, Message>(.unordered)
          var clock: Bounded<0, 8_000> = 0
          var hasGreeted = false, hasAnswered = false, hasHeard = false
        }
        var actions: Actions<State> {
          Action("Wait") { s in s.clock < 8_000 } then: { s in s.clock += 1 }
          Action("Greet") { s in !s.hasGreeted } then: { s in
            s.hasGreeted = true
            s.line.send(.greeting)
          }
          Action("Answer") { s in !s.hasAnswered && s.clock == 8_000 } then: { s in
            s.hasAnswered = true
            s.line.send(.answer)
            s.line.send(.hangUp)
          }
          Action("Hear", receiving: \\.line) { s, m in
            if m == .answer { s.hasHeard = true }
            if m == .hangUp { s.line = Network(.unordered) }
          }
        }
        func mayStop(_ s: State) -> Bool { s.hasHeard }
        static var models: Models { Model("network", HangUp()).expects(.deadlocks) }
      }

      /// The budget rules the timeout out until the connection is closed, which the code of the timeout does not read.
      struct Impatient: Specification {
        struct Locals: Variables {}
        struct State: Variables {
          var client = Single.Processes<Locals>()
          var server = Service<Single, 1, Void, Bool>(.unordered)
          var isCut = false, isClosed = false, isLate = false
        }
        var actions: Actions<State> {
          Role(\\.client) {
            Call("ask", to: \\.server, attempts: 1) { s, me in } reply: { s, me, _ in } timeout: { s, me in
              s.isLate = !s.isClosed
            }
          }
          Serve("answer", \\.server) { s, _, _ in true }
          Action("Close") { s in !s.isClosed } then: { s in s.isClosed = true }
          Action("Cut") { s in !s.isCut } then: { s in
            s.isCut = true
            s.server.disconnect(Single(0))
          }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Always("idle") { s in !s.isLate } }
        static var models: Models { Model("budget", Impatient()).faults(.none).expects(.violates("idle")) }
      }

      """)
    for options in ["", "--reduce --analyze-first"] {
      let outcome = try await workspace.shell("\"$distcheck\" reduced.swift --no-self-check \(options)")
      #expect(outcome.code == 0 && outcome.output.contains("4 models, all as expected"), "\(options): \(outcome)")
    }
  }

  private static let workspace = Result {
    let workspace = try Workspace()
    try workspace.write(
      "numbers.swift",
      """
      import DistCheck

      /// One try that works half of the time, or retries that work with 1/10 each. 1 - 0.9^7 is the first above 1/2.
      struct Tries: Specification {
        enum Phase { case start, retrying, done, failed }
        var retries = true
        struct State: Variables {
          var chance = Chance()
          var phase = Phase.start
        }
        var actions: Actions<State> {
          Action("Once") { s in s.phase == .start } then: { s in s.phase = s.chance.flip() ? .done : .failed }
          Action("Begin") { s in s.phase == .start && retries } then: { s in s.phase = .retrying }
          Action("Retry") { s in s.phase == .retrying } then: { s in if s.chance.flip(0.1) { s.phase = .done } }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> {
          if retries {
            Quantile("median", 0.5) { s in s.phase == .done }.greatest()
            Quantile("median retries", 0.5, counting: "Retry") { s in s.phase == .done }.greatest()
          } else {
            Expected("gain", of: .states { _ in -1 }) { s in s.phase == .done }
          }
        }
        static var models: Models {
          Model("median", Tries()).expects("median", is: 8).expects("median retries", is: 7)
          Model("missed", Tries(retries: false)).expects("gain", is: "∞")
        }
      }

      /// No run comes near the constraint within three steps.
      struct Far: Specification {
        struct State: Variables {
          var chance = Chance()
          var heads = 0
        }
        var actions: Actions<State> { Action("Flip") { s in if s.chance.flip() { s.heads += 1 } } }
        func constraint(_ s: State) -> Bool { s.heads < 50 }
        var properties: Properties<State> { Expected("flips", of: .steps("Flip"), within: 3).atMost(4) }
        static var models: Models { Model("far", Far()) }
      }

      struct Lottery: Specification {
        typealias Node = ID<Nodes, 6>
        var favourite = 0
        struct State: Variables {
          var chance = Chance()
          var winner: Node?
        }
        var actions: Actions<State> {
          Action("Draw") { s in s.winner == nil } then: { s in s.winner = s.chance.pick(Node.self) }
        }
        var interchangeable: Interchangeable { Node.self }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Probability("wins") { s in s.winner?.index == favourite }.atMost(0.01) }
        static var models: Models { Model("lottery", Lottery()).symmetric() }
      }

      /// The favourite can win in one orbit of a thousand, far from the start.
      struct LateLottery: Specification {
        typealias Node = ID<Nodes, 3>
        struct State: Variables {
          var chance = Chance()
          var clock = 0
          var winner: Node?
        }
        var actions: Actions<State> {
          Action("Tick") { s in s.clock < 1_000 } then: { s in
            s.clock += 1
            s.winner = s.clock == 901 ? s.chance.pick(Node.self) : nil
          }
        }
        var interchangeable: Interchangeable { Node.self }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Probability("wins") { s in s.winner?.index == 1 }.atMost(0.01) }
        static var models: Models { Model("late", LateLottery()).symmetric().expects(.fails) }
      }

      struct Clock: Specification {
        var period = 7
        struct State: Variables { var hand = 0 }
        var actions: Actions<State> { Action("Tick") { s in s.hand = (s.hand + 1) % period } }
        var properties: Properties<State> {
          LongRun("noon") { s in s.hand == 0 }.atLeast(Fraction(1, period)).atMost(Fraction(1, period))
        }
        static var models: Models { Model("clock", Clock()) }
      }

      /// If the token goes round, no node has to finish. The loop is too long to be found exactly.
      struct Token: Specification {
        typealias Node = ID<Nodes, 20>
        struct State: Variables {
          var holder: Node?
          var isDone = false
        }
        var actions: Actions<State> {
          Action("Take", for: Node.self) { s, _ in s.holder == nil && !s.isDone } then: { s, n in s.holder = n }
          Action("Return") { s in s.holder != nil } then: { s in s.holder = nil }
          Action("Finish", for: Node.self, fairness: .weak.each) { s, n in s.holder != n && !s.isDone } then: { s, _ in
            s.isDone = true
          }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Eventually("done") { s in s.isDone } }
        static var models: Models { Model("token", Token()).expects(.violates("done")) }
      }

      """)
    return workspace
  }

  @Test(arguments: ["median", "missed", "far --precision 1e-9", "late"]) func quantity(of model: String) async throws {
    let outcome = try await Self.workspace.get().shell("\"$distcheck\" numbers.swift --model \(model)")
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test(arguments: [7, 11, 23]) func aPeriodicChainKeepsItsShare(period: Int) async throws {
    let outcome = try await Self.workspace.get().shell(
      "\"$distcheck\" simulate numbers.swift --model clock -D period=\(period) --walks 200 --depth 500 --seed 1")
    #expect(outcome.code == 0 && outcome.output.contains("noon: ["), "\(outcome)")
  }

  @Test(.needs(.python)) func quantitiesOfCombinedFeatures() async throws {
    let outcome = try await Self.workspace.get().shell(
      "DISTCHECK=\"$distcheck\" '\(Checkout.root.path)/Tests/Scripts/Comparisons/chance-features' 40 1")
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func aGoalThatNamesAnyOneNodeIsNotSymmetric() async throws {
    let outcome = try await Self.workspace.get().shell(
      "\"$distcheck\" numbers.swift --model lottery -D favourite=0...5 --json")
    #expect(outcome.code == 75 && outcome.output.matches(of: /swapping identities changes its value/).count >= 6)
    #expect(!outcome.output.contains(#""met":true"#))
  }

  @Test func aLongFairLoopVisitsEveryNode() async throws {
    let outcome = try await Self.workspace.get().shell("\"$distcheck\" numbers.swift --model token --threads 1")
    #expect(outcome.code == 0 && Set(outcome.output.matches(of: /Take\(n(\d+)\)/).map(\.1)).count == 20)
  }
}
