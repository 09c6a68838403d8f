/// The versions in a history of the type `versioned`, and what they are taken to mean.
struct RecordedVersions: Sendable {
  /// One interpretation of the versions.
  struct Reading: Equatable, Sendable {
    var kind: VersionOptions.Kind
    /// The meanings of the placeholders that conditions use, by their ids.
    var meanings: [Int32: VersionOptions.Meaning] = [:]
  }

  var names: Names
  /// The number that each id stands for. It is meaningless for a token that is not an integer.
  var numbers: [Int]
  var reading: Reading
  /// The other interpretations that the file allows. A violation counts only if it remains in all of them.
  var alternatives: [Reading] = []

  /// The version as the checks compare it.
  func number(_ id: Int32) -> Int { reading.kind == .opaque ? Int(id) : numbers[Int(id)] }

  /// The condition of an operation after placeholders have been replaced, or nil if it has none.
  func condition(of operation: RecordedHistory.Operation) -> VersionCondition<Int32>? {
    guard case .version(let id) = operation.condition, !reading.meanings.isEmpty else { return operation.condition }
    switch reading.meanings[id] {
    case .absent: return .absent
    case .any: return nil
    case .version, nil: return operation.condition
    }
  }

  /// The options that choose one interpretation rather than another.
  fileprivate func options(for one: Reading, ratherThan other: Reading) -> [HistoryGap.Option] {
    let meanings = one.meanings.filter { other.meanings[$0.key] != $0.value }.map { "\(names[$0.key])=\($0.value)" }
    return ((one.kind == other.kind ? [] : [one.kind.rawValue]) + meanings.sorted()).map { .init("--versions", $0) }
  }
}

extension RecordedHistory {
  /// The history under each other interpretation of its versions, with the question to ask if a model holds there.
  var otherVersionReadings: [(history: RecordedHistory, question: HistoryGap)] {
    guard let versions else { return [] }
    return versions.alternatives.map { reading in
      var other = self
      other.rivals = []
      other.versions?.reading = reading
      other.versions?.alternatives = []
      let choices = [
        versions.options(for: versions.reading, ratherThan: reading),
        versions.options(for: reading, ratherThan: versions.reading),
      ]
      let texts = choices.map { $0.map(\.description).joined(separator: " ") }
      let reason = "the verdict depends on how the store uses versions: the model is violated with \(texts[0]), "
      return (other, HistoryGap(reason + "and holds with \(texts[1])", readings: choices))
    }
  }
}
