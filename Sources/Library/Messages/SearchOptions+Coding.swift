import DistCheckKernel

extension SearchOptions: ReflectedCodable, DefaultInitializable {
  package init() { self.init(threads: nil) }
}

extension SearchOptions.Strategy: Codable {}
extension SearchOptions.Storage: Codable {}
extension SearchOptions.Lossy: ReflectedCodable {}
extension SearchExtent: ReflectedCodable {}
extension CheckpointOptions: ReflectedCodable {}
extension SearchThresholds: ReflectedCodable {}
extension StorageThresholds: ReflectedCodable {}
extension TableThresholds: ReflectedCodable {}
extension NetworkSetOptions: ReflectedCodable {}
extension ShortcutUse: Codable {}

extension Request.Check {
  /// A copy of the request in which the option fields of earlier releases are merged into `options` and `extent`.
  package var normalized: Self {
    var check = self
    check.extent.maxDepth = maxDepth ?? extent.maxDepth
    check.extent.maxStates = maxStates ?? extent.maxStates
    check.options.strategy = strategy.flatMap { .init(rawValue: $0) } ?? options.strategy
    check.options.storage = storage.flatMap { .init(rawValue: $0) } ?? options.storage
    check.options.threads = threads ?? options.threads
    check.options.lossy = lossy ?? options.lossy
    check.options.spillFolder = spillFolder ?? options.spillFolder
    if let checkpoint {
      let interval = Duration.milliseconds(checkpoint.everyMilliseconds ?? 300_000)
      check.options.checkpoint = CheckpointOptions(
        folder: checkpoint.folder, interval: interval, notes: checkpoint.notes)
    }
    if strategy != nil || storage != nil { check.demandsSearch = true }
    if checksItself { check.options.checksItself = true }
    if sumsSteps { check.options.sumsSteps = true }
    if leavesTemporalOut { check.options.checksLiveness = false }
    if explains { check.options.explains = true }
    if minimizes { check.options.minimizes = true }
    return check
  }
}
