import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckRuntime
@testable import DistCheckSearch

/// Compares the compact store's hash table with a dictionary, for every key length.
@Suite(.timed) struct KeyTableTests {
  private func table(_ size: KeyTable.Size, attempts: Int = 8) throws -> KeyTable {
    var thresholds = StorageThresholds()
    thresholds.lineAttempts = attempts
    return try KeyTable(size, thresholds)
  }

  /// Whether the table contains exactly these keys. Checks access by slot, by key and by block.
  private func holds(_ table: KeyTable, _ labels: [UInt64: UInt64], trying others: [UInt64] = []) -> Bool {
    guard table.filter({ $0 != 0 }).sorted() == labels.map({ $1 << 56 | $0 }).sorted() else { return false }
    let block = SuccessorBlock(stateWords: 1, width: 1, memoWidth: 0)
    defer { block.deallocate() }
    let keys = labels.keys + others + [0, .max]
    return stride(from: 0, to: keys.count, by: block.capacity).allSatisfy { first in
      let some = Array(keys[first...].prefix(block.capacity))
      for (k, key) in some.enumerated() {
        block.keys[k] = key
        block.unknown[some.count - 1 - k] = k
      }
      table.findUnknown(block, count: some.count)
      return some.reversed().enumerated().allSatisfy { index, key in
        let label = labels[key] ?? 0
        let found = table.find(key)
        guard found.label == label, block.foundLabels[index] == label else { return false }
        return label == 0 || table[found.slot] == label << 56 | key
      }
    }
  }

  /// Grows the table from one cache line through every size, including the switch to half-word slots.
  @Test(arguments: [1, 2, 8]) func growing(attempts: Int) throws {
    var halvings = 0
    var listed = 0
    // At scale 1, only every fifth key length is tested.
    let lengths = (1...56).sorted { (($0 + 4) % 5, $0) < (($1 + 4) % 5, $1) }
    let chosen: [Int] = Scale.isSmall ? [11, 26, 56] : Scale.first(12, of: lengths)
    let insertions = UInt64(Scale.size(small: 600, ci: 4000))

    for bits in chosen {
      var generator = SplitMix64(seed: bits)
      let mask: UInt64 = 1 << bits - 1
      var table = try table(KeyTable.Size(keyBits: bits, slots: 16), attempts: attempts)
      defer { table.release() }
      var labels: [UInt64: UInt64] = [:]
      for count in 0..<insertions {
        let key = [count / 2, ~count, count.byteSwapped >> (64 - bits), generator.next()][Int(count % 4)] & mask
        let label = UInt64.random(in: 1...255, using: &generator)
        if table.insert(key, label: label) != labels[key] ?? 0 { Issue.record("\(bits) bits, key \(key)") }
        if labels[key] != nil { table.setLabel(label, at: table.find(key).slot) }
        labels[key] = label
        guard labels.count == table.size.capacity else { continue }
        #expect(holds(table, labels, trying: labels.keys.map { $0 ^ 1 << ($0 % UInt64(bits)) }), "\(bits) bits")
        let larger = try self.table(table.size.holding(labels.count + 1), attempts: attempts)
        if larger.size.isHalved && !table.size.isHalved { halvings += 1 }
        listed += table.count - table.size.slots
        let all = 0..<table.count
        let stripe = Int.random(in: 1...1500, using: &generator)
        for first in stride(from: 0, to: all.count, by: stripe) {
          larger.enter(all[first...].prefix(stripe), of: table)
          table.clear(all[first...].prefix(stripe))
        }
        #expect(table.allSatisfy { $0 == 0 })
        table.release()
        table = larger
      }
      #expect(holds(table, labels), "\(bits) bits")
      table.clear(0..<table.count)
      #expect(holds(table, [:], trying: Array(labels.keys)) && table.count == table.size.slots, "\(bits) bits")
    }

    if !Scale.isSmall {
      #expect(halvings > Scale.share(of: 4))
      #expect(listed > Scale.share(of: 100) || attempts == 8)
    }
  }

  /// Overfills adjacent cache lines with hashes that are close to their boundary and have the longest remainders.
  @Test(arguments: Scale.first(small: 3, ci: 4, of: [21, 22, 30, 36])) func crowdedLines(bits: Int) throws {
    let permutation = KeyPermutation(bits: bits)
    let least = QuotientSlots.leastSlots(hashBits: bits)
    for slots in [least, least + 16, 3 * least] {
      let table = try table(KeyTable.Size(keyBits: bits, slots: slots))
      defer { table.release() }
      let lines = UInt64(slots / 16)
      let span = permutation.mask / lines + 1
      let borders: [UInt64] = [0, span, span * (lines - 1)]
      let hashes = stride(from: UInt64(0), to: 200 * 64, by: 64).flatMap { step in
        borders.flatMap { (border: UInt64) -> [UInt64] in [border &+ step, border &- step &- 1] }
      }
      var labels: [UInt64: UInt64] = [:]
      for hash in hashes.prefix(table.size.capacity) {
        let key = permutation.key(hash & permutation.mask)
        #expect(permutation.hash(key) == hash & permutation.mask)
        if table.insert(key, label: key % 255 + 1) == 0 { labels[key] = key % 255 + 1 }
      }
      #expect(labels.count == Set(hashes.prefix(table.size.capacity).map { $0 & permutation.mask }).count)
      #expect(holds(table, labels))
      if bits >= 30 { #expect(table.count > slots) }
    }
  }

  /// When several workers insert the same key, exactly one is told that it is new.
  @Test(arguments: [1, 8]) func races(attempts: Int) throws {
    let pool = WorkerPool(count: 4)
    let slots = Scale.size(small: 1 << 13, ci: 1 << 15)
    for _ in Scale.first(2, of: 0..<30) {
      let table = try table(KeyTable.Size(keyBits: 24, slots: slots), attempts: attempts)
      defer { table.release() }
      let keys = 0..<UInt64(table.size.capacity)
      var wins = [0, 0, 0, 0]
      wins.withUnsafeMutableBufferPointer { wins in
        pool.run { [wins] worker in wins[worker] = keys.count { table.insert($0, label: 7) == 0 } }
      }
      #expect(wins.reduce(0, +) == keys.count)
      #expect(holds(table, Dictionary(uniqueKeysWithValues: keys.map { ($0, 7) })))
    }
  }
}
