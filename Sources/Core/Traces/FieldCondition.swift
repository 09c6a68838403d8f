/// What somebody wants to be true of a state, typed as in `phase[rm1] == aborted && network contains Commit`.
///
/// Fields are named as traces name them, and compared with the text that traces show, or as numbers.
public struct FieldCondition {
  private enum Operator: String, CaseIterable {
    // Longer ones first: "<" is the beginning of "<=".
    case equal = "==", different = "!=", atMost = "<=", atLeast = ">=", less = "<", greater = ">", contains =
      " contains "
  }

  private struct Comparison {
    var path: String
    var comparison: Operator
    var text: String
  }

  public struct Mistake: Error {
    public var reason: String
  }

  private var comparisons: [Comparison] = []

  /// - Parameter state: Any state of the system; it says which fields there are.
  public init(_ text: String, of state: Value) throws(Mistake) {
    let paths = state.lines().map(\.path)
    for part in text.split(separator: "&&", omittingEmptySubsequences: false) {
      let found = Operator.allCases.compactMap { sign in part.firstRange(of: sign.rawValue).map { (sign, $0) } }
        .min { $0.1.lowerBound < $1.1.lowerBound }
      guard let (sign, range) = found else {
        throw Mistake(reason: "\"\(part.trimmed)\": write a field, one of == != < > <= >= contains, and a value")
      }
      let path = part[..<range.lowerBound].trimmed
      guard paths.contains(path) else {
        throw Mistake(reason: "there is no field \"\(path)\"; there are \(paths.prefix(20).joined(separator: ", "))")
      }
      comparisons.append(Comparison(path: path, comparison: sign, text: part[range.upperBound...].trimmed))
    }
  }

  /// Complexity: in proportion to the text of the state, so that a search for it is some hundred times slower than others.
  public func isTrue(of state: Value) -> Bool {
    let lines = state.lines()
    return comparisons.allSatisfy { comparison in
      guard let text = lines.first(where: { $0.path == comparison.path })?.text else { return false }
      switch comparison.comparison {
      case .equal: return text == comparison.text
      case .different: return text != comparison.text
      case .contains: return text.contains(comparison.text)
      case .less, .greater, .atMost, .atLeast:
        guard let left = Int(text), let right = Int(comparison.text) else { return false }
        return switch comparison.comparison {
        case .less: left < right
        case .greater: left > right
        case .atMost: left <= right
        default: left >= right
        }
      }
    }
  }
}

extension StringProtocol {
  fileprivate var trimmed: String {
    var text = self[...]
    while text.first?.isWhitespace == true { text.removeFirst() }
    while text.last?.isWhitespace == true { text.removeLast() }
    return String(text)
  }
}
