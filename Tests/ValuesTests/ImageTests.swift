import CDistCheckEngine
import DistCheckKernel
import Foundation
import TestSupport
import Testing

@testable import DistCheckLanguage

/// Tests of the conversion between Swift values and the bytes that the engine stores.
@Suite(.timed) struct ImageTests {
  indirect enum Tree: Hashable {
    case pair(Tree, Tree)
    case set(Set<Tree>)
    case named([String: Tree])
    case list([Tree], isOpen: Bool)
    case small(Int8?, Int32)
    case text(String?)
    case empty

    static func random(depth: Int, _ random: inout some RandomNumberGenerator) -> Tree {
      func number(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }
      func children() -> [Tree] { (0..<number(4)).map { _ in Tree.random(depth: depth - 1, &random) } }
      let texts = ["", "a", "a string that is too long to be stored inline"]

      switch number(depth == 0 ? 3 : 7) {
      case 0: return .empty
      case 1: return .text((texts + [nil])[number(4)])
      case 2: return .small([nil, 0][number(2)], Int32(number(2)))
      case 3: return .pair(.random(depth: depth - 1, &random), .empty)
      case 4: return .set(Set(children()))
      case 5: return .named(Dictionary(children().map { (texts[number(3)], $0) }) { $1 })
      default: return .list(children(), isOpen: number(2) == 0)
      }
    }
  }

  func image<T>(_ value: T) -> [UInt8] { withMemory(of: value) { ImageCodec.of(T.self).canonicalImage(of: $0) } }

  func rebuilt<T>(_ value: T) -> T { ImageCodec.of(T.self).load(from: image(value)) }

  func refusal(_ type: Any.Type) -> String {
    do {
      _ = try ImageCodec.validated(type)
      return "accepted"
    } catch { return error.description }
  }

  @Test func imagesAreEqualExactlyIfValuesAre() {
    var random = SplitMix64(seed: 1)
    var values: [[UInt8]: Tree] = [:]
    for _ in 0..<2_000 {
      let tree = Tree.random(depth: 2, &random)
      #expect(values.updateValue(tree, forKey: image(tree)) ?? tree == tree)
      #expect(rebuilt(tree) == tree)
    }

    #expect(Set(values.values).count == values.count)
    #expect((200..<1_500).contains(values.count))
  }

  @Test func aTrailingClosureComputesTheValuesOfAMap() {
    let map = Member.Map { [$0.index] }
    let table = Bounded<0, 2>.Map { $0.value == 1 }
    #expect(map[2] == [2])
    #expect(table[1])
  }

