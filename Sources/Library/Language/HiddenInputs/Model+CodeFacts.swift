import DistCheckKernel
import DistCheckSystem

extension Model {
  /// The name of the specification's type, without its sizes.
  package var specificationName: String {
    "\(type)".prefix { $0 != "<" }.split(separator: ".").last.map(String.init) ?? ""
  }

  /// What the command has found in the code of this model's specification.
  func facts(about system: TransitionSystem) -> CodeFacts {
    let name = specificationName
    // This starts the watch on the code that nobody has read.
    _ = (FixedClock.isAvailable, FixedRandomNumbers.areAvailable)
    guard var facts = ProgramTraits.codeFacts.first(where: { $0.specification == name }) else { return .unknown }
    if !system.interchangeable.isEmpty && hasConstantThatOrders(system.interchangeable) {
      facts.identities = CodeFacts.Sight(at: facts.identities?.location)
    }
    return facts
  }

  /// Whether a constant can put identities in an order, as an array or a closure can. Any code may then depend on it.
  /// Constants of bounded types are refused if a swap changes them.
  private func hasConstantThatOrders(_ kinds: [Layout.IdentityKind]) -> Bool {
    let found = unlessFailing { [type] in
      StoredProperty.all(of: type).contains { property in
        guard let layout = try? Layout.of(property.type) else { return true }
        return layout.holds(.opaque) || layout.pooledElements.contains { $0.contains(anyOf: kinds) }
      }
    }
    return found ?? true
  }
}
