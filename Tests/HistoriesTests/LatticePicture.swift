import DistCheckHistories

/// Draws a lattice of consistency models as SVG. Stronger models are higher up, and lines show direct implications.
///
/// A model's layer is its longest distance from the top. Models within a layer are swapped while that reduces crossings
/// (Sugiyama, Tagawa and Toda 1981).
struct LatticePicture {
  private struct Node {
    /// The model to draw, or nil if this node is a placeholder for a line that passes through the layer.
    var entry: Lattice.Entry?
    var x = 0.0
    var above: [Int] = []
    var below: [Int] = []
    var width: Double { entry == nil ? 12 : LatticePicture.boxWidth + 14 }
  }

  private static let boxWidth = 126.0
  private static let lineHeight = 14.0
  private static let gap = 36.0

  private var nodes: [Node]
  private var layers: [[Int]] = []

  init(_ lattice: Lattice) {
    nodes = lattice.entries.map { Node(entry: $0) }
    let places = Dictionary(uniqueKeysWithValues: lattice.entries.enumerated().map { ($1.model, $0) })
    var depths = [Int](repeating: 0, count: nodes.count)
    for (place, entry) in lattice.entries.enumerated() {
      for weaker in entry.implies.map({ places[$0]! }) { depths[weaker] = max(depths[weaker], depths[place] + 1) }
    }
    layers = (0...depths.max()!).map { depth in depths.indices.filter { depths[$0] == depth } }
    for (place, entry) in lattice.entries.enumerated() {
      for weaker in entry.implies.map({ places[$0]! }) {
        var last = place
        for depth in depths[place] + 1..<depths[weaker] {
          nodes.append(Node())
          layers[depth].append(nodes.count - 1)
          connect(last, nodes.count - 1)
          last = nodes.count - 1
        }
        connect(last, weaker)
      }
    }
    order()
    for _ in 0..<200 { for layer in layers { place(layer) } }
  }

  private mutating func connect(_ above: Int, _ below: Int) {
    nodes[above].below.append(below)
    nodes[below].above.append(above)
  }

  /// How many lines cross between a layer and the next one.
  private func crossings(_ depth: Int) -> Int {
    guard layers.indices.contains(depth), depth + 1 < layers.count else { return 0 }
    let lines = layers[depth].enumerated().flatMap { place, node in
      nodes[node].below.map { (place, layers[depth + 1].firstIndex(of: $0)!) }
    }
    return lines.enumerated().reduce(0) { count, line in
      count + lines[..<line.offset].count { ($0.0 - line.element.0) * ($0.1 - line.element.1) < 0 }
    }
  }

  private mutating func order() {
    for round in 0..<20 {
      let depths = Array(layers.indices)
      for depth in round % 2 == 0 ? depths : depths.reversed() {
        let next = round % 2 == 0 ? depth - 1 : depth + 1
        guard layers.indices.contains(next) else { continue }
        let means = layers[depth].map { node in
          let others = (next < depth ? nodes[node].above : nodes[node].below).map { layers[next].firstIndex(of: $0)! }
          return others.isEmpty ? 0 : Double(others.reduce(0, +)) / Double(others.count)
        }
        layers[depth] = zip(means, layers[depth]).enumerated()
          .sorted { ($0.element.0, $0.offset) < ($1.element.0, $1.offset) }.map(\.element.1)
      }
      for depth in depths {
        for one in layers[depth].indices {
          for other in layers[depth].indices.dropFirst(one + 1) {
            let before = crossings(depth - 1) + crossings(depth)
            layers[depth].swapAt(one, other)
            if crossings(depth - 1) + crossings(depth) >= before { layers[depth].swapAt(one, other) }
          }
        }
      }
    }
  }

  /// Moves the models of a layer towards the mean position of their neighbours, without changing their order.
  private mutating func place(_ layer: [Int]) {
    var blocks: [(count: Int, sum: Double, nodes: [Int])] = []
    var offset = 0.0
    var offsets: [Int: Double] = [:]
    for node in layer {
      offset += nodes[node].width / 2
      offsets[node] = offset
      offset += nodes[node].width / 2
      let others = nodes[node].above + nodes[node].below
      let wish = others.map { nodes[$0].x }.reduce(0, +) / Double(max(1, others.count)) - offsets[node]!
      blocks.append((1, wish, [node]))
      while blocks.count > 1 {
        let last = blocks[blocks.count - 1]
        let before = blocks[blocks.count - 2]
        guard last.sum / Double(last.count) < before.sum / Double(before.count) else { break }
        blocks.removeLast(2)
        blocks.append((last.count + before.count, last.sum + before.sum, before.nodes + last.nodes))
      }
    }
    for block in blocks { for node in block.nodes { nodes[node].x = block.sum / Double(block.count) + offsets[node]! } }
  }

