import DistCheckConformance
import DistCheckMessages
import DistCheckReporting
import TestSupport
import Testing

@testable import DistCheck
@testable import DistCheckMappings

/// Tests trace validation on random logs that have vector clocks and shuffled lines.
@Suite(.timed) struct ClockOrderTests {
  private struct Counting: Specification {
    typealias Node = ID<Nodes, 4>
    struct State: Variables { var count = Node.Map<UInt8>(0) }
    var actions: Actions<State> { Action("Count", for: Node.self) { s, n in s.count[n] += 1 } }
    var interchangeable: Interchangeable { Node.self }
  }

  private struct Mapping: LogMapping {
    typealias Spec = Counting
    var order: LogOrder { .partial() }

    func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
      let node = try line["node"].as(Spec.Node.self)
      let clock = try line["clock"].elements.map { try $0.integer }
      event.process = try line["node"].name
      event.clock = Dictionary(uniqueKeysWithValues: clock.indices.map { ("\($0)", clock[$0]) })
      event.is("Count", node)
      event.after("count", is: UInt8(try line["count"].integer)) { s in s.count[node] }
    }
  }

  @Test(arguments: Scale.first(small: 12, ci: 30, of: 0..<1000)) func arrowsAreTheDirectCauses(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    var clocks = Array(repeating: [0, 0, 0, 0], count: 4)
    var events = [(node: Int, clock: [Int])]()
    for _ in 0..<6 + seed % 40 {
      let node = [0, 0, 0, 1, 1, 1, 2, 3].randomElement(using: &random)!
      for sender in events.shuffled(using: &random).prefix(Int.random(in: 0...2, using: &random)) {
        clocks[node] = zip(clocks[node], sender.clock).map { max($0, $1) }
      }
      clocks[node][node] += 1
      events.append((node, clocks[node]))
    }
    events.shuffle(using: &random)
    let workspace = try Workspace()
    let isWrong = seed % 2 == 0
    let lines = events.enumerated().map {
      #"{"node":\#($1.node),"clock":\#($1.clock),"count":\#(isWrong && $0 == 0 ? 99 : $1.clock[$1.node])}"#
    }
    let path = try workspace.write("log", lines.joined(separator: "\n")).path
    var request = Request.Verification(log: .init(paths: [path], names: [path], configurations: []), mapping: "m")
    var thresholds = VerificationThresholds()
    request.wantsTimeline = true
    thresholds.lookahead = 1 + seed % 3
    let report = try LogVerification.report(
      of: try Counting().lowered(), request, specification: "s", pattern: nil, thresholds: thresholds
    ) { MappedLog(Mapping()) }
    #expect(isWrong ? report.rejection?.place.line == 1 : report.verdict == .accepted)
    func isBefore(_ a: [Int], _ b: [Int]) -> Bool { a != b && zip(a, b).allSatisfy { $0 <= $1 } }
    let shown = report.timeline.map { events[$0.place.line - 1] }
    #expect(!shown.isEmpty)
    for (index, event) in shown.enumerated() {
      let direct = shown.indices.filter { other in
        shown[other].node != event.node && isBefore(shown[other].clock, event.clock)
          && !events.contains { isBefore(shown[other].clock, $0.clock) && isBefore($0.clock, event.clock) }
      }
      #expect(report.timeline[index].causes == direct && direct.allSatisfy { $0 < index })
    }
  }
}
