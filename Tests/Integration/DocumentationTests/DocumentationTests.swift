import Foundation
import TestSupport
import Testing

/// Runs the documentation's examples in order, with the real executable. A code block's tag says how it is tested:
///
/// - `swift file=NAME`: the block is the whole file NAME, until a later block with that name replaces it.
/// - `swift`, containing a specification: the block is checked as a separate file. `exit=12` sets the expected exit
///   code, which is 0 by default.
/// - Any other `swift` block: its lines must occur in this order in a Swift file of the document or the package.
/// - `console`, beginning with `$ distcheck …`: the block shows a command, its standard output and then its standard
///   error. `exit=12` sets the expected exit code, and the line `…` matches any lines. Times, memory sizes and replay
///   tokens are not compared. A block marked `nightly` is too slow without the optimiser, and may only refer to files
///   in the package.
/// - `json` after a `console` block: the block must match the object that the command printed, apart from
///   time and memory.
/// - Any language with `of=FILE`: the lines must appear consecutively in that file of the package.
///
/// `ShellBlockTests` runs the `sh` blocks. A file that no command mentions is checked by itself, and must
/// give exit code 0.
@Suite(.timed) struct DocumentationTests {
  private static let tutorial = "Documentation/FirstSpec.md"

  @Test func theTutorialSaysWhatHappens() async throws {
    try await saysWhatHappens(try #require(Document.all().first { $0.name == Self.tutorial }))
  }

  @Test(.needs(.python), arguments: try Document.all().filter { $0.needsPython })
  func pagesWithPythonSayWhatHappens(_ document: Document) async throws { try await saysWhatHappens(document) }

  @Test(arguments: try Document.all().filter { $0.name != tutorial && !$0.needsPython })
  func saysWhatHappens(_ document: Document) async throws {
    let folder = try Workspace.forDocuments()
    var files: [String: String] = [:]
    var unchecked: Set<String> = []
    var printed = ""

    func checkAlone(_ names: Set<String>) async throws {
      for name in names.sorted() {
        let run = try await folder.distcheck([name])
        #expect(run.status == 0, "\(document.name): \(name)\n\(run.output)")
      }
    }

    for block in document.blocks {
      if let name = block["of"] {
        let source = try String(contentsOf: Package.root.appending(path: name), encoding: .utf8)
        #expect(source.contains(block.text), "\(document.name):\(block.line): these lines are not in \(name)")
      } else if block.language == "swift", let name = block["file"] {
        if unchecked.contains(name) { try await checkAlone([name]) }
        try folder.write(name, block.text)
        files[name] = block.text
        unchecked.insert(name)
      } else if block.language == "swift", block.text.contains(": Specification {") {
        try folder.write("snippet.swift", block.text)
        let run = try await folder.distcheck(["snippet.swift"])
        #expect(run.status == block.status, "\(document.name):\(block.line)\n\(run.output)")
      } else if block.language == "swift" {
        let sources = try files.values.map(trimmedLines) + Package.swiftSources.get()
        let fragment = trimmedLines(block.text)
        #expect(
          sources.contains { contains($0, lines: fragment) },
          "\(document.name):\(block.line): these lines are in no Swift file")
      } else if let arguments = block.command, !block.isNightly {
        unchecked.subtract(arguments)
        printed = try await run(block, of: document, in: folder)
      } else if block.language == "json", !printed.isEmpty {
        #expect(
          try object(block.text) == object(printed), "\(document.name):\(block.line): it prints\n\(printed)")
      }
    }

    try await checkAlone(unchecked)
  }

  @Test(.needs(.nightly), arguments: try Document.all().filter { !$0.longTranscripts.isEmpty })
  func longCommandsSayWhatHappens(_ document: Document) async throws {
    let folder = try Workspace.forDocuments()
    for block in document.longTranscripts { _ = try await run(block, of: document, in: folder) }
  }

  /// Runs a block's command, compares its exit code and output with the block, and returns the output.
  private func run(_ block: Document.Block, of document: Document, in folder: Workspace) async throws -> String {
    let run = try await folder.distcheck(try #require(block.command))
    #expect(run.status == block.status, "\(document.name):\(block.line)\n\(run.output)")
    #expect(
      agree(shown: lines(block.text.drop { $0 != "\n" }), printed: lines(run.output[...])),
      "\(document.name):\(block.line): it prints\n\(run.output)")
    return run.output
  }
}

