import DistCheckKernel
@testable import DistCheckSearch
import DistCheck
import TestSupport
import Testing

/// Up to 0.4.2, a `.fifo` network kept all messages in one order. What those releases stored must still open.
@Suite(.timed) struct SingleOrderTests {
  protocol Mail: NetworkMessage, SendableMetatype {
    init(from: Int, to: Int)
    var to: Int { get }
  }

  struct Letter: Mail {
    var from: Int
    var to: Int
  }

  /// A message that behaves as `Letter` did then.
  struct QueuedLetter: Mail {
    var from: Int
    var to: Int
    var link: Int { 0 }
  }

  /// A network whose messages were sent in the opposite order to that of their links.
  private static func filled<Message: Mail>(_ receivers: [Int] = [3, 2, 1]) -> Network<3, Message> {
    var network = Network<3, Message>(.fifo)
    for receiver in receivers { network.send(Message(from: 0, to: receiver)) }
    return network
  }

  // MARK: Tokens

  enum Place: CaseIterable { case initialState, array, optional }

  struct Post<Message: Mail> {
    var received: Int = 0
    var network: Network<3, Message> = Network(.fifo)
    var spare: Network<3, Message>?
    var regions: [Network<3, Message>] = []
  }

  /// The initial states are computed on demand, as those of a real specification are.
  struct Office<Message: Mail>: Specification {
    typealias State = Post<Message>
    var place: Place = .array

    var initial: Initial<State> {
      State(network: filled(place == .initialState ? [1, 2, 3] : []))
      State(network: filled(place == .initialState ? [3, 2, 1] : [4]))
    }

    var actions: Actions<State> {
      Action("open") { s in
        place != .initialState && s.spare == nil && s.regions.isEmpty
      } then: { s in
        if place == .array { s.regions.append(filled()) } else { s.spare = filled() }
      }
      Action("receive", receiving: \.network) { s, m in s.received = 10 * s.received + m.to }
      Action("take", for: 0..<1, each: { s, _ in s.spare ?? (s.regions.isEmpty ? Network(.fifo) : s.regions[0]) }) {
        s, _, m in
        if place == .array { s.regions[0].remove(m) } else { s.spare?.remove(m) }
        s.received = 10 * s.received + m.to
      }
    }

    var properties: Properties<State> { Always("order") { s in s.received != 321 } }
    func mayStop(_ s: State) -> Bool { true }
  }

  @Test(arguments: Place.allCases) func aTokenReplaysTheSameSteps(place: Place) throws {
    let old = try Office<QueuedLetter>(place: place).lowered()
    let new = try Office<Letter>(place: place).lowered()
    let before = try #require(Checker(old).check().properties[0].trace)

    let released = ReplayToken(before.token.path, failing: nil, fingerprint: old.basicFingerprint)
    let replay = try Checker(new).replay(released)
    #expect(replay.trace.steps.map(\.title) == before.steps.map(\.title))
    #expect(replay.trace.token.path != before.token.path)
    #expect(replay.violated == ["order"])
  }

  // MARK: Logs

  private static func value<Field>(of field: Field) -> Value {
    let system = try? Machine(Holder(field: field)) { Action("idle") { _ in } }.lowered()
    return system.map { $0.layout.value(at: $0.initialStates[0]).parts()[0].value } ?? .absent
  }

  @Test func theTextOfOneQueueDescribesItsLinks() throws {
    let system = try Office<Letter>(place: .array).lowered()
    func describes(_ text: String, _ value: some Any) -> Bool {
      Releases.text(text, describes: Self.value(of: value), of: system)
    }
    func text(_ receivers: [Int]) -> String {
      Self.value(of: Self.filled(receivers) as Network<3, QueuedLetter>).description
    }

    let network: Network<3, Letter> = Self.filled([2, 1, 2])
    #expect(Self.value(of: network).description != text([2, 1, 2]))
    #expect(describes(text([2, 1, 2]), network))
    #expect(describes("[\(text([2, 1, 2])), [], \(text([1, 2, 2]))]", [network, Self.filled([]), network]))
    for wrong in [[2, 1], [2, 1, 1], [2, 2, 3], []] { #expect(!describes(text(wrong), network)) }
    #expect(!describes(text([2, 1, 2]) + ", []", network))
  }

  @Test func theOrderOnEachLinkIsCompared() throws {
    enum Word: NetworkMessage { case go, goOn, tell(to: Int) }
    var network = Network<3, Word>(.fifo)
    for word in [Word.tell(to: 1), .goOn, .go] { network.send(word) }
    let system = try Office<Letter>(place: .array).lowered()
    #expect(Releases.text("[tell(to: 1), goOn, go]", describes: Self.value(of: network), of: system))
    #expect(!Releases.text("[tell(to: 1), go, goOn]", describes: Self.value(of: network), of: system))
  }

  // MARK: Checkpoints

  /// The search erases the dead local, so it stores narrower states than the system has.
  struct Senders<Message: Mail>: Specification {
    typealias Client = ID<Clients, 2>
    struct Locals: Variables { var unread: Int = 0 }
    struct State {
      var client = Client.Processes<Locals>()
      var received: Int = 0
      var network: Network<2, Message> = Network(.fifo)
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Role(\.client) {
        Line("note") { _, me in me.unread = 1 }
        Line("send") { s, me in s.network.send(Message(from: me.id.index, to: me.id.index + 1)) }
      }
      Action("receive", receiving: \.network) { s, m in s.received = 10 * s.received + m.to }
    }

    var properties: Properties<State> { Always("true") { _ in true } }
    func mayStop(_ s: State) -> Bool { true }
  }

  @Test func aCheckpointOfARoleStartsAgain() throws {
    let workspace = try Workspace()
    var options = SearchOptions()
    options.checkpoint = CheckpointOptions(folder: workspace.folder.path)
    let first = try Checker(Senders<QueuedLetter>().lowered(), bounds: Bounds(maxDepth: 6), options: options).check()
    let new = try Senders<Letter>().lowered()
    try #require(first.checkpoint?.isWritten == true && first.stateBits != new.packing.bits)

    let resumed = try Checker(new).resume(from: workspace.folder.path)
    #expect(resumed.verdict == .holds)
    #expect(try resumed.generatedStates == Checker(Senders<Letter>().lowered()).check().generatedStates)
  }
}
