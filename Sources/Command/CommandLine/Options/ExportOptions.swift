import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting
import Foundation

struct ExportOptions: ParsableArguments {
  @OptionGroup var reports: ReportOptions

  @Option(
    help: ArgumentHelp("Plot distributions, and the quantities of a sweep, in an SVG file.", valueName: "file"),
    completion: .file())
  var plot: String?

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

  var files: [ReportOptions.File] {
    let own: [(OptionName, String?)] = [(.traceTo, traceTo), (.plot, plot)]
    return reports.files + own.compactMap { option, path in path.map { (option, $0) } }
  }

  func validate() throws { try ReportOptions.validate(files, obstacle: Self.obstacle) }

  static func obstacle(to path: String) -> String? {
    var status = stat()
    if stat(path, &status) == 0 { return status.st_mode & S_IFMT == S_IFREG ? nil : "is not a regular file" }
    let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
    let isFolder = stat(folder, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
    return isFolder ? nil : "the folder \(folder) does not exist"
  }

  var given: [Setting] {
    files.map { Setting($0.option, true) } + [Setting(.traceFormat, traceFormat), Setting(.problems, reports.problems)]
  }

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

  /// Returns a failure status for each export that could not be written. Each failure has already been reported.
  func write(_ given: Run) -> [Status] {
    let run = given.withRelativePaths
    var contents: [ReportOptions.Content] = []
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

    return statuses + reports.write(run, and: contents)
  }
}

extension TraceFormat: ExpressibleByArgument {}
