import DistCheckXML

extension HistoryReport {
  /// A picture of each violation, or of the history where there is none: processes as lanes, operations as bars over time.
  ///
  /// It needs no other file, and has colours for a light and a dark background.
  public var svg: String {
    var picture = Picture()
    picture.heading("\(file): \(conclusion)")
    let boundaries = boundaries
    if boundaries.isEmpty {
      picture.draw(TimeLine(history, core: []), history, edges: [], label: label)
    }
    for boundary in boundaries.prefix(6) {
      let anomaly = boundary.violation.anomaly.map { " (\($0))" } ?? ""
      picture.title("Violates \(enumerated(boundary.models.map(title)))\(anomaly)")
      picture.paragraph(sentence(boundary.summary))
      if let orders = orders(of: boundary.violation) { picture.paragraph(orders) }
      picture.draw(
        TimeLine(history, core: boundary.violation.core), history, edges: boundary.violation.edges, label: label)
    }
    return picture.finished
  }

  private func sentence(_ text: String) -> String {
    text.prefix(1).uppercased() + text.dropFirst() + (text.hasSuffix(".") ? "" : ".")
  }
}

/// The text of an SVG, from the top down.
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
    // Long sentences are broken: SVG does not do it.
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

  mutating func draw(
    _ timeLine: TimeLine, _ history: RecordedHistory, edges: [Violation.Edge], label: (Int) -> String
  ) {
    let names = timeLine.lanes.map { "process \(history.processes[$0])" }
    let left = Self.margin + Double(names.map(\.count).max() ?? 0) * TimeLine.characterWidth + 12
    let isNamed = history.hasTransactions
    // A lane is as high as its highest bar; above the first one there is room for arrows.
    var tops: [Double] = []
    var top = y + (edges.isEmpty ? 8 : 38)
    for lane in timeLine.lanes.indices {
      tops.append(top)
      let most =
        timeLine.bars.filter { $0.lane == lane }.map { $0.text.count + (isNamed && $0.isInCore ? 1 : 0) }.max() ?? 1
      top += Double(most) * Self.lineHeight + (edges.isEmpty ? 26 : 44)
    }
    let right = left + timeLine.width
    for (lane, name) in names.enumerated() {
      write(name, Self.margin, tops[lane] + 16, "f")
      let line = (lane + 1 < tops.count ? tops[lane + 1] : top) - (edges.isEmpty ? 13 : 22)
      body +=
        "<line x1=\"\(rounded(Self.margin))\" y1=\"\(rounded(line))\" x2=\"\(rounded(right))\" y2=\"\(rounded(line))\" class=\"l\"/>\n"
    }
    for gap in timeLine.gaps {
      let x = left + gap.x
      body +=
        "<line x1=\"\(rounded(x))\" y1=\"\(rounded(tops[0] - 4))\" x2=\"\(rounded(x))\" y2=\"\(rounded(top - 14))\" class=\"g\">"
      body += "<title>\(gap.count) left out</title></line>\n"
    }
    let boxes = timeLine.bars.map { bar in
      Box(
        x: left + bar.left, y: tops[bar.lane], width: bar.right - bar.left,
        height: Double(bar.text.count + (isNamed && bar.isInCore ? 1 : 0)) * Self.lineHeight + 8)
    }
    // Arrows run behind the bars, and their numbers stand between them.
    let arrows = arrows(edges, timeLine, boxes)
    for arrow in arrows { body += "<path d=\"\(arrow.text)\" class=\"e\"/><path d=\"\(arrow.head)\" class=\"a\"/>\n" }
    for (bar, box) in zip(timeLine.bars, boxes) {
      let name = isNamed && bar.isInCore ? [label(bar.operation)] : []
      draw(bar, box, name + bar.text, line: Int(history.span(bar.operation).line))
    }
    var taken: [(x: Double, y: Double)] = []
    for arrow in arrows {
      let point = arrow.freePoint { x, y in
        boxes.contains { $0.contains(x, y, margin: 7) }
          || taken.contains { abs($0.x - x) < 18 && abs($0.y - y) < 18 }
      }
      taken.append(point)
      body += "<circle cx=\"\(rounded(point.x))\" cy=\"\(rounded(point.y))\" r=\"8\" class=\"n\"/>"
      write("\(arrow.number)", point.x, point.y + 4, "d")
    }
    y = top
    explain(edges, label)
    let unit = history.hasTransactions ? "transaction" : "operation"
    if timeLine.omitted > 0 { paragraph("\(counted(timeLine.omitted, unit)) not shown.") }
    width = max(width, right + Self.margin)
  }

  private struct Box {
    var (x, y, width, height) = (0.0, 0.0, 0.0, 0.0)
    var middle: Double { x + min(width / 2, 60) }

    func contains(_ x: Double, _ y: Double, margin: Double) -> Bool {
      x > self.x - margin && x < self.x + width + margin && y > self.y - margin && y < self.y + height + margin
    }

    init(x: Double, y: Double, width: Double, height: Double) {
      (self.x, self.y, self.width, self.height) = (x, y, width, height)
    }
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

  private func arrows(_ edges: [Violation.Edge], _ timeLine: TimeLine, _ boxes: [Box]) -> [Arrow] {
    var barIndices: [Int: Int] = [:]
    for (index, bar) in timeLine.bars.enumerated() { barIndices[bar.operation] = index }
    return edges.enumerated().compactMap { index, edge in
      guard let from = barIndices[edge.from].map({ boxes[$0] }), let to = barIndices[edge.to].map({ boxes[$0] }) else {
        return nil
      }
      return Arrow(
        from: (from.middle, from.y, from.y + from.height), to: (to.middle, to.y, to.y + to.height), number: index + 1)
    }
  }

  /// Below the picture: what each arrow stands for.
  private mutating func explain(_ edges: [Violation.Edge], _ label: (Int) -> String) {
    for (index, edge) in edges.enumerated() {
      write("\(index + 1)  \(label(edge.from)) → \(label(edge.to)): \(edge.reason)", Self.margin, y + 12)
      width = max(width, Double(edge.reason.count + 16) * TimeLine.characterWidth + 2 * Self.margin)
      y += 18
    }
  }

  var finished: String {
    let (width, height) = (Int(width.rounded(.up)), Int((y + 8).rounded(.up)))
    return """
      <svg xmlns="http://www.w3.org/2000/svg" width="\(width)" height="\(height)" viewBox="0 0 \(width) \(height)">
      <style>\(Self.style)</style>
      <rect width="100%" height="100%" style="fill:var(--ground)"/>
      \(body)</svg>

      """
  }
}

