import DistCheckFormulas
import DistCheckRuntime
import DistCheckSystem
import Synchronization

/// A pool of Z3 instances.
///
/// An instance's earlier queries influence its search, even after `(reset)`. So the instance that gets a query depends
/// only on the query's position in its batch, and never on timing or on the number of cores.
final class Solvers {
  enum Answer: Equatable {
    /// The query is unsatisfiable. `core` names the assertions that contradict each other.
    case impossible(core: [Substring])
    case possible, unknown

    var core: [Substring]? { if case .impossible(let core) = self { core } else { nil } }
  }

  /// The options and limits that the queries of a batch share.
  private struct Settings {
    /// The budget of each query, roughly in milliseconds.
    var effort: Int
    var options: String
    var isBounded: Bool = false

    /// The limit on processor time, which stops work that Z3's resource count does not measure. Bounded attempts do
    /// little such work, so their limit is far beyond anything that a slow or busy machine needs.
    var processorTime: Duration { isBounded ? .milliseconds(20 * effort) + .seconds(20) : .milliseconds(4 * effort) }
  }

  private static let instancesPerBatch: Int = 4
  private static let resourcesPerEffort: Int = 1500

  private var solvers: [Z3]
  /// Bounded attempts have their own instances, because a timeout leaves an instance in an unpredictable state.
  private var boundedSolvers: [Z3] = []
  private let pool: WorkerPool
  private let resources: Atomic<Int> = Atomic(0)
  private let isStopped: () -> Bool
  private(set) var queryCount: Int = 0
  private let slowdown: Mutex<Double> = Mutex(1)
  /// Serialises the setting of options. Z3 sets an option for the whole process, and then copies the limits to the
  /// context that set it.
  private static let lock: Mutex<Void> = Mutex(())
  private static let unlimited: String = "(set-option :timeout 4294967295)(set-option :rlimit 0)"
  static let defaults: String = Attempt(effort: 0).options(seed: 0)

  /// Fails if Z3 is not available.
  init?(threads: Int = DistCheckSystem.Machine.processors, isStopped: @escaping () -> Bool) {
    guard let first = Z3(isStopped: isStopped) else { return nil }
    solvers = [first]
    pool = WorkerPool(count: min(Self.instancesPerBatch, threads))
    self.isStopped = isStopped
  }

  /// The effort that all queries have used, by Z3's resource count.
  var work: Int { resources.load(ordering: .relaxed) / Self.resourcesPerEffort }

  func ask(_ scripts: [String], _ attempt: Attempt, seed: Int) throws -> [Answer] {
    let settings = Settings(effort: attempt.effort, options: attempt.options(seed: seed), isBounded: attempt.isBounded)
    let count = min(Self.instancesPerBatch, scripts.count)
    let instances = attempt.isBounded ? grow(&boundedSolvers, to: count) : grow(&solvers, to: count)
    queryCount += scripts.count

    let next = Atomic(0)
    let shares = pool.map { _ in
      var share: [(index: Int, answer: Result<Answer, any Error>)] = []
      while case let instance = next.add(1, ordering: .relaxed).oldValue, instance < count {
        for index in stride(from: instance, to: scripts.count, by: count) {
          share.append((index, Result { try answer(scripts[index], by: instances[instance], settings) }))
        }
      }
      return share
    }
    return try shares.joined().sorted { $0.index < $1.index }.map { try $0.answer.get() }
  }

  func ask(_ script: String, effort: Int, options: String = defaults) throws -> Answer {
    queryCount += 1
    return try answer(script, by: solvers[0], Settings(effort: effort, options: options))
  }

  private func grow(_ instances: inout [Z3], to count: Int) -> [Z3] {
    // The initialiser has shown that Z3 is available.
    while instances.count < count { instances.append(Z3(isStopped: isStopped)!) }
    return instances
  }

  /// The value of an expression in the solver's model. Call this only after a batch of one script, from an unbounded
  /// attempt, was found to be satisfiable.
  func value(of expression: String, completing: Bool = false) throws -> Int? {
    let text = try words("(eval \(expression) :completion \(completing))", of: solvers[0]).joined()
    return Bool(text).map { $0 ? 1 : 0 } ?? Int(text)
  }

  /// - Returns: False if the solver was interrupted.
  private func set(_ options: String, of solver: Z3) throws -> Bool {
    try Self.lock.withLock { _ in try solver.setOptions(options) }
  }

  private func resourceCount(of solver: Z3) -> Int {
    Int(solver.evaluate("(get-info :rlimit)").filter(\.isNumber)) ?? 0
  }

  private func words(_ command: String, of solver: Z3) throws -> [Substring] {
    guard try set(Self.unlimited, of: solver) else { return [] }
    return solver.evaluate(command).split { "() \n".contains($0) }
  }

  private func answer(_ script: String, by solver: Z3, _ settings: Settings) throws -> Answer {
    var limit = TimeLimit(processorTime: settings.processorTime, slowdown: slowdown.withLock { $0 })
    while true {
      let start = ContinuousClock.now
      let before = solver.processorTime
      let answer = try answer(script, by: solver, settings, timeout: limit.timeout)

      let wasCutShort = limit.adjust(elapsed: .now - start, used: solver.processorTime - before)
      slowdown.withLock { [limit] in $0 = limit.slowdown }
      if answer != .unknown || !wasCutShort { return answer }
    }
  }

  private func answer(_ script: String, by solver: Z3, _ settings: Settings, timeout: Duration) throws -> Answer {
    guard !isStopped() else { return .unknown }

    // Set the options first, because `(reset)` creates a new solver engine inside Z3, which reads some options only
    // when it is created.
    guard try set(Self.unlimited + settings.options, of: solver) else { return .unknown }
    var errors = solver.evaluate("(reset)")
    guard try set("\(Self.unlimited)(set-option :unsat_core true)", of: solver) else { return .unknown }
    errors += solver.evaluate(script)
    guard errors.isEmpty else {
      if isStopped() { return .unknown }
      throw Disagreement(subject: "Z3 rejected a query: \(errors[...].before("\n"))")
    }

    let budget = Self.resourcesPerEffort * settings.effort
    let limits = "(set-option :timeout \(Int(timeout / .milliseconds(1))))(set-option :rlimit \(budget))"
    guard try set(limits, of: solver) else { return .unknown }

    let before = resourceCount(of: solver)
    let answer = solver.evaluate("(check-sat)")
    resources.add(max(0, resourceCount(of: solver) - before), ordering: .relaxed)
    guard answer == "unsat\n" else { return answer == "sat\n" ? .possible : .unknown }

    // A stopped solver gives no core. A missing core must not count as an empty core.
    let core = try words("(get-unsat-core)", of: solver)
    return core.isEmpty || core.contains("error") ? .unknown : .impossible(core: core)
  }
}
