import DistCheckSystem

/// Collects the conditions that a guard or an invariant evaluates. Only a build with marked conditions reports them.
package final class ConditionWatch {
  private static let key: pthread_key_t = {
    var key = pthread_key_t()
    pthread_key_create(&key, nil)
    return key
  }()

  private var conditions: [WatchedCondition] = []

  /// Runs code of the specification on this thread. An evaluation error ends it.
  ///
  /// - Returns: The conditions, in the order of their last evaluation. So if the code has refused a step, and the last
  ///   one is false, that is the reason.
  package static func conditions(in body: @escaping () -> Void) -> [WatchedCondition] {
    let watch = ConditionWatch()
    pthread_setspecific(key, Unmanaged.passUnretained(watch).toOpaque())
    ignoringTraps(body)
    pthread_setspecific(key, nil)
    return watch.conditions
  }

  package static func note(_ description: StaticString, holds: Bool, keys: () -> [Any?]) {
    guard let pointer = pthread_getspecific(key) else { return }
    let watch = Unmanaged<ConditionWatch>.fromOpaque(pointer).takeUnretainedValue()
    let condition = WatchedCondition(description.description, holds: holds)
    watch.conditions.removeAll { $0.line == condition.line && $0.column == condition.column }
    watch.conditions.append(condition)
    // A key can fail where the condition has not needed it. The condition is then explained without its keys.
    guard !holds, case let values = keys() else { return }
    watch.conditions[watch.conditions.count - 1].keys = values.map { $0.map { "\($0)" } ?? "nil" }
  }
}
