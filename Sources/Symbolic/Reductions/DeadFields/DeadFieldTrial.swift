import DistCheckFormulas
import DistCheckKernel

/// Tests dead fields on reachable states: whether they occur, and whether the compiled code agrees that they are dead.
struct DeadFieldTrial {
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

  /// Keeps only the fields that are reset in some sampled state. Checking the others would slow the search without
  /// reducing it.
  func occurring(_ fields: [DeadField]) -> DeadFields {
    DeadFields(fields.filter { DeadFields([$0]).images(of: sample) != sample })
  }

  /// Checks that resetting the fields does not change how any sampled state behaves. Returns a description of the first
  /// difference, or nil.
  func flaw(of fields: DeadFields) -> String? {
    let check = DeadFieldCheck(fields, in: system)
    let changed = zip(sample, fields.images(of: sample)).filter { $0 != $1 }.map(\.0)
    return stride(from: 0, to: changed.count, by: 1 + changed.count / 200).lazy.compactMap {
      check.flaw(in: changed[$0])
    }.first
  }
}
