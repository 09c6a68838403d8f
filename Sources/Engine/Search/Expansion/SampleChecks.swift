import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Tests the assumptions of a search on a sample of one worker's states, or on all of them in the self-check.
final class SampleChecks: WorkerFeature {
  /// Symmetry is tested in every state until this many are stored.
  static let allOrbitsTested: Int = 10_000

  let workspace: WorkerBlock
  let determinism: DeterminismCheck
  let sums: EvaluationSums?
  private let symmetryCheck: SymmetryCheck?
  /// Tests the code that can tell identities apart, in every state. The samples only guard against bugs of our own.
  private let suspectCheck: SymmetryCheck?
  private lazy var firingCheck: FiringCheck = FiringCheck(workspace.system, determinism, symmetryCheck)
  /// The number of permutations in the symmetry group, capped at 120.
  private let orbitSize: Int
  private let reductionCheck: ReductionCheck?
  private let canonicalSamples: UnsafeMutablePointer<Int> = .filled(with: 0)

  init(_ workspace: WorkerBlock, _ chooser: StepChooser?, checksItself: Bool, sumsSteps: Bool) {
    let system = workspace.system
    self.workspace = workspace
    determinism = DeterminismCheck(system)
    sums = checksItself || sumsSteps ? EvaluationSums(system, isThorough: checksItself) : nil
    let symmetry = system.symmetry
    orbitSize = Int(min(120, symmetry?.permutationCount ?? 1))
    symmetryCheck = symmetry.map { SymmetryCheck($0, system) }
    suspectCheck = symmetry.flatMap { SymmetryCheck.forSuspectParts($0, system) }
    reductionCheck = ReductionCheck(system, chooser)
  }

  func deallocate() {
    sums?.deallocate()
    symmetryCheck?.deallocate()
    suspectCheck?.deallocate()
    canonicalSamples.deallocate()
  }

  private func packed(_ source: Int) -> UnsafeMutablePointer<UInt64> {
    block.packedSources + source * workspace.packing.width
  }

  func checkDeterminism() {
    let depth = workerState.pointee.depth
    let count = workerState.pointee.sourceCount
    let explored = workerState.pointee.exploredStates
    func examine(_ source: Int) {
      workspace.note(determinism.examine(packed(source), workspace.position(ofSource: source)), atSource: source)
    }

    if let sums, sums.isThorough {
      for source in 0..<count {
        workspace.note(determinism.examineThoroughly(packed(source), sums.sums), atSource: source)
      }
    } else if determinism.wantsNext(depth: depth) {
      for source in 0..<count where determinism.wantsNext(depth: depth) && !control.pointee.isLeft { examine(source) }
    } else if explored >> 10 != (explored + count) >> 10 {
      examine((explored >> 10) % count)
    }

    guard let part = determinism.unfinished, workerState.pointee.unfinished == nil else { return }
    workerState.pointee.unfinished = StateEvaluation.name(of: part, in: workspace.system)
  }

  /// Takes the first firings that the level has added to the `StepSample`. No worker may be running.
  func takeFirstFirings() -> [FiringCheck.Task] {
    let hasTestedSymmetry = workerState.pointee.storedBefore < Self.allOrbitsTested || sums != nil
    return workspace.sample.endLevel().map {
      FiringCheck.Task(firing: $0.firing, isRare: $0.isRare, testsSymmetry: $0.isRare || !hasTestedSymmetry)
    }
  }

  /// Takes the rest of the `StepSample`, when the search is over.
  func takeLaterFirings() -> [FiringCheck.Task] {
    let testsSymmetry = workerState.pointee.storedBefore >= Self.allOrbitsTested
    return workspace.sample.takeUntested().map {
      FiringCheck.Task(firing: $0, isRare: false, testsSymmetry: testsSymmetry)
    }
  }

  func check(_ tasks: [FiringCheck.Task]) {
    for task in tasks where !control.pointee.isLeft {
      guard let flaw = firingCheck.flaw(of: task) else { continue }
      let origin = task.firing.origin
      let parent = origin.logEntry.map { ParentPointer(entry: $0) }
      workerState.pointee.findings.note(
        flaw, at: .state(workspace.packing.pack(task.firing.state), depth: origin.depth, parent))
    }
  }

  func checkDeterminismAgain() {
    if let (flaw, position) = determinism.examineAgain() { workerState.pointee.findings.note(flaw, at: position) }
  }

