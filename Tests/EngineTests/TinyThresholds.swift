@testable import DistCheckKernel

extension StorageThresholds {
  /// Tiny thresholds, with no work skipped to save time. Trees are reshaped constantly, both between and within levels.
  static func tiny(_ size: Int) -> StorageThresholds {
    var thresholds = StorageThresholds()
    thresholds.tableSlots = size
    thresholds.lineAttempts = min(size, 8)
    thresholds.stripeSlots = 64 * size
    thresholds.chunkWords = size
    thresholds.leastChunkItems = size
    thresholds.nodeSlots = size
    thresholds.nodeChunk = size
    thresholds.firstReshape = size
    thresholds.reshapeFactor = 2
    thresholds.sampleBits = 4096 * size
    thresholds.reshapeGain = Double.infinity
    thresholds.reshapeShare = 1000
    thresholds.reshapeGrace = .seconds(1000)
    thresholds.firstReview = Int.max
    thresholds.conversionBlock = size
    return thresholds
  }

  /// Switches from trees to uncompressed states at the first check after this many states.
  static func goingOver(at states: Int, _ size: Int) -> StorageThresholds {
    var thresholds = tiny(size)
    thresholds.firstReview = states
    thresholds.reviewRatio = 0
    thresholds.reviewRatioOfNew = 0
    return thresholds
  }

  /// Makes the node numbers run out after this many nodes.
  static func runningOut(at nodes: Int, _ size: Int) -> StorageThresholds {
    var thresholds = tiny(size)
    thresholds.nodeLimit = nodes
    return thresholds
  }
}

/// Search configurations in which the storage changes during the search.
let changingSearches: [(label: String, options: SearchOptions)] = [1, 2].flatMap { (threads: Int) in
  let ways: [(String, StorageThresholds)] = [
    ("cut anew", .tiny(threads)), ("going over at once", .goingOver(at: 1, threads)),
    ("going over", .goingOver(at: 4, threads)),
  ]
  return ways.map { label, thresholds in
    var options = SearchOptions(threads: threads)
    options.thresholds = thresholds
    options.searchThresholds.leastShared = 0
    options.searchThresholds.leastSharedWork = .zero
    return ("\(threads) threads, \(label)", options)
  }
}
