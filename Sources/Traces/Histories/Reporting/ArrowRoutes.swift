struct Box {
  var lane: Int
  var x: Double
  var y = 0.0
  var width: Double
  var height: Double
}

/// Routes arrows between bars so that no arrow passes behind a bar.
///
/// An arrow runs sideways only in the gutters between lanes, where each arrow has its own track. It crosses lanes in a
/// column without a bar. There is always such a column to the right of all bars.
struct ArrowRoutes {
  typealias Point = (x: Double, y: Double)

  static let spacing = 9.0
  private static let clearance = 5.0

  private let boxes: [Box]
  private let ends: [(from: Int, to: Int)]
  /// The arrows that run through each gutter, which is the horizontal gap between two lanes. Gutter `n` is above lane
  /// `n`.
  private var tracks: [Int: [Int]] = [:]

  /// Assigns the arrows to the gaps between the lanes.
  ///
  /// - Parameter ends: The boxes that each arrow connects. Only their lanes matter until ``routes(_:gutterTops:)``.
  init(_ boxes: [Box], ends: [(from: Int, to: Int)]) {
    self.boxes = boxes
    self.ends = ends
    for arrow in ends.indices {
      let (first, last) = gutters(of: arrow)
      for gutter in Set([first, last]) { tracks[gutter, default: []].append(arrow) }
    }
  }

  func height(ofGutter gutter: Int) -> Double { Double(tracks[gutter]?.count ?? 0) * 2 * Self.spacing }

  private func gutters(of arrow: Int) -> (first: Int, last: Int) {
    let from = boxes[ends[arrow].from].lane
    let to = boxes[ends[arrow].to].lane
    return (from < to ? from + 1 : from, from > to ? to + 1 : to)
  }

  /// The corners of each arrow.
  ///
  /// - Parameter boxes: The boxes that were passed to the initialiser, now with their vertical positions set.
  func routes(_ boxes: [Box], gutterTops: [Double]) -> [[Point]] {
    var taken: [Double] = []
    func isFree(_ x: Double) -> Bool { !taken.contains { abs($0 - x) < Self.spacing } }
    func port(_ box: Box) -> Double {
      let all = stride(from: box.x + 12, through: box.x + box.width - 8, by: 2)
      let x = all.first(where: isFree) ?? box.x + box.width / 2
      taken.append(x)
      return x
    }

    return ends.indices.map { arrow in
      let from = boxes[ends[arrow].from]
      let to = boxes[ends[arrow].to]
      let (first, last) = gutters(of: arrow)
      func track(_ gutter: Int) -> Double {
        gutterTops[gutter] + (Double(tracks[gutter]!.firstIndex(of: arrow)!) + 0.5) * 2 * Self.spacing
      }
      let start = (x: port(from), y: first > from.lane ? from.y + from.height : from.y)
      let end = (x: port(to), y: last > to.lane ? to.y + to.height : to.y)

      var corners = [start, (start.x, track(first))]
      if first != last {
        let crossed = boxes.filter { min(first, last)..<max(first, last) ~= $0.lane }
        func isClear(_ x: Double) -> Bool {
          !crossed.contains { x > $0.x - Self.clearance && x < $0.x + $0.width + Self.clearance }
        }
        let left = boxes.map(\.x).min()! - Self.clearance
        let nearby = (0...).lazy.flatMap { [end.x + Double($0), end.x - Double($0)] }
        let column =
          [start.x, end.x].first(where: isClear) ?? nearby.first { $0 >= left && isClear($0) && isFree($0) }!
        taken.append(column)
        corners += [(column, track(first)), (column, track(last))]
      }
      return corners + [(end.x, track(last)), end]
    }
  }
}
