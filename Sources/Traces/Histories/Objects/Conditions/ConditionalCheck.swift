/// Checks linearizability of one key whose updates can have conditions.
///
/// A ``ConditionalSearch`` passes quickly through the correct part of a history. To prove a violation, it would have
/// to try every other order of that part too. So where the search stalls, the check tries to refute a short excerpt.
struct ConditionalCheck {
  /// A part of the history that is not linearizable, and the kind of search that shows it.
  struct Conflict {
    let excerpt: KeyHistory
    let supply: ConditionalSearch.Supply

    var end: Int64 { excerpt.entries.lazy.filter(\.interval.isRequired).map(\.interval.end).max() ?? .min }
  }

  enum Answer {
    /// The payload has the places of the linearized operations, in their order.
    case possible([Int32])
    case impossible(Conflict)
    case stopped
  }

  /// The shortest history without versions for this check. The general search explains short histories in more detail.
  static let fewestOperations: Int = 200

  var key: KeyHistory
  /// The number of visits without progress before excerpts are tried. It grows with the history, since making an
  /// excerpt takes linear time.
  var patience: Int
  /// The number of operations in the shortest excerpt.
  var excerptLength: Int = 32

  init(_ unresolved: KeyHistory) {
    key = unresolved
    key.resolve()
    patience = 1000 + key.entries.count / 20
  }

  /// Returns nil if another check suits the part better.
  init?(_ part: ObjectPart, of objects: ObjectHistory) {
    guard objects.hasConditionalKeys, objects.type == .versioned || part.effects.count >= Self.fewestOperations else {
      return nil
    }
    let key = KeyHistory(part, of: objects)
    guard objects.type == .versioned || key.hasUniqueValues else { return nil }
    self.init(key)
  }

  func answer(maxVisits: Int = .max, isStopped: () -> Bool) -> Answer {
    for supply in [ConditionalSearch.Supply.greedy, .exact] {
      var search = ConditionalSearch(key, supply: supply)
      var stall = (time: Int64.min, patience: patience)
      searching: while true {
        switch search.run(patience: stall.patience, maxVisits: maxVisits, isStopped: isStopped) {
        case .possible: return .possible(search.order)
        case .stopped: return .stopped
        case .stalled:
          if search.furthest != stall.time { stall = (search.furthest, patience) }
          if let conflict = conflict(until: search.furthest, maxVisits: 8 * stall.patience, isStopped) {
            return .impossible(conflict)
          }
          stall.patience *= 4
        case .impossible:
          if let conflict = conflict(until: search.furthest, maxVisits: 8 * (patience + search.visits), isStopped) {
            return .impossible(conflict)
          }
          if supply == .greedy, search.wasShort { break searching }
          return .impossible(Conflict(excerpt: key.excerpt(from: .min, to: search.furthest), supply: .exact))
        }
      }
    }
    return .stopped
  }

  /// Looks for a short excerpt that ends at a given time and is not linearizable.
  func conflict(until end: Int64, maxVisits: Int, _ isStopped: () -> Bool) -> Conflict? {
    let count = key.entries.partitionIndex { $0.interval.begin > end }
    var length = excerptLength
    while true {
      let excerpt = key.excerpt(from: length < count ? key.entries[count - length].interval.begin : .min, to: end)
      var search = ConditionalSearch(excerpt, supply: .unlimited)
      let answer = search.run(maxVisits: maxVisits, isStopped: isStopped)
      if answer == .impossible { return Conflict(excerpt: excerpt, supply: .unlimited) }
      guard answer == .possible, length < count else { return valueConflict() }
      length *= 4
    }
  }

  /// Looks for a conflict among the values that are written once, ignoring all conditions. This needs no search, so it
  /// works even if many puts overlap.
  private func valueConflict() -> Conflict? {
    let writers = key.writers()
    var plain = key
    plain.entries = []
    var part = ObjectPart()
    for var entry in key.entries where entry.interval.isRequired && !entry.request.isRefused {
      let isRead = entry.request.isReadOnly
      let value = isRead ? entry.request.expected : entry.request.written
      guard let writer = writers[value], writer >= 0, key.entries[writer].interval.isRequired else { continue }
      entry.request = isRead ? KeyRequest(expected: value) : KeyRequest(written: value)
      part.append(Int32(plain.entries.count), Effect(isQuery: isRead, number: value), entry.interval)
      plain.entries.append(entry)
    }
    guard let places = ValueZones(part)?.conflict() else { return nil }
    plain.entries = places.sorted().map { plain.entries[$0] }
    return Conflict(excerpt: plain, supply: .exact)
  }
}

extension ObjectHistory {
  /// Whether each key is a register, with or without conditions and versions.
  var hasConditionalKeys: Bool { history.workload == nil && [.register, .casRegister, .versioned].contains(type) }
}
