import DistCheckKernel

extension Formula {
  func lowered(
    of property: String, at location: SourceLocation, _ actions: [ActionTable], _ layout: Layout
  ) throws(SpecificationError) -> TemporalProperty {
    func refused(_ reason: String) -> SpecificationError { .formula(property, location, reason: reason) }
    var predicates: [TemporalProperty.Atom] = []
    var actionsOfAtoms: [(atom: Int, actions: [Int])] = []
    for atom in atoms {
      switch atom.content {
      case .predicate(let predicate): predicates.append(predicate)
      case .action(let name, let relation, let arguments):
        // Several actions can match, one for each thread of a handler. They all have the same parameters.
        let named = actions.filter { $0.names.contains(name) }
        guard let action = named.first else {
          throw refused("there is no action \"\(name)\"")
        }

        for (number, argument) in arguments.enumerated() {
          guard number < action.parameterTypes.count else {
            let count = action.parameterTypes.count
            throw refused("action \(name) has \(count) parameter\(count == 1 ? "" : "s"), not \(arguments.count)")
          }
          guard action.parameterTypes[number] == argument.type else {
            throw refused(
              "parameter \(number) of action \(name) has type \(action.parameterTypes[number]), not \(argument.type)")
          }
        }

        let ordinals = arguments.map(\.ordinal)
        let crashes = actions.filter {
          relation != .enabled && $0.crashName == name
            && $0.parameterTypes.starts(with: arguments) { $0 == $1.type }
        }
        let each = (named + crashes).map {
          relation == .enabled ? $0.enabledAtom(ordinals) : $0.takenAtom(ordinals, in: layout)
        }
        let indices = actions.indices.filter { index in
          (named + crashes).contains { $0.name == actions[index].name }
        }
        actionsOfAtoms.append((atom: predicates.count, actions: indices))
        predicates.append(each.dropFirst().reduce(each[0]) { $0.or($1) })
      }
    }

    var property = TemporalProperty(formula: formula, atoms: predicates, triggers: triggers)
    property.actionsOfAtoms = actionsOfAtoms
    return property
  }
}

extension TemporalProperty.Atom {
  fileprivate func or(_ other: Self) -> Self {
    switch (self, other) {
    case (.state(let first), .state(let second)): .state { first($0) || second($0) }
    case (.step(let first), .step(let second)): .step { first($0, $1) || second($0, $1) }
    default: preconditionFailure("cannot combine a state predicate with a step predicate")
    }
  }
}
