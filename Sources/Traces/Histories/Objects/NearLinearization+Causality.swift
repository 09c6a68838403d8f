/// Checks of causality for one read or one process. They need no vector clocks, so they stay fast with thousands of
/// processes.
extension NearLinearization {
  /// A causal chain from the write that a read returned, through another write of its key, to the read.
  ///
  /// Such a chain is the only way in which a read can violate causal consistency, and it follows the order.
  func causalPath(to read: Int) -> [Int]? {
    struct Link {
      /// The previous access that the chain has to show, or -1.
      var previous: Int
      var hopCount: Int
      var hasOverwrite: Bool

      func isBetter(than other: Link?) -> Bool {
        other.map { (hasOverwrite ? 0 : 1, hopCount) < ($0.hasOverwrite ? 0 : 1, $0.hopCount) } ?? true
      }
    }

    let origin = Int(accesses.sources[read])
    var links = [Link?](repeating: nil, count: accesses.count)
    var isShown = [Bool](repeating: false, count: accesses.count)
    for position in (origin < 0 ? 0 : positions[origin])...positions[read] {
      let access = Int(order[position])
      // The initial value precedes every access.
      var link: Link? = origin < 0 || access == origin ? Link(previous: -1, hopCount: 0, hasOverwrite: false) : nil
      if let previous = predecessor(of: access), var inherited = links[previous], inherited.isBetter(than: link) {
        if isShown[previous] { inherited.previous = previous }
        link = inherited
      }
      if !accesses.isWrite[access], case let source = Int(accesses.sources[access]), source >= 0,
        let old = links[source],
        case let hop = Link(previous: source, hopCount: old.hopCount + 1, hasOverwrite: old.hasOverwrite),
        hop.isBetter(than: link)
      {
        link = hop
        isShown[access] = true
      }
      if access == origin { isShown[access] = true }
      if link?.hasOverwrite == false, access != origin, accesses.isWrite[access],
        accesses.keys[access] == accesses.keys[read]
      {
        link?.hasOverwrite = true
        isShown[access] = true
      }
      links[access] = link
    }
    guard links[read]?.hasOverwrite == true else { return nil }
    return Array(sequence(first: read) { links[$0].flatMap { $0.previous < 0 ? nil : $0.previous } })
  }

  /// Whether one process has an order of its reads and all writes that respects causality, as causal memory requires.
  ///
  /// This is the saturation of ``CausalCheck``. The accesses of the process are totally ordered, so it is enough to know
  /// the first of them that each write precedes.
  func hasCausalView(of process: Int32) -> Bool {
    let own = accesses.byProcess[Int(process)].map { Int($0) }
    let reads = Dictionary(grouping: own.indices.filter { !accesses.isWrite[own[$0]] }) { accesses.keys[own[$0]] }
    // For each access, those that directly precede it.
    var causes: [[Int]] = (0..<accesses.count).map { access in
      let source = accesses.isWrite[access] ? -1 : Int(accesses.sources[access])
      return [predecessor(of: access) ?? -1, source].filter { $0 >= 0 }
    }

    var overwrites: Set<UInt64> = []
    var known = -1
    while known < overwrites.count {
      known = overwrites.count
      var ranks = [Int?](repeating: nil, count: accesses.count)
      for (rank, access) in own.enumerated() {
        var open = [access]
        while let next = open.popLast() {
          guard ranks[next] == nil else { continue }
          ranks[next] = rank
          open += causes[next]
        }
      }

      // A write that precedes a read of another value also precedes the write of that value.
      for case (let write, let rank?) in ranks.enumerated() where accesses.isWrite[write] {
        let all = reads[accesses.keys[write]] ?? []
        let sources = all[all.partitionIndex { $0 >= rank }...].lazy.map { accesses.sources[own[$0]] }
        guard let source = sources.first(where: { $0 != write }) else { continue }
        guard source != RegisterAccesses.initial else { return false }
        if overwrites.insert(packed(Int32(write), source)).inserted { causes[Int(source)].append(write) }
      }
    }

    let edges = causes.indices.flatMap { to in
      causes[to].map { PrecedenceGraph.Edge(from: Int32($0), to: Int32(to), reason: 0) }
    }
    return PrecedenceGraph(count: accesses.count, edges: edges).topologicalOrder().count == accesses.count
  }
}
