internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// A store that keeps a signature of 8 to 32 bits for each state. This is hash compaction (Wolper, Leroy: "Reliable
/// Hashing without Collision Detection", 1993; Stern, Dill: "Improved Probabilistic Verification by Hash Compaction",
/// 1995).
///
/// A table is an array of words, each with as many signatures as fit. The high bits of the hash choose the first word
/// to probe, and the low 32 bits give the signature, so the two are independent in tables of up to 2³² words. A new
/// state that meets its own signature while probing is mistaken for a visited one. The search then misses that state,
/// and every state that is only reachable through it.
///
/// A signature is not enough to compute a state's slot in a larger table. So when the table is three quarters full, the
/// store adds another that is as large as all earlier ones together (three times as large while they are small).
/// Insertions go to the newest table, and lookups probe all tables.
///
/// A state takes `bits / 8` bytes, rounded up so that signatures divide a word evenly. Free slots multiply that by 1.3
/// just before a table is added, and by 2.7 just after.
struct HashStore: LossyStore {
  let records: LossRecords
  private let bits: Int
  private let workers: Int
  private let shared: UnsafeMutablePointer<Shared> = .filled(with: Shared())
  private let tables: UnsafeMutablePointer<PagedMemory>

  /// This limit is ample, because each table doubles the memory.
  private static let tableLimit = 64

  private struct Shared {
    var tableCount = 1
    /// The number of states that are in the last table, or have room reserved there.
    var claims = Claims()
    var inEarlierTables = 0
  }

  /// - Parameters:
  ///   - bits: The size of a signature, from 8 to 32.
  ///   - seed: Chooses among hash functions.
  ///   - maxBytes: The memory limit. The first table takes at most a quarter of it.
  init(width: Int, bits: Int, seed: UInt64, workers: Int, maxBytes: Int) throws(OutOfMemory) {
    precondition((8...32).contains(bits))
    self.bits = bits
    self.workers = workers
    let least = 16 * workers * SuccessorBlock.capacity
    guard let table = PagedMemory(byteCount: max(least, min(4 << 20, maxBytes / 4) / 8 * 8)) else {
      throw OutOfMemory()
    }
    records = LossRecords(width: width, seed: seed, workers: workers)
    tables = .allocate(capacity: Self.tableLimit)
    tables.initialize(to: table)
  }

  func deallocate() {
    for k in 0..<shared.pointee.tableCount { tables[k].release() }
    tables.deallocate()
    shared.deallocate()
    records.deallocate()
  }

  var byteCount: Int { (0..<shared.pointee.tableCount).reduce(0) { $0 + tables[$1].byteCount } }

  func probe(worker: Int) -> HashProbe {
    HashProbe(
      entries: records.entries(worker), tables: tables, tableCount: shared.pointee.tableCount, bits: bits)
  }

  var loss: Loss {
    let inserted = shared.pointee.inEarlierTables + shared.pointee.claims.count
    return Loss(
      kind: .hashCompaction, bits: bits,
      expectedOmissions: records.expectedOmissions,
      fill: Double(inserted) / Double(byteCount / 8 * (64 / bits)))
  }

  // MARK: Growth

  private var threshold: Int { tables[shared.pointee.tableCount - 1].byteCount / 8 * (64 / bits) / 4 * 3 }

  func claim(_ states: Int) -> Bool { shared.pointee.claims.claim(states, limit: threshold) }

  func settle(_ claimed: Int, inserted: Int, worker: Int) { shared.pointee.claims.giveBack(claimed - inserted) }

  func grow(frontierRuns: [FrontierRun], _ work: StoreWork) throws(OutOfMemory) {
    guard shared.pointee.claims.count + workers * SuccessorBlock.capacity > threshold else { return }
    let wanted = byteCount < 16 << 20 ? 3 * byteCount : byteCount
    let bytes = min(wanted, work.maxBytes - byteCount) / 8 * 8
    guard bytes >= 16 * workers * SuccessorBlock.capacity, bytes >= byteCount / 16,
      shared.pointee.tableCount < Self.tableLimit, let table = PagedMemory(byteCount: bytes)
    else { throw OutOfMemory() }
    (tables + shared.pointee.tableCount).initialize(to: table)
    shared.pointee.tableCount += 1
    shared.pointee.inEarlierTables += shared.pointee.claims.count
    shared.pointee.claims = Claims()
  }
}

