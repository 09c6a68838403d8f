import DistCheckMessages
import DistCheckReporting
import Foundation
import TestSupport
import Testing

@Suite(.timed) struct ReportReadingTests {
  private let released = Checkout.root.appending(path: "Tests/PromiseTests/Released")

  @Test(arguments: ["distinctStates", "complete", "properties", "expectation", "seconds", "spec"])
  func aMissingKeyIsNotZero(key: String) {
    #expect(Report(Report.blank.json) == .blank)
    #expect(Report(Report.blank.json.without(key)) == nil)
    #expect(Report(Report.blank.json.replacing(key, by: .array([1]))) == nil)
  }

  /// Each kind of report object can be read even if it has only the keys that an earlier release wrote.
  @Test(arguments: ["6ba4e50", "8f98dbf", "4f62dfaa", "c4f61c70", "aa9174d5", "994b3caf", "1ceec305"])
  func keysOfReleasesSuffice(commit: String) throws {
    let types: [(marks: Set<Substring>, type: any JSONRecord.Type)] = [
      (["distinctStates", "schema"], Report.self), (["walks", "changePoints"], SimulationReport.self),
      (["proved", "schema"], ProofReport.self), (["valences"], OutcomesReport.self),
      (["comparisons"], AgreementReport.self),
      (["conflict"], ExplanationReport.self), (["temporal"], Report.Property.self), (["newStates"], Report.Action.self),
      (["token", "loop"], Report.Trace.self), (["title", "arguments"], Report.Step.self),
    ]
    let text = try String(contentsOf: released.appending(path: "\(commit)/keys.txt"), encoding: .utf8)
    var count = 0
    for keys in Set(text.split(separator: "\n").map { Set($0.split(separator: "\t").dropFirst(2)) }) {
      for (marks, type) in types where marks.isSubset(of: keys) {
        #expect(
          type.init(json: .object(type.blank.json.members.filter { keys.contains($0.key[...]) })) != nil, "\(type)")
        count += 1
      }
    }
    #expect(count >= 5)
  }
}