  var samplesSymmetryOften: Bool {
    suspectCheck != nil || symmetryCheck != nil && workerState.pointee.storedBefore < 1_000_000
  }

  /// Compares source states with other states in their orbits. Every source is checked while few states are stored, and
  /// in the self-check. Later only a sample is checked, which does not depend on the worker.
  ///
  /// - Parameter isSample: Whether the sources are a sample already.
  func checkSymmetry(isSample: Bool = false) {
    guard symmetryCheck != nil else { return }
    let isThorough = workerState.pointee.storedBefore < Self.allOrbitsTested || sums != nil
    let rate: UInt64 = isSample ? 1 : workerState.pointee.storedBefore < 1_000_000 ? 64 : 1024
    // Try extra permutations in a small model, where one random permutation per state would test too little.
    let further = min(orbitSize - 1, max(sums == nil ? 0 : 5, 600 / max(1, workerState.pointee.storedBefore)))

    for source in 0..<workerState.pointee.sourceCount where !control.pointee.isLeft {
      let seed = hash(packed(source), width: workspace.packing.width)
      let state = block.sources + source * workspace.packing.stateWords
      var flaw = suspectCheck?.asymmetry(of: state, thorough: true, seed: nil)
      for image in 0...further where flaw == nil && (isThorough || seed & (rate - 1) == 0) {
        flaw = asymmetry(of: source, isThorough: isThorough && image == 0, seed: Int(seed >> 8) + image)
      }
      workspace.note(flaw, atSource: source)
    }
  }

  func asymmetry(of source: Int, isThorough: Bool, seed: Int) -> Flaw? {
    guard let symmetryCheck else { return nil }
    let state = block.sources + source * workspace.packing.stateWords
    return symmetryCheck.asymmetry(of: state, thorough: isThorough, seed: seed)
  }

  func checkInitialSymmetry() {
    // The initial states need not be symmetric if the search starts from one given state.
    if workspace.system.start == nil,
      let asymmetry = symmetryCheck?.asymmetryOfInitialStates() ?? suspectCheck?.asymmetryOfInitialStates()
    {
      let first = workspace.packing.pack(workspace.system.initialStates[0])
      workerState.pointee.findings.flaw = (asymmetry, .state(first, depth: 1, nil))
    }
  }

  /// Tests partial-order reduction on the first states, on all states of small levels, and on a sample of the rest.
  func checkReduction() {
    guard let reductionCheck else { return }
    let stored = workerState.pointee.storedBefore
    let count = workerState.pointee.sourceCount
    let isThorough = stored < 64 || count < 8 && stored < 100 * workerState.pointee.depth
    let rate: UInt64 = stored < 20_000 ? 64 : 1024
    for source in 0..<count where !control.pointee.isLeft {
      let seed = hash(packed(source), width: workspace.packing.width)
      guard isThorough || seed % rate == 0 else { continue }
      let words = workspace.packing.stateWords
      let state = UnsafeBufferPointer(start: block.sources + source * words, count: words)
      let flaw = reductionCheck.flaw(in: Array(state), maxSteps: isThorough ? 16 : 1, seed: Int(seed >> 32))
      workspace.note(flaw, atSource: source)
    }
  }

  /// Whether `checkCanonical` should run on every state. Otherwise it runs on about one state in a thousand.
  @inline(__always) var wantsAllCanonical: Bool { canonicalSamples.pointee < 256 || sums != nil }

  @inline(never)
  func checkCanonical(successor k: Int) {
    checkCanonical(block.successors + k * workspace.packing.stateWords, at: workspace.position(ofSuccessor: k))
  }

  func checkCanonical(source: Int) {
    checkCanonical(block.sources + source * workspace.packing.stateWords, at: workspace.position(ofSource: source))
  }

  /// Checks that a state survives packing and unpacking, and compares its bytes with what the Swift runtime reports.
  private func checkCanonical(_ words: UnsafePointer<UInt64>, at position: @autoclosure () -> Position) {
    canonicalSamples.pointee += 1
    let state = Array(UnsafeBufferPointer(start: words, count: workspace.packing.stateWords))
    if let flaw = workspace.system.layout.flaw(of: state, workspace.packing)
      ?? workspace.system.reductions.flawOfView?(state)
    {
      workerState.pointee.findings.note(flaw, at: position())
    }
  }
}
