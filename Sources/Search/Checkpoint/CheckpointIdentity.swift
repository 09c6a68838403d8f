import DistCheckCore
import DistCheckRuntime

/// What a checkpoint has to fit: constants, actions, layout and initial states, representatives of orbits, properties.
struct CheckpointIdentity {
  let words: [UInt64]

  init(_ system: TransitionSystem, _ packing: Packing) {
    var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
    let names = system.properties.map(\.name) + [system.faultLimits?.budget.description ?? ""]
    for name in names { for byte in name.utf8 { hash = mix(hash, UInt64(byte)) } }
    words = [
      UInt64(system.fingerprint), UInt64(packing.bits), UInt64(system.actions.count), UInt64(system.properties.count),
      !system.isSymmetric ? 0 : system.isRefinedOnly ? 1 : 2, hash,
    ]
  }
}
