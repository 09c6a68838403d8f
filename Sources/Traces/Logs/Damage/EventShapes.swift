/// Recognises truncated lines in formats without a closing bracket, by comparing them with the events of the same file.
///
/// The *shape* of a line is its text with each number replaced by 0, so that times and counters do not matter.
struct EventShapes {
  private var shapes: [[UInt8]] = []
  private var lastEvent: [UInt8] = []

  /// The maximum number of shapes to remember, which limits the time spent on each line.
  private static let capacity: Int = 64

  mutating func add(_ line: [UInt8]) {
    lastEvent = line
    guard shapes.count < Self.capacity, !line.isEmpty else { return }
    let shape = Self.shape(of: line)
    if !shapes.contains(shape) { shapes.append(shape) }
  }

  /// Whether a line looks like a truncated form of a known event.
  func isBeginning(_ line: [UInt8]) -> Bool {
    guard !shapes.isEmpty else { return false }
    // Compare a bare number literally, because its shape would match the beginning of any timestamp.
    if line.allSatisfy(\.isDigit) { return lastEvent.starts(with: line) }
    let shape = Self.shape(of: line)
    return shapes.contains { $0.count > shape.count && $0.starts(with: shape) }
  }

  /// Whether a line is the beginning of one event followed by a whole event. A program writes such a line when it
  /// appends to its log after a crash.
  func isJoined(_ line: [UInt8]) -> Bool {
    guard !shapes.isEmpty else { return false }
    let shape = Self.shape(of: line)
    return shapes.contains { second in
      let length = shape.count - second.count
      return length > 0 && shape[length] == second[0] && shape.ends(with: second)
        && shapes.contains { $0.count >= length && $0.starts(with: shape[..<length]) } && !shape[..<length].isBlank
        && !shapes.contains(shape)
    }
  }

  /// Whether a line is a complete event with unexpected text after it.
  func continuesEvent(_ line: [UInt8]) -> Bool {
    let shape = Self.shape(of: line)
    return !shapes.contains(shape) && shapes.contains { shape.starts(with: $0) }
  }

  static func shape(of line: [UInt8]) -> [UInt8] {
    let zero = UInt8(ascii: "0")
    var shape: [UInt8] = []
    shape.reserveCapacity(line.count)
    for byte in line where !byte.isDigit || shape.last != zero { shape.append(byte.isDigit ? zero : byte) }
    return shape
  }
}
