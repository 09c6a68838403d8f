import DistCheckDriver
import DistCheckReporting
import DistCheckSystem
import Foundation

// The files of a command line, one after the other. While one is searched, the next ones are compiled.
extension CheckCommand {
  /// A compiler takes some hundred megabytes, so not every core of a large machine gets one.
  private static var filesAhead: Int { min(8, Machine.processors) }

  func check(
    _ files: [(path: String, file: Result<SpecificationFile, CommandError>, share: FileShare)],
    _ comparisons: Comparisons, _ recorders: [any Recorder]
  ) async throws -> [Tally] {
    let optimization = try optimization
    var ahead: [Int: Result<PreparedFile, CommandError>] = [:]
    func prepared(_ index: Int, isAhead: Bool) -> Result<PreparedFile, CommandError> {
      let result =
        ahead[index]
        ?? Result { () throws(CommandError) in
          try PreparedFile(
            files[index].file.get(), files[index].share, self, optimization, isAlone: files.count == 1, isAhead: isAhead
          )
        }
      ahead[index] = result
      return result
    }
    var tallies: [Tally] = []
    for index in files.indices {
      let tally = Tally(path: files[index].path, recorders: recorders)
      tally.place = ShardPlace(file: files[index].share.file)
      defer { tallies.append(tally) }
      if Interrupts.count > 0, case .success = files[index].file {
        tally.noteInterruption(isSaid: tallies.contains { $0.statuses.contains(.inconclusive) })
      } else {
        let current = prepared(index, isAhead: false)
        for next in files.indices.dropFirst(index + 1).prefix(Self.filesAhead) { _ = prepared(next, isAhead: true) }
        do {
          try await FileCheck(prepared: current.get(), options: self, comparisons: comparisons, tally: tally).run()
        } catch let error as CommandError {
          tally.fail(error)
        }
        tally.finish()
      }
      if case .success(let done)? = ahead.removeValue(forKey: index) { await done.stop() }
    }
    return tallies
  }

  /// What reads the compiled code, or compares two builds, needs the optimised one.
  private var optimization: Optimization {
    get throws {
      let asked = try compilation.optimization.value
      return reduce || coverage.isSet || whyNot != nil || explainGuards || selfCheck || sieve == .always
        || tables == .always
        ? .always : asked
    }
  }

  func files() -> [(path: String, file: Result<SpecificationFile, CommandError>)] {
    paths.flatMap { path -> [(path: String, file: Result<SpecificationFile, CommandError>)] in
      do throws(CommandError) {
        let files = try SpecificationFile.files(at: path, with: compilation.companions)
        try requireOne(of: files, in: path)
        return files.map { ($0.path, .success($0)) }
      } catch { return [(path, .failure(error))] }
    }
  }

  /// Some options are about one specification, and a folder can hold several.
  private func requireOne(of files: [SpecificationFile], in path: String) throws(CommandError) {
    let asked = [
      ("--checkpoint", checkpoint != nil), ("--model", !models.names.isEmpty), ("-D", !constants.settings.isEmpty),
      ("--replay", replay != nil), ("--distributed", distributed.isSet),
    ]
    guard files.count > 1, let option = asked.first(where: \.1) else { return }
    throw CommandError(.usage, "\(option.0): \(path) holds \(files.count) specifications; name one of them")
  }
}
