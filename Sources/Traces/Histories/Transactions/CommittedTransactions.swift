/// The committed transactions as other transactions see them: the versions that they read and the versions that they
/// wrote.
///
/// A version is the final state in which one transaction left one key. Everything is in flat arrays, because a history
/// has millions of reads. A transaction with an unknown outcome is included only if another one read from it. Such a
/// read proves that it committed, and without such a read it can safely be treated as aborted.
struct CommittedTransactions {
  var historyIndices: [Int32] = []
  var processes: [Int32] = []
  /// The beginning and end of each transaction in real time. The end is `Int32.max` if the outcome is unknown.
  var begins: [Int32] = []
  var ends: [Int32] = []
  var isLists = false
  var keyCount = 0
  /// The number that each key has in the history. It is empty unless the keys have been renumbered.
  var originalKeys: [Int32] = []

  /// The index of each transaction's first version, plus a final entry with the total number of versions. A
  /// transaction's versions are sorted by key.
  var versionStarts: [Int32] = [0]
  var versionKeys: [Int32] = []
  var versionOwners: [Int32] = []
  /// In a list-append history, the successor of each version as shown by the reads, or -1.
  var nextVersions: [Int32] = []
  /// In a list-append history, whether some read reveals each version's position in its list.
  var isShown: [Bool] = []
  /// In a list-append history, the first version of each key that appears in a read, or -1.
  var firstVersions: [Int32] = []

  /// The index of each transaction's first read, plus a final entry with the total number of reads. A transaction's
  /// reads are in program order.
  var readStarts: [Int32] = [0]
  var readKeys: [Int32] = []
  /// The version that each read returned, or -1 for the initial version.
  var readVersions: [Int32] = []

  var count: Int { historyIndices.count }

  func reads(of transaction: Int) -> Range<Int> {
    Int(readStarts[transaction])..<Int(readStarts[transaction + 1])
  }

  func versions(of transaction: Int) -> Range<Int> {
    Int(versionStarts[transaction])..<Int(versionStarts[transaction + 1])
  }

  /// Returns -1 if the read returned the initial value.
  func writer(ofRead read: Int) -> Int {
    readVersions[read] < 0 ? -1 : Int(versionOwners[Int(readVersions[read])])
  }

  /// The version of a key that a transaction wrote, or -1 if it did not write that key. O(log writes).
  func version(of key: Int32, by transaction: Int) -> Int {
    let low = versions(of: transaction).bisect { versionKeys[$0] >= key }
    return low < versionStarts[transaction + 1] && versionKeys[low] == key ? low : -1
  }

  /// For each transaction, the previous transaction of the same process, or -1.
  func predecessorsInSession() -> [Int32] {
    var last = [Int32](repeating: -1, count: Int(processes.max() ?? -1) + 1)
    var result = [Int32](repeating: -1, count: count)
    for transaction in inOrder(of: begins) {
      let process = Int(processes[Int(transaction)])
      result[Int(transaction)] = last[process]
      last[process] = transaction
    }
    return result
  }

  /// Takes linear time if the transactions are sorted already.
  func inOrder(of times: [Int32]) -> [Int32] {
    let all = Array(0..<Int32(count))
    for index in all.indices.dropFirst() where times[index - 1] > times[index] {
      return all.sorted { (times[Int($0)], $0) < (times[Int($1)], $1) }
    }
    return all
  }

  /// Returns a copy with only the selected transactions, dropping the reads of versions that the others wrote.
  /// This never introduces a violation.
  func restricted(to kept: (Int) -> Bool) -> CommittedTransactions {
    var result = CommittedTransactions(isLists: isLists, keyCount: keyCount, originalKeys: originalKeys)
    var newVersions = [Int32](repeating: -1, count: versionKeys.count)
    for transaction in 0..<count where kept(transaction) {
      for version in versions(of: transaction) {
        newVersions[version] = Int32(result.versionKeys.count)
        result.versionKeys.append(versionKeys[version])
        result.versionOwners.append(Int32(result.count))
        if isLists { result.isShown.append(isShown[version]) }
      }
      result.versionStarts.append(Int32(result.versionKeys.count))
      result.historyIndices.append(historyIndices[transaction])
      result.processes.append(processes[transaction])
      result.begins.append(begins[transaction])
      result.ends.append(ends[transaction])
    }

    for transaction in 0..<count where kept(transaction) {
      for read in reads(of: transaction) {
        let version = readVersions[read]
        if version >= 0, newVersions[Int(version)] < 0 { continue }
        result.readKeys.append(readKeys[read])
        result.readVersions.append(version < 0 ? -1 : newVersions[Int(version)])
      }
      result.readStarts.append(Int32(result.readKeys.count))
    }

    if isLists {
      result.firstVersions = [Int32](repeating: -1, count: keyCount)
      result.nextVersions = [Int32](repeating: -1, count: result.versionKeys.count)
      for key in 0..<keyCount {
        var version = firstVersions[key]
        var last = Int32(-1)
        while version >= 0 {
          let new = newVersions[Int(version)]
          if new >= 0 {
            if last < 0 { result.firstVersions[key] = new } else { result.nextVersions[Int(last)] = new }
            last = new
          }
          version = nextVersions[Int(version)]
        }
      }
    }
    return result
  }

  /// Returns a copy with consecutively numbered keys and processes, which makes a small part of a large history cheaper
  /// to check.
  func compacted() -> CommittedTransactions {
    var result = self
    let keys = Set(readKeys).union(versionKeys).sorted()
    let numbers = Dictionary(uniqueKeysWithValues: keys.enumerated().map { ($1, Int32($0)) })
    result.originalKeys = keys.map { originalKeys.isEmpty ? $0 : originalKeys[Int($0)] }
    result.keyCount = keys.count
    result.readKeys = readKeys.map { numbers[$0]! }
    result.versionKeys = versionKeys.map { numbers[$0]! }
    if isLists { result.firstVersions = keys.map { firstVersions[Int($0)] } }
    let some = Set(processes).sorted()
    result.processes = processes.map { process in Int32(some.firstIndex(of: process)!) }
    return result
  }

  /// Adds edges for the order of appends in a list-append history. Appends that were never read come after all those
  /// that were.
  func addAppends(to graph: inout CommitGraph) {
    let last = lastShownVersions()
    for (version, owner) in versionOwners.enumerated() {
      let next = nextVersions[version]
      let shown = last[Int(versionKeys[version])]
      if next >= 0 {
        graph.add(Int(owner), Int(versionOwners[Int(next)]))
      } else if !isShown[version], shown >= 0 {
        graph.add(Int(versionOwners[Int(shown)]), Int(owner))
      }
    }
  }

  func sessions() -> [[Int32]] {
    var result = [[Int32]](repeating: [], count: Int(processes.max() ?? -1) + 1)
    for transaction in inOrder(of: begins) { result[Int(processes[Int(transaction)])].append(transaction) }
    return result
  }

  /// In a list-append history, the last version of each key that appears in a read, or -1.
  func lastShownVersions() -> [Int32] {
    var result = firstVersions
    for (version, next) in nextVersions.enumerated() where next < 0 && isShown[version] {
      result[Int(versionKeys[version])] = Int32(version)
    }
    return result
  }
}
