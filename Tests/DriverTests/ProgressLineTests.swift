import Testing

@testable import DistCheckDriver

@Suite struct ProgressLineTests {
  private func text(detail: String = "", after time: Duration, columns: Int = 80) -> String {
    ProgressLine.text(
      head: "[0/2 done, 4 s] five", detail: detail, compilation: ("lock.swift with optimisation", time),
      columns: columns)
  }

  @Test func aCompilationShowsItsTimeAfterTwoSeconds() {
    #expect(text(after: .milliseconds(100)) == "[0/2 done, 4 s] five")
    #expect(text(after: .seconds(1)) == "[0/2 done, 4 s] five: compiling lock.swift with optimisation …")
    #expect(text(after: .seconds(3)) == "[0/2 done, 4 s] five: compiling lock.swift with optimisation … 3 s")
    #expect(text(detail: "9 states", after: .seconds(3)) == "[0/2 done, 4 s] five: 9 states")
  }

  @Test func aNarrowTerminalKeepsTheTime() {
    #expect(text(after: .seconds(12), columns: 48) == "[0/2 done, 4 s] five: compiling lock.swift… 12 s")
  }
}
