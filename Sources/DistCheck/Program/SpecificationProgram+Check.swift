import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckSearch

extension Program {
  /// Searches a model, as the request says.
  func check(
    _ model: Model, _ system: TransitionSystem, _ request: Request.Check, isChanged: Bool, reductionNotes: [String],
    behaviourOfSieve: @escaping () -> UInt64
  ) throws(Event.Failure) {
    if let schedules = request.schedules { return show(schedules, of: model, system, request) }
    let markovFile = system.quantities.isEmpty ? nil : request.markovFile
    let options = SearchOptions(request, system, expected: model.expectation.outcome)
    for case let folder? in [options.spillFolder, options.checkpoint?.folder] where world?.rank ?? 0 == 0 {
      do { try Folder.make(folder) } catch { throw Event.Failure(status: .internalFault, message: "\(error)") }
    }
    channel.beginSearch(timeoutMilliseconds: request.timeoutMilliseconds)
    var checker = Checker(
      system,
      bounds: Bounds(
        maxDepth: request.maxDepth, maxStates: request.maxStates,
        // Exploring for quantities and solving get their thirds.
        timeout: request.timeoutMilliseconds.map { .milliseconds($0) / (markovFile == nil ? 1 : 3) },
        memory: request.memory),
      options: options)
    checker.wantedWitnesses = Set(request.witnesses)
    checker.onProgress = show
    checker.behaviourOfSieve = behaviourOfSieve
    checker.leavesCheckpoint = !system.quantities.isEmpty && !request.leavesTemporalOut
    // On every rank: a checker without a world would use tables, and keep the successors that belong to others.
    checker.world = world
    if let world, world.rank > 0 { return checker.follow(world) }
    var result: CheckResult
    var markov: MarkovSummary?
    var known: CheckResult?
    if let markovFile, let found = try writeMarkovModelFirst(of: system, to: markovFile, request) {
      (markov, known) = (found.markov, found.result)
    }
    if let known {
      result = known
    } else if let folder = request.resumeFolder {
      do { result = try checker.resume(from: folder) } catch {
        var failure = Event.Failure(status: .usage, message: "\(error)")
        failure.isAboutCheckpoint = !error.isRefusal
        throw failure
      }
    } else {
      let budget = self.request.task.subject?.faults.flatMap { FaultBudget($0) } ?? .unlimited
      result =
        request.fewestFaults.map { checker.checkWithFewestFaults(limit: $0, within: budget) } ?? checker.check()
    }
    if let failure = result.diskFailure, failure.isRefusal {
      throw Event.Failure(status: .usage, message: "\(failure)")
    }
    if result.isEngineFault, let message = result.fault?.fault.message {
      throw .specification(.internalFault, message, model: model)
    }
    if request.analyzesSize ?? false, result.fault == nil {
      result.size = checker.analyzeSize(states: min(result.distinctStates, 2_000_000), within: .seconds(60))
    } else if [.maxStates, .maxDepth, .timeout, .interrupt, .memory].contains(result.stopReason),
      result.verdict == .inconclusive, !result.isComplete, result.unfinished == nil, result.distinctStates >= 1_000
    {
      // Whoever has stopped the search is waiting. After a bound on states or depth, every run is to say the same.
      let isWaitedFor = [.timeout, .interrupt].contains(result.stopReason)
      result.size = checker.analyzeSize(
        states: min(result.distinctStates, isWaitedFor ? 20_000 : 5_000),
        within: .milliseconds(isWaitedFor ? 200 : 5_000))
    }
    if result.fault != nil { markov = nil }
    if let markovFile, markov == nil { markov = try writeMarkovModel(of: system, to: markovFile, request, &result) }
    let keepsCounts =
      !isChanged && request.fewestFaults == nil && (!request.usesSymmetry || model.isSymmetric)
      && request.reductionCode == nil
    var expectation = keepsCounts ? model.expectation : model.expectation.withoutCounts
    // What a model expects of a quantity is dropped with other constants.
    if isChanged, let refuted = system.quantities.first(where: { expectation.outcome == .violates($0.question.name) }),
      refuted.question.claims.isEmpty
    {
      expectation.outcome = .holds
    }
    // Depth-first, the longest path is another, and what is done again counts again.
    if options.strategy != .breadthFirst { (expectation.generatedStates, expectation.depth) = (nil, nil) }
    // What was stopped is to end now, and what fails has other worries.
    let isOver = result.isComplete || result.stopReason == .maxStates || result.stopReason == .maxDepth
    var report = Report(
      result, specification: self.request.path, model: model.name,
      allocations: isOver && result.fault == nil ? system.allocations() : [],
      expectation: Report.Expectation(
        outcome: expectation.outcome.description, mismatches: expectation.mismatches(result)),
      abridgesTraces: request.abridgesTraces ?? false)
    if request.fewestFaults != nil && result.verdict != .inconclusive && result.stopReason != nil
      && report.expectation.isMet
    {
      throw .specification(.inconclusive, "stopped before all smallest numbers of faults were found", model: model)
    }
    report.markov = markov
    for index in report.quantities.indices where markov != nil { report.quantities[index].notes = system.rateNotes }
    report.reductionNotes = reductionNotes
    report.unvalidatedParts = system.relation?.unvalidatedParts ?? []
    if let code = request.coverageCode, !system.hasChance, isOver, result.fault == nil, result.verdict != .violated {
      report.conditions = conditionCoverage(system, code: code)
    }
    channel.send(.report(report))
  }

