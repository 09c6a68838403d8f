import DistCheckKernel
import DistCheckRuntime

/// The steps of a trace, followed by the steps of some random walks.
///
/// A counterexample is too short to show which numbers stand for nodes, or who would have received a lost message. The
/// walks have a fixed seed and a fixed length, so a trace always gets the same diagram.
final class StepSurvey {
  /// The first steps are those of the trace, without its initial state.
  private(set) var steps: [SeenStep] = []
  private(set) var channels: [String] = []

  /// For each action without messages, the arguments of its instances in the first state, whether enabled or not.
  private(set) var ranges: [String: [[Value]]] = [:]

  private let system: TransitionSystem
  private let collections: StateCollections
  private let scan: SuccessorScan
  /// For each action, the top-level field from which it receives.
  private let networks: [String?]
  private let patterns: [ActionPattern]
  /// The steps that the walks have recorded, each as a state followed by the action and the ordinal.
  private var known: Set<[UInt64]> = []
  private var sources: [(state: [UInt64], choice: Path.Choice)?] = []
  private var hasEndlessStep: Bool = false

  private static let walkLength: Int = 30
  private static let triedSteps: Int = 6
  private static let maxChoices: Int = 64

  /// Returns nil if a step of the trace is not an action of the system.
  init?(_ trace: Trace, of system: TransitionSystem, _ collections: StateCollections) {
    self.system = system
    self.collections = collections
    let sites = system.layout.networks
    networks = system.actions.map { action in
      sites.first { $0.bytes.lowerBound == action.networkOffset ?? action.lossOffset }?.name
    }
    patterns = ActionPattern.all(of: system.actions)
    scan = SuccessorScan(system)

    let numbers = trace.steps.dropFirst().compactMap { step in system.actions.firstIndex { $0.name == step.action } }
    guard numbers.count == trace.steps.count - 1 else { return nil }

    // The walks can reach a step that does not terminate.
    let limit = EvaluationLimit(.seconds(2))
    defer { limit.end() }
    holdingTrapMessages {
      // The experiments compare bytes, and padding depends on the build.
      let states = (unlessFailing { try? trace.path.states(in: system) } ?? []).map(system.canonical)
      for (index, action) in numbers.enumerated() {
        let source = index + 1 < states.count ? (states[index], trace.path.choices[index]) : nil
        add(trace.steps[index + 1], action: action, from: trace.steps[index].state ?? .absent, source: source)
      }
      walk(from: states)
      if let first = states.first { findRanges(in: first) }

      channels = collections.channels(usedBy: steps)
      for index in steps.indices { steps[index].keep(channels: channels) }
      decideFates()
      findOrigins()
      if !channels.isEmpty && !hasEndlessStep { findReads() }
    } isReported: { _ in
      false
    }
  }

  deinit { scan.deallocate() }

  /// Half of the walks start in the trace's first state, and the others are spread over the rest of the trace.
  private func walk(from states: [[UInt64]]) {
    guard !states.isEmpty else { return }
    let count = collections.candidates.isEmpty ? 4 : 16
    for number in 0..<count {
      var random = RandomSource(seed: 0, walk: number)
      var state = states[number % 2 == 0 ? 0 : (states.count - 1) * (count - number + 1) / count]
      for _ in 0..<Self.walkLength {
        guard let next = step(from: state, &random) else { break }
        state = next
      }
      if hasEndlessStep { return }
    }
  }

  /// Takes a random step of a random enabled action. Returns nil if there is none, or if the specification fails.
  private func step(from state: [UInt64], _ random: inout RandomSource) -> [UInt64]? {
    // A lost message shows nothing about its receiver.
    var untried = system.actions.indices.filter { system.actions[$0].lossOffset == nil }
    while !untried.isEmpty {
      let action = untried.remove(at: random.below(untried.count))
      let draw = random.below(1 << 20)
      var found: (step: Trace.Step, choice: Path.Choice, target: [UInt64])?
      do throws(EvaluationError) {
        try catchingTraps(wantsFrames: false) { [self] in
          let choices = enabledChoices(of: action, in: state)
          guard !choices.isEmpty, case let choice = choices[draw % choices.count],
            let target = scan.successor(of: state, choice).map(system.canonical),
            evaluating({ system.isWithinConstraint(target) })
          else { return }
          found = (Trace.Step(choice, in: state, of: system), choice, target)
        }
      } catch {
        hasEndlessStep = error.isEndless
        return nil
      }

      guard var found else { continue }
      if known.insert(state + [UInt64(action), UInt64(found.choice.ordinal)]).inserted {
        found.step.state = system.layout.value(at: found.target)
        add(found.step, action: action, from: system.layout.value(at: state), source: (state, found.choice))
      }
      return found.target
    }
    return nil
  }

