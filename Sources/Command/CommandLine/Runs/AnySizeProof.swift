import DistCheckAnySize
import DistCheckDriver
import DistCheckFormulas
import DistCheckMessages
import DistCheckReporting
import Foundation

/// `prove --any-size` (parameterised verification). Runs at fixed sizes suggest lemmas and confirm counterexamples, but
/// only the induction with symbolic sizes gives a proof.
final class AnySizeProof {
  private let command: ProveCommand
  private var chosen: CompiledModel
  private let start: ContinuousClock.Instant
  private let deadline: ContinuousClock.Instant
  private var input: GenericSystem.Input?
  private var system: GenericSystem!
  private var summary: AnySizeReport = AnySizeReport()
  private var validations: [Validation] = []
  private var sampled: [Build.Kind: Set<Sizes>] = [:]
  /// The sizes at which a search has run, whether or not it was complete.
  private var searched: Set<Sizes> = []
  /// The values of the symbolic parameters at which a complete search found no violation.
  private var exhausted: [Sizes] = []
  /// The values of the symbolic parameters that `validations` covers.
  private var compared: Set<Sizes> = []
  private var violation: (sizes: Sizes, report: ProofReport)?
  /// The best result of the fixed-size prover.
  private var fixedReport: ProofReport?
  private var lemmas: [GenericSystem.Claim] = []
  private var rejected: [String] = []
  /// Whether `summary.obstacles` shows a counterexample to the induction of a property or a written lemma.
  private var needsLemma: Bool = false
  /// The properties that may be provable although another property is not.
  private var promising: [String] = []

  init(_ command: ProveCommand) async throws {
    self.command = command
    start = .now
    chosen = try await command.choice.compile(
      for: "prove --any-size", prefersHolding: true, optimization: .never, isForProofs: true
    ).chosen
    deadline = .now + (command.timeout.limit?.duration ?? .seconds(300))
  }

  private func isStopped() -> Bool { Interrupts.count > 0 || .now > deadline }
  private var sizeNames: [String] { chosen.model.sizes.members.map(\.key) }
  private func openPart(of sizes: Sizes) -> Sizes { sizes.filter { system.openSizes.contains($0.key) } }
  private func label(_ sizes: Sizes) -> String {
    system.openSizes.map { "\($0)=\(sizes[$0]!)" }.joined(separator: ", ")
  }
  private func show(_ activity: String) {
    ProgressLine.show("  \(chosen.model.name): \(activity), \((.now - start).components.seconds) s")
  }

  func run() async throws -> ProofReport {
    defer { ProgressLine.clear() }
    var report: ProofReport
    do {
      let runner = chosen.runner
      async let emitted = Self.sil(of: runner.file, runner)
      var (first, violated) = try await sample(chosen)
      do {
        let sil = try await emitted
        system = try translate(sil, first)
        if try await pinConstants(first) {
          (first, violated) = try await sample(chosen)
          system = try translate(sil, first)
        }

        let isSuspect = chosen.model.expectation != "holds" || first.resemblesFailingModel

        // Compile the other sizes while this thread compares the formulas with the sample.
        let compilation = Task { [small = system.ladder.prefix(2).map { configuration(at: $0, .unoptimized) }] in
          for configure in small { _ = try await configure() }
        }
        defer { compilation.cancel() }

        try take(first, violated)
        report = try await decide(expectingViolation: isSuspect)
        if !summary.isProved, violation == nil { addAdvice(to: &report, first) }
        for name in system.givenNumbers.sorted() {
          report.notes.append(
            "\(name) keeps this model's value at every size; only a constant's default value can depend on the sizes")
        }
      } catch let refusal as Refusal {
        guard let violated else {
          let others = input.map { GenericSystem.obstacles(in: $0, isStopped: isStopped) } ?? []
          let lines = chosen.runner.file.describe([refusal] + others)
          lines.dropLast().forEach(Terminal.complain)
          throw CommandError(.inconclusive, lines.last!)
        }
        report = violated
      }
      report.notes += first.notes.filter { !report.notes.contains($0) }
    } catch let error as Disagreement {
      throw CommandError(
        .internalError, "the formulas disagree with the compiled code, so nothing is proved: \(error.subject)")
    } catch let error as SolverError {
      throw CommandError(.internalError, "nothing is proved: \(error.message)")
    }

    // Without a translation, only the compiled specification knows its properties.
    report.listPropertiesLeftOut(among: system.map { $0.leftOut + $0.claims.map(\.name) } ?? report.leftOut)
    summary.searched = exhausted.map(label).sorted()
    summary.compared = compared.map(label).sorted()
    report.anySize = summary
    report.seconds = (.now - start) / .seconds(1)
    return report
  }

