internal import CDistCheckEngine

// SIL is split by bytes, because comparing characters is slow, and would join a combining mark to a preceding bracket.
extension Substring {
  package func cut(at separator: String) -> (before: Substring, after: Substring)? {
    let offset: Int?? = utf8.withContiguousStorageIfAvailable { bytes in
      guard let start = bytes.baseAddress else { return nil }
      return ce_find_bytes(start, bytes.count, separator).map { UnsafeRawPointer(start).distance(to: $0) }
    }
    guard let offset else { return String(decoding: utf8, as: UTF8.self)[...].cut(at: separator) }
    guard let offset else { return nil }

    let start = utf8.index(startIndex, offsetBy: offset)
    return (Substring(utf8[..<start]), Substring(utf8[utf8.index(start, offsetBy: separator.utf8.count)...]))
  }

  package func before(_ separator: String) -> Substring { cut(at: separator)?.before ?? self }
  package func after(_ separator: String) -> Substring { cut(at: separator)?.after ?? "" }
  package func includes(_ text: String) -> Bool { cut(at: text) != nil }
  package func begins(with text: String) -> Bool { utf8.starts(with: text.utf8) }

  /// The numbers that directly follow each occurrence of a mark.
  package func numbers(after mark: String) -> [Int] {
    sequence(first: self) { $0.cut(at: mark)?.after }.dropFirst().compactMap { rest in
      Int(Substring(rest.utf8.prefix { UInt8(ascii: "0") <= $0 && $0 <= UInt8(ascii: "9") }))
    }
  }

  package var unquoted: String { String(filter { $0 != "`" }) }

  /// The index of the first occurrence of any byte of `wanted` that is outside all brackets.
  private func outermost(_ wanted: String) -> Index? {
    var depth = 0
    var last: UInt8 = 0
    for index in utf8.indices {
      let byte = utf8[index]
      defer { last = byte }
      if byte == UInt8(ascii: ">"), last == UInt8(ascii: "-") { continue }
      if depth == 0, wanted.utf8.contains(byte) { return index }
      switch Unicode.Scalar(byte) {
      case "(", "<", "[", "{": depth += 1
      case ")", ">", "]", "}": depth -= 1
      default: break
      }
    }
    return nil
  }

  /// Splits the text at the separators that are outside all brackets.
  package func pieces(_ separator: String = ",") -> [Substring] {
    let text = drop { $0 == " " }
    guard let end = text.outermost(separator) else { return text.isEmpty ? [] : [text] }
    return [text[..<end]] + text[end...].dropFirst().pieces(separator)
  }

  /// Splits the text around the first outermost group that starts with the given bracket.
  package func group(_ opening: String) -> (before: Substring, inside: Substring, after: Substring)? {
    guard let start = outermost(opening), case let rest = self[start...].dropFirst(), let end = rest.outermost(")>]}")
    else { return nil }
    return (self[..<start], rest[..<end], rest[end...].dropFirst())
  }

  /// The names in the lists of generic parameters with which the text begins.
  package var genericParameters: [String] {
    guard hasPrefix("<"), let (_, inside, after) = group("<") else { return [] }
    return inside.before(" where ").pieces().map { $0.trimmingPrefix("let ").before(" ").unquoted }
      + after.genericParameters
  }
}
