import Foundation

/// Helpers for the textual form of an LLVM module (LLVM Language Reference Manual).
enum LLVMIR {
  /// A quote inside a quoted name is escaped.
  fileprivate static let quote = UInt8(ascii: "\"")

  /// Replaces each function in the text, from just after the word `define` to the closing brace.
  static func replacingFunctions(in text: String, by replacement: (Substring) -> String) -> String {
    var result = ""
    result.reserveCapacity(text.utf8.count)
    var end = text.startIndex
    forEachFunction(in: text) { function in
      result += text[end..<function.startIndex]
      result += replacement(function)
      end = function.endIndex
    }
    return result + text[end...]
  }

  /// - Parameter body: Called with each function, from just after the word `define` to the closing brace.
  static func forEachFunction(in text: String, _ body: (Substring) -> Void) {
    var rest = text[...]
    while let start = rest.first("\ndefine "), let end = rest[start.upperBound...].first("\n}") {
      body(rest[start.upperBound..<end.upperBound])
      rest = rest[end.upperBound...]
    }
  }

  /// Splitting bytes is much faster than splitting characters.
  static func lines(of function: Substring) -> [Substring] {
    function.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map(Substring.init)
  }

  static func head(of function: Substring) -> Substring {
    function[..<(function.utf8.firstIndex(of: UInt8(ascii: "\n")) ?? function.endIndex)]
  }

  /// The functions and global variables that a line names, in order.
  static func symbols(in line: Substring) -> [Substring] { names(in: line, after: "@") }

  /// The same as `symbols` for a text of any length, and much faster, but it also finds an `@` inside a string.
  static func references(in text: Substring) -> [Substring] {
    var names: [Substring] = []
    var rest = text
    while let sign = rest.first("@") {
      rest = rest[sign.upperBound...]
      let end: Substring.Index? =
        rest.utf8.first == quote
        ? Substring(rest.utf8.dropFirst()).first("\"")?.upperBound : rest.utf8.firstIndex { !isPartOfName($0) }
      names.append(text[sign.lowerBound..<(end ?? text.endIndex)])
      rest = rest[(end ?? text.endIndex)...]
    }
    return names
  }

  /// The values and types that a line names, in order.
  static func names(in line: Substring) -> [Substring] { names(in: line, after: "%") }

  static func isCalled(_ name: Substring, in line: Substring) -> Bool {
    line.utf8[name.endIndex...].first == UInt8(ascii: "(")
  }

  /// A line without the debug location, the hints and the comment at its end.
  static func withoutMetadata(_ line: Substring) -> Substring {
    line[..<((line.firstSyntax(", !") ?? line.firstSyntax(" ;"))?.lowerBound ?? line.endIndex)]
  }

  private static func names(in line: Substring, after sign: Unicode.Scalar) -> [Substring] {
    let text = line.utf8
    var names: [Substring] = []
    var place = text.startIndex

    func end(ofQuoteAt start: Substring.Index) -> Substring.Index {
      text[text.index(after: start)...].firstIndex(of: quote).map { text.index(after: $0) } ?? text.endIndex
    }

    while let start = text[place...].firstIndex(where: { $0 == UInt8(ascii: sign) || $0 == quote }) {
      if text[start] == quote {
        place = end(ofQuoteAt: start)
        continue
      }
      place = text.index(after: start)
      if place < text.endIndex, text[place] == quote {
        place = end(ofQuoteAt: place)
      } else {
        place = text[place...].firstIndex { !isPartOfName($0) } ?? text.endIndex
      }
      names.append(line[start..<place])
    }
    return names
  }

  private static func isPartOfName(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: "."), UInt8(ascii: "$"),
      UInt8(ascii: "-"):
      true
    default: false
    }
  }

  static func arguments(of line: Substring) -> [Substring] {
    guard let at = line.firstSyntax("@"), let start = line[at.lowerBound...].firstSyntax("(") else { return [] }
    return operands(in: line[start.upperBound...])
  }

  /// Splits a text at its top-level commas, up to its end or to the first unmatched closing bracket.
  static func operands(in text: Substring) -> [Substring] {
    var pieces: [Substring] = []
    var depth = 0
    var isQuoted = false
    var start = text.startIndex
    for index in text.utf8.indices {
      switch Unicode.Scalar(text.utf8[index]) {
      case "\"": isQuoted.toggle()
      case _ where isQuoted: break
      case "(", "[", "{", "<": depth += 1
      case ")", "]", "}", ">":
        depth -= 1
        if depth < 0 { return pieces + [text[start..<index]] }
      case "," where depth == 0:
        pieces.append(text[start..<index])
        start = text.utf8.index(index, offsetBy: 2)
      default: break
      }
    }
    return pieces + [text[start...]]
  }
}

extension Substring {
  /// The first occurrence of a text. This takes a tenth of the time of `firstRange(of:)`.
  func first(_ text: StaticString) -> Range<Index>? {
    let found = utf8.withContiguousStorageIfAvailable { bytes -> Int? in
      guard let start = bytes.baseAddress else { return nil }
      var place = start
      let end = start + bytes.count - text.utf8CodeUnitCount + 1
      while place < end, let next = memchr(place, Int32(text.utf8Start.pointee), end - place) {
        place = UnsafePointer(next.assumingMemoryBound(to: UInt8.self))
        if memcmp(place, text.utf8Start, text.utf8CodeUnitCount) == 0 { return place - start }
        place += 1
      }
      return nil
    }

    guard let found else { return firstRange(of: text.description) }
    return found.map { offset in
      let start = utf8.index(startIndex, offsetBy: offset)
      return start..<utf8.index(start, offsetBy: text.utf8CodeUnitCount)
    }
  }

  func has(_ text: StaticString) -> Bool { first(text) != nil }

  /// The first occurrence of a text outside quotes in a line of LLVM IR. Quoted names are skipped because they contain
  /// the user's field names.
  func firstSyntax(_ text: StaticString) -> Range<Index>? {
    var rest = self
    while let found = rest.first(text) {
      if utf8[..<found.lowerBound].count(where: { $0 == LLVMIR.quote }).isMultiple(of: 2) { return found }
      rest = rest[found.upperBound...]
    }
    return nil
  }

  func hasSyntax(_ text: StaticString) -> Bool { firstSyntax(text) != nil }
}
