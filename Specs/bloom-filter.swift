import DistCheck

/// A Bloom filter represents a set of keys in a few bits. It can give false positives, but never false negatives.
///
/// We model Bloom's original filter (1970) and the counting filter of Fan, Cao, Almeida and Broder, which supports
/// deletion. Both are as described in Fan, Andersen, Kaminsky and Mitzenmacher, "Cuckoo Filter: Practically Better Than
/// Bloom", 2014.
///
/// Hash functions map each key to a few cells. An insertion sets those cells, and a lookup reports that a key may be
/// present if all its cells are set. A key cannot safely be deleted by clearing its cells, because other keys may share
/// them. A counting filter replaces the bits with counters, which a deletion decrements. The counters are small,
/// however: a saturated counter misses further insertions, and later drops to zero too early.
///
/// The check covers every hash function that maps each key to one or two cells.
struct BloomFilter<let keys: Int, let cells: Int>: Specification {
  /// The maximum value of a cell. If it is 1, the cells are bits.
  var maxCount = 3
  var deletes = true
  /// Whether only true members are deleted. Otherwise a false positive can be deleted too.
  var deletesOnlyMembers = true
  /// Whether a full counter stays full forever.
  var fullStaysFull = false

  typealias Key = ID<Keys, keys>
  enum Cells {}
  typealias Cell = ID<Cells, cells>

  struct State: BitwiseCopyable {
    /// The cells that the hash functions give each key.
    var hash: Key.Map<Cell.Set>
    var count = Cell.Map<Bounded<0, 3>>(0)
    /// The set that the filter stands for.
    var members = Key.Set()

    /// Whether the filter reports that the key may be in the set.
    func mayContain(_ key: Key) -> Bool { hash[key].allSatisfy { cell in count[cell] > 0 } }
  }

  var initial: Initial<State> {
    for hash in Key.Map<Cell.Set>.allValues where hash.allSatisfy({ 1...2 ~= $0.count }) { State(hash: hash) }
  }

  var actions: Actions<State> {
    Action("Insert", for: Key.self) { s, key in
      !s.members.contains(key)
    } then: { s, key in
      s.members.insert(key)
      for cell in s.hash[key] where s.count[cell] < maxCount { s.count[cell] += 1 }
    }
    if deletes {
      Action("Delete", for: Key.self) { s, key in
        deletesOnlyMembers ? s.members.contains(key) : s.mayContain(key)
      } then: { s, key in
        s.members.remove(key)
        for cell in s.hash[key] where s.count[cell] > 0 && !(fullStaysFull && s.count[cell] == maxCount) {
          s.count[cell] -= 1
        }
      }
    }
  }

  var properties: Properties<State> {
    Always("no false negatives") { s in s.members.allSatisfy { key in s.mayContain(key) } }
    if deletesOnlyMembers && maxCount >= keys {
      Always("a cell counts the keys that have it") { s in
        Cell.all.allSatisfy { cell in s.count[cell] == s.members.count { key in s.hash[key].contains(cell) } }
      }
    }
    if deletes {
      Step("a deletion lowers the key's cells, unless they are full") { before, after in
        before.members.subtracting(after.members).allSatisfy { key in
          before.hash[key].allSatisfy { cell in before.count[cell] == maxCount || after.count[cell] < before.count[cell]
          }
        }
      }
      AlwaysPossible("all keys can be deleted") { s in s.members.isEmpty }
    }
    Sometimes("a false positive") { s in Key.all.contains { key in s.mayContain(key) && !s.members.contains(key) } }
  }

  func mayStop(_ s: State) -> Bool { s.members == .all }

  static var models: Models {
    Model("bits, nothing is deleted", BloomFilter<3, 4>(maxCount: 1, deletes: false))
    // A deletion clears a bit that another key needs.
    Model("bits, keys are deleted", BloomFilter<3, 4>(maxCount: 1)).expects(.violates("no false negatives"))
    Model("counters", BloomFilter<3, 4>()).expects(.holds, distinctStates: 8_000, generatedStates: 25_000, depth: 4)
    Model("counters that are too small", BloomFilter<3, 4>(maxCount: 2)).expects(.violates("no false negatives"))
    Model("full counters stay full", BloomFilter<3, 4>(maxCount: 2, fullStaysFull: true))
      .expects(.holds, distinctStates: 17_304, generatedStates: 52_912, depth: 7)
    Model("a key is deleted that was never inserted", BloomFilter<3, 4>(deletesOnlyMembers: false))
      .expects(.violates("no false negatives"))
  }
}
