/// The layout of operations in a picture. Processes are lanes, and time runs to the right.
///
/// Horizontal positions reflect the order of the events, not their timestamps. Events are spaced far enough apart for
/// the labels to fit.
struct TimeLine {
  struct Bar {
    var operation: Int
    var lane: Int
    var text: [String]
    var left = 0.0
    var right = 0.0
    /// Whether the operation has no known end.
    var isOpen: Bool
    var isInCore: Bool
  }

  /// A place in the diagram where operations are omitted, with the number omitted.
  struct Gap {
    var x: Double
    var count: Int
  }

  private(set) var bars: [Bar] = []
  private(set) var lanes: [Int32] = []
  private(set) var gaps: [Gap] = []
  private(set) var width = 0.0
  private(set) var omitted = 0

  static let characterWidth = 7.3
  static let padding = 7.0
  static let space = 12.0
  /// Limits the width so that the picture fits on a screen.
  static let maxWidth = 1500.0
  static let maxParts = 8

  /// The operations in `core` are always shown. Operations close to them in time fill the remaining room.
  init(_ history: RecordedHistory, core: [Int]) {
    self.init(history, core, limit: 60)
    for limit in [40, 25, 16, 10] where width > Self.maxWidth { self.init(history, core, limit: limit) }
  }

  /// Lays out a timeline of any width, with up to `limit` operations unless the core has more.
  init(_ history: RecordedHistory, _ core: [Int], limit: Int) {
    let chosen = Self.choose(history, core, limit)
    omitted = history.count - chosen.count
    let core = Set(core)
    lanes = Set(chosen.map { history.span($0).process }).sorted {
      Self.isBefore(history.processes[$0], history.processes[$1])
    }
    let numbers = Dictionary(uniqueKeysWithValues: lanes.enumerated().map { ($1, $0) })
    let keys = history.sharedKeys(Array(core))

    for operation in chosen {
      var text = history.parts(operation, keys: core.contains(operation) ? keys : []).map {
        $0.count <= 44 ? $0 : $0.prefix(43) + "…"
      }
      if !history.hasTransactions, core.contains(operation) { text[0] = "\(history.label(operation)) \(text[0])" }
      if text.count > Self.maxParts {
        text = text.prefix(Self.maxParts - 1) + ["…"]
      }
      let span = history.span(operation)
      // Draw the dequeues from one drain as a single bar, since they have the same start and end times.
      if let last = bars.indices.last, history.span(bars[last].operation).begin == span.begin {
        if core.contains(operation) || bars[last].text.count < Self.maxParts { bars[last].text += text }
        bars[last].isInCore = bars[last].isInCore || core.contains(operation)
        continue
      }
      bars.append(
        Bar(
          operation: operation, lane: numbers[span.process]!, text: text, isOpen: span.end == .max,
          isInCore: core.contains(operation)))
    }

    layOut(history)
  }

  /// The result is sorted by start time.
  private static func choose(_ history: RecordedHistory, _ core: [Int], _ limit: Int) -> [Int] {
    let core = Set(core)
    guard history.count > limit else { return Array(0..<history.count) }
    var chosen = core
    // Fill the remaining space with nearby operations, moving outwards from each required operation in turn.
    var distance = 1
    let starts = core.isEmpty ? [0] : core.sorted()
    if core.isEmpty { chosen.insert(0) }
    while chosen.count < limit, distance <= limit {
      for start in starts {
        for neighbour in [start - distance, start + distance]
        where 0..<history.count ~= neighbour && chosen.count < limit {
          chosen.insert(neighbour)
        }
      }
      distance += 1
    }
    return chosen.sorted()
  }

  private static func isBefore(_ left: String, _ right: String) -> Bool {
    if let left = Int(left), let right = Int(right) { return left < right }
    return left < right
  }

  private mutating func layOut(_ history: RecordedHistory) {
    var events: [(time: Int32, bar: Int, isEnd: Bool)] = []
    for (index, bar) in bars.enumerated() {
      let span = history.span(bar.operation)
      events.append((span.begin, index, false))
      if !bar.isOpen { events.append((span.end, index, true)) }
    }
    events.sort { $0.time < $1.time }

    var x = 0.0
    var last = -1
    for event in events {
      let bar = bars[event.bar]
      if event.isEnd {
        x = max(x + Self.space / 2, bar.left + Self.width(bar.text))
        bars[event.bar].right = x
      } else {
        if last >= 0, bar.operation > last + 1 {
          x += Self.space * 2
          gaps.append(Gap(x: x, count: bar.operation - last - 1))
          x += Self.space
        }
        x += Self.space
        bars[event.bar].left = x
        last = max(last, bar.operation)
      }
    }

    for index in bars.indices where bars[index].isOpen { x = max(x, bars[index].left + Self.width(bars[index].text)) }
    for index in bars.indices where bars[index].isOpen { bars[index].right = x + Self.space }
    width = x + Self.space * 2
  }

  private static func width(_ text: [String]) -> Double {
    Double(text.map(\.count).max() ?? 0) * characterWidth + 2 * padding
  }
}
