import DistCheckRuntime

/// Stores each state as a set of messages and a *core*, which is the rest of the state. A state is dropped if another
/// state with the same core *covers* it: for each of its messages that can still have an effect, the other state has an
/// equivalent message.
///
/// Every stored set holds only messages that were really sent on the way to its state. So if two messages are wrongly
/// thought to be equivalent, states may be missing from the store for a while, but the store never holds an unreachable
/// state.
struct CoverStore {
  struct State {
    var core: Int32
    /// The predecessor, or -1 for an initial state.
    var parent: Int32
    /// The permutation that made the core canonical after the step from the predecessor.
    var permutation: Int32
    var depth: Int32
    /// The next uncovered state with the same core, or -1.
    var next: Int32 = -1
    /// The version of the message classes with which the state was last expanded, or -1.
    var version: Int32 = -1
    var isCovered: Bool = false
  }

  let classes: MessageClasses
  let states: FlatList<State> = FlatList()
  /// For each core, the head of the linked list of its states that no other state covers.
  private let heads: FlatList<Int32> = FlatList()
  private let sets: MessageSets
  let possible: PossibleMessages

  init(_ classes: MessageClasses) {
    self.classes = classes
    sets = MessageSets(classes.messages)
    possible = PossibleMessages(classes)
  }

  func deallocate() {
    states.deallocate()
    heads.deallocate()
    sets.deallocate()
    possible.sets.deallocate()
  }

  var setWidth: Int { sets.width }
  var byteCount: Int { states.byteCount + heads.byteCount + sets.byteCount + possible.sets.byteCount }

  func messages(of state: Int) -> MessageSet { sets[state] }

  func widenSets(from oldWidth: Int) {
    sets.widen(from: oldWidth)
    possible.sets.widen(from: oldWidth)
  }

  @inline(never)
  func covers(_ set: MessageSet, in core: Int) -> Bool {
    var state = Int(heads[core])
    while state >= 0 {
      if classes.set(messages(of: state), covers: set, in: core) { return true }
      state = Int(states[state].next)
    }
    return false
  }

  /// Adds a state and returns its number, unless the state is covered.
  func insert(_ state: State, _ set: MessageSet) -> Int? {
    let core = Int(state.core)
    if core == heads.count { heads.append(-1) }
    possible.add(set, in: core)
    if covers(set, in: core) { return nil }

    let number = states.count
    states.append(state)
    sets.extend(to: states.count)
    sets[number].assign(set)
    states[number].next = heads[core]
    heads[core] = Int32(number)
    dropStates(coveredBy: number)
    return number
  }

  @inline(never)
  func dropStates(coveredBy state: Int) {
    let core = Int(states[state].core)
    var previous = -1
    var other = Int(heads[core])
    while other >= 0 {
      let next = states[other].next
      if other != state && classes.set(messages(of: state), covers: messages(of: other), in: core) {
        states[other].isCovered = true
        if previous < 0 { heads[core] = next } else { states[previous].next = next }
      } else {
        previous = other
      }
      other = Int(next)
    }
  }
}
