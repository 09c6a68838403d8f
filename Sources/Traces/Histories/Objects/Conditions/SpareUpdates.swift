/// The updates with an unknown outcome, which a search can use at any time after they have begun.
///
/// Such updates stay available forever, so a long history has thousands of them. They are grouped by their requests,
/// and indexed by their conditions, so that a state only looks at the groups that can apply to it.
struct SpareUpdates {
  struct Group {
    let request: KeyRequest
    /// The members' places in the key's history and their start times, the earliest first.
    var members: [(place: Int32, begin: Int64)] = []
    var usedCount: Int = 0
  }

  var groups: [Group] = []
  private var byValue: [Int32: [Int32]] = [:]
  private var byVersion: [(version: Int, group: Int32)] = []
  private var others: [Int32] = []

  init(_ key: KeyHistory) {
    var numbers: [KeyRequest: Int32] = [:]
    for (place, entry) in key.entries.enumerated() where entry.interval.end == .max {
      let request = entry.request
      let number = numbers.number(of: request)
      if number == groups.count {
        groups.append(Group(request: request))
        if request.observed != Names.unknown {
          byValue[request.observed, default: []].append(number)
        } else if let version = request.expectedVersion {
          byVersion.append((version, number))
        } else {
          others.append(number)
        }
      }
      groups[Int(number)].members.append((Int32(place), entry.interval.begin))
    }
    byVersion.sort { $0 < $1 }
  }

  /// Appends the groups whose conditions may be true in a state, those with a condition first.
  ///
  /// - Parameter horizon: No update that has begun expects a higher version.
  func appendCandidates(in state: KeyState, horizon: Int, to list: inout [Int32]) {
    guard !groups.isEmpty else { return }
    list += byValue[state.value] ?? []
    let last = state.isExact ? state.version : horizon
    let first = byVersion.partitionIndex { $0.version >= state.version }
    for (_, group) in byVersion[first...].prefix(while: { $0.version <= last }) { list.append(group) }
    list += others
  }
}
