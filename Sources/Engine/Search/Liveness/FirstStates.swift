/// The numbers of the stored states in breadth-first order, computed on demand.
///
/// A periodic check starts from these states. State numbers depend on the timing of the workers, but the result of a
/// check with a limited number of visits must not.
final class FirstStates<Store: NumberedStore> {
  private let expansion: NumberedExpansion<Store>
  private var queue: [Int]
  private var expanded = 0
  /// Whether each state number is in the queue. Empty until the first state is expanded.
  private var isKnown: [Bool] = []

  init(_ expansion: NumberedExpansion<Store>, initial: [Int]) {
    self.expansion = expansion
    queue = initial
  }

  /// The state at a position in breadth-first order, or nil if there are not that many states.
  subscript(position: Int) -> Int? {
    while position >= queue.count && expanded < queue.count {
      if isKnown.isEmpty {
        isKnown = Array(repeating: false, count: expansion.store.numberLimit)
        for number in queue { isKnown[number] = true }
      }
      expansion.load(queue[expanded])
      expanded += 1
      expansion.forEachStep { k in
        let successor = expansion.numbers[k]
        if successor < 0 || isKnown[successor] { return }
        isKnown[successor] = true
        queue.append(successor)
      }
    }
    return position < queue.count ? queue[position] : nil
  }
}
