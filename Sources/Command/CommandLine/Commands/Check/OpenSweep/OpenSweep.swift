import DistCheckDriver
import DistCheckKernel
import DistCheckReporting

/// Checks ever larger combinations of one model, until one fails or no further one fits into the time.
final class OpenSweep {
  private typealias Result = (check: FileCheck, checked: FileCheck.Checked)

  private static let usualLimit: Duration = .seconds(300)

  private let ends: OpenEnds
  private let base: FileCheck
  private let start: ContinuousClock.Instant = .now
  private let end: ContinuousClock.Instant
  private var plan: SweepPlan

  private var count: Int = 0
  private var holding: [(point: SweepPoint, report: Report)] = []
  private var excluded: [(point: SweepPoint, error: CommandError)] = []
  /// The combinations that fail only because they do not reach a `Sometimes` goal. No smaller one has reached it.
  private var goalless: [(point: SweepPoint, result: Result)] = []
  /// The first combination of each variant that shows the violation which the model expects.
  private var expected: [(point: SweepPoint, result: Result)] = []
  private var unfinished: [(point: SweepPoint, reason: String, result: Result?)] = []
  /// The sizes that have been compiled, and the longest time that this has taken.
  private var compiledSizes: Set<[String]> = []
  private var compilationSeconds: Double = 0

  init(_ ends: OpenEnds, _ base: FileCheck) {
    self.ends = ends
    self.base = base
    // Stopping a search, and the last comparison of builds, take a moment.
    let limit = base.job.timeLimit?.duration ?? Self.usualLimit
    end = start + limit - min(.seconds(3), limit / 40)
    plan = SweepPlan(variants: ends.variantCount, axes: ends.axes.map { ($0.length, $0.isFault) })
  }

  private var reporter: FileReporter { base.reporter }

  func run() async throws {
    defer { ProgressLine.end() }
    let model = try await chooseModel()
    let names = ends.constants(at: plan.openStarts[0]) + ends.faultLimits(at: plan.openStarts[0])
    reporter.record(.beganSweep(of: model.name, in: base.file.path, over: names.map(\.name)))

    var failure: (() -> Void)?
    while failure == nil, Interrupts.count == 0,
      let turn = plan.next(timeLeft: (end - .now) / .seconds(1), compilation: { compilationTime(at: $0, of: model) })
    {
      failure = try await take(turn, of: model)
    }
    finish(model, failure: failure)
  }

  /// The unoptimised build lists the models soonest, and the comparison of builds needs it anyway.
  private func chooseModel() async throws -> ModelRunner.Model {
    let all =
      if let cached = base.runner.cachedModels { cached } else { try await base.runner.with(.unoptimized).models() }
    let chosen = try base.job.choose(from: all, base.runner)
    guard chosen.count == 1, let model = chosen.first, model.isScenario != true || base.job.start != nil else {
      throw CommandError(.usage, "\(base.file.path): an open range needs a single model that is not a scenario")
    }
    for other in all where other.index != model.index {
      reporter.skip(other, because: base.job.reasonForSkipping(other))
    }
    return model
  }

  // MARK: One combination

  private func sizes(at point: SweepPoint, of model: ModelRunner.Model) -> [String] {
    let names = model.sizes.members.map(\.key) + [UnboundedNetworks.constant]
    return ends.constants(at: point).filter { names.contains($0.name) }.map(\.value)
  }

  private func compilationTime(at point: SweepPoint, of model: ModelRunner.Model) -> Double {
    compiledSizes.contains(sizes(at: point, of: model)) ? 0 : compilationSeconds
  }

