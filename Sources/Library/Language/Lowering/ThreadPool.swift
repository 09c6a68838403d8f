import DistCheckKernel

/// The threads of a handler with `concurrency:`.
///
/// While the threads are interchangeable, only the first idle one takes a request, which saves states. They are not
/// interchangeable if an earlier request can leave something on a thread's connection, or if fairness treats them
/// differently. Then any idle thread can take a request, just as if the handler were written several times.
struct ThreadPool {
  private var firstSteps: [UnsafeMutablePointer<StepTable>] = []
  private var actions: [[Int]] = []
  /// Whether a thread's earlier requests or replies can affect its next call.
  private var hasOwnConnections: Bool = false
  /// The actions that serve the requests which a thread leaves in flight after its call has ended.
  private var serversOfLateRequests: [Int] = []

  static func all(in programs: ProgramLowering) -> [ThreadPool] {
    programs.roles.flatMap { role in
      role.threads.indices.filter { role.threads[$0].number == 1 }.map { ThreadPool(first: $0 - 1, of: role, programs) }
    }
  }

  private init(first: Int, of role: LoweredRole, _ programs: ProgramLowering) {
    for thread in role.threads.indices where thread - role.threads[thread].number == first {
      firstSteps.append(role.threads[thread].graph.steps[0].step.table)
      actions.append(
        programs.actions.indices.filter {
          programs.flows[$0]?.role == role.table.pointee.number && programs.threads[$0] == thread
        })
    }

    for call in role.threads[first].graph.steps.compactMap(\.step.call) {
      let transports = programs.services.first { $0.site.offset == call.service }?.transports ?? []
      let leavesRequests = call.isToAll || call.policy.timesOut || transports.contains(where: \.duplicates)
      let keepsOrder = transports.contains(where: \.isFIFO)
      if call.policy.replies == .toAnyCall || leavesRequests && keepsOrder { hasOwnConnections = true }
      if leavesRequests { serversOfLateRequests += programs.servers[call.service, default: []] }
    }
  }

  /// Returns whether any idle thread can take a request.
  func chooseIdleThreads(given all: [ActionTable]) -> Bool {
    let isAnyThread = hasOwnConnections || fairnessTellsThreadsApart(all)
    for (number, step) in firstSteps.enumerated() { step.pointee.preferredThreads = isAnyThread ? 0 : number }
    return isAnyThread
  }

  private func fairnessTellsThreadsApart(_ all: [ActionTable]) -> Bool {
    if serversOfLateRequests.contains(where: { all[$0].fairness.scope == Fairness.weak.eachCaller.scope }) {
      return true
    }

    // Strong fairness also needs a free choice of thread. If the second thread could start only while the first is
    // busy, fairness would force requests to overlap.
    return actions.contains { own in
      zip(own, actions[0]).contains { action, ofFirstThread in
        let fairness = all[action].fairness
        let other = all[ofFirstThread].fairness
        return fairness.strength == .strong || fairness.strength != other.strength || fairness.scope != other.scope
      }
    }
  }
}
