internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Offers the steps that one worker takes to the search's `StepSample`.
///
/// If the specification fails in this code, the rest of the steps are not offered. The search reports its own errors.
final class StepSampler: WorkerFeature {
  let workspace: WorkerBlock
  private let sample: StepSample
  private let stateWords: Int
  /// For each source of the block, its hash, or 0 if that is not known yet.
  private let hashes: UnsafeMutablePointer<UInt64> = .filled(with: 0, count: SuccessorBlock.sourceLimit)
  /// For each action, a bit for each of the first ordinals that means the same instance in every state, and for each of
  /// those whose reservoir is closed. This saves most lookups.
  private let fixedOrdinals: UnsafeMutablePointer<UInt64>
  private let closedOrdinals: UnsafeMutablePointer<UInt64>
  /// The actions and tags of instances whose reservoirs are closed. A later one replaces an earlier one in its slot.
  private let closedTags: UnsafeMutablePointer<UInt64> = .filled(with: 0, count: StepSampler.tagSlots)
  private static var tagSlots: Int { 1 << 12 }
  private let scan: SuccessorScan

  init(_ workspace: WorkerBlock) {
    self.workspace = workspace
    sample = workspace.sample
    stateWords = workspace.packing.stateWords
    fixedOrdinals = .copying(
      workspace.system.actions.map { if case .ordinals = $0.identity { .max } else { $0.hasFixedArguments ? .max : 0 } }
    )
    closedOrdinals = .filled(with: 0, count: workspace.system.actions.count)
    scan = SuccessorScan(workspace.system)
  }

  func deallocate() {
    scan.deallocate()
    for memory in [hashes, fixedOrdinals, closedOrdinals, closedTags] { memory.deallocate() }
  }

  private func state(ofSource source: Int) -> UnsafeMutablePointer<UInt64> {
    block.sources + source &* stateWords
  }

  private func origin(ofSource source: Int) -> StepSample.Origin {
    StepSample.Origin(
      depth: workerState.pointee.depth, logEntry: workspace.isLossy ? workspace.logEntry(ofSource: source) : nil)
  }

  // MARK: Firings

  /// Offers the steps whose successors the block has gathered.
  func offerGatheredSteps() {
    // Initial states have no sources.
    guard workerState.pointee.depth > 0 else { return }
    // This calls `ce_guard` itself, because `ignoringTraps` allocates memory.
    var fault = ce_fault()
    ce_guard(
      { Unmanaged<StepSampler>.fromOpaque($0!)._withUnsafeGuaranteedRef { $0.offerRuns() } },
      Unmanaged.passUnretained(self).toOpaque(), &fault, false)
    // The next steps may be those of an action that writes no tags.
    block.tags.update(repeating: 0, count: workerState.pointee.count)
  }

  private func offerRuns() {
    let tags = block.tags
    let closedTags = closedTags
    let thresholds = sample.thresholds
    let tellsInstancesApart = sample.tellsInstancesApart
    let closedOrdinals = closedOrdinals
    let runs = block.runs
    let ordinals = block.ordinals
    let runCount = workerState.pointee.runCount
    let sources = block.sources
    let stateWords = stateWords
    var first = 0
    var index = 0
    while index < runCount {
      let run = runs[index]
      index &+= 1
      defer { first = run.end }

      let state = sources + run.source &* stateWords
      let ofAction = StepSample.reservoir(ofAction: run.action)
      if case let threshold = ce_load(thresholds + ofAction), threshold != 0,
        hash(ofSource: run.source, state) < threshold
      {
        offer(run, ordinal: Int(ordinals[first]), to: ofAction)
      }
      guard tellsInstancesApart[run.action] else { continue }

      while first < run.end {
        let ordinal = Int(ordinals[first])
        let tag = UInt64(tags[first])
        first &+= 1
        let bit: UInt64 = 1 << UInt64(truncatingIfNeeded: ordinal)
        guard closedOrdinals[run.action] & bit == 0 else { continue }

        let tagged = tag | UInt64(truncatingIfNeeded: run.action) &<< 32
        let slot = closedTags + ((Int(tag) &+ run.action) & (Self.tagSlots &- 1))
        guard tag == 0 || slot.pointee != tagged else { continue }

        let reservoir = sample.reservoir(ofAction: run.action, ordinal: ordinal, in: state)
        let threshold = ce_load(thresholds + reservoir)
        if threshold == 0 {
          slot.pointee = tagged
          closedOrdinals[run.action] |= bit & fixedOrdinals[run.action]
        } else if hash(ofSource: run.source, state) < threshold {
          offer(run, ordinal: ordinal, to: reservoir)
        }
      }
    }
  }

  /// The block has new sources.
  func forgetSources(_ count: Int) { hashes.update(repeating: 0, count: count) }

  @inline(__always)
  private func hash(ofSource source: Int, _ state: UnsafePointer<UInt64>) -> UInt64 {
    if hashes[source] == 0 { hashes[source] = sample.hash.of(state: state) ?? .max }
    return hashes[source]
  }

  @inline(never)
  private func offer(_ run: SuccessorRun, ordinal: Int, to reservoir: Int) {
    sample.offer(
      Path.Choice(action: run.action, ordinal: ordinal), in: state(ofSource: run.source), hash: hashes[run.source],
      to: reservoir, origin(ofSource: run.source))
  }

  /// Runs some actions in a source state that a cache has explored, and offers their steps.
  ///
  /// - Returns: Whether the cache should be compared with the compiled code in that state.
  func offerSteps(ofSource source: Int, where isWanted: (_ action: Int) -> Bool) -> Bool {
    let state = state(ofSource: source)
    guard let hash = sample.hash.of(state: state) else { return false }
    let actions = workspace.system.actions.indices.filter(isWanted)
    let origin = origin(ofSource: source)

    var hasFirstFiring = false
    ignoringTraps { [self] in
      for action in actions {
        scan.forEachSuccessor(of: state, action: action) { choice, _ in
          if sample.offer(choice, in: state, hash: hash, origin) { hasFirstFiring = true }
          return true
        }
      }
    }
    return hasFirstFiring
  }

  /// Offers the steps of an action in a state that the network sets have found. The worker must be idle.
  func offerSteps(of action: Int, in words: [UInt64]) {
    state(ofSource: 0).update(from: words, count: stateWords)
    _ = offerSteps(ofSource: 0) { $0 == action }
  }
}
