import DistCheckRuntime
import DistCheckSystem

/// Random weights for choosing the steps of one random walk (Groce et al., Swarm Testing, 2012).
///
/// Deep bugs appear only if the system can make progress between disruptions. The best mix of steps is unknown, so each
/// walk picks its own weights, and most walks make faults rare. Timeouts and client requests are disruptive too, but a
/// specification does not label them. As an approximation, half of the walks give a low weight to the actions that are
/// enabled initially.
struct SwarmWeights {
  private let salt: UInt64
  private let given: [String: Double]
  /// The number of powers of ten over which the weights of the actions are spread.
  private let spread: Double
  private let sparesFaults: Bool
  private let rareActions: Set<UInt64>
  /// To imitate a slow link, the walk holds back a third of the possible steps. It picks a new third every `period`
  /// steps. Nil means that no steps are held back.
  private let period: Int?
  private var known: [(key: UInt64, weight: Double)] = []

  init(_ random: inout RandomSource, given: [String: Double], firstSteps: [Step]) {
    self.given = given
    salt = random.next()
    spread = [0.5, 1, 2, 3][random.below(4)]
    sparesFaults = random.below(4) > 0
    rareActions = random.below(2) == 0 ? Set(firstSteps.map(\.actionHash)) : []
    period = random.below(2) == 0 ? 8 + random.below(40) : nil
  }

  mutating func weight(of step: Step, at position: Int) -> Double {
    let key = step.actionHash &+ (step.isFault ? 1 : 0)
    let index = known.firstIndex { $0.key == key } ?? known.count
    if index == known.count {
      let share = Double(hash(salt ^ key) >> 11) * 0x1p-53
      let isRare = step.isFault && sparesFaults || rareActions.contains(step.actionHash)
      known.append((key, given[step.action] ?? pow(10, isRare ? -0.5 - spread / 2 - 2 * share : -spread * share)))
    }
    let isHeld = period.map { hash(mix(salt, UInt64(position / $0)) ^ step.hash) % 3 == 0 } ?? false
    return known[index].weight / (isHeld ? 32 : 1)
  }
}
