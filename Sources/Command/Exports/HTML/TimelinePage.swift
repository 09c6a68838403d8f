import CDistCheckCommand
import DistCheckReporting
import DistCheckXML

/// The pages of `verify` and `history`: the verdict, and a lane with the events of each process.
package enum TimelinePage {
  private typealias Point = (x: Int, y: Int)

  private static let laneWidth = 230
  private static let boxWidth = 200
  private static let boxHeight = 36
  private static let rowHeight = 46
  private static let labelHeight = 13
  private static let top = 36

  package static func text(of report: VerificationReport) -> String {
    let explanation = report.rejection?.text(.plain, in: report.specification, withFile: true).dropFirst()
      .map { String($0.dropFirst(2)).escapedForXML() }.joined(separator: "\n")
    let remarks = (report.fileLines + report.remarks).map { "<li>\($0.escapedForXML())</li>" }
    let title = report.headline(.plain)
    let body = """
      <h1 class="\(report.verdict.rawValue)">\(title.escapedForXML())</h1>
      \(explanation.map { "<h2>Why</h2>\n<pre>\($0)</pre>" } ?? "")
      <ul>
      \(remarks.joined(separator: "\n"))
      </ul>
      <h2>The last events</h2>
      <p>Events run from top to bottom, in the order that fits the specification best. An arrow is a message, or an ordering
      that the vector clocks imply. Its label names the log line that it comes from. Hover over an event to see its whole
      log line.</p>
      <div class="events">
      \(diagram(report.timeline))
      </div>
      """
    return page(title: title, body: body)
  }

  /// - Parameter sections: The markup for each history that was checked.
  package static func text(of run: Run, sections: [String]) -> String {
    let errors = run.models.filter { $0.status == .notChecked }.map { "<h1>\($0.verdict.escapedForMarkup)</h1>" }
    let files = run.models.map(\.specification).groups { $0 }.map(\.key)
    let title = files.count == 1 ? files[0] : "\(grouped(files.count)) histories"
    return page(title: "\(title) – distcheck", body: (errors + sections).joined(separator: "\n"))
  }

  private static func page(title: String, body: String) -> String {
    let style = HTMLPage.style + String(cString: cc_timeline_css)
    return filled(String(cString: cc_timeline_html), ["title": title.escapedForXML(), "style": style, "body": body])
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
    for (moment, centre) in zip(moments, centres) {
      let causes = moment.causes.map { (centre: centres[$0], place: moments[$0].place) }
      parts += arrows(from: causes.filter { $0.centre.x < centre.x }, to: centre, direction: 1)
      parts += arrows(from: causes.filter { $0.centre.x >= centre.x }, to: centre, direction: -1)
    }
    return (parts + ["</svg>"]).joined(separator: "\n")
  }

  /// Draws the arrows that reach an event from one side, each labelled with the log line that it comes from. The arrows
  /// arrive from above, so their labels are stacked below the arrowhead.
  ///
  /// - Parameter direction: 1 if the arrows point to the right, and -1 if they point to the left.
  private static func arrows(
    from causes: [(centre: Point, place: VerificationReport.Place)], to centre: Point, direction: Int
  ) -> [String] {
    let edge = direction * boxWidth / 2
    let tip = centre.x - edge
    let labelX = tip - 6 * direction
    let side = direction > 0 ? "left" : "right"

    var parts: [String] = []
    for (index, cause) in causes.enumerated() {
      let ends = #"x1="\#(cause.centre.x + edge)" y1="\#(cause.centre.y)" x2="\#(tip)" y2="\#(centre.y)""#
      parts.append(#"<line class="arrow" \#(ends) marker-end="url(#head)"/>"#)

      let source = shortened("\(cause.place.file):\(cause.place.line)", keepsEnd: true)
      let labelY = centre.y + (index + 1) * labelHeight
      parts.append(#"<text class="label \#(side)" x="\#(labelX)" y="\#(labelY)">from \#(source)</text>"#)
    }
    return parts
  }

  private static func box(_ moment: VerificationReport.Moment, at centre: Point) -> String {
    let remark =
      switch moment.kind {
      case .fits: ""
      case .skipped: ", skipped"
      case .blamed: ", likely cause"
      case .stuck: ", does not fit"
      case .waits: ", waiting"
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

  private static func shortened(_ text: String, keepsEnd: Bool = false) -> String {
    (text.count <= 26 ? text : keepsEnd ? "…" + text.suffix(25) : text.prefix(25) + "…").escapedForXML()
  }
}
