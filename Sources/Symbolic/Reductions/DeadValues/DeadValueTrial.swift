import DistCheckFormulas
import DistCheckKernel

/// Tests dead values on reachable states: whether they occur, and whether the compiled code agrees that they are dead.
struct DeadValueTrial {
  private let system: TransitionSystem
  private let code: NativeCode
  private var sample: [[UInt64]] = []

  /// Samples the reachable states. Values tend to become dead late in a run, so the sample goes deep, with a few evenly
  /// spaced states from each level.
  init(_ system: TransitionSystem, isStopped: () -> Bool) {
    self.system = system
    code = NativeCode(system)
    var level = system.initialStates
    var seen = Set(system.initialStates)
    while !level.isEmpty && sample.count < Self.maxStates && !isStopped() {
      let chosen = stride(from: 0, to: level.count, by: 1 + level.count / Self.statesPerLevel).map { level[$0] }
      sample += chosen
      level = chosen.flatMap(code.successors).map(\.state).filter {
        seen.insert($0).inserted && (try? code.holds(system.isWithinConstraint, in: $0)) == true
      }
    }
  }

  private static let statesPerLevel = 300
  private static let maxStates = 20_000

  /// Keeps only the dead values that occur in the sampled states. Checking for the others would slow the search without
  /// reducing it.
  func occurring(_ values: DeadValues) -> DeadValues {
    func changes(_ values: DeadValues) -> Bool { values.images(of: sample, in: system) != sample }
    return DeadValues(
      fields: values.fields.filter { changes(DeadValues(fields: [$0])) },
      messages: values.messages.filter { changes(DeadValues(messages: [$0])) })
  }

  /// Checks that resetting dead values does not change how any sampled state behaves. Returns a description of the
  /// first difference, or nil.
  func flaw(of values: DeadValues) -> String? {
    let check = DeadValueCheck(values, in: system)
    let changed = zip(sample, values.images(of: sample, in: system)).filter { $0 != $1 }.map(\.0)
    return stride(from: 0, to: changed.count, by: 1 + changed.count / 200).lazy.compactMap {
      check.flaw(in: changed[$0])
    }.first
  }
}
