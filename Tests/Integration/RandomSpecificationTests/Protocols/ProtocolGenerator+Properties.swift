extension ProtocolGenerator {
  /// The forms of temporal properties. The raw value is part of a property's name.
  enum Form: String, CaseIterable {
    case eventually, alwaysEventually, eventuallyAlways, leadsTo, until, weakUntil, release, next, step

    var name: String { "temporal_\(rawValue)" }
  }

  mutating func makeProperties() {
    // The safety properties always hold in the early stages, because a violation there would end the search too soon.
    let isEarly = slowest.isBelow(stage(random.int(loop)))
    let safety: RandomProperty.Kind =
      random.chance(0.5) ? .always(isEarly.or(observation())) : .step(isEarly.or(relation()))
    specification.properties = [
      RandomProperty(name: "safety", kind: safety), RandomProperty(name: "goal", kind: .sometimes(progress())),
    ]
    for form in Form.allCases.shuffled(using: &random).prefix(3) {
      let formula = formula(form)
      specification.properties.append(RandomProperty(name: form.name, kind: .temporal(formula)))
    }
  }

  private mutating func formula(_ form: Form) -> RandomFormula {
    let first = random.chance(0.25) ? observation() : progress()
    let f = RandomFormula.now(first)
    let g = RandomFormula.now(progress())
    // This condition holds in the early stages. Otherwise the initial state would decide most `until`-style properties.
    let lasting = RandomFormula.now(slowest.isBelow(stage(random.int(loop))).or(first))
    func late(_ formula: RandomFormula) -> RandomFormula { random.chance(0.5) ? .eventually(formula) : formula }
    return switch form {
    case .eventually: .eventually(f)
    case .alwaysEventually: .always(.eventually(f))
    case .eventuallyAlways: .eventually(.always(f))
    case .leadsTo: .leadsTo(f, g)
    case .until: .until(lasting, g)
    case .weakUntil: late(.weakUntil(lasting, g))
    case .release: late(.release(g, lasting))
    case .next: random.pick([.always(.implies(f, .next(g))), .eventually(.and(f, .next(.not(g))))])
    case .step:
      random.chance(0.5) ? .eventually(.always(.step(relation()))) : .always(.eventually(.not(.step(relation()))))
    }
  }

  /// Checking temporal properties under symmetry disables the transition cache, so separate models test the two
  /// features.
  mutating func makeModels() {
    let name = specification.name
    let temporal = specification.properties.dropFirst(2).map(\.name)
    var other = fairness(probability: 0.85)
    // A loss action has no parameters that distinguish its instances.
    if specification.actions.last?.name == "lose" { other.isEach = false }
    specification.models = [
      RandomModel(name: name, mayStopAnywhere: true, checked: temporal),
      RandomModel(name: "\(name) other fairness", mayStopAnywhere: true, fairness: other, checked: temporal),
      RandomModel(name: "\(name) symmetric", isSymmetric: true, mayStopAnywhere: true, checked: ["goal"]),
      RandomModel(
        name: "\(name) safety", isSymmetric: random.chance(0.5), mayStopAnywhere: random.chance(0.6),
        checked: ["safety", "goal"]),
    ]
  }
}
