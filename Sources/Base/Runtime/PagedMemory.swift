import DistCheckSystem

/// A range of zeroed memory mapped directly from the operating system. Pages cost nothing until they are touched, and
/// are returned immediately on release.
package struct PagedMemory {
  package let base: UnsafeMutableRawPointer
  package let byteCount: Int

  /// Maps memory, or returns nil if the operating system refuses.
  ///
  /// - Parameters:
  ///   - sparse: Whether to reserve only address space, of which just a small part may be used.
  ///   - largePages: Whether to ask for large pages. They help with random access, but not with memory that is filled
  ///     from one end.
  package init?(byteCount: Int, sparse: Bool = false, largePages: Bool = true) {
    guard let memory = Pages.map(byteCount: byteCount, isSparse: sparse) else { return nil }
    // Random accesses across many megabytes nearly always miss the TLB, and large pages prevent that. The start of a
    // sparse reservation keeps small pages, because it may be the only part that is used.
    let first = sparse ? 1 << 20 : 0
    if largePages { Pages.preferLarge(memory + first, byteCount: byteCount - first) }
    base = memory
    self.byteCount = byteCount
  }

  /// Reserves more address space than the machine has memory. The size is halved for as long as the system refuses.
  package static func reserve(_ most: Int = 1 << 42, largePages: Bool = true) -> PagedMemory? {
    var byteCount = most
    while byteCount >= 1 << 24 {
      if let memory = PagedMemory(byteCount: byteCount, sparse: true, largePages: largePages) { return memory }
      byteCount /= 2
    }
    return nil
  }

  package func release() { munmap(base, byteCount) }

  /// Makes any access to the first pages trap.
  package func forbid(first byteCount: Int) {
    assert(byteCount >= 0 && byteCount <= self.byteCount)
    mprotect(base, byteCount, PROT_NONE)
  }

  /// Releases the memory and then maps `wanted` bytes, or the old size again if the operating system refuses. The old
  /// and the new memory never exist at the same time.
  ///
  /// - Returns: Whether the memory has the wanted size. It is all zero in either case.
  package mutating func replace(byteCount wanted: Int) -> Bool {
    let old = byteCount
    release()
    let larger = PagedMemory(byteCount: wanted)
    guard let memory = larger ?? PagedMemory(byteCount: old) else {
      fatalError("out of memory: a block that was just released cannot be allocated again")
    }
    self = memory
    return larger != nil
  }

  /// Replaces the memory with `wanted` bytes if it is smaller than that. The old contents are then lost.
  ///
  /// - Throws: `OutOfMemory` if the operating system refuses. The memory is then unchanged.
  package mutating func enlarge(byteCount wanted: Int) throws(OutOfMemory) {
    guard wanted > byteCount else { return }
    guard let memory = PagedMemory(byteCount: wanted) else { throw OutOfMemory() }
    release()
    self = memory
  }

  /// Zeroes a range of bytes, and releases the pages that are entirely within it.
  package func clear(_ range: Range<Int>) {
    assert(range.lowerBound >= 0 && range.upperBound <= byteCount)
    let page = Pages.size
    let first = min((range.lowerBound + page - 1) / page * page, range.upperBound)
    let last = max(range.upperBound / page * page, first)
    memset(base + range.lowerBound, 0, first - range.lowerBound)
    if first < last { Pages.discard(base + first, byteCount: last - first) }
    memset(base + last, 0, range.upperBound - last)
  }
}

/// The memory use of this process.
package enum MachineMemory {
  /// The peak memory use of this process, in bytes.
  package static var peak: Int { Machine.peakMemory }
}

package struct OutOfMemory: Error {
  package init() {}
}