/// An arrow from one bar to another: a cubic curve.
private struct Arrow {
  let number: Int
  private let points: [(x: Double, y: Double)]

  typealias End = (x: Double, top: Double, bottom: Double)

  init(from: End, to: End, number: Int) {
    self.number = number
    // Arrows begin and end side by side, and cross at different heights.
    let shift = Double(number % 5) * 14 - 28
    let (x0, x3) = (from.x + shift, to.x + shift)
    let part = [0.5, 0.25, 0.75, 0.35, 0.65][number % 5]
    if from.bottom < to.top || to.bottom < from.top {
      let (y0, y3) = from.bottom < to.top ? (from.bottom, to.top) : (from.top, to.bottom)
      let middle = y0 + (y3 - y0) * part
      points = [(x0, y0), (x0, middle), (x3, middle), (x3, y3)]
    } else {  // in one lane: over the bars
      points = [(x0, from.top), (x0, from.top - 30), (x3, to.top - 30), (x3, to.top)]
    }
  }

  var text: String {
    let rest = points.dropFirst().map { "\(rounded($0.x)) \(rounded($0.y))" }.joined(separator: " ")
    return "M\(rounded(points[0].x)) \(rounded(points[0].y))C\(rest)"
  }

  var head: String {
    "M\(rounded(points[3].x)) \(rounded(points[3].y))l-4 \(points[2].y < points[3].y ? -8 : 8)h8z"
  }

  /// A point on the curve near its middle where nothing else is; the middle, if there is none.
  func freePoint(isTaken: (Double, Double) -> Bool) -> (x: Double, y: Double) {
    for fraction in [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.15, 0.85, 0.1, 0.9] {
      let point = point(fraction)
      if !isTaken(point.x, point.y) { return point }
    }
    return point(0.5)
  }

  private func point(_ t: Double) -> (x: Double, y: Double) {
    let u = 1 - t
    let weights = [u * u * u, 3 * u * u * t, 3 * u * t * t, t * t * t]
    return (
      zip(weights, points).reduce(0) { $0 + $1.0 * $1.1.x }, zip(weights, points).reduce(0) { $0 + $1.0 * $1.1.y }
    )
  }
}

private func rounded(_ number: Double) -> String {
  let tenths = Int((number * 10).rounded())
  return tenths % 10 == 0 ? "\(tenths / 10)" : "\(tenths < 0 ? "-" : "")\(abs(tenths) / 10).\(abs(tenths) % 10)"
}
