import DistCheckReporting
import TestSupport
import Testing

@testable import DistCheckExports

@Suite(.timed) struct SummaryRowTests {
  private func lines(causes: Int) -> [String] {
    let row = SummaryRow(
      mark: .holds, name: "safe", result: "2 models", details: (1...causes).map { "skipsCheck\($0)=true" },
      separator: ";", detailsHeading: "and fails with")
    return row.lines(nameWidth: 24, .plain, columns: 70)
  }

  @Test func aShortListStaysInItsColumn() {
    #expect(
      lines(causes: 2) == [
        "  ✓ safe                      2 models  skipsCheck1=true;",
        "                                        skipsCheck2=true",
      ])
  }

  @Test func aLongListMovesBelowItsRow() {
    #expect(
      lines(causes: 5) == [
        "  ✓ safe                      2 models",
        "      and fails with skipsCheck1=true; skipsCheck2=true;",
        "      skipsCheck3=true; skipsCheck4=true; skipsCheck5=true",
      ])
  }
}
