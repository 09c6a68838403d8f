import DistCheckKernel
import DistCheckRuntime

/// Evaluates a whole specification in one state, and produces a hash for each *part* of the specification. The parts
/// are numbered in this order: actions, properties, the state constraint and `mayStop`.
///
/// Two evaluations of the same state give the same hashes, at any time and in any build, unless the specification
/// depends on something other than the state, or a compiler has a bug. The sample checks of every search, the
/// self-check and the comparison of two builds all use these hashes.
///
/// An evaluation error jumps out of these functions, so mutable state is stored behind a pointer. All failed
/// evaluations have the same hash, because error messages differ between builds.
final class StateEvaluation {
  private let system: TransitionSystem
  private let packing: Packing
  private let scan: SuccessorScan
  private let packed: UnsafeMutablePointer<UInt64>
  private let workerState: UnsafeMutablePointer<WorkerState>
  private let memory: ScratchMemory = ScratchMemory()
  let count: Int
  let hashes: UnsafeMutablePointer<UInt64>

  private struct WorkerState {
    var part = 0
    var hash: UInt64 = 0
    var repeats = false
  }

  /// Whether the last evaluation was abandoned because it did not finish. Its hashes are then meaningless.
  private(set) var isUnfinished = false

  static let failed: UInt64 = 0xFA17_ED00_0000_0001

  init(_ system: TransitionSystem) {
    self.system = system
    packing = system.packing
    scan = SuccessorScan(system)
    packed = memory.allocate(packing.width)
    workerState = memory.allocate(1)
    workerState.initialize(to: WorkerState())
    count = system.actions.count + system.properties.count + 2
    hashes = memory.zeros(count)
  }

  deinit {
    scan.deallocate()
    memory.deallocate()
  }

  // MARK: Parts

  var constraint: Int { count - 2 }
  var mayStop: Int { count - 1 }

  /// The part that is being evaluated, or whose evaluation was interrupted.
  var part: Int { workerState.pointee.part }

  /// The part that has a number.
  static func part(_ number: Int, in system: TransitionSystem) -> SpecificationPart {
    let actions = system.actions.count
    let properties = system.properties.count
    return switch number {
    case ..<actions: .action(number)
    case ..<(actions + properties): .property(number - actions)
    case actions + properties: .constraint
    default: .mayStop
    }
  }

  /// The name of a part for reports, such as `action Up` or `property "calm"`.
  static func name(of number: Int, in system: TransitionSystem) -> String { part(number, in: system).name(in: system) }

  // MARK: Evaluation

  /// Evaluates every part in an unpacked state, and stores the results in `hashes`.
  ///
  /// - Parameters:
  ///   - repeats: Whether to evaluate each part twice in a row. If the results differ, the hash combines both.
  ///   - found: Called with the packed form of each successor of a state within the constraint.
  func evaluate(_ state: [UInt64], repeats: Bool = false, found: ((UnsafePointer<UInt64>) -> Void)? = nil) {
    workerState.pointee.repeats = repeats
    isUnfinished = false
    // Evaluate the constraint first, because actions are not tried in a state outside it.
    evaluate(constraint..<count, of: state, found: nil)
    if Stopwatch.hasExpired || isUnfinished { return }
    let isWithin = hashes[constraint] == 1
    if !isWithin { for part in 0..<system.actions.count { hashes[part] = 0 } }
    evaluate((isWithin ? 0 : system.actions.count)..<constraint, of: state, found: found)
  }

  /// The hash of one action in a state within the constraint, or nil if its evaluation was abandoned.
  func result(ofAction action: Int, in state: [UInt64], repeats: Bool) -> UInt64? {
    workerState.pointee.repeats = repeats
    isUnfinished = false
    evaluate(action..<action + 1, of: state, found: nil)
    return Stopwatch.hasExpired || isUnfinished ? nil : hashes[action]
  }

  private func evaluate(_ parts: Range<Int>, of state: [UInt64], found: ((UnsafePointer<UInt64>) -> Void)?) {
    assert(parts.lowerBound >= 0 && parts.upperBound <= count)
    workerState.pointee.part = parts.lowerBound
    while workerState.pointee.part < parts.upperBound {
      do {
        try catchingEvaluationErrors { [self] in
          while workerState.pointee.part < parts.upperBound {
            workerState.pointee.hash = 0
            evaluatePart(state, found)
            hashes[workerState.pointee.part] = workerState.pointee.hash
            if workerState.pointee.repeats { repeatPart(state) }
            workerState.pointee.part += 1
          }
        }
      } catch {
        isUnfinished = error.isEndless
        if Stopwatch.hasExpired || isUnfinished { return }
        hashes[workerState.pointee.part] = Self.failed
        workerState.pointee.part += 1
      }
    }
  }

  private func repeatPart(_ state: [UInt64]) {
    workerState.pointee.hash = 0
    evaluatePart(state, nil)
    let once = hashes[workerState.pointee.part]
    if workerState.pointee.hash != once { hashes[workerState.pointee.part] = mix(once, workerState.pointee.hash) }
  }

