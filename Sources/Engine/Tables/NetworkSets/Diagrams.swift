import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// A set of lists of messages, as the number of its root in `Diagrams`. Equal sets have the same number.
struct Diagram: Equatable, BitwiseCopyable {
  let node: UInt32

  /// The set without any list.
  static var empty: Diagram { Diagram(node: 0) }
  /// The set whose only list has no messages.
  static var silent: Diagram { Diagram(node: 1) }

  var isEmpty: Bool { node == 0 }
  var isLeaf: Bool { node < 2 }
}

/// The nodes of all diagrams of a search, and the remembered results of operations on them.
///
/// A diagram is a trie of lists with shared suffixes: a sequence decision diagram (Loekito, Bailey, Pei 2010). Like a
/// zero-suppressed one (Minato 1993), it has no nodes for absent messages, so a new message changes no diagram.
final class Diagrams {
  /// Stands for the lists that consist of `key` and a list of `tails`, and for the lists of `others`. Those are empty,
  /// or begin with a greater key.
  struct Node: BitwiseCopyable {
    var key: MessageKey
    var tails: Diagram
    var others: Diagram
    /// The next node in the same bucket of the hash table.
    fileprivate var next: UInt32 = 0
    /// Scratch space for traversals; see `beginTraversal`.
    var mark: UInt32 = 0
    /// The lengths of the shortest list and of the longest.
    var shortest: UInt16
    var longest: UInt16
    /// The number of lists, or `UInt64.max` if there are more.
    var count: UInt64
  }

  enum Operation: UInt32 {
    case union = 1
    case subtracting, intersection, taking, takingLast, prepending, appending, inserting, sendingOrLosing
    case dropping, sourcesOfDropping, counting, lackingHeads, closingUnderLoss, updating, sourcesOfUpdating
  }

  private struct Memo {
    var operation: UInt32
    var first: Diagram
    var second: UInt32
    var result: Diagram
  }

  /// The memory for one node, with its share of the tables just after they have grown.
  private static var bytesPerNode: Int { MemoryLayout<Node>.stride + 8 + MemoryLayout<Memo>.stride }

  let messages: MessageNumbers
  /// The number of operations on nodes whose results had to be computed.
  private(set) var work: Int = 0
  /// Whether all results since some point are meaningless, because the search was stopped or has given up.
  private(set) var isAborted: Bool = false
  private(set) var isOutOfMemory: Bool = false
  var maxBytes: Int

  private(set) var nodes: PagedList<Node>
  private let control: UnsafeMutablePointer<SearchControl>
  private var buckets: PagedList<UInt32>
  private var memos: PagedList<Memo>
  private var unusedMark: UInt32 = 1
  private var nextPoll: Int = 0
  private let leastCollected: Int
  private var survivors: Int = 0
  let order: MessageOrder

  /// - Parameter leastCollected: The number of nodes below which no garbage is collected.
  init(_ messages: MessageNumbers, _ control: UnsafeMutablePointer<SearchControl>, maxBytes: Int, leastCollected: Int)
    throws(OutOfMemory)
  {
    let nodes = try? PagedList<Node>(maxBytes: maxBytes)
    let buckets = try? PagedList<UInt32>(maxBytes: maxBytes)
    let memos = try? PagedList<Memo>(maxBytes: maxBytes)
    guard let nodes, let buckets, let memos else {
      nodes?.deallocate()
      buckets?.deallocate()
      memos?.deallocate()
      throw OutOfMemory()
    }
    self.nodes = nodes
    self.buckets = buckets
    self.memos = memos
    self.messages = messages
    order = MessageOrder(messages)
    self.control = control
    self.maxBytes = maxBytes
    self.leastCollected = leastCollected

    self.nodes.append(Node(key: .last, tails: .empty, others: .empty, shortest: .max, longest: 0, count: 0))
    self.nodes.append(Node(key: .last, tails: .empty, others: .empty, shortest: 0, longest: 0, count: 1))
    rebuildTables(size: min(4_096, 1 << (Int.bitWidth - leastCollected.leadingZeroBitCount)))
  }

  deinit {
    nodes.deallocate()
    buckets.deallocate()
    memos.deallocate()
    order.deallocate()
  }

  var byteCount: Int { nodes.byteCount + buckets.byteCount + memos.byteCount }

  @inline(__always)
  subscript(set: Diagram) -> Node { unsafeAddress { UnsafePointer(nodes.base + Int(set.node)) } }

  /// Makes all further operations return at once.
  func abort() {
    isAborted = true
    nextPoll = 0
  }

  func abortIfStopped() { if control.pointee.isStopped { abort() } }

  func abortForLackOfMemory() {
    if !isAborted { isOutOfMemory = true }
    abort()
  }

  // MARK: Nodes

  @inline(__always)
  private static func hash(_ first: UInt32, _ second: UInt32, _ third: UInt32) -> Int {
    let mixed = (UInt64(first) &* 0x9E37_79B9_7F4A_7C15 &+ UInt64(second)) &* 0xD6E8_FEB8_6659_FD93
    return Int(truncatingIfNeeded: ((mixed ^ mixed &>> 32) &+ UInt64(third)) &* 0x9E37_79B9_7F4A_7C15 &>> 32)
  }

  @inline(__always)
  private func bucket(_ key: MessageKey, _ tails: Diagram, _ others: Diagram) -> UnsafeMutablePointer<UInt32> {
    buckets.base + (Self.hash(key.raw, tails.node, others.node) & (buckets.count &- 1))
  }

