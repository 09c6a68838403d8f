import DistCheck
import TestSupport
import Testing

@testable import DistCheckLanguage

/// A container must be an ordinary value whatever its unused slots hold. `containers.swift` has the seeded comparison.
@Suite(.timed) struct ContainerTests {
  @Test(arguments: Scale.every(small: 3, of: Containers.models.map(\.name))) func containersBehaveLikeArrays(
    name: String
  ) throws {
    let result = try check(try #require(Containers.models.first { $0.name == name }))
    #expect(result.holds, "\(result)")
    #expect(result.distinctStates == 1 + Containers.seeds * (Containers.steps + 1))
  }

  @Test func theSeedsFillAndEmptyTheContainers() {
    let counts = (1...Containers.seeds).map { seed in
      (1...Containers.steps).map { Containers.array(after: (0..<$0).map { .init(seed: seed, step: $0) }).count }
    }
    #expect(counts.count { $0.drop { $0 < 3 }.contains(0) } >= 2)
  }

  @inline(never) private func isPresent<Value>(_ value: Value) -> Bool { [value, value].count { _ in true } == 2 }

  private struct Note: NetworkMessage { var text: String }

  @Test func valuesOutsideAStateAreNotNil() {
    #expect(isPresent(Network<2, Note>(.fifo).makeIterator()))
    #expect(isPresent(Service<Member, 2, String, [Int]>()))
    #expect(isPresent(Network<2, Containers.Letter<() -> Int>>(.unordered)))
    #expect(isPresent(Network<2, Containers.Letter<any Error>>(.unordered)))
    #expect(isPresent(Network<2, Containers.Letter<any Collection<Int>>>(.unordered)))
    #expect(isPresent(Network<2, Containers.Letter<(UnsafeRawPointer, Substring)>>(.unordered)))
  }

  @Test func tablesHoldTypesForWhichZerosAreInvalid() {
    let names = [Table<Bool, 7, StaticString> { $0 ? "yes" : "no" }]
    let types = [Table<Bool, 7, Any.Type> { $0 ? Int.self : String.self }]
    let texts = [
      Table<Bool, 7, any CustomStringConvertible> { (key: Bool) in key ? 1 as any CustomStringConvertible : "none" }
    ]
    let rules = [Table<Bool, 7, () -> Int> { key in { key ? 1 : 2 } }]
    #expect(names.first?[true].description == "yes" && types.first?[false] == String.self)
    #expect(texts.first?[false].description == "none" && rules.first?[true]() == 1)
  }

  private struct Labelled: BitwiseCopyable, OpaqueFields {
    static var ignoredFields: [String] { ["label"] }
    var label: UnsafeRawPointer
  }

  @Test func aLogOfPointersIsRefused() throws {
    let machine = Machine(Holder(field: 0)) {
      Action("Count") { s in s.field = [Log<2, Labelled>()].count { _ in true } }
    }
    #expect(try check(machine).fault?.fault.message.contains("must have a finite type") == true)
  }

  /// Checkpoints store these bytes, and fingerprints cover them.
  @Test func unusedSlotsAreEncodedAsZeros() {
    let value = (Network<3, Note>(.growing), Table<Bool, 7, String>(""))
    let image = withMemory(of: value) { ImageCodec.of(type(of: value)).canonicalImage(of: $0) }
    #expect(image.count > 11 * 16 && image.allSatisfy { $0 == 0 })
  }

  @Test func decodingRestoresTheFillers() {
    var network = Network<3, Note>(.fifo)
    network.send(Note(text: "a"))
    let value = (network, Table<Bool, 7, [Int]>([1]))
    let codec = ImageCodec.of(type(of: value))
    let copy = codec.load(type(of: value), from: withMemory(of: value) { codec.canonicalImage(of: $0) })
    #expect((0..<3).map { copy.0.elements[$0].text } == ["a", "", ""])
    #expect(copy.1.first[1] == [1] && copy.1.first[2] == [] && copy.1.last == [])
  }
}
