import DistCheck

/// A specification with each kind of ordinary value, for the tests of logs, drivers and conditions.
struct JobBoard: Specification {
  struct Job: Equatable {
    var tries: Int = 0
    var owner: String?
  }

  indirect enum Chain: Equatable {
    case end
    case link(String, Chain)
  }

  struct State: Variables {
    var jobs: [String: Job] = [:]
    var seen: Set<String> = []
    var slots: [Int] = [0, 0]
    var last: String = ""
    var load: Double = 0
    var chain: Chain = .end

    mutating func post(_ name: String) {
      jobs[name] = Job()
      seen.insert(name)
      last = name
      load += 0.5
      chain = .link(name, chain)
    }
  }

  var actions: Actions<State> {
    Action(
      "Post", for: ["a b", "ab", "*]\""], when: { s, name in !s.seen.contains(name) }, then: { s, name in s.post(name) }
    )
    Action("Fill", for: 0..<2, 0..<2, then: { s, slot, value in s.slots[slot] = value })
  }

  var properties: Properties<State> {
    Returns("Post", for: String.self) { _, next, name in [name: next.load] }
  }
}
