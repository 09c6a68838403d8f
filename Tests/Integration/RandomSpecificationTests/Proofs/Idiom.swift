/// A way to write a number, a condition or an array that is common in Swift, and easy to translate wrongly.
enum Idiom {
  enum Number: CaseIterable {
    case scaledDifference, product, quotient, remainder, narrowing, extreme, staticNumber, optional
    case filterCount, reduce, arrayExtreme, element, copyOnWrite, pointer, span, capturedVariable, copyBeforeChange
  }

  enum Condition: CaseIterable {
    case comparison, contains, allSatisfy, elementsEqual, either
  }

  enum List: CaseIterable {
    case literal, staticArray, returned, appended, mapped, sorted
  }

  /// The names of all idioms, as they appear in `CodeWriter.used`.
  static let all = Set(
    Number.allCases.map { "\($0)" } + Condition.allCases.map { "\($0)" } + List.allCases.map { "\($0)" })
}
