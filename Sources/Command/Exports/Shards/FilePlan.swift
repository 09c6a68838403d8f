import DistCheckReporting

/// The models that a job lists for one file. A shard writes the plans of its files into the last line of its output.
/// From them, `distcheck merge` rebuilds the ledger of an unsharded run, and detects any search that no shard reported.
struct FilePlan: ReflectedCodable {
  struct Model: ReflectedCodable {
    var specification: String
    var name: String
    /// The number of the search in its file. Nil for a model that the whole job skips.
    var search: Int?
    /// The raw value of the reason why the job skips the model.
    var skipped: String?
  }

  var file: Int
  var path: String
  var models: [Model]

  /// Returns nil if another shard writes the plan of this file.
  init?(_ entry: Ledger.Entry) {
    guard let number = entry.number, entry.closing != .skipped(.anotherShard) else { return nil }
    file = number
    path = entry.name
    models = entry.parts.flatMap { specification in
      specification.models.map { model in
        let reason = model.number == nil ? model.outcome.skipReason : nil
        return Model(
          specification: specification.name, name: model.name, search: model.number, skipped: reason?.rawValue)
      }
    }
    if models.contains(where: { $0.skipped == Ledger.Reason.anotherShard.rawValue }) { return nil }
  }

  /// Registers the planned models in the ledger. A model that was skipped for an unknown reason gets no outcome, so the
  /// job cannot pass.
  func open(in entry: Ledger.Entry) {
    for model in models {
      let opened = entry.part(.specification, model.specification).open(.model, model.name, number: model.search)
      if let reason = model.skipped.flatMap(Ledger.Reason.init(rawValue:)) { opened.close(as: .skipped(reason)) }
    }
  }
}