  private func translate(_ sil: String, _ sample: Sample) throws -> GenericSystem {
    input = try GenericSystem.Input(
      sil: sil, name: chosen.model.specification, sizeNames: sizeNames,
      model: (chosen.model.name, chosen.model.sizes.members.compactMap(\.value.integer)),
      defined: chosen.values.map(\.name), sample)
    return try GenericSystem(input!, isStopped: isStopped)
  }

  /// Pins the constants that equal their defaults by passing them as `-D` does. Otherwise the programs for other sizes
  /// would use the defaults.
  ///
  /// - Returns: Whether the sample was taken with a different value, because `-D` changed a size.
  private func pinConstants(_ sample: Sample) async throws -> Bool {
    let written = chosen.model.constants
    let pinned = try system.pinnedConstants.map { name in
      guard written[name].members.isEmpty else {
        throw CommandError(
          .inconclusive, "\(chosen.title): no proof for all sizes: declare each part of \(name) as a separate constant")
      }
      return (name: name, value: written[name].string ?? written[name].description)
    }
    chosen = try await chosen.runner.configure(chosen.model, chosen.values + pinned)
    return system.pinnedConstants.contains { written[$0] != sample.json["constants"][$0] }
  }

  private func decide(expectingViolation: Bool) async throws -> ProofReport {
    let goals = system.claims.filter { $0.kind == .property }
    guard !goals.isEmpty else {
      throw CommandError(
        .usage, "\(chosen.title): there is nothing to prove for all sizes; add an Always or Step property")
    }
    guard !system.openSizes.isEmpty else {
      throw CommandError(
        .usage,
        """
        \(chosen.title): the specification has no size parameter; declare one, as in struct \
        \(chosen.model.specification)<let nodes: Int>, and use it in ID<Nodes, nodes>
        """
      )
    }

    guard let induction = try GenericInduction(system, isStopped: isStopped) else {
      throw CommandError(.internalError, SolverLibrary.absence)
    }

    summary.openSizes = system.openSizes
    summary.conditions = system.conditions
    summary.leftOut = system.leftOut
    summary.fixed = system.fixedConstants + system.fixedTypes
    summary.derived = system.derivedConstants

    if expectingViolation { try await searchLonger(at: system.start) }
    for sizes in system.ladder.prefix(2) where violation == nil { try await sample(at: sizes) }

    // No search checks such a model, so a failing proof may well be due to a real violation.
    if chosen.model.isOnlyProved == true, !expectingViolation { induction.searchTime = start + (deadline - start) / 5 }

    var sizes = system.start
    var hasNewLemmas = false
    var tried: Set<Sizes> = []
    while violation == nil, !isStopped() {
      let result: GenericInduction.Result
      // Reserve half of the time for the fixed-size prover, until that prover has run.
      do {
        result = try prove(induction, until: tried.isEmpty ? start + (deadline - start) / 2 : deadline)
      } catch is GenericInduction.SearchRequest {
        if !needsLemma { summary.obstacles = [text(induction.pending!)] }
        try await searchLonger(at: system.start)
        continue
      } catch is GenericInduction.Hesitation {
        if !needsLemma { summary.obstacles = [text(induction.pending!)] }
        // Z3 is slowest on false claims, which a search at the next sizes often refutes at once.
        try await searchLonger(at: system.start)
        let larger = [1, 2].map { system.start.merging([system.openSizes[0]: $0], uniquingKeysWith: +) }
        for sizes in larger where violation == nil { try await sample(at: sizes) }
        if searched.contains(openPart(of: larger[1])) { try await searchLonger(at: larger[1]) }
        continue
      }

      guard let end = result.gaps.firstIndex(where: { $0.claim.kind == .property }) else {
        return try success(result, induction)
      }

      // After the deadline every query is undecided, which says less than the obstacles that are already known.
      if isStopped(), !summary.obstacles.isEmpty, result.gaps[0].sizes == nil { break }

      let gaps = result.gaps[...end]
      summary.obstacles = gaps.prefix(3).enumerated().map { ($0 == 0 ? "" : "without that: ") + text($1) }
      summary.obstacles.insert(contentsOf: try induction.counterexample(for: gaps[0]).map { "  " + $0 }, at: 1)
      needsLemma = gaps[0].sizes != nil && gaps[0].action != nil && gaps[0].claim.kind != .inferred
      let failed = (Array(gaps) + result.gaps.filter { $0.sizes != nil || !isStopped() }).map(\.claim.name)
      promising = goals.map(\.name).filter { !failed.contains($0) }

      // Blame the first lemma that has a gap, because later gaps may be caused by losing that lemma.
      let gap = gaps.first { $0.claim.kind == .inferred } ?? gaps[0]
      if let failing = gap.sizes, !tried.isEmpty || failing.contains(where: { $1 > sizes[$0]! }) {
        try await sample(at: failing)
        // One value can be enough to break a lemma, even if breaking the property needs two.
        let larger = failing.merging(system.start, uniquingKeysWith: max)
        if violation == nil { try await sample(at: larger) }
        // Few random walks find two quorums among many nodes, so large sizes need the optimised build.
        let isLarge = larger.contains { $1 > system.start[$0]! + 1 }
        if isLarge || chosen.model.isOnlyProved == true { try await searchLonger(at: larger) }
      }

      if try rejectFalseLemmas(induction) {
        sizes.merge(gap.sizes ?? [:], uniquingKeysWith: max)
      } else if !tried.isEmpty {
        if system.hasCapacities, hasNewLemmas, gap.sizes?.allSatisfy({ $1 <= sizes[$0]! }) == true {
          // These lemmas were inferred with few messages in flight. Try the same size again with more.
        } else if let next = ([gap] + gaps).compactMap(\.sizes).first(where: { !tried.contains($0) }) {
          sizes = next
        } else {
          guard gap.claim.kind == .inferred else { break }
          reject([gap.claim.name])
        }
      }

      tried.insert(sizes)
      let known = lemmas.map(\.name)
      defer { hasNewLemmas = lemmas.contains { !known.contains($0.name) } }
      for round in 1... {
        try await infer(at: sizes)
        guard try rejectFalseLemmas(induction) else { break }
        // A very small size has endless lemmas that are true only at that size.
        if round == 3 { sizes.merge(system.start, uniquingKeysWith: max) }
      }
    }

    // A run may need more nodes than a single step does.
    for sizes in system.ladder where violation == nil { try await sample(at: sizes) }
    if violation != nil { return try await smallestViolation() }

    if let last = rejected.last {
      summary.obstacles.append(
        "\(counted(rejected.count, "inferred lemma")) could not be proved for all sizes; the last one was \(last)")
    }
    return fixedReport ?? report(goals, .unanswered, induction)
  }

