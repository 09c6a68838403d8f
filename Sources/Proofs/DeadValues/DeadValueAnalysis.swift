import DistCheckCore

/// Finds the dead fields and the dead messages of a model, and keeps those that occur.
struct DeadValueAnalysis {
  private(set) var values = DeadValues()
  /// What was given up, each as a sentence for the report.
  private(set) var shortfalls: [String] = []

  /// - Parameter translation: One that was validated, and has all that reads a state.
  init(_ translation: Translation, isStopped: @escaping () -> Bool) throws(StepAnalysis.Obstacle) {
    do { try find(translation, isStopped) } catch { shortfalls.append("nothing is taken for dead: \(error.reason)") }
    guard !values.isEmpty else { return }
    let trial = DeadValueTrial(translation.system, isStopped: isStopped)
    values = trial.occurring(values)
    if let flaw = trial.flaw(of: values) { throw .disagreement(flaw) }
  }

  private mutating func find(_ translation: Translation, _ isStopped: @escaping () -> Bool) throws(Untranslatable) {
    let networks = translation.system.layout.networks.compactMap { formulas(of: $0, translation) }
    let system = try SystemCircuit(translation, networks, isStopped: isStopped)
    let bounds = GateBounds(system.circuit, preferring: Set(system.places.keys))
    var givenUp: [String] = []
    for (network, isIdle) in zip(networks.map(\.network), system.idleMessages) {
      guard let live = DeadMessageAnalysis.liveMessages(isIdle, system, bounds, isStopped: isStopped) else {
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
      shortfalls.append("it took too long to find out what is dead in \(givenUp.joined(separator: ", "))")
    }
  }

  private mutating func formulas(of network: Layout.NetworkSite, _ translation: Translation) -> NetworkFormulas? {
    let isGrowing = translation.system.initialStates[0].withUnsafeBytes {
      network.list.isSet($0.baseAddress! + network.bytes.lowerBound)
    }
    var reason = isGrowing ? "it only grows" : "it has to do with a ghost field"
    do throws(NetworkFormulas.Obstacle) {
      if !isGrowing && translation.system.layout.ghostBytes.isDisjoint(with: network.bytes) {
        return try NetworkFormulas(network, translation)
      }
    } catch {
      switch error {
      case .isRead(let part): reason = "\(part) looks into it"
      case .untranslatable(let error): reason = error.reason
      }
    }
    let sentence = "no message of \(network.name) is taken for dead: \(reason)"
    if !shortfalls.contains(sentence) { shortfalls.append(sentence) }
    return nil
  }
}
