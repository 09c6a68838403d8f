// row: A pointer in the state
// options: --model pointer
// row: More than 64 identities of a kind, or none
// options: --model identities
// row: A `Bounded` of more than 65,536 values
// options: --model bounded
// row: A `Bounded` whose range is empty
// options: --model range
// row: A log, queue, bag, set or network whose capacity is 0 or above 65,535
// options: --model capacity
// row: A `Map` whose size differs from the number of possible keys
// options: --model map
// row: A `Subset` of more than 64 possible elements
// options: --model subset
// row: Sets of sets of more than 20 elements
// options: --model sets
// row: A `link` that is not an `Int`, in a message on a `.fifo` network
// options: --model link
// row: A `.losing` network without an action that loses its messages
// options: --model losing
// row: A `.duplicating` network without an action that receives or duplicates its messages
// options: --model duplicating

import DistCheck

extension Specification {
  /// What all of them have in common: nothing happens.
  @ActionsBuilder<State> var actions: Actions<State> {
    Action("Stay") { s in
      true
    } then: { s in
    }
  }
}

struct Pointing: Specification {
  struct State: BitwiseCopyable { var next: UnsafeRawPointer? = nil }
  var initial: Initial<State> { State() }
  static var models: Models { Model("pointer", Pointing()) }
}

struct Crowd: Specification {
  enum Kind {}
  struct State: BitwiseCopyable { var leader: ID<Kind, 65>? = nil }
  var initial: Initial<State> { State() }
  static var models: Models { Model("identities", Crowd()) }
}

struct Wide: Specification {
  struct State: BitwiseCopyable { var number: Bounded<0, 65_536>? = nil }
  var initial: Initial<State> { State() }
  static var models: Models { Model("bounded", Wide()) }
}

struct Narrow: Specification {
  struct State: BitwiseCopyable { var number: Bounded<3, 2>? = nil }
  var initial: Initial<State> { State() }
  static var models: Models { Model("range", Narrow()) }
}

struct Placeless: Specification {
  struct State: BitwiseCopyable { var log = Log<0, Bool>() }
  var initial: Initial<State> { State() }
  static var models: Models { Model("capacity", Placeless()) }
}

struct Mapped: Specification {
  enum Color: Enumeration { case red, green }
  struct State: BitwiseCopyable { var isOn: Map<Color, 3, Bool>? = nil }
  var initial: Initial<State> { State() }
  static var models: Models { Model("map", Mapped()) }
}

struct Large: Specification {
  struct State: BitwiseCopyable { var numbers = Subset<Bounded<1, 65>>() }
  var initial: Initial<State> { State() }
  static var models: Models { Model("subset", Large()) }
}

struct Nested: Specification {
  struct State: BitwiseCopyable { var sets = Subset<Subset<Bounded<0, 30>>>() }
  var initial: Initial<State> { State() }
  static var models: Models { Model("sets", Nested()) }
}

struct Channels<let count: Int>: Specification {
  enum Note: NetworkMessage {
    case urgent, routine

    var link: Bool { self == .urgent }
  }
  struct State: BitwiseCopyable { var network = Network<2, Note>(.fifo) }
  var initial: Initial<State> { State() }
  static var models: Models { Model("link", Channels<2>()) }
}

struct Faultless: Specification {
  enum Note: NetworkMessage { case note }
  var transport = Transport.unordered.losing
  struct State: BitwiseCopyable { var network: Network<2, Note> }
  var initial: Initial<State> { State(network: Network(transport)) }
  static var models: Models {
    Model("losing", Faultless())
    Model("duplicating", Faultless(transport: .unordered.duplicating))
  }
}
