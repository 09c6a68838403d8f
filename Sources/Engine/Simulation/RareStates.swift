import DistCheckKernel
import DistCheckRuntime

/// Counts how often walks have produced each value of each pair of fields, and keeps the shortest known path to it.
///
/// A deep bug needs several unlikely events in a row. A walk that restarts from a rare value gets the first of them for
/// free. Threads only read this table during a round of walks, and `Simulation` adds their sightings between rounds.
final class RareStates {
  /// To choose a restart point, sample this many values of a random pair of fields, and take the rarest.
  private static let draws: Int = 8
  /// A pair with more values than this says little about progress, so its further values are ignored.
  private static let maxValuesOfPair: Int = 4096
  /// A value that was seen this often is not rare, and counting it further would only take time.
  private static let commonCount: Int = 4096

  struct Sightings {
    /// A batch records no further paths once they have this many steps in total.
    private static let maxSteps: Int = 4096

    /// The indices of the known values that were seen, with one entry per sighting.
    fileprivate var seen: [Int32] = []
    /// The values that are new, or that were reached in fewer steps than before.
    fileprivate var discoveries: [(pair: Int, value: UInt64, path: Int)] = []
    fileprivate var paths: [Path] = []
    /// For each value in `discoveries`, the smallest number of steps in which it was reached.
    fileprivate var depths: [UInt64: Int] = [:]
    fileprivate var steps: Int = 0

    fileprivate var hasRoom: Bool { steps < Self.maxSteps }
  }

  private struct Entry {
    var count: Int
    var depth: Int
    var path: Path
  }

  /// Numbers the values. The number of a value is its index in `entries`.
  private let values: StateSet = StateSet(words: 1)
  @exclusivity(unchecked) private var entries: [Entry] = []
  @exclusivity(unchecked) private var entriesOfPair: [[Int]] = []
  /// The pairs that have entries.
  @exclusivity(unchecked) private var pairs: [Int] = []
  /// The approximate memory use of the table, in units of one path step.
  private var load: Int = 0
  /// The table is emptied when its load exceeds this number, which bounds its memory.
  private let capacity: Int

  init(capacity: Int) { self.capacity = capacity }

  /// Returns nil if no value is known.
  func choose(_ random: inout RandomSource, _ sightings: inout Sightings) -> Path? {
    guard !pairs.isEmpty else { return nil }

    let candidates = entriesOfPair[pairs[random.below(pairs.count)]]
    var rarest = candidates[random.below(candidates.count)]
    for _ in 1..<Self.draws {
      let other = candidates[random.below(candidates.count)]
      if entries[other].count < entries[rarest].count { rarest = other }
    }

    // Count the restart as a visit, so that walks do not keep restarting from the same dead end.
    sightings.seen.append(Int32(rarest))
    return entries[rarest].path
  }

  func observe(
    _ fields: FieldPairs, changes: UInt64, initial: Int, choices: UnsafeBufferPointer<Path.Choice>,
    in sightings: inout Sightings
  ) {
    let depth = choices.count
    var isDiscovery = false
    fields.forEachValue(changedBy: changes) { pair, value in
      if let index = withUnsafePointer(to: value, { values.index(of: $0) }) {
        if entries[index].count < Self.commonCount { sightings.seen.append(Int32(index)) }
        if entries[index].depth <= depth { return }
      } else if isFull(pair) {
        return
      }

      guard sightings.hasRoom, depth < sightings.depths[value, default: .max] else { return }
      sightings.depths[value] = depth
      sightings.discoveries.append((pair, value, sightings.paths.count))
      isDiscovery = true
    }

    guard isDiscovery else { return }
    sightings.paths.append(Path(initial: initial, choices: Array(choices)))
    sightings.steps += depth
  }

  /// Adds the sightings of a round, which must be in the order of their batches.
  func add(_ round: [Sightings]) {
    for sightings in round {
      for index in sightings.seen { entries[Int(index)].count += 1 }
    }
    if load > capacity { removeAll() }

    for sightings in round {
      var lastKept: Int?
      for (pair, value, path) in sightings.discoveries {
        guard keep(sightings.paths[path], to: value, of: pair), lastKept != path else { continue }
        lastKept = path
        load += sightings.paths[path].choices.count
      }
    }
  }

  /// - Returns: Whether the path is now the shortest known one to the value.
  private func keep(_ path: Path, to value: UInt64, of pair: Int) -> Bool {
    var value = value
    if let index = values.index(of: &value) {
      entries[index].count += 1
      guard path.choices.count < entries[index].depth else { return false }
      entries[index].depth = path.choices.count
      entries[index].path = path
      return true
    }
    guard !isFull(pair) else { return false }

    while entriesOfPair.count <= pair { entriesOfPair.append([]) }
    if entriesOfPair[pair].isEmpty { pairs.append(pair) }
    entriesOfPair[pair].append(values.insert(&value).index)
    entries.append(Entry(count: 1, depth: path.choices.count, path: path))
    // An entry takes about as much memory as six steps.
    load += 6
    return true
  }

  private func isFull(_ pair: Int) -> Bool {
    pair < entriesOfPair.count && entriesOfPair[pair].count >= Self.maxValuesOfPair
  }

  private func removeAll() {
    values.removeAll()
    entries = []
    entriesOfPair = []
    pairs = []
    load = 0
  }
}
