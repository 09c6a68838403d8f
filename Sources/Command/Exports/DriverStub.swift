import DistCheckReporting

/// The source code of a skeleton driver. It runs unchanged, and has a branch to fill in for each action.
package enum DriverStub: String, CaseIterable, Sendable {
  case python, go, rust, java, javascript, swift

  private var template: [UInt8] {
    switch self {
    case .python: PackageResources.python_stub
    case .go: PackageResources.go_stub
    case .rust: PackageResources.rust_stub
    case .java: PackageResources.java_stub
    case .javascript: PackageResources.javascript_stub
    case .swift: PackageResources.swift_stub
    }
  }

  /// - Parameter examples: An object with an example `state`, and the `actions` with example arguments.
  package func text(for specification: String, examples: JSON) -> String {
    // Java interprets Unicode escapes even inside comments.
    func comment(_ text: String) -> String { text.visible().replacing("\\u", with: "\\ u") }
    let values = ["specification": comment(specification.shellPath), "state": comment(examples["state"].description)]
    var text = ""
    var repeated = ""
    for line in decoded(template).split(separator: "\n", omittingEmptySubsequences: false).dropLast() {
      guard !line.contains("{{action}}"), !line.contains("{{arguments}}") else {
        repeated += line + "\n"
        continue
      }
      for action in examples["actions"].members where !repeated.isEmpty {
        let arguments = action.value.isNull ? "[...]" : comment(action.value.description)
        text += filled(Array(repeated.utf8), ["action": JSON.string(action.key).description, "arguments": arguments])
      }
      text += filled(Array(line.utf8), values) + "\n"
      repeated = ""
    }
    return text
  }
}