  private func prove(_ induction: GenericInduction, until end: ContinuousClock.Instant, allWritten: Bool = false) throws
    -> GenericInduction.Result
  {
    let result = try induction.run(with: lemmas, allWritten: allWritten) {
      .now < end
    } progress: {
      show("proving \($0.kind == .inferred ? "a lemma" : "\"\($0.name)\"") for all sizes")
    }
    if let file = command.queriesFile { try writeOutput(Data(result.transcript.utf8), to: file, of: "--smt") }
    return result
  }

  // MARK: Single sizes

  private static func sil(of file: SpecificationFile, _ runner: ModelRunner) async throws -> String {
    let result = try await runner.builds.examine(
      file, ["-emit-silgen", "-Xllvm", "-sil-print-debuginfo", "-o", "-"])
    guard result.isSuccess else {
      throw CommandError(
        .inconclusive, "\(file.path): the compiler could not produce SIL: \(result.errors.prefix { $0 != "\n" })")
    }
    return result.output
  }

  private func model(at sizes: Sizes, _ kind: Build.Kind) async -> CompiledModel? {
    await inTime(configuration(at: sizes, kind))
  }

  private func configuration(at sizes: Sizes, _ kind: Build.Kind) -> @Sendable () async throws -> CompiledModel {
    // More nodes send more messages.
    let growth = system.openSizes.contains { sizes[$0]! > system.start[$0]! } && system.hasCapacities ? 4 : 1
    let values = sizeNames.map {
      (name: $0, value: "\(system.openSizes.contains($0) ? sizes[$0]! : min(65_535, system.start[$0]! * growth))")
    }
    return { [chosen] in
      try await chosen.runner.with(kind).configure(
        chosen.model, chosen.values.filter { sizes[$0.name] == nil } + values, kind, .quiet)
    }
  }