extension Document {
  fileprivate var needsPython: Bool { blocks.contains { $0.command?.contains("python3") == true } }
  fileprivate var longTranscripts: [Block] { blocks.filter { $0.isNightly && $0.language != "sh" } }
}

/// Every page is in the manual's index, and no link is broken.
@Suite(.timed) struct LinkTests {
  @Test func theManualsIndexListsEveryPage() throws {
    let rows = try prose(of: Package.root.appending(path: "Documentation/README.md"))
    let targets = rows.filter { $0.hasPrefix("- ") }.flatMap(links).filter { !$0.hasPrefix("../") }
    let pages = try Document.all().map(\.name).filter { !$0.hasSuffix("README.md") }
    #expect(targets.map { "Documentation/\($0)" }.sorted() == pages)
  }

  @Test(arguments: try Package.markdownFiles())
  func relativeLinksResolve(_ name: String) throws {
    let file = Package.root.appending(path: name)
    for link in try prose(of: file).flatMap(links) where !link.contains("://") {
      let parts = link.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      let target = parts[0].isEmpty ? file : file.deletingLastPathComponent().appending(path: parts[0])
      let exists = FileManager.default.fileExists(atPath: target.path)
      #expect(exists, "\(name): \(link) names no file")
      if exists, parts.count == 2 {
        let headings = try prose(of: target).filter { $0.hasPrefix("#") }
        #expect(headings.map(anchor).contains(parts[1]), "\(name): \(link) names no heading")
      }
    }
  }

  /// The lines of a Markdown file outside its code blocks.
  private func prose(of file: URL) throws -> [String] {
    var isInBlock = false
    var lines: [String] = []
    for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n") {
      if line.hasPrefix("```") {
        isInBlock.toggle()
      } else if !isInBlock {
        lines.append(String(line))
      }
    }
    return lines
  }

  /// The targets of a line's links and images. Inline code such as `handlers[i](s)` is not a link.
  private func links(in line: String) -> [String] {
    // Compiling the regular expressions for every line would take seconds.
    guard line.contains("](") else { return [] }

    return line.replacing(#/`[^`]*`/#, with: "").matches(of: #/\]\(([^)\s]+)\)/#).map { String($0.output.1) }
  }

  /// The link anchor that hosts such as GitHub generate for a heading.
  private func anchor(of heading: String) -> String {
    let title = heading.drop { $0 == "#" || $0 == " " }.lowercased()
    return title.filter { $0.isLetter || $0.isNumber || "_- ".contains($0) }.replacing(" ", with: "-")
  }
}

// MARK: Comparison

private func trimmedLines(_ text: String) -> [String] {
  text.components(separatedBy: "\n").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
}

/// Whether the lines of a fragment occur in a source in this order, possibly with other lines between them.
private func contains(_ source: [String], lines fragment: [String]) -> Bool {
  var rest = source[...]
  return fragment.allSatisfy { line in
    guard let place = rest.firstIndex(of: line) else { return false }
    rest = rest[(place + 1)...]
    return true
  }
}

/// Splits output into lines, with placeholders for the values that vary between runs.
private func lines(_ text: Substring) -> [String] {
  let stable = text.replacing(/\d+ min \d+ s|\d+\.\d+ s\b/, with: "TIME")
    .replacing(/\d+(\.\d+)? [kMG]B/, with: "MEMORY")
    .replacing(/[\d,]+ steps\/s/, with: "RATE")
    .replacing(/"seconds":[^,\n]+/, with: "\"seconds\":TIME")
    .replacing(/"peakMemoryBytes":\d+/, with: "\"peakMemoryBytes\":MEMORY")
    .replacing(/\ +/, with: " ")

  var lines = stable.components(separatedBy: "\n").map { $0.trimmingCharacters(in: .whitespaces) }
  while lines.last == "" { lines.removeLast() }
  while lines.first == "" { lines.removeFirst() }
  return lines
}

/// Whether the actual output matches the documented output, in which `…` matches any lines.
private func agree(shown: [String], printed: [String]) -> Bool {
  guard let place = shown.firstIndex(of: "…") else { return shown == printed }
  guard printed.starts(with: shown[..<place]) else { return false }
  let rest = Array(shown[(place + 1)...])
  return (place...max(place, printed.count)).contains { agree(shown: rest, printed: Array(printed.dropFirst($0))) }
}

