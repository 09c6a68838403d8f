/// Hands out names that a program could mistake for something else, each name once.
struct OddNames {
  private var rest: [String]
  private var count = 0

  /// Names of specifications. `distcheck` reads the names of symbols in the compiled code.
  static let types = ["SuccessorBuffers", "SuccessorBuffers", "Allocator", "Größe", "Spec"]

  init(_ random: inout RandomSource) {
    rest = [
      " ", "mayStop", "constraint", "state constraint", "deadlock", "Initial state", "found 0", "the action mayStop",
      "SuccessorBuffers", "say \"no\"", "\"", "back\\slash", "a|b", "(assert false)", "größer", "状態", "next", "%s",
    ].shuffled(using: &random)
    // The empty name is the likeliest to stand for "no name", so it comes early.
    rest.insert("", at: rest.count - random.int(0...2))
  }

  mutating func next() -> String {
    count += 1
    return rest.popLast() ?? "name \(count)"
  }
}
