import DistCheckKernel

/// Estimates the memory that states need in tree form and in uncompressed form, averaged over one growth cycle of the
/// table.
enum TreeCost {
  /// The bytes for the nodes, and for eight-byte entries in a table that is 60% to 80% full.
  static func bytes(states: Int, nodes: Int) -> Int { states * 12 + nodes * 20 }
  /// The bytes for the states, and for the entries of a table that is between half and three quarters full.
  static func uncompressedBytes(states: Int, width: Int) -> Int { states * (13 + 8 * width) }
}

/// Compares trees with uncompressed states while the store grows.
///
/// The review compares both the total memory and its growth since the last review, because trees cost most at the start
/// of a search, when every part of a state is new.
struct TreeReview {
  private var next: Int
  private var lastStates = 0
  private var lastBytes = 0
  private let ratio: Double
  private let ratioOfNew: Double

  init(_ thresholds: StorageThresholds) {
    next = thresholds.firstReview
    ratio = thresholds.reviewRatio
    ratioOfNew = thresholds.reviewRatioOfNew
  }

  /// Restarts the measurement after the trees have changed shape.
  mutating func begin(states: Int, nodes: Int) {
    lastStates = states
    lastBytes = TreeCost.bytes(states: states, nodes: nodes)
    next = max(next, states + states / 4)
  }

  /// Whether to switch to uncompressed states. They are faster, so compression is kept only if it saves memory.
  mutating func needsMigration(states: Int, nodes: Int, frontierBytes: Int, width: Int) -> Bool {
    guard states >= next else { return false }
    let bytes = TreeCost.bytes(states: states, nodes: nodes) + frontierBytes
    defer {
      lastStates = states
      lastBytes = bytes
      next = states + states / 4 + 1
    }
    let uncompressedBytes = TreeCost.uncompressedBytes(states: states, width: width)
    let newUncompressedBytes = TreeCost.uncompressedBytes(states: states - lastStates, width: width)
    return Double(bytes) > ratio * Double(uncompressedBytes)
      && Double(bytes - lastBytes) > ratioOfNew * Double(newUncompressedBytes)
  }
}

extension CompactStore {
  func needsMigration(frontierBytes: Int) -> Bool {
    guard hasTrees, let nodes else { return false }
    return shared.pointee.review?.needsMigration(
      states: shared.pointee.claims.count, nodes: nodes.count, frontierBytes: frontierBytes, width: width) ?? false
  }

  var mayNeedMigration: Bool { hasTrees && shared.pointee.review != nil }

  /// Keeps this store for the rest of the search, because there is no memory for uncompressed states alongside it.
  func endReview() { shared.pointee.review = nil }
}
