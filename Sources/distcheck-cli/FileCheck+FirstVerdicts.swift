import DistCheckMessages
import DistCheckReporting
import Foundation
import Synchronization

// Who has just saved a file waits for the compiler, and most of that time is the optimiser's. Two slower programs are ready
// sooner: the unoptimised build, which is made in any case to compare the two, and then a draft of the optimised one.
extension FileCheck {
  /// Whether there is somebody who waits. What a model needs beyond its verdict is left to the optimised build.
  private var hasImpatientReader: Bool {
    Terminal.showsResults && !options.json && !options.coverage && !options.reduce && !options.explain
      && options.whyNot == nil && !options.explainGuards
      && options.checkpoint == nil && options.spill == nil && options.lossy == nil
      && !file.sources.contains { $0.source[...].has("print(") }  // nobody hears a process in the background
  }

  /// The optimised build; and until it is there the verdicts of small models from the others.
  ///
  /// - Parameter unoptimized: Makes the unoptimised build.
  /// - Returns: With it the reports that were shown, in the order of the models.
  func compile(
    _ compiler: SpecificationCompiler, beside unoptimized: Task<URL?, Never>
  ) async throws -> (program: URL, shown: [Report]) {
    guard hasImpatientReader else { return (try await compiler.program(for: file), []) }
    let (hasText, isOvertaken) = (Flag(), Flag())
    let (texts, sender) = AsyncStream<String>.makeStream()
    let optimized = Task { [file] in
      defer {
        isOvertaken.set()
        sender.finish()
      }
      var compiler = compiler
      compiler.receiveText = {
        hasText.set()
        sender.yield($0)
      }
      return try await compiler.program(for: file)
    }
    guard let unoptimized = await unoptimized.value else { return (try await optimized.value, []) }
    let shown = await BackgroundProcess.killingAll(once: { isOvertaken.isSet }) {
      await showFirstVerdicts(of: unoptimized, texts, compiler, hasText: hasText, until: isOvertaken)
    }
    return (try await optimized.value, shown)
  }

  private func showFirstVerdicts(
    of unoptimized: URL, _ texts: AsyncStream<String>, _ compiler: SpecificationCompiler, hasText: Flag,
    until isOvertaken: Flag
  ) async -> [Report] {
    guard let models = try? choose(from: await answer(of: unoptimized, to: .list).compactMap(\.model))
    else { return [] }
    var shown: [Report] = []
    func goOn(_ check: (ModelRunner.Model) async -> Report?) async {
      for model in models.dropFirst(shown.count) {
        guard !isOvertaken.isSet, let report = await check(model) else { return }
        show(report, isChosen: !options.models.isEmpty)
        shown.append(report)
        Terminal.showProgress("optimizing \(file.path) …")
      }
    }
    await goOn { model in
      // A model that takes longer than a draft takes to make is left to the draft, as soon as there can be one.
      let end = ContinuousClock.now + .milliseconds(700)
      return await BackgroundProcess.killingAll(once: { hasText.isSet && .now > end }) {
        await firstReport(on: model, by: unoptimized)
      }
    }
    for await text in texts where shown.count < models.count && !isOvertaken.isSet {
      try? await compiler.withDraft(of: text, file) { draft in await goOn { await firstReport(on: $0, by: draft) } }
    }
    return shown
  }

  /// Nil where the program is killed, or where something else than the model's properties has to be reported.
  private func firstReport(on model: ModelRunner.Model, by program: URL) async -> Report? {
    let events = await answer(of: program, to: .check(runner.subject(model), request(model)))
    guard case .report(var report)? = events.last, report.verdict != .inconclusive, report.fault == nil else {
      return nil
    }
    report.allocations = []  // without the optimiser everything allocates
    return report
  }

  /// Empty where anything goes wrong: the optimised build will tell.
  private func answer(of program: URL, to task: Request.Task) async -> [Event] {
    let process = SpecificationProcess(program: program, subject: "", isInBackground: true)
    guard let answer = try? await process.run(file.path, task), answer.ending == .done else { return [] }
    return answer.events
  }
}

/// Something that happens once, on whatever thread.
private final class Flag: Sendable {
  private let value = Atomic(false)
  var isSet: Bool { value.load(ordering: .relaxed) }
  func set() { value.store(true, ordering: .relaxed) }
}
