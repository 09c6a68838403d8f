import DistCheckDriver
import DistCheckMessages

// What the options ask of a compiled specification.
extension CheckCommand {
  /// Whether the first states are compared with those of an unoptimised build. A resumed search does that too, since the
  /// first run may have been stopped before. The thorough self-check compares all of them.
  var comparesBuilds: Bool {
    !noSelfCheck && !selfCheck && !list && replay == nil
  }

  /// Only a plain breadth-first search uses a sieve.
  var sieveUse: SieveUse {
    selfCheck || strategy ?? "breadth-first" != "breadth-first" ? .never : sieve ?? .auto
  }

  /// Whether a search can have tables, and can begin again in another build without changing what its time limit means.
  var suitsDraft: Bool {
    tables != .never && strategy ?? "breadth-first" == "breadth-first" && storage != "full" && timeout.limit == nil
  }

  /// The models that are to be checked.
  func choose(from all: [ModelRunner.Model], _ runner: ModelRunner) throws -> [ModelRunner.Model] {
    // A token can be of any model, also with -D.
    if replay != nil && models.names.isEmpty { return all }
    if !models.names.isEmpty || !constants.settings.isEmpty {
      return try runner.choose(from: all, named: models.names, setsConstants: !constants.settings.isEmpty)
    }
    return nightly ? all : all.filter { !$0.isNightly }
  }

  var solver: QuantitySolver {
    quantities.solver(isChosen: !models.names.isEmpty || !constants.settings.isEmpty || json.isSet)
  }

  /// What the options ask of the search.
  func request(_ model: ModelRunner.Model, of file: SpecificationFile) -> Request.Check {
    var request = Request.Check()
    request.maxDepth = maxDepth
    request.maxStates = maxStates.count
    request.timeoutMilliseconds = timeout.limit?.milliseconds
    request.memory = memory.size?.bytes
    request.strategy = strategy
    request.storage = storage
    request.tables = (sieve == .always ? .never : tables)?.rawValue
    request.tableRows = tableRows
    request.threads = threads.count
    request.lossy = lossy?.kind
    request.hashSeed = lossy == nil ? nil : shard.value.map { $0.number - 1 }
    // A search can be resumed from another folder.
    request.spillFolder = spill.map { checkpoint == nil ? $0 : Checkpoint.absolute($0) }
    request.checkpoint = checkpoint.map {
      Request.Checkpoint(
        folder: $0, everyMilliseconds: checkpointEvery?.milliseconds,
        notes: Checkpoint.notes(file, model, self))
    }
    request.resumeFolder = resumeFrom
    request.usesSymmetry = symmetry
    request.checksItself = selfCheck
    request.leavesTemporalOut = safety
    request.explains = explain
    request.minimizes = minimize
    request.fewestFaults = fewestFaults
    request.witnesses = witness
    request.analyzesSize = whyLarge
    request.abridgesTraces = !json.isSet && !full.isSet && !exports.readsTraces
    return request
  }
}
