import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation

struct FileVerification {
  let runner: ModelRunner
  var options: VerifyCommand
  private var limit: TimeLimit? { options.timeout.limit }
  let reporter: FileReporter
  private var file: SpecificationFile { runner.file }

  private static let standardInput = "standard input"

  func run() async throws {
    let entry = reporter.entry.open(.model, "the log")
    for path in options.logs + options.configurations where path != "-" { try requireFile(path) }
    var sum = try options.coverageFile.map { path throws(CommandError) in
      try CoverageFile(path, specification: file.path)
    }

    let values = try ConstantSetting.values(options.constants.settings, command: "verify")
    let log = try log()
    let (programs, subject) = try await configure(log, values)
    var report =
      if let early = try await verifyUnoptimized(programs, subject, log) { early } else {
        try await verify(try await programs.make(runner.kind, .shown), subject, log)
      }
    await explainGuards(in: &report, programs, subject, log)
    report = runner.companions.resolved(report)
    report.notes.replace([report.adviceOnGaps], with: [Self.advice(adding: report.optionsForGaps)])

    if sum != nil {
      sum?.add(report)
      try sum?.write()
      report.coverage = sum?.actions ?? []
      report.goals = sum?.goals ?? []
    }

    entry.close(as: Ledger.Outcome(Self.status(of: report)))
    reporter.record(.verified(report, replayCommand: replayCommand(report)))
  }

  /// Describes the log for the compiled specification. That is a separate process, and may read the log twice, so any
  /// input that is not a regular file is forwarded through a pipe.
  private func log() throws -> Request.Log {
    let given = options.logs.isEmpty ? ["-"] : options.logs
    var spools: [String: String] = [:]
    func readable(_ path: String) throws -> String {
      var status = stat()
      // The path of an open file descriptor means something else in another process.
      if path != "-", !path.hasPrefix("/dev/"), !path.hasPrefix("/proc/self/"), stat(path, &status) == 0,
        status.st_mode & S_IFMT == S_IFREG
      {
        return path
      }
      let pipe = try ForwardedInput(from: path == "-" ? nil : path)
      try pipe.beginForSeveralReaders()
      spools[pipe.path] = pipe.path + ".read"
      return pipe.path
    }

    var log = Request.Log(
      paths: try given.map(readable), names: given.map { $0 == "-" ? Self.standardInput : $0 },
      configurations: try options.configurations.map(readable))
    for pattern in options.patterns {
      guard let (files, regex) = Self.files(for: pattern, among: given) else {
        log.pattern = pattern
        continue
      }
      for file in files { log.patterns[file == "-" ? Self.standardInput : file] = regex }
    }
    log.spools = spools
    log.separatesFiles = options.separate
    return log
  }

  /// Splits `FILE=REGEX`. The files are that one, however its path is written, and its rotated parts.
  private static func files(for pattern: String, among given: [String]) -> (files: [String], regex: String)? {
    func standard(_ path: some StringProtocol) -> String { URL(filePath: String(path)).standardizedFileURL.path }
    for sign in pattern.indices.reversed() where pattern[sign] == "=" && sign > pattern.startIndex {
      let named = standard(pattern[..<sign])
      guard given.map(standard).contains(named) else { continue }
      let files = given.filter { file in
        guard case let path = standard(file), path.hasPrefix(named) else { return false }
        return path == named || path.dropFirst(named.count).prefixMatch(of: /[.-]\d/) != nil
      }
      return (files, String(pattern[sign...].dropFirst()))
    }
    return nil
  }

  // MARK: Sizes

  /// The programs that are compiled with the sizes that the log needs.
  private struct Programs {
    var make: (Build.Kind, Builds.Manner) async throws -> URL
    var lacksOptimized = false
  }

  private static func bytes(of log: Request.Log) -> Int {
    log.paths.reduce(0) { $0 + ((try? FileManager.default.attributesOfItem(atPath: $1))?[.size] as? Int ?? 0) }
  }

  private func configure(_ log: Request.Log, _ values: ConstantValues) async throws -> (Programs, Request.Subject) {
    guard let mapping = file.mapping else {
      let all = try await runner.models(limit: limit?.duration)
      let model = try runner.choose(from: all, named: options.model.map { [$0] } ?? [], setsConstants: true)[0]
      return (
        Programs { try await runner.configure(model, values, $0, $1).program },
        try await runner.configure(model, values).subject
      )
    }

    var sizes: [Int?] = mapping.sizeNames.map { _ in nil }
    var subject = Request.Subject(model: 0, name: "log", isChanged: !values.isEmpty)
    for (name, value) in values {
      guard let index = mapping.sizeNames.firstIndex(of: name) else {
        subject.constants.append(Request.Constant(name: name, text: value))
        continue
      }
      guard let size = Int(value) else { throw CommandError(.usage, "-D \(name): \"\(value)\" is not an integer") }
      guard (1...65_535).contains(size) else { throw CommandError(.usage, "-D \(name): \(size) is not in 1...65535") }
      sizes[index] = size
    }

    if sizes.contains(where: { $0 == nil }) {
      // The unoptimised build compiles much faster, which makes up for its slower reading unless the files are large.
      let program = try await runner.builds.program(Build(Self.bytes(of: log) < 20 << 20 ? .unoptimized : runner.kind))
      let events = try await runner.ask(program, .sizes(log), about: nil, deadline: limit?.deadline)
      guard case .sizes(let found)? = events.last else {
        throw CommandError(.internalError, "the compiled mapping returned no sizes")
      }
      for (index, size) in found.enumerated() where sizes[index] == nil {
        guard (0...65_535).contains(size) else {
          throw CommandError(
            .notASpecification,
            """
            \(options.mapping ?? ""): \(mapping.sizeNames[index]) would be \(size), but a size must be between 0 and \
            65,535
            """)
        }
        sizes[index] = size
      }
    }

    let chosen = Build.Sizes(of: mapping.name, sizes.compactMap { $0 })
    let programs = Programs(
      make: { try await runner.builds.program(Build($0, sizes: chosen), $1) },
      lacksOptimized: !runner.builds.isCached(Build(.optimized, sizes: chosen)))
    return (programs, subject)
  }

