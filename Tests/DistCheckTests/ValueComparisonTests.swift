import Testing

@testable import DistCheckLanguage

/// Tests how a constant is compared with its default. If the two are wrongly considered equal, resizing the model loses
/// the constant's value.
@Suite struct ValueComparisonTests {
  /// A type whose `==` ignores all fields.
  private struct Settings<Extra>: Hashable {
    var retries: Int
    var extra: Extra

    static func == (_: Self, _: Self) -> Bool { true }
    func hash(into _: inout Hasher) {}
  }

  private final class Logger {}

  private func expectComparedByContent<Extra>(with extra: Extra) {
    let one = Settings(retries: 1, extra: extra)
    for retries in [1, 2] {
      let other = Settings(retries: retries, extra: extra)
      let results = [
        ValueComparison.areEqual(one, other), ValueComparison.areEqual(Optional(one), other),
        ValueComparison.areEqual([one], [other]), ValueComparison.areEqual(Set([one]), [other]),
        ValueComparison.areEqual(["a": one], ["a": other]), ValueComparison.areEqual(one as Any, other),
      ]
      #expect(results.allSatisfy { $0 == (retries == 1) }, "\(Extra.self): \(results)")
    }
  }

  @Test func ignoresTheEqualityOfTheType() {
    expectComparedByContent(with: true)
    expectComparedByContent(with: ["text"])
    expectComparedByContent(with: Logger())
    expectComparedByContent(with: 1 as any Numeric)
    expectComparedByContent(with: { (count: Int) in count > 1 })
  }

  @Test func cannotTellWhetherClosuresAreEqual() {
    let majority = Settings(retries: 1) { (count: Int) in count > 1 }
    let all = Settings(retries: 1) { (count: Int) in count > 2 }
    #expect(ValueComparison.areEqual(majority, all) == nil)
  }
}