  private func enabledChoices(of action: Int, in state: [UInt64]) -> [Path.Choice] {
    var choices: [Path.Choice] = []
    scan.forEachSuccessor(of: state, action: action) { choice, _ in
      choices.append(choice)
      return choices.count < Self.maxChoices
    }
    return choices
  }

  private func add(_ step: Trace.Step, action: Int, from before: Value, source: (state: [UInt64], choice: Path.Choice)?)
  {
    var seen = SeenStep(
      step, of: system.actions[action], patterns[action], from: before, network: networks[action], collections)
    if let source, seen.received.isEmpty {
      seen.received = neededMessages(of: step, action: action, in: source.state)
    }
    steps.append(seen)
    sources.append(source)
  }

  private func findRanges(in state: [UInt64]) {
    for (action, pattern) in zip(system.actions, patterns) where action.takesMessage == nil {
      let instances = unlessFailing {
        evaluating {
          action.ordinals(below: action.instanceCount(state), in: state).prefix(Self.maxChoices).map {
            action.arguments(state, $0) + pattern.numbers
          }
        }
      }
      ranges[pattern.name, default: []] += instances ?? []
    }
  }

  /// Tells apart the messages of a struct such as `Packet(from: 1, to: 0)`, which can be a request or a reply.
  private func findOrigins() {
    var origins: [String: String] = [:]
    for index in steps.indices {
      steps[index].received = steps[index].received.map { message in
        var message = message
        message.origin = origins[message.identifier] ?? ""
        return message
      }
      for (position, message) in steps[index].sent.enumerated() where message.caseName.isEmpty {
        guard case .integer? = message.to, case .integer? = message.from else { continue }
        steps[index].sent[position].origin = steps[index].pattern.name
        origins[message.identifier] = steps[index].pattern.name
      }
    }
  }

  private func decideFates() {
    // An action that receives a message takes exactly one in every step.
    let habits = Dictionary(grouping: steps, by: \.action.name).mapValues { own in
      (takesOne: own.allSatisfy { $0.removed.count == 1 }, isIdle: own.allSatisfy(\.isIdle))
    }
    let handled = Set(steps.filter { !$0.isIdle }.flatMap { $0.received.map(\.channel) })
    for (index, step) in steps.enumerated() {
      let (takesOne, isIdle) = habits[step.action.name]!
      let onlyLoses = takesOne && isIdle && step.received.allSatisfy { handled.contains($0.channel) }
      var decided = step
      decided.decideFate(onlyLoses: onlyLoses, ignoresMessages: ignoresRemovedMessages(at: index) ?? !takesOne)
      steps[index] = decided
    }
  }

  // MARK: Experiments

  /// Whether a step has the same result without the messages that it removes. Nil if they are not in top-level fields.
  private func ignoresRemovedMessages(at index: Int) -> Bool? {
    guard let (state, choice) = sources[index], !hasEndlessStep else { return nil }
    var without = state
    for message in steps[index].removed {
      guard let root = collections.roots.first(where: { $0.name == message.channel }), message.indices.isEmpty,
        root.layout.hasElements
      else { return nil }
      let bytes = root.bytes(in: without)
      guard let position = root.layout.value(at: bytes).elements.firstIndex(of: message.value) else { continue }
      without = root.replacing(in: without, with: root.layout.removing(position, from: bytes))
    }
    return successor(of: without, choice) == successor(of: state, choice)
  }

