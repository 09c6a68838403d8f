/// Runs a `PatternProgram` on texts. It keeps its stack from one text to the next, so matching does not allocate.
struct PatternMatcher {
  /// What to do when the current attempt fails.
  private enum Alternative {
    case resume(instruction: Int, position: Int)
    /// Gives back one character of a greedy run, which ends at `position` and may shrink to `least`.
    case shorten(next: Int, position: Int, least: Int)
    /// Adds one character to a lazy run, which ends at `position` and may grow to `most`.
    case extend(next: Int, position: Int, most: Int, set: Int)
    case restore(slot: Int, position: Int)
  }

  typealias Text = UnsafeBufferPointer<UInt8>

  let program: PatternProgram
  /// Where each group of the last match begins and ends, or -1 for a group that did not take part.
  private(set) var slots: [Int]
  private var stack: [Alternative] = []

  init(_ program: PatternProgram) {
    self.program = program
    slots = [Int](repeating: -1, count: 2 * program.names.count)
  }

  /// Finds the leftmost match in a text that consists of the codes of the program's alphabet.
  ///
  /// - Parameter isWhole: Whether the match has to cover the whole text.
  mutating func match(in text: Text, isWhole: Bool) -> Range<Int>? {
    for slot in slots.indices { slots[slot] = -1 }
    var lastStart = isWhole ? 0 : text.count
    if case .anchor(.start) = program.firstTest(from: 0) { lastStart = 0 }
    let firstSet = program.firstSet(from: 0)

    for start in 0...lastStart {
      if let firstSet, start == text.count || !program.sets[firstSet + Int(text[start])] { continue }
      if let end = run(from: 0, at: start, in: text, isWhole: isWhole) { return start..<end }
    }
    return nil
  }

  /// Runs instructions until one of them is `match`, and returns the position there.
  private mutating func run(from first: Int, at start: Int, in text: Text, isWhole: Bool) -> Int? {
    let base = stack.count
    var next = first
    var position = start
    while true {
      var isAlive = true
      let instruction = program.instructions[next]
      next += 1

      switch instruction {
      case .run(let set, let least, let most, let greed):
        let limit = position + min(most, text.count - position)
        let shortest = position + least
        let goal = greed == .lazy ? min(shortest, limit) : limit
        program.sets.withUnsafeBufferPointer { sets in
          while position < goal, sets[set &+ Int(text[position])] { position &+= 1 }
        }
        isAlive = position >= shortest
        if isAlive, greed == .lazy {
          stack.append(.extend(next: next, position: position, most: limit, set: set))
        } else if position > shortest, greed == .greedy {
          stack.append(.shorten(next: next, position: position, least: shortest))
        }
      case .split(let preferred, let other):
        stack.append(.resume(instruction: other, position: position))
        next = preferred
      case .jump(let target): next = target
      case .save(let slot):
        stack.append(.restore(slot: slot, position: slots[slot]))
        slots[slot] = position
      case .anchor(let anchor): isAlive = anchor.holds(at: position, in: text)
      case .lookahead(let isNegated, let after):
        isAlive = (run(from: next, at: position, in: text, isWhole: false) == nil) == isNegated
        next = after
      case .match where isWhole && position < text.count: isAlive = false
      case .match:
        stack.removeLast(stack.count - base)
        return position
      }

      if isAlive { continue }
      guard let alternative = backtrack(to: base, in: text) else { return nil }
      next = alternative.instruction
      position = alternative.position
    }
  }

  @inline(__always)
  private mutating func backtrack(to base: Int, in text: Text) -> (instruction: Int, position: Int)? {
    while stack.count > base {
      switch stack.removeLast() {
      case .resume(let instruction, let position): return (instruction, position)
      case .restore(let slot, let position): slots[slot] = position
      case .shorten(let next, var position, let least):
        if let set = program.firstSet(from: next) {
          while position - 1 > least, !program.sets[set + Int(text[position - 1])] { position -= 1 }
        }
        if position - 1 > least { stack.append(.shorten(next: next, position: position - 1, least: least)) }
        return (next, position - 1)
      case .extend(let next, let position, let most, let set):
        guard position < most, program.sets[set + Int(text[position])] else { continue }
        stack.append(.extend(next: next, position: position + 1, most: most, set: set))
        return (next, position + 1)
      }
    }
    return nil
  }
}

extension PatternProgram {
  @inline(__always)
  fileprivate func firstTest(from start: Int) -> Instruction {
    var index = start
    while case .save = instructions[index] { index += 1 }
    return instructions[index]
  }

  /// The set that the next character has to be in, if the instructions from a given one require any.
  @inline(__always)
  fileprivate func firstSet(from start: Int) -> Int? {
    guard case .run(let set, let least, _, _) = firstTest(from: start), least > 0 else { return nil }
    return set
  }
}

extension PatternNode.Anchor {
  fileprivate func holds(at position: Int, in text: PatternMatcher.Text) -> Bool {
    switch self {
    case .start: position == 0
    case .end: position == text.count
    case .wordBoundary: Self.isWordBoundary(position, in: text)
    case .noWordBoundary: !Self.isWordBoundary(position, in: text)
    }
  }

  /// Unicode's word boundaries (UAX #29), which Swift's `\b` uses, for ASCII text. `a.b` and `1,5` are single words.
  private static func isWordBoundary(_ position: Int, in text: PatternMatcher.Text) -> Bool {
    guard position > 0, position < text.count else { return true }
    func isInWord(_ byte: UInt8) -> Bool { byte.isLetter || byte.isDigit || byte == UInt8(ascii: "_") }
    func joins(_ middle: Int) -> Bool {
      guard middle > 0, middle + 1 < text.count else { return false }
      if text[middle - 1].isLetter, text[middle + 1].isLetter { return text[middle].isOne(of: ".':") }
      return text[middle - 1].isDigit && text[middle + 1].isDigit && text[middle].isOne(of: ".',;")
    }

    if isInWord(text[position - 1]), isInWord(text[position]) { return false }
    if text[position - 1] == 0x20, text[position] == 0x20 { return false }
    return !joins(position - 1) && !joins(position)
  }
}
