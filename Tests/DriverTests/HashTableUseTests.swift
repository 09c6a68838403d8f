import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct HashTableUseTests {
  @Test(arguments: [
    "Node.Set()", "model.faults([.crash: 1])", "log[at: 1]", "[a ? b : c]", "[f(x: 1)]", "\"Set\" /* Dictionary */",
    "FaultBudget(limits: [.crash: 1])", "let budget: FaultBudget = [.crash: 1]", "s.chance.draw([1: half, 2: half])",
  ])
  func similarCodeIsNoUse(code: String) { #expect(!HashTableUse.occurs(in: "func f() { \(code) }")) }

  @Test(arguments: [
    "Set(a)", "Swift.Set(a)", "let d = [\"a\": 1]", "for x in [1: 2] {}", "f([Int: Int?]())", "let limits = [0: 1]",
    "let faults = [0: 1]", "f(limits: [0: 1])", "func draw(_ odds: [Int: Int]) {}", "draw(f([0: 1]))",
  ])
  func aTemporaryIsFound(code: String) { #expect(HashTableUse.occurs(in: "let n = 1; func f() { \(code) }")) }
}
