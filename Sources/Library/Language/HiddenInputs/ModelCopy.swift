import DistCheckKernel
import DistCheckSystem

/// A model that has been set up again from the start, with its own constants, captured variables and globals.
final class ModelCopy {
  let digest: BehaviourDigest
  private let globals: GlobalVariables?
  /// The copy's globals, while it is not running.
  private var contents: GlobalVariables.Contents = []
  /// The globals before the latest call of `run`.
  private var earlierContents: GlobalVariables.Contents = []

  /// Returns nil if the model cannot be lowered.
  ///
  /// - Parameter globals: The variables of which the copy has its own values.
  init?(globals: GlobalVariables?, _ taken: TakenInstances?, _ makeModel: () -> Model?) {
    let outer = globals?.contents ?? []
    if let globals { globals.contents = globals.first }
    let system = try? makeModel()?.lowered()
    contents = globals?.contents ?? []
    globals?.contents = outer

    guard let system else { return nil }
    self.globals = globals
    digest = BehaviourDigest(taken?.restricting(system) ?? system)
  }

  func run<Result>(_ body: (BehaviourDigest) -> Result) -> Result {
    guard let globals else { return body(digest) }
    let outer = globals.contents
    globals.contents = contents
    defer {
      earlierContents = contents
      contents = globals.contents
      globals.contents = outer
    }
    return body(digest)
  }

  var hasTouchedGlobals: Bool { earlierContents != contents }
}

extension Model {
  /// The stored constants that may contain a set or a dictionary. A constant has a codec if it can be rebuilt from its
  /// contents.
  var constantsWithHashTables: [(property: StoredProperty, codec: ImageCodec?)] {
    StoredProperty.all(of: type).compactMap { property in
      guard let layout = try? Layout.of(property.type), layout.mayHoldHashTables else { return nil }
      let isPlain = layout.isFullyReadable && !layout.holds(.object)
      return (property, isPlain ? try? ImageCodec.validated(property.type) : nil)
    }
  }

  /// A copy of the model that rebuilds these constants when it is lowered during a round.
  func rebuilding(_ constants: [(offset: Int, codec: ImageCodec)], _ reordering: Reordering) -> Model {
    let change = ConstantChange { specification in
      for (offset, codec) in constants {
        let image = codec.canonicalImage(of: specification + offset)
        codec.witnesses.destroy(specification + offset)
        codec.initialize(specification + offset, from: image, .current)
        reordering.forgetOccurrences()
      }
    }

    return Model(name: name, at: location, type: type, given: given, defaults: defaults) {
      _ throws(SpecificationError) in try lower(change)
    }.withSettings(of: self)
  }
}
