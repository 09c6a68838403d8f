import DistCheckFormulas
import DistCheckKernel

/// Formulas for one message in a network that a specification only sends to and receives from.
///
/// The other messages then make no difference to a step, so it is enough to translate it with that message alone.
struct NetworkFormulas {
  let network: Layout.NetworkSite
  let variables: [Int]
  /// The condition that the message is a no-op: it can be received, and no step that handles it changes anything else.
  let isIdle: Term

  /// `translation` must be complete. Throws the reason why dead messages cannot be removed from this network.
  init(_ network: Layout.NetworkSite, _ translation: TranslatedSystem) throws(Untranslatable) {
    let formulas = translation.formulas
    let terms = translation.terms
    let list = network.list
    self.network = network
    let first = terms.variables.count
    let slot = network.bytes.lowerBound + list.elementsOffset
    let masks = StateWires.masks(translation.system.layout)

    var empty = formulas.state.bytes
    for offset in network.bytes { empty[offset] = terms.constant(0, 8) }
    var single = empty
    single[network.bytes.lowerBound + list.countOffset] = terms.constant(1, 8)
    for offset in slot..<slot + list.element.size {
      let high = min(terms.facts(of: formulas.state.bytes[offset]).high, UInt64(masks[offset]))
      let variable = terms.variable("message \(slot) \(offset)", width: 8, 0...high)
      single[offset] = terms.and(variable, terms.constant(UInt64(masks[offset]), 8))
    }

    variables = Array(first..<terms.variables.count)
    if let reader = try Self.reader(of: network, translation) {
      throw Untranslatable("\(reader) reads the network's contents")
    }
    isIdle = try Self.isIdle(single, without: empty, network, translation)
  }

  /// The name of a part of the specification that inspects the network, if there is one. To detect this, each part is
  /// translated twice: with and without a `seal` flag on the network's transport, which makes any inspection fail. A
  /// part that does not inspect the network has the same formulas both times.
  ///
  /// `mayStop` may inspect the network, because it is never evaluated while a message can be received.
  private static func reader(of network: Layout.NetworkSite, _ translation: TranslatedSystem) throws(Untranslatable)
    -> String?
  {
    let formulas = translation.formulas
    let terms = translation.terms
    let system = translation.system
    func sealing(_ bytes: [Term]) -> [Term] {
      var bytes = bytes
      bytes[network.transport] = terms.or(bytes[network.transport], terms.constant(UInt64(Layout.NetworkSite.seal), 8))
      return bytes
    }

    let executor = formulas.executor
    let open = formulas.state.bytes
    let next = formulas.newState(named: "next \(network.transport)")
    /// Whether the code that `translate` translates inspects the network's contents.
    ///
    /// - Parameter translate: Translates the code, given the bytes of the states before and after a step.
    func looks(_ translate: ([Term], [Term]) throws(Untranslatable) -> [Term]) throws(Untranslatable) -> Bool {
      let (first, second) = try executor.comparing(open, sealing(open)) { state throws(Untranslatable) in
        try translate(state, state == open ? next.bytes : sealing(next.bytes))
          + formulas.lastErrors.map(\.condition)
      }
      return first != second
    }

    for predicate in translation.predicates where predicate.part != .mayStop {
      let isReader = try looks { state, _ throws(Untranslatable) in [try formulas.holds(predicate.holds, in: state)] }
      if isReader { return translation.name(of: predicate.part) }
    }

    for (index, property) in system.properties.enumerated() {
      guard case .step(let holds) = property.predicate else { continue }
      let isReader = try looks { state, next throws(Untranslatable) in
        [try formulas.holds(holds, from: state, to: next)]
      }
      if isReader { return translation.name(of: .property(index)) }
    }

    for instance in translation.instances {
      let isReader = try looks { state, _ throws(Untranslatable) in
        var step = try formulas.step(system.actions[instance.action], instance.ordinal, from: state)
        step.successor.remove(at: network.transport)
        return step.successor + [step.isEnabled]
      }
      if isReader { return translation.name(of: .action(instance.action)) }
    }
    return nil
  }

  private static func isIdle(
    _ single: [Term], without empty: [Term], _ network: Layout.NetworkSite, _ translation: TranslatedSystem
  ) throws(Untranslatable) -> Term {
    let formulas = translation.formulas
    let terms = translation.terms
    let system = translation.system
    let masks = StateWires.masks(system.layout).map { terms.constant(UInt64($0), 8) }
    func areSame(_ first: [Term], _ second: [Term]) -> Term {
      terms.not(terms.any(masks.indices.map { terms.difference(of: first[$0], to: second[$0], under: masks[$0]) }))
    }

    let seal = terms.constant(UInt64(Layout.NetworkSite.seal), 8)
    var sealed = single
    sealed[network.transport] = terms.or(single[network.transport], seal)
    var conditions = [Term]()
    var receipts = [Term]()
    for instance in translation.instances {
      let action = system.actions[instance.action]
      let ordinal = instance.ordinal
      // An instance that can be enabled with an empty network does not receive the message.
      let alone = try formulas.step(action, ordinal, from: empty)
      guard terms.any([alone.isEnabled] + (alone.failures + alone.strays).map(\.condition)) == terms.isFalse else {
        continue
      }

      let step = try formulas.step(action, ordinal, from: single)
      let successor = step.successorIfEnabled(terms)
      let takes = areSame(successor, empty)
      conditions.append(terms.not(terms.any((step.failures + step.strays).map(\.condition))))
      conditions.append(terms.any([terms.not(step.isEnabled), takes, areSame(successor, single)]))

      // A step that overwrites the whole network would drop other messages, which are not modelled here. Detect that by
      // marking the network as sealed, and checking that the mark survives.
      let marked = try formulas.step(action, ordinal, from: sealed)
      let replaces = terms.difference(
        of: marked.successor[network.transport], to: sealed[network.transport], under: seal)
      conditions.append(terms.not(terms.and(marked.isEnabled, replaces)))
      if action.takesMessage != nil && !action.isAlwaysFault { receipts.append(terms.and(step.isEnabled, takes)) }
    }

    for case .step(let holds) in system.properties.map(\.predicate) {
      conditions.append(try formulas.holds(holds, from: single, to: empty))
    }
    return terms.all(conditions + [terms.any(receipts)])
  }
}

extension Terms {
  /// Whether a byte differs from an old byte in the masked bits. Each path through the code is compared separately, so
  /// that the formula needs no comparison for a path that leaves the byte unchanged.
  func difference(of new: Term, to old: Term, under mask: Term) -> Term {
    var known: [Term: Term] = [old: isFalse]
    func difference(_ term: Term, depth: Int) -> Term {
      if let result = known[term] { return result }
      let node = node(term)
      let result =
        node.operation == .choose && depth < 100
        ? choose(node.a, difference(node.b, depth: depth + 1), difference(node.c, depth: depth + 1))
        : not(equal(and(term, mask), and(old, mask)))
      known[term] = result
      return result
    }
    return difference(new, depth: 0)
  }
}
