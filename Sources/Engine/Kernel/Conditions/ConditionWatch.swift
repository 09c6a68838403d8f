import DistCheckSystem

/// Collects the conditions that a guard or an invariant evaluates. Only a build with marked conditions reports them.
package final class ConditionWatch {
  private static let key: pthread_key_t = {
    var key = pthread_key_t()
    pthread_key_create(&key, nil)
    return key
  }()

  private var conditions: [WatchedCondition] = []
  /// The condition whose keys are wanted.
  private var wanted: WatchedCondition?

  /// Runs code of the specification on this thread. An evaluation error ends it.
  ///
  /// - Returns: The conditions, in the order of their last evaluation.
  package static func conditions(in body: @escaping () -> Void) -> [WatchedCondition] {
    let watch = ConditionWatch()
    watch.run(body)
    return watch.conditions
  }

  /// The condition that has made some code refuse a step, with its keys. That is the last one, if it is false.
  package static func falseCondition(in body: @escaping () -> Void) -> WatchedCondition? {
    guard let last = conditions(in: body).last, !last.holds else { return nil }
    // A key can fail where the condition has not needed it, so the keys get a run of their own.
    let watch = ConditionWatch()
    watch.wanted = last
    watch.run(body)
    return watch.wanted
  }

  private func run(_ body: @escaping () -> Void) {
    pthread_setspecific(Self.key, Unmanaged.passUnretained(self).toOpaque())
    ignoringTraps(body)
    pthread_setspecific(Self.key, nil)
  }

  package static func note(_ description: StaticString, holds: Bool, keys: () -> [Any?]) {
    guard let pointer = pthread_getspecific(key) else { return }
    let watch = Unmanaged<ConditionWatch>.fromOpaque(pointer).takeUnretainedValue()
    let condition = WatchedCondition(description.description, holds: holds)
    watch.conditions.removeAll(where: condition.isAtSamePlace)
    watch.conditions.append(condition)
    guard !holds, watch.wanted?.isAtSamePlace(as: condition) == true else { return }
    watch.wanted?.keys = []
    let values = keys()
    watch.wanted?.keys = values.map { $0.map { "\($0)" } ?? "nil" }
  }
}