struct HashProbe: LossyProbe {
  let entries: LossyEntries
  private let tables: UnsafeMutablePointer<PagedMemory>
  private let tableCount: Int
  private let bits: UInt64
  private let signaturesInWord: Int
  /// Signatures start at 1, because 0 marks an empty slot.
  private let largest: UInt64
  /// Each comparison with another state's signature multiplies 1 / s by this factor, where s is the probability that no
  /// signature has matched by accident.
  private let factor: Double

  fileprivate init(entries: LossyEntries, tables: UnsafeMutablePointer<PagedMemory>, tableCount: Int, bits: Int) {
    self.entries = entries
    self.tables = tables
    self.tableCount = tableCount
    self.bits = UInt64(bits)
    signaturesInWord = 64 / bits
    largest = 1 &<< UInt64(bits) &- 1
    factor = 1 / (1 - 1 / Double(largest))
  }

  /// The signature of a key: a number from 1 to `largest`, taken from the low half of the hash.
  @inline(__always)
  private func signature(_ key: UInt64) -> UInt64 { ((key & 0xFFFF_FFFF) &* largest) &>> 32 &+ 1 }

  @inline(__always)
  func prefetch(key: UInt64) {
    for table in 0..<tableCount { Slots(tables[table]).prefetch(key) }
  }

  @inline(__always)
  func find(key: UInt64, _ packed: UnsafePointer<UInt64>) -> UInt64 {
    let signature = signature(key)
    var table = tableCount
    repeat {
      table &-= 1
      if isIn(table, key, signature) { return LossyEntries.known }
    } while table > 0
    return 0
  }

  @inline(__always)
  private func isIn(_ table: Int, _ key: UInt64, _ signature: UInt64) -> Bool {
    let words = Slots(tables[table])
    var word = words.home(key)
    while true {
      var rest = words[word]
      var k = signaturesInWord
      repeat {
        if rest & largest == signature { return true }
        if rest & largest == 0 { return false }
        rest &>>= bits
        k &-= 1
      } while k > 0
      word = words.next(word)
    }
  }

  @inline(__always)
  func insert(
    key: UInt64, _ packed: UnsafePointer<UInt64>, label: UInt64, frontierEntry: UnsafeMutablePointer<UInt64>
  ) -> UInt64 {
    entries.write(packed, to: frontierEntry)
    let inverse = enter(key, inserting: true)
    if inverse == 0 { return LossyEntries.known }
    entries.tally.pointee.expectedOmissions += inverse - 1
    return 0
  }

  func weigh(key: UInt64) {
    let inverse = enter(key, inserting: false)
    if inverse > 0 { entries.tally.pointee.expectedOmissions += inverse - 1 }
  }

  /// Compares a state with every signature that it could be mistaken for. If `inserting`, also puts the state's
  /// signature into the first free slot.
  ///
  /// - Returns: 0 if a signature matches. Otherwise 1 / s, where s is the probability that none matches by accident.
  private func enter(_ key: UInt64, inserting: Bool) -> Double {
    let signature = signature(key)
    var inverse = 1.0
    for table in 0..<tableCount {
      let words = Slots(tables[table])
      var word = words.home(key)
      search: while true {
        var content = words[word]
        var shift: UInt64 = 0
        var k = signaturesInWord
        while k > 0 {
          let other = content &>> shift & largest
          if other == signature { return 0 }
          if other == 0 {
            guard inserting && table == tableCount &- 1 else { break search }
            let found = ce_compare_exchange(words.base + word, content, content | signature &<< shift)
            if found == content { return inverse }
            content = found  // another worker has written to this word: read the slot again
            continue
          }
          inverse *= factor
          shift &+= bits
          k &-= 1
        }
        word = words.next(word)
      }
    }
    return inverse
  }
}
