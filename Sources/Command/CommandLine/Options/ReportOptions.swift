import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting
import Foundation

struct ReportOptions: ParsableArguments {
  typealias File = (option: OptionName, path: String)
  /// An option, its file if it was given, and the text for that file.
  typealias Content = (option: OptionName, path: String?, text: () -> String)

  @Option(
    help: ArgumentHelp("Write an HTML report with the verdicts, and diagrams that explain them.", valueName: "file"),
    completion: .file())
  var html: String?

  @Option(
    help: ArgumentHelp("Write the results as JUnit XML, for CI systems.", valueName: "file"),
    completion: .file())
  var junit: String?

  @Option(
    help: ArgumentHelp("Write the problems found as SARIF, for code scanning and editors.", valueName: "file"),
    completion: .file())
  var sarif: String?

  @Option(
    help: ArgumentHelp("Write the results and the problems found as Markdown.", valueName: "file"),
    completion: .file())
  var markdown: String?

  @Option(
    help: ArgumentHelp("Write the problems found as a GitLab Code Quality report.", valueName: "file"),
    completion: .file())
  var codeQuality: String?

  @Flag(help: "Print problems to standard error in compiler format (FILE:LINE: error: …), for use in editors.")
  var problems = false

  var files: [File] {
    let all: [(OptionName, String?)] = [
      (.html, html), (.junit, junit), (.sarif, sarif), (.markdown, markdown), (.codeQuality, codeQuality),
    ]
    return all.compactMap { option, path in path.map { (option, $0) } }
  }

  /// Refuses a file that cannot be written, so that this is reported before a long search and not after it.
  static func validate(_ files: [File], obstacle: (String) -> String?) throws {
    for (index, file) in files.enumerated() {
      let name = "\(file.option) \(file.path)"
      if file.path.isEmpty { throw ValidationError("\(file.option): the file name is empty") }
      if let other = files[..<index].first(where: { $0.path == file.path }) {
        throw ValidationError("\(name): \(other.option) already writes to this file")
      }
      if let obstacle = obstacle(file.path) { throw ValidationError("\(name): \(obstacle)") }
    }
  }

  func validate(inputs: [String]) throws {
    try Self.validate(files) { path in
      if Self.isInput(path, among: inputs) { return "would overwrite an input" }
      return Self.isStream(path) ? nil : ExportOptions.obstacle(to: path)
    }
  }

  static func isInput(_ path: String, among inputs: [String]) -> Bool {
    func resolved(_ path: String) -> String { URL(filePath: path).resolvingSymlinksInPath().path }
    return inputs.contains { resolved($0) == resolved(path) }
  }

  /// Whether a path names a device or a pipe, such as `/dev/stdout`, which must be written to instead of replaced.
  static func isStream(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && [S_IFCHR, S_IFIFO].contains(status.st_mode & S_IFMT)
      || path.hasPrefix("/dev/std") || path.hasPrefix("/dev/fd/")
  }

  /// Writes the requested reports. Under GitHub Actions, it also writes annotations and the job summary.
  ///
  /// - Parameter others: The files of further options.
  /// - Returns: A failure status for each file that could not be written. Each failure has already been reported.
  func write(_ run: Run, and others: [Content] = []) -> [Status] {
    let contents: [Content] = [
      (.html, html, { run.makePage?() ?? HTMLPage(run).text }), (.junit, junit, { run.junit }),
      (.sarif, sarif, { run.sarif(version: Product.version) }), (.markdown, markdown, { run.markdown() }),
      (.codeQuality, codeQuality, { run.codeQuality }),
    ]

    var statuses: [Status] = []
    for case (let option, let path?, let text) in contents + others {
      do { try write(Data(text().utf8), to: path, of: option) } catch {
        Terminal.complain(error.message)
        statuses.append(.internalError)
      }
    }

    if problems { for line in run.problems { Terminal.passOn(line) } }
    tellGitHub(run)
    return statuses
  }

  private func write(_ data: Data, to path: String, of option: OptionName) throws(CommandError) {
    guard Self.isStream(path) else { return try writeOutput(data, to: path, of: "\(option)") }
    do { try data.write(to: URL(filePath: path)) } catch {
      throw CommandError(.internalError, "\(option) \(path): cannot be written: \(systemReason(error))")
    }
  }

  private func tellGitHub(_ run: Run) {
    let environment = ProcessInfo.processInfo.environment
    guard Terminal.isInGitHubActions, !run.models.isEmpty else { return }
    run.annotations.forEach(Terminal.tellGitHub)
    guard let path = environment["GITHUB_STEP_SUMMARY"], let file = FileHandle(forWritingAtPath: path) else { return }
    // A step's summary is limited to 1 MiB, and GitHub rejects a larger one entirely.
    let used = (try? file.seekToEnd()) ?? 0
    try? file.write(contentsOf: Data(run.markdown(limit: 1_000_000 - Int(min(used, 1_000_000))).utf8))
  }
}

extension Run {
  /// Tools that show findings next to source lines need relative paths, but `resume` has absolute ones.
  var withRelativePaths: Run {
    var run = self
    let here = FileManager.default.currentDirectoryPath + "/"
    func relative(_ path: String) -> String { String(path.trimmingPrefix(here)) }
    for (index, model) in run.models.enumerated() {
      run.models[index].specification = relative(model.specification)
      for (number, finding) in model.findings.enumerated() {
        run.models[index].findings[number].file = finding.file.map { relative(Self.withoutDetours($0)) }
      }
    }
    for (index, gap) in run.gaps.enumerated() { run.gaps[index].file = relative(gap.file) }
    return run
  }

  /// A companion can have a path such as `Specs/../Sources/Lock.swift`, which matches no file of a pull request.
  private static func withoutDetours(_ path: String) -> String {
    guard path.contains("/../"), !path.hasPrefix("../"), let resolved = realpath(path, nil) else { return path }
    defer { free(resolved) }
    return String(cString: resolved)
  }
}
