import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting
import Foundation

/// The options that export results to files, shared by every command that runs models.
struct ExportOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Write an HTML report with verdicts, coverage and traces that you can step through.", valueName: "file"),
    completion: .file())
  var html: String?

  @Option(
    help: ArgumentHelp("Plot distributions, and the quantities of a sweep, in an SVG file.", valueName: "file"),
    completion: .file())
  var plot: String?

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

  @Option(
    help: ArgumentHelp(
      """
      Write the counterexample as text, json, itf, itf-py, mermaid, plantuml, shiviz, dot, markdown or scenario. It \
      goes to the --trace-to file, or else replaces the report on standard output.
      """,
      valueName: "format"))
  var traceFormat: TraceFormat?

  @Option(
    help: ArgumentHelp("Write the counterexample to this file, as text unless --trace-format says otherwise."),
    completion: .file())
  var traceTo: String?

  @Flag(help: "Show traces as sequence diagrams, with a column for each process and an arrow for each message.")
  var lanes = false

  @Flag(help: "Print problems to standard error in compiler format (FILE:LINE: error: …), for use in editors.")
  var problems = false

  /// The output file of each option that was given.
  var files: [(option: OptionName, path: String)] {
    let all: [(OptionName, String?)] = [
      (.html, html), (.junit, junit), (.sarif, sarif), (.markdown, markdown),
      (.codeQuality, codeQuality), (.traceTo, traceTo), (.plot, plot),
    ]
    return all.compactMap { option, path in path.map { (option, $0) } }
  }

  /// A file that cannot be written is reported before a long search, not after it.
  func validate() throws {
    for (index, file) in files.enumerated() {
      let name = "\(file.option) \(file.path)"
      if file.path.isEmpty { throw ValidationError("\(file.option): the file name is empty") }
      if let other = files[..<index].first(where: { $0.path == file.path }) {
        throw ValidationError("\(name): \(other.option) already writes to this file")
      }
      if let obstacle = Self.obstacle(to: file.path) { throw ValidationError("\(name): \(obstacle)") }
    }
  }

  static func obstacle(to path: String) -> String? {
    var status = stat()
    if stat(path, &status) == 0 { return status.st_mode & S_IFMT == S_IFREG ? nil : "is not a regular file" }
    let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
    let isFolder = stat(folder, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
    return isFolder ? nil : "the folder \(folder) does not exist"
  }

  /// The export options as settings, for checking conflicts with other options.
  var given: [Setting] {
    files.map { Setting($0.option, true) } + [Setting(.traceFormat, traceFormat), Setting(.problems, problems)]
  }

  /// Whether standard output is reserved for the counterexample.
  var takesOutput: Bool { traceFormat != nil && traceTo == nil }

  /// Whether traces are used for anything other than the usual text output.
  var readsTraces: Bool { lanes || given.contains(where: \.isGiven) || Terminal.isInGitHubActions }

  func textOptions(isFull: Bool, showsCoverage: Bool) -> TextRecorder.Options {
    var options = TextRecorder.Options()
    options.isFull = isFull
    options.showsCoverage = showsCoverage
    options.columns = Terminal.columns
    if lanes {
      options.drawing = { trace, indent in
        var trace = trace
        if isFull { trace.presentation.irrelevant = [] }
        return trace.lanes(width: Terminal.columns - indent)
      }
    }
    return options
  }

  // MARK: Writing

  /// Writes all requested exports. Under GitHub Actions, it also writes annotations and the job summary.
  ///
  /// - Returns: A failure status for each export that could not be written. Each failure has already been reported.
  func write(_ run: Run) -> [Status] {
    var run = run
    // Tools that show findings next to source lines need relative paths, but `resume` has absolute ones.
    let here = FileManager.default.currentDirectoryPath + "/"
    func relative(_ path: String) -> String { String(path.trimmingPrefix(here)) }
    for (index, model) in run.models.enumerated() {
      run.models[index].specification = relative(model.specification)
      for (number, finding) in model.findings.enumerated() {
        run.models[index].findings[number].file = finding.file.map(relative)
      }
    }
    for (index, gap) in run.gaps.enumerated() { run.gaps[index].file = relative(gap.file) }

    var contents: [(OptionName, String?, () -> String)] = [
      (.html, html, { HTMLPage(run).text }), (.junit, junit, { run.junit }),
      (.sarif, sarif, { run.sarif(version: Product.version) }), (.markdown, markdown, { run.markdown() }),
      (.codeQuality, codeQuality, { run.codeQuality }),
    ]
    if traceFormat != nil || traceTo != nil {
      if let trace = run.trace {
        let text = (traceFormat ?? .text).text(trace)
        if takesOutput {
          Terminal.put(text: text, isJSON: traceFormat?.isJSON ?? false)
        } else {
          contents.append((.traceTo, traceTo, { text }))
        }
      } else {
        Terminal.complain("there is no counterexample to write")
      }
    }

    var statuses: [Status] = []
    if plot != nil, case let drawing = Plot(run) {
      if drawing.isEmpty {
        Terminal.complain(
          """
          --plot: there is nothing to draw; a plot needs a Distribution, or a quantity and a sweep such as \
          -D loss=0,0.1
          """)
        statuses.append(.usage)
      } else {
        contents.append((.plot, plot, { drawing.svg }))
      }
    }

    for case (let option, let path?, let text) in contents {
      do { try writeOutput(Data(text().utf8), to: path, of: "\(option)") } catch {
        Terminal.complain(error.message)
        statuses.append(.internalError)
      }
    }

    if problems { for line in run.problems { Terminal.passOn(line) } }
    tellGitHub(run)
    return statuses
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

extension TraceFormat: ExpressibleByArgument {}