/// Parses a JSON object, and removes the values that vary between runs.
private func object(_ text: String) throws -> NSDictionary {
  var object = try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any] ?? [:]
  object["seconds"] = nil
  object["peakMemoryBytes"] = nil
  return object as NSDictionary
}

// MARK: Documents

struct Document: CustomTestStringConvertible, Sendable {
  var name: String
  var blocks: [Block]

  struct Block: Sendable {
    var line: Int
    var info: [String]
    var text: String

    var language: String { info.first ?? "" }
    var isNightly: Bool { info.contains("nightly") }
    var status: Int32 { self["exit"].flatMap { Int32($0) } ?? 0 }

    subscript(key: String) -> String? {
      info.first { $0.hasPrefix("\(key)=") }.map { String($0.dropFirst(key.count + 1)) }
    }

    /// The arguments of `$ distcheck …`.
    var command: [String]? {
      guard language == "console", let match = text.prefixMatch(of: /\$ (?:swift run -c release )?distcheck (.*)/)
      else { return nil }
      return match.output.1.matches(of: /"([^"]*)"|\S+/).map { String($0.output.1 ?? $0.output.0) }
    }
  }

  var testDescription: String { name }

  /// README.md and the pages in Documentation.
  static func all() throws -> [Document] {
    try Package.markdownFiles().filter { $0 == "README.md" || $0.hasPrefix("Documentation/") }.map(Document.init)
  }

  fileprivate static func blocks(of markdown: String) -> [Block] {
    var blocks: [Block] = []
    var open: Block?
    for (index, line) in markdown.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
      if line.hasPrefix("```") {
        if let block = open {
          blocks.append(block)
          open = nil
        } else {
          open = Block(line: index + 1, info: line.dropFirst(3).split(separator: " ").map(String.init), text: "")
        }
      } else {
        open?.text += line + "\n"
      }
    }
    return blocks
  }
}

extension Document {
  /// - Parameter name: The document's path, relative to the package root.
  init(_ name: String) throws {
    let text = try String(contentsOf: Package.root.appending(path: name), encoding: .utf8)
    self.init(name: name, blocks: Self.blocks(of: text))
  }
}

enum Package {
  static let root = Checkout.root

  /// The paths of the Markdown files, relative to the package root.
  static func markdownFiles() throws -> [String] {
    var paths = try FileManager.default.contentsOfDirectory(atPath: root.path)
    for folder in ["Benchmarks", "Documentation", "Examples", "Specs", "Tests"] {
      let names = try FileManager.default.subpathsOfDirectory(atPath: root.appending(path: folder).path)
      paths += names.map { "\(folder)/\($0)" }
    }
    return paths.filter { $0.hasSuffix(".md") && !$0.contains(".build/") }.sorted()
  }

  static let swiftSources: Result<[[String]], any Error> = Result {
    try ["Specs", "Tests", "Examples"].map { root.appending(path: $0) }.flatMap { folder in
      try FileManager.default.subpathsOfDirectory(atPath: folder.path)
        .filter { $0.hasSuffix(".swift") && !$0.contains(".build/") }
        .map { trimmedLines(try String(contentsOf: folder.appending(path: $0), encoding: .utf8)) }
    }
  }
}

// MARK: Running

extension Workspace {
  static let documentCache = Executable.folder.appending(path: "test-cache")

  /// Creates a workspace with links to `Specs`, `Examples` and `Benchmarks`, so that the documented paths work in it.
  static func forDocuments() throws -> Workspace {
    let workspace = try Workspace()
    for name in ["Specs", "Examples", "Benchmarks"] {
      try FileManager.default.createSymbolicLink(
        at: workspace.folder.appending(path: name), withDestinationURL: Package.root.appending(path: name))
    }
    return workspace
  }

  /// Runs distcheck, and returns its exit code and its standard output followed by its standard error.
  func distcheck(_ arguments: [String]) async throws -> (status: Int32, output: String) {
    let outcome = try await Outcome.of(
      Executable.url, arguments, in: folder,
      environment: [
        "DISTCHECK_CACHE": Self.documentCache.path,
        // Only the blocks that are marked `nightly` need the optimiser.
        "DISTCHECK_OPTIMIZE": Scale.isNightly ? nil : "never",
      ],
      limit: .seconds(600))
    return (outcome.code, outcome.output + outcome.withoutNoticeOfOptimizing.errors)
  }
}
