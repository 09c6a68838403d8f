import Foundation

/// Runs third-party parsers in Python, if they are installed.
package enum Python {
  /// Whether a module can be imported.
  package static func has(_ module: String) async -> Bool { (try? await run("import \(module)", on: ""))?.code == 0 }

  /// Writes `text` to a file and runs a Python program, which finds the file's path in the variable `file`.
  package static func run(_ program: String, on text: String, named name: String = "input") async throws -> Outcome {
    let workspace = try Workspace()
    let file = try workspace.write(name, text)
    return try await Outcome.of(
      URL(fileURLWithPath: "/usr/bin/env"), ["python3", "-c", "import sys; file = sys.argv[1]\n\(program)", file.path],
      in: workspace.folder)
  }
}
