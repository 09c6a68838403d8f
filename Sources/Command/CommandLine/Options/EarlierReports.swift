import Foundation

/// The report files that a command line names, as an earlier run has left them.
///
/// They are removed before the command starts. A run that ends early, even by a signal, then leaves no report, instead
/// of one that shows an earlier run's pass.
struct EarlierReports {
  /// For each option, texts of which every report in its format contains at least one.
  private static let marks: [OptionName: [String]] = [
    .html: ["<!doctype html", "<!DOCTYPE html"], .junit: ["<testsuites"], .sarif: ["sarif-schema", "sarif-2.1.0"],
    .markdown: ["| model | result | states | time |"], .codeQuality: [#""check_name":"distcheck/"#],
    .svg: ["<svg"], .plot: ["<svg"], .traceTo: [],
  ]

  private var files: [ReportOptions.File] = []

  /// Reads the arguments itself, because the parser returns nothing for an invalid command line.
  init(namedIn arguments: [String]) {
    var inputs: [String] = []
    var rest: ArraySlice<String> = arguments[...]
    while let argument = rest.popFirst(), argument != "--" {
      let parts: [Substring] = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard let option = Self.marks.keys.first(where: { $0.description == parts[0] }) else {
        inputs += [argument] + parts.dropFirst().map(String.init)
        continue
      }
      if let path = parts.count == 2 ? String(parts[1]) : rest.popFirst() { files.append((option, path)) }
    }

    inputs += rest
    files.removeAll { file in
      file.path.hasSuffix(".swift") && file.option != .traceTo || ReportOptions.isStream(file.path)
        || file.path.hasPrefix("/proc/") || ReportOptions.isInput(file.path, among: inputs)
    }
  }

  func remove() { for file in files { Self.remove(file.path) } }

  /// Removes only the files that contain a report. On an invalid command line, such as `history --junit run.edn`, an
  /// input may have been taken for the option's value.
  func removeRecognised() {
    for (option, path) in files {
      guard let data = try? Data(contentsOf: URL(filePath: path), options: .mappedIfSafe) else { continue }
      let isEmptyList: Bool = option == .codeQuality && data == Data("[]\n".utf8)
      if isEmptyList || Self.marks[option, default: []].contains(where: { data.range(of: Data($0.utf8)) != nil }) {
        Self.remove(path)
      }
    }
  }

  private static func remove(_ path: String) {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return }
    // In a read-only folder, the file can only be emptied.
    if unlink(path) != 0 { _ = truncate(path, 0) }
  }
}
