import DistCheckReporting
import DistCheckXML

/// The page of `distcheck verify --html`: the verdict, and the last events of each process in its lane.
package enum TimelinePage {
  private static let (laneWidth, boxWidth, boxHeight, rowHeight, top) = (230, 200, 36, 46, 36)

  package static func text(of report: VerificationReport) -> String {
    let explanation = report.rejection?.text(.plain, in: report.specification, withFile: true).dropFirst()
      .map { String($0.dropFirst(2)).escapedForXML() }.joined(separator: "\n")
    let values: [String: String] = [
      "title": report.headline(.plain).escapedForXML(), "verdict": report.verdict.rawValue,
      "style": HTMLPage.style + decoded(PackageResources.timeline_css),
      "remarks": (report.fileLines + report.remarks).map { "<li>\($0.escapedForXML())</li>" }.joined(separator: "\n"),
      "diagram": diagram(report.timeline), "explanation": explanation.map { "<h2>Why</h2>\n<pre>\($0)</pre>" } ?? "",
    ]
    return filled(PackageResources.timeline_html, values)
  }

  private static func diagram(_ moments: [VerificationReport.Moment]) -> String {
    let lanes = Set(moments.map(\.process)).sorted()
    let centres = moments.indices.map { index in
      (
        x: lanes.firstIndex(of: moments[index].process)! * laneWidth + laneWidth / 2,
        y: top + index * rowHeight + boxHeight / 2
      )
    }
    let height = top + moments.count * rowHeight

    var parts = [
      #"<svg width="\#(lanes.count * laneWidth)" height="\#(height)" role="img" aria-label="The last events">"#,
      #"<marker id="head" markerWidth="8" markerHeight="6" refX="8" refY="3" orient="auto"><path d="M0 0L8 3L0 6z"/></marker>"#,
    ]
    for (index, lane) in lanes.enumerated() {
      let x = index * laneWidth + laneWidth / 2
      parts.append(#"<text class="process" x="\#(x)" y="16">\#(shortened(lane, keepsEnd: true))</text>"#)
      parts.append(#"<line class="lane" x1="\#(x)" y1="24" x2="\#(x)" y2="\#(height)"/>"#)
    }

    // Draw the boxes before the arrows. An arrow that passed behind a box would appear to start there.
    parts += zip(moments, centres).map { box($0, at: $1) }
    for (index, moment) in moments.enumerated() {
      for from in moment.causes.map({ centres[$0] }) {
        let (to, edge) = (centres[index], from.x < centres[index].x ? boxWidth / 2 : -boxWidth / 2)
        parts.append(
          #"<line class="arrow" x1="\#(from.x + edge)" y1="\#(from.y)" x2="\#(to.x - edge)" y2="\#(to.y)" marker-end="url(#head)"/>"#
        )
      }
    }
    return (parts + ["</svg>"]).joined(separator: "\n")
  }

  private static func box(_ moment: VerificationReport.Moment, at centre: (x: Int, y: Int)) -> String {
    let remark =
      switch moment.kind {
      case .fits: ""
      case .skipped: ", skipped"
      case .blamed: ", to blame"
      case .stuck: ", does not fit"
      case .waits: ", waits"
      }
    let whole = ["\(moment.place.file):\(moment.place.line):", moment.title, moment.place.text].compactMap { $0 }
    // If the steps are unknown, show the log line itself. Its values matter more than its punctuation.
    let title = moment.title ?? moment.place.text.filter { !"{}\"".contains($0) }
    return """
      <g class="\(moment.kind.rawValue)"><title>\(whole.joined(separator: " ").escapedForXML())</title>\
      <rect x="\(centre.x - boxWidth / 2)" y="\(centre.y - boxHeight / 2)" width="\(boxWidth)" height="\(boxHeight)" rx="5"/>\
      <text x="\(centre.x)" y="\(centre.y - 2)">\(shortened(title))</text>\
      <text class="place" x="\(centre.x)" y="\(centre.y + 12)">line \(moment.place.line)\(remark)</text></g>
      """
  }

  /// The text, truncated to fit in a box and escaped for XML.
  private static func shortened(_ text: String, keepsEnd: Bool = false) -> String {
    (text.count <= 26 ? text : keepsEnd ? "…" + text.suffix(25) : text.prefix(25) + "…").escapedForXML()
  }
}
