import DistCheckKernel
import DistCheckRuntime

/// Measures how much late requests enlarge the state space. They are mixed with other requests and spread over several
/// fields, so per-field statistics do not show their cost.
struct LateRequestSurvey {
  private let system: TransitionSystem
  private let services: [(name: String, requests: RequestList)]

  init(_ system: TransitionSystem) {
    self.system = system
    services = system.layout.sites { $0 == .service }.compactMap { site in RequestList(site).map { (site.field, $0) } }
  }

  func advice(on states: StateSet) -> [String] {
    guard !services.isEmpty, states.count > 0 else { return [] }

    var names: Set<String> = []
    var most = 0
    func withoutLateRequests(_ whole: [UInt64]) -> [UInt64] {
      whole.changed { state in
        var count = 0
        for (name, requests) in services {
          requests.removeLate(in: state) { _ in
            names.insert(name)
            count += 1
            return true
          }
        }
        most = max(most, count)
        system.renumber?(state)
      }
    }

    let rests: Set<UInt64> = Set(
      (0..<states.count).lazy.map { withoutLateRequests(states.state($0)).reduce(1) { mix($0, $1) } })
    // Late requests pile up only deep into a run, beyond a search's first states, so also examine states from walks.
    for state in walkedStates { _ = withoutLateRequests(state) }

    let tenths = (states.count * 10 + rests.count / 2) / rests.count
    guard most >= 2 || tenths >= 15 else { return [] }
    let cost =
      tenths >= 15
      ? "multiply the number of states by \(tenths / 10).\(tenths % 10)"
      : "pile up (at least \(most) at a time), and each can double the number of states"
    return [
      "late requests to \(names.sorted().joined(separator: ", ")) \(cost): make fewer calls that return before all "
        + "replies arrive, or see Calls.md for when a search can drop late requests"
    ]
  }

  private var walkedStates: [[UInt64]] {
    SideBudget.current.run(.preparation, atMost: .seconds(1)) {
      PlainWalk.sample(of: system, walks: 12, steps: 100, until: $0)
    }
  }
}
