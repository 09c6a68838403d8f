import DistCheckXML

extension HistoryReport {
  /// A picture of each violation, or of the history if there is none. Processes are lanes, and operations are bars over
  /// time.
  ///
  /// The picture is self-contained, and has colours for both light and dark backgrounds.
  package var svg: String {
    var picture = Picture()
    picture.heading("\(file): \(conclusion)")
    let boundaries = boundaries
    if boundaries.isEmpty {
      picture.draw(TimeLine(history, core: []), history, edges: [])
    }
    for boundary in boundaries.prefix(6) {
      let anomaly = boundary.violation.anomaly.map { " (\($0))" } ?? ""
      picture.title("Violates \(enumerated(boundary.models.map(title)))\(anomaly)")
      picture.paragraph(sentence(boundary.violation.summaryBesideEdges))
      if let orders = orders(of: boundary.violation) { picture.paragraph(orders) }
      picture.draw(TimeLine(history, core: boundary.violation.core), history, edges: boundary.violation.edges)
    }
    return picture.finished
  }

  private func sentence(_ text: String) -> String {
    text.prefix(1).uppercased() + text.dropFirst() + (text.hasSuffix(".") ? "" : ".")
  }
}

/// Builds the text of an SVG image from top to bottom.
private struct Picture {
  private var body = ""
  private var y = 16.0
  private var width = 640.0

  private static let margin = 16.0
  private static let lineHeight = 16.0

  /// The style sheet, without the line feed that ends its file.
  private static let style = String(decoding: PackageResources.history_css.dropLast(), as: UTF8.self)

  mutating func heading(_ text: String) { add(text, "h", height: 24, size: 9.6, limit: 90) }
  mutating func title(_ text: String) {
    y += 16
    add(text, "t", height: 22, size: 8.4, limit: 100)
  }
  mutating func paragraph(_ text: String) { add(text, "p", height: 18, size: 7.2, limit: 120) }

  private mutating func add(_ text: String, _ kind: String, height: Double, size: Double, limit: Int) {
    // Wrap long sentences here, since SVG does not.
    var rows = [""]
    for word in text.split(separator: " ") {
      if rows[rows.count - 1].count + word.count > limit { rows.append("") }
      rows[rows.count - 1] += (rows[rows.count - 1].isEmpty ? "" : " ") + word
    }
    for row in rows {
      write(row, Self.margin, y + height - 8, kind)
      width = max(width, Double(row.count) * size + 2 * Self.margin)
      y += height
    }
  }

  private mutating func write(_ text: String, _ x: Double, _ y: Double, _ kind: String = "") {
    let kind = kind.isEmpty ? "" : " class=\"\(kind)\""
    body += "<text x=\"\(rounded(x))\" y=\"\(rounded(y))\"\(kind)>\(text.escapedForXML())</text>\n"
  }

  mutating func draw(_ timeLine: TimeLine, _ history: RecordedHistory, edges: [Violation.Edge]) {
    let names = timeLine.lanes.map { "process \(history.processes[$0])" }
    let left = Self.margin + Double(names.map(\.count).max() ?? 0) * TimeLine.characterWidth + 12
    let isNamed = history.hasTransactions
    func rows(_ bar: TimeLine.Bar) -> Int { bar.text.count + (isNamed && bar.isInCore ? 1 : 0) }
    var boxes = timeLine.bars.map { bar in
      Box(
        lane: bar.lane, x: left + bar.left, width: bar.right - bar.left, height: Double(rows(bar)) * Self.lineHeight + 8
      )
    }

    let barIndices = Dictionary(uniqueKeysWithValues: timeLine.bars.enumerated().map { ($1.operation, $0) })
    let arrows = edges.enumerated().filter { barIndices[$1.from] != nil && barIndices[$1.to] != nil }
    let routes = ArrowRoutes(boxes, ends: arrows.map { (barIndices[$1.from]!, barIndices[$1.to]!) })

    // A lane is as high as its highest bar, and has room for arrows above it.
    var tops: [Double] = []
    var gutterTops: [Double] = []
    var top = y - 5
    for lane in timeLine.lanes.indices {
      gutterTops.append(top + 10)
      tops.append(top + 20 + routes.height(ofGutter: lane))
      top = tops[lane] + (boxes.filter { $0.lane == lane }.map(\.height).max() ?? 0)
    }
    for index in boxes.indices { boxes[index].y = tops[boxes[index].lane] }

    let right = left + timeLine.width
    for (lane, name) in names.enumerated() {
      write(name, Self.margin, tops[lane] + 16, "f")
      let line = lane + 1 < tops.count ? gutterTops[lane + 1] - 2 : top + 8
      body +=
        "<line x1=\"\(rounded(Self.margin))\" y1=\"\(rounded(line))\" x2=\"\(rounded(right))\" y2=\"\(rounded(line))\" class=\"l\"/>\n"
    }
    for gap in timeLine.gaps {
      let x = left + gap.x
      body +=
        "<line x1=\"\(rounded(x))\" y1=\"\(rounded(tops[0] - 4))\" x2=\"\(rounded(x))\" y2=\"\(rounded(top + 4))\" class=\"g\">"
      body += "<title>\(gap.count) left out</title></line>\n"
    }

    for (bar, box) in zip(timeLine.bars, boxes) {
      let name = isNamed && bar.isInCore ? [history.label(bar.operation)] : []
      draw(bar, box, name + bar.text, line: Int(history.span(bar.operation).line))
    }

    let paths = routes.routes(boxes, gutterTops: gutterTops)
    for corners in paths { draw(arrow: corners) }
    for (arrow, corners) in zip(arrows, paths) { draw(number: arrow.offset + 1, on: corners) }

    y = top + 18
    explain(edges, history.label)
    let unit = history.hasTransactions ? "transaction" : "operation"
    if timeLine.omitted > 0 { paragraph("\(counted(timeLine.omitted, unit)) not shown.") }
    width = max(width, right + Self.margin)
  }