  /// - Returns: A closure that reports the combination, if it ends the sweep.
  private func take(_ turn: SweepPlan.Turn, of model: ModelRunner.Model) async throws -> (() -> Void)? {
    let point = turn.point
    let values = ends.constants(at: point)
    var check = base
    check.prepared.runner.faults = ends.faults(at: point)
    check.job.constants = values.map { "\($0.name)=\($0.value)" }
    check.job.turn = (.seconds(turn.seconds), end)
    check.job.search.adviceDelay = nil
    check.job.search.advisesAfterStop = false

    let title = ends.combination(at: point).map { "\($0.name)=\($0.value)" }.joined(separator: " ")
    ProgressLine.begin("\(model.name), \(title)", count: "\(holding.count) hold")
    CompilerWait.setLimit(end - .now, cancelling: .atLimit)
    unfinished.removeAll { $0.point == point }
    let before = ContinuousClock.now
    do {
      _ = try await check.runner.configure(model, values)
      if compiledSizes.insert(sizes(at: point, of: model)).inserted {
        compilationSeconds = max(compilationSeconds, (.now - before) / .seconds(1))
      }
      return note((check, try await check.check(model, values)), at: point, of: model)
    } catch let error as CommandError where error.status == .assumption {
      excluded.append((point, error))
      plan.record(.excluded, of: point)
    } catch let error as CommandError where error.isOutOfTime || Interrupts.count > 0 {
      unfinished.append((point, error.isOutOfTime ? "the time ran out before its search began" : "interrupted", nil))
      plan.record(.stopped(after: (.now - before) / .seconds(1), secondsLeft: nil), of: point)
    } catch let error as CommandError where error.status == .usage && !point.isStart {
      // The value does not fit its constant.
      unfinished.append((point, error.reason, nil))
      plan.record(.tooLarge, of: point)
    } catch let error as CommandError where error.status != .usage {
      return { [self] in reporter.fail(error, run(at: point, of: model)) }
    }
    return nil
  }

  private func note(_ given: Result, at point: SweepPoint, of model: ModelRunner.Model) -> (() -> Void)? {
    var result = given
    let report = result.checked.report
    let search = SweepCosts.Search(
      states: report.distinctStates, seconds: report.seconds + (report.markov?.seconds ?? 0))

    switch (report.verdict, report.stopReason) {
    case (.holds, _):
      // A violation that the model expects may need a larger combination.
      if !report.expectation.expectsToHold {
        result.checked.report.expectation = .init(outcome: "holds", mismatches: [])
      }
      show(result, at: point, of: model)
      holding.append((point, result.checked.report))
      plan.record(.finished(search), of: point)
    case (.violated, _) where !report.expectation.expectsToHold && report.expectation.isMet,
      (.specificationError, _) where !report.expectation.expectsToHold && report.expectation.isMet:
      expected.append((point, result))
      plan.record(.settled, of: point)
    case (.violated, _) where report.onlyMissesGoals && isTooSmall(point, for: report.missedGoals):
      goalless.append((point, result))
      plan.record(.finished(search), of: point)
    case (.inconclusive, .timeout) where report.unfinished == nil, (.inconclusive, .interrupt):
      unfinished.append((point, "stopped after \(formatted(seconds: report.seconds))", result))
      plan.record(.stopped(after: report.seconds, secondsLeft: report.forecast?.secondsLeft), of: point)
    case (.inconclusive, .memory), (.inconclusive, .maxStates), (.inconclusive, .maxDepth):
      unfinished.append((point, report.reasonForNoVerdict, result))
      plan.record(.tooLarge, of: point)
    case (.specificationError, _) where report.onlyExceedsCapacity && hasHoldingVariant(point):
      unfinished.append((point, report.fault?.message ?? "", result))
      plan.record(.tooLarge, of: point)
    default: return { [self] in show(result, at: point, of: model) }
    }
    return nil
  }

  /// Whether no smaller combination has reached any of these goals.
  private func isTooSmall(_ point: SweepPoint, for goals: Set<String>) -> Bool {
    !holding.contains { point.isAtLeast($0.point) }
      && goalless.allSatisfy { !point.isAtLeast($0.point) || goals.isSubset(of: $0.result.checked.report.missedGoals) }
  }

  private func run(at point: SweepPoint, of model: ModelRunner.Model) -> PlannedRun {
    defer { count += 1 }
    return reporter.plan(model, ends.constants(at: point), faults: ends.faultLimits(at: point), number: count)
  }

  private func show(_ result: Result, at point: SweepPoint, of model: ModelRunner.Model) {
    result.check.show(result.checked, of: run(at: point, of: model), isChosen: true)
  }

  // MARK: The report

