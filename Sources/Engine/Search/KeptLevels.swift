/// The items of all levels so far, by depth.
///
/// A deep and narrow graph has millions of levels. Most of them are one short run, right behind that of the level before. Such
/// a level takes little more than a byte here. To read a level takes O(log n) time.
struct KeptLevels: RandomAccessCollection, MutableCollection {
  private let itemWords: Int
  /// The length of each level that was appended as one short run; 0 for the others.
  private var lengths: [UInt8] = []
  /// Where some of these runs begin. The others follow the run before.
  private var anchors: [(depth: Int, items: UnsafeMutablePointer<UInt64>)] = []
  private var end: UnsafeMutablePointer<UInt64>?
  /// The other levels, and those that were replaced.
  private var others: [Int: Frontier] = [:]
  private static var levelsPerAnchor: Int { 64 }

  init(_ levels: some Sequence<Frontier>, itemWords: Int) {
    self.itemWords = itemWords
    for level in levels { append(level) }
  }

  var startIndex: Int { 0 }
  var endIndex: Int { lengths.count }

  subscript(depth: Int) -> Frontier {
    get { others[depth] ?? Frontier(runs: lengths[depth] == 0 ? [] : [run(at: depth)]) }
    set { others[depth] = newValue.isEmpty && lengths[depth] == 0 ? nil : newValue }
  }

  private func run(at depth: Int) -> ItemRun {
    let anchor = anchors[anchors.lastIndex(ofPrefix: { $0.depth <= depth })]
    let before = lengths[anchor.depth..<depth].reduce(0) { $0 &+ Int($1) }
    return ItemRun(items: anchor.items + before * itemWords, count: Int(lengths[depth]), depth: depth)
  }

  mutating func append(_ level: Frontier) {
    if let run = level.onlyRun, 1...Int(UInt8.max) ~= run.count { return append(run) }
    lengths.append(0)
    self[count - 1] = level
  }

  /// Appends a level of 1 to 255 items.
  mutating func append(_ run: ItemRun) {
    if run.items != end || count - anchors.last!.depth >= Self.levelsPerAnchor { anchors.append((count, run.items)) }
    lengths.append(UInt8(run.count))
    end = run.items + run.count * itemWords
  }
}

extension Array {
  /// Where the elements end that satisfy a condition, by binary search. They come first, and there is at least one.
  func lastIndex(ofPrefix belongs: (Element) -> Bool) -> Int {
    var (low, high) = (0, count)
    while high - low > 1 {
      let middle = (low + high) / 2
      if belongs(self[middle]) { low = middle } else { high = middle }
    }
    return low
  }
}
