import DistCheckKernel

extension StateSet {
  /// The states that any number of moves lead to. Nil if there are too many, or if `results` gives up.
  func closure<Move>(under moves: [Move], atMost limit: Int, results: (Move, _ from: StateSet) -> StateSet?)
    -> StateSet?
  {
    let all = StateSet(words: words)
    for index in 0..<count { _ = all.insert(self[index]) }
    let frontier = StateSet(words: words)
    var expanded = 0
    while expanded < all.count {
      frontier.removeAll()
      for index in expanded..<all.count { _ = frontier.insert(all[index]) }
      expanded = all.count
      for move in moves {
        guard all.count <= limit, let reached = results(move, frontier) else { return nil }
        for index in 0..<reached.count { _ = all.insert(reached[index]) }
      }
    }
    return all
  }
}
