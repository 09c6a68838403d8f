import DistCheckRuntime

/// The different steps that each process has logged, as long as there are few of them.
struct Repertoire {
  struct Entry {
    let process: Int
    /// Only the actions and their arguments, so it matches all that any such line matches.
    let observation: Observation
  }

  private static var maxEntries: Int { 256 }

  /// Nil once there are too many.
  private(set) var entries: [Entry]? = []
  private var indices: [UInt64: Int] = [:]

  mutating func note(_ event: LoggedEvent) {
    guard entries != nil, !event.isSkipped else { return }
    let alternatives = event.observation.alternatives
    let key = Self.hash(alternatives, event.process)
    if let index = indices[key] {
      if entries?[index].matches(event) != true { entries = nil }
      return
    }

    var observation = Observation()
    observation.alternatives = alternatives.map { $0.map { StepPattern(action: $0.action, arguments: $0.arguments) } }
    indices[key] = indices.count
    entries?.append(Entry(process: event.process, observation: observation))
    if indices.count > Self.maxEntries { entries = nil }
  }

  private static func hash(_ alternatives: [[StepPattern]], _ process: Int) -> UInt64 {
    var hash = mix(UInt64(process), UInt64(alternatives.count))
    for steps in alternatives {
      hash = mix(hash, UInt64(steps.count))
      for step in steps {
        hash = mix(hash, UInt64(truncatingIfNeeded: step.action ?? -1))
        for argument in step.arguments {
          switch argument {
          case .unknown: hash = mix(hash, .max)
          case .ordinal(let ordinal): hash = mix(hash, UInt64(truncatingIfNeeded: ordinal))
          case .bytes(let bytes): hash = bytes.reduce(hash) { mix($0, UInt64($1)) }
          }
        }
      }
    }
    return hash
  }
}

extension Repertoire.Entry {
  fileprivate func matches(_ event: LoggedEvent) -> Bool {
    process == event.process
      && observation.alternatives.elementsEqual(event.observation.alternatives) { own, other in
        own.elementsEqual(other) { $0.action == $1.action && $0.arguments == $1.arguments }
      }
  }
}
