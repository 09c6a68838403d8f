import Foundation
import TestSupport
import Testing

/// `Specs/README.md` lists every model of every specification, and marks those that must fail.
@Suite(.timed) struct SpecificationIndexTests {
  @Test func listsEveryModel() throws {
    let folder = Package.root.appending(path: "Specs")
    let listed = try Self.listed(in: String(contentsOf: folder.appending(path: "README.md"), encoding: .utf8))
    let files = try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".swift") }
    #expect(Set(listed.keys) == Set(files))
    for file in files.sorted() {
      let models = try Self.models(in: String(contentsOf: folder.appending(path: file), encoding: .utf8))
      let rows = listed[file, default: []]
      for row in rows {
        let model = models.first { row.name.wholeMatch(of: $0.name) != nil }
        #expect(model?.fails == row.fails, "\(file): \(row.name)")
      }
      for model in models {
        #expect(rows.contains { $0.name.wholeMatch(of: model.name) != nil }, "\(file): \(model.text) is not listed")
      }
    }
  }

  /// By file, the models of its list.
  private static func listed(in page: String) -> [String: [(name: String, fails: Bool)]] {
    var result: [String: [(name: String, fails: Bool)]] = [:]
    var file = ""
    for line in page.split(separator: "\n") {
      if let match = line.firstMatch(of: #/^\[[^\]]*\]\(([^)]+\.swift)\):/#) {
        file = String(match.output.1)
        result[file] = []
      } else if line.hasPrefix("- "), let names = line.firstMatch(of: #/^- (?:✗ )?(`[^`]+`(?:, `[^`]+`)*):/#) {
        for name in names.output.1.matches(of: #/`([^`]+)`/#) {
          result[file]?.append((String(name.output.1), line.hasPrefix("- ✗ ")))
        }
      }
    }
    return result
  }

  /// The models that a file declares. A name with a value in it stands for several.
  private static func models(in source: String) throws -> [(text: String, name: Regex<Substring>, fails: Bool)] {
    let starts = source.matches(of: #/\bModel\(\s*"((?:\\\([^)]*\)|[^"\\])*)"/#)
    return try starts.indices.map { index in
      let end = index + 1 < starts.count ? starts[index + 1].range.lowerBound : source.endIndex
      let text = String(starts[index].output.1)
      let pattern = text.split(separator: #/\\\([^)]*\)/#, omittingEmptySubsequences: false)
        .map { NSRegularExpression.escapedPattern(for: String($0)) }.joined(separator: ".*")
      let declaration = source[starts[index].range.lowerBound..<end]
      return (
        text, try Regex(pattern, as: Substring.self),
        declaration.contains(#/\.violates\(|\.deadlocks|\.refutes\(/#)
      )
    }
  }
}
