import DistCheckKernel
import DistCheckRuntime

/// Looks for a number or a collection that grows forever, however many steps lie between two increases.
///
/// A search stays too shallow to tell growth from a large bound. This probe takes short random walks, each from the
/// state in which some gauge has its most extreme value so far. The result is only a suspicion, and never affects a
/// verdict.
package final class GrowthWalk {
  package struct Growth {
    /// The path of the field, without indices.
    package var field: String
    /// Names the field, and gives a state constraint that limits it.
    package var remark: String
  }

  /// The history of a gauge in one direction.
  private struct Record {
    var value: Double
    var state: [UInt64]
    /// How often the record has been broken, and how many attempts at a step had been made when it last was.
    var count: Int = 0
    var time: Int = 0
    /// The value after the first few increases, which is the bound to suggest.
    var bound: Double
  }

  private static let walkLength: Int = 400
  /// A gauge is suspect if it has broken this many records, and is still doing so at the end.
  private static let neededRecords: Int = 64
  /// Long collections are expensive, so the probe ends when one is this long.
  private static let longestLength: Double = 1_000
  private static let hugeLength: Double = 20_000

  private let system: TransitionSystem
  private let gauges: Gauges
  /// For each gauge, the record of its greatest value and then that of its negated least value.
  private var records: [Record?]
  private var attempts: Int = 0
  private var hasLongCollection: Bool = false
  /// The largest capacity that a walk has exceeded in a network.
  private var exceededCapacity: Int = 0
  private var random: RandomSource = RandomSource(seed: 0, walk: 0)

  private init(_ system: TransitionSystem) {
    self.system = system
    gauges = Gauges(of: system.ownLayout ?? system.layout)
    records = Array(repeating: nil, count: 2 * gauges.all.count)
  }

  /// - Parameters:
  ///   - attempts: How often to try to take a step.
  ///   - isOver: Called between two steps. The result depends on the clock only if this returns true.
  package static func run(on system: TransitionSystem, attempts: Int = 40_000, isOver: @escaping () -> Bool) -> Growth?
  {
    // A view can hide any field from the search.
    guard system.reductions.abstractView == nil, !system.actions.isEmpty else { return nil }
    let probe = GrowthWalk(system)
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    let initial = system.initialStates.prefix(100).filter { state in
      unlessFailing { evaluating { system.isWithinConstraint(state) } } ?? false
    }
    guard !initial.isEmpty, !probe.gauges.all.isEmpty else { return nil }
    for state in initial { probe.read(state) }

    while probe.attempts < attempts && !probe.hasLongCollection && !isOver() {
      let start = probe.nextStart() ?? initial[probe.random.below(initial.count)]
      // An evaluation error only ends this walk. The search may never get that deep.
      do throws(EvaluationError) {
        try catchingTraps(wantsFrames: false) { probe.walk(from: start, scan, isOver) }
      } catch { probe.note(error) }
    }
    return probe.growth ?? probe.overflow
  }

  /// The records that have been broken in the last quarter of the attempts.
  private var recent: [Int] {
    records.indices.filter { records[$0].map { $0.count > 0 && 4 * $0.time >= 3 * attempts } ?? false }
  }

  /// Returns nil for an initial state. Some walks begin there, because a record can be in a dead end.
  private func nextStart() -> [UInt64]? {
    let lot = random.below(8)
    // A record can also be old only because the last walks have started elsewhere.
    let candidates = lot < 3 || recent.isEmpty ? records.indices.filter { records[$0]?.count ?? 0 > 0 } : recent
    guard !candidates.isEmpty, lot > 0 else { return nil }
    return records[candidates[random.below(candidates.count)]]?.state
  }

  /// Each attempt chooses an action, and takes one of its steps if it has any.
  private func walk(from start: [UInt64], _ scan: SuccessorScan, _ isOver: () -> Bool) {
    var state = start
    for _ in 0..<Self.walkLength where !hasLongCollection && !isOver() {
      attempts += 1
      let steps = scan.steps(from: state, action: random.below(system.actions.count))
      guard !steps.isEmpty, case let target = steps[random.below(steps.count)].target,
        evaluating({ system.isWithinConstraint(target) })
      else { continue }
      state = target
      read(state)
    }
  }

  private func read(_ state: [UInt64]) {
    gauges.read(state) { gauge, value in
      note(value, of: 2 * gauge, in: state)
      if gauges.all[gauge].kind == .messageCount { return }
      if gauges.all[gauge].kind != .length {
        note(-value, of: 2 * gauge + 1, in: state)
      } else if let record = records[2 * gauge], value > Self.longestLength {
        // A collection that doubles would fill the memory before it has broken many records.
        if record.count > 3 && value > max(Self.hugeLength, 8 * record.bound) {
          records[2 * gauge]?.count += Self.neededRecords
        }
        if records[2 * gauge]!.count >= Self.neededRecords { hasLongCollection = true }
      }
    }
  }

  private func note(_ value: Double, of index: Int, in state: [UInt64]) {
    guard value.isFinite else { return }
    guard var record = records[index] else { return records[index] = Record(value: value, state: state, bound: value) }
    guard value > record.value else { return }

    record.value = value
    record.state = state
    if attempts > 0 && record.time < attempts { record.count += 1 }
    record.time = attempts
    if record.count <= 3 { record.bound = value }
    records[index] = record
  }

  private func note(_ error: EvaluationError) {
    guard let full = error.capacityError, full.container == .network else { return }
    exceededCapacity = max(exceededCapacity, full.capacity)
  }

  // MARK: The result

  /// A network is suspect if a walk has overflowed it. Of several, this is the one that has held the most messages.
  private var overflow: Growth? {
    let networks = gauges.all.indices.filter { gauges.all[$0].kind == .messageCount }
    guard exceededCapacity >= Gauges.largeCapacity,
      let index = networks.max(by: { records[2 * $0]?.value ?? 0 < records[2 * $1]?.value ?? 0 }),
      let record = records[2 * index]
    else { return nil }

    let gauge = gauges.all[index]
    let finding =
      "\(gauge.name) may grow without bound: random steps put more than \(exceededCapacity) messages in flight"
    return growth(of: gauge, finding, limit: "<= \(Int(record.bound))")
  }

  /// Of several suspects, this is the first in the state's declaration that has grown about as often as any. A counter
  /// usually grows more often than the fields that copy it.
  private var growth: Growth? {
    let suspects = recent.filter {
      records[$0]!.count >= Self.neededRecords && gauges.all[$0 / 2].kind != .messageCount
    }
    guard let most = suspects.map({ records[$0]!.count }).max(),
      let index = suspects.first(where: { 10 * records[$0]!.count >= 9 * most }), let record = records[index]
    else { return nil }

    let gauge = gauges.all[index / 2]
    let isFalling = index % 2 == 1
    let sign: Double = isFalling ? -1 : 1
    let reached = Self.text(of: sign * record.value, gauge.kind)
    let subject = gauge.name.isEmpty ? "the state" : gauge.name
    let finding =
      "\(subject) seems to \(isFalling ? "fall" : "grow") without bound: random steps took "
      + "\(gauge.kind == .length ? "its length" : "it") to \(reached)"
    return growth(
      of: gauge, finding, limit: "\(isFalling ? ">=" : "<=") \(Self.text(of: sign * record.bound, gauge.kind))")
  }

  /// - Parameter limit: The comparison to suggest, such as `<= 3`.
  private func growth(of gauge: Gauge, _ finding: String, limit: String) -> Growth {
    let condition = gauge.condition?(limit)
    let remark =
      "\(finding); limit it with a guard, or with a state constraint"
      + (condition != nil && gauge.name.contains(".") ? " (which cannot read private fields)" : "")
      + (condition.map { ": func constraint(_ s: State) -> Bool { \($0) }" } ?? "")
    return Growth(field: gauge.name, remark: remark)
  }

  private static func text(of value: Double, _ kind: Gauge.Kind) -> String {
    let whole = Int(exactly: value).map { "\($0)" } ?? "\(value)"
    return switch kind {
    case .integer, .length, .messageCount: whole
    case .fraction: "\(value)"
    case .duration: ".seconds(\(whole))"
    }
  }
}