  @Test func largeSetsHaveOneImage() { #expect(image(Set(0..<300)) == image(Set((0..<300).reversed()))) }

  @Test func otherStandardTypesAreRebuilt() {
    #expect(rebuilt(Data(0..<100).dropLast()) == Data(0..<99))
    #expect(rebuilt([1, 2, 3].dropFirst()) == [2, 3])
    #expect(rebuilt(["é" as Character, "\0"]) == ["é", "\0"])
    #expect(rebuilt([Date(timeIntervalSince1970: 0.5)]) == [Date(timeIntervalSince1970: 0.5)])
    #expect(rebuilt([Duration.seconds(2): 1..<4]) == [.seconds(2): 1..<4])
    #expect(rebuilt([(), ()]).count == 2)
    #expect(rebuilt([[Int]??.none, .some(nil), []]) == [.none, .some(nil), []])
  }

  enum Failure: Error, Equatable { case lost(String) }
  private enum OtherFailure: Error { case lost(String) }

  @Test func anExistentialIsComparedByTypeAndContent() {
    let errors: [any Error] = [Failure.lost("a"), Failure.lost("b"), OtherFailure.lost("a"), Failure.lost("a")]
    #expect(Set(errors.map { image([$0]) }).count == 3)
    #expect(rebuilt(errors)[1] as? Failure == .lost("b"))
    #expect(rebuilt([1, "b", [2]] as [Any])[2] as? [Int] == [2])
  }

  final class Connection { var isOpen = true }
  struct Peer { var connection: Connection }
  struct Cluster { var peers: [String: [Peer]] }
  struct Callbacks { var onClose: (() -> Void)? }
  struct Delegating { weak var delegate: Connection? }
  struct Misspelt: OpaqueFields {
    static var ignoredFields: [String] { ["loger"] }
    var logger: Int
  }

  @Test func referencesAreRefusedWithTheirPaths() {
    #expect(refusal(Cluster.self).hasPrefix("peers.connection: the class Connection cannot be in a state"))
    #expect(refusal(Cluster.self).contains("extension ImageTests.Connection: ConstantInState {}"))
    #expect(refusal(Callbacks.self).hasPrefix("onClose: a closure"))
    #expect(refusal(Callbacks.self).contains(#"ignoredFields: [String] { ["onClose"] }"#))
    #expect(refusal(Delegating.self).hasPrefix("delegate: a weak or unowned reference"))
    #expect(refusal([UnsafePointer<Int>].self).contains("it is a pointer"))
    #expect(refusal([AsyncStream<Int>.Continuation].self).contains("cannot be in a state"))
    #expect(refusal([ContinuousClock].self) == "accepted")
    #expect(refusal([Counter].self).contains("use an Int"))
    #expect(refusal(Misspelt.self).contains(#"no stored property "loger""#))
  }

  enum Carrier: NetworkMessage { case anything(Any) }

  @Test func aNetworkHoldsValuesThatCannotBeZero() {
    var network = Network<2, Carrier>(.unordered)
    #expect(rebuilt([network]).first?.isEmpty == true)
    network.send(.anything("text"))
    #expect(rebuilt(network).map { "\($0)" } == [#"anything("text")"#])
  }

  @Test func aCollisionIsNeverTakenForEquality() {
    let pool = ce_make_pool(63)
    var numbers: [UInt64] = []
    for value in 0..<200 {
      guard let content = ce_intern(pool, 0, [value], 8) else { continue }
      #expect(UnsafeRawPointer(content + 1).load(as: Int.self) == value)
      numbers.append(content.pointee.number)
    }

    #expect(Set(numbers).count == numbers.count)
    #expect(numbers.count > 50)
  }

  @Test(arguments: [2_048, 2_049, 8_192, 8_193, 8_448, 8_449, 300_001]) func aLongValueKeepsItsBytes(size: Int) {
    var random = SplitMix64(seed: size)
    let bytes = (0..<size).map { _ in UInt8(truncatingIfNeeded: random.next()) }
    let content = PooledContent(bytes: bytes, size: size)

    #expect(content.withBytes { Array(UnsafeRawBufferPointer(start: $0, count: size)) } == bytes)
    #expect(Array(UnsafeRawBufferPointer(start: content.bytes, count: size)) == bytes)
    #expect(PooledContent(bytes: bytes, size: size).bytes == content.bytes)
  }

  @Test func aCollisionOfLongValuesIsNeverTakenForEquality() {
    let pool = ce_make_pool(4_095)
    var words = [Int](repeating: 7, count: 300)
    var numbers: [UInt64] = []
    for value in 0..<3_000 {
      words[299] = value
      if let content = ce_intern(pool, 0, words, 8 * words.count) { numbers.append(content.pointee.number) }
    }

    #expect(Set(numbers).count == numbers.count)
    #expect(numbers.count > 500)
  }

  /// Checkpoints, tokens and the order of choices depend on numbers, so the form of storage must not change them.
  @Test(arguments: [1, 2, 3, 128, 129]) func aListedValueHasTheNumberOfItsBytes(count: Int) {
    var random = SplitMix64(seed: count)
    let words = (0..<3 * count).map { _ in random.next() }
    for _ in 0..<2 {
      let content = PooledContent(elements: words, count: count, stride: 24)
      #expect((content.entries(ofStride: 24) != nil) == (2...128).contains(count))
      #expect(content.number == ce_hash_bytes(0, words, 24 * count))
      #expect(PooledContent(bytes: words, size: 24 * count).number == content.number)
      #expect(
        content.withBytes { Array(UnsafeRawBufferPointer(start: $0, count: 24 * count)) }
          == words.withUnsafeBytes(Array.init))
    }
  }

