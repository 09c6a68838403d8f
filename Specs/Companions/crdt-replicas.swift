import DistCheck

// Replicas for `crdt.swift` and the other replicated types, and the update history that defines their expected values.

/// A replicated data type, whether its replicas send states or operations.
protocol ReplicatedType: Specification where State: ReplicatedState {
  associatedtype Value: BitwiseCopyable, Equatable

  typealias Replica = State.Replica
  typealias Update = State.Update
  typealias Updates = Subset<Update>

  func query(_ x: State.Payload) -> Value
  /// The value that a replica must have if it has seen these updates.
  func specification(_ seen: Updates, _ history: State.History) -> Value
}

/// The parts of a state that the shared properties read.
protocol ReplicatedState {
  associatedtype Replica: Finite
  /// Updates are numbered globally, in the order in which they happen.
  associatedtype Update: Finite
  /// The data that a replica stores.
  associatedtype Payload
  associatedtype History

  var history: History { get }
  subscript(i: Replica) -> (payload: Payload, delivered: Subset<Update>) { get }
}

extension ReplicatedState {
  var allDelivered: Subset<Update> { Replica.all.reduce([]) { all, i in all.union(self[i].delivered) } }

  func allTriples(satisfy law: (Payload, Payload, Payload) -> Bool) -> Bool {
    allPairs { i, j in Replica.all.allSatisfy { k in law(self[i].payload, self[j].payload, self[k].payload) } }
  }
  func allPairs(satisfy law: (Replica, Replica) -> Bool) -> Bool {
    Replica.all.allSatisfy { i in Replica.all.allSatisfy { j in law(i, j) } }
  }
}

/// The operations so far. Only specifications read them, and a search stores only the fields that they read.
struct UpdateHistory<Replica: Finite, let updates: Int, Operation: BitwiseCopyable>: Variables {
  typealias Update = Bounded<1, updates>
  typealias Updates = Subset<Update>

  @Ghost var operation = Update.Map<Operation?>(nil)
  @Ghost var source = Update.Map<Replica?>(nil)
  /// The updates that the source had seen before: the visibility relation.
  @Ghost var saw = Update.Map<Updates>([])

  mutating func add(_ u: Update, _ what: Operation, at g: Replica, after seen: Updates) {
    operation[u] = what
    source[u] = g
    saw[u] = seen
  }
}

enum CounterOperation: Enumeration { case increment, decrement }

extension UpdateHistory where Operation == CounterOperation {
  /// The specification of a counter: the increments minus the decrements.
  func sum(of seen: Updates) -> Int { seen.reduce(0) { sum, u in operation[u] == .increment ? sum + 1 : sum - 1 } }
}

enum SetElement: Enumeration { case a, b }
enum SetOperation: BitwiseCopyable, Equatable {
  case add(SetElement)
  case remove(SetElement)
}

extension UpdateHistory where Operation == SetOperation {
  /// The specification of an observed-remove set: an element is present if it has an add that no remove has observed.
  func elements(of seen: Updates) -> Subset<SetElement> {
    Subset { e in
      seen.contains { add in
        operation[add] == .add(e) && !seen.contains { u in operation[u] == .remove(e) && saw[u].contains(add) }
      }
    }
  }
}

struct Replicas<let n: Int, let updates: Int, Payload: Variables & Equatable, Operation: BitwiseCopyable>:
  Variables, ReplicatedState
{
  typealias Replica = ID<Servers, n>
  typealias Update = Bounded<1, updates>

  var payload = Replica.Map<Payload>(Payload())
  /// The updates that each replica has seen, its own and those of others. The payloads do not depend on it.
  var delivered = Replica.Map<Subset<Update>>([])
  var history = UpdateHistory<Replica, updates, Operation>()

  subscript(i: Replica) -> (payload: Payload, delivered: Subset<Update>) { (payload[i], delivered[i]) }
  var canUpdate: Bool { allDelivered != .all }

  /// Updates replica g. The `change` closure receives the update's unique number.
  mutating func update(_ g: Replica, _ operation: Operation, _ change: (inout Payload, Update) -> Void) {
    let number = Update(allDelivered.count + 1)
    change(&payload[g], number)
    history.add(number, operation, at: g, after: delivered[g])
    delivered[g].insert(number)
  }
}
