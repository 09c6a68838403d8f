import DistCheckStateSpace
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct GrowthWalkTests {
  /// One field changes after every eighth step, until it has done so `limit` times.
  private struct Drift: Specification {
    enum Field { case term, balance, clock, journal, optional, entry, wrapped, ghost }
    @propertyWrapper struct Boxed { var wrappedValue: Int }
    struct Node { var id = 1_000_000, term = 1 }
    struct State {
      var pause = 0
      var nodes = [Node(), Node()]
      var balance = 0
      var now = Duration.zero
      var journal: [Int] = []
      var lease: Int? = 0
      var versions = ["a": 0]
      @Boxed var epoch = 0
      @Ghost var steps = 0
    }

    var field = Field.term
    var limit = Int.max

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Wait") { s in s.pause = (s.pause + 1) % 8 }
      Action("Change", for: 0..<2) { s, n in
        s.pause == 7 && s.nodes[n].term < limit
      } then: { s, n in
        s.pause = 0
        switch field {
        case .term: s.nodes[n].term += 1
        case .balance: s.balance -= 10
        case .clock: s.now += .seconds(2)
        case .journal: s.journal.append(0)
        case .optional: s.lease! += 1
        case .entry: s.versions["a"]! += 1
        case .wrapped: s.epoch += 1
        case .ghost: s.$steps.update { $0 += 1 }
        }
      }
    }
    static var models: Models { [] }
  }

  private func remark(on specification: Drift) throws -> String? {
    GrowthWalk.run(on: try specification.lowered(), attempts: 16_000) { false }?.remark
  }

  @Test(.needs(.fullSize)) func aGrowingFieldIsNamedWithAConstraint() throws {
    let expected: [(Drift.Field, start: String, condition: String)] = [
      (.term, "nodes.term seems to grow", "s.nodes.allSatisfy { item in item.term <= 4 }"),
      (.balance, "balance seems to fall", "s.balance >= -30"),
      (.clock, "now seems to grow", "s.now <= .seconds(6)"),
      (.journal, "journal seems to grow", "s.journal.count <= 3"),
      (.optional, "lease seems to grow", "[s.lease].compactMap(\\.self).allSatisfy { item in item <= 3 }"),
      (.entry, "versions seems to grow", "s.versions.allSatisfy { item in item.value <= 3 }"),
      (.wrapped, "epoch seems to grow", "s.epoch <= 3"),
    ]
    for (field, start, condition) in expected {
      let remark = try #require(try remark(on: Drift(field: field)), "\(field)")
      #expect(remark.hasPrefix(start) && remark.hasSuffix("{ \(condition) }"), "\(remark)")
    }
  }

  private struct Resending: Specification {
    struct Ping: NetworkMessage { var number: Int }
    struct State: Variables {
      var replies = UnboundedNetwork<Ping>(.unordered)
      var requests = UnboundedNetwork<Ping>(.unordered)
    }

    var limit = Int.max
    var actions: Actions<State> {
      Action("Resend", for: 0..<8) { s, _ in
        s.requests.count < limit
      } then: { s, number in
        s.requests.send(Ping(number: number))
      }
      Action("Receive", receiving: \.requests) { _, _ in }
    }
    static var models: Models { [] }
  }

  @Test(.needs(.fullSize)) func aNetworkThatOverflowsIsNamed() throws {
    let remarks = try [Resending(), Resending(limit: 32)].map { GrowthWalk.run(on: try $0.lowered()) { false }?.remark }
    #expect(remarks[0]?.hasPrefix("requests may grow without bound: random steps put more than 32 messages") == true)
    #expect(remarks[0]?.hasSuffix("{ s.requests.count <= 3 }") == true)
    #expect(remarks[1] == nil)
  }

  @Test func aLargeBoundOrAGhostIsNoGrowth() throws {
    #expect(try remark(on: Drift(field: .term, limit: 100)) == nil)
    #expect(try remark(on: Drift(field: .ghost)) == nil)
  }
}
