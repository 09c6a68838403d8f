import DistCheckRuntime

/// The frontier entries of all levels so far, by depth.
///
/// A deep and narrow graph has millions of levels. Most are a single short run that directly follows the previous
/// level's run, in memory or on disk. Such a level takes little more than a byte here. Reading a level takes O(log n)
/// time.
struct KeptLevels: RandomAccessCollection, MutableCollection {
  private enum Location: Equatable {
    case memory(UnsafeMutablePointer<UInt64>)
    case disk(Int)

    func advanced(by words: Int) -> Location {
      switch self {
      case .memory(let entries): .memory(entries + words)
      case .disk(let first): .disk(first + words)
      }
    }
  }

  private let entryWords: Int
  /// The length of each level that was appended as one short run; 0 for the others.
  private var lengths: [UInt8] = []
  /// The locations at which some of the short runs begin. Every other short run directly follows the previous one.
  private var anchors: [(depth: Int, location: Location)] = []
  private var end: Location?
  /// The levels that are not a single short run, or that were replaced after being appended.
  private var others: [Int: Frontier] = [:]
  private static var levelsPerAnchor: Int { 64 }

  init(_ levels: some Sequence<Frontier>, entryWords: Int) {
    self.entryWords = entryWords
    for level in levels { append(level) }
  }

  var startIndex: Int { 0 }
  var endIndex: Int { lengths.count }

  subscript(depth: Int) -> Frontier {
    get { others[depth] ?? (lengths[depth] == 0 ? Frontier() : shortLevel(at: depth)) }
    set { others[depth] = newValue.isEmpty && lengths[depth] == 0 ? nil : newValue }
  }

  private func shortLevel(at depth: Int) -> Frontier {
    let anchor = anchors[anchors.lastIndex(ofPrefix: { $0.depth <= depth })]
    let before = lengths[anchor.depth..<depth].reduce(0) { $0 &+ Int($1) }
    return switch anchor.location.advanced(by: before * entryWords) {
    case .memory(let entries): Frontier(runs: [FrontierRun(entries: entries, count: Int(lengths[depth]), depth: depth)])
    case .disk(let first): Frontier(spilled: [SpilledRun(first: first, count: Int(lengths[depth]))])
    }
  }

  mutating func append(_ level: Frontier) {
    let short = 1...Int(UInt8.max)
    if let run = level.onlyRun, short ~= run.count { return append(run) }
    if let run = level.onlySpilledRun, short ~= run.count { return append(run.count, at: .disk(run.first)) }
    lengths.append(0)
    self[count - 1] = level
  }

  /// Appends a level of 1 to 255 entries.
  mutating func append(_ run: FrontierRun) { append(run.count, at: .memory(run.entries)) }

  private mutating func append(_ length: Int, at location: Location) {
    if location != end || count - anchors.last!.depth >= Self.levelsPerAnchor { anchors.append((count, location)) }
    lengths.append(UInt8(length))
    end = location.advanced(by: length * entryWords)
  }
}

extension Array {
  /// Finds the index of the last element that satisfies a condition, by binary search. The elements that satisfy the
  /// condition must come before all others, and there must be at least one of them.
  func lastIndex(ofPrefix belongs: (Element) -> Bool) -> Int {
    (1..<Swift.max(1, count)).bisect { !belongs(self[$0]) } - 1
  }
}