  @Test func aDraftIsInThePoolOnlyOnceItIsKept() {
    let drafts = ce_make_drafts()
    defer { ce_free_drafts(drafts) }
    ce_use_drafts(drafts)
    let numbers = [1, 2].map {
      PooledContent(elements: [0x0DAF7, $0, 3, 4], count: 2, stride: 16, mayBeDraft: true).number
    }
    #expect(numbers.allSatisfy { PooledContent(number: $0) != nil })
    #expect(ce_keep_draft(drafts, numbers[0]))
    ce_use_drafts(nil)
    #expect(numbers.map { PooledContent(number: $0) != nil } == [true, false])
  }

  @Test(arguments: [true, false]) func spilledValuesAreFoundAgainAndTakeNoMemory(hasFolder: Bool) {
    let pool = ce_make_pool(.max)
    ce_spill_pool(pool, NSTemporaryDirectory() + (hasFolder ? "" : "/no such folder"))
    let values = (0..<8_000).map { [Int](repeating: $0, count: 128) }
    _ = ce_take_added_bytes()
    let contents = values.map { ce_intern(pool, 0, $0, 1_024) }
    let added = ce_take_added_bytes()
    #expect(hasFolder ? added < 200_000 : added > 8_000_000)
    #expect(ce_spilled_pool_bytes(pool) == (hasFolder ? 8 << 20 : 0))

    ce_evict_pool(pool)
    #expect(!contents.contains(nil) && values.map { ce_intern(pool, 0, $0, 1_024) } == contents)
  }

  @Test func versionsOfALongLogShareTheirMemory() {
    let pool = ce_make_pool(.max)
    var log = Array(0..<10_000)
    _ = ce_intern(pool, 0, log, 8 * log.count)
    _ = ce_take_added_bytes()

    for version in 0..<100 {
      if version % 2 == 0 { log.append(version) } else { log[97 * version] = -1 }
      #expect(ce_intern(pool, 0, log, 8 * log.count) != nil)
    }
    // A whole copy has 80,000 bytes.
    #expect(ce_take_added_bytes() < 100 * 1_200)
  }

  @Test(arguments: [0, 1, 3, 50, 200]) func aTableHasTheImageOfItsSortedElements(count: Int) {
    struct Odd: Hashable {
      var number: Int
      var flag: Bool
    }
    func agrees<Table: Collection>(_ table: Table, _ sorted: [Table.Element]) -> Bool {
      let content = withImage(of: table) { PooledContent(at: $0)! }
      let elements = withImage(of: sorted) { PooledContent(at: $0)! }
      return content.number == elements.number && content.size == count * MemoryLayout<Table.Element>.stride
    }

    let odds = (0..<count).map { Odd(number: $0, flag: true) }
    #expect(agrees(Set(odds), odds))
    let bytes = (0..<count).map { (key: UInt8($0), value: $0) }
    #expect(agrees(Dictionary(uniqueKeysWithValues: bytes), bytes))
    let packed = odds.map { (key: $0, value: UInt8($0.number)) }
    #expect(agrees(Dictionary(uniqueKeysWithValues: packed), packed))
  }

  /// Checkpoints and replay tokens depend on these hashes. The expected value comes from a Python
  /// implementation of SplitMix64.
  @Test func numbersStayTheSame() { #expect(PooledContent(text: "distcheck").number == 0x5914_804F_1073_9ABC) }

  @Test func changesAreShownInsidePayloads() {
    let values = [true, false].map { Value(describing: Tree.list([.empty], isOpen: $0)) }
    #expect(Value.changes(from: values[0], to: values[1], path: "x").map(\.path) == ["x.list.isOpen"])
  }

  @Test func changesAreShownInsideCollections() {
    let before = Value(describing: ["a": [1, 2], "b": [1, 2, 3], "c": []])
    let after = Value(describing: ["a": [1, 5], "b": [1, 3], "d": []])
    let changes = Value.changes(from: before, to: after, path: "x")

    #expect(changes.map(\.path) == ["x", #"x["a"][1]"#, #"x["b"]"#])
    #expect(changes[0].kind == .membership(added: [#""d": []"#], removed: [#""c": []"#]))
    #expect(changes[2].kind == .membership(added: [], removed: ["2"]))
  }
}

/// Runs `body` with a limited value cache. In specifications lowered by `body`, each thread discards its cached Swift
/// values once they exceed `limit` bytes.
func withValueCache<Result>(limit: Int, _ body: () throws -> Result) rethrows -> Result {
  try StateBridge.$cacheLimit.withValue(limit, operation: body)
}
