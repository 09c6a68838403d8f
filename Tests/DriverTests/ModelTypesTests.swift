import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct ModelTypesTests {
  private func likeliest(_ source: String, named names: [String] = [], prefersFirst: Bool = false) -> String? {
    let specifications: [SpecificationFile.Declaration] = [
      .init(name: "Ring", sizeNames: ["nodes", "rounds"]), .init(name: "Lock", sizeNames: []),
    ]
    return ModelTypes(sources: [source], specifications: specifications)
      .likeliest(named: names, prefersFirst: prefersFirst)
  }

  private let models = """
    Model("lock", Lock(isFair: true))
    Model("three", Ring<3,1>())
    // Model("gone", Ring<9, 9>())
    Model(
      "three, lossy", Ring<3, 1>(loses: true))
    Model("four", Ring<4, 1>())
    """

  @Test func theCommonestTypeComesFirst() { #expect(likeliest(models) == "Ring<3, 1>") }

  @Test func theLargerTypeWinsATie() {
    #expect(likeliest(#"Model("a", Ring<2, 1>()); Model("b", Ring<5, 1>()); Model("c", Lock())"#) == "Ring<5, 1>")
  }

  @Test func constantsApplyToTheFirstModel() { #expect(likeliest(models, prefersFirst: true) == "Lock") }

  @Test(arguments: [("four", "Ring<4, 1>"), ("lock", "Lock"), ("three, lossy", "Ring<3, 1>"), ("gone", nil)])
  func aNamedModelDecides(name: String, type: String?) { #expect(likeliest(models, named: [name]) == type) }

  @Test func aliasesAreExpanded() {
    let source = """
      typealias Short<let nodes: Int> = Ring<nodes, 2>
      Model("a", Short<3>()); Model("b", Short<5>())
      """
    #expect(likeliest(source, named: ["b"]) == "Ring<5, 2>")
  }

  /// The generated code names the type, so it must be one that exists outside the list of models.
  @Test(arguments: ["Ring<nodes, 1>()", "Ring<3>()", "Ring()", "Self()", "small: Ring<4, 1>()", "make(4)", "Ring<"])
  func onlyLiteralSizesCount(other: String) {
    #expect(likeliest("Model(\"a\", Ring<3, 1>()); Model(\"b\", \(other))") == nil)
  }
}