  private func evaluatePart(_ state: [UInt64], _ found: ((UnsafePointer<UInt64>) -> Void)?) {
    let workerState = workerState
    let part = workerState.pointee.part
    let actions = system.actions.count
    func forEachStep(_ value: (UnsafePointer<UInt64>) -> UInt64) {
      scan.forEachSuccessor(of: state) { _, successor in
        workerState.pointee.hash = mix(workerState.pointee.hash &+ 1, value(successor))
        return true
      }
    }

    if part < actions {
      let packed = packed
      let packing = packing
      scan.forEachSuccessor(of: state, action: part) { choice, successor in
        packing.pack(successor, into: packed)
        let step = mix(hash(packed, width: packing.width), UInt64(choice.ordinal))
        workerState.pointee.hash = mix(workerState.pointee.hash &+ 1, step)
        found?(packed)
        return true
      }
    } else if part == constraint {
      workerState.pointee.hash = evaluating { system.isWithinConstraint(state) } ? 1 : 0
    } else if part == mayStop {
      workerState.pointee.hash = evaluating { system.mayStop(state) } ? 1 : 0
    } else {
      switch system.properties[part - actions].predicate {
      case .always(let holds), .sometimes(let holds), .possible(let holds):
        workerState.pointee.hash = evaluating { holds(state) } ? 1 : 0
      case .step(let holds): forEachStep { after in evaluating { holds(state, after) } ? 1 : 2 }
      case .temporal(let property) where property.hasSteps:
        forEachStep { after in evaluating { property.letter(state, after) } | 1 << 63 }
      case .temporal(let property): workerState.pointee.hash = evaluating { property.letter(state, state) }
      }
    }
  }

  // MARK: What a person wants to know of it

  /// The results of one part, each with a title. Examples are `Up(1)` with its changes, and `value` with `true`.
  func results(at part: Int, of state: [UInt64]) -> [(title: String, text: String)] {
    let results = Results()
    do {
      try catchingEvaluationErrors { [self] in list(part, state, results) }
    } catch { results.add("failure", error.message) }
    return results.list
  }

  private final class Results {
    private(set) var list: [(title: String, text: String)] = []
    /// Keeps at most 10,000 results, since nobody would read more. A first difference beyond that is not shown.
    func add(_ title: String, _ text: String) { if list.count < 10_000 { list.append((title, text)) } }
  }

  private func list(_ part: Int, _ state: [UInt64], _ results: Results) {
    let layout = system.layout
    func title(_ choice: Path.Choice) -> String {
      let action = system.actions[choice.action]
      let arguments = action.arguments(state, choice.ordinal).map(\.description).joined(separator: ", ")
      return arguments.isEmpty ? action.name : "\(action.name)(\(arguments))"
    }
    func listSteps(of action: Int? = nil, _ value: (UnsafePointer<UInt64>) -> String) {
      scan.forEachSuccessor(of: state, action: action) { choice, successor in
        results.add(title(choice), value(successor))
        return true
      }
    }

    let actions = system.actions.count
    if part < actions {
      let before = layout.value(at: state)
      listSteps(of: part) { Value.changes(from: before, to: layout.value(at: $0)).text }
    } else if part == constraint {
      results.add(SpecificationPart.valueKey, "\(system.isWithinConstraint(state))")
    } else if part == mayStop {
      results.add(SpecificationPart.valueKey, "\(system.mayStop(state))")
    } else {
      switch system.properties[part - actions].predicate {
      case .always(let holds), .sometimes(let holds), .possible(let holds):
        results.add(SpecificationPart.valueKey, "\(holds(state))")
      case .step(let holds): listSteps { "\(holds(state, $0))" }
      case .temporal(let property) where property.hasSteps: listSteps { "\(property.letter(state, $0))" }
      case .temporal(let property):
        for (number, atom) in property.atoms.enumerated() {
          results.add("predicate \(number + 1)", "\(atom.value(state) ?? false)")
        }
      }
    }
  }
}

extension [Change] {
  /// An example is `n: 1 → 2, set: + 3`.
  fileprivate var text: String {
    if isEmpty { return "nothing changes" }
    return map { change in
      switch change.kind {
      case .replaced(let before, let after): "\(change.path): \(before) → \(after)"
      case .membership(let added, let removed):
        "\(change.path): " + (removed.map { "− \($0)" } + added.map { "+ \($0)" }).joined(separator: ", ")
      }
    }.joined(separator: ", ")
  }
}

extension TransitionSystem {
  func text(_ packed: [UInt64]) -> String {
    let lines = layout.value(at: packing.unpack(packed)).lines().map { "\($0.path): \($0.text)" }
    let text = lines.joined(separator: ", ")
    return text.count <= 400 ? text : text.prefix(400) + "…"
  }
}
