/// Tells an `UnboundedNetwork` from a `Network` that was declared with the same capacity.
///
/// The two are one type in a program, so that code for `Network` applies to both, and so that tokens and checkpoints do
/// not depend on the spelling. This probe has the type checker read the file with a distinct type for
/// `UnboundedNetwork`. If no code asks that type for its capacity, then code that asks the shared type has a bounded
/// network, and gets an answer. Code that is generic over the capacity could have either, and still gets an error.
struct CapacityProbe {
  /// The capacity that makes the type distinct. No network can have it.
  static let distinctCapacity: Int = 65_536

  private static let warning: String = "asks an UnboundedNetwork for its capacity"

  /// The declarations that make the type checker report each question to the distinct type.
  static let declarations: String = """
    extension DistCheck.Network where capacity == \(distinctCapacity) {
      @available(*, deprecated, message: "\(warning)") public var capacity: Swift.Int { Self.capacity }
      @available(*, deprecated, message: "\(warning)") public var isFull: Swift.Bool { false }
    }

    """

  private let capacity: Int

  /// Returns nil if the file cannot ask a bounded network of the same type for its capacity.
  ///
  /// - Parameter chosen: The capacity of an `UnboundedNetwork`, if it is not the library's.
  init?(for file: SpecificationFile, capacity chosen: Int?) {
    guard UnboundedNetworks.occur(in: file) else { return nil }
    let capacity = chosen ?? UnboundedNetworks.capacities[0]
    let sources = UnboundedNetworks.tokens(of: file)
    func has(_ word: String) -> Bool { sources.contains { !$0.occurrences(of: word).isEmpty } }
    guard has("Network"), has("\(capacity)"), has("isFull") || has("capacity") else { return nil }
    // With its module, the name means the library's declaration, which the probe cannot replace.
    guard sources.allSatisfy({ $0.occurrences(of: ".", "UnboundedNetwork").isEmpty }) else { return nil }
    self.capacity = capacity
  }

  /// The declarations to add to the program, given the result of the type checker. They take precedence over those of
  /// `UnboundedNetworks` wherever the capacity is known.
  func answers(after result: ChildProcess.Result) -> String {
    guard result.isSuccess, !result.errors.contains(Self.warning) else { return "" }
    return """
      extension DistCheck.Network where capacity == \(capacity) {
        @_transparent public var capacity: Swift.Int { Self.capacity }
        @_transparent public var isFull: Swift.Bool { count == Self.capacity }
      }

      """
  }
}

extension SpecificationCompiler {
  /// The declarations that let bounded networks tell their capacity, in a file that also has an `UnboundedNetwork`.
  func declarationsForBoundedNetworks(in build: Build) async throws -> String {
    // The networks that an imported module declares are out of the probe's reach.
    guard modules.isEmpty, let probe = CapacityProbe(for: file, capacity: build.networkCapacity) else { return "" }
    var distinct = build
    distinct.networkCapacity = CapacityProbe.distinctCapacity

    let work = try cache.workFolder()
    let generated = try work.write(main(distinct) + CapacityProbe.declarations, to: GeneratedSource.mainName)
    let arguments = frontendArguments(["-typecheck", generated])
    return probe.answers(after: try await runCompiler(arguments, on: file.sources.map(\.source), in: work))
  }
}