  /// Finds the fields that steps read, by giving each field the values that it has in other states.
  private func findReads() {
    let states = sources.compactMap { $0?.state }
    let roots = collections.roots.filter { !channels.contains($0.name) }
    let values = roots.map { root in states.map(root.bytes).withoutRepetitions }
    var counts: [String: Int] = [:]
    for case (let index, let (state, choice)?) in sources.enumerated() {
      let group = "\(choice.action) \(steps[index].received.first?.kind ?? "")"
      counts[group, default: 0] += 1
      guard counts[group]! <= Self.triedSteps, let target = successor(of: state, choice) else { continue }
      for (root, values) in zip(roots, values) {
        let others = values.filter { $0 != root.bytes(in: state) }
        let tried = others.prefix(2) + others.dropFirst(2).suffix(1)
        func matters(_ value: [UInt8]) -> Bool {
          let other = successor(of: root.replacing(in: state, with: value), choice)
          return other.map { root.replacing(in: $0, with: root.bytes(in: target)) } != target
        }
        guard tried.contains(where: matters) else { continue }
        steps[index].reads.append(root.name)
        let entries = root.layout.mixtures(of: root.bytes(in: state), with: Array(tried)).filter { matters($0.bytes) }
          .map(\.index).withoutRepetitions
        if entries.count == 1 { steps[index].readEntries.append((root.name, entries[0])) }
      }
    }
  }

  private func successor(of state: [UInt64], _ choice: Path.Choice) -> [UInt64]? {
    unlessFailing { [self] in
      guard choice.ordinal < evaluating({ system.actions[choice.action].instanceCount(state) }) else { return nil }
      return scan.successor(of: state, choice).map(system.canonical)
    }
  }

  /// The messages without which a step would not be enabled. A specification in the style of TLA+ keeps all messages in
  /// a set, and receives one by testing for it in a guard.
  private func neededMessages(of step: Trace.Step, action: Int, in state: [UInt64]) -> [SeenMessage] {
    var needed: [SeenMessage] = []
    for root in collections.roots where root.layout.hasElements {
      guard let candidate = collections.candidates[root.name], candidate.likelihood >= .likely,
        candidate.isSet || isGrowing(root.name, in: state)
      else { continue }

      let bytes = root.bytes(in: state)
      for (index, element) in root.layout.value(at: bytes).elements.prefix(Self.maxChoices).enumerated() {
        let without = root.replacing(in: state, with: root.layout.removing(index, from: bytes))
        let isDisabled: Bool? = unlessFailing { [self] in
          var isEnabled = false
          scan.forEachSuccessor(of: without, action: action) { choice, _ in
            isEnabled = system.actions[action].arguments(without, choice.ordinal) == step.arguments
            return !isEnabled
          }
          return !isEnabled
        }
        guard isDisabled == true else { continue }
        var message = SeenMessage(element, in: root.name, at: [], addresses: candidate.addresses)
        message.stays = true
        needed.append(message)
      }
    }
    return needed
  }

  private func isGrowing(_ name: String, in state: [UInt64]) -> Bool {
    guard let site = system.layout.networks.first(where: { $0.name == name }) else { return false }
    return state.withUnsafeBytes { site.list.isSet($0.baseAddress! + site.bytes.lowerBound) }
  }
}

extension Layout.Field {
  fileprivate func bytes(in state: [UInt64]) -> [UInt8] {
    state.withUnsafeBytes { Array($0[offset..<offset + layout.size]) }
  }

  fileprivate func replacing(in state: [UInt64], with bytes: [UInt8]) -> [UInt64] {
    var state = state
    state.withUnsafeMutableBytes {
      UnsafeMutableRawBufferPointer(rebasing: $0[offset..<offset + layout.size]).copyBytes(from: bytes)
    }
    return state
  }
}

extension Layout {
  /// The copies of a short array in which one element is taken from another array of the same length.
  fileprivate func mixtures(of array: [UInt8], with others: [[UInt8]]) -> [(index: Int, bytes: [UInt8])] {
    guard let pooled, pooled.form == .sequence, case let own = pooled.elements(in: array), own.count <= 16 else {
      return []
    }
    return others.map(pooled.elements(in:)).filter { $0.count == own.count }.flatMap { other in
      own.indices.filter { own[$0] != other[$0] }.map { index in
        var mixed = own
        mixed[index] = other[index]
        return (index, pooled.field(with: mixed, size: size))
      }
    }
  }
}
