import DistCheckKernel
import DistCheck
import TestSupport
import Testing

/// Looking an instance up by its arguments must find what a scan of all instances finds.
@Suite(.timed) struct InstanceFinderTests {
  struct State {
    var names: Set<String> = ["x", "a name that is too long to be stored inline", "y"]
    var list = [3, 1, 3, 2]
    var table = ["k": 1, "l": 2]
  }

  private let machine = Machine(State()) {
    Action("one", for: ["a", "b", "a"]) { _, _ in }
    Action("two", for: 5..<8, ["a", "b"]) { _, _, _ in }
    Action("three", for: [[1], [1, 2]], Set(["p", "q", "r"]), [true, false]) { _, _, _, _ in }
    Action("identity first", for: Member.self, [-1, 7]) { _, _, _ in }
    Action("identity last", for: [-1, 7], Member.self) { _, _, _ in }
    Action("set", each: \State.names) { _, _ in }
    Action("list", each: \State.list) { _, _ in }
    Action("keys", each: { (s: State) in s.table.keys }) { _, _ in }
    Action("after one", for: [1, 2], each: { (s: State, least) in s.list.filter { $0 > least } }) { _, _, _ in }
    Action(
      "after two", for: Member.self, ["k", "m"], each: { (s: State, _, key) in s.table[key].map { [$0, 0] } ?? [] }
    ) {
      _, _, _, _ in
    }
  }

  @Test func findsWhatAScanFinds() throws {
    let system = try machine.lowered()
    let state = try #require(system.initialStates.first)
    for action in system.actions {
      let finder = try #require(InstanceFinder(action), "\(action.name)")
      let parameters = action.parameterTypes.indices
      let all = (0..<action.instanceCount(state)).map { ordinal in
        parameters.map { action.argument($0, of: ordinal, in: state) }
      }
      let existing = all.indices.filter { !all[$0].contains(nil) }
      #expect(existing.count > 1, "\(action.name)")

      for ordinal in existing {
        for known in 1..<1 << parameters.count {
          let wanted = parameters.map { known >> $0 & 1 == 1 ? all[ordinal][$0] : nil }
          var found: [Int] = []
          finder.forEachOrdinal(with: wanted, in: state) {
            found.append($0)
            return true
          }
          // Instances with the same arguments take the same step, so one of them is enough.
          let scanned = existing.map { all[$0] }.filter { zip($0, wanted).allSatisfy { $1 == nil || $0 == $1 } }
          #expect(Set(found.map { all[$0] }) == Set(scanned), "\(action.name), \(ordinal), \(known)")
        }
      }
    }
  }
}
