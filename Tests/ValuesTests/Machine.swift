import DistCheck

/// A specification that a test puts together from its parts. It may stop in any state.
struct Machine<State>: Specification {
  var first: [State] = []
  var steps: () -> Actions<State> = { [] }
  var claims: () -> Properties<State> = { [] }

  init() {}

  init(
    _ first: State, @ActionsBuilder<State> steps: @escaping () -> Actions<State>,
    @PropertiesBuilder<State> claims: @escaping () -> Properties<State> = { return [] }
  ) {
    self.first = [first]
    self.steps = steps
    self.claims = claims
  }

  var initial: Initial<State> { first }
  var actions: Actions<State> { steps() }
  var properties: Properties<State> { claims() }
  var interchangeable: Interchangeable { Member.self }
  func mayStop(_ state: State) -> Bool { true }
}

typealias Member = ID<Nodes, 4>

/// A state with one field.
struct Holder<Field> {
  var field: Field
}
