/// The content and the iteration order of a set, or of the keys of a dictionary. Elements are known by their hashes.
struct HashTable {
  /// In a table of up to this many elements, the test puts each element in each position.
  static var smallCount: Int { 8 }

  let elementType: Any.Type
  /// A copy of a table has the same seed, and therefore nearly the same order.
  let seed: Int
  let count: Int
  /// The elements in their iteration order. Of a larger table, it has only the first.
  let order: [Int]
  /// The elements of a small table, sorted. It is empty for a larger table.
  let elements: [Int]

  /// Reads the storage of a set or a dictionary. Returns nil if it has too few elements to have an order.
  init?(_ storage: UnsafeRawPointer) {
    count = TableStorage(at: storage).count
    guard count > 1 else { return nil }

    let metadata = storage.load(as: UnsafePointer<UnsafeRawPointer>.self)
    let kind = metadata[1] == Storage.ofSets.superclass ? Storage.ofSets : Storage.ofDictionaries
    elementType = unsafeBitCast(metadata[kind.elementTypeIndex], to: Any.Type.self)
    guard let hashable = elementType as? any Hashable.Type else { return nil }

    let isSmall = count <= Self.smallCount
    order = hashable.hashes(in: storage, isSet: kind.isSet, count: isSmall ? count : 1)
    seed = TableStorage(at: storage).seed
    elements = isSmall ? order.sorted() : []
  }

  /// Whether the table is a copy of one that was not reordered. In a search, a seed is the logarithm of the table's size.
  var hasFixedSeed: Bool { (0..<64).contains(seed) }

  /// A bit for each element of a small table, which says in which position it is.
  var positions: UInt64 {
    order.indices.reduce(0) { bits, position in
      bits | (elements.firstIndex(of: order[position]).map { Self.bit(element: $0, position: position) } ?? 0)
    }
  }

  /// The bits that `positions` should take. Elements with equal hashes stay together, so they only have to come first.
  var allPositions: UInt64 {
    let distinct = elements.indices.filter { $0 == 0 || elements[$0] != elements[$0 - 1] }
    return (0..<(distinct.count == elements.count ? elements.count : 1)).reduce(0) { bits, position in
      distinct.reduce(bits) { $0 | Self.bit(element: $1, position: position) }
    }
  }

  private static func bit(element: Int, position: Int) -> UInt64 { 1 << UInt64(element * smallCount + position) }

  /// The table must have just reserved its capacity, and have no elements yet.
  static func setSeed<Table>(_ seed: Int, of table: borrowing Table) {
    TableStorage(at: storage(of: table)).seed = seed
  }

  static func storage<Table>(of table: borrowing Table) -> UnsafeMutableRawPointer {
    withUnsafeBytes(of: table) { $0.load(as: UnsafeMutableRawPointer.self) }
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
  fileprivate static func hashes(in storage: UnsafeRawPointer, isSet: Bool, count: Int) -> [Int] {
    func hashes(_ elements: some Sequence<Self>) -> [Int] { elements.prefix(count).map { $0.hashValue } }
    return withUnsafeBytes(of: storage) { reference in
      // The keys of a dictionary are stored apart from its values, so the type of the values does not matter.
      isSet ? hashes(reference.load(as: Set<Self>.self)) : hashes(reference.load(as: [Self: Void].self).keys)
    }
  }
}
