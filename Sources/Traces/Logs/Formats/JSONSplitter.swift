/// Extracts JSON objects that are not written one per line: pretty-printed objects, several objects on the same line,
/// and the elements of an array.
///
/// The splitter only counts brackets, and leaves syntax errors to the parser.
struct JSONSplitter {
  struct Document {
    var bytes: [UInt8] = []
    var line: Int
  }

  private(set) var isInArray = false
  private(set) var arrayLine: Int?
  /// The object that is being read, whose closing brace has not been seen yet.
  private(set) var open: Document?
  /// Whether the last line ended within a string, which JSON does not allow.
  var isInString: Bool { brackets.isQuoted }
  private var brackets: BracketCounter = BracketCounter(allowsEDN: false)
  private var ready: [Document] = []
  private var taken = 0

  var isAtWork: Bool { isInArray || open != nil }

  mutating func next() -> Document? {
    guard taken < ready.count else { return nil }
    defer {
      taken += 1
      if taken == ready.count {
        ready = []
        taken = 0
      }
    }
    return ready[taken]
  }

  /// Returns the offset of the first byte that belongs to no object, or nil if there is none.
  mutating func feed(_ line: some Collection<UInt8>, number: Int) -> Int? {
    var document = open.take()
    defer { open = document }
    document?.bytes.append(10)
    for (offset, byte) in line.enumerated() {
      if document == nil {
        if byte.isSpace || byte == UInt8(ascii: ",") { continue }
        if byte == UInt8(ascii: isInArray ? "]" : "[") {
          isInArray.toggle()
          if isInArray { arrayLine = number }
          continue
        }
        guard byte.isOne(of: "{[") else { return offset }
        document = Document(line: number)
      }
      document?.bytes.append(byte)
      if brackets.take(byte), let whole = document.take() { ready.append(whole) }
    }
    return nil
  }

  mutating func abandon() -> Document? {
    brackets = BracketCounter(allowsEDN: false)
    return open.take()
  }
}
