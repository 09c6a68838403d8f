/// A table whose first row names the fields (RFC 4180). Commas, semicolons, tabs or bars separate the cells.
package struct CSV {
  package let names: [String]
  private let separator: UInt8

  private static let separators = Array(",;\t|".utf8)

  /// Returns nil unless the line looks like a header.
  ///
  /// - Parameter allowsOneColumn: Whether to accept a single column. That is normally refused, since any word looks
  ///   like such a header.
  package init?(header line: [UInt8], allowsOneColumn: Bool) {
    let tables = Self.separators.map { separator in
      (separator, (Self.cells(of: line, separator) ?? []).map { $0.bytes.text })
    }
    guard let (separator, names) = tables.max(by: { $0.1.count < $1.1.count }) else { return nil }
    // Allow unnamed columns: data frame libraries write an unnamed index column, and spreadsheets add empty ones.
    let given = names.filter { !$0.isEmpty }
    guard given.count >= (allowsOneColumn ? 1 : 2), given.allSatisfy({ $0.count <= 80 && Double($0) == nil }) else {
      return nil
    }
    self.names = names
    self.separator = separator
  }

  /// Splits a row into cells. Returns nil if the text ends within quotes.
  package func cells(of row: [UInt8]) -> [TextValue]? { Self.cells(of: row, separator) }

  func fitsWithAnotherSeparator(_ row: [UInt8]) -> Bool {
    names.count > 2 && !row[0].isSpace && Self.separators.contains { Self.cells(of: row, $0)?.count == names.count }
  }

  /// Whether each closing quote ends its cell.
  func hasProperQuotes(_ row: [UInt8]) -> Bool { Self.cells(of: row, separator, isStrict: true) != nil }

  private static func cells(of row: [UInt8], _ separator: UInt8, isStrict: Bool = false) -> [TextValue]? {
    let quote = UInt8(ascii: "\"")
    var cells: [TextValue] = []
    var rest = row[...]
    while true {
      rest = rest.drop { $0 == 0x20 }
      var quoted: [UInt8]?
      // In CSV, a doubled quote is an escaped quote.
      while rest.first == quote {
        guard let end = rest.dropFirst().firstIndex(of: quote) else { return nil }
        quoted = (quoted.map { $0 + [quote] } ?? []) + rest[(rest.startIndex + 1)..<end]
        rest = rest[(end + 1)...]
      }
      let plain = rest.prefix { $0 != separator }
      if isStrict, quoted != nil, !plain.isBlank { return nil }
      let text = quoted.map { $0 + plain.trimmed }
      cells.append(text.map { $0.isEmpty ? .null : .text($0) } ?? TextValue(unquoted: plain.trimmed))
      if plain.count == rest.count { return cells }
      rest = rest.dropFirst(plain.count + 1)
    }
  }
}
