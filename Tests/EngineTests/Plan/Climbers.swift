import DistCheck

/// A small system that exercises every search feature.
///
/// Three interchangeable climbers go up, and the state constraint keeps them close together. In addition, one
/// independent step writes a field that nothing reads, and sends a message that changes nothing. At the top, the only
/// step changes nothing.
struct Climbers<Extra: ClimbersExtra>: Specification {
  typealias State = ClimbersState<Extra>
  typealias Climber = State.Climber

  var top = 5
  var bug = ClimbersBug.none
  var hasTemporalProperty = false
  var hasQuantity = false
  var hasView = false

  var interchangeable: Interchangeable { Climber.self }

  var actions: Actions<State> {
    Action("Prepare", for: Bool.self, fairness: bug == .lasso ? .none : .weak) { s, _ in
      !s.isPrepared
    } then: { s, isFirst in
      s.isPrepared = true
      s.scratch = isFirst ? 1 : 2
      s.notes.send(.hello)
    }
    Action("Read", receiving: \.notes) { _, _ in }
    Action("Climb", for: Climber.self, fairness: .weak.each) { s, climber in
      s.height[climber].value < top
    } then: { s, climber in
      s.height[climber] += 1
      s.extra.noteClimb()
    }
    Action("Slip", for: Climber.self, fault: .crash) { s, climber in
      s.height[climber] == 2 && s.height.max == 2
    } then: { s, climber in
      s.height[climber] = 0
    }
    Action("Rest") { s in
      s.height.min.value == top
    } then: { _ in
    }
    Extra.actions
  }

  func constraint(_ s: State) -> Bool { s.spread <= 2 }
  func mayStop(_ s: State) -> Bool { s.height.min.value == top }

  var properties: Properties<State> {
    // The bug shows only in states just outside the constraint.
    Always("close together") { s in s.spread <= (bug == .invariant && s.height.max.value > top - 2 ? 2 : 3) }
    Sometimes("at the top") { s in s.height.min.value == top }
    if hasTemporalProperty { Eventually("prepared") { s in s.isPrepared } }
    if hasQuantity { Probability("reaches the top") { s in s.height.min.value == top } }
    if hasView { View("without scratch") { s in s.scratch = 0 } }
  }
}

enum ClimbersBug { case none, invariant, lasso }

enum ClimbersNote: NetworkMessage { case hello, goodbye }

enum ClimberKind {}

struct ClimbersState<Extra: ClimbersExtra>: Variables {
  typealias Climber = ID<ClimberKind, 3>

  var scratch: Bounded<0, 2> = 0
  var isPrepared = false
  var height = Climber.Map<Bounded<0, 63>>(0)
  var notes = Network<1, ClimbersNote>(.unordered)
  var extra = Extra()

  var spread: Int { height.max.value - height.min.value }
}

/// Extra fields and actions, for the search features that depend on the state's type.
protocol ClimbersExtra: Variables {
  @ActionsBuilder<ClimbersState<Self>> static var actions: Actions<ClimbersState<Self>> { get }
  mutating func noteClimb()
}

extension ClimbersExtra {
  static var actions: Actions<ClimbersState<Self>> { [] }
  mutating func noteClimb() {}
}

struct NoExtra: ClimbersExtra {
  var unused = false
}

struct GhostExtra: ClimbersExtra {
  @Ghost var hasClimbed = false

  mutating func noteClimb() { $hasClimbed.update { $0 = true } }
}

struct ChanceExtra<Other: ClimbersExtra>: ClimbersExtra {
  var chance = Chance()
  var coin: Bool?
  var other = Other()

  mutating func noteClimb() { other.noteClimb() }

  static var actions: Actions<ClimbersState<Self>> {
    Action("Toss") { s in
      s.extra.coin == nil && s.height.min == 5
    } then: { s in
      s.extra.coin = s.extra.chance.flip()
    }
  }
}

struct PooledExtra<Other: ClimbersExtra>: ClimbersExtra {
  var words: [String: Set<Int>] = [:]
  var other = Other()

  mutating func noteClimb() {
    words["climbed", default: []].formUnion([1, 2])
    other.noteClimb()
  }
}

/// A network with wide messages makes a search use the step cache.
struct WideExtra<Other: ClimbersExtra>: ClimbersExtra {
  struct Wide: NetworkMessage { var first: Int, second: Int }

  var other = Other()
  var wide = Network<1, Wide>(.unordered)

  mutating func noteClimb() { other.noteClimb() }
}

/// A client reads from a server, and may give up. Its request is then late, and changes nothing.
struct CallExtra<Other: ClimbersExtra>: ClimbersExtra {
  var client = Single.Processes<NoLocals>()
  var read = Method<Single, 2, Void, Void>()
  var other = Other()

  mutating func noteClimb() { other.noteClimb() }

  static var actions: Actions<ClimbersState<Self>> {
    Role(\.extra.client) {
      Call("ask", to: \.extra.read, attempts: 1)
    }
    Serve("answer", \.extra.read) { _, _, _ in }
  }
}