  /// The lists of `others` must not begin with `key`, or with a smaller one.
  func node(_ key: MessageKey, _ tails: Diagram, _ others: Diagram) -> Diagram {
    if tails.isEmpty { return others }
    let bucket = bucket(key, tails, others)
    // The youngest node has no parent yet.
    var number = max(tails.node, others.node) == nodes.count &- 1 ? 0 : bucket.pointee
    while number != 0 {
      if nodes[number].key == key && nodes[number].tails == tails && nodes[number].others == others {
        return Diagram(node: number)
      }
      number = nodes[number].next
    }

    bucket.pointee = nodes.append(
      Node(
        key: key, tails: tails, others: others, next: bucket.pointee,
        shortest: min(self[tails].shortest &+ 1, self[others].shortest),
        longest: max(self[tails].longest &+ 1, self[others].longest),
        count: self[tails].count.saturatingSum(self[others].count)))
    let made = Diagram(node: bucket.pointee)
    if nodes.count > buckets.count { growTables() }
    return made
  }

  @inline(never)
  private func growTables() {
    // Longer chains only slow the search down.
    guard byteCount + buckets.byteCount + memos.byteCount <= maxBytes,
      2 * buckets.count <= min(buckets.capacity, 2 * memos.capacity)
    else { return }
    rebuildTables(size: 2 * buckets.count)
  }

  private func rebuildTables(size: Int) {
    memset(buckets.base, 0, buckets.byteCount)
    memset(memos.base, 0, memos.byteCount)
    buckets.grow(to: size)
    memos.grow(to: size / 2)
    for number in 2..<UInt32(nodes.count) {
      let bucket = bucket(nodes[number].key, nodes[number].tails, nodes[number].others)
      nodes[number].next = bucket.pointee
      bucket.pointee = number
    }
  }

  /// Returns a number that is greater than the marks of all nodes, and leaves room for a different mark on each.
  func beginTraversal() -> UInt32 {
    if Int(unusedMark) + nodes.count + 2 > UInt32.max {
      for number in 0..<nodes.count { nodes[number].mark = 0 }
      unusedMark = 1
    }
    return unusedMark
  }

  /// - Parameter mark: A number that is greater than all marks that the traversal sets.
  func endTraversal(at mark: UInt32) { unusedMark = mark }

  // MARK: Remembered results

  /// - Parameter variant: A further argument, such as the number of a filter.
  @inline(__always)
  func remembering(
    _ operation: Operation, _ first: Diagram, _ second: UInt32, variant: UInt32 = 0, _ compute: () -> Diagram
  ) -> Diagram {
    let operation = operation.rawValue | variant &<< 5
    let hash = Self.hash(operation, first.node, second)
    let memo = memos[hash & (memos.count &- 1)]
    if memo.operation == operation && memo.first == first && memo.second == second { return memo.result }

    work &+= 1
    if _slowPath(work >= nextPoll), pollsAbort() { return .empty }
    let result = compute()
    memos[hash & (memos.count &- 1)] = Memo(operation: operation, first: first, second: second, result: result)
    return result
  }

  @inline(never)
  private func pollsAbort() -> Bool {
    nextPoll = work + 1_024
    if isAborted { abort() } else { abortIfStopped() }
    if byteCount > maxBytes || nodes.isNearlyFull { abortForLackOfMemory() }
    return isAborted
  }

  // MARK: Garbage

  var wantsCollection: Bool {
    let isScarce = byteCount > maxBytes / 8 * 7 && nodes.count > survivors + survivors / 8
    return isScarce
      || nodes.count > max(leastCollected, min(3 * survivors, maxBytes / Self.bytesPerNode), survivors / 2 * 3)
  }

  /// Removes the nodes that no root leads to, and renumbers the others. All other diagrams become invalid.
  ///
  /// - Parameter forEachRoot: Calls its argument with each root, and is called twice.
  func collectGarbage(_ forEachRoot: ((inout Diagram) -> Void) -> Void) {
    // The chains are rebuilt afterwards, so `next` can say whether a node is alive, and then hold its new number.
    for number in 0..<nodes.count { nodes[number].next = 0 }
    forEachRoot { nodes[$0.node].next = 1 }
    // A node is younger than its children.
    for number in (2..<nodes.count).reversed() where nodes[number].next != 0 {
      nodes[nodes[number].tails.node].next = 1
      nodes[nodes[number].others.node].next = 1
    }

    nodes[0].next = 0
    nodes[1].next = 1
    func renumber(_ set: inout Diagram) { set = Diagram(node: nodes[set.node].next) }
    survivors = 2
    for number in 2..<nodes.count where nodes[number].next != 0 {
      nodes[number].next = UInt32(survivors)
      survivors += 1
      renumber(&nodes[number].tails)
      renumber(&nodes[number].others)
    }
    forEachRoot(renumber)

    for number in 2..<nodes.count where nodes[number].next != 0 {
      nodes[number].mark = 0
      nodes[nodes[number].next] = nodes[number]
    }
    if byteCount > maxBytes / 2 { nodes.truncate(to: survivors) } else { nodes.forget(after: survivors) }
    unusedMark = 1
    rebuildTables(size: buckets.count)
  }
}

extension UInt64 {
  @inline(__always)
  func saturatingSum(_ other: UInt64) -> UInt64 {
    let (sum, overflows) = addingReportingOverflow(other)
    return overflows ? .max : sum
  }
}
