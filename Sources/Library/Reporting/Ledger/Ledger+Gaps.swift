import DistCheckKernel

extension Ledger {
  /// Entries of one file that were skipped or never evaluated, all for the same reason.
  package struct Gap: Hashable, Sendable {
    package var file: String
    package var kind: Entry.Kind
    /// The names of the specifications, models or properties. Empty if the gap is the whole file.
    package var names: [String]
    package var isSkipped: Bool
    package var reason: Reason

    /// The gap as a sentence: `Skipped model "large": nightly models are checked only with --nightly.`
    package var sentence: String {
      let list = names.map(\.quoted).joined(separator: ", ")
      let subject =
        switch kind {
        case .file: "this file"
        case .specification: "\(names.count == 1 ? "specification" : "specifications") \(list)"
        case .model: "\(names.count == 1 ? "model" : "models") \(list)"
        default: "\(names.count == 1 ? "property" : "properties") \(list)"
        }
      return "\(isSkipped ? "Skipped" : "Never evaluated") \(subject): \(reason.explanation).\(advice)"
    }

    private var advice: String {
      if reason == .noModels { return " To check it, list a Model in its `models`." }
      guard reason == .firstModelOnly else { return "" }
      return names.count == 1
        ? " To check it, add --model \(names[0].shellName)."
        : " To check them, add --model NAME for each."
    }

    package var message: String {
      guard reason == .nothingToCheck else { return "\(file): \(sentence)" }
      return "\(file): nothing was checked, because all its models are nightly or only for distcheck prove; "
        + "add --nightly for nightly models, or else use distcheck prove"
    }
  }

  /// The work that was skipped or never evaluated, and that no report or error message mentions.
  ///
  /// A property is listed if no model of its specification has checked it.
  package var gaps: [Gap] {
    files.flatMap { file -> [Gap] in
      // Do not list a file whose models all belong to other shards, because those models are listed themselves.
      let isListed = file.closing != nil || file.outcome.skipReason == nil
      let empty = file.parts.filter { $0.kind == .specification && $0.closing == .skipped(.noModels) }
      let entries = (isListed ? [file] : []) + empty + file.models + file.uncheckedProperties
      let single = entries.compactMap { Self.gap(of: $0, in: file) }

      return single.groups { GapKey(kind: $0.kind, isSkipped: $0.isSkipped, reason: $0.reason) }.map { _, members in
        var gap = members[0]
        gap.names = members.flatMap(\.names).withoutRepetitions
        return gap
      }
    }
  }

  private struct GapKey: Hashable {
    var kind: Entry.Kind
    var isSkipped: Bool
    var reason: Reason
  }

  private static func gap(of entry: Entry, in file: Entry) -> Gap? {
    let names = entry.kind == .file ? [] : [entry.name]
    switch entry.outcome {
    // Like an error, an interruption is reported by its own event.
    case .checked, .violated, .partlyChecked, .failed, .skipped(.interrupted): return nil
    case .skipped(let reason):
      return Gap(file: file.name, kind: entry.kind, names: names, isSkipped: true, reason: reason)
    case .neverEvaluated(let reason):
      return Gap(file: file.name, kind: entry.kind, names: names, isSkipped: false, reason: reason)
    }
  }
}

extension Ledger.Entry {
  /// The unchecked properties of this file or specification that should be listed alongside the results of its models.
  fileprivate var uncheckedProperties: [Ledger.Entry] {
    let ofSpecifications = parts.filter { $0.kind == .specification }.flatMap(\.uncheckedProperties)
    let properties = parts.filter { $0.kind == .model && $0.hasReport }.flatMap(\.parts).filter { $0.kind == .property }

    let own = properties.groups(by: \.name).compactMap { _, entries -> Ledger.Entry? in
      let outcomes = entries.map(\.outcome)
      if let index = outcomes.firstIndex(of: .neverEvaluated(.forgotten)) { return entries[index] }
      if outcomes.contains(.checked) { return nil }
      if let index = outcomes.firstIndex(of: .neverEvaluated(.notReached)) { return entries[index] }

      // If the search stopped early, the report of the model says so.
      let reasons = outcomes.compactMap(\.skipReason)
      if reasons.count < outcomes.count || reasons.contains(.stopped) { return nil }
      return entries[reasons.firstIndex { $0 != .notSelected && $0 != .scenario } ?? 0]
    }
    return ofSpecifications + own
  }

  private var hasReport: Bool {
    switch outcome {
    case .checked, .violated, .partlyChecked: true
    case .skipped, .neverEvaluated, .failed: false
    }
  }
}
