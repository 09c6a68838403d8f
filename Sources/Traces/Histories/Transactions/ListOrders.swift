/// Derives the order of appends from the lists that were read, as in Elle (Kingsbury and Alvaro 2020, section 4).
///
/// Every list read from a key, including the reader's own appends, must be a prefix of the longest one. Without the
/// reader's own appends, it must end where some transaction's appends end.
enum ListOrders {
  /// A read of a list, without the reader's own appends.
  struct Found {
    var access: RecordedHistory.Access
    var length: Int32
    var reader: Int
  }

  static func read(into relations: inout HistoryRelations) {
    let keyCount = relations.committed.keyCount
    var found: [Found] = []
    var starts: [Int32] = [0]
    var longest = [Found?](repeating: nil, count: keyCount)

    for node in 0..<relations.committed.count {
      let historyIndex = Int(relations.committed.historyIndices[node])
      if relations.transactions[historyIndex].span.outcome == .ok {
        let first = found.count
        for read in external(relations, historyIndex) {
          guard let read = read.found else {
            relations.note(.ownWriteMissing, historyIndex, read.access)
            continue
          }
          if let earlier = found[first...].first(where: { $0.access.key == read.access.key }),
            !relations.isPrefix(earlier, of: read) || earlier.length != read.length
          {
            relations.noteUnrepeatable(historyIndex, earlier.access, read.access)
          }
          found.append(read)
          let whole = relations.whole(read)
          if whole.length > longest[Int(read.access.key)]?.length ?? -1 { longest[Int(read.access.key)] = whole }
        }
      }
      starts.append(Int32(found.count))
    }

    let boundaries = chains(&relations, longest)
    for read in longest { if let read { relations.addAppends(of: read) } }

    for node in 0..<relations.committed.count {
      let historyIndex = Int(relations.committed.historyIndices[node])
      for read in found[Int(starts[node])..<Int(starts[node + 1])] {
        let key = Int(read.access.key)
        if let all = longest[key], !relations.isPrefix(relations.whole(read), of: all) {
          relations.noteWrong(read, node: node, otherwise: .incompatibleOrder, other: all.reader)
          relations.addAppends(of: relations.whole(read))
        } else if read.length == 0 {
          relations.addRead(read.access.key, -1)
        } else {
          let own = relations.committed.version(of: read.access.key, by: node)
          if own >= 0, boundaries.ends[own] <= read.length {
            relations.note(.ownFuture, historyIndex, read.access, other: historyIndex)
          }
          let version = boundaries.versions[Int(boundaries.starts[key]) + Int(read.length) - 1]
          if version >= 0 {
            relations.addRead(read.access.key, version)
          } else {
            relations.noteWrong(read, node: node, otherwise: .intermediate, other: nil)
          }
        }
      }
      relations.endReads()
    }
  }

  /// A transaction's list reads, with its own appends removed. `found` is nil if a list does not end with those
  /// appends.
  private static func external(
    _ relations: HistoryRelations, _ historyIndex: Int
  ) -> [(access: RecordedHistory.Access, found: Found?)] {
    let all = relations.accesses(of: historyIndex)
    var result: [(access: RecordedHistory.Access, found: Found?)] = []
    for number in all {
      let access = relations.history.accesses[number]
      if access.kind != .read || access.value == Names.unknown { continue }
      var end = relations.length(access)
      var isRight = true
      for earlier in (all.lowerBound..<number).reversed() {
        let own = relations.history.accesses[earlier]
        if own.kind == .read || own.key != access.key { continue }
        end -= 1
        isRight = isRight && end >= 0 && relations.element(access, end) == own.value
      }
      result.append((access, isRight ? Found(access: access, length: Int32(end), reader: historyIndex) : nil))
    }
    return result
  }

