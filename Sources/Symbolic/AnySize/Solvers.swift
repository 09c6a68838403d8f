import DistCheckFormulas
import DistCheckRuntime
import DistCheckSystem
import Synchronization

/// A pool of Z3 instances, one for each core.
final class Solvers {
  enum Answer: Equatable {
    /// The query is unsatisfiable. `core` names the assertions that contradict each other.
    case impossible(core: [Substring])
    case possible, unknown

    var core: [Substring]? { if case .impossible(let core) = self { core } else { nil } }
  }

  private var solvers: [Z3]
  private let pool: WorkerPool = WorkerPool(count: min(16, DistCheckSystem.Machine.processors))
  private let isStopped: () -> Bool
  private(set) var questions: Int = 0
  /// The latest estimate of ``TimeLimit/slowdown``.
  private let slowdown: Mutex<Double> = Mutex(1)
  /// Serialises the setting of options. Z3 sets an option for the whole process, and then copies the limits to the
  /// context that set it.
  private static let lock: Mutex<Void> = Mutex(())
  private static let unlimited: String = "(set-option :timeout 4294967295)(set-option :rlimit 0)"
  static let defaults: String = Attempt(effort: 0).options(seed: 0)

  /// Fails if Z3 is not available.
  init?(isStopped: @escaping () -> Bool) {
    guard let first = Z3(isStopped: isStopped) else { return nil }
    solvers = [first]
    self.isStopped = isStopped
  }

  /// - Parameter effort: The budget of each script, roughly in milliseconds. Z3 counts its own steps, so that a busy
  ///   machine finds the same proof as an idle one. A limit on processor time stops work that Z3 does not count.
  func ask(_ scripts: [String], effort: Int, options: String = defaults) throws -> [Answer] {
    guard scripts.count > 1 else { return try scripts.map { try ask($0, effort: effort, options: options) } }
    while solvers.count < min(pool.count, scripts.count), let more = Z3(isStopped: isStopped) { solvers.append(more) }
    questions += scripts.count
    // Each solver gets a fixed share of the scripts, since its earlier queries influence its search.
    let shares = pool.map { worker in
      scripts.indices.filter { $0 % solvers.count == worker }.map { index in
        Result { try answer(scripts[index], by: solvers[worker], effort: effort, options: options) }
      }
    }
    return try scripts.indices.map { try shares[$0 % solvers.count][$0 / solvers.count].get() }
  }

  func ask(_ script: String, effort: Int, options: String = defaults) throws -> Answer {
    questions += 1
    return try answer(script, by: solvers[0], effort: effort, options: options)
  }

  /// The value of an expression in the solver's model, after a single script was found to be satisfiable.
  func value(of expression: String, completing: Bool = false) throws -> Int? {
    let text = try words("(eval \(expression) :completion \(completing))", of: solvers[0]).joined()
    return Bool(text).map { $0 ? 1 : 0 } ?? Int(text)
  }

  /// - Returns: False if the solver was interrupted.
  private func set(_ options: String, of solver: Z3) throws -> Bool {
    try Self.lock.withLock { _ in try solver.setOptions(options) }
  }

  private func words(_ command: String, of solver: Z3) throws -> [Substring] {
    guard try set(Self.unlimited, of: solver) else { return [] }
    return solver.evaluate(command).split { "() \n".contains($0) }
  }

  private func answer(_ script: String, by solver: Z3, effort: Int, options: String) throws -> Answer {
    var limit = TimeLimit(processorTime: .milliseconds(4 * effort), slowdown: slowdown.withLock { $0 })
    while true {
      let start = ContinuousClock.now
      let before = solver.processorTime
      let answer = try answer(script, by: solver, effort: effort, timeout: limit.timeout, options: options)

      let wasCutShort = limit.adjust(elapsed: .now - start, used: solver.processorTime - before)
      slowdown.withLock { [limit] in $0 = limit.slowdown }
      if answer != .unknown || !wasCutShort { return answer }
    }
  }

  private func answer(_ script: String, by solver: Z3, effort: Int, timeout: Duration, options: String) throws -> Answer
  {
    guard !isStopped() else { return .unknown }
    var errors = solver.evaluate("(reset)")
    guard try set("\(Self.unlimited)(set-option :unsat_core true)\(options)", of: solver) else { return .unknown }
    errors += solver.evaluate(script)
    guard errors.isEmpty else {
      if isStopped() { return .unknown }
      throw Disagreement(subject: "Z3 rejected a query: \(errors[...].before("\n"))")
    }

    let limits = "(set-option :timeout \(Int(timeout / .milliseconds(1))))(set-option :rlimit \(1500 * effort))"
    guard try set(limits, of: solver) else { return .unknown }
    let answer = solver.evaluate("(check-sat)")
    guard answer == "unsat\n" else { return answer == "sat\n" ? .possible : .unknown }

    // A stopped solver gives no core. A missing core must not count as an empty core.
    let core = try words("(get-unsat-core)", of: solver)
    return core.isEmpty || core.contains("error") ? .unknown : .impossible(core: core)
  }
}
