import CDistCheckCommand

// `CCommand/resources.c` embeds the files of `Resources`.

extension HTMLPage {
  /// The style sheet of the page.
  package static let style = String(cString: cc_report_css)

  /// The JavaScript class `Viewer`, which shows one trace, with its helpers. It reads `height`, the minimum height of a
  /// step in pixels, and calls `choose` when the user selects a step.
  package static let viewer = String(cString: cc_tables_js) + String(cString: cc_viewer_js)

  static let script = viewer + String(cString: cc_report_js)

  /// The hash of `script`, which the content security policy allows to run. When a script changes, `HTMLTests` fails and
  /// prints the new hash.
  static let scriptHash = "sha256-+aW5MhpDdRGXxHz6CXAbGIC3XW2RCMhkVXJpvP6QQQQ="
}

/// The files that `distcheck explore` serves, in addition to `HTMLPage.viewer`.
package enum ExplorerPage {
  package static let markup = String(cString: cc_explorer_html)
  package static let style = HTMLPage.style + String(cString: cc_explorer_css)
  package static let script = String(cString: cc_explorer_js)
}

/// Replaces each `{{name}}` in a template with its value. There is only one pass, so braces in a value are left
/// unchanged.
func filled(_ template: String, _ values: [String: String]) -> String {
  template.replacing(/\{\{(\w+)\}\}/) { match -> String in
    guard let value = values[String(match.output.1)] else { preconditionFailure("no value for \(match.output.0)") }
    return value
  }
}
