import DistCheckKernel
@testable import DistCheckSearch
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct AddressTests {
  struct Letter: NetworkMessage {
    var from: Int
    var to: Int
    var number: Int = 0
  }

  enum Mixed: NetworkMessage, Equatable {
    case request(from: ID<Clients, 2>, to: ID<Servers, 2>)
    case reply(from: ID<Servers, 2>, to: ID<Clients, 2>)
    case grant(to: Int), revoke(to: Int, term: Int)
    case beat(from: Int)
    case stop, wait(Int)
  }

  private func deliverable<Message>(_ messages: Message..., on: Transport = .fifo) -> [Message]
  where Message: NetworkMessage {
    var network = Network<8, Message>(on)
    for message in messages { network.send(message) }
    return (0..<network.choiceCount).compactMap { network.choice(at: $0) }
  }

  // MARK: Links

  @Test func addressesOfDifferentTypesAreDifferent() {
    #expect(deliverable(Mixed.request(from: 0, to: 0), .reply(from: 0, to: 0)).count == 2)
    #expect(deliverable(Mixed.grant(to: 0), .request(from: 0, to: 0), .stop).count == 3)
  }

  @Test func messagesWithTheSamePartialAddressShareAnOrder() {
    #expect(deliverable(Mixed.revoke(to: 1, term: 2), .grant(to: 1)) == [.revoke(to: 1, term: 2)])
    #expect(deliverable(Mixed.revoke(to: 1, term: 2), .grant(to: 2)).count == 2)
    #expect(deliverable(Mixed.wait(1), .stop, .beat(from: 0), .wait(0)) == [.wait(1)])
    #expect(deliverable(Mixed.beat(from: 1), .beat(from: 0)) == [.beat(from: 1)])
  }

  @Test func theOnlyCaseWithAPayloadIsRecognised() {
    enum Optionals: NetworkMessage, Equatable { case data(from: Int?, to: Int?), stop, go, pause }
    enum Flags: NetworkMessage, Equatable { case data(from: Bool, to: Bool), stop, go, pause }
    enum Lone: NetworkMessage, Equatable { case data(to: Int) }

    #expect(deliverable(Optionals.go, .data(from: nil, to: 0), .data(from: 0, to: nil), .stop, .pause).count == 3)
    #expect(deliverable(Flags.go, .data(from: false, to: true), .data(from: true, to: true), .stop).count == 3)
    #expect(deliverable(Lone.data(to: 1), .data(to: 2), .data(to: 1)).count == 2)
  }

  @Test func aDeclaredLinkWins() {
    struct Channelled: NetworkMessage {
      var from: String
      var to: String
      var link: Int { Int(to)! % 2 }
    }
    let sent = deliverable(
      Channelled(from: "a", to: "1"), Channelled(from: "b", to: "3"), Channelled(from: "a", to: "2"))
    #expect(sent.map(\.to) == ["2", "1"])
  }

  @Test func contentIsNotAnAddress() {
    struct Order: NetworkMessage {
      var serial: Int
      var transfer: Letter
    }
    let orders = (0..<2).map { Order(serial: $0, transfer: Letter(from: $0, to: 2)) }
    #expect(deliverable(orders[0], orders[1]).map(\.serial) == [0])
  }

  // MARK: What earlier releases stored

  /// A message that behaves as `Letter` did in release 994b3caf.
  struct QueuedLetter: NetworkMessage {
    var from: Int
    var to: Int
    var number: Int = 0
    var link: Int { 0 }
  }

  struct Post<Message: NetworkMessage> {
    var hasSent: Bool = false
    var received: Int = 0
    var network: Network<3, Message> = Network(.fifo)
  }

  /// Sends three messages, in the opposite order to that of their links. It is wrong to receive them in that order.
  private func post<Message>(_ make: @escaping (Int) -> Message, number: @escaping (Message) -> Int) throws
    -> TransitionSystem where Message: NetworkMessage
  {
    try Machine(Post<Message>()) {
      Action("send") { s in
        !s.hasSent
      } then: { s in
        s.hasSent = true
        for number in [3, 2, 1] { s.network.send(make(number)) }
      }
      Action("receive", receiving: \.network) { s, m in s.received = 10 * s.received + number(m) }
    } claims: {
      Always("overtaken") { s in s.received != 321 }
    }.lowered()
  }

  private func systems() throws -> (old: TransitionSystem, new: TransitionSystem) {
    (
      try post({ QueuedLetter(from: 0, to: $0) }, number: \.to), try post({ Letter(from: 0, to: $0) }, number: \.to)
    )
  }

  @Test func aTokenFromOneQueueReplaysTheSameSteps() throws {
    let (old, new) = try systems()
    let before = try #require(Checker(old).check().properties[0].trace)
    let now = try #require(Checker(new).check().properties[0].trace)
    #expect(before.token.path != now.token.path)

    let released = ReplayToken(before.token.path, failing: nil, fingerprint: old.basicFingerprint)
    for token in [released, now.token] {
      let replay = try Checker(new).replay(token)
      #expect(replay.trace.steps.map(\.title) == before.steps.map(\.title))
      #expect(replay.violated == ["overtaken"])
    }
  }

  @Test(arguments: [true, false]) func onlyACheckpointFromOneQueueStartsAgain(isOld: Bool) throws {
    var (old, new) = try systems()
    old.properties = []
    new.properties = []
    let workspace = try Workspace()
    var options = SearchOptions()
    options.checkpoint = CheckpointOptions(folder: workspace.folder.path)
    let first = Checker(isOld ? old : new, bounds: Bounds(maxDepth: 4), options: options).check()
    try #require(first.checkpoint?.isWritten == true)

    let stored = StoredCheckpoint(folder: workspace.folder.path, erasureNote: nil)
    #expect(try Releases.missedSteps(of: new, in: stored) == isOld)
    // The initial state, and each sequence of up to three different messages.
    #expect(try Checker(new).resume(from: workspace.folder.path).distinctStates == 1 + 1 + 3 + 6 + 6)
  }
}
