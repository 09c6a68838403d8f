import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// A search with any number of messages must reach the same cores with Swift collections as with bounded types.
@Suite(.timed) struct AnyMessagesValueTests {
  private func check(_ given: TransitionSystem, seed: Int) throws -> CheckResult {
    var system = seed % 2 == 1 ? try given.symmetric() : given
    if seed % 3 == 1 { system = system.withFaults([.crash: 1]) }
    var options = SearchOptions(threads: seed / 2 % 2 + 1)
    options.anyMessages = true
    return Checker(system.withoutHiddenInputTest, options: options).check()
  }

  @Test func pooledPayloadsBehaveLikeNumbers() throws {
    var completed = 0
    for seed in Scale.first(small: 2, ci: 8, of: 0..<200) {
      let expected = try check(try RandomMail<Int>(seed: seed, isBlind: true).lowered(), seed: seed)
      let pooled = [
        try RandomMail<[Int]>(seed: seed, isBlind: true).lowered(),
        try RandomMail<String>(seed: seed, isBlind: true).lowered(),
      ]
      for system in pooled {
        let result = try check(system, seed: seed)
        #expect(result.fault == nil && result.verdict == expected.verdict, "seed \(seed): \(result)")
        guard expected.isComplete else { continue }
        #expect(result.facts.coreCount == expected.facts.coreCount, "seed \(seed)")
        completed += 1
      }
    }
    #expect(completed >= 2)
  }

