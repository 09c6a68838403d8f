/// A fast, incomplete check that can find a consistency violation without the exponential search.
///
/// Every history that this check rejects must also be rejected by the full search. Whenever the check finds a
/// violation, that assumption is tested on small samples of the history.
struct CheapCheck {
  static let bug: String =
    "a quick check and the full search disagree about a part of this history; this is a bug in distcheck, please report it"

  private static let sampleSizes: [Int] = [4, 10]
  /// The number of `isStopped` calls after which the full search of a sample gives up.
  private static let patience: Int = 50

  var violation: (ObjectHistory, _ isStopped: () -> Bool) -> Violation?
  /// Whether the search shows that the model holds. By default, the model is sequential consistency.
  var holds: (ObjectHistory, _ isStopped: () -> Bool) -> Bool = {
    SequentialCheck(objects: $0).search(isStopped: $1) == .possible
  }

  static var singleSession: CheapCheck { CheapCheck { objects, _ in SingleSessionCheck(objects: objects).violation() } }
  static var weakerModel: CheapCheck { CheapCheck { SequentialCheck(objects: $0).weakerModelViolation(isStopped: $1) } }
  static var versionOrder: CheapCheck { CheapCheck { objects, _ in VersionOrder(objects).violation() } }
  static var singleKey: CheapCheck { CheapCheck { SequentialCheck(objects: $0).singleKeyViolation(isStopped: $1) } }

  /// The verdict, or nil if the check finds nothing, so that the search has to decide.
  func verdict(_ objects: ObjectHistory, isStopped: () -> Bool) -> Verdict? {
    guard let found = violation(objects, isStopped) else { return nil }

    for sample in Self.samples(of: objects, around: found.core) where violation(sample, isStopped) != nil {
      var polls = 0
      let isContradicted = holds(sample) {
        polls += 1
        return polls > Self.patience
      }
      if isContradicted { return .unknown(Self.bug) }
    }
    return .violated(found)
  }

  /// Builds small histories for cross-checking a violation. Each has the last operations of the violation, and the
  /// operations most likely to explain their results.
  private static func samples(of objects: ObjectHistory, around core: [Int]) -> [ObjectHistory] {
    guard let last = core.last else { return [] }
    let operations = objects.operations
    let kept = core.suffix(4)
    let values = Set(kept.map { KeyedValue(operations[$0].key, Effect(operations[$0]).value) })

    func rank(_ index: Int) -> Int {
      if kept.contains(index) { return 0 }
      let effect = Effect(operations[index])
      let key = operations[index].key
      if effect.isQuery { return 4 }
      if values.contains(KeyedValue(key, effect.kind == .compareAndSet ? effect.other : effect.value)) { return 1 }
      return key == operations[last].key ? 2 : 3
    }

    // Visit the operations by their distance from the last one, so that each rank lists its nearest operations first.
    var byRank = [[Int]](repeating: [], count: 5)
    func add(_ index: Int) { if operations.indices.contains(index) { byRank[rank(index)].append(index) } }
    add(last)
    for distance in 1..<operations.count {
      add(last - distance)
      add(last + distance)
    }
    let ranked = Array(byRank.joined())

    // Include an operation on a second key, because the per-key check runs only on histories with several keys.
    let otherKey = ranked.first { operations[$0].key != operations[last].key }

    return sampleSizes.compactMap { size in
      var history = objects.history
      let indices = Set(ranked.prefix(size)).union([otherKey ?? last]).sorted()
      history.content = .operations(indices.map { operations[$0] })
      return ObjectHistory(history)
    }
  }
}
