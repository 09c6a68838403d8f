// distcheck: with crdt.swift
import DistCheck

/// Operation-based conflict-free replicated data types. The source replica applies an operation immediately and
/// broadcasts it, and the other replicas apply it on delivery.
///
/// The specifications come from Shapiro et al., 2011. See `crdt.swift` for the full reference and shared properties.
///
/// Concurrent operations commute, so replicas can apply them in different orders. The network preserves the order of
/// operations that are not concurrent.
///
/// Assumptions: every operation is delivered exactly once and in causal order, that is, after all operations that its
/// source had already applied. The models show that some types need only part of this guarantee:
///
/// | needs    | causal order | only once |
/// |----------|--------------|-----------|
/// | counter  | no           | yes       |
/// | register | no           | no        |
/// | set      | yes          | yes       |
///
/// Replicas do not crash, and the number of updates is bounded. An update's number serves as both its timestamp and its
/// tag. There is no loss of generality, because the search tries every order of updates that respects causality.
protocol OperationBased: ReplicatedType where State.Payload == Payload {
  associatedtype Payload: Variables, Equatable
  /// The operation that a user requests.
  associatedtype Operation: BitwiseCopyable
  /// The effect that the source computes from an operation, and broadcasts.
  associatedtype Effect: BitwiseCopyable

  /// Whether operations can arrive before others that their source had applied.
  var deliversTooEarly: Bool { get }
  /// Whether operations can be delivered more than once.
  var deliversAgain: Bool { get }

  /// Applies an operation, at its source and everywhere else.
  func downstream(_ x: inout Payload, _ effect: Effect)
}

struct Broadcast<let n: Int, let updates: Int, CRDT: OperationBased>: Variables, ReplicatedState {
  typealias Replica = ID<Servers, n>
  typealias Update = Bounded<1, updates>

  struct Message: NetworkMessage {
    var number: Update
    /// The updates that its source had delivered before.
    var after: Subset<Update>
    var effect: CRDT.Effect
  }

  var payload = Replica.Map<CRDT.Payload>(CRDT.Payload())
  /// The updates that each replica has applied.
  var delivered = Replica.Map<Subset<Update>>([])
  /// All messages ever sent.
  var sent = Network<updates, Message>(.growing)
  var history = UpdateHistory<Replica, updates, CRDT.Operation>()
  /// Every value that a user could have read after an update. There can be one for each replica and update.
  @Ghost var reads = ValueSet<16, CRDT.Value>()

  subscript(i: Replica) -> (payload: CRDT.Payload, delivered: Subset<Update>) { (payload[i], delivered[i]) }

  /// Whether causal order allows replica i to deliver a message next.
  func isNext(_ message: Message, at i: Replica) -> Bool {
    !delivered[i].contains(message.number) && message.after.isSubset(of: delivered[i])
  }

  typealias Downstream = (inout CRDT.Payload, CRDT.Effect) -> Void

  /// Broadcasts an operation. The `effect` closure computes its effect from the update's number.
  mutating func broadcast(_ op: CRDT.Operation, of crdt: CRDT, from g: Replica, _ effect: (Update) -> CRDT.Effect) {
    let number = Update(sent.count + 1)
    let message = Message(number: number, after: delivered[g], effect: effect(number))
    history.add(number, op, at: g, after: delivered[g])
    sent.send(message)
    deliver(message, of: crdt, to: g) { x, effect in crdt.downstream(&x, effect) }
  }

  mutating func deliver(_ message: Message, of crdt: CRDT, to i: Replica, by downstream: Downstream) {
    downstream(&payload[i], message.effect)
    delivered[i].insert(message.number)
    let value = crdt.query(payload[i])
    $reads.update { $0.insert(value) }
  }

