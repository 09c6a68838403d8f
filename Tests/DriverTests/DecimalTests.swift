import DistCheckReporting
import TestSupport
import Testing

/// Tests how the bounds of a quantity are printed.
@Suite(.timed) struct DecimalTests {
  @Test func decimalsAreRoundedOutward() {
    #expect([decimal(0.1, .down), decimal(0.1, .up), decimal(0.1)] == ["0.09999999", "0.1000001", "0.1"])
    #expect([decimal(1, .up), decimal(-2 / 3, .down), decimal(999.99999, .up)] == ["1", "-0.6666667", "1000"])
    #expect([decimal(4.48205879e-8), decimal(1.9e30), decimal(1234567.89)] == ["4.482059e-8", "1.9e30", "1234568"])
  }
}
