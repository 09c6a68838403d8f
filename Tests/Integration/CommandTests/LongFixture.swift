import TestSupport

extension Fixture {
  /// Specifications of adjustable size, whose counts can be computed by hand. Each node counts up to a limit, and then
  /// resets to zero. A state of `Narrow` fits in one word, and a state of `Wide` needs several. Both use `Hooks`.
  ///
  /// With n nodes and limit m, there are (m+1)^n states. Each node can take exactly one of `Up` and `Back` in every
  /// state, so a search generates n·(m+1)^n successors and one initial state. The depth is n·m+1.
  static let long = Fixture(
    name: "long.swift",
    source: "import DistCheck\n" + Hooks.source
      + specification("Narrow", field: "", effect: "")
      + specification(
        "Wide", field: "var shadow = Node.Map<UInt64>(0)",
        effect: "s.shadow[n] = UInt64(s.counts[n].value) &* 0x9E37_79B9_7F4A_7C15"),
    environment: Scale.isNightly ? Workspace.optimized : [:])

  private static func specification(_ name: String, field: String, effect: String) -> String {
    """
    struct \(name)<let nodes: Int>: Specification {
      enum Kind {}
      typealias Node = ID<Kind, nodes>
      var limit = 24
      var most = 1000
      var wrong = 1000
      struct State: BitwiseCopyable {
        var counts = Node.Map<Bounded<0, 63>>(0)
        \(field)
        var sum: Int {
          var sum = 0
          for n in 0..<nodes { sum += counts[Node(n)].value }
          return sum
        }
      }
      var initial: Initial<State> { State() }
      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        Action("Up", for: Node.self) { s, n in s.counts[n].value < limit } then: { s, n in
          noteStep()
          s.counts[n] += 1
          \(effect)
        }
        Action("Back", for: Node.self) { s, n in s.counts[n].value == limit } then: { s, n in
          s.counts[n] = 0
          \(effect)
        }
      }
      var properties: Properties<State> {
        Sometimes("early") { s in s.sum == 2 }
        Sometimes("late") { s in s.sum == min(most, limit * nodes) }
        Always("right") { s in noteLevel(s.sum, last: limit * nodes) && s.sum < wrong }
      }
      func constraint(_ s: State) -> Bool { s.sum <= most }
      static var models: Models {
        Model("\(name.lowercased())", \(name)<4>())
        Model("\(name.lowercased()) constrained", \(name)<4>(most: 60))
        Model("\(name.lowercased()) wrong", \(name)<4>(wrong: 70))
      }
    }


    """
  }
}

/// The size at which tests search `Fixture.long` with four nodes, and the counts expected at that size.
enum Long {
  static let limit = Scale.size(6, nightly: 32)
  static let narrow = "--model narrow -D limit=\(limit)"
  /// The arguments for a search that finds a violation at about two thirds of the full depth.
  static let wrong = "--model 'narrow wrong' -D limit=\(limit) -D wrong=\(limit * 5 / 2)"

  static let states = (limit + 1) * (limit + 1) * (limit + 1) * (limit + 1)
  static let generated = 4 * states + 1
  static let depth = 4 * limit + 1

  /// `Up` is enabled in all states but the last, and `Back` in all but m^4 states. Only `Up` reaches a deeper level.
  static var coverage: [[Int]] {
    let back = 4 * states / (limit + 1)
    let up = 4 * states - back
    return [[states - 1, up, up], [states - limit * limit * limit * limit, back, 0]]
  }
}

extension Workspace {
  /// Runs `distcheck` on `Fixture.long`, or resumes such a search.
  func search(_ arguments: String, environment: [String: String?] = [:]) async throws -> Outcome {
    try await shell("exec \"$distcheck\" \(arguments)", environment: Fixture.long.environment + environment)
  }

  /// Like `search`, but the search pauses for so long that `--timeout` always stops it.
  func searchUntilTimeout(_ arguments: String) async throws -> Outcome {
    try await shell(
      "exec \"$distcheck\" \(arguments) --timeout 200ms", environment: Fixture.long.environment + Hooks.pausing,
      mostlyWaits: true)
  }
}