  private func finish(_ model: ModelRunner.Model, failure: (() -> Void)?) {
    func isBelowHolding(_ point: SweepPoint) -> Bool {
      holding.contains { $0.point != point && $0.point.isAtLeast(point) }
    }
    // Of the combinations that miss a goal to the end, the largest is the most telling.
    let missed = goalless.last { !hasHoldingVariant($0.point) && !isSettled($0.point) }
    // A search can be stopped after it has met a violation, but before it has the path.
    let suspect = unfinished.first { $0.result?.checked.report.facts.networkSets?.suspicion != nil }
    let doubt = missed ?? suspect.flatMap { entry in entry.result.map { (point: entry.point, result: $0) } }
    let failure = failure ?? doubt.map { doubt in { [self] in show(doubt.result, at: doubt.point, of: model) } }

    var report = OpenSweepReport(specification: base.file.path, model: model.name)
    let hasFailed = failure != nil || expected.count == ends.variantCount
    report.ending =
      Interrupts.count > 0 ? .interrupt : hasFailed ? .failure : plan.hasCandidates ? .timeout : .exhausted
    report.seconds = (.now - start) / .seconds(1)
    report.holdingCount = holding.count
    let largest = holding.filter { !isBelowHolding($0.point) }
    report.largest = largest.sorted { $0.point < $1.point }.map { point, checked in
      let steps = failure == nil && !isSettled(point) ? plan.nextSteps(from: point) : []
      return .init(
        ends.combination(at: point), checked, nextSteps: steps.map { step(along: $0.axis, from: point, $0.seconds) })
    }
    report.unfinished = unfinished.map { .init(ends.combination(at: $0.point), reason: $0.reason) }
    report.excluded = excluded.map { ends.combination(at: $0.point) }
    report.tooSmall = goalless.filter { $0.point != missed?.point }.map { ends.combination(at: $0.point) }
    reporter.record(.endedOpenSweep(report))

    for (point, result) in expected { show(result, at: point, of: model) }
    if let failure { return failure() }
    noteUncheckedVariants(of: model)
    if Interrupts.count > 0 { fail(model, at: nil, because: "interrupted") }
  }

  private func isSettled(_ point: SweepPoint) -> Bool { expected.contains { $0.point.variant == point.variant } }

  private func hasHoldingVariant(_ point: SweepPoint) -> Bool { holding.contains { $0.point.variant == point.variant } }

  private func step(along axis: Int, from point: SweepPoint, _ seconds: Double?) -> OpenSweepReport.Step {
    .init(name: ends.axes[axis].name, value: ends.axes[axis].start + point.steps[axis] + 1, seconds: seconds)
  }

  /// A sweep passes only if, for each value of its closed ranges, some combination does what the model expects.
  private func noteUncheckedVariants(of model: ModelRunner.Model) {
    for variant in 0..<ends.variantCount {
      let point = SweepPoint(variant: variant, steps: ends.axes.map { _ in 0 })
      if isSettled(point) || hasHoldingVariant(point) && model.expectation == "holds" { continue }

      if let largest = holding.last(where: { $0.point.variant == variant }) {
        let phrase = Report.Expectation.phrase(for: model.expectation)
        fail(model, at: largest.point, because: "\(phrase), but every combination that was checked holds")
      } else if let (point, _, result) = unfinished.first(where: { $0.point.variant == variant }), let result {
        show(result, at: point, of: model)
      } else if let (_, error) = excluded.first(where: { $0.point == point }), !plan.hasCandidates(ofVariant: variant) {
        reporter.fail(error, run(at: point, of: model))
      } else {
        fail(model, at: point, because: "stopped before the first combination was checked")
      }
    }
  }

  private func fail(_ model: ModelRunner.Model, at point: SweepPoint?, because reason: String) {
    let error = CommandError(.inconclusive, "\(base.file.path): \(model.name): \(reason)")
    reporter.fail(error, point.map { run(at: $0, of: model) })
  }
}

extension Report {
  fileprivate var missedGoals: Set<String> {
    Set(properties.filter { $0.kind == .sometimes && $0.verdict == .violated }.map(\.name))
  }

  fileprivate var onlyExceedsCapacity: Bool {
    fault?.capacityError != nil && !properties.contains { $0.verdict == .violated }
  }

  fileprivate var onlyMissesGoals: Bool {
    let violated = properties.filter { $0.verdict == .violated }
    return !expectation.isMet && !violated.isEmpty && violated.allSatisfy { $0.kind == .sometimes }
      && !quantities.contains { $0.verdict == .violated }
  }
}
