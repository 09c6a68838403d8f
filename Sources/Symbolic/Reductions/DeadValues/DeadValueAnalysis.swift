import DistCheckFormulas
import DistCheckKernel

/// Finds the dead fields and dead messages of a model, and keeps those that occur in a sample of reachable states.
struct DeadValueAnalysis {
  private(set) var values = DeadValues()
  private(set) var shortfalls: [String] = []
  private static let stepsForNetwork: Int = 50_000_000

  /// `translation` must be validated, and must cover everything that reads a state.
  init(_ translation: TranslatedSystem, isStopped: @escaping () -> Bool) throws(StepAnalysis.Obstacle) {
    do { try find(translation, isStopped) } catch { shortfalls.append("dead values are not removed: \(error.reason)") }
    guard !values.isEmpty else { return }
    let trial = DeadValueTrial(translation.system, isStopped: isStopped)
    values = trial.occurring(values)
    if let flaw = trial.flaw(of: values) { throw .disagreement(flaw) }
  }

  private mutating func find(_ translation: TranslatedSystem, _ isStopped: @escaping () -> Bool) throws(Untranslatable)
  {
    let networks = translation.system.layout.networks.compactMap { formulas(of: $0, translation) }
    let system = try SystemCircuit(translation, networks, isStopped: isStopped)
    let bounds = GateBounds(system.circuit, preferring: Set(system.places.keys))

    var givenUp: [String] = []
    for (network, isIdle) in zip(networks.map(\.network), system.idleMessages) {
      guard let live = Self.liveMessages(isIdle, system, bounds, isStopped: isStopped) else {
        givenUp.append(network.name)
        continue
      }
      values.messages.append(
        DeadMessages(
          name: network.name, offset: network.bytes.lowerBound, isLive: system.condition(live, bounds.diagrams),
          firstBitOfMessage: 8 * system.source.count))
    }

    let fields = DeadFieldAnalysis.fields(of: translation.formulas, system, bounds, isStopped: isStopped)
    values.fields = fields.dead
    givenUp = (givenUp + fields.givenUp).withoutRepetitions
    if !givenUp.isEmpty {
      shortfalls.append("the analysis timed out while looking for dead values in \(givenUp.joined(separator: ", "))")
    }
  }

  private mutating func formulas(of network: Layout.NetworkSite, _ translation: TranslatedSystem) -> NetworkFormulas? {
    let isGrowing = translation.system.initialStates[0].withUnsafeBytes {
      network.list.isSet($0.baseAddress! + network.bytes.lowerBound)
    }
    var reason = isGrowing ? "the network has no fixed capacity" : "it is part of a ghost field"
    if !isGrowing && SystemCircuit.ghostBytes(of: translation.system.layout).isDisjoint(with: network.bytes) {
      do { return try NetworkFormulas(network, translation) } catch { reason = error.reason }
    }
    let sentence = "dead messages are not removed from \(network.name): \(reason)"
    if !shortfalls.contains(sentence) { shortfalls.append(sentence) }
    return nil
  }

  /// Finds out which messages are dead in which states. A message is dead if it can be received, receiving it changes
  /// nothing, and both remain true after any further steps. Examples are a message with a stale term, and a request
  /// that has already been answered.
  ///
  /// Receiving a dead message leads to the same state without that message, in which all other steps are still
  /// possible. So a search misses nothing if it receives the message immediately. (Confluent silent steps: Groote and
  /// van de Pol, "State Space Reduction Using Partial τ-Confluence", 2000.)
  ///
  /// - Returns: Nil if the analysis is abandoned.
  private static func liveMessages(
    _ isIdle: Circuit.Literal, _ system: SystemCircuit, _ bounds: GateBounds, isStopped: () -> Bool
  ) -> DecisionDiagrams.Diagram? {
    let diagrams = bounds.diagrams
    let limit = diagrams.steps + stepsForNetwork
    func isExhausted() -> Bool { diagrams.steps > limit || diagrams.isFull || isStopped() }
    let matters = bounds.projection(of: bounds.truth(of: !isIdle), onto: diagrams.variables(Set(system.places.keys)))
    let isTaken = system.steps.map { bounds.truth(of: $0.isEnabled) }
    let live = system.closure(of: matters, by: isTaken, bounds, givesUp: isExhausted)
    return isExhausted() || diagrams.parts(of: live).count > SystemCircuit.maxTests ? nil : live
  }
}