  /// A server counts replies without asking who has sent them. Only the first and the last client reply, and the
  /// others fill the network.
  private struct Tally: Specification {
    enum Message: NetworkMessage {
      case noise(client: Int, number: Int)
      case reply(client: Int)
    }
    struct State {
      var clients = 0
      var replies: [Int] = []
      var network = Network<48, Message>(.unordered.losing)
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Start") { s in
        s.clients < 22
      } then: { s in
        s.clients += 1
        for number in 0..<2 where s.clients > 1 { s.network.send(.noise(client: s.clients, number: number)) }
        if s.clients == 1 || s.clients == 22 { s.network.send(.reply(client: s.clients)) }
      }
      On("Count", \.network, Message.reply) { s, _ in s.replies.append(0) }
      Action("Lose", losing: \.network)
    }
    var properties: Properties<State> { Always("one reply") { s in s.replies.count < 2 } }
  }

  /// The shortest violation needs a duplicate, and an ordinary search would have to try all ways of losing the noise.
  @Test(.needs(.fullSize)) func aDeepViolationWithoutDuplicatesIsFound() throws {
    let result = try check(try Model("", Tally()).lowered(), seed: 0)
    let actions = try #require(result.counterexample).steps.compactMap(\.action)
    #expect(actions.sorted() == ["Count", "Count"] + Array(repeating: "Start", count: 22))
  }

  /// Heartbeats can fill the network in millions of ways, none of which includes another.
  private struct Heartbeats: Specification {
    enum Message: NetworkMessage {
      case beat(client: Int)
      case pay
    }
    struct State {
      var isSent = false
      var payments: [Int] = []
      var network = Network<8, Message>(.unordered)
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Beat", for: 0..<20) { s, client in s.network.send(.beat(client: client)) }
      // This soon overflows the network, which ends the ordinary search.
      Action("Burst") { s in for _ in 0..<8 { s.network.send(.beat(client: 0)) } }
      Action("Pay") { s in
        !s.isSent
      } then: { s in
        s.isSent = true
        s.network.send(.pay)
      }
      On("Charge", \.network, Message.pay) { s in s.payments.append(1) }
    }
    var properties: Properties<State> { Always("paid once") { s in s.payments.count < 2 } }
  }

  @Test(.needs(.fullSize)) func theSearchForAnotherViolationEnds() throws {
    let result = try check(try Model("", Heartbeats()).lowered(), seed: 0)
    #expect(result.verdict == .inconclusive && result.remarks.contains { $0.text.contains("needs a duplicate of pay") })
  }

  /// Each node counts up by asking its neighbour, which ignores a request that is older than one that it has seen.
  private struct Ring<Name: Hashable>: Specification {
    enum Message: NetworkMessage {
      case request(from: Name, to: Name, round: Int)
      case grant(to: Name, round: Int)
    }
    struct State {
      var round: [Name: Int]
      var seen: [Name: Set<Int>]
      var network = Network<6, Message>(.unordered.losing.duplicating)
    }

    var names: [Name] = []
    var checksRound = true

    var initial: Initial<State> {
      State(
        round: Dictionary(uniqueKeysWithValues: names.map { ($0, 0) }),
        seen: Dictionary(uniqueKeysWithValues: names.map { ($0, []) }))
    }

    var actions: Actions<State> {
      Action("Ask", for: 0..<names.count) { s, n in
        s.round[names[n]]! < 2
      } then: { s, n in
        s.network.send(.request(from: names[n], to: names[(n + 1) % names.count], round: s.round[names[n]]!))
      }
      On("Grant", \.network, Message.request) { s, from, to, round in
        s.seen[to]!.insert(round)
        s.network.send(.grant(to: from, round: round))
      }
      On("Advance", \.network, Message.grant) { s, to, round in
        if s.round[to]! < 2 && (!checksRound || round == s.round[to]) { s.round[to]! += 1 }
      }
    }

    var properties: Properties<State> {
      Always("every round was granted") { s in
        names.indices.allSatisfy { s.seen[names[($0 + 1) % names.count]]!.count >= s.round[names[$0]]! }
      }
    }
    static var models: Models { [] }
  }

  private struct Depot {
    struct Parcel: NetworkMessage { var to: Int }
    var stock = [0, 0]
    var known: Set<Int> = []
    var network = UnboundedNetwork<Parcel>(.unordered)
  }

  @Test(arguments: [33, 35, 512]) func aCountBeyondTheFirstCapacityIsTried(mark: Int) throws {
    let machine = Machine(Depot()) {
      Action("Order") { s in s.stock[0] = min(3, s.stock[0] + 1) }
      Action("Alarm") { s in
        s.network.count == mark && s.stock[0] == 3
      } then: { s in
        s.stock[1] = 1
      }
    } claims: {
      Always("no alarm") { s in s.stock[1] == 0 }
    }
    let result = try check(try machine.lowered(), seed: 0)
    #expect(result.isRefused && result.fault?.place == "action Alarm")
  }

  @Test(arguments: [-1, .min, .max]) func aKeyNeedNotBeAnIndex(key: Int) throws {
    let machine = Machine(Depot(known: [key])) {
      Action("Ship", for: 0..<2) { s, depot in s.network.send(.init(to: depot)) }
      Action("Store", receiving: \.network) { s, parcel in s.stock[parcel.to] = 1 }
    } claims: {
      Always("little stock") { s in s.stock.allSatisfy { $0 <= 1 } }
    }
    let result = try check(try machine.lowered(), seed: 0)
    #expect(result.verdict == .holds && result.facts.coreCount == 4)
  }

  /// Generic code copies only the active payload of a generic enum, and leaves garbage in the rest.
  @Test(.needs(.fullSize)) func aGenericStateKeepsItsMessagesCanonical() throws {
    let results = try [Ring(names: [4, 5, 6]).lowered(), Ring(names: ["a", "b", "c"]).lowered()].map {
      Checker($0, bounds: Bounds(maxDepth: 4)).check()
    }
    #expect(results.allSatisfy { $0.fault == nil } && results[0].distinctStates == results[1].distinctStates)
  }

  @Test(.needs(.fullSize)) func nodesInDictionariesAreReceivers() throws {
    let systems = [try Ring(names: [4, 5, 6]).lowered(), try Ring(names: ["a", "b", "c"]).lowered()]
    for system in systems {
      #expect(Receivers(system).all.count { !$0.elements.isEmpty } == 3)
      let result = try check(system, seed: 0)
      #expect(result.verdict == .holds, "\(result)")
      // A link is in round 0, 1 or 2, and in the first two of them the request has or has not been seen.
      #expect(result.facts.coreCount == 5 * 5 * 5)
    }

    let broken = try check(try Ring(names: ["a", "b", "c"], checksRound: false).lowered(), seed: 0)
    #expect(broken.counterexample?.steps.count == 5)
  }
}