  /// Runs a compilation. Returns nil if it fails, or does not finish by the deadline.
  private func inTime<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async -> Value? {
    await cancelling(once: { [deadline] in .now > deadline }, { try? await work() })
  }

  private func ask(_ model: CompiledModel, _ given: Request.Proving) async throws -> (
    lines: [JSON], report: ProofReport?
  ) {
    var request = given
    let limit = min(max(.seconds(1), deadline - .now), (deadline - start) / 2)
    request.property = command.property
    request.timeoutMilliseconds = Int(limit / .milliseconds(1))

    let settings = model.values.map { ", \($0.name)=\($0.value)" }.joined()
    var lines: [JSON] = []
    let events = try await model.ask(.prove(model.subject, request), deadline: .init(limit: limit)) { event in
      if case .line(let line) = event, let json = JSON(parsing: line) { lines.append(json) }
      return if case .searched(let progress) = event, let activity = progress.activity {
        "  \(model.model.name)\(settings): \(activity)"
      } else {
        ""
      }
    }

    guard case .proved(var report)? = events.last else { return (lines, nil) }
    report.model += settings
    report.addReplayCommands(of: model, command.choice.compilation.companions)
    return (lines, report)
  }

  private func sample(_ model: CompiledModel, searchSeconds: Int = 2) async throws -> (Sample, violated: ProofReport?) {
    var request = Request.Proving(code: "")
    request.onlySamples = true
    request.searchSeconds = searchSeconds
    let (lines, report) = try await ask(model, request)
    guard let json = lines.first else { throw CommandError.noReport }

    var sample = Sample(json, sizeNames: sizeNames, holds: lines.last?.boolean)
    sample.evaluationError = lines.last?["error"].string.map { ($0, lines.last?["token"].string) }
    return (sample, report)
  }

  /// Samples the specification at one size. Failures are ignored, because a specification need not run at every size:
  /// its types have limits, and its constants can fail.
  private func sample(at sizes: Sizes, _ kind: Build.Kind = .unoptimized, searchSeconds: Int = 2) async throws {
    guard !isStopped(), sampled[kind, default: []].insert(openPart(of: sizes)).inserted else { return }
    show("trying \(label(sizes))")
    guard let model = await model(at: sizes, kind),
      let (sample, violated) = try? await sample(model, searchSeconds: searchSeconds)
    else { return }
    try take(sample, violated)
  }

  /// Searches at one size, with the optimised build.
  private func searchLonger(at sizes: Sizes) async throws {
    guard violation == nil, !exhausted.contains(openPart(of: sizes)) else { return }
    try await sample(at: sizes, .optimized, searchSeconds: max(2, Int((deadline - .now) / .seconds(8))))
  }

  private func take(_ sample: Sample, _ violated: ProofReport?) throws {
    sampled[.unoptimized, default: []].insert(openPart(of: sample.sizes))
    if let violated { violation = (sample.sizes, violated) }
    if sample.isSearched { searched.insert(openPart(of: sample.sizes)) }
    if sample.holds { exhausted.append(openPart(of: sample.sizes)) }
    guard violation == nil, !compared.contains(openPart(of: sample.sizes)),
      let validation = try Validation(system, sample, isStopped: isStopped)
    else { return }
    validations.append(validation)
    compared.insert(openPart(of: sample.sizes))
  }

  private func infer(at sizes: Sizes) async throws {
    guard violation == nil, !isStopped() else { return }
    show("compiling \(label(sizes))")
    guard let model = await model(at: sizes, .optimized), let code = await inTime({ try await model.code() }) else {
      return
    }

    var request = Request.Proving(code: code)
    request.infers = !command.skipsInference
    request.knownLemmas = lemmas.map(\.name)
    request.rejectedLemmas = rejected
    request.hasRing = system.hasRing
    if system.hasCapacities, request.infers {
      var quick = request
      quick.onlySuggests = true
      if let report = try? await ask(model, quick).report, await add(report.found) { return }
    }

    guard !isStopped(), let report = try? await ask(model, request).report else { return }
    if report.properties.contains(where: { $0.isViolated == true && !$0.isStrengthening }) {
      return violation = (sizes, report)
    }
    if fixedReport == nil || fixedReport?.isProved == false && report.isProved { fixedReport = report }
    await add(report.found)
  }

