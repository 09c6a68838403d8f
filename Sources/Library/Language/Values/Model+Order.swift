import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

extension Model {
  /// Withdraws the verdict "holds" if it depends on the iteration order of a set or a dictionary, and adds a remark if
  /// only a sample of the states could be tested.
  ///
  /// - Parameter system: This model's system, without reductions.
  package func checkIterationOrder(in system: TransitionSystem, _ result: inout CheckResult, stepLimit: Int = 1 << 14) {
    guard result.holds else { return }
    let constants = unlessFailing { constantsWithHashTables } ?? []
    guard SourceTraits.hasHashTables || !constants.isEmpty || system.layout.hasHashTables else { return }

    let start = ContinuousClock.now
    defer { result.elapsed += .now - start }

    func remark(_ text: String) { result.remarks.append((system.actions[0].location, text)) }
    switch SystemThread.withLargeStack({
      OrderCheck.run(on: system, model: rebuilding(constants), stepLimit: stepLimit)
    }) {
    case .independent: break
    case .sampled:
      remark("only a sample of the states was tested for dependence on the iteration order of sets and dictionaries")
    case .dependent(let fault):
      result.fault = fault
      result.verdict = .specificationError
      result.isComplete = false
      for index in result.properties.indices where result.properties[index].verdict != .leftOut {
        result.properties[index].verdict = .inconclusive
        result.properties[index].trace = nil
      }
      return
    }

    if SourceTraits.hasGlobalHashTables {
      remark(
        "a static or global set or dictionary was used in only one iteration order; "
          + "to test other orders, make it a stored property of the specification")
    }
  }

  /// The stored constants that contain a set or a dictionary, and can be rebuilt from their contents.
  private var constantsWithHashTables: [(offset: Int, codec: ImageCodec)] {
    StoredProperty.all(of: type).compactMap { property in
      guard let layout = try? Layout.of(property.type), layout.hasHashTables, layout.isFullyReadable,
        let codec = try? ImageCodec.validated(property.type)
      else { return nil }
      return (property.offset, codec)
    }
  }

  /// A copy of the model that rebuilds constants whenever it is lowered, in the iteration order that the thread has
  /// selected.
  private func rebuilding(_ constants: [(offset: Int, codec: ImageCodec)]) -> Model {
    let change = ConstantChange { specification in
      for (offset, codec) in constants {
        let image = codec.canonicalImage(of: specification + offset)
        codec.witnesses.destroy(specification + offset)
        codec.initialize(specification + offset, from: image, .current)
      }
    }

    return Model(name: name, at: location, type: type, given: given, defaults: defaults) {
      _ throws(SpecificationError) in try lower(change)
    }.withSettings(of: self)
  }
}

extension Layout {
  fileprivate var hasHashTables: Bool { pooledTypes.contains { $0.type.form == .set || $0.type.form == .dictionary } }
}
