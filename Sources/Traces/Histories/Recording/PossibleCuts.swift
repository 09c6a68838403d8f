/// The lines that can be read, but may be the beginnings of longer lines.
///
/// In a format without closing brackets, `1,ok,read,1` may be what a crash has left of `1,ok,read,12`. Such a line is
/// checked like any other, but a violation does not count if it depends on the line.
struct PossibleCuts {
  /// Whether the current line is the last of the file, and has no line ending.
  var isLineUnfinished: Bool = false
  /// The last word of an unfinished last line, and whether that word is shorter than in earlier lines.
  var ending: (word: String, line: Int, isShort: Bool)?
  /// The lines that lack their last cells, each with the first line of its operation.
  private var shortLines: [(line: Int, operation: Int)] = []

  mutating func addShortLine(_ line: Int, operation: Int) { shortLines.append((line, operation)) }

  /// Whether a line that ends with the name of its function is certainly cut.
  static func isCut(after name: String, lacksArgument: Bool, _ options: ReadingOptions) -> Bool {
    guard options.workload == nil, !options.ignored.contains(name) else { return false }
    guard let function = Function(named: options.functions[name] ?? name) else {
      return (ReadingOptions.functionNames + options.functions.keys).contains { $0.hasPrefix(name.lowercased()) }
    }
    return lacksArgument && function.takesArgument && function.workload == nil
  }

  /// Marks the operations of the doubtful lines.
  ///
  /// - Parameters:
  ///   - lastOperation: The first line of the operation that the file's last line belongs to.
  ///   - isInTimeOrder: Whether every write is invoked in an earlier line than the reads that return its value.
  func report(in history: inout RecordedHistory, lastOperation: Int, isInTimeOrder: Bool) {
    // If short lines are common, then the writer leaves out empty cells.
    let isHabit = shortLines.count > 1 + history.count / 100
    var doubtful = shortLines.filter { !isHabit || $0.line == ending?.line && !isValue(ending?.word, in: history) }
    if let ending, ending.isShort || mayContinue(ending.word, in: history) {
      doubtful.append((ending.line, lastOperation))
    }
    guard let line = doubtful.first?.line else { return }

    let advice = line == ending?.line ? "end it with a line break" : "write out its empty values"
    let doubt = HistoryGap(
      "the model is violated only if line \(line) is complete, but the line may be cut off; "
        + "if it is complete, \(advice)")
    func mark(_ history: inout RecordedHistory) {
      history.damage.doubtfulLines.formUnion(doubtful.map { Int32(truncatingIfNeeded: $0.operation) })
      history.damage.doubt = history.damage.doubt ?? doubt
      history.damage.doubtsWrites = !isInTimeOrder
      for index in history.rivals.indices { mark(&history.rivals[index].history) }
    }
    mark(&history)
  }

  private func isValue(_ word: String?, in history: RecordedHistory) -> Bool {
    (0..<Int32(history.names.count)).contains { history.names[$0] == word }
  }

  /// Whether a word could be the beginning of another value that makes sense in this history.
  private func mayContinue(_ word: String, in history: RecordedHistory) -> Bool {
    if let last = word.last, "]})\"".contains(last) { return false }
    // These types return values that no operation has written.
    if history.workload != nil || history.type == .counter || history.type == .kv { return true }

    let word = word.trimmingPrefix(":")
    func extends(_ text: String) -> Bool { text.utf8.count > word.utf8.count && text.utf8.starts(with: word.utf8) }
    if word.last == "\u{FFFD}"
      || ["nil", "null", "None", "true", "True", "TRUE", "false", "False", "FALSE"].contains(where: extends)
    {
      return true
    }
    return [history.names, history.keys].contains { names in (0..<Int32(names.count)).contains { extends(names[$0]) } }
  }
}
