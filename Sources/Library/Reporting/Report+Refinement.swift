import DistCheckKernel

extension Report {
  /// A step or an initial state that the abstract specification does not allow, in the terms of that specification.
  package struct Image: Equatable, Sendable {
    /// The name of the abstract specification, such as `Consensus<2>`.
    package var specification: String = ""
    /// The changes to the abstract state. Nil for an initial state.
    package var changes: [Change]?
    package var state: JSON = .null
    /// The whole state as lines of path and text.
    package var lines: [Line] = []
  }

  /// Lines that explain why the abstract specification does not allow the last step of the trace.
  package func refusal(_ style: Style) -> [String] {
    fault == nil ? violatedProperty?.image?.refusal(style) ?? [] : []
  }
}

extension Report.Image {
  func refusal(_ style: Style) -> [String] {
    guard let changes else {
      return ["\(specification) does not allow this initial state:"] + lines.map { "  \($0.path): \($0.text)" }
    }
    return ["\(specification) does not allow the last step, which maps to:"] + changes.map { "  \($0.text(style))" }
  }

  package init(_ image: Refinement.Image) {
    specification = image.name
    changes = image.changes.map { $0.map { Report.Change($0) } }
    state = JSON(image.state)
    lines = Report.Line.all(of: image.state)
  }
}
