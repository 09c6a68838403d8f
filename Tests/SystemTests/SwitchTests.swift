import TestSupport
import Testing

@Suite(.timed) struct SwitchTests {
  /// A test always passes when it rewrites its expected output, so a switch must never be turned on by accident.
  @Test func zeroAndNothingMeanOff() {
    let environment = ["ONE": "1", "ZERO": "0", "EMPTY": ""]
    let on = ["ONE", "ZERO", "EMPTY", "UNSET"].filter { Switches.isOn($0, in: environment) }
    #expect(on == ["ONE"])
  }
}
