import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct EqualityHintTests {
  private static let equality = "static func == (a: Self, b: Self) -> Bool { true }"
  private static let hash = "func hash(into hasher: inout Hasher) {}"

  @Test(arguments: [
    (["struct A { var x = 0 }"], false),
    (["struct A { \(equality) }"], true),
    (["struct A { \(equality); \(hash) }"], false),
    (["struct A { \(equality) }; struct B { \(hash) }"], true),
    (["struct S { struct A: Hashable { \(hash) } }", "extension S.A { \(equality) }"], false),
    (["struct A { \(hash) }; func == (a: A, b: A) -> Bool { true }"], false),
  ])
  func eachTypeIsJudgedAlone(sources: [String], lacksHash: Bool) {
    #expect(SourceHints.definesEqualityWithoutHash(sources) == lacksHash)
  }
}
