/// One kind of anomaly in a history.
package struct Anomaly: Sendable {
  /// The name that the literature and Jepsen use, such as `G-single` or `lost`.
  package var name: String
  /// The number of occurrences. Cycles that share transactions count once.
  package var count: Int
  /// The affected elements, ids or keys, in the order of the history.
  package var witnesses: [String] = []
  /// The smallest instance that was found.
  package var example: Violation
  /// The weakest models that forbid the anomaly.
  package var forbiddenBy: [ConsistencyModel]

  /// Whether a history with this anomaly violates a model.
  package func violates(_ model: ConsistencyModel, in lattice: Lattice) -> Bool {
    forbiddenBy.contains { lattice.implies(model, $0) }
  }
}

/// Collects the anomalies of a history by their names. The first example of each is kept.
struct AnomalyList {
  private(set) var all: [Anomaly] = []
  var notes: [String] = []
  /// The reason why the list may be incomplete, or nil if it is complete.
  var gap: String?
  /// Reasons why the list may be incomplete for individual models, keyed by model name.
  var undecided: [String: String] = [:]
  /// Whether the reason in `gap` is that the history has no read that could show an anomaly.
  private(set) var isVacuous = false
  /// Whether the time ran out before the list was complete.
  private(set) var isStopped: Bool = false

  private var polls: Int = 0

  mutating func stops(_ isStopped: () -> Bool) -> Bool {
    if polls & 15 == 0, isStopped() { stop() }
    polls += 1
    return self.isStopped
  }

  mutating func stop() {
    gap = Verdict.noTime
    isStopped = true
  }

  /// Removes the anomalies that a later read could still disprove, for a history whose end is missing.
  mutating func removeUnconfirmedLosses(in history: RecordedHistory) {
    let count = all.count
    all.removeAll { ["lost", "torn"].contains($0.name) && !$0.example.core.contains { history.span($0).isFinal } }
    if all.count < count {
      gap = gap ?? "some elements appear to be lost, but reads in the missing part of the file may have returned them"
    }
  }

  mutating func showsNothing(because reason: String) {
    gap = reason
    isVacuous = true
  }

  private static func named(_ name: String, _ violation: Violation) -> Violation {
    var example = violation
    example.anomaly = example.anomaly ?? name
    example.core = Set(example.core).sorted()
    return example
  }

  mutating func add(
    _ name: String, witness: String? = nil, count: Int = 1, forbiddenBy models: [String], example: () -> Violation
  ) {
    let index = all.firstIndex { $0.name == name } ?? all.count
    // Prefer the example that violates the most consistency models.
    if index < all.count, all[index].forbiddenBy.count < models.count {
      all[index].forbiddenBy = models.map(ConsistencyModel.init)
      all[index].example = Self.named(name, example())
    }
    if index == all.count {
      let example = Self.named(name, example())
      all.append(Anomaly(name: name, count: 0, example: example, forbiddenBy: models.map(ConsistencyModel.init)))
    }
    all[index].count += count
    if let witness { all[index].witnesses.append(witness) }
  }
}