  /// Wraps a title into lines that fit in a box.
  private static func rows(_ title: String) -> [String] {
    var rows: [String] = []
    for word in title.split(separator: " ") {
      let fits = (rows.last?.count ?? 18) + word.count < 18
      if fits { rows[rows.count - 1] += " \(word)" } else { rows.append("\(word)") }
    }
    return rows
  }

  private static let style = """
    :root{color-scheme:light dark;--ground:#fff;--ink:#1f2328;--line:#8c959f;--box:#eaeef2;--time:#ddf4ff;--edge:#0969da}
    @media(prefers-color-scheme:dark){:root{--ground:#0d1117;--ink:#e6edf3;--line:#6e7681;--box:#21262d;--time:#0c2d4f;--edge:#58a6ff}}
    text{font:12px system-ui,"Segoe UI","DejaVu Sans",sans-serif;fill:var(--ink);text-anchor:middle}
    path{fill:none;stroke:var(--line)}rect{fill:var(--box);stroke:var(--line)}.t{fill:var(--time);stroke:var(--edge)}
    .g{fill:var(--ground);stroke:none}
    """

  /// Returns the SVG source. Models that depend on the real-time order between processes have a different colour.
  func svg(title: String) -> String {
    let margin = 12.0
    let left = layers.joined().map { nodes[$0].x - nodes[$0].width / 2 }.min()! - margin
    let width = layers.joined().map { nodes[$0].x + nodes[$0].width / 2 }.max()! + margin - left
    var tops: [Double] = []
    var top = margin
    func height(_ layer: [Int]) -> Double {
      Double(layer.map { nodes[$0].entry.map { Self.rows($0.title).count } ?? 1 }.max()!) * Self.lineHeight + 10
    }
    for layer in layers {
      tops.append(top)
      top += height(layer) + Self.gap
    }
    var lines = ""
    var boxes = ""
    for (depth, layer) in layers.enumerated() {
      for node in layer {
        let x = nodes[node].x - left
        let middle = tops[depth] + height(layer) / 2
        for other in nodes[node].below {
          // Lines connect the centres of boxes, and are drawn underneath them.
          let end = nodes[other].x - left
          let next = tops[depth + 1] + height(layers[depth + 1]) / 2
          let from = tops[depth] + height(layer)
          let to = tops[depth + 1]
          lines += "<path d=\"M\(text(x)) \(text(middle))V\(text(from))L\(text(end)) \(text(to))V\(text(next))\"/>\n"
        }
        guard let entry = nodes[node].entry else { continue }
        let rows = Self.rows(entry.title)
        let box = Double(rows.count) * Self.lineHeight + 10
        boxes += "<g><title>\(entry.model.name): \(entry.meaning)</title>"
        boxes +=
          "<rect x=\"\(text(x - Self.boxWidth / 2))\" y=\"\(text(middle - box / 2))\" width=\"\(text(Self.boxWidth))\" "
        boxes += "height=\"\(text(box))\" rx=\"4\"\(entry.needsRealTime ? " class=\"t\"" : "")/>"
        for (number, row) in rows.enumerated() {
          let y = middle - box / 2 + 16 + Double(number) * Self.lineHeight
          boxes += "<text x=\"\(text(x))\" y=\"\(text(y))\">\(row)</text>"
        }
        boxes += "</g>\n"
      }
    }
    let right = text(width)
    let bottom = text(top - Self.gap + margin)
    return """
      <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 \(right) \(bottom)" width="\(right)" height="\(bottom)" role="img">
      <title>\(title)</title>
      <style>
      \(Self.style)
      </style>
      <rect width="100%" height="100%" class="g"/>
      \(lines)\(boxes)</svg>

      """
  }

  private func text(_ number: Double) -> String { "\(Int(number.rounded()))" }
}
