/// One kind of anomaly that a history has.
public struct Anomaly: Sendable {
  /// As the literature and Jepsen call it: `G-single`, `lost`.
  public var name: String
  /// How often it occurs. Cycles that share transactions count once.
  public var count: Int
  /// The elements, ids or keys that it concerns, in the order in which the history has them.
  public var witnesses: [String] = []
  /// The smallest instance that was found.
  public var example: Violation
  /// The weakest models that forbid it.
  public var forbiddenBy: [ConsistencyModel]

  /// Whether a history with this anomaly violates a model.
  public func violates(_ model: ConsistencyModel, in lattice: Lattice) -> Bool {
    forbiddenBy.contains { lattice.implies(model, $0) }
  }
}

/// Collects the anomalies of a history by their names. The first example of each is kept.
struct AnomalyList {
  private(set) var all: [Anomaly] = []
  /// Further remarks of the check, one sentence each.
  var notes: [String] = []
  /// Why the list may lack something; nil if it does not.
  var gap: String?
  /// The same for single models, by their names.
  var undecided: [String: String] = [:]
  /// Whether the gap is that nothing was read which could show an anomaly.
  private(set) var isVacuous = false

  private var polls: Int = 0

  /// Whether the check is to give up. Asks at the first call, and then seldom.
  mutating func stops(_ isStopped: () -> Bool) -> Bool {
    if polls & 15 == 0, isStopped() { gap = Verdict.noTime }
    polls += 1
    return gap == Verdict.noTime
  }

  mutating func showsNothing(because reason: String) { (gap, isVacuous) = (reason, true) }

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
    // An instance that more models forbid becomes the example.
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
