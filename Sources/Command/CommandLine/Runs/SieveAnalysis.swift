import DistCheckDriver
import DistCheckMessages
import DistCheckSystem
import Foundation
import Synchronization

/// Has the sieve of a model made in a process of its own, and keeps it beside the program in the cache.
///
/// So the search goes on meanwhile, and takes none of the memory that the formulas need.
final class SieveAnalysis: Sendable {
  /// In the optimised build.
  private let compiled: CompiledModel
  /// Until the search reports that it has no tables.
  private let isPostponed = Atomic(true)

  init(of compiled: CompiledModel) { self.compiled = compiled }

  /// Where the search is to look for the sieve.
  var path: String {
    // The formulas take what is hidden in a state from the first initial state, which `--from` chooses.
    CacheEntry.file(CacheEntry.sievePrefix, about: compiled, compiled.subject.start).path
  }

  private var isCached: Bool { FileManager.default.fileExists(atPath: path) }

  func writeUnlessCached() async throws { if !isCached { try await write() } }

  /// Says whether the search has no use for a sieve at present.
  func postpone(_ isPostponed: Bool) { self.isPostponed.store(isPostponed, ordering: .relaxed) }

  /// Runs a search, and has the sieve made unless the cache has it.
  ///
  /// - Parameter threads: Of the search; nil for one on each processor.
  func during<Result>(threads: Int?, _ search: () async throws -> Result) async throws -> Result {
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
    let code = try await compiled.code(.quiet)
    let isDone = try await compiled.analyze(.sieve(compiled.subject, code: code, path: path), role: .disposable)
    if !isDone { throw CommandError(.inconclusive, "\(compiled.title): interrupted") }
  }
}
