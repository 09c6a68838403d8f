extension Lattice {
  /// The consistency models that can be checked completely for the given data type.
  package static func models(for type: RecordedHistory.ObjectType) -> Lattice {
    switch type {
    case .register: .objects
    case .listAppend, .rwRegister: .transactions
    case .bank: transactions.only { $0.model.name == "strict-serializable" }
    // Other data types support only the general models. The rest assume that each read returns the value of a single
    // write.
    default: anyObject
    }
  }

  /// The consistency models that apply to a history, including workload-specific checks such as `set-full`.
  package static func models(of history: RecordedHistory) -> Lattice {
    models(of: history, withConvergence: history.finalReads > 0)
  }

  static func models(of history: RecordedHistory, withConvergence: Bool) -> Lattice {
    let usual = usualModels(of: history, withConvergence: withConvergence)
    guard history.divergence != nil else { return usual }
    // An operation with an unknown outcome may take effect late and still be linearizable, so linearizability does not
    // imply that final reads agree.
    return Lattice(
      usual.entries.map { entry in
        var entry = entry
        entry.implies.removeAll { $0 == convergence.model || $0 == setFull.model }
        return entry
      })
  }

  private static func usualModels(of history: RecordedHistory, withConvergence: Bool) -> Lattice {
    switch (history.workload, history.type) {
    case (.uniqueIDs, _): Lattice([uniqueIDs])
    case (.kafka, _): Lattice([kafka])
    case (.object, _): history.service == .echo ? Lattice([echo]) : anyObject
    case (nil, .bank): .bank
    case (nil, .set): withConvergence ? anyObject(with: setFull, convergence) : anyObject(with: setFull)
    case (nil, .queue): anyObject(with: totalQueue)
    case (nil, .counter): withConvergence ? anyObject(with: counterBounds, convergence) : anyObject(with: counterBounds)
    case (nil, let type): models(for: type)
    }
  }

  /// Fast workload-specific checks, which even weakly consistent stores should pass.
  package static let workloads = Lattice([setFull, totalQueue, counterBounds, uniqueIDs, kafka, echo])

  private static let anyObject = objects.only { ["linearizable", "sequential"].contains($0.model.name) }

  private static func anyObject(with checks: Entry...) -> Lattice {
    var entries = anyObject.entries
    entries[0].implies += checks.map(\.model)
    return Lattice(entries + checks)
  }

  /// The isolation levels for the bank workload. Transfers do not record their reads, so only strict serializability is
  /// checked completely. For weaker levels, only the balances are checked.
  private static let bank = Lattice(
    transactions.entries.map { entry in
      var entry = entry
      if entry.model.name != "strict-serializable" { entry.title = "the balance guarantees of \(entry.title)" }
      return entry
    })

  private static let setFull = Entry(
    "set-full", "durability of the set's elements", "Jepsen", implies: [], needsRealTime: true,
    "No element is lost, duplicated or unexpected. A read may be stale.")
  private static let totalQueue = Entry(
    "total-queue", "at-least-once delivery", "Jepsen", implies: [], needsRealTime: true,
    "No element is lost or unexpected. Elements may be duplicated, and may arrive in any order.")
  private static let counterBounds = Entry(
    "counter-bounds", "the counter's bounds", "Jepsen", implies: [], needsRealTime: true,
    "A read includes every add that completed before it began, and no add that began after it ended.")
  private static let convergence: Entry = Entry(
    "eventual", "eventual consistency", "Maelstrom", implies: [],
    "The final reads agree. They include every successful add, and may include adds with unknown outcome.")
  private static let echo: Entry = Entry(
    "echo", "the echo guarantee", "Maelstrom", implies: [], "Each reply repeats its request.")
  private static let uniqueIDs = Entry(
    "unique-ids", "uniqueness of ids", "Jepsen", implies: [], "No id is returned twice.")
  private static let kafka = Entry(
    "kafka", "the order and durability of the log", "Kingsbury 2022", implies: [],
    "Each record has one offset. No record is lost or skipped, and each client's offsets increase.")
}
