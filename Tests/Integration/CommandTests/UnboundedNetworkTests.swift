import TestSupport
import Testing

@Suite(.timed) struct UnboundedNetworkTests {
  /// One step sends all messages, and each further step receives the oldest. So there are `count + 2` states.
  private static let specification: String = """
    import DistCheck

    struct Burst: Specification {
      struct Note: NetworkMessage { var from: Int, to: Int, number: Int }
      struct State {
        var hasSent = false
        var heard: [Int] = []
        var network = UnboundedNetwork<Note>(.fifo)
      }
      var count = 40

      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Send") { s in !s.hasSent } then: { s in
          s.hasSent = true
          for number in 0..<count { s.network.send(Note(from: 0, to: 1, number: number)) }
        }
        Action("Hear", receiving: \\.network) { s, note in s.heard.append(note.number) }
      }
      var properties: Properties<State> {
        Always("in order") { s in s.heard == s.heard.sorted() }
        Always("deaf") { s in s.heard.isEmpty }
      }
      func mayStop(_ s: State) -> Bool { true }

      static var models: Models {
        Model("few", Burst(count: 32)).checking("in order").expects(.holds, distinctStates: 34)
        Model("many", Burst()).checking("in order").expects(.holds, distinctStates: 42)
        Model("wrong", Burst(count: 41)).checking("deaf")
        Model("too many", Burst(count: 513)).checking("in order")
      }
    }

    extension Network {
      var isCrowded: Bool { count > 1 }
      var hasRoom: Bool { !isFull }
    }

    /// The bounded network has the room that an unbounded one starts with.
    struct Pair: Specification {
      struct Ping: NetworkMessage {}
      struct State: Variables {
        var requests = UnboundedNetwork<Ping>(.unordered)
        var replies = Network<32, Ping>(.unordered)
      }
      var asksInGenericCode = false

      var actions: Actions<State> {
        Action("Ask") { s in !s.requests.isCrowded && (!asksInGenericCode || s.requests.hasRoom) } then: { s in
          s.requests.send(Ping())
        }
        Action("Answer", receiving: \\.requests) { s, _ in !s.replies.isFull } then: { s, _ in s.replies.send(Ping()) }
      }
      var properties: Properties<State> { Always("bounded") { s in s.replies.count <= s.replies.capacity } }
      func mayStop(_ s: State) -> Bool { true }

      static var models: Models {
        Model("pair", Pair()).expects(.holds, distinctStates: 3 * 33)
        Model("generic", Pair(asksInGenericCode: true))
      }
    }
    """

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    try workspace.write("burst.swift", Self.specification)
  }

  @Test func aSearchGetsTheRoomThatItNeeds() async throws {
    let few = try await workspace.run("burst.swift", "--model", "few")
    #expect(few.code == 0 && few.errors.isEmpty, "\(few.errors)")

    for command in [["check"], ["simulate", "--walks", "3"]] {
      let many = try await workspace.run(arguments: command + ["burst.swift", "--model", "many"])
      #expect(many.code == 0, "\(many.output)")
      #expect(many.errors.contains("many: more than 32 messages are in flight; starting again with room for 128"))
    }
  }

  @Test func onlyTheBoundedNetworkHasACapacity() async throws {
    let pair = try await workspace.run("burst.swift", "--model", "pair")
    #expect(pair.code == 0 && pair.errors.isEmpty, "\(pair.output)\(pair.errors)")

    let generic = try await workspace.run("burst.swift", "--model", "generic")
    #expect(generic.code == 75 && generic.output.contains("an UnboundedNetwork has no capacity"), "\(generic.output)")
    #expect(generic.output.contains("if this is a Network<32, …>, give it another capacity"))
  }

  @Test func thePrintedCommandReplaysTheCounterexample() async throws {
    let outcome = try await workspace.run("burst.swift", "--model", "wrong")
    #expect(outcome.code == 12)

    let command = try #require(outcome.output.firstMatch(of: /distcheck (burst\.swift .*--replay \w+)/)?.1)
    #expect(command.contains("-D networkCapacity=128 "))
    for command in [String(command), command.replacing("-D networkCapacity=128 ", with: "").description] {
      let replay = try await workspace.shell("\"$distcheck\" \(command)")
      #expect(replay.code == 0 && replay.output.contains(#"violates "deaf""#), "\(replay.output)\(replay.errors)")
    }
  }

  @Test func aFullNetworkIsAnErrorIfItMayNotGrow() async throws {
    for (options, capacity) in [
      (["--model", "too many"], 512), (["--model", "too many", "-D", "networkCapacity=128"], 128),
      (["--model", "many", "--checkpoint", "saved"], 32),
    ] {
      let outcome = try await workspace.run(arguments: ["burst.swift"] + options)
      #expect(outcome.code == 75 && outcome.output.contains("a network of capacity \(capacity) is full"), "\(options)")
      #expect(outcome.output.contains("-D networkCapacity=\(4 * capacity)"), "\(outcome.output)")
      #expect(!outcome.output.contains("hint: raise the capacity"), "\(outcome.output)")
    }

    let outcome = try await workspace.run("burst.swift", "-D", "networkCapacity=0")
    #expect(outcome.code == 64 && outcome.errors.contains("-D networkCapacity: 0 is not in 1...65535"))
  }
}
