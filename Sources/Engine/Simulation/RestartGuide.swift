import DistCheckKernel
import DistCheckRuntime

/// Connects one thread's walks with `RareStates`: it chooses where they restart, and collects what they see.
final class RestartGuide {
  /// Every n-th walk starts from an initial state instead of a rare one, so that every execution remains possible.
  private static let freshInterval: Int = 8
  /// The maximum number of random steps after a restart. Longer walks mostly drift back to common values.
  static let maxSteps: Int = 30

  private let rare: RareStates
  private let packing: Packing
  private let memory: ScratchMemory = ScratchMemory()
  private let fields: FieldPairs
  @exclusivity(unchecked) private var sightings: RareStates.Sightings = RareStates.Sightings()

  init(_ system: TransitionSystem, _ rare: RareStates) {
    self.rare = rare
    packing = system.packing
    fields = FieldPairs(system.layout, in: memory)
  }

  deinit { memory.deallocate() }

  /// The path that a walk has to follow before its first random step, or nil if the walk does not restart.
  func prefix(ofWalk number: Int, _ random: inout RandomSource) -> Path? {
    number % Self.freshInterval == 0 ? nil : rare.choose(&random, &sightings)
  }

  /// Notes that the walk continues from a state whose values were counted before. Clears the state's padding.
  func jump(to state: UnsafeMutablePointer<UInt64>) {
    packing.clearPadding(state)
    fields.move(to: state)
  }

  /// Clears the state's padding.
  func step(to state: UnsafeMutablePointer<UInt64>, initial: Int, choices: UnsafeBufferPointer<Path.Choice>) {
    packing.clearPadding(state)
    rare.observe(fields, changes: fields.move(to: state), initial: initial, choices: choices, in: &sightings)
  }

  func takeSightings() -> RareStates.Sightings {
    defer { sightings = RareStates.Sightings() }
    return sightings
  }
}
