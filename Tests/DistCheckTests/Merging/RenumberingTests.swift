import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckLanguage

@Suite(.timed) struct RenumberingTests {
  @Test func skippingNeedlessWorkChangesNoRank() {
    let sites = (0..<4).map { Normalizer.CounterSite(offset: $0, tests: .init(lasting: [])) }
    let types = [Array(sites[..<3]), [sites[3]]].map { UnsafeBufferPointer(lasting: $0) }
    let normalizer = Normalizer(
      constants: .init(lasting: []), ghosts: .init(lasting: []), counters: .init(lasting: types))
    let values: [UInt8] = [0, 1, 2, 3, 63, 64, 192, 193]

    for combination in 0..<4_096 {
      var expected: [UInt8] = (0..<4).map { (site: Int) in values[(combination >> (3 * site)) % 8] }
      var actual = expected
      normalizer.renumber(&expected)
      normalizer.renumberIfNeeded(&actual)
      #expect(actual == expected)
    }
  }
}
