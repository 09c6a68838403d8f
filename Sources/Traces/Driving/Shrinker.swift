import DistCheckMessages
import DistCheckRuntime

/// Makes a failing run shorter. Each candidate runs on the real code, and has to fail in the same way.
///
/// Shrinking begins with delta debugging (Zeller and Hildebrandt 2002). In a protocol, a step can often be removed only
/// together with other steps, or if another step takes its place. So a second phase tries random changes, including
/// some that keep the length.
final class Shrinker {
  private let session: DriverSession
  private(set) var plan: Plan
  private(set) var finding: Finding
  private var tried: Set<UInt64> = []
  private var random: RandomSource

  init(_ session: DriverSession, _ plan: Plan, _ finding: Finding) {
    self.session = session
    self.plan = plan
    self.finding = finding
    random = RandomSource(seed: plan.seed, walk: 0)
  }

  /// - Parameter shortcut: The model's shortest path to the failing step.
  /// - Throws: Only `Halt.stopped`. `plan` then holds the shortest failing run so far.
  func shrink(shortcut: Plan?) throws(Halt) {
    if let shortcut { try attempt(shortcut.steps, initial: shortcut.initial) }

    // If only the driver's exit status shows the failure, the faulty step can be anywhere in the run, so try prefixes
    // first.
    if session.endsEachRun {
      for length in [0] + sequence(first: 1, next: { 2 * $0 }).prefix(18) where length < plan.steps.count {
        try attempt(Array(plan.steps.prefix(length)))
      }
    }

    try removeSteps()
    var idle = 0
    while idle < min(600, 4 * plan.steps.count * plan.steps.count), plan.steps.count > 1 {
      let count = plan.steps.count
      try change()
      idle = plan.steps.count < count ? 0 : idle + 1
    }
    try removeSteps()
  }

  private func removeSteps() throws(Halt) {
    var count: Int
    let kept = session.endsEachRun ? 0 : 1
    repeat {
      count = plan.steps.count
      for kind in Set(plan.steps.map(\.actionHash)).sorted() {
        try attempt(plan.steps.filter { $0.actionHash != kind })
      }
      for size in sequence(first: count / 2, next: { $0 > 1 ? $0 / 2 : nil }) where size > 0 {
        var end = plan.steps.count - kept
        while end >= size {
          try attempt(Array(plan.steps[..<(end - size)] + plan.steps[end...]))
          end = min(end - size, plan.steps.count - kept)
        }
      }
    } while plan.steps.count < count
  }

  private func change() throws(Halt) {
    var steps = plan.steps
    let one = random.below(steps.count)
    let other = random.below(steps.count - 1)

    switch random.below(8) {
    case 0, 1: steps.remove(at: one)
    case 2:
      // Remove two steps together, since the later step may handle a message that the earlier step sent.
      let kind = steps[other].hash
      steps.remove(at: one)
      if let next = steps[one...].firstIndex(where: { $0.hash == kind }) { steps.remove(at: next) }
    case 3:
      let kind = steps[other].hash
      steps = steps.indices.filter { steps[$0].hash != kind || !(min(one, other)...max(one, other) ~= $0) }.map {
        steps[$0]
      }
    case 4: steps.insert(steps.remove(at: one), at: other)
    case 5:
      // Try swapping two processes in the rest of the run. That can make earlier steps, such as a change of leader,
      // unnecessary.
      let values = steps.flatMap(\.arguments)
      guard !values.isEmpty else { return }
      let a = values[random.below(values.count)]
      let b = values[random.below(values.count)]
      steps =
        steps[..<(random.below(2) * min(one, other))]
        + steps[max(one, other)...].map { Step($0.action, $0.arguments.map { $0 == a ? b : $0 == b ? a : $0 }) }
    default:
      return try judge { () throws(Halt) in try runWithAnotherStep(at: one, without: random.below(2) == 0 ? one : other)
      }
    }

    try attempt(steps)
  }

  private func runWithAnotherStep(at position: Int, without removed: Int) throws(Halt) {
    try session.reset(seed: plan.seed, initial: plan.initial)
    for (index, step) in plan.steps.enumerated() {
      if index == position {
        try session.findOptions()
        if !session.options.isEmpty { try session.ask(session.options[random.below(session.options.count)]) }
      }
      if index != removed, try session.judge.canAsk(step) { try session.ask(step) }
    }
  }

  private func attempt(_ steps: [Step], initial: Int? = nil) throws(Halt) {
    guard tried.insert(steps.reduce(1) { mix($0, $1.hash) }).inserted else { return }
    try judge { () throws(Halt) in
      try session.follow(Plan(seed: plan.seed, initial: initial ?? plan.initial, steps: steps))
    }
  }

  private func judge(_ run: () throws(Halt) -> Void) throws(Halt) {
    guard let found = try session.finding(in: run) else { return }
    if found.kind == .malformed { session.connection.close() }
    if found.isLike(finding), session.run.steps.count <= plan.steps.count {
      plan = session.run
      finding = found
    }
  }
}

extension Finding {
  func isLike(_ other: Finding) -> Bool { kind == other.kind && property == other.property }
}
