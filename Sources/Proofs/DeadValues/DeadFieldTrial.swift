import DistCheckCore

/// Tries dead fields on states that a search comes to: whether they merge any, and whether the compiled code agrees.
struct DeadFieldTrial {
  private let system: TransitionSystem
  private let code: NativeCode
  private var sample: [[UInt64]] = []

  /// Fields die late, so the sample reaches deep: it has the first states of each level. Those are closely related, as
  /// states that merge are.
  init(_ system: TransitionSystem, isStopped: () -> Bool) {
    (self.system, code) = (system, NativeCode(system))
    var (level, seen) = (system.initialStates.prefix(Self.statesOfLevel), Set(system.initialStates))
    while !level.isEmpty && sample.count < Self.mostStates {
      sample += level
      var next: [[UInt64]] = []
      for state in level where next.count < Self.statesOfLevel && !isStopped() {
        next += code.successors(of: state).map(\.state).filter {
          seen.insert($0).inserted && (try? code.holds(system.isWithinConstraint, in: $0)) == true
        }
      }
      level = next[...]
    }
  }

  private static let statesOfLevel = 1_000
  private static let mostStates = 40_000
  private static let comparedStates = 100

  /// The fields that change some state of the sample; none if together they merge less than one state in twenty.
  func worthwhile(_ fields: [DeadField]) -> [DeadField] {
    let changing = fields.filter { field in
      let resetter = FieldResetter([field])
      return sample.contains { resetter.resetting($0) != $0 }
    }
    let resetter = FieldResetter(changing)
    return Set(sample.map(resetter.resetting)).count * 20 <= Set(sample).count * 19 ? changing : []
  }

  /// What tells a state from the one in which a field is reset; nil if nothing does.
  func flaw(of field: DeadField) -> String? {
    let resetter = FieldResetter([field])
    let changed = sample.filter { resetter.resetting($0) != $0 }
    for index in stride(from: 0, to: changed.count, by: 1 + changed.count / Self.comparedStates) {
      let (state, image) = (changed[index], resetter.resetting(changed[index]))
      let (steps, others) = (code.successors(of: state), code.successors(of: image))
      guard observations(of: state) == observations(of: image), steps.map(\.choice) == others.map(\.choice),
        steps.map({ resetter.resetting($0.state) }) == others.map({ resetter.resetting($0.state) })
      else { return "the field \(field.name) is not dead" }
    }
    return nil
  }

  private func observations(of state: [UInt64]) -> [Bool?] {
    var predicates = [system.isWithinConstraint, system.mayStop]
    for property in system.properties {
      switch property.predicate {
      case .always(let holds), .sometimes(let holds), .possible(let holds): predicates.append(holds)
      case .step, .temporal: break
      }
    }
    return predicates.map { try? code.holds($0, in: state) }
  }
}