  /// Delivers an operation. Each type passes in its `downstream`, since `distcheck mutate` changes only the functions
  /// that `actions` calls by name.
  @ActionsBuilder<Self> static func delivery(of crdt: CRDT, _ downstream: @escaping Downstream) -> Actions<Self> {
    Action("Deliver", for: Replica.self, each: { s, _ in s.sent }, fairness: .weak) { s, i, message in
      s.isNext(message, at: i)
    } then: { s, i, message in
      s.deliver(message, of: crdt, to: i, by: downstream)
    }
    if crdt.deliversTooEarly {
      Action("DeliverTooEarly", for: Replica.self, each: { s, _ in s.sent }, fault: .reordering) { s, i, message in
        !s.delivered[i].contains(message.number) && !s.isNext(message, at: i)
      } then: { s, i, message in
        s.deliver(message, of: crdt, to: i, by: downstream)
      }
    }
    if crdt.deliversAgain {
      Action("DeliverAgain", for: Replica.self, each: { s, _ in s.sent }, fault: .duplication) { s, i, message in
        s.delivered[i].contains(message.number)
      } then: { s, i, message in
        s.deliver(message, of: crdt, to: i, by: downstream)
      }
    }
  }

  /// If two operations are both ready for delivery, it does not matter which comes first.
  static func commutativity(of crdt: CRDT) -> Property<Self> {
    Always("concurrent operations commute") { s in
      Replica.all.allSatisfy { i in
        s.sent.allSatisfy { m in
          s.sent.allSatisfy { n in
            if m.number == n.number || !s.isNext(m, at: i) || !s.isNext(n, at: i) { return true }
            var x = s.payload[i]
            var y = s.payload[i]
            crdt.downstream(&x, m.effect)
            crdt.downstream(&x, n.effect)
            crdt.downstream(&y, n.effect)
            crdt.downstream(&y, m.effect)
            return x == y
          }
        }
      }
    }
  }
}

extension OperationBased {
  func mayStop(_ s: State) -> Bool { Replica.all.allSatisfy { i in s[i].delivered == .all } }
}

/// Specification 5: a counter. Additions commute, so their order does not matter at all.
struct OpBasedCounter<let replicas: Int, let updates: Int>: OperationBased, Specification {
  var deliversTooEarly = false
  var deliversAgain = false

  struct Payload: Variables, Equatable { var i: Bounded<-99, 99> = 0 }
  typealias Operation = CounterOperation
  typealias State = Broadcast<replicas, updates, Self>
  var interchangeable: Interchangeable { Replica.self }

  func specification(_ seen: Updates, _ history: State.History) -> Int { history.sum(of: seen) }

  var actions: Actions<State> {
    Action("Update", for: Replica.self, Operation.self) { s, _, _ in
      !s.sent.isFull
    } then: { s, g, operation in
      s.broadcast(operation, of: self, from: g) { _ in operation }
    }
    State.delivery(of: self) { x, effect in downstream(&x, effect) }
  }

  func downstream(_ x: inout Payload, _ operation: Operation) {
    switch operation {
    case .increment: x.i += 1
    case .decrement: x.i -= 1
    }
  }

  func query(_ x: Payload) -> Int { x.i.value }

  var properties: Properties<State> {
    State.commutativity(of: self)
    eventualConsistency
    meetsSpecification("every increment and decrement counts")
  }

  static var models: Models {
    Model("counter without causal delivery", OpBasedCounter<3, 4>(deliversTooEarly: true)).symmetric()
    // An increment that arrives twice counts twice.
    Model("counter with repeated delivery", OpBasedCounter<3, 4>(deliversAgain: true))
      .refutes("strong eventual consistency")
    Scenario(
      "an increment arrives too early, and then again",
      OpBasedCounter<3, 4>(deliversTooEarly: true, deliversAgain: true)
    ) {
      "Update(s0, increment)"
      "Update(s0, increment)"
      Check("the source has counted both at once") { s in s.payload[0].i == 2 }
      "DeliverTooEarly(s1, *)"
      Check("only the second has arrived") { s in s.delivered[1] == [2] }
      "DeliverAgain(s1, *)"
      Check("it counts twice") { s in s.delivered[1] == [2] && s.payload[1].i == 2 }
    }
    .checking("concurrent operations commute")
  }
}

/// Specification 9: a last-writer-wins register. A write that is older than the current value has no effect, no matter
/// when or how often it is delivered.
struct OpBasedRegister<let replicas: Int, let updates: Int>: OperationBased, Specification {
  var deliversTooEarly = false
  var deliversAgain = false

  struct Payload: Variables, Equatable {
    /// The value. Every write writes its own timestamp.
    var x: Update? = nil
  }
  enum Operation: Enumeration { case assign }
  typealias State = Broadcast<replicas, updates, Self>
  var interchangeable: Interchangeable { Replica.self }

