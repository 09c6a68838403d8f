import TestSupport
import Testing

@Suite(.timed) struct WrappedFunctionTests {
  /// The standard library builds these sets from the stored states, and the optimised code searches them with our
  /// hasher. If the two disagreed, the code would insert an element twice. Each subset of the names is one state.
  /// The names are both short and long, so a string whose references were counted wrongly would be freed too early.
  private static let specification: String = """
    import DistCheck

    @_silgen_name("ce_has_own_hasher") func hasOwnHasher() -> Bool

    struct Names: Specification {
      struct Key: Hashable { var isShort: Bool, name: String, length: Int }
      struct State: Variables {
        var names: Set<String> = []
        var keys: Set<Key> = []
      }
      let names = ["", "a", "seven77", "eight888", "fifteen-1234567", "sixteen-12345678", "é", "naïve name"]

      func key(_ name: String) -> Key { Key(isShort: name.count < 8, name: name, length: name.count) }

      var assumptions: Assumptions { Assume("the wrappers are in use") { hasOwnHasher() } }
      var actions: Actions<State> {
        Action("Add", for: names) { s, name in
          s.names.insert(name.map(String.init).joined())
          s.keys.insert(key(name))
        }
      }
      var properties: Properties<State> {
        Always("found") { s in names.allSatisfy { s.names.contains($0) == s.keys.contains(key($0)) } }
      }
      static var models: Models { Model("names", Names()).mayStopAnywhere().expects(.holds, distinctStates: 256) }
    }
    """

  /// Unoptimised code asks for the metadata of these types at every call. They differ only in their last argument.
  private static let generics: String = """
    import DistCheck

    struct Pair<First, Second> { var first: First, second: Second }

    func strides<First, Second>(_: First.Type, _: Second.Type) -> [Int] {
      [MemoryLayout<Pair<First, Second>>.stride, MemoryLayout<Second?>.size, MemoryLayout<InlineArray<3, Second>>.size]
    }

    struct Sizes: Specification {
      struct State: Variables { var count = 0 }
      var actions: Actions<State> { Action("Count") { s in s.count = (s.count + 1) % 100 } }
      var properties: Properties<State> {
        Always("sizes") { _ in
          strides(Int8.self, Int8.self) == [2, 2, 3] && strides(Int8.self, Int32.self) == [8, 5, 12]
        }
      }
      static var models: Models { Model("sizes", Sizes()).expects(.holds, distinctStates: 100) }
    }
    """

  @Test func rememberedMetadataIsThatOfTheRuntime() async throws {
    let workspace = try Workspace()
    try workspace.write("sizes.swift", Self.generics)
    let outcome = try await workspace.run("sizes.swift", "--optimize", "never")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
  }

  @Test(.needs(.linux)) func ourHasherAgreesWithTheStandardLibrary() async throws {
    let workspace = try Workspace()
    try workspace.write("names.swift", Self.specification)
    let outcome = try await workspace.run("names.swift", "--no-self-check", environment: Workspace.optimized)
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
  }
}
