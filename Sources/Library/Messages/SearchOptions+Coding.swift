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
