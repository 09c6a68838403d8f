/// Provides unique names that distcheck could mistake for something else.
struct OddNames {
  private var rest: [String]
  private var count = 0

  /// Type names that could confuse distcheck when it reads the symbol names in the compiled code.
  static let types = ["SuccessorBuffers", "SuccessorBuffers", "Allocator", "Größe", "Spec"]

  init(_ random: inout RandomSource) {
    rest = [
      " ", "mayStop", "constraint", "state constraint", "deadlock", "Initial state", "found 0", "the action mayStop",
      "SuccessorBuffers", "say \"no\"", "\"", "back\\slash", "a|b", "(assert false)", "größer", "状態", "next", "%s",
    ].shuffled(using: &random)
    // The empty name is the most likely to be mistaken for a missing name, so it is among the first to be used.
    rest.insert("", at: rest.count - random.int(0...2))
  }

  mutating func next() -> String {
    count += 1
    return rest.popLast() ?? "name \(count)"
  }
}
