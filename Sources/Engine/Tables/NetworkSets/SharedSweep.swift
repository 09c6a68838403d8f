import DistCheckKernel
import DistCheckRuntime

/// A sweep on several threads. Each has a *share* of the cores, with its own diagrams and learned steps.
///
/// The threads work in rounds, and read each other's parcels only in the next round. A round ends after a certain amount
/// of work, and not of time, so every run does exactly the same.
final class SharedSweep {
  final class Share {
    let model: SetModel
    let sets: ReachedSets
    let sweep: Sweep
    fileprivate(set) var tally: SetTally?
    fileprivate let mail: CoreMail
    fileprivate var readers: [MailReader] = []

    fileprivate init(_ model: SetModel, _ sets: ReachedSets, _ sweep: Sweep, number: Int, of count: Int) {
      self.model = model
      self.sets = sets
      self.sweep = sweep
      mail = CoreMail(model, share: number, of: count)
    }

    var byteCount: Int {
      readers.reduce(model.diagrams.byteCount + model.bytesBesideDiagrams + 2 * sets.byteCount) { $0 + $1.byteCount }
    }
  }

  /// Each share translates the nodes of all others, so more threads would gain little.
  static var maxThreads: Int { 8 }

  let shares: [Share]
  private let pool: WorkerPool
  private let control: UnsafeMutablePointer<SearchControl>
  private let workPerRound: Int

  /// Takes over a sweep, which becomes the first share. The others get their cores from it, and explore them again.
  init(
    _ model: SetModel, _ sets: ReachedSets, _ sweep: Sweep, helpers: [SetModel], reachedGoals: Set<Int>,
    _ control: UnsafeMutablePointer<SearchControl>, identity: UInt64, workPerRound: Int, maxBytes: Int
  ) throws(OutOfMemory) {
    let count = 1 + helpers.count
    var shares = [Share(model, sets, sweep, number: 0, of: count)]
    for helper in helpers {
      let sets = try ReachedSets(helper.diagrams, maxBytes: maxBytes)
      let sweep = Sweep(helper, sets, SetJudge(helper, reachedGoals: reachedGoals))
      shares.append(Share(helper, sets, sweep, number: shares.count, of: count))
    }
    self.shares = shares
    self.control = control
    self.workPerRound = workPerRound
    pool = WorkerPool(count: count)
    pool.identity = identity

    for (number, share) in shares.enumerated() {
      share.readers = shares.filter { $0 !== share }.map {
        MailReader(of: $0.mail, from: $0.model, for: share.model, share: number)
      }
      share.sweep.share(through: share.mail)
      share.model.learner.queries.marksSpeculation = false
      share.mail.post()
    }
  }

  var hasFinalFinding: Bool { shares.contains { $0.sweep.judge.hasFinalFinding } }
  var isExplored: Bool { shares.allSatisfy { $0.sweep.isFinished && $0.mail.isEmpty } }
  var isCounted: Bool { shares.allSatisfy { $0.tally?.isFinished ?? false } }

  /// Runs one round, which explores cores, or else counts their steps.
  func advance(maxBytes: Int) {
    if isExplored { for share in shares where share.tally == nil { share.tally = SetTally(share.model, share.sets) } }
    let spareBytes = (maxBytes - shares.reduce(0) { $0 + $1.byteCount }) / shares.count
    for share in shares { share.model.diagrams.maxBytes = share.model.diagrams.byteCount + spareBytes }

    // The threads would contend for this flag, so any evaluation of a round counts as a speculation.
    control.pointee.isSpeculating = true
    pool.run { work(on: shares[$0]) }
    control.pointee.isSpeculating = false
    for share in shares { share.mail.post() }

    guard !shares.contains(where: \.model.diagrams.isAborted) else { return }
    if shares.contains(where: \.model.diagrams.wantsCollection) { pool.run { collectGarbage(in: shares[$0]) } }
    if shares.reduce(0, { $0 + $1.byteCount }) > maxBytes || shares.contains(where: \.model.isNearlyFull) {
      shares[0].model.diagrams.abortForLackOfMemory()
    }
  }

  private func work(on share: Share) {
    let model = share.model
    let limit = model.work + workPerRound
    for reader in share.readers { reader.read(into: share.sweep) }
    repeat {
      if let tally = share.tally {
        if tally.isFinished { return }
        tally.advance()
      } else {
        if share.sweep.isFinished { return }
        share.sweep.advance()
      }
    } while model.work < limit && !model.diagrams.isAborted
  }

  private func collectGarbage(in share: Share) {
    share.model.diagrams.collectGarbage { body in
      share.sets.forEachRoot(body)
      share.mail.forEachRoot(body)
    }
    share.model.survey.forget()
    for reader in share.readers { reader.forgetSets() }
  }
}
