import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct DialectTests {
  @Test(arguments: ["struct A: Hashable {}", "extension Map where Value: Hashable {}", "extension A: Hashable {}"])
  func thePlainDialectOnlyImportsConformances(source: String) {
    #expect(Dialect().declarations(for: [source]) == "import DistCheckSwift\n")
  }

  @Test(arguments: ["extension Log: @retroactive Hashable {}", "extension DistCheck.Bag: ExpressibleByArrayLiteral {}"])
  func aFileKeepsItsOwnConformances(source: String) {
    #expect(Dialect().declarations(for: ["", source]).isEmpty)
  }

  @Test(arguments: ["private struct Packet<T> {}", "typealias Packet = Int", "import struct Wire.Packet"])
  func aNameOfTheUserGetsNoAlias(source: String) {
    let text = Dialect.swiftValues.declarations(for: ["", source])

    #expect(!text.contains("Packet"))
    #expect(text.contains("public typealias Variables = ValueVariables\n"))
  }

  @Test(arguments: ["struct A { enum Packet {} }", "// struct Packet {}", "extension Packet {}"])
  func otherUsesOfANameKeepItsAlias(source: String) {
    #expect(Dialect.swiftValues.declarations(for: [source]).contains("public typealias Packet = ValuePacket\n"))
  }

  @Test func aQuotedSourceLineCausesNoSecondAttempt() {
    #expect(Dialect().remedy(for: "3 | struct State: BitwiseCopyable {") == nil)
  }

  @Test func eachRemedyIsTriedOnce() {
    let bitwise = "a.swift:1:1: error: type 'A' does not conform to protocol 'BitwiseCopyable'"
    #expect(Dialect().remedy(for: bitwise) == .swiftValues)
    #expect(Dialect.swiftValues.remedy(for: bitwise) == .noBitwiseCopyable)
    #expect(Dialect([.swiftValues, .noBitwiseCopyable]).remedy(for: bitwise) == nil)

    let mapping = "a.swift:1:1: error: type 'ALog.Spec' (aka 'A') does not conform to protocol 'Specification'"
    #expect(Dialect().remedy(for: mapping) == .swiftValues)
    #expect(Dialect.swiftValues.remedy(for: mapping) == nil)

    let loop = "a.swift:1:1: error: for-in loop requires 'Map<Node, 2, Int>' to conform to 'Sequence'"
    #expect(Dialect().remedy(for: loop) == .mapsAsSequences)
    #expect(Dialect.mapsAsSequences.remedy(for: loop) == nil)
  }

  @Test func releasedConstraintsSpareATypeThatGetsAConformance() {
    let text = Dialect.releasedConstraints.declarations(for: ["extension Map {}; extension Table: Named {}"])

    #expect(text.contains("Map<Key: Finite, let size: Int, Value: BitwiseCopyable> = DistCheck.Map<Key, size, Value>"))
    #expect(!text.contains("Table"))
  }

  @Test func importsAreFound() {
    let source = "@testable import A\n// import B\n@_spi(X) public import C.D; import func E.f\nlet g = \"import H\""

    #expect(SourceOutline(source).modules == ["A", "C", "E"])
  }
}