  func specification(_ seen: Updates, _ history: State.History) -> Update? { seen.max() }

  var actions: Actions<State> {
    Action("Assign", for: Replica.self) { s, _ in
      !s.sent.isFull
    } then: { s, g in
      s.broadcast(.assign, of: self, from: g) { now in now }
    }
    State.delivery(of: self) { x, effect in downstream(&x, effect) }
  }

  func downstream(_ r: inout Payload, _ w: Update) {
    if r.x == nil || r.x! < w { r.x = w }
  }

  func query(_ r: Payload) -> Update? { r.x }

  var properties: Properties<State> {
    State.commutativity(of: self)
    eventualConsistency
    meetsSpecification("the last writer wins")
    Sometimes("all updates arrive everywhere") { s in mayStop(s) }
  }

  static var models: Models {
    Model("register with any delivery", OpBasedRegister<3, 4>(deliversTooEarly: true, deliversAgain: true)).symmetric()
  }
}

/// Specification 15: an observed-remove set. A remove deletes only the add tags that its source has observed, so an add
/// wins over a concurrent remove. Unlike the set in `crdt-set.swift`, this set needs no tombstones, because causal
/// delivery ensures that an add never arrives after its remove.
struct OpBasedSet<let replicas: Int, let updates: Int>: OperationBased, Specification {
  var deliversTooEarly = false
  var deliversAgain = false

  typealias Element = SetElement
  typealias Operation = SetOperation
  typealias State = Broadcast<replicas, updates, Self>
  var interchangeable: Interchangeable { Replica.self }

  struct Payload: Variables, Equatable {
    /// The elements, each with the tags of its adds.
    var S = Map<Element, 2, Updates>([])
  }
  enum Effect: BitwiseCopyable {
    case add(Element, tag: Update)
    case remove(Element, tags: Updates)
  }

  func specification(_ seen: Updates, _ history: State.History) -> Subset<Element> { history.elements(of: seen) }

  var actions: Actions<State> {
    Action("Add", for: Replica.self, Element.self) { s, _, _ in
      !s.sent.isFull
    } then: { s, g, e in
      s.broadcast(.add(e), of: self, from: g) { unique in .add(e, tag: unique) }
    }
    Action("Remove", for: Replica.self, Element.self) { s, g, e in
      !s.sent.isFull && query(s.payload[g]).contains(e)
    } then: { s, g, e in
      let observed = s.payload[g].S[e]
      s.broadcast(.remove(e), of: self, from: g) { _ in .remove(e, tags: observed) }
    }
    State.delivery(of: self) { x, effect in downstream(&x, effect) }
  }

  func downstream(_ x: inout Payload, _ effect: Effect) {
    switch effect {
    case .add(let e, let tag): x.S[e].insert(tag)
    case .remove(let e, let tags): x.S[e].subtract(tags)
    }
  }

  func query(_ x: Payload) -> Subset<Element> { x.S.keys { tags in !tags.isEmpty } }

  var properties: Properties<State> {
    State.commutativity(of: self)
    eventualConsistency
    meetsSpecification("a remove takes away what it had observed, and nothing else")
    Sometimes("an element is removed") { s in s.history.operation.contains(.remove(.a)) }
  }

  static var models: Models {
    Model("set", OpBasedSet<3, 4>()).symmetric().expects(
      .holds, distinctStates: 75_027, generatedStates: 237_221, depth: 13)
    // The remove arrives first, and has no effect. Then the add arrives.
    Model("set without causal delivery", OpBasedSet<3, 4>(deliversTooEarly: true))
      .expects(.violates("a remove takes away what it had observed, and nothing else"))
    // A duplicate of the add arrives after the remove.
    Model("set with repeated delivery", OpBasedSet<3, 4>(deliversAgain: true))
      .expects(.violates("a remove takes away what it had observed, and nothing else"))
    Scenario("an add wins over a concurrent remove", OpBasedSet<3, 4>()) {
      "Add(s0, a)"
      "Remove(s0, a)"
      Check("the element is gone") { s in s.payload[0].S[.a].isEmpty }
      "Add(s1, a)"
      "Deliver(s1, *)"
      "Deliver(s1, *)"
      Check("the add that was not observed stays") { s in s.payload[1].S[.a] == [3] }
    }
  }
}
