/// Numbers the nodes of the product of an automaton and the stored states, so that they can index flat arrays.
///
/// The arithmetic cannot overflow, because `NodeOrder.array` refuses products whose indices exceed 32 bits.
struct ProductNumbering {
  /// An exclusive upper bound on the numbers of the stored states.
  let stateLimit: Int

  func nodeCount(automatonStates: Int) -> Int { automatonStates * stateLimit }

  @inline(__always)
  func index(automatonState: Int, state: Int) -> Int { automatonState &* stateLimit &+ state }

  @inline(__always)
  func automatonState(at index: Int) -> Int { index / stateLimit }

  @inline(__always)
  func state(at index: Int) -> Int { index % stateLimit }
}
