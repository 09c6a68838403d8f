import DistCheckKernel
import DistCheckRuntime

/// Finds the reachable states level by level, with the same depths, counts and findings as an explicit search.
final class LevelPass: SetPass {
  private struct Entry: BitwiseCopyable {
    let core: UInt32
    var set: Diagram
  }

  let judge: SetJudge
  private(set) var isFinished: Bool = false
  /// The number of levels that have been found.
  private(set) var depth: Int = 0
  /// Whether the pass has ended at the bound on the depth.
  private(set) var isCut: Bool = false
  /// For each action, the number of steps that have led to the next level.
  let newStates: FlatList<UInt64> = FlatList()

  private let model: SetModel
  private let diagrams: Diagrams
  private let sets: ReachedSets
  private let extent: SearchExtent
  private let keepsLevels: Bool
  private let entries: FlatList<Entry> = FlatList()
  /// The position in `entries` at which each kept level begins.
  private var starts: [Int] = []
  private var cursor: Int = 0
  /// The cores that have lists for the next level.
  private let touched: FlatList<UInt32> = FlatList()

  /// - Parameter keepsLevels: Whether `path(to:)` may be called.
  init(_ model: SetModel, _ sets: ReachedSets, _ judge: SetJudge, _ extent: SearchExtent, keepsLevels: Bool) {
    self.model = model
    self.sets = sets
    self.judge = judge
    self.extent = extent
    self.keepsLevels = keepsLevels
    diagrams = model.diagrams
    newStates.append(repeating: 0, count: model.parts.actions.count)
  }

  deinit {
    newStates.deallocate()
    entries.deallocate()
    touched.deallocate()
  }

  var byteCount: Int { entries.byteCount }

  func forEachRoot(_ body: (inout Diagram) -> Void) {
    for index in entries.indices { body(&entries.base[index].set) }
  }

  func addInitial(_ set: Diagram, to core: Int) -> Bool { !add(set, to: core).isEmpty }

  func advance() {
    guard cursor < entries.count else { return endLevel() }
    let core = Int(entries[cursor].core)
    let set = entries[cursor].set
    cursor += 1

    model.steps.forEachStep(from: core, set) { step in
      guard case .leads(let target, let effect) = step.result else {
        return judge.noteFinding(of: step, in: core, depth: depth)
      }
      let new = add(model.effects.image(of: step.others, under: effect), to: target)
      let count = model.effects.sourceCount(among: step.others, under: effect, into: new)
      newStates[step.action] = newStates[step.action].saturatingSum(count)
    }
    judge.checkStopping(set, in: core, depth: depth)
    if !diagrams.isAborted { sets[core].explored = sets[core].reached }
  }

  /// Returns the lists that belong to the next level.
  private func add(_ set: Diagram, to core: Int) -> Diagram {
    let new = judge.admit(diagrams.subtracting(sets[core].reached, from: set), to: core, depth: depth + 1)
    guard !new.isEmpty else { return new }
    if sets[core].next.isEmpty { touched.append(UInt32(core)) }
    sets[core].next = diagrams.union(sets[core].next, new)
    return new
  }

  private func endLevel() {
    if !keepsLevels { entries.removeAll() }
    cursor = entries.count
    if keepsLevels { starts.append(cursor) }
    for core in touched.elements {
      entries.append(Entry(core: core, set: sets[Int(core)].next))
      sets.add(exchange(&sets[Int(core)].next, with: .empty), to: Int(core))
    }
    guard !diagrams.isAborted else { return }

    if touched.count > 0 { depth += 1 }
    isCut = touched.count > 0 && !judge.hasFinalFinding && extent.exceededBound(depth: depth + 1) != nil
    isFinished = touched.count == 0 || judge.hasFinalFinding || isCut
    touched.removeAll()
    judge.dropWitnessedGoals()
  }

  // MARK: Paths

  /// The states of a shortest path to a state of some depth. Nil if the levels have no such path.
  func path(to state: [UInt64], depth: Int) -> [[UInt64]]? {
    guard depth <= starts.count, var target = model.learner.content(of: state) else { return nil }
    var states = [state]
    for level in (0..<max(0, depth - 1)).reversed() {
      let candidates = entries.elements[starts[level]..<starts[level + 1]]
      guard let source = candidates.lazy.compactMap({ self.predecessor(of: target, in: $0) }).first,
        let content = model.learner.content(of: source)
      else { return nil }
      states.append(source)
      target = content
    }
    return states.reversed()
  }

  private func predecessor(of target: (core: Int, set: Diagram), in entry: Entry) -> [UInt64]? {
    let core = Int(entry.core)
    guard model.steps.mayLead(from: core, to: target.core) else { return nil }

    var found: [UInt64]?
    model.steps.forEachStep(from: core, entry.set, where: { $0.target == target.core }) { step in
      guard found == nil, case .leads(target.core, let effect) = step.result else { return }
      let others = model.effects.sources(among: step.others, under: effect, into: target.set)
      if !others.isEmpty { found = model.learner.state(Situation(core: core, message: step.message, others: others)) }
    }
    return found
  }
}
