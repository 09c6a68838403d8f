/// The states of a level.
struct Frontier {
  /// The states that are being explored. `runs` has the other states in memory, and `spilled` those on disk.
  var segment: [FrontierRun] = []
  var runs: [FrontierRun] = []
  var spilled: [SpilledRun] = []

  var isEmpty: Bool { segment.isEmpty && runs.isEmpty && spilled.isEmpty }
  /// The single run that holds all the states, if they are contiguous in memory and none is being explored.
  var onlyRun: FrontierRun? { runs.count == 1 && segment.isEmpty && spilled.isEmpty ? runs[0] : nil }
  /// The single run that holds all the states, if they are contiguous on disk.
  var onlySpilledRun: SpilledRun? { spilled.count == 1 && segment.isEmpty && runs.isEmpty ? spilled[0] : nil }

  /// The sample is evenly spaced, and comes only from `runs`.
  func sample(_ maxEntries: Int, entryWords: Int) -> Frontier {
    let distance = 1 + max(0, runs.reduce(0) { $0 + $1.count } - 1) / maxEntries
    var sample = Frontier()
    var index = 0
    for run in runs {
      while index < run.count {
        sample.runs.append(FrontierRun(entries: run.entries + index * entryWords, count: 1, depth: run.depth))
        index += distance
      }
      index -= run.count
    }
    return sample
  }
}

/// Part of a level, divided into numbered blocks for the workers to take.
struct FrontierBlocks {
  let count: Int
  let states: Int
  private let size: Int
  private let runs: [(first: Int, run: FrontierRun)]

  /// - Parameter workers: The number of workers. In a small level, blocks shrink so that each worker gets about eight.
  init(_ segment: [FrontierRun], workers: Int, maxEntries: Int) {
    states = segment.reduce(0) { $0 + $1.count }
    size = min(maxEntries, max(8, states / (workers * 8)))
    var runs: [(Int, FrontierRun)] = []
    var count = 0
    for run in segment {
      runs.append((count, run))
      count += (run.count + size - 1) / size
    }
    self.runs = runs
    self.count = count
  }

  /// Returns nil if `number` is past the last block.
  subscript(number: Int, entryWords: Int) -> (entries: UnsafeMutablePointer<UInt64>, count: Int)? {
    guard number < count else { return nil }
    let low = runs.lastIndex(ofPrefix: { $0.first <= number })
    let offset = (number - runs[low].first) * size
    let run = runs[low].run
    return (run.entries + offset * entryWords, min(size, run.count - offset))
  }

  /// The entries that remain after the first `taken` blocks.
  func rest(after taken: Int, entryWords: Int) -> [FrontierRun] {
    runs.compactMap { first, run in
      let skipped = min(run.count, max(0, taken - first) * size)
      return skipped == run.count
        ? nil
        : FrontierRun(entries: run.entries + skipped * entryWords, count: run.count - skipped, depth: run.depth)
    }
  }
}
