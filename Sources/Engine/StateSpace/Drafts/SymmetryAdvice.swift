import DistCheckKernel
import DistCheckRuntime

extension DraftSample {
  /// A smaller gain does not pay for the work that symmetry adds to each state.
  private static var leastGain: Double { 1.7 }

  /// Says how to declare the nodes that a draft names with numbers or strings, if they seem to be interchangeable.
  ///
  /// - Returns: A sentence, followed by indented lines of code. It is empty if symmetry would not help.
  package func adviceOnSymmetry(specification: String, hasSizes: Bool) -> [String] {
    let symmetric = namings().filter { $0.gain ?? 1 >= Self.leastGain && $0.values.count <= 64 }
    guard let naming = symmetric.max(by: { $0.gain! < $1.gain! }), let gain = naming.gain else { return [] }

    let declarations = TypeDeclarations([naming], in: root, specification: specification)
    let name = declarations.types[0].name
    let most = (1...min(naming.values.count, 12)).reduce(1, *)
    func places(_ sites: Set<String>) -> String {
      sites.map { $0.prefix { $0 != "/" && $0 != "[" } }.sorted().withoutRepetitions.joined(separator: ", ")
    }
    let old = naming.values[0].integer == nil ? "String" : "Int"
    let changes = [
      naming.sites.isEmpty ? nil : "replace their \(old) with \(name) in \(places(naming.sites))",
      naming.arrays.isEmpty ? nil : "make \(places(naming.arrays)) a \(name).Map",
      "write `for: \(name).self` and \(name).all for the list of them",
    ]

    let sentence =
      "the \(naming.plural) seem to behave alike: with --symmetry, the first \(groupedDigits(shallowStates.count)) states "
      + "would be \((gain * 10).rounded() / 10) times fewer, and a long search up to \(groupedDigits(most)) times; "
      + "for that, \(changes.compactMap(\.self).joined(separator: ", ")), and declare:"
    let code = declarations.lines(hasSizes: hasSizes) + ["var interchangeable: Interchangeable { \(name).self }"]
    return [sentence] + code.map { "  " + $0 }
  }
}
