import DistCheckMessages
import DistCheckSystem
import Foundation
import Synchronization

/// When the sieve of a model is made.
package enum SieveUse: String, CaseIterable, Sendable {
  /// Beside a search that takes a while.
  case auto
  /// Before the search, which then uses it for levels of any size.
  case always
  case never
}

/// Has the sieve of a model made in a process of its own, and keeps it beside the program in the cache.
///
/// So the search goes on meanwhile, and takes none of the memory that the formulas need.
package final class SieveAnalysis: Sendable {
  private let runner: ModelRunner
  private let model: ModelRunner.Model
  private let values: [(name: String, value: String)]
  private let program: URL
  private let subject: Request.Subject
  /// Until the search reports that it has no tables.
  private let isPostponed = Atomic(true)

  package init(
    of model: ModelRunner.Model, _ values: [(name: String, value: String)], _ runner: ModelRunner
  ) async throws {
    (self.runner, self.model, self.values) = (runner, model, values)
    (program, subject) = try await runner.configure(model, values, .optimized)
  }

  /// Where the search is to look for the sieve.
  package var path: String {
    // The formulas take what is hidden in a state from the first initial state, which `--from` chooses.
    CacheEntry.file(CacheEntry.sievePrefix, about: subject, subject.start, of: program).path
  }

  private var isCached: Bool { FileManager.default.fileExists(atPath: path) }

  package func writeUnlessCached() async throws { if !isCached { try await write() } }

  /// Says whether the search has no use for a sieve at present.
  package func postpone(_ isPostponed: Bool) { self.isPostponed.store(isPostponed, ordering: .relaxed) }

  /// Runs a search, and has the sieve made unless the cache has it.
  ///
  /// - Parameter threads: Of the search; nil for one on each processor.
  package func during<Result>(threads: Int?, _ search: () async throws -> Result) async throws -> Result {
    guard !isCached else { return try await search() }
    // A short search has no use for a sieve, and is not to share its processors for nothing.
    let delay = Duration.milliseconds(threads ?? .max < Machine.processors ? 500 : 3_000)
    // The search needs no sieve, so nothing that goes wrong there is an error.
    async let _ = try? write(after: delay)
    return try await search()
  }

  private func write(after delay: Duration) async throws {
    try await Task.sleep(for: delay)
    while isPostponed.load(ordering: .relaxed) { try await Task.sleep(for: .milliseconds(100)) }
    try await write()
  }

  private func write() async throws {
    let code = try await runner.configure(model, values, .ir, .quiet).program.path
    let process = SpecificationProcess(
      program: program, subject: "\(runner.file.path): \(model.name)", role: .disposable)
    let answer = try await process.run(runner.file.path, .sieve(subject, code: code, path: path))
    for case .failed(let failure) in answer.events { throw await runner.error(failure, program) }
    if answer.ending != .done { throw CommandError(.inconclusive, "\(process.subject): interrupted") }
  }
}
