import Testing

@testable import DistCheckFormulas

struct OverflowTests {
  @Test func productsOverflowAsInSwift() {
    let terms = Terms()
    let a = terms.variable("a", width: 64, 0...UInt64.max)
    let b = terms.variable("b", width: 64, 0...UInt64.max)
    let signed = terms.overflowsSigned(a, times: b)
    let unsigned = terms.overflowsUnsigned(a, times: b)
    var evaluation = Evaluation(of: [signed, unsigned], terms)
    let amounts: [Int] = [0, 1, 2, 3, 1 << 31, 3_037_000_499, 3_037_000_500, 1 << 32, .max / 3, 1 << 62, .max]
    let numbers = amounts + amounts.map { -$0 } + [.min]
    for first in numbers {
      for second in numbers {
        let one = UInt64(truncatingIfNeeded: first)
        let other = UInt64(truncatingIfNeeded: second)
        evaluation.run([one, other])
        #expect((evaluation[signed] == 1) == first.multipliedReportingOverflow(by: second).overflow)
        #expect((evaluation[unsigned] == 1) == one.multipliedReportingOverflow(by: other).overflow)
      }
    }
  }
}
