import DistCheckExports
import DistCheckReporting
import TestSupport
import Testing

/// Reports stay within GitHub's size limits, and say what they omit.
@Suite(.timed) struct LimitTests {
  private func sarif(_ change: (inout SARIFLimits) -> Void) throws -> (size: Int, run: JSON) {
    var limits = SARIFLimits()
    change(&limits)
    let text = Fixture.run.sarif(version: "1", limits: limits)
    return (text.utf8.count, try #require(JSON(parsing: text))["runs"].array[0])
  }

  private func steps(_ result: JSON) -> [JSON] {
    result["codeFlows"].array.first?["threadFlows"].array[0]["locations"].array ?? []
  }

  @Test(arguments: 1...3) func findingsAndSteps(limit: Int) throws {
    let run = try sarif {
      $0.results = limit
      $0.steps = limit
    }.run
    #expect(run["results"].array.map { steps($0).count } == Array(repeating: limit, count: limit))
    #expect(steps(run["results"].array[0]).last?["executionOrder"] == 5)
    #expect(run["invocations"].description.contains("\(Fixture.names.count + 1 - limit) findings are left out"))
  }

  @Test func bytes() throws {
    let whole = try sarif { _ in }
    #expect(whole.run["invocations"].isNull)
    for limit in stride(from: 3_000, to: whole.size, by: Scale.size(small: 7_500, ci: 2_500)) {
      let (size, run) = try sarif { $0.bytes = limit }
      #expect(size <= limit && !run["invocations"].isNull && !run["results"].array.isEmpty)
    }
  }

  @Test func summary() {
    let run = Fixture.run
    let whole = run.markdown().utf8.count
    for limit in stride(from: 0, to: whole, by: Scale.size(small: 13_500, ci: 6_750, nightly: 450)) {
      let text = run.markdown(limit: limit)
      #expect(text.utf8.count <= limit && (limit == 0 || text.hasSuffix("left out, to fit the size limit.\n")))
    }
  }
}
