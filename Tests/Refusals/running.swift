// row: An action, a property, the state constraint or `mayStop` that overflows, exceeds a capacity or an index
// options: --model capacity
// row: A guard, effect or property that never ends, with `--timeout`
// options: --model endless --timeout 500ms
// row: No initial state within the state constraint
// options: --model outside
// row: A temporal property, where every fair behaviour leaves the state constraint
// options: --model leaving
// row: A temporal property that a behaviour has not yet satisfied when it leaves the state constraint
// options: --model owing
// row: Two different messages on a `.fifo` link that their fields leave uncertain
// options: --model links
// row: A slice whose indices do not start at 0
// options: --model slice
// row: A search that reaches `--max-depth`
// options: --model clock --max-depth 3
// row: A search that reaches `--max-states`
// options: --model clock --max-states 3
// row: `--timeout`, or Ctrl-C, before the search is over
// options: --model long --timeout 300ms
// row: A search that needs more than `--memory`
// options: --model long --memory 16M
// row: `--lossy`
// options: --model clock --lossy bits=24
// row: `--lossy`, and a temporal property
// options: --model temporal --lossy bits=24
// row: `--strategy depth-first` or `iterative-deepening`, and a temporal property
// options: --model temporal --strategy depth-first
// row: Symmetry, and fairness for each value of a number that stands for an identity
// options: --model symmetric
// row: `--symmetry`, where nothing is declared `interchangeable`
// options: --model plain --symmetry
// row: Initial states, actions, properties, assumptions or constants whose code fails
// options: --model failing
// row: A finite type whose `count` traps
// options: --model count

import DistCheck

struct Clock: Specification {
  enum Wrong: Enumeration { case nothing, full, endless, outside, leaving, owing }
  var wrong = Wrong.nothing
  var isTemporal = false

  enum Kind {}
  typealias Node = ID<Kind, 2>
  struct State: BitwiseCopyable {
    var now: Bounded<0, 9> = 0
    var log = Log<1, Bool>()
    var seen = Node.Map<Bool>(false)
  }
  var initial: Initial<State> { State() }
  var actions: Actions<State> {
    Action("Tick", fairness: .weak) { s in
      s.now < 9
    } then: { s in
      if wrong == .full { s.log.append(true) }
      while wrong == .endless { s.now = s.now == 0 ? 1 : 0 }
      s.now += 1
    }
    Action("See", for: Bounded<0, 1>.self, fairness: .weak.each) { s, n in
      isTemporal
    } then: { s, n in
      s.seen[Node(ordinal: n.value)].toggle()
    }
  }
  var properties: Properties<State> {
    if isTemporal || wrong == .leaving { Eventually("nine") { s in s.now == 9 } }
    if wrong == .owing { Eventually("seen") { s in s.seen.contains(true) } }
  }
  func constraint(_ s: State) -> Bool { wrong != .outside && (wrong != .leaving && wrong != .owing || s.now < 9) }
  func mayStop(_ s: State) -> Bool { s.now == 9 }
  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("clock", Clock())
    Model("capacity", Clock(wrong: .full))
    Model("endless", Clock(wrong: .endless))
    Model("outside", Clock(wrong: .outside))
    Model("leaving", Clock(wrong: .leaving)).livenessWithinConstraint()
    Model("owing", Clock(wrong: .owing))
    Model("temporal", Clock(isTemporal: true))
    Model("symmetric", Clock(isTemporal: true)).symmetric()
  }
}

struct Long: Specification {
  enum Kind {}
  typealias Node = ID<Kind, 8>
  struct State: BitwiseCopyable { var counts = Node.Map<Bounded<0, 31>>(0) }
  var initial: Initial<State> { State() }
  var actions: Actions<State> {
    Action("Up", for: Node.self) { s, n in
      s.counts[n] < 31
    } then: { s, n in
      s.counts[n] += 1
    }
  }
  static var models: Models { Model("long", Long()) }
}

struct Plain: Specification {
  struct State: BitwiseCopyable { var isOn = false }
  var initial: Initial<State> { State() }
  var actions: Actions<State> {
    Action("Stay") { s in
      true
    } then: { s in
    }
  }
  static var models: Models { Model("plain", Plain()) }
}

struct Failing: Specification {
  var step = 1
  struct State: BitwiseCopyable { var isOn = false }
  var initial: Initial<State> { State(isOn: step + Int.max > 0) }
  var actions: Actions<State> {
    Action("Stay") { s in
      true
    } then: { s in
    }
  }
  static var models: Models { Model("failing", Failing()) }
}

struct Uncounted: Specification {
  struct Part: Finite {
    static var count: Int { Array(repeating: 2, count: 1)[Int(CommandLine.argc)] }
    init(ordinal: Int) {}
    var ordinal: Int { 0 }
  }
  struct State: BitwiseCopyable { var parts = Subset<Part>() }
  var initial: Initial<State> { State() }
  var actions: Actions<State> {
    Action("Stay") { s in
      true
    } then: { s in
    }
  }
  static var models: Models { Model("count", Uncounted()) }
}

struct Stream: Specification {
  enum Note: NetworkMessage { case first, second }
  var dropsFirst = false
  struct State: Variables {
    var network = Network<2, Note>(.fifo)
    var rest: ArraySlice<Int> = [1, 2]
  }
  var actions: Actions<State> {
    Action("Send") { s in
      s.network.isEmpty
    } then: { s in
      for note in [Note.first, .second] { s.network.send(note) }
      if dropsFirst { s.rest = s.rest.dropFirst() }
    }
  }
  func mayStop(_ s: State) -> Bool { true }
  static var models: Models {
    Model("links", Stream())
    Model("slice", Stream(dropsFirst: true))
  }
}
