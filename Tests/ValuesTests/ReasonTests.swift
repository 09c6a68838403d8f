import DistCheckKernel
import DistCheck
import TestSupport
import Testing

/// Tests that the reason for a violation names only the elements of a collection that matter.
@Suite(.timed) struct ReasonTests {
  struct Node { var isLeader = false, steps = 0 }

  private func reasons<State>(_ machine: Machine<State>) throws -> [String] {
    try #require(try check(machine).properties.first?.trace).reasons
  }

  @Test func fieldsOfElements() throws {
    let machine = Machine(Holder(field: [Node(), Node(), Node()])) {
      Action("Lead", for: 1...2) { s, n in s.field[n] = Node(isLeader: true, steps: 1) }
    } claims: {
      Always("one") { s in s.field.count(where: \.isLeader) < 2 }
    }
    #expect(try reasons(machine) == ["because field[1].isLeader = true and field[2].isLeader = true"])
  }

  @Test func entriesOfADictionary() throws {
    let machine = Machine(Holder(field: ["ann": 0, "bob": 0])) {
      Action("Charge") { s in s.field["bob"]! += 1 }
    } claims: {
      Always("once") { s in s.field.values.allSatisfy { $0 < 2 } }
    }
    #expect(try reasons(machine) == [#"because field["bob"] = 2"#])
  }

  @Test func elementsOfALog() throws {
    let machine = Machine(Holder(field: [7])) {
      Action("Append") { s in s.field.append(1) }
    } claims: {
      Always("distinct") { s in Set(s.field).count == s.field.count }
    }
    #expect(try reasons(machine) == ["because field contains 1, 1"])
  }

  @Test func anElementInTheWrongPlace() throws {
    let machine = Machine(Holder(field: [0])) {
      Action("Append") { s in s.field.append(s.field.count % 2) }
    } claims: {
      Always("counts") { s in s.field == Array(s.field.indices) }
    }
    #expect(try reasons(machine) == ["because field[2] = 0"])
  }

  @Test func theChangeThatViolatesAStepProperty() throws {
    let machine = Machine(Holder(field: [0, 1])) {
      Action("Swap") { s in s.field.reverse() }
    } claims: {
      Step("grows") { old, new in new.field[1] >= old.field[1] }
    }
    #expect(try reasons(machine) == ["because field[1] changed from 1 to 0"])
  }
}
