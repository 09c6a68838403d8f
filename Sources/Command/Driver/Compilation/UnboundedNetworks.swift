/// The command's part in `UnboundedNetwork`.
///
/// The library declares that type as a `Network` with a first capacity, so every feature of networks works for it. If a
/// search needs more room, the command compiles the file again with a declaration that shadows the library's.
package enum UnboundedNetworks {
  /// The name with which `-D` sets the capacity.
  package static let constant: String = "networkCapacity"
  /// The capacities that the command tries. The first is the library's.
  package static let capacities: [Int] = [32, 128, 512]

  private static let name: String = "UnboundedNetwork"

  package static func occur(in file: SpecificationFile) -> Bool {
    let sources = file.sources.map(\.source).filter { $0[...].has("UnboundedNetwork") }
    return sources.contains { !SourceTokens($0).occurrences(of: name).isEmpty }
      && !sources.contains { SourceTokens($0).declares(name) }
  }

  /// The declarations to compile with a file. They make it an evaluation error to ask for the capacity, because the
  /// answer would silently bound the model.
  ///
  /// - Parameter chosen: The capacity, if it is not the library's.
  static func declarations(for file: SpecificationFile, capacity chosen: Int?) -> String {
    guard occur(in: file) else { return "" }
    let capacity = chosen ?? capacities[0]
    let advice =
      tokens(of: file).contains { !$0.occurrences(of: "Network", "<").isEmpty }
      ? "; if this is a Network<\(capacity), …>, give it another capacity, because the two are the same type here" : ""
    return """
      import CDistCheckEngine
      public typealias \(name)<Message: DistCheck.NetworkMessage> = DistCheck.Network<\(capacity), Message>
      extension DistCheck.Network {
        @_transparent public var capacity: Swift.Int {
          if Self.capacity == \(capacity) {
            ce_begin_failure_here()
            ce_fail("an \(name) has no capacity, and is never full; compare its count with a number\(advice)", "")
          }
          return Self.capacity
        }
        @_transparent public var isFull: Swift.Bool { count == self.capacity }
      }

      """
  }

  static func tokens(of file: SpecificationFile) -> [SourceTokens] { file.sources.map { SourceTokens($0.source) } }

  /// Refuses the ready-made eavesdropper, because it replays messages until the network is full.
  static func validate(_ file: SpecificationFile) throws(CommandError) {
    guard occur(in: file) else { return }
    for source in file.sources {
      let code = SourceTokens(source.source)
      guard let index = code.occurrences(of: ",", "replaying", ":").first else { continue }
      throw CommandError(
        .notASpecification, in: source.path, line: code.line(of: index + 1),
        "an eavesdropper needs networks with a capacity; "
          + "replace each \(name) with one such as Network<8, Message>")
    }
  }

  /// What to add to the error that a network of this capacity is full, if it is an `UnboundedNetwork`.
  package static func advice(forFull capacity: Int?, in file: SpecificationFile) -> String {
    guard let capacity, capacities.contains(capacity), occur(in: file) else { return "" }
    return "; if an \(name) can grow forever, limit its count with a guard; otherwise pass "
      + "-D \(constant)=\(4 * capacity), or declare it as Network<\(4 * capacity), …>"
  }
}
