import DistCheck
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation
import TestSupport

@testable import DistCheckMappings

struct Lock: Specification {
  typealias Client = ID<Clients, 2>
  struct State: Variables { var holder: Client? }
  var interchangeable: Interchangeable { Client.self }

  var actions: Actions<State> {
    Action("Take", for: Client.self) { s, _ in
      s.holder == nil
    } then: { s, c in
      s.holder = c
    }
    Action("Give", for: Client.self) { s, c in
      s.holder == c
    } then: { s, _ in
      s.holder = nil
    }
  }
}

/// Reads the fields `step` and `client`, unless a test supplies its own code.
struct LockLog: LogMapping {
  typealias Spec = Lock

  var order: LogOrder = .file
  var body: (LogValue, inout LogEvent<Lock>) throws -> Void = { line, event in
    if line.kind == .array { return event.is(try line[0].string, try line[1].as(Lock.Client.self)) }
    if line["t"].isPresent { event.time = try line["t"].time(in: .seconds) }
    if line["clock"].isPresent {
      event.process = try line["client"].string
      event.clock = Dictionary(uniqueKeysWithValues: try line["clock"].fields.map { ($0, try $1.integer) })
    }
    if line["receives"].isPresent { event.receives(try line["receives"].string) }
    guard line["step"].isPresent else { return event.skip() }
    event.is(try line["step"].string, try line["client"].as(Lock.Client.self))
  }

  func read(_ line: LogValue, _ event: inout LogEvent<Lock>) throws { try body(line, &event) }
}

/// Verifies logs of a lock within the test process.
struct LockVerifier {
  let workspace: Workspace
  private let system: TransitionSystem

  init() throws {
    workspace = try Workspace()
    system = try Lock().lowered()
  }

  /// Verifies a log in the format of `distcheck log`, which needs no mapping.
  func native(_ bytes: some Sequence<UInt8>) throws -> VerificationReport {
    let file = workspace.folder.appending(path: "native")
    try Data(bytes).write(to: file)
    var request = Request.Verification(log: .init(paths: [file.path], names: ["a"], configurations: []), mapping: nil)
    request.memory = 1 << 40
    return try LogVerification.report(of: system, request, specification: "s", pattern: nil) { NativeLog(system) }
  }

  func callAsFunction(
    _ logs: String..., names: [String] = ["a", "b", "c"], pattern: String? = nil, by mapping: LockLog = LockLog(),
    allowing gaps: [Request.Verification.Gap] = [], strategy: Request.Verification.Strategy = .automatic,
    isTruncated: Bool = false, readsSpanEvents: Bool = false
  ) throws -> VerificationReport {
    let paths = try zip(names, logs).map { name, text in
      let file = workspace.folder.appending(path: name)
      try Data(text.utf8).write(to: file)
      return file.path
    }
    var request = Request.Verification(
      log: .init(paths: paths, names: Array(names.prefix(paths.count)), configurations: []), mapping: "m")
    request.allowedGaps = gaps
    request.strategy = strategy
    request.mayBeTruncated = isTruncated
    request.log.readsSpanEvents = readsSpanEvents
    request.memory = 1 << 40
    return try LogVerification.report(of: system, request, specification: "s", pattern: pattern) {
      MappedLog(mapping)
    }
  }
}

extension VerificationReport {
  func hasNote(_ text: String) -> Bool { notes.contains { $0.contains(text) } }
}
