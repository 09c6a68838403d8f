import DistCheckKernel
import DistCheckMessages
import DistCheckRuntime
import DistCheckStateSpace

extension ProveTask {
  /// Refuses a draft with Swift's collections or an unbounded network, and lists all that has to change.
  func requireConverted(_ system: TransitionSystem) throws(Event.Failure) {
    let capacityReason = request.unchosenCapacity.map {
      "a proof would cover only \($0) messages in an UnboundedNetwork"
    }
    guard !system.hasChance, let reason = system.demandForBoundedTypes ?? capacityReason else { return }

    let sample = SideBudget().run(.size, atMost: .seconds(5)) { DraftSample(system, until: $0) }
    sample.source = String(decoding: WholeFile.read(specification) ?? [], as: UTF8.self)
    let conversion = Conversion(
      sample,
      for: .init(
        specification: target.specificationName, hasSizes: target.hasSizes, isForAllSizes: request.onlySamples,
        hasUnboundedNetworks: request.hasUnboundedNetworks))
    if let capacity = conversion.onlyNetworkCapacity {
      throw .usage(
        "prove: \(reason); choose the number with -D networkCapacity=\(capacity), which is enough for a short search")
    }

    var failure = Event.Failure.usage("prove: \(reason); make these changes:")
    failure.details = conversion.lines
    throw failure
  }
}

extension Target {
  var specificationName: String { String("\(model.type)".prefix { $0 != "<" }) }
  var hasSizes: Bool { "\(model.type)".contains("<") }
}
