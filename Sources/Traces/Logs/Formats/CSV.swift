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

  /// Returns nil if the text ends within quotes.
  func cells(of row: [UInt8]) -> [TextValue]? { Self.cells(of: row, separator) }

  func fitsWithAnotherSeparator(_ row: [UInt8]) -> Bool {
    names.count > 2 && !row[0].isSpace && Self.separators.contains { Self.cells(of: row, $0)?.count == names.count }
  }

  package var emptyRow: CSVRow { CSVRow(separator: separator) }

  package func quotes(in text: [UInt8]) -> (areClosed: Bool, areProper: Bool) {
    var row = emptyRow
    let areClosed = text.withUnsafeBytes { row.split($0) }
    return (areClosed, row.hasProperQuotes)
  }

  private static func cells(of text: [UInt8], _ separator: UInt8) -> [TextValue]? {
    var row = CSVRow(separator: separator)
    guard text.withUnsafeBytes({ row.split($0) }) else { return nil }
    return row.cells.map { cell in
      let bytes = row.bytes[cell.trimmed]
      return cell.isQuoted && !bytes.isEmpty ? .text(bytes) : TextValue(unquoted: bytes)
    }
  }
}
