import DistCheckRuntime

/// The content and the iteration order of a set, or of the keys of a dictionary. Elements are known by their hashes.
/// In a small table, `Collisions` gives different hashes to the elements that share one.
struct HashTable {
  /// In a table of up to this many elements, the test puts each element in each position.
  static var smallCount: Int { Hashes.count }

  let elementType: Any.Type
  /// A copy of a table has the same seed, and therefore nearly the same order.
  let seed: Int
  let count: Int
  /// The hash of the first element.
  let first: Int
  /// A hash of the type and the count, and in a small table also of the elements, whatever their order.
  private(set) var content: UInt64
  /// A bit for each element of a small table, which says in which position it is.
  private(set) var positions: UInt64 = 0
  /// The bits that `positions` should take. Elements that cannot be told apart, such as NaNs, only have to come first.
  private(set) var allPositions: UInt64 = 0
  /// Whether the table is small, and all its elements have the same hash.
  private(set) var hasOneHash: Bool = false

  fileprivate typealias Hashes = InlineArray<8, Int>

  /// Reads the storage of a set or a dictionary. Returns nil if it has too few elements to have an order.
  init?(_ storage: UnsafeRawPointer, _ collisions: Collisions) {
    let table = TableStorage(at: storage)
    count = table.count
    guard count > 1 else { return nil }

    let metadata = storage.load(as: UnsafePointer<UnsafeRawPointer>.self)
    let kind = metadata[1] == Storage.ofSets.superclass ? Storage.ofSets : Storage.ofDictionaries
    let type = metadata[kind.elementTypeIndex]
    elementType = unsafeBitCast(type, to: Any.Type.self)
    guard let hashable = elementType as? any Hashable.Type else { return nil }

    let isSmall = count <= Self.smallCount
    let order = hashable.hashes(in: table, isSet: kind.isSet, count: isSmall ? count : 1, collisions)
    seed = table.seed
    first = order[0]
    content = mix(hash(Int(bitPattern: type).word), count.word)
    if isSmall { measure(order) }
  }

  private mutating func measure(_ order: Hashes) {
    // Bit 0 of a row for each distinct element. An element's row is its rank among the hashes.
    var rows: UInt64 = 0
    var sum: UInt64 = 0
    for position in 0..<count {
      var rank = 0
      for other in 0..<count where order[other] < order[position] { rank += 1 }
      let row: UInt64 = 1 << UInt64(rank * Self.smallCount)
      rows |= row
      positions |= row << UInt64(position)
      sum &+= hash(order[position].word)
    }

    let wholeRow: UInt64 = 1 << UInt64(count) - 1
    allPositions = rows.nonzeroBitCount == count ? rows * wholeRow : rows
    hasOneHash = rows.nonzeroBitCount == 1
    content = mix(content, sum)
  }

  /// Whether the table is a copy of one that was not reordered. In a search, a seed is the logarithm of the table's size.
  var hasFixedSeed: Bool { (0..<64).contains(seed) }

  /// The table must have just reserved its capacity, and have no elements yet.
  static func setSeed<Table>(_ seed: Int, of table: borrowing Table) {
    TableStorage(at: storage(of: table)).seed = seed
  }

  static func storage<Table>(of table: borrowing Table) -> UnsafeMutableRawPointer {
    withUnsafeBytes(of: table) { $0.load(as: UnsafeMutableRawPointer.self) }
  }

  /// The elements that have had the same hash as another element of their table.
  final class Collisions {
    private var elements: [Int: [Any]] = [:]

    /// A hash that differs from those of the other elements with this one, and is the same in every round.
    fileprivate func distinctHash<Element: Hashable>(of element: Element, sharing shared: Int) -> Int {
      guard element == element else { return shared }

      let known: [Any] = elements[shared] ?? []
      let index: Int = known.firstIndex { $0 as? Element == element } ?? known.count
      if index == known.count { elements[shared, default: []].append(element) }
      return Int(truncatingIfNeeded: mix(hash(shared.word), index.word))
    }
  }

  /// Describes the classes of such objects.
  struct Storage {
    nonisolated(unsafe) static let ofSets: Storage = Storage(Set<Int16>([0]), isSet: true)
    nonisolated(unsafe) static let ofDictionaries: Storage = Storage([Int16(0): true], isSet: false)

    let isSet: Bool
    let superclass: UnsafeRawPointer
    /// The word of a class's metadata that holds the type of its elements or keys.
    fileprivate let elementTypeIndex: Int

    /// - Parameter example: A set or a dictionary whose elements or keys have the type `Int16`.
    private init<Table>(_ example: Table, isSet: Bool) {
      let metadata = withExtendedLifetime(example) {
        HashTable.storage(of: example).load(as: UnsafePointer<UnsafeRawPointer?>.self)
      }
      let element = unsafeBitCast(Int16.self as Any.Type, to: UnsafeRawPointer.self)
      self.isSet = isSet
      superclass = metadata[1]!
      elementTypeIndex = (2...).first { metadata[$0] == element }!
    }
  }
}

extension Hashable {
  /// The hashes of the first elements of a table with this type of element.
  fileprivate static func hashes(in table: TableStorage, isSet: Bool, count: Int, _ collisions: HashTable.Collisions)
    -> HashTable.Hashes
  {
    var hashes = HashTable.Hashes(repeating: 0)
    var buckets = hashes
    let elements = table.keys.assumingMemoryBound(to: Self.self)
    table.forEachBucket(isSet: isSet, atMost: count) { bucket, position in
      buckets[position] = bucket
      hashes[position] = elements[bucket].hashValue
    }

    var distinct = hashes
    for position in 0..<count where (0..<count).contains(where: { $0 != position && hashes[$0] == hashes[position] }) {
      distinct[position] = collisions.distinctHash(of: elements[buckets[position]], sharing: hashes[position])
    }
    return distinct
  }
}
