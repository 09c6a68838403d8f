import DistCheck
import TestSupport
import Testing

/// Tests the search's interface to a user-defined object type. `HistoryObjectTests` tests the whole command.
@Suite(.timed) struct ObjectHostTests {
  /// A type can conform to both protocols without implementing `otherOutcomes(of:)`, although both provide a default.
  private struct Toggle: RecordedObject, SequentialObject {
    var isOn = false

    mutating func apply(_ operation: Bool) -> Bool {
      isOn.toggle()
      return isOn
    }

    static func operation(of call: RecordedCall) -> Bool { true }
    static func response(_ result: LogValue, to operation: Bool) throws -> Bool { try result.boolean }
  }

  /// A step adds one or two, and returns nothing. A read returns the sum.
  private struct Walk: RecordedObject {
    var sum = 0

    mutating func apply(_ isRead: Bool) -> Int? {
      if !isRead { sum += 1 }
      return isRead ? sum : nil
    }

    func otherOutcomes(of isRead: Bool) -> [(object: Walk, response: Int?)] {
      isRead ? [] : [(Walk(sum: sum + 2), nil)]
    }

    static func operation(of call: RecordedCall) -> Bool { call.name == "read" }
    static func response(_ result: LogValue, to isRead: Bool) throws -> Int? { isRead ? try result.integer : nil }
  }

  private func host<Object>(_: Object.Type, _ calls: [String]) -> ObjectHost<Object> {
    let host = ObjectHost<Object>()
    host.forget(operationsToo: true)
    for call in calls {
      var kind = -1
      _ = host.add("{\(call)}", &kind)
      #expect(kind == 0)
    }
    return host
  }

  @Test func equalStatesHaveEqualNumbers() {
    let host = host(Toggle.self, [#""f":"flip","result":true"#, #""f":"flip""#])
    let on = host.state(after: 0, in: 0)
    #expect(on > 0 && host.state(after: 0, in: on) == -1 && host.state(after: 1, in: on) == 0)
  }

  /// After n steps the sum is between n and 2n.
  @Test func allOutcomesAreKept() {
    let host = host(Walk.self, [#""f":"step","result":null"#] + (0...50).map { #""f":"read","result":\#($0)"# })
    var state = 0
    for steps in 1...20 {
      state = host.state(after: 0, in: state)
      #expect((0...50).filter { host.state(after: $0 + 1, in: state) >= 0 } == Array(steps...2 * steps))
    }
  }
}
