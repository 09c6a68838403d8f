import Foundation
import TestSupport
import Testing

/// Tests the shell commands in the documentation. A code block's tag says how it is tested:
///
/// - `sh`: the block runs together with the other blocks on its page. Each command must exit with code 0, or with the
///   code of a distcheck verdict. With `prints=TEXT`, the output must contain TEXT.
/// - `sh nightly`: the block runs only in the nightly tests, because it is slow or needs Z3 or Graphviz.
/// - `sh by=FILE`: FILE tests these commands instead, because they build or install something, or need a
///   cluster or a repository.
@Suite(.timed) struct ShellBlockTests {
  private static func documents(_ isWanted: (Document.Block) -> Bool) throws -> [Document] {
    try Package.markdownFiles().map(Document.init).compactMap { document in
      let blocks = document.blocks.filter { $0.language == "sh" && isWanted($0) }
      return blocks.isEmpty ? nil : Document(name: document.name, blocks: blocks)
    }
  }

  @Test(arguments: try documents { $0["by"] == nil && !$0.isNightly })
  func blocksRun(_ document: Document) async throws { try await run(document) }

  @Test(.needs(.nightly), arguments: try documents(\.isNightly))
  func longBlocksRun(_ document: Document) async throws { try await run(document) }

  private func run(_ document: Document) async throws {
    let folder = try Workspace.forDocuments()
    let start = """
      set -e
      distcheck() { "$program" "$@" || case $? in 1[0-3] | 20) ;; *) return 1 ;; esac; }

      """
    for block in document.blocks {
      let outcome = try await Outcome.of(
        URL(fileURLWithPath: "/bin/sh"), ["-c", start + block.text], in: folder.folder,
        environment: ["program": Executable.url.path, "DISTCHECK_CACHE": Workspace.documentCache.path],
        limit: .seconds(1_800))
      #expect(outcome.code == 0, "\(document.name):\(block.line)\n\(outcome.errors)")
      if let text = block["prints"] { #expect(outcome.output.contains(text), "\(document.name):\(block.line)") }
    }
  }

  @Test func otherBlocksNameWhatRunsThem() throws {
    for document in try Self.documents({ $0["by"] != nil }) {
      for name in document.blocks.compactMap({ $0["by"] }) {
        #expect(
          FileManager.default.fileExists(atPath: Package.root.appending(path: name).path), "\(document.name): \(name)")
      }
    }
  }

  /// This also covers commands in sentences and tables, and those that only run nightly.
  @Test func optionsFilesAndModelsExist() async throws {
    let dump = try await Outcome.of(Executable.url, ["--experimental-dump-help"], in: Package.root).output
    let options = Set(
      dump.matches(of: /"name" : "([a-z0-9-]+)"/).map { "--\($0.1)" } + ["--generate-completion-script"])
    for name in try Package.markdownFiles() where name != "CHANGELOG.md" && !name.hasPrefix("Tests/PromiseTests") {
      let text = try String(contentsOf: Package.root.appending(path: name), encoding: .utf8)
      for command in text.matches(of: /(?m)(?:^|`|\$ |run |-n \d+ )distcheck ([^`#|\n]*)/).map(\.1) {
        for option in command.matches(of: /(?:^| )(--[a-z-]+)/).map({ String($0.1) }) {
          #expect(options.contains(option), "\(name): distcheck \(command)")
        }
        guard let path = command.firstMatch(of: /(?:^| )((?:Specs|Examples)\/(?:\w+\/)?[a-z0-9-]+\.swift)/)?.1 else {
          continue
        }
        let source = try? SpecificationIndexTests.source(at: Package.root.appending(path: path))
        #expect(source != nil, "\(name): \(path)")
        if let source, !command.hasPrefix("history"),
          let model = command.firstMatch(of: /--model (?:"([^"]+)"|([a-z]\w*))/)
        {
          let wanted = try #require(model.1 ?? model.2)
          #expect(
            try SpecificationIndexTests.models(in: source).contains { wanted.wholeMatch(of: $0.name) != nil },
            "\(name): \(path) has no model \(wanted)")
        }
      }
    }
  }
}
