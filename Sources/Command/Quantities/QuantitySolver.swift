import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckProbability
import DistCheckReporting
import DistCheckRuntime
import DistCheckSystem
import Foundation
import Synchronization

/// Asks a compiled specification to check a model, and computes the quantities from the Markov model that it writes.
package struct QuantitySolver: Sendable {
  /// The greatest acceptable width of a result's interval, relative to the result. If it is set, an exact fraction is
  /// computed only where a model declares one as the expected value.
  package var precision: Double?
  /// Whether exact fractions are computed however much work that takes.
  package var isExact = false
  /// The quantities whose schedulers and paths are shown, in addition to quantities that violate a claim. If this is
  /// nil, none are shown.
  package var shown: [String]? = []
  /// Whether schedulers and paths are also shown for an expected violation.
  package var showsExpected = false

  package init() {}

  /// - Parameter ask: Sends a request to the program, and returns its report.
  /// - Returns: Nil if the program gave no report.
  package func report(on given: Request.Check, ask: (Request.Check) async throws -> Report?) async throws -> Report? {
    if !given.options.checksLiveness || given.fewestFaults != nil {
      return try await ask(given).map(withoutQuantities)
    }

    let start = ContinuousClock.now
    let path = NSTemporaryDirectory() + "/distcheck-\(UUID().uuidString).markov"
    defer { unlink(path) }
    var request = given
    request.markovFile = path
    guard var report = try await ask(request) else { return nil }
    guard var markov = report.markov else {
      // The program stopped before it explored the Markov model.
      return Self.unsolved(report, because: "the search was stopped")
    }

    let peakBefore = MachineMemory.peak
    let solving = ContinuousClock.now
    let loaded = try load(path, report, markov)
    unlink(path)

    // Starting and stopping the program take time, so the solver always gets at least a third of the timeout.
    let deadline = given.timeoutMilliseconds.map { max(start + .milliseconds($0), solving + .milliseconds($0) / 3) }
    let isStopped: @Sendable () -> Bool = { Interrupts.count > 0 || deadline.map { .now > $0 } ?? false }
    let efforts = report.quantities.map {
      effort(for: $0.question, threads: given.options.threads, isStopped: isStopped)
    }
    let answers = solve(report.quantities.map(\.question), efforts, in: loaded, threads: given.options.threads)
    var reason = markov.stopReason
    if reason == nil && Interrupts.count > 0 {
      reason = .interrupt
    } else if reason == nil && isStopped() {
      reason = .timeout
    }

    var quantities = answers.indices.map {
      Quantity(report.quantities[$0].question, answers[$0], efforts[$0], limit: reason.map(Self.phrase))
    }
    for index in quantities.indices { quantities[index].notes += report.quantities[index].notes }

    markov.seconds = ((markov.seconds + (ContinuousClock.now - solving) / .seconds(1)) * 1e6).rounded() / 1e6
    markov.choices = loaded.model.choiceCount
    markov.branches = loaded.model.branchCount
    report.markov = markov
    // Use the command's peak memory only if it has risen, because an older peak belongs to an earlier model.
    if MachineMemory.peak > peakBefore { report.peakMemory = max(report.peakMemory, MachineMemory.peak) }

    if Interrupts.count == 0 { try await addSchedules(to: &quantities, answers, report, given, ask) }
    report.settle(quantities, stopReason: reason)
    return report
  }

  /// Marks a report's quantities as inconclusive, unless the user has skipped them. This is for distributed searches
  /// and searches for the fewest faults, which do not compute quantities.
  package func withoutQuantities(_ given: Report) -> Report {
    guard let reason = given.facts.plan.entry(for: .quantities)?.reason else { return given }
    return Self.unsolved(given, because: "\(reason); pass --safety to skip them")
  }

  private static func unsolved(_ given: Report, because reason: String) -> Report {
    guard given.fault == nil, !given.quantities.isEmpty else { return given }
    var report = given
    var quantities = given.quantities
    for index in quantities.indices {
      quantities[index].verdict = .inconclusive
      quantities[index].notes = [reason]
    }
    report.settle(quantities, stopReason: given.stopReason)
    return report
  }

  private func load(_ path: String, _ report: Report, _ markov: MarkovSummary) throws(CommandError) -> LoadedModel {
    do { return try LoadedModel(path, quantities: report.quantities.count, isContinuous: markov.isContinuous) } catch {
      throw CommandError(.internalError, "\(error)")
    }
  }

  private static func phrase(_ reason: StopReason) -> String {
    switch reason {
    case _ where reason.isExtentBound: "stopped by --\(reason.rawValue)"
    case .timeout: "stopped by --timeout"
    case .memory: "ran out of memory"
    default: "interrupted"
    }
  }

  private func effort(for question: Question, threads: Int?, isStopped: @escaping @Sendable () -> Bool) -> Effort {
    var effort = Effort()
    effort.threads = threads ?? Machine.processors
    effort.precision = precision ?? effort.precision
    effort.isStopped = isStopped
    if isExact {
      effort.exactWork = .max / 4
    } else if question.claims.contains(where: { $0.lower == $0.upper }) && question.kind != .almostSurely {
      effort.exactWork *= 50
    } else if precision != nil && question.kind != .quantile {
      effort.exactWork = 0
    }
    return effort
  }

  /// - Returns: For each question, one answer for each of its schedulers, or a single answer if the model has no
  ///   choices.
  private func solve(_ questions: [Question], _ efforts: [Effort], in loaded: LoadedModel, threads: Int?) -> [[Answer]]
  {
    // Time-bounded questions go last, because their work grows with the bound and could starve the others.
    let order =
      questions.indices.filter { questions[$0].bound == nil } + questions.indices.filter { questions[$0].bound != nil }
    let tasks = order.flatMap { index in
      questions[index].schedulers.prefix(loaded.hasChoices ? 2 : 1).map { (index: index, scheduler: $0) }
    }

    ProgressLine.show("solving \(grouped(loaded.model.stateCount)) states …")
    defer { ProgressLine.clear() }
    var answers = [Answer?](repeating: nil, count: tasks.count)
    let next = Atomic(0)
    answers.withUnsafeMutableBufferPointer { answers in
      let answers = answers
      WorkerPool(count: min(tasks.count, threads ?? Machine.processors)).run { _ in
        while case let task = next.add(1, ordering: .relaxed).oldValue, task < tasks.count {
          let (index, scheduler) = tasks[task]
          answers[task] = Answer(
            questions[index], loaded.labels[index], scheduler == .least ? .least : .greatest, in: loaded, efforts[index]
          )
        }
      }
    }

    return questions.indices.map { index in zip(tasks, answers).compactMap { $0.index == index ? $1 : nil } }
  }

  private func addSchedules(
    to quantities: inout [Quantity], _ answers: [[Answer]], _ report: Report, _ given: Request.Check,
    _ ask: (Request.Check) async throws -> Report?
  ) async throws {
    guard let shown else { return }
    var wanted: [(quantity: Int, head: Quantity.Schedule, numbers: Request.Check.Schedules.Schedule)] = []
    for (index, quantity) in quantities.enumerated() {
      let isAsked = shown.contains(quantity.name)
      let isShown = showsExpected || !report.expectation.expectsViolation(of: quantity.name)
      for (answer, scheduler) in zip(answers[index], quantity.question.schedulers) {
        guard let value = answer.values.last else { continue }
        let bounds = quantity.question.claims.filter { $0.lower != $0.upper || quantity.question.kind == .almostSurely }
        let isTooLow = bounds.contains { $0.keepsLower(value) == false }
        let isTooHigh = bounds.contains { $0.keepsUpper(value) == false }
        let isWorst = answers[index].count == 1 || (scheduler == .least ? isTooLow : isTooHigh)
        guard isAsked || isShown && isWorst && (isTooLow || isTooHigh) else { continue }

        let isProbability = [.probability, .almostSurely].contains(quantity.question.kind)
        let reachesGoal = isProbability ? !isTooLow && value.upper > 0 : !value.isInfinite
        guard let (numbers, omitted) = answer.schedule(reachesGoal: reachesGoal) else {
          if isAsked && scheduler == quantity.question.schedulers[0] {
            quantities[index].notes.append("schedulers and paths are not available for this kind of quantity")
          }
          continue
        }

        var head = Quantity.Schedule(
          scheduler: quantity.hasChoices && answer.solution != nil ? scheduler : nil, reachesGoal: reachesGoal)
        head.omittedDecisions = omitted
        if head.scheduler != nil || !wanted.contains(where: { $0.quantity == index }) {
          wanted.append((index, head, numbers))
        }
      }
    }

    let paths = wanted.flatMap { $0.numbers.paths + $0.numbers.decisions }
    let states: [Int] = paths.map(\.start) + paths.flatMap(\.steps).map(\.target)
    guard let last = states.max() else { return }
    var request = given
    request.schedules = .init(states: last + 1, schedules: wanted.map(\.numbers))
    request.timeoutMilliseconds = nil
    for (var own, told) in zip(wanted, try await ask(request)?.quantities.first?.schedules ?? []) {
      own.head.decisions = told.decisions
      own.head.paths = told.paths
      quantities[own.quantity].schedules.append(own.head)
    }

    for index in quantities.indices where quantities[index].schedules.contains(where: { !$0.paths.isEmpty }) {
      if report.reductions.contains("symmetry") {
        quantities[index].notes.append(
          "the probability of a path includes all the paths that differ from it only by swapping identities")
      }
      if report.markov?.isContinuous == true && quantities[index].question.bound != nil {
        quantities[index].notes.append(
          "the probability of a path depends only on its steps, and ignores how long they take")
      }
    }
  }
}

extension [Event] {
  package var report: Report? { if case .report(let report)? = last { report } else { nil } }
}