  func show(_ progress: Progress) { channel.send(.searched(Event.SearchProgress(progress))) }

  /// Shows the execution that a token stands for. It may have been found with more faults than the model allows.
  func replay(_ text: String, _ system: TransitionSystem, bare: TransitionSystem?) throws(Event.Failure) {
    guard let token = ReplayToken(text) else {
      throw Event.Failure(status: .usage, message: "--replay: \"\(text)\" is no token")
    }
    let replay: Replay
    do throws(ReplayFailure) {
      do throws(ReplayFailure) {
        replay = try Checker(system).replay(token)
      } catch {
        guard case .notEnabled = error, let bare else { throw error }
        replay = try Checker(bare).replay(token)
      }
    } catch {
      switch error {
      case .otherSystem: return channel.send(.replayed(Event.Replay(trace: nil)))
      case .noSuchInitialState(let number):
        throw Event.Failure(status: .usage, message: "--replay: there is no initial state \(number)")
      case .notEnabled(let step):
        throw Event.Failure(status: .usage, message: "--replay: step \(step) of the token is not enabled")
      case .stopped: throw Event.Failure(status: .inconclusive, message: "--replay: interrupted")
      case .noLoop:
        throw Event.Failure(status: .usage, message: "--replay: the token does not lead back to where its loop begins")
      }
    }
    channel.send(
      .replayed(
        Event.Replay(
          trace: Report.Trace(replay.trace), violated: replay.violated, fault: replay.fault?.message)))
  }
}

extension SearchOptions {
  fileprivate init(_ request: Request.Check, _ system: TransitionSystem, expected: Expectation.Outcome) {
    self.init(
      strategy: request.strategy.flatMap { Strategy(rawValue: $0) } ?? .breadthFirst, threads: request.threads,
      storage: request.storage.flatMap { Storage(rawValue: $0) } ?? .automatic, spillFolder: request.spillFolder,
      checkpoint: request.checkpoint.map {
        CheckpointOptions(
          folder: $0.folder, interval: .milliseconds($0.everyMilliseconds ?? 300_000), notes: $0.notes)
      })
    lossy =
      switch request.lossy {
      case .hashCompaction(let bits): .hashCompaction(bits: bits)
      case .bitstate(let bytes): .bitstate(bytes: bytes)
      case nil: nil
      }
    // What else is expected to be wrong is to be found, even if a behaviour is found to be wrong before.
    looksAtLivenessOnTheWay =
      switch expected {
      case .holds: true
      case .deadlocks, .fails: false
      case .violates(let name):
        system.properties.contains {
          if $0.name == name, case .temporal = $0.predicate { true } else { false }
        }
      }
    hashSeed = UInt64(request.hashSeed ?? 0)
    checksLiveness = !request.leavesTemporalOut
    explains = request.explains
    minimizes = request.minimizes
    checksItself = request.checksItself
    sumsSteps = request.sumsSteps
    sieveFile = request.sieveFile
    if request.sievesAlways ?? false { searchThresholds.leastSieved = 1 }
    tables.use = request.tables.flatMap(TableThresholds.Use.init) ?? .auto
    if let rows = request.tableRows { tables = TableThresholds(rows: rows) }
  }
}

extension Event.SearchProgress {
  fileprivate init(_ progress: Progress) {
    self.init(
      distinctStates: progress.distinctStates, generatedStates: progress.generatedStates, depth: progress.depth,
      queued: progress.queued, seconds: Double(progress.elapsed / .microseconds(1)) / 1e6, memory: progress.memory,
      property: progress.property, activity: progress.activity?.rawValue)
    (statesOfRanks, usesTables, runsCode) = (progress.statesOfRanks, progress.usesTables, progress.runsCode)
  }
}