  /// Derives each key's version order from the longest list that was read. For each list element, `versions` has the
  /// version that ends with it, or -1.
  private static func chains(
    _ relations: inout HistoryRelations, _ longest: [Found?]
  ) -> (starts: [Int32], versions: [Int32], ends: [Int32]) {
    let committed = relations.committed
    var next = [Int32](repeating: -1, count: committed.versionKeys.count)
    var shown = [Bool](repeating: false, count: committed.versionKeys.count)
    var first = [Int32](repeating: -1, count: longest.count)
    var starts: [Int32] = [0]
    var versions: [Int32] = []
    // The length of the list at the end of each version.
    var ends = [Int32](repeating: .max, count: next.count)

    for (key, read) in longest.enumerated() {
      if let read {
        var offset = 0
        var last = Int32(-1)
        while offset < read.length {
          // Each transaction's appends must appear consecutively and in order. Stop at the first element that breaks
          // this rule.
          guard let version = relations.entry(read, offset).version, !shown[Int(version)],
            let length = relations.appended(by: Int(version), in: read, at: offset)
          else { break }
          if last < 0 { first[key] = version } else { next[Int(last)] = version }
          shown[Int(version)] = true
          last = version
          // The list has only some of this transaction's appends. That happens when a transaction reads between two of
          // its own appends.
          if offset + length > read.length { break }
          versions.append(contentsOf: repeatElement(-1, count: length - 1))
          versions.append(version)
          offset += length
          ends[Int(version)] = Int32(offset)
        }
        versions.append(contentsOf: repeatElement(-1, count: Int(read.length) - offset))
      }
      starts.append(Int32(versions.count))
    }

    relations.setVersionOrder(next: next, shown: shown, first: first)
    return (starts, versions, ends)
  }
}

extension HistoryRelations {
  func length(_ access: RecordedHistory.Access) -> Int {
    access.value < 0 ? 0 : history.lists[Int(access.value)].count
  }

  func element(_ access: RecordedHistory.Access, _ offset: Int) -> Int32 { history.lists[Int(access.value)][offset] }

  /// Restores the reader's own appends to a list read.
  func whole(_ read: ListOrders.Found) -> ListOrders.Found {
    ListOrders.Found(access: read.access, length: Int32(length(read.access)), reader: read.reader)
  }

  func isPrefix(_ one: ListOrders.Found, of other: ListOrders.Found) -> Bool {
    if one.length > other.length { return false }
    if one.length == 0 || one.access.value == other.access.value { return true }
    let short = history.lists[Int(one.access.value)]
    let long = history.lists[Int(other.access.value)]
    for offset in 0..<Int(one.length) where short[offset] != long[offset] { return false }
    return true
  }

  func entry(_ read: ListOrders.Found, _ offset: Int) -> VersionTable.Entry {
    table(read.access.key, element(read.access, offset))
  }

  /// The number of elements that a transaction appended to a key. Returns nil if the list that was read has different
  /// elements at `offset`.
  func appended(by version: Int, in read: ListOrders.Found, at offset: Int) -> Int? {
    var length = 0
    for number in accesses(of: Int(committed.historyIndices[Int(committed.versionOwners[version])])) {
      let access = history.accesses[number]
      if access.kind == .read || access.key != read.access.key { continue }
      if offset + length < read.length, element(read.access, offset + length) != access.value { return nil }
      length += 1
    }
    return length
  }

  /// Records an invalid list read. If any elements are invalid on their own, it reports those. If not, it reports the
  /// kind of problem given in `otherwise`.
  mutating func noteWrong(_ read: ListOrders.Found, node: Int, otherwise: ReadProblem.Kind, other: Int?) {
    var isExplained = false
    var seen: Set<Int32> = []
    for number in 0..<Int(read.length) {
      let one = RecordedHistory.Access(kind: .read, key: read.access.key, value: element(read.access, number))
      // An element that was appended more than once may appear more than once.
      if !seen.insert(one.value).inserted, entry(read, number) != .ambiguous {
        note(.duplicate, read.reader, one, isElement: true)
        isExplained = true
      }
      isExplained = source(of: one, in: read.reader, node: node) == nil || isExplained
    }
    if !isExplained { note(otherwise, read.reader, read.access, other: other) }
  }

  /// Records the order of committed appends that a list read reveals. Appends that are missing from the list must have
  /// come later.
  mutating func addAppends(of read: ListOrders.Found) {
    let key = read.access.key
    let certain = certainAppends[Int(key)].filter { table(key, $0.value) != .ambiguous }
    var places: [Int32: Int] = [:]
    for (place, append) in certain.enumerated() { places[append.value] = place }
    var isSeen = [Bool](repeating: false, count: certain.count)
    var last = -1

    for number in 0..<Int(read.length) {
      guard let place = places[element(read.access, number)] else { continue }
      let writer = Int(certain[place].writer)
      if place > 0, certain[place - 1].writer == writer, !isSeen[place - 1] {
        note(.reversed, read.reader, read.access, other: writer)
      }
      isSeen[place] = true
      if last >= 0, last != writer { appends.add(last, writer) }
      last = writer
    }
    for (append, isSeen) in zip(certain, isSeen) where !isSeen && last >= 0 && append.writer != last {
      appends.add(last, Int(append.writer))
    }
  }
}
