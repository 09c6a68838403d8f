import DistCheckKernel
import DistCheckSaturation

/// A step, named in a way that does not depend on the other messages in flight.
struct NetworkMove: Hashable {
  var action: Int
  /// The ordinal of the action instance. Used only if the step does not consume a message.
  var ordinal: Int = 0
  /// The record of the message that the step receives or loses.
  var message: [UInt64]?
  /// Whether a duplicate of that message stays in flight.
  var duplicates: Bool = false
}

/// A path of a saturated search, with all the ways to follow it.
///
/// The search records only the *cores* along a path, which are states without their messages. The outline adds the
/// steps between those cores, and the send-only steps that the search took implicitly.
struct Outline {
  struct Option {
    var move: NetworkMove
    var sent: [[UInt64]]
  }

  /// The steps that are possible at one point of the path.
  struct Stage {
    var sends: [Option] = []
    var advances: [Option] = []
  }

  let initial: Int
  private(set) var stages: [Stage] = []
  /// The messages that cause an evaluation error when they are received at the end of the path.
  private var failing: Set<[UInt64]> = []

  /// Fails if no initial state leads along the path, which can only happen if the system is not symmetric.
  init?(to finding: SaturationFinding, of search: SaturatedSearch, in system: TransitionSystem) {
    let path = search.cores(leadingTo: finding.state) + (finding.target.map { [$0] } ?? [])
    let endsInAction = if case .action = finding.part { true } else { false }

    for permutation in 0..<search.permutationCount {
      let cores = search.images(of: path, under: permutation)
      for (index, state) in system.initialStates.enumerated() where search.networks.core(of: state) == cores[0] {
        var outline = Outline(initial: index)
        guard outline.follow(cores, search.networks.messages(in: state), search, endsInAction: endsInAction) else {
          continue
        }
        outline.dropUselessSends()
        self = outline
        return
      }
    }
    return nil
  }

  private init(initial: Int) { self.initial = initial }

  private mutating func follow(_ cores: [[UInt64]], _ first: [[UInt64]], _ search: SaturatedSearch, endsInAction: Bool)
    -> Bool
  {
    var inFlight = first.withoutRepetitions
    var known = Set(first)
    for (index, core) in cores.dropLast(endsInAction ? 0 : 1).enumerated() {
      let next = index + 1 < cores.count ? cores[index + 1] : nil
      var stage = Stage()

      var position = -1
      while position < inFlight.count {
        let message = position < 0 ? nil : inFlight[position]
        let steps = search.steps(from: core, receiving: message)
        if steps == nil, next == nil, let message { failing.insert(message) }

        for step in steps ?? [] {
          let move = NetworkMove(action: step.choice.action, ordinal: step.choice.ordinal, message: message)
          if !step.advances {
            stage.sends.append(Option(move: move, sent: step.sent))
            inFlight += step.sent.filter { known.insert($0).inserted }
          } else if step.target == next {
            stage.advances.append(Option(move: move, sent: step.sent))
          }
        }
        position += 1
      }

      if next != nil && stage.advances.isEmpty { return false }
      inFlight += stage.advances.flatMap(\.sent).filter { known.insert($0).inserted }
      stages.append(stage)
    }
    return true
  }

  private mutating func dropUselessSends() {
    var needed = failing
    for index in stages.indices.reversed() {
      needed.formUnion(stages[index].advances.compactMap(\.move.message))

      var useful: [Option] = []
      var count = -1
      while count < needed.count {
        count = needed.count
        useful = stages[index].sends.filter { !needed.isDisjoint(with: $0.sent) }
        needed.formUnion(useful.compactMap(\.move.message))
      }
      stages[index].sends = useful
    }
  }

  /// Whether the stages from `first` on could be followed with these messages, if receiving did not use them up.
  func canFinish(from first: Int, with messages: [[UInt64]]) -> Bool {
    var inFlight = Set(messages)
    func isEnabled(_ option: Option) -> Bool { option.move.message.map(inFlight.contains) ?? true }

    for stage in stages[first...] {
      var count = -1
      while count < inFlight.count {
        count = inFlight.count
        for option in stage.sends where isEnabled(option) { inFlight.formUnion(option.sent) }
      }

      let advances = stage.advances.filter(isEnabled)
      if advances.isEmpty && !stage.advances.isEmpty { return false }
      inFlight.formUnion(advances.flatMap(\.sent))
    }
    return failing.isEmpty || !failing.isDisjoint(with: inFlight)
  }
}
