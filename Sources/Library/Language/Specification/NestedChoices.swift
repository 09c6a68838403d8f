import DistCheckKernel

/// All combinations of the values of an action's `for:` parameters. The first parameter changes fastest.
@usableFromInline
struct Combinations<Values> {
  @usableFromInline let count: Int
  @usableFromInline let parameters: [ChosenParameter]
  /// Returns the combination with an index. Several parameters are nested pairs: `((a, b), c)`.
  @usableFromInline let values: (Int) -> Values

  @usableFromInline
  init(count: Int, parameters: [ChosenParameter], values: @escaping (Int) -> Values) {
    self.count = count
    self.parameters = parameters
    self.values = values
  }

  @usableFromInline
  init() where Values == Void { self.init(count: 1, parameters: []) { _ in } }

  @inlinable
  init(_ first: some Sequence<Values>) {
    let choices = ConstantChoices(first)
    self.init(count: choices.count, parameters: [choices.parameter(period: 1)]) { choices[$0] }
  }

  @inlinable
  func adding<Next: Sequence>(_ next: Next) -> Combinations<(Values, Next.Element)> {
    let choices = ConstantChoices(next)
    return Combinations<(Values, Next.Element)>(
      count: instances(count, choices.count), parameters: parameters + [choices.parameter(period: count)]
    ) { [count, values] index in (values(index), choices[index / count]) }
  }
}

@inlinable
func choiceLister<Elements: Sequence>(for _: Elements.Type) -> (Elements) -> [Elements.Element] {
  // A cast in each state would cost more than most steps.
  let isContainer = Elements.self is any Choosable.Type
  let isFlat = FlatOrders.isFlat(Elements.self)
  return { all in isContainer ? choices(in: all) : FlatOrders.ignoringOrder(if: isFlat) { Array(all) } }
}

extension InstanceLoop {
  /// Builds an action whose last parameter is an element of a collection that depends on the `for:` parameters.
  @inlinable
  static func choosing<Owner, Elements: Sequence>(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?,
    after owners: Combinations<Owner>, elements: @escaping (UnsafePointer<State>, Owner) -> Elements,
    isEnabled: @escaping (UnsafePointer<State>, Owner, Elements.Element) -> Bool,
    effect: @escaping (UnsafeMutablePointer<State>, Owner, Elements.Element) -> Void
  ) -> ActionTable {
    let owner = owners.values
    return choosing(
      name, file, line, fairness, fault, owners: owners.count, owners.parameters,
      elements: { s, index in elements(s, owner(index)) },
      isEnabled: { s, index, choice in isEnabled(s, owner(index), choice) },
      effect: { s, _, index, choice in effect(s, owner(index), choice) })
  }

  /// Builds an action that chooses from two collections. Its instances are numbered as pairs, but reports and fairness
  /// see two parameters.
  @inlinable
  static func choosingTwice<Owner, First: Sequence, Second: Sequence>(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?,
    after owners: Combinations<Owner>, first: @escaping (UnsafePointer<State>, Owner) -> First,
    second: @escaping (UnsafePointer<State>, Owner, First.Element) -> Second,
    isEnabled: @escaping (UnsafePointer<State>, Owner, First.Element, Second.Element) -> Bool,
    effect: @escaping (UnsafeMutablePointer<State>, Owner, First.Element, Second.Element) -> Void
  ) -> ActionTable {
    typealias Pair = (First.Element, Second.Element)
    let owner = owners.values
    let listFirst = choiceLister(for: First.self)
    let listSecond = choiceLister(for: Second.self)
    let observed = ObservedChoices(of: First.self)

    return choosing(
      name, file, line, fairness, fault, owners: owners.count, owners.parameters,
      describing: { (pair: @escaping (UnsafeRawPointer, Int) -> Pair?) in
        [ChosenParameter { pair($0, $1)?.0 }, ChosenParameter { pair($0, $1)?.1 }]
      }, observed: ObservedChoices(),
      elements: { s, index -> [Pair] in
        let values = owner(index)
        var pairs: [Pair] = []
        for x in observed.among({ first(s, values) }).map(listFirst) ?? [] {
          for y in listSecond(second(s, values, x)) { pairs.append((x, y)) }
        }
        return pairs
      },
      isEnabled: { s, index, pair in isEnabled(s, owner(index), pair.0, pair.1) },
      effect: { s, _, index, pair in effect(s, owner(index), pair.0, pair.1) })
  }

  @inlinable
  static func choosingThrice<First: Sequence, Second: Sequence, Third: Sequence>(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?,
    first: @escaping (UnsafePointer<State>) -> First, second: @escaping (UnsafePointer<State>, First.Element) -> Second,
    third: @escaping (UnsafePointer<State>, First.Element, Second.Element) -> Third,
    isEnabled: @escaping (UnsafePointer<State>, First.Element, Second.Element, Third.Element) -> Bool,
    effect: @escaping (UnsafeMutablePointer<State>, First.Element, Second.Element, Third.Element) -> Void
  ) -> ActionTable {
    typealias Triple = (First.Element, Second.Element, Third.Element)
    let listFirst = choiceLister(for: First.self)
    let listSecond = choiceLister(for: Second.self)
    let listThird = choiceLister(for: Third.self)
    let observed = ObservedChoices(of: First.self)

    return choosing(
      name, file, line, fairness, fault, owners: 1, [],
      describing: { (triple: @escaping (UnsafeRawPointer, Int) -> Triple?) in
        [
          ChosenParameter { triple($0, $1)?.0 }, ChosenParameter { triple($0, $1)?.1 },
          ChosenParameter { triple($0, $1)?.2 },
        ]
      }, observed: ObservedChoices(),
      elements: { s, _ -> [Triple] in
        var triples: [Triple] = []
        for x in observed.among({ first(s) }).map(listFirst) ?? [] {
          for y in listSecond(second(s, x)) {
            for z in listThird(third(s, x, y)) { triples.append((x, y, z)) }
          }
        }
        return triples
      },
      isEnabled: { s, _, triple in isEnabled(s, triple.0, triple.1, triple.2) },
      effect: { s, _, _, triple in effect(s, triple.0, triple.1, triple.2) })
  }
}
