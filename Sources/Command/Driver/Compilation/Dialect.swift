import Synchronization

/// Declarations that shadow the library's, for a file that does not compile without them.
///
/// `DialectChoice` gives a file the smallest dialect in which it compiles, so that the declarations do not change the
/// meaning of a file that has no need for them.
struct Dialect: OptionSet, Hashable, Sendable {
  let rawValue: Int

  /// The library's protocols do not require `BitwiseCopyable`, as if the file imported `DistCheckSwift`.
  static let swiftValues: Dialect = Dialect(rawValue: 1)
  /// `bounded + 1` is a `Bounded`, as it was in the first release. The library's operators prefer `Int`.
  static let earlierOperators: Dialect = Dialect(rawValue: 2)
  /// `BitwiseCopyable` imposes no requirement where the file itself names it. This is needed if a state declares the
  /// conformance but contains an array, or if generic code infers the conformance from the library's containers.
  static let noBitwiseCopyable: Dialect = Dialect(rawValue: 4)
  /// Makes `for (key, value) in map` compile. The library cannot conform `Map` to `Sequence`, because specifications
  /// written for earlier releases declare that conformance themselves.
  static let mapsAsSequences: Dialect = Dialect(rawValue: 8)
  /// Restores the generic constraints of version 0.4.1; see `ReleasedConstraints`. With them, an extension of `Map` or
  /// a similar type can put its values into a `Queue`, which requires the real `BitwiseCopyable`.
  static let releasedConstraints: Dialect = Dialect(rawValue: 16)
  /// Extends `releasedConstraints` to the places where an alias alone cannot restore a constraint.
  static let renamedTypes: Dialect = Dialect(rawValue: 32)

  /// The dialects in the order of preference.
  static let all: [Dialect] = {
    let bases: [Dialect] = [
      [], .swiftValues, [.swiftValues, .noBitwiseCopyable], .releasedConstraints,
      [.releasedConstraints, .renamedTypes],
    ]
    let additions: [Dialect] = [[], .mapsAsSequences, .earlierOperators, [.mapsAsSequences, .earlierOperators]]
    return bases.flatMap { additions.map($0.union) }
  }()

  /// - Parameter aliases: Further type aliases, which replace the dialect's own with the same names.
  func declarations(for sources: [String], aliases: [(name: String, type: String)] = []) -> String {
    var text = isEmpty ? "" : "import DistCheck\n"
    // An import makes a module's conformances available in all files, but its aliases only in the importing file.
    if !sources.contains(where: Self.declaresOwnConformance) { text += "import DistCheckSwift\n" }

    for alias in aliases { text += "public typealias \(alias.name) = \(alias.type)\n" }
    if contains(.swiftValues) {
      let taken = Set(sources.flatMap { SourceOutline($0).types } + aliases.map(\.name))
      for alias in Self.aliases where !taken.contains(alias.name) {
        text += "public typealias \(alias.name) = \(alias.type)\n"
      }
    }

    if contains(.noBitwiseCopyable) { text += "public typealias BitwiseCopyable = Any\n" }
    if contains(.mapsAsSequences) { text += ["Map", "Table"].map(Self.sequenceConformance).joined() }
    if contains(.releasedConstraints) {
      text += ReleasedConstraints(for: sources, renamesTypes: contains(.renamedTypes)).aliases
    }
    if contains(.earlierOperators) { text += Self.operators }
    return text + ExtendedAliases(in: sources).declarations
  }

  /// Whether a source gives a bounded container a conformance that `DistCheckSwift` would override.
  private static func declaresOwnConformance(_ source: String) -> Bool {
    guard source[...].has("Hashable") || source[...].has("ExpressibleBy") else { return false }

    let code = SourceTokens(source)
    return code.occurrences(of: "extension").contains { start in
      let header = code.tokens[start...].prefix { $0.text != "{" && $0.text != "where" }.map(\.text)
      return header.contains(where: ["Bag", "Log", "Map", "Queue", "Table", "ValueSet"].contains)
        && header.contains(where: ["Hashable", "ExpressibleByArrayLiteral", "ExpressibleByDictionaryLiteral"].contains)
    }
  }

  private static let aliases: [(name: String, type: String)] = [
    ("Specification", "ValueSpecification"), ("Variables", "ValueVariables"), ("NetworkMessage", "ValueMessage"),
    ("Volatile", "ValueVolatile"), ("Packet", "ValuePacket"), ("LogMapping", "ValueLogMapping"),
  ]

  /// The key-value pairs have no labels, so that `map.contains { $0.key == k }` still refers to a field of the values.
  private static func sequenceConformance(of type: String) -> String {
    """
    extension DistCheck.\(type): @retroactive Swift.Sequence {
      @inline(__always) public func makeIterator() -> LazyMapSequence<EntryView, (Key, Value)>.Iterator {
        entries.lazy.map { ($0.key, $0.value) }.makeIterator()
      }
    }

    """
  }

  private static let operators: String = """
    extension Bounded {
      @inline(__always) static func + (left: Self, right: Int) -> Self { Self(left.value + right) }
      @inline(__always) static func - (left: Self, right: Int) -> Self { Self(left.value - right) }
      @inline(__always) @_disfavoredOverload static func + (left: Self, right: Int) -> Int { left.value + right }
      @inline(__always) @_disfavoredOverload static func - (left: Self, right: Int) -> Int { left.value - right }
    }

    """

  static func earlierOperatorsNotice(for file: SpecificationFile) -> String {
    """
    \(file.path): compiled with the earlier operators, where Bounded + Int and Bounded - Int return a Bounded; to \
    update the file, write Bounded(i - 1) instead of i - 1 where a Bounded is needed
    """
  }
}

/// The dialect in which a file has compiled. The file's mutated versions share it, so no build repeats a failed attempt.
final class KnownDialect: Sendable {
  private let dialect: Mutex<Dialect?> = Mutex(nil)

  var value: Dialect? {
    get { dialect.withLock { $0 } }
    set { dialect.withLock { $0 = newValue } }
  }
}
