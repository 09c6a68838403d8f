import DistCheckKernel
import DistCheckRuntime

/// Why a liveness check on network sets has ended without an answer.
package enum SetHalt: Error, Equatable {
  /// The diagrams have become unusable. The status says why.
  case aborted(NetworkSetSearch.Status)
  /// The check has used up its work. The search can go on.
  case workLimit
}

/// An array of diagrams that survive garbage collections.
final class DiagramArray {
  private let diagrams: FlatList<Diagram> = FlatList()
  private let workspace: SetWorkspace

  init(count: Int, in workspace: SetWorkspace) {
    self.workspace = workspace
    diagrams.append(repeating: .empty, count: count)
    workspace.roots.append(diagrams)
  }

  deinit {
    workspace.roots.removeAll { [diagrams] in $0.base == diagrams.base }
    diagrams.deallocate()
  }

  var indices: Range<Int> { diagrams.indices }

  @inline(__always)
  subscript(index: some BinaryInteger) -> Diagram {
    get { diagrams[Int(truncatingIfNeeded: index)] }
    set { diagrams[Int(truncatingIfNeeded: index)] = newValue }
  }

  /// Returns the index of the new element.
  func append(_ set: Diagram) -> Int {
    diagrams.append(set)
    return diagrams.count - 1
  }
}

/// The explored states of a search, and the limits of a liveness check on them.
///
/// Any call of `pause` can collect garbage. Only the diagrams in a `DiagramArray` stay valid across it.
final class SetWorkspace {
  let model: SetModel
  let diagrams: Diagrams
  let images: StepImages
  let coreCount: Int
  /// The value of `work` at which the check ends.
  var workLimit: Int = .max
  /// The memory of the graphs that the check is using.
  var graphBytes: Int = 0
  /// The number of times that the check has looked at a set, for the progress line.
  private(set) var visitCount: Int = 0

  fileprivate var roots: [FlatList<Diagram>] = []
  private let search: NetworkSetSearch
  private let includesFrontier: Bool
  private let onProgress: (_ visits: Int) -> Void
  private var nextReport: Int = 0
  private var ownWork: Int = 0

  init(_ search: NetworkSetSearch, onProgress: @escaping (_ visits: Int) -> Void) {
    self.search = search
    self.onProgress = onProgress
    model = search.model
    diagrams = model.diagrams
    images = StepImages(model)
    coreCount = search.sets.cores.count
    includesFrontier = search.isCut
  }

  var options: NetworkSetOptions { search.options }
  var work: Int { model.work + 2 * visitCount + ownWork }
  var byteCount: Int { roots.reduce(graphBytes) { $0 + $1.byteCount } }

  /// Each of these states has a path from an initial state that leads only through these states.
  @inline(__always)
  func states(of core: some BinaryInteger) -> Diagram {
    guard core < coreCount else { return .empty }
    return includesFrontier ? search.sets[Int(core)].reached : search.sets[Int(core)].explored
  }

  func forEachRoot(_ body: (inout Diagram) -> Void) {
    for root in roots { for index in root.indices { body(&root.base[index]) } }
  }

  /// Accounts for work on the graph, which takes about one unit for each edge.
  func addWork(_ units: Int) { ownWork &+= units }

  /// Must be called regularly, and before any conclusion is drawn from a diagram.
  func pause() throws(SetHalt) {
    visitCount &+= 1
    if diagrams.wantsCollection || visitCount & 63 == 0 { search.manageMemory(with: self) }
    if diagrams.isAborted { throw .aborted(search.statusAfterAbort) }

    let work = work
    if work > workLimit { throw .workLimit }
    guard work >= nextReport else { return }
    nextReport = work + 20_000
    onProgress(visitCount)
    diagrams.abortIfStopped()
  }

  func giveUp(because part: SpecificationPart, _ predicate: String) -> SetHalt {
    model.learner.giveUp(because: part, predicate)
    return .aborted(search.statusAfterAbort)
  }

  func giveUp(_ reason: String, isFailedTest: Bool = false) -> SetHalt {
    var obstacle = NetworkSetStatistics.Obstacle(reason: reason)
    obstacle.isFailedTest = isFailedTest
    model.learner.giveUp(obstacle)
    return .aborted(search.statusAfterAbort)
  }

  /// Makes sure that there is room for an array that has an element for each core and each of `count` things.
  func requireRoom(forEachCore count: Int) throws(SetHalt) {
    guard coreCount * count > Int32.max || 32 * coreCount * count > search.maxBytes - search.byteCount else { return }
    diagrams.abortForLackOfMemory()
    throw .aborted(search.statusAfterAbort)
  }

  // MARK: Atoms

  /// Divides a set by the value of an atom. The other lists make it false.
  func lists(of set: Diagram, in core: Int, by atom: TemporalAtoms.Atom) -> (holding: Diagram, failing: Diagram) {
    var holding = Diagram.empty
    var failing = Diagram.empty
    model.partition(set, by: model.parts.atoms.lowerBound + atom.predicate, in: core) { lists, status in
      if status == .holds { holding = diagrams.union(holding, lists) }
      if status == .isError { failing = diagrams.union(failing, lists) }
    }
    return (holding, failing)
  }

  /// The lists of a set in which an atom is true. After an evaluation error, the explicit search has to take over,
  /// because only it knows whether it needs the atom in that state.
  func lists(of set: Diagram, in core: Int, satisfying atom: TemporalAtoms.Atom) throws(SetHalt) -> Diagram {
    let (holding, failing) = lists(of: set, in: core, by: atom)
    guard failing.isEmpty else {
      throw giveUp(because: model.atoms.predicates[atom.predicate].part, "has an evaluation error in some state")
    }
    return holding
  }

  /// Divides a set by the values of some atoms. The letter has bit k if atom k is true, and is nil if an atom fails.
  ///
  /// - Parameter mask: A bit for each atom that matters.
  func letters(of set: Diagram, in core: Int, _ atoms: [TemporalAtoms.Atom], mask: UInt64 = .max)
    -> [(lists: Diagram, letter: UInt64?)]
  {
    var parts: [(lists: Diagram, letter: UInt64?)] = set.isEmpty ? [] : [(set, 0 as UInt64)]
    for (number, atom) in atoms.enumerated() where mask >> number & 1 == 1 {
      parts = parts.flatMap { part -> [(lists: Diagram, letter: UInt64?)] in
        guard let letter = part.letter else { return [part] }
        let (holding, failing) = lists(of: part.lists, in: core, by: atom)
        let rest = diagrams.subtracting(diagrams.union(holding, failing), from: part.lists)
        let bit: UInt64 = 1 << number
        let divided: [(lists: Diagram, letter: UInt64?)] = [(holding, letter | bit), (rest, letter), (failing, nil)]
        return divided.filter { !$0.lists.isEmpty }
      }
    }
    return parts
  }
}
