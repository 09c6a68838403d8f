import DistCheckRuntime

/// Remembers what the entries of pooled values add to the sums of `Signatures`, in the first round of refinement. That
/// round starts from the same colours in most states, and usually tells all identities apart.
struct EntrySums {
  private static var count: Int { 1 << 13 }

  private let identityCount: Int
  /// A row has the entry, a hash of the colours and of the entry's context, and then a sum for each identity.
  private let rows: UnsafeMutablePointer<UInt64>
  /// A hash of the current colours.
  var colours: UInt64 = 0

  init?(_ symmetry: Symmetry, in memory: ScratchMemory) {
    guard !symmetry.tables.pooled.isEmpty else { return nil }
    identityCount = symmetry.identityCount
    rows = memory.zeros(Self.count * (2 + identityCount))
  }

  /// - Parameters:
  ///   - entry: Identifies the bytes of the entry. It is not 0.
  ///   - compute: Adds the entry's terms to some sums.
  @inline(__always)
  func add(
    _ entry: UInt64, in context: UInt64, to sums: UnsafeMutablePointer<UInt64>,
    compute: (UnsafeMutablePointer<UInt64>) -> Void
  ) {
    let setting = mix(colours, context)
    let row = rows + slot(hash: mix(setting, entry), of: Self.count) &* (2 &+ identityCount)
    if row[0] != entry || row[1] != setting {
      row.update(repeating: 0, count: 2 &+ identityCount)
      compute(row + 2)
      row[0] = entry
      row[1] = setting
    }
    for identity in 0..<identityCount { sums[identity] &+= row[2 &+ identity] }
  }
}
