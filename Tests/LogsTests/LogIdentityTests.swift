import DistCheck
import DistCheckMessages
import DistCheckReporting
import TestSupport
import Testing

@testable import DistCheckMappings

/// A verdict must not depend on the order in which names appear, or on a behaviour that could not be followed.
@Suite(.timed) struct LogIdentityTests {
  /// Only node 0 may write. An upgrade of node 1 overflows.
  private struct Primary: Specification {
    typealias Node = ID<Nodes, 2>
    struct State: Variables { var version: Bounded<0, 1> = 0 }

    var actions: Actions<State> {
      Action("Write", for: Node.self) { _, n in
        n == 0
      } then: { _, _ in
      }
      Action("Read", for: Node.self) { _, _ in }
      Action("Upgrade", for: Node.self) { s, n in s.version += n == 0 ? 1 : 2 }
    }
  }

  private struct PrimaryLog: LogMapping {
    typealias Spec = Primary
    var names: [String]?

    mutating func begin(_ log: LogPreview) throws { if let names { try log.names(Primary.Node.self, are: names) } }

    func read(_ line: LogValue, _ event: inout LogEvent<Primary>) throws {
      event.is(try line["step"].string, try line["node"].optional(Primary.Node.self))
    }
  }

  private func verify(_ log: String, names: [String]? = nil) throws -> VerificationReport {
    let workspace: Workspace = try Workspace()
    let path: String = try workspace.write("log", log).path
    var request = Request.Verification(log: .init(paths: [path], names: ["log"], configurations: []), mapping: "m")
    request.memory = 1 << 40
    defer { withExtendedLifetime(workspace) {} }
    return try LogVerification.report(of: try Primary().lowered(), request, specification: "s", pattern: nil) {
      let interpreter: MappedLog<PrimaryLog> = MappedLog(PrimaryLog(names: names))
      try interpreter.begin(
        LogPreview(configuration: LogConfiguration(records: []), isComplete: true, context: interpreter.context) { _ in
        })
      return interpreter
    }
  }

  @Test func namesHaveToBeListed() throws {
    let good: String = "step=Read node=n1\nstep=Write node=n0\n"
    let bad: String = "step=Write node=n1\nstep=Read node=n0\n"
    for log in [good, bad] {
      let report: VerificationReport = try verify(log)
      #expect(report.verdict == .inconclusive && report.stopReason == "names")
      #expect(report.hasNote(#"try log.names(ID<Nodes, 2>.self, are: ["n0", "n1"])"#))
    }
    #expect(try verify(good, names: ["n0", "n1"]).verdict == .accepted)
    #expect(try verify(bad, names: ["n0", "n1"]).verdict == .rejected)
  }

  @Test func aMonitorNeedsTheNamesToo() throws {
    let monitor: LogMonitor<PrimaryLog> = try LogMonitor(PrimaryLog())
    let line: String = #"{"step": "Write", "node": "n1"}"#
    #expect(throws: LogError.self) { try monitor.observe(line) }
    try monitor.names(Primary.Node.self, are: ["n0", "n1"])
    #expect(try monitor.observe(line) == .rejected)
  }

  @Test func aMonitorThatHasGivenUpDoesNotFit() { #expect(!LogMonitor<PrimaryLog>.Verdict.tooManyStates.fits) }

  @Test func anAbandonedBehaviourMayExplainARejection() throws {
    let report: VerificationReport = try verify(
      #"{"step":"Upgrade"}\#n{"step":"Write","node":"n1"}\#n"#, names: ["n0", "n1"])
    #expect(report.verdict == .inconclusive && report.hasNote("such a behaviour may fit the log"))
  }
}