  private mutating func draw(_ bar: TimeLine.Bar, _ box: Box, _ text: [String], line: Int) {
    let kind = (bar.isInCore ? "c" : "b") + (bar.isOpen ? " o" : "")
    body += "<g><title>line \(line)</title>"
    body +=
      "<rect x=\"\(rounded(box.x))\" y=\"\(rounded(box.y))\" width=\"\(rounded(box.width))\" height=\"\(rounded(box.height))\" "
    body += "rx=\"4\" class=\"\(kind)\"/>"
    for (index, text) in text.enumerated() {
      write(text, box.x + TimeLine.padding, box.y + 16 + Double(index) * Self.lineHeight)
    }
    body += "</g>\n"
  }

  private mutating func draw(arrow corners: [ArrowRoutes.Point]) {
    let points = corners.map { "\(rounded($0.x)) \(rounded($0.y))" }
    let isDownwards = corners[corners.count - 2].y < corners[corners.count - 1].y
    body += "<path d=\"M\(points.joined(separator: "L"))\" class=\"e\"/>"
    body += "<path d=\"M\(points[points.count - 1])l-4 \(isDownwards ? -8 : 8)h8z\" class=\"a\"/>\n"
    width = max(width, corners.map(\.x).max()! + Self.margin)
  }

  private mutating func draw(number: Int, on corners: [ArrowRoutes.Point]) {
    let tracks = [(corners[1], corners[2]), (corners[corners.count - 3], corners[corners.count - 2])]
    let (start, end) = tracks.max { abs($0.0.x - $0.1.x) < abs($1.0.x - $1.1.x) }!
    let x = (start.x + end.x) / 2
    body += "<circle cx=\"\(rounded(x))\" cy=\"\(rounded(start.y))\" r=\"8\" class=\"n\"/>"
    write("\(number)", x, start.y + 4, "d")
  }

  private mutating func explain(_ edges: [Violation.Edge], _ label: (Int) -> String) {
    for (index, edge) in edges.enumerated() {
      write("\(index + 1)  \(label(edge.from)) → \(label(edge.to)): \(edge.reason)", Self.margin, y + 12)
      width = max(width, Double(edge.reason.count + 16) * TimeLine.characterWidth + 2 * Self.margin)
      y += 18
    }
  }

  var finished: String {
    let width = Int(width.rounded(.up))
    let height = Int((y + 8).rounded(.up))
    return """
      <svg xmlns="http://www.w3.org/2000/svg" width="\(width)" height="\(height)" viewBox="0 0 \(width) \(height)">
      <style>\(Self.style)</style>
      <rect width="100%" height="100%" style="fill:var(--ground)"/>
      \(body)</svg>

      """
  }
}

private func rounded(_ number: Double) -> String {
  let tenths = Int((number * 10).rounded())
  return tenths % 10 == 0 ? "\(tenths / 10)" : "\(tenths < 0 ? "-" : "")\(abs(tenths) / 10).\(abs(tenths) % 10)"
}
