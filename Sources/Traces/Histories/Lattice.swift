/// A set of consistency models and the implications between them.
///
/// The names and definitions match those in `Tests/Oracles/consistency.py`, a brute-force checker that tries every
/// order. Its `--lattice` option prints the same implications. One model implies another only if that follows
/// transitively from the listed implications.
package struct Lattice: Sendable {
  package struct Entry: Sendable {
    package var model: ConsistencyModel
    /// The model's name in prose, such as "snapshot isolation".
    package var title: String
    /// A one-sentence description of what the model guarantees.
    package var meaning: String
    /// The publication that defines the model.
    package var paper: String
    /// The strongest of the models that this model implies.
    package var implies: [ConsistencyModel]
    /// Whether the model compares operations of different processes by time.
    package var needsRealTime: Bool

    init(
      _ name: String, _ title: String, _ paper: String, implies: [String], needsRealTime: Bool = false,
      _ meaning: String
    ) {
      model = ConsistencyModel(name)
      self.title = title
      self.paper = paper
      self.meaning = meaning
      self.needsRealTime = needsRealTime
      self.implies = implies.map { ConsistencyModel($0) }
    }
  }

  /// The models, strongest first. No model implies an earlier one.
  package let entries: [Entry]
  private let indexOf: [ConsistencyModel: Int]
  /// For each model, a bit set of the models that it implies, including itself.
  private let weaker: [UInt64]

  init(_ entries: [Entry]) {
    self.entries = entries
    indexOf = Dictionary(uniqueKeysWithValues: entries.enumerated().map { ($1.model, $0) })
    var weaker = [UInt64](repeating: 0, count: entries.count)
    for index in entries.indices.reversed() {
      weaker[index] = 1 << UInt64(index)
      for implied in entries[index].implies { weaker[index] |= indexOf[implied].map { weaker[$0] } ?? 0 }
    }
    self.weaker = weaker
  }

  package subscript(model: ConsistencyModel) -> Entry? { indexOf[model].map { entries[$0] } }

  /// Whether every history that satisfies the first model also satisfies the second. O(1).
  package func implies(_ strong: ConsistencyModel, _ weak: ConsistencyModel) -> Bool {
    guard let strong = indexOf[strong], let weak = indexOf[weak] else { return false }
    return weaker[strong] >> UInt64(weak) & 1 == 1
  }

  /// Returns the sublattice of the models that `isKept` selects.
  package func only(_ isKept: (Entry) -> Bool) -> Lattice {
    Lattice(
      entries.filter(isKept).map { entry in
        var entry = entry
        entry.implies = strongest(
          entries.filter { isKept($0) && $0.model != entry.model && implies(entry.model, $0.model) })
        return entry
      })
  }

  private func strongest(_ entries: [Entry]) -> [ConsistencyModel] {
    entries.filter { one in !entries.contains { $0.model != one.model && implies($0.model, one.model) } }.map(\.model)
  }
}
