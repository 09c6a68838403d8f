// distcheck: continued in lock-models.swift
import DistCheck

/// A lock that only its holder can release.
struct Lock<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  var waits = true

  struct State: Variables { var holders = Node.Set() }

  var actions: Actions<State> {
    Action("Acquire", for: Node.self) { s, _ in s.holders.isEmpty || !waits } then: { s, n in s.holders.insert(n) }
    Action("Release", for: Node.self) { s, n in s.holders.remove(n) }
  }

  var properties: Properties<State> { Always("one holder") { s in s.holders.count <= 1 } }
}
