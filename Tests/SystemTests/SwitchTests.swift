import TestSupport
import Testing

@Suite(.timed) struct SwitchTests {
  /// A test that rewrites its expected text passes, so that must never happen by accident.
  @Test func zeroAndNothingMeanOff() {
    let environment = ["ONE": "1", "ZERO": "0", "EMPTY": ""]
    let on = ["ONE", "ZERO", "EMPTY", "UNSET"].filter { Switches.isOn($0, in: environment) }
    #expect(on == ["ONE"])
  }
}
