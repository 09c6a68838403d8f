import DistCheckCore

/// Tries dead values on states that a search comes to: whether they occur, and whether the compiled code agrees.
struct DeadValueTrial {
  private let system: TransitionSystem
  private let code: NativeCode
  private var sample: [[UInt64]] = []

  /// Values die late, so the sample reaches deep: it has some states of each level, evenly spread.
  init(_ system: TransitionSystem, isStopped: () -> Bool) {
    (self.system, code) = (system, NativeCode(system))
    var (level, seen) = (system.initialStates, Set(system.initialStates))
    while !level.isEmpty && sample.count < Self.mostStates && !isStopped() {
      let chosen = stride(from: 0, to: level.count, by: 1 + level.count / Self.statesOfLevel).map { level[$0] }
      sample += chosen
      level = chosen.flatMap(code.successors).map(\.state).filter {
        seen.insert($0).inserted && (try? code.holds(system.isWithinConstraint, in: $0)) == true
      }
    }
  }

  private static let statesOfLevel = 300
  private static let mostStates = 20_000
  private static let comparedStates = 100

  /// Those that change some state of the sample. The others would only cost time.
  func occurring(_ values: DeadValues) -> DeadValues {
    func changes(_ values: DeadValues) -> Bool { values.images(of: sample, in: system) != sample }
    return DeadValues(
      fields: values.fields.filter { changes(DeadValues(fields: [$0])) },
      messages: values.messages.filter { changes(DeadValues(messages: [$0])) })
  }

  /// What tells a state from the one that is stored for it; nil if nothing does.
  func flaw(of values: DeadValues) -> String? {
    for field in values.fields
    where !behaveAlike(DeadValues(fields: [field]), { _, _, steps, others in steps == others }) {
      return "the field \(field.name) is not dead"
    }
    for messages in values.messages {
      let dropper = MessageDropper(messages, system)
      let isDead = behaveAlike(DeadValues(messages: [messages])) { state, image, steps, others in
        let receipts = try? resultCatchingFaults { [system] () throws(Never) in dropper.receipts(in: state, of: system)
        }
        // A step that fails for lack of room says nothing of the message.
        return receipts.map { $0.get()?.state == image } ?? true
          && Set(steps.map(\.state)).isSubset(of: others.map(\.state) + [image])
      }
      if !isDead { return "a message of \(messages.name) is not dead" }
    }
    return nil
  }

  private struct Step: Equatable {
    var choice: NativeCode.Choice
    var state: [UInt64]
  }

  /// - Parameter compare: Gets a state, its image, and the steps of both, with the images of their successors.
  private func behaveAlike(_ values: DeadValues, _ compare: ([UInt64], [UInt64], [Step], [Step]) -> Bool) -> Bool {
    func steps(of state: [UInt64]) -> [Step] {
      let found = code.successors(of: state)
      return zip(found, values.images(of: found.map(\.state), in: system)).map { Step(choice: $0.choice, state: $1) }
    }
    let changed = zip(sample, values.images(of: sample, in: system)).filter { $0 != $1 }
    return stride(from: 0, to: changed.count, by: 1 + changed.count / Self.comparedStates).allSatisfy { index in
      let (state, image) = changed[index]
      return observations(of: state, withMayStop: values.messages.isEmpty)
        == observations(of: image, withMayStop: values.messages.isEmpty)
        && compare(state, image, steps(of: state), steps(of: image))
    }
  }

  private func observations(of state: [UInt64], withMayStop: Bool) -> [Bool?] {
    var predicates = [system.isWithinConstraint] + (withMayStop ? [system.mayStop] : [])
    for property in system.properties {
      switch property.predicate {
      case .always(let holds), .sometimes(let holds), .possible(let holds): predicates.append(holds)
      case .step, .temporal: break
      }
    }
    return predicates.map { try? code.holds($0, in: state) }
  }
}
