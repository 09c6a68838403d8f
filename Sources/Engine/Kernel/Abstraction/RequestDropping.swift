/// Leaves out of a search's states the late requests that are *inert*: no server changes anything by taking one.
///
/// It learns as an ``Erasure`` does. The search tests in every state that the chosen requests are inert, and fails if one is not.
/// It also fails if that test takes too long; see ``RequestProbeLimit``.
package protocol RequestDropping: AnyObject {
  /// The services and methods of which requests are dropped.
  var fields: [String] { get }

  /// The actions that could have taken a dropped request, although the search has not seen them enabled.
  var takers: [String] { get }

  /// The chosen requests, for a checkpoint.
  var knowledge: [UInt64] { get set }

  /// Chooses the requests that are inert on some random walks.
  func choose(in system: TransitionSystem)

  /// The system that drops them. It has that test as one more invariant.
  func applied(to system: TransitionSystem) -> TransitionSystem

  /// The state of that system which stands for a state.
  func image(of state: [UInt64]) -> [UInt64]

  /// - Returns: Whether the failure is about dropped requests, which are then kept.
  func learn(from fault: EvaluationError) -> Bool
}

extension RequestDropping {
  /// The same steps in the system that keeps all requests; nil if that needs further steps.
  package func execution(of path: Path, _ searched: TransitionSystem, in whole: TransitionSystem, isDeadlock: Bool)
    -> Path?
  {
    guard let states = try? path.states(in: searched) else { return nil }
    let scan = SuccessorScan(whole)
    defer { scan.deallocate() }
    var found = Path(initial: path.initial, choices: [])
    var state = whole.initialStates[path.initial]
    for (choice, next) in zip(path.choices, states.dropFirst()) {
      let wanted = searched.canonical(image(of: next))
      let steps = scan.steps(from: state, action: choice.action)
      guard let step = steps.first(where: { searched.canonical(image(of: $0.target)) == wanted }) else { return nil }
      found.choices.append(step.choice)
      state = step.target
    }
    return !isDeadlock || scan.isDeadlock(state) ? found : nil
  }
}

extension TransitionSystem {
  /// All that a search has learned about the values that it leaves out.
  package var knowledge: [UInt64] {
    get { (erasure?.knowledge ?? []) + (lateRequests?.knowledge ?? []) }
    nonmutating set {
      let count = erasure?.knowledge.count ?? 0
      erasure?.knowledge = Array(newValue.prefix(count))
      lateRequests?.knowledge = Array(newValue.dropFirst(count))
    }
  }
}