  /// - Returns: Whether some of the lemmas are new.
  @discardableResult
  private func add(_ texts: [String]) async -> Bool {
    let new = texts.filter { !lemmas.map(\.name).contains($0) }
    let file = chosen.runner.file
    guard !new.isEmpty else { return false }
    lemmas +=
      (try? await system.claims(
        of: new, sil: Self.sil(of: file.with(source: file.source + system.source(of: new)), chosen.runner))) ?? []
    rejected += new.filter { !lemmas.map(\.name).contains($0) }
    return true
  }

  private func reject(_ texts: [String]) {
    rejected += texts
    lemmas.removeAll { texts.contains($0.name) }
  }

  /// - Returns: Whether any lemma was rejected, because it is false in a reached state of some size or may be false
  ///   initially.
  private func rejectFalseLemmas(_ induction: GenericInduction) throws -> Bool {
    let refuted = try lemmas.filter { lemma in
      try validations.contains { try $0.refutes(lemma) } || !induction.holdsInitially(lemma) && !isStopped()
    }
    reject(refuted.map(\.name))
    return !refuted.isEmpty
  }

  // MARK: Reports

  /// Says what to do next if there is neither a proof nor a violation.
  private func addAdvice(to report: inout ProofReport, _ sample: Sample) {
    if Interrupts.count > 0 {
      summary.obstacles.append("interrupted")
    } else if isStopped() {
      let hasBetterAdvice = needsLemma || sample.evaluationError != nil
      summary.obstacles.append(hasBetterAdvice ? "timed out" : "timed out; use a longer --timeout")
    }

    if let error = sample.evaluationError {
      var lines = ["a run reaches an evaluation error; fix it first: \(error.message)"]
      if let token = error.token {
        let constants = chosen.values.map { "\($0.name)=\($0.value)" }
        lines.append(
          "  replay: " + chosen.runner.replayCommand(constants, command.choice.compilation.companions, token))
      }
      summary.obstacles.insert(contentsOf: lines, at: 0)
      report.notes.removeAll { $0.hasSuffix(error.message) }
      return
    }

    if needsLemma {
      summary.obstacles.append(
        "if no run reaches the state before that step, exclude it with a lemma: Inductive(\"…\") { s in … }")
    }
    if let name = promising.first {
      summary.obstacles.append("\"\(name)\" may be provable alone: add --property \(name.shellWord)")
    }
  }

  private func smallestViolation() async throws -> ProofReport {
    // If the search needed another model's state constraint, short searches would only overflow at other sizes too.
    let isSearchable = chosen.model.isOnlyProved != true || searched.contains(openPart(of: violation!.sizes))

    var known: Sizes
    repeat {
      known = violation!.sizes
      for name in system.openSizes where isSearchable { try await lower(name) }
    } while violation!.sizes != known

    let lower = system.openSizes.flatMap { system.lowering($0, in: known) }
    let skipped = lower.filter { !searched.contains(openPart(of: $0)) }.map(label)
    summary.obstacles = [
      "it is violated at \(label(known))"
        + (lower.isEmpty || !skipped.isEmpty ? "" : "; short searches found no violation at smaller sizes")
    ]
    if !skipped.isEmpty {
      let more = skipped.count > 4 ? ["\(skipped.count - 4) more"] : []
      summary.obstacles.append("not searched: \((skipped.prefix(4) + more).joined(separator: "; "))")
    }

    violation!.report.properties.removeAll(where: \.isStrengthening)
    return violation!.report
  }

  /// Looks for a violation at a smaller value of one size. Each value costs a compilation, so the first ten are tried
  /// in order, and the rest by bisection.
  private func lower(_ name: String) async throws {
    let all = system.lowering(name, in: violation!.sizes)
    var open = all.indices
    while !open.isEmpty {
      let next = open.lowerBound < 10 ? open.lowerBound : (open.lowerBound + open.upperBound) / 2
      try await sample(at: all[next])
      open = violation!.sizes[name] == all[next][name] ? open.lowerBound..<next : next + 1..<open.upperBound
    }
  }

