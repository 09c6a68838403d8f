import DistCheckReporting
import TestSupport
import Testing

/// Tests parsing JSON as programs in other languages write it.
@Suite(.timed) struct JSONTests {
  @Test(arguments: [
    (#""\ud83d\ude00 \u00e9\b\f\n\/""#, "😀 é\u{8}\u{C}\n/"), (#""😀""#, "😀"), (#""""#, ""),
  ])
  func strings(_ text: String, _ value: String) {
    #expect(JSON(parsing: text) == .string(value))
    #expect(JSON(parsing: JSON.string(value).description) == .string(value))
  }

  @Test(arguments: [
    #""\ud83d""#, #""\ud83dx""#, #""\ud83d\u0041""#, #""\ude00""#, #""\u12""#, #""\u+123""#, #""\x""#, #""a"#, "[1,]",
    "{1:2}", "01x", "", "-", "[1e]", #"{"a":1.2.3}"#, "tru", "1 1",
  ])
  func noText(_ text: String) { #expect(JSON(parsing: text) == nil) }

  /// The parser for `JSON` values is more lenient than the parser for log lines.
  @Test(arguments: [
    ("+1", "1"), ("01", "1"), (".5", "0.5"), ("1e2", "100.0"), ("\u{C}[\u{B}1]", "[1]"), ("\"\t\"", #""\t""#),
    (#"{"a":1,"a":2}"#, #"{"a":1,"a":2}"#), ("9223372036854775808", "9.223372036854776e+18"),
  ])
  func lenientTexts(_ text: String, _ written: String) { #expect(JSON(parsing: text)?.description == written) }

  @Test func nestingBeyondTheLimitOfLogs() {
    let depth = JSONText.mostLevels + 1
    let text = String(repeating: "[", count: depth) + String(repeating: "]", count: depth)
    #expect(JSON(parsing: text)?.description == text)
  }

  @Test func writing() {
    let elements: [JSON] = [1, true, .null, .number(.infinity), .array([]), "\u{1}\n\\"]
    let json = JSON.object(["b": .array(elements), "a": .object(["c": false]), "\"": .number(1.5)])
    #expect(json.description == #"{"b":[1,true,null,null,[],"\u0001\n\\"],"a":{"c":false},"\"":1.5}"#)
  }

  @Test func missing() {
    #expect(JSON(nil as Int?) == .null && JSON(nil as String?) == .null && JSON(nil as Bool?) == .null)
    #expect(JSON(3) == .integer(3) && JSON(true) == .boolean(true))
  }
}
