import DistCheckLogs

/// Reads the lines of a history under the layout that a sample of them suggests, and under each other plausible one. The
/// other readings become the history's rivals.
struct LayoutReader {
  private enum Input {
    case line([UInt8], number: Int, isUnfinished: Bool, carriageReturns: Int)
    case damage(line: Int, reason: String)
    case nextFile
  }

  private static var maxAlternatives: Int { 6 }
  /// The lines are kept until the layout is known, so a larger file is judged by its beginning.
  private static var maxHeadBytes: Int { 128 << 20 }

  private let file: String
  private let options: ReadingOptions
  private let isStopped: () -> Bool
  /// Collects the sample. It is nil once the layout is known.
  private var surveyor: HistoryReader?
  private var head: [Input] = []
  private var headBytes: Int = 0
  private var reader: HistoryReader?
  private var others: [(reader: HistoryReader, alternative: LayoutInference.Alternative)] = []

  init(file: String, options: ReadingOptions, isStopped: @escaping () -> Bool = { false }) {
    self.file = file
    self.options = options
    self.isStopped = isStopped
    surveyor = HistoryReader(file: file, options: options)
    surveyor?.events.sample = FieldSample(size: options.sampleSize)
  }

  var allowsPieces: Bool { reader?.allowsPieces ?? surveyor?.allowsPieces ?? true }

  /// The arguments are those of `HistoryReader.take`.
  mutating func take(
    _ line: UnsafeRawBufferPointer, _ number: Int, isUnfinished: Bool = false, carriageReturns: Int = 0
  )
    throws(LogError)
  {
    guard surveyor != nil else {
      return try forEachReader { reader throws(LogError) in
        try reader.take(line, number, isUnfinished: isUnfinished, carriageReturns: carriageReturns)
      }
    }
    head.append(.line(Array(line), number: number, isUnfinished: isUnfinished, carriageReturns: carriageReturns))
    headBytes += line.count
    // The reader proper reports what is wrong with the line.
    let hasFailed = (try? surveyor?.take(line, number, carriageReturns: carriageReturns)) == nil
    if hasFailed || hasSample { try begin() }
  }

  mutating func skipDamagedLine(_ line: Int, _ reason: String) throws(LogError) {
    try pass(.damage(line: line, reason: reason))
  }

  /// Ends one of the files that together form the history.
  mutating func endFile() throws(LogError) {
    try? surveyor?.endFile()
    try pass(.nextFile)
  }

  private mutating func pass(_ input: Input) throws(LogError) {
    guard surveyor == nil else { return head.append(input) }
    try forEachReader { reader throws(LogError) in
      switch input {
      case .damage(let line, let reason): reader.skipDamagedLine(line, reason, remains: [])
      case .nextFile: try reader.endFile()
      case .line(let bytes, let number, let isUnfinished, let returns):
        try bytes.withUnsafeBufferPointer { line throws(LogError) in
          try reader.take(UnsafeRawBufferPointer(line), number, isUnfinished: isUnfinished, carriageReturns: returns)
        }
      }
    }
  }

  /// A reading under which the file is not a history is not what its writer meant.
  private mutating func forEachReader(_ body: (inout HistoryReader) throws(LogError) -> Void) throws(LogError) {
    try body(&reader!)
    for index in others.indices.reversed() where (try? body(&others[index].reader)) == nil { others.remove(at: index) }
  }

  // MARK: The layout

  private var hasSample: Bool {
    guard let surveyor, surveyor.hasFields else { return true }
    if headBytes > Self.maxHeadBytes { return true }
    // Testing the sample once is enough, because it has its first items by then.
    return head.count == 2 * options.sampleSize
      && surveyor.events.sample.map { !$0.items.isEmpty && $0.isStandard } == true
  }

  private mutating func begin() throws(LogError) {
    guard let surveyor = surveyor.take() else { return }
    var sample = (surveyor.hasFields ? surveyor.events.sample : nil) ?? FieldSample(size: 0)
    if surveyor.hasFields, sample.items.isEmpty {
      let lines = head.compactMap { if case .line(let bytes, _, _, _) = $0 { bytes } else { nil } }
      sample = FieldSample(table: lines, size: options.sampleSize) ?? sample
    }

    func makeReader(_ inference: LayoutInference) -> HistoryReader {
      var reader = HistoryReader(file: file, options: inference.options)
      reader.events.isStopped = isStopped
      return reader
    }
    let inference = try LayoutInference(sample, file: file, options: options)
    reader = makeReader(inference)
    // The operations of a user-defined type are decoded only once, so there is no second reading to check.
    for alternative in inference.alternatives.prefix(options.workload == .object ? 0 : Self.maxAlternatives) {
      var changed = options
      for option in alternative.other { changed.apply(option) }
      if let other = try? LayoutInference(sample, file: file, options: changed) {
        others.append((makeReader(other), alternative))
      }
    }

    defer { head = [] }
    for input in head { try pass(input) }
  }

  mutating func finish() throws(LogError) -> RecordedHistory {
    try begin()
    guard let layout = reader?.events.builder.options.layout, var history = try reader?.finish() else {
      preconditionFailure("there is a reader once the layout is known")
    }
    Self.describe(layout, in: &history)

    for index in others.indices {
      guard let other = try? others[index].reader.finish(), other.typeName == history.typeName else { continue }
      let alternative = others[index].alternative
      let readings =
        alternative.isLikelier ? [alternative.other, alternative.own] : [alternative.own, alternative.other]
      let choices = readings.map { $0.map(\.description).joined(separator: " ") }.joined(separator: ", or ")
      var rival = RecordedHistory.Rival(
        history: other, question: "the verdict depends on \(alternative.doubt); pass \(choices)", isEssential: false,
        role: .otherReading)
      rival.readings = readings
      history.rivals.append(rival)
    }
    return history
  }

  private static func describe(_ layout: FieldLayout, in history: inout RecordedHistory) {
    if let key = layout.field(for: .key) { history.reading.keys = "field \(key)" }
    guard !layout.choices.isEmpty else { return }
    history.remarks.insert("How the fields were read: \(layout.choices.joined(separator: ", ")). See --field.", at: 0)
  }
}
