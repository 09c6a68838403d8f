import Foundation
import TestSupport
import Testing

/// `Specs/README.md` links to every specification, and its commands behave as described.
@Suite(.timed) struct SpecificationIndexTests {
  private let folder = Package.root.appending(path: "Specs")

  private func text(of file: some StringProtocol) throws -> String {
    try String(contentsOf: folder.appending(path: file), encoding: .utf8)
  }

  /// Returns a specification's source, including the files that its `continued in` lines name.
  static func source(at file: URL) throws -> String {
    let first = try String(contentsOf: file, encoding: .utf8)
    let others = try first.matches(of: #/distcheck: continued in (.+)/#).map {
      try source(at: file.deletingLastPathComponent().appending(path: $0.output.1))
    }
    return first + others.joined()
  }

  @Test func linksEveryFile() throws {
    let linked = try text(of: "README.md").matches(of: #/\]\(([a-z-]+\.swift)\)/#).map { String($0.output.1) }
    let files = try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".swift") }
    #expect(Set(linked) == Set(files))
  }

  /// This test only reads the models' declared expectations. Running `distcheck Specs` checks that they are met.
  @Test func eachTopicHasAModelThatHoldsAndOneThatFails() throws {
    let topics = try text(of: "README.md").split(separator: "\n### ").dropFirst()
    #expect(topics.count == 21)
    for topic in topics {
      let commands = topic.matches(of: #/\*\*(Holds|Breaks):\*\* `distcheck Specs/(\S+) --model "([^"]+)"`/#)
      #expect(commands.map(\.output.1) == ["Holds", "Breaks"], "\(topic.prefix(30))")
      for (_, claim, file, name) in commands.map(\.output) {
        let model = try Self.models(in: Self.source(at: folder.appending(path: file))).first {
          name.wholeMatch(of: $0.name) != nil
        }
        #expect(model?.fails == (claim == "Breaks"), "\(file): \(name)")
      }
    }
  }

  @Test func eachToleranceHasAModelThatHoldsAndOneThatFails() throws {
    let rows = try text(of: "README.md").matches(of: #/\((\S+\.swift)\) \|[^|\n]+\| `(.+?)` \| (?:`(.+)`)? \|/#)
    #expect(rows.count > 40)
    for (_, file, holding, failing) in rows.map(\.output) {
      let models = try Self.models(in: Self.source(at: folder.appending(path: file)))
      for case (let name?, let fails) in [(holding, false), (failing, true)] {
        #expect(models.first { name.wholeMatch(of: $0.name) != nil }?.fails == fails, "\(file): \(name)")
      }
    }
  }

  /// The models that a file declares. An interpolated name matches several models.
  static func models(in source: String) throws -> [(name: Regex<Substring>, fails: Bool)] {
    let starts = source.matches(of: #/\b(?:Model|Scenario|progress)\(\s*"((?:\\\([^)]*\)|[^"\\])*)"/#)
    return try starts.indices.map { index in
      let end = index + 1 < starts.count ? starts[index + 1].range.lowerBound : source.endIndex
      let pattern = starts[index].output.1.split(separator: #/\\\([^)]*\)/#, omittingEmptySubsequences: false)
        .map { NSRegularExpression.escapedPattern(for: String($0)) }.joined(separator: ".*")
      let declaration = source[starts[index].range.lowerBound..<end]
      return (try Regex(pattern, as: Substring.self), declaration.contains(#/\.violates\(|\.deadlocks|\.refutes\(/#))
    }
  }
}
