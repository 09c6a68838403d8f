import DistCheckKernel
import DistCheckRuntime
import TestSupport
import Testing

@testable import DistCheckSearch

/// Compares incremental encoding of groups of states with encoding each whole state separately.
struct TreeCoderTests {
  @Test(arguments: [2, 4, 5, 9, 23], [1, 2, 3, 64, 65, 150]) func changesGiveTheSameKeys(width: Int, count: Int) throws
  {
    var generator = SplitMix64(seed: width * count)
    let shape = TreeShape(width: width, bits: 64 * width) {
      $0.dropFirst(9).dropLast(9).randomElement(using: &generator)!
    }
    let nodes = try CompactStore.nodes(for: shape, workers: 1, StorageThresholds())
    let coder = TreeCoder(shape: shape, nodes: nodes.probe(worker: 0), memoWidth: TreeShape.nodeLimit(width: width))
    let block = SuccessorBlock(stateWords: width, width: width, memoWidth: coder.memoWidth)
    defer {
      block.deallocate()
      nodes.deallocate()
      shape.deallocate()
    }
    func changed(_ state: [UInt64]) -> [UInt64] {
      (0..<generator.next() % 4).reduce(into: state) { state, _ in
        state[Int.random(in: 0..<width, using: &generator)] ^= 1 << (generator.next() % 64)
      }
    }
    let first = (0..<width).map { _ in generator.next() }
    let sources = (0..<min(64, count)).map { _ in changed(first) }
    coder.load(
      sources.map { coder.makeKey($0) }, count: sources.count, into: block.packedSources, memos: block.memos,
      block.treeScratch)
    #expect(
      UnsafeBufferPointer(start: block.packedSources, count: sources.count * width).elementsEqual(sources.joined()))

    for k in 0..<count {
      block.runs[k] = SuccessorRun(end: k + 1, source: generator.chance(0.1) ? -1 : k % sources.count, action: 0)
      (block.packed + k * width).update(from: changed(sources[k % sources.count]), count: width)
      block.isExcluded[k] = generator.chance(0.2)
    }
    let encoding = EncodingBlock(
      count: count, packed: block.packed, sources: block.packedSources, memos: block.memos, runs: block.runs,
      excluded: block.isExcluded, scratch: block.treeScratch)
    let wanted = (0..<count).filter { !block.isExcluded[$0] }
    let keys = [false, true, false].map { adds in
      coder.encode(encoding, into: block.keys, adds: adds)
      return wanted.map { block.keys[$0] }
    }
    #expect(keys[1] == wanted.map { coder.makeKey(block.packed + $0 * width) } && keys[2] == keys[1])
    #expect(zip(keys[0], keys[1]).allSatisfy { $0 == $1 || $0 == CompactProbe.noKey })
  }
}
