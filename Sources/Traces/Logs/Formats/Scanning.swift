/// Finds the end of a value in JSON or EDN by counting the brackets outside strings. Syntax errors are left to the
/// parser.
@usableFromInline
package struct BracketCounter {
  /// Whether to follow EDN syntax, in which parentheses also nest and a backslash can occur outside strings.
  @usableFromInline let allowsEDN: Bool
  @usableFromInline package var depth: Int = 0
  @usableFromInline var isInString: Bool = false
  @usableFromInline var isEscaped: Bool = false

  package init(allowsEDN: Bool) { self.allowsEDN = allowsEDN }

  @inlinable package var isQuoted: Bool { isInString || isEscaped }

  /// Returns whether the byte closes the outermost bracket.
  @inlinable @inline(__always)
  package mutating func take(_ byte: UInt8) -> Bool {
    switch byte {
    case _ where isEscaped: isEscaped = false
    case UInt8(ascii: "\\"): isEscaped = isInString || allowsEDN
    case UInt8(ascii: "\""): isInString.toggle()
    case _ where isInString: break
    case UInt8(ascii: "(") where allowsEDN, UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
    case UInt8(ascii: ")") where allowsEDN, UInt8(ascii: "}"), UInt8(ascii: "]"):
      depth = max(0, depth - 1)
      return depth == 0
    default: break
    }
    return false
  }
}

/// Parses decimal digits with an optional minus sign. Returns nil for any other text, and on overflow.
@inlinable
package func decimalInteger(_ bytes: UnsafeRawBufferPointer) -> Int? {
  let isNegative = bytes.count > 0 && bytes[0] == UInt8(ascii: "-")
  var offset = isNegative ? 1 : 0
  guard offset < bytes.count else { return nil }
  var value = 0
  while offset < bytes.count {
    let digit = bytes[offset] &- UInt8(ascii: "0")
    guard digit < 10 else { return nil }
    let (product, isTooLarge) = value.multipliedReportingOverflow(by: 10)
    let (sum, overflows) =
      isNegative ? product.subtractingReportingOverflow(Int(digit)) : product.addingReportingOverflow(Int(digit))
    if isTooLarge || overflows { return nil }
    value = sum
    offset += 1
  }
  return value
}