  private func text(_ gap: GenericInduction.Gap) -> String {
    let claim = gap.claim.kind == .inferred ? "the lemma \(gap.claim.name)" : "\"\(gap.claim.name)\""
    guard let sizes = gap.sizes else {
      let tests = gap.branch.map { "\($1) at \(URL(filePath: $0.file).lastPathComponent):\($0.line)" }
      let branch = tests.isEmpty ? "" : ", in the branch where the condition is " + tests.joined(separator: " and ")
      let advice =
        "it may be false at a large size, so search one with -D"
        + (gap.hasCountsOrSums ? ", or write a lemma that relies less on counting" : "")
      return
        "Z3 could not decide for all sizes whether \(claim) holds \(gap.action.map { "after \($0)" } ?? "initially")"
        + branch
        + (gap.isBeyondAxioms ? ": no small size violates it, but the axioms cannot prove it; \(advice)" : "")
    }
    return "at \(label(sizes)), "
      + (gap.action.map { "\($0) can make \(claim) false, from a state that may be unreachable" }
        ?? "\(claim) is false initially")
  }

  private func report(_ claims: [GenericSystem.Claim], _ verdict: ProofReport.Verdict, _ induction: GenericInduction)
    -> ProofReport
  {
    ProofReport(
      specification: chosen.runner.file.path, model: chosen.model.name,
      properties: claims.filter { $0.kind != .inferred }.map {
        .init(name: $0.name, isStrengthening: $0.kind == .written, verdict: verdict)
      },
      idleActions: [], steps: system.actionCount, questions: induction.questions, seconds: 0)
  }

  private func success(_ first: GenericInduction.Result, _ induction: GenericInduction) throws -> ProofReport {
    guard !validations.isEmpty else {
      throw CommandError(
        .inconclusive,
        """
        \(chosen.title): no size is small enough to compare the formulas with the compiled code; turn the \
        specification's ranges into size parameters
        """
      )
    }

    var result = first
    var (idle, failing) = try induction.examineActions(given: first.proved, validations)
    // A lemma that no property needs may still show that an action has no evaluation error.
    if !failing.isEmpty, result.proved.count(where: { $0.kind != .inferred }) < system.claims.count,
      case let wider = try prove(induction, until: deadline, allWritten: true),
      !wider.gaps.contains(where: { $0.claim.kind == .property })
    {
      result = wider
      (idle, failing) = try induction.examineActions(given: wider.proved, validations)
    }

    show("evaluating the queries")
    try induction.validate(result)
    let hasStates = try induction.hasInitialStates()
    if hasStates != true { summary.conditions.append("if there is an initial state") }
    let partial = try induction.partlyDeclaredProperties()
    summary.conditions += partial.map { "if \"\($0)\" is declared" }
    summary.excludesSizes = try hasStates == false || !partial.isEmpty || induction.excludesSizes()
    summary.limits = try induction.limitsOfSizes()
    guard !isStopped() else {
      throw CommandError(.inconclusive, "\(chosen.title): stopped while the proof was being validated")
    }

    var report = report(result.proved, .proved, induction)
    report.found = result.proved.filter { $0.kind == .inferred }.map(\.name)
    report.idleActions = idle
    report.failures = failing
    summary.isProved = true
    summary.axioms = result.axioms
    summary.obstacles = []
    summary.conditions += system.assumptions.map { "if \"\($0)\"" }
    summary.leftOut += system.claims.map(\.name).filter { !result.proved.map(\.name).contains($0) }

    if !summary.limits.isEmpty {
      report.notes.append(
        "the assumptions, constants, types and initial states allow only \(summary.limits.joined(separator: ", "))")
    }

    for sizes in induction.validation.sizes {
      if induction.validation.incomplete.contains(sizes) {
        report.notes.append("some SMT queries are too large to be evaluated at \(label(sizes))")
      } else {
        summary.evaluated.append(label(sizes))
      }
    }

    if system.hasCapacities { report.notes.append("networks and sets of values have unlimited capacity in this proof") }
    if system.hasConstraint { report.notes.append("no step is taken from a state outside the constraint") }
    return report
  }
}
