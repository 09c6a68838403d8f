import Foundation

package struct SavedFiles: Equatable {
  private var times: [String: Date] = [:]

  /// - Parameters:
  ///   - paths: Specifications, or folders of them. A file that cannot be read may be partly saved, so only its own
  ///     time is recorded.
  ///   - companions: The files that are compiled with each specification.
  package init(at paths: [String], with companions: [String]) {
    for path in paths {
      note(path)
      for file in (try? SpecificationFile.files(at: path, with: companions)) ?? [] {
        for source in file.sources { note(source.url.path) }
        guard let package = SwiftPackage(around: file) else { continue }
        for source in SwiftPackage.sources(below: package.root) { note(source) }
      }
    }
  }

  /// The entries are sorted, because a dictionary's order is arbitrary.
  package var version: String {
    times.sorted { $0.key < $1.key }.map { "\($0.value.timeIntervalSince1970)" }.joined(separator: " ")
  }

  private mutating func note(_ path: String) {
    let attributes = try? FileManager.default.attributesOfItem(atPath: path)
    times[path] = attributes?[.modificationDate] as? Date
  }
}
