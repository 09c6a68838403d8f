internal import CDistCheckEngine
import Synchronization

/// Sorts the changes to the views of predicates into 63 classes, so that one word says which changes the steps of a
/// state make. All workers share it.
///
/// Each part of a view has a range of classes. A change belongs to the first part that it changes, and gets the next
/// class that is free for the value which this part has in the view. The key of a view tells these values, so with the
/// key a class stands for one change.
final class ChangeClasses: Sendable {
  private struct Owner: Hashable {
    var predicate: Int
    var word: UInt64
  }

  private struct Classes {
    /// By predicate, a bit for each part of its view.
    var parts: [UInt64] = []
    var changes: [Owner: [UInt64]] = [:]
  }

  /// Stands for all changes that have got no class. It is never remembered.
  private static let unclassified = 63
  private let classes = Mutex(Classes())

  /// An estimate.
  var byteCount: Int { classes.withLock { 128 * $0.changes.count } }

  /// No shape and no remembered answer may outlive this.
  func reset(parts: [UInt64]) { classes.withLock { $0 = Classes(parts: parts) } }

  /// Adds outcomes and their questions to the tallies of a shape.
  func tally(outcomes: UnsafeBufferPointer<UInt64>, before shape: UnsafeMutablePointer<UInt64>) {
    func tally(_ number: Int) -> UnsafeMutablePointer<UInt64> { shape - (number + 1) * ce_tally.words }
    let (actions, predicates) = (Int(CE_TALLIED_ACTIONS), Int(CE_TALLIED_PREDICATES))
    var next = 0
    while next < outcomes.count {
      let outcome = unsafeBitCast(outcomes[next], to: ce_outcome.self)
      let counts = UnsafeMutableRawPointer(tally(Int(outcome.action) / actions) + predicates)
      counts.assumingMemoryBound(to: UInt16.self)[Int(outcome.action) % actions] += 1
      next += 1
      for _ in 0..<outcome.questionCount {
        let owner = Owner(predicate: Int(outcomes[next] >> CE_PREDICATE_SHIFT), word: outcomes[next + 1])
        tally(owner.predicate / predicates)[owner.predicate % predicates] |= 1 << self.class(of: outcomes[next], owner)
        next += 2
      }
    }
  }

  /// The changes that some classes stand for in a state; nil if they stand for any change.
  ///
  /// - Parameter key: Tells what a part of that state adds to the key of the predicate's view.
  func changes(in tally: UInt64, of predicate: Int, key: (Int) -> UInt64) -> Set<UInt64>? {
    guard tally >> Self.unclassified == 0 else { return nil }
    let parts = Array(classes.withLock { $0.parts[predicate] }.bits)
    return Set(
      tally.bits.compactMap { number in
        let (position, index) = number.quotientAndRemainder(dividingBy: Self.unclassified / parts.count)
        let owner = Owner(predicate: predicate, word: parts[position].word << CE_PREDICATE_SHIFT | key(parts[position]))
        return classes.withLock { $0.changes[owner]?.dropFirst(index).first }
      })
  }

  private func `class`(of change: UInt64, _ owner: Owner) -> Int {
    // An outcome can lead outside without changing the constraint's view, as long as that view lacks something.
    guard change != 0 else { return Self.unclassified }
    return classes.withLock { classes in
      let (parts, part) = (classes.parts[owner.predicate], owner.word >> CE_PREDICATE_SHIFT)
      let width = Self.unclassified / parts.nonzeroBitCount
      func index(in changes: inout [UInt64]) -> Int? {
        if changes.count < width && !changes.contains(change) { changes.append(change) }
        return changes.firstIndex(of: change)
      }
      let first = width * (parts & (1 << part - 1)).nonzeroBitCount
      return index(in: &classes.changes[owner, default: []]).map { first + $0 } ?? Self.unclassified
    }
  }
}
