import DistCheckKernel
import DistCheckReporting
@testable import DistCheckSearch
import DistCheck
import TestSupport
import Testing

/// What a report says about links that come from the fields `from` and `to`.
@Suite(.timed) struct InferredLinkTests {
  struct Letter: NetworkMessage {
    var from: Int
    var to: Int
    var text: String = ""
  }

  private func report(_ system: TransitionSystem) -> Report {
    Report(Checker(system).check(), specification: "", model: "", expectation: .blank)
  }

  private func links<Field>(_ field: Field) throws -> [String] {
    try report(Machine(Holder(field: field)) { Action("idle") { _ in } }.lowered()).remarks(.plain)
      .filter { $0.hasPrefix("links") }
  }

  // MARK: The line

  @Test func oneLineSaysWhatTheLinksAre() throws {
    enum Wrapped: NetworkMessage { case letter(Letter) }
    enum Mixed: NetworkMessage {
      case ask(from: String, to: String)
      case grant(to: Int), revoke(to: Int)
      case stop
    }
    struct Order: NetworkMessage { var to: Member }

    let pairs = "one for each pair of `from` and `to`"
    #expect(try links(Network<2, Letter>(.fifo)) == ["links of field: \(pairs)"])
    #expect(try links(["a": [UnboundedNetwork<Wrapped>(.fifo.losing)]]) == ["links of field: \(pairs)"])
    #expect(try links([Network<2, Letter>]()) == ["links of field, if it is .fifo: \(pairs)"])
    #expect(try links(Member.Map(Network<2, Order>(.fifo))) == ["links of field: one for each value of `to`"])
    #expect(
      try links(Network<2, Mixed>(.fifo)) == [
        "links of field: \(pairs); one for each value of `to` in grant, revoke; one for all other messages"
      ])
  }

  @Test func linksThatAreNotInferredGetNoLine() throws {
    struct Declared: NetworkMessage {
      var from: Int
      var to: Int
      var link: Int { to }
    }
    #expect(try links(Network<2, Letter>(.unordered)).isEmpty)
    #expect(try links(Network<2, Declared>(.fifo)).isEmpty)
    #expect(try links(Network<2, Packet<Member, Bool>>(.fifo)).isEmpty)
  }

  // MARK: A link of another type

  @Test func aStoredLinkOfAnotherTypeIsRefusedOnlyWhereItMatters() throws {
    struct Topical: NetworkMessage { var link: String }
    struct Narrow: NetworkMessage { var from: Int, to: Int, link: UInt8 }
    struct Numbered: NetworkMessage { var from: Int, to: Int, link: Int }

    let error = #expect(throws: SpecificationError.self) { try links([Network<2, Topical>(.fifo)]) }
    #expect(error?.description.hasPrefix("State.field: a .fifo network cannot use Topical.link") == true)
    #expect(throws: SpecificationError.self) { try links(Network<2, Narrow>(.fifo)) }
    #expect(try links(Network<2, Topical>(.unordered)).isEmpty)
    #expect(try links(Network<2, Numbered>(.fifo)).isEmpty)
    #expect(
      try links(Network<2, Topical>?.none)
        == ["links of field, if it is .fifo: one for all messages; the link in Topical is not used"])
  }

  @Test func aLinkInAPayloadIsReportedAsUnused() throws {
    struct Frame { var link: Int, size: Int }
    enum Labelled: NetworkMessage { case up, down(from: Int, to: Int, link: String) }
    enum Framed: NetworkMessage { case frame(Frame) }
    #expect(try links(Network<2, Labelled>(.fifo)).first?.hasSuffix("; the link in down is not used") == true)
    #expect(
      try links(Network<2, Framed>(.fifo)) == ["links of field: one for all messages; the link in Frame is not used"])
  }

  // MARK: Requests and replies

  struct Exchange {
    var clock: Int = 0
    var sent: Int = 0
    var pending: Int = 0
    var network: Network<4, Letter> = Network(.fifo)
  }

  enum Answer { case atOnce, later, never }

  /// Client 0 sends two different requests, once the clock has reached `start`.
  private func exchange(server: Int, _ answer: Answer, start: Int = 0) throws -> CheckResult {
    try check(
      Machine(Exchange()) {
        Action("tick") { s in
          s.clock < start
        } then: { s in
          s.clock += 1
        }
        for (number, text) in ["get", "put"].enumerated() {
          Action(text) { s in
            s.clock == start && s.sent == number
          } then: { s in
            s.sent += 1
            s.network.send(Letter(from: 0, to: server, text: text))
          }
        }
        Action("take", receiving: \.network) { s, letter in
          guard letter.text != "ok" else { return }
          if answer == .atOnce { s.network.send(Letter(from: server, to: 0, text: "ok")) }
          if answer == .later { s.pending += 1 }
        }
        Action("answer") { s in
          s.pending > 0
        } then: { s in
          s.pending -= 1
          s.network.send(Letter(from: server, to: 0, text: "ok"))
        }
      })
  }

  @Test(arguments: [Answer.atOnce, .later, .never]) func messagesBetweenEqualNumbersNeedALink(answer: Answer) throws {
    let shared = try exchange(server: 0, answer)
    #expect(shared.verdict == .specificationError && shared.fault?.place == "State.network")
    #expect(shared.fault?.trace?.steps.map(\.title) == ["Initial state", "get", "put"])
    #expect(shared.fault?.fault.message.contains("`from` and `to` can be the same number") == true)
    #expect(try exchange(server: 1, answer).holds)
  }

  @Test func aSharedLinkIsFoundAfterManySteps() throws {
    #expect(try exchange(server: 0, .atOnce, start: 5_000).fault?.trace?.steps.count == 5_003)
  }

  /// Sends the messages in one step, on a network that may get its transport in the same step.
  private func post<Message: NetworkMessage>(
    _ messages: Message..., startingAs transport: Transport = .fifo, isFIFO: Bool = true
  ) throws -> CheckResult {
    try check(
      Machine(Holder(field: Network<2, Message>(transport))) {
        Action("send") { s in
          s.field.isEmpty
        } then: { s in
          if isFIFO && !transport.isFIFO { s.field = Network(.fifo) }
          for message in messages { s.field.send(message) }
        }
      })
  }

  @Test func onlyDifferentMessagesOnAnUncertainLinkAreRefused() throws {
    struct Renamed: NetworkMessage { var sender: Int, receiver: Int }
    enum Mailed: NetworkMessage { case ask(to: String), tell(to: String), beat(from: Int) }

    let renamed = try post(Renamed(sender: 0, receiver: 1), Renamed(sender: 0, receiver: 2))
    #expect(
      renamed.fault?.fault.message
        == "(sender: 0, receiver: 2) cannot overtake (sender: 0, receiver: 1), but only because messages that lack "
        + "`from` or `to` share a link. If the real system has one queue for all messages, add `var link: Int { 0 }` to "
        + "Renamed. Otherwise add the fields `from` and `to`, or let `link` number the connections")
    #expect(try post(Renamed(sender: 0, receiver: 1), Renamed(sender: 0, receiver: 1)).holds)
    #expect(try post(Mailed.ask(to: "a"), .tell(to: "a")).verdict == .specificationError)
    #expect(try post(Mailed.ask(to: "a"), .tell(to: "b")).holds)
    #expect(try post(Mailed.beat(from: 0), .beat(from: 1)).verdict == .specificationError)
    #expect(try post(Mailed.beat(from: 0), .beat(from: 1), startingAs: .unordered, isFIFO: false).holds)
    #expect(try post(Mailed.beat(from: 0), .beat(from: 1), startingAs: .unordered).verdict == .specificationError)
  }

  @Test func identitiesAndDeclaredLinksAreCertain() throws {
    struct Typed: NetworkMessage { var from: Member, to: Member, number: Int }
    struct Declared: NetworkMessage {
      var number: Int
      var link: Int { 0 }
    }
    #expect(try post(Typed(from: 0, to: 0, number: 1), Typed(from: 0, to: 0, number: 2)).holds)
    #expect(try post(Declared(number: 1), Declared(number: 2)).holds)
  }

  @Test func aProofNeedsCertainLinks() throws {
    struct Typed: NetworkMessage { var from: Member, to: Member }
    func system<Field>(_ field: Field) throws -> TransitionSystem {
      try Machine(Holder(field: field)) { Action("idle") { _ in } }.lowered()
    }
    let error = #expect(throws: SpecificationError.self) { try system(Network<2, Letter>(.fifo)).requireCertainLinks() }
    #expect(error?.description.hasPrefix("State.field: a proof needs to know which messages keep their order") == true)
    try system(Network<2, Typed>(.fifo)).requireCertainLinks()
    try system(Network<2, Letter>(.unordered)).requireCertainLinks()
  }

  // MARK: Overtaking

  enum Command: NetworkMessage { case credit(to: Int), move(from: Int, to: Int) }

  struct Stream {
    var hasSent: Bool = false
    var applied: [String] = []
    var stream: Network<3, Command>

    /// The links sort these messages in another order.
    mutating func send() {
      hasSent = true
      for command in [Command.move(from: 1, to: 0), .credit(to: 1), .credit(to: 0)] { stream.send(command) }
    }
  }

  struct Bank: Specification {
    typealias State = Stream
    var forbidden: [String] = []
    var transport: Transport = .fifo
    var isPreloaded: Bool = false

    var start: Stream {
      var state = Stream(stream: Network(transport))
      if isPreloaded { state.send() }
      return state
    }
    var initial: Initial<Stream> { start }
    var actions: Actions<Stream> {
      Action("send") { s in
        !s.hasSent
      } then: { s in
        s.send()
      }
      On("credit", \.stream, Command.credit) { s, account in s.applied.append("+\(account)") }
      On("move", \.stream, Command.move) { s, _, _ in s.applied.append("move") }
      Action("lose", losing: \.stream)
    }
    var properties: Properties<Stream> { Always("order") { s in s.applied != forbidden } }
    func mayStop(_ s: Stream) -> Bool { true }
  }

  private func overtaking(of forbidden: [String], isPreloaded: Bool, on transport: Transport = .fifo) throws -> String?
  {
    let bank = Bank(forbidden: forbidden, transport: transport, isPreloaded: isPreloaded)
    let trace = try #require(report(bank.lowered()).counterexample)
    #expect(trace.json["overtaking"].string == trace.overtaking)
    return trace.overtaking
  }

  @Test(arguments: [false, true]) func aCounterexampleSaysWhichMessageOvertakes(isPreloaded: Bool) throws {
    #expect(
      try overtaking(of: ["move", "+0"], isPreloaded: isPreloaded)
        == "in step \(isPreloaded ? 3 : 4), credit(to: 0) overtakes credit(to: 1), because `from` and `to` put "
        + "them on different links of stream. Only if the real system has one queue for all messages, declare "
        + "`var link: Int { 0 }` in Command"
    )
    #expect(try overtaking(of: ["move", "+1", "+0"], isPreloaded: isPreloaded) == nil)
    #expect(try overtaking(of: ["move", "+0"], isPreloaded: isPreloaded, on: .unordered) == nil)
  }

  @Test func theOrderOfAStoredInitialStateIsNotGuessed() throws {
    let bank = Bank(forbidden: ["move", "+1", "+0"], isPreloaded: true)
    var machine = Machine<Stream>()
    machine.first = [bank.start]
    machine.steps = { bank.actions }
    machine.claims = { bank.properties }
    #expect(try #require(report(machine.lowered()).counterexample).overtaking == nil)
  }

  @Test func aDuplicateCanOvertake() throws {
    let sentence = try overtaking(of: ["+0", "+0"], isPreloaded: false, on: .fifo.duplicating)
    #expect(sentence?.hasPrefix("in step 3, credit(to: 0) overtakes move(from: 1, to: 0)") == true)
  }

  /// The letter to node 2 overtakes first, but only the order in which node 1 gets its letters matters.
  @Test func aPairWithOneReceiverIsPreferred() throws {
    struct Post {
      var letters = Network<3, Letter>(.fifo)
      var taken: [String] = []
    }
    let machine = Machine(Post()) {
      Action("send") { s in
        s.letters.isEmpty && s.taken.isEmpty
      } then: { s in
        s.letters.send(Letter(from: 0, to: 1, text: "a"))
        s.letters.send(Letter(from: 0, to: 2, text: "b"))
        s.letters.send(Letter(from: 2, to: 1, text: "c"))
      }
      Action("take", receiving: \.letters) { s, letter in s.taken.append(letter.text) }
    } claims: {
      Always("order") { s in s.taken != ["b", "c"] }
    }
    let sentence = try #require(try Checker(machine.lowered()).check().description.firstMatch(of: /in step .*/))
    #expect(sentence.0.hasPrefix(#"in step 4, (from: 2, to: 1, text: "c") overtakes (from: 0, to: 1, text: "a")"#))
  }

  @Test func aLostMessageOvertakesNothing() throws {
    let machine = Machine(Stream(stream: Network(.fifo.losing))) {
      Action("send") { s in
        !s.hasSent
      } then: { s in
        s.send()
      }
      Action("lose", losing: \.stream)
    } claims: {
      Always("kept") { s in !s.hasSent || s.stream.contains(.credit(to: 0)) }
    }
    #expect(try #require(report(machine.lowered()).counterexample).overtaking == nil)
  }

  @Test(arguments: [("b", true), ("a", false)])
  func overtakingIsFoundInACollectionOfNetworks(first: String, overtakes: Bool) throws {
    struct Regions {
      var networks: [Network<2, Letter>] = []
      var taken: [String] = []
    }
    let machine = Machine(Regions()) {
      Action("open") { s in
        s.networks.isEmpty
      } then: { s in
        s.networks.append(Network(.fifo))
        s.networks[0].send(Letter(from: 1, to: 2, text: "a"))
        s.networks[0].send(Letter(from: 0, to: 2, text: "b"))
      }
      Action("take", for: 0..<1, each: { s, _ in s.networks.isEmpty ? Network(.fifo) : s.networks[0] }) {
        s, _, letter in
        s.networks[0].remove(letter)
        s.taken.append(letter.text)
      }
    } claims: {
      Always("first") { s in s.taken != [first] }
    }
    let result = try Checker(machine.lowered()).check()
    #expect(result.verdict == .violated)
    #expect(result.description.contains(#"(from: 0, to: 2, text: "b") overtakes"#) == overtakes)
  }
}