  // MARK: Verification

  /// How long the unoptimised build may spend on a log, and the maximum total size of the files that it is tried on.
  private static let patience = Duration.seconds(3)
  private static let maxBytes = 5 << 20

  /// Tries the unoptimised build, which compiles in a fifth of the time. Returns nil if that build is not tried, or
  /// does not reach a verdict soon.
  private func verifyUnoptimized(
    _ programs: Programs, _ subject: Request.Subject, _ log: Request.Log
  ) async throws -> VerificationReport? {
    // The length of a log from a pipe is unknown.
    guard try options.compilation.optimization.value == .auto, programs.lacksOptimized, log.spools.isEmpty,
      Self.bytes(of: log) <= Self.maxBytes
    else { return nil }
    let program = try await programs.make(.unoptimized, .shown)
    let patience = min(Self.patience, limit?.duration ?? Self.patience)
    guard let answer = await runner.tryAsking(program, .verify(subject, request(log)), within: patience),
      case .verified(let verification)? = answer.events.last,
      [.accepted, .rejected, .violated].contains(verification.report.verdict)
        || ["unchecked", "names"].contains(verification.report.stopReason)
    else { return nil }
    Terminal.passOn(answer.printed)
    return verification.report
  }

  private func request(_ log: Request.Log) -> Request.Verification {
    var request = Request.Verification(log: log, mapping: options.mapping)
    request.strategy =
      switch options.strategy {
      case .auto: .automatic
      case .breadth: .breadth
      case .depth: .depth
      }
    request.maxStates = options.maxStates.count
    request.timeoutMilliseconds = limit?.millisecondsLeft
    request.countsCoverage = options.coverage || options.coverageFile != nil
    request.memory = options.memory.size?.bytes
    request.allowedGaps = options.allowedGaps
    request.mayBeTruncated = options.truncated
    request.explains = options.explain
    request.triesAllOrders = options.allOrders
    request.wantsTimeline = options.reports.html != nil
    request.wantsTrace = options.full || options.json.isSet
    return request
  }

  private func verify(_ program: URL, _ subject: Request.Subject, _ log: Request.Log) async throws -> VerificationReport
  {
    let events = try await runner.ask(program, .verify(subject, request(log)), about: nil, deadline: limit?.deadline)
    guard case .verified(let verification)? = events.last else { throw CommandError.noReport }
    return verification.report
  }

  /// For each step that is not enabled, adds the values that its guard read. This needs the IR of the optimised build,
  /// so it is done only after a rejection. The verdict does not depend on it.
  private func explainGuards(
    in report: inout VerificationReport, _ programs: Programs, _ subject: Request.Subject, _ log: Request.Log
  ) async {
    let candidates = (report.rejection?.candidates ?? []).enumerated().filter { $1.instance != nil }
    guard !candidates.isEmpty, !file.marksConditions, runner.kind == .optimized, Interrupts.count == 0,
      let code = try? await programs.make(.ir, .quiet)
    else { return }

    var request = Request.Verification(log: log, mapping: options.mapping)
    request.guards = .init(code: code.path, instances: candidates.compactMap(\.element.instance), names: report.names)
    let events = try? await runner.ask(
      programs.make(.optimized, .quiet), .verify(subject, request), about: nil, deadline: limit?.deadline)

    var indices = candidates.map(\.offset)[...]
    for case .explained(let explanation) in events ?? [] {
      guard let index = indices.popFirst(), let reason = explanation?.reasons.first,
        reason.condition != WatchedCondition.implicit
      else { continue }
      report.rejection?.candidates[index].condition = reason.condition
      report.rejection?.candidates[index].values = reason.values
    }
  }

  /// A note with the complete command that accepts the log despite the gaps in what was verified.
  private static func advice(adding options: String) -> String {
    var words = CommandLine.arguments.dropFirst().map(\.shellWord)
    words.insert(options, at: words.firstIndex(of: "--") ?? words.endIndex)
    return "to accept the log anyway, run: distcheck " + words.joined(separator: " ")
  }

  static func status(of report: VerificationReport) -> Status {
    switch report.verdict {
    case .accepted: .success
    case .rejected, .violated: .safety
    case .inconclusive: .inconclusive
    case .specificationError: .evaluationError
    }
  }

  /// The command that replays a behaviour of the log in the specification, with the constants that the log needed.
  private func replayCommand(_ report: VerificationReport) -> String? {
    // A shell rejects an argument over 128 kB, and nobody would read one that long.
    guard let token = report.trace?.token, 1...20_000 ~= token.utf8.count else { return nil }
    let constants = report.constants.map { "\($0.key)=\($0.value.string ?? $0.value.description)" }
    guard report.beginsAsSpecified, constants.allSatisfy({ !$0.contains("[") && !$0.contains("{") }) else { return nil }
    return runner.replayCommand(nil, constants, options.compilation.companions, token)
  }
}
