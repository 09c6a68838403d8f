import Synchronization

/// Declarations that shadow the library's, for a file that does not compile without them.
///
/// A file is first compiled with none of them, so a file that compiles as it is never changes its meaning.
struct Dialect: OptionSet, Sendable {
  let rawValue: Int

  /// The library's protocols do not require `BitwiseCopyable`, as if the file imported `DistCheckSwift`.
  static let swiftValues: Dialect = Dialect(rawValue: 1)
  /// `bounded + 1` is a `Bounded`, as it was in the first release. The library's operators prefer `Int`.
  static let earlierOperators: Dialect = Dialect(rawValue: 2)

  static let all: [Dialect] = [[], .swiftValues, .earlierOperators, [.swiftValues, .earlierOperators]]

  /// Whether the compiler's output suggests `swiftValues`. The quotation mark tells a message from a quoted source line.
  static func needsSwiftValues(_ output: String) -> Bool { output[...].has("BitwiseCopyable'") }

  /// The declarations to compile together with these sources.
  func declarations(for sources: [String]) -> String {
    var text = isEmpty ? "" : "import DistCheck\n"
    if contains(.swiftValues) {
      let taken = Set(sources.flatMap { SourceOutline($0).types })
      for alias in Self.aliases where !taken.contains(alias.name) {
        text += "public typealias \(alias.name) = \(alias.type)\n"
      }
    }

    if contains(.earlierOperators) { text += Self.operators }
    return text
  }

  private static let aliases: [(name: String, type: String)] = [
    ("Specification", "ValueSpecification"), ("Variables", "ValueVariables"), ("NetworkMessage", "ValueMessage"),
    ("Volatile", "ValueVolatile"), ("Packet", "ValuePacket"),
  ]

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
    \(file.path): compiled with the earlier operators, with which a Bounded plus or minus an Int is a Bounded; to \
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
