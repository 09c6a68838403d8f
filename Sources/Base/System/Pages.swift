internal import CDistCheckEngine

/// Zeroed memory straight from the operating system.
package enum Pages {
  /// The page size, which is 4 kB on x86-64. Systems on arm64 also use 16 kB and 64 kB.
  package static let size = Int(sysconf(Int32(_SC_PAGESIZE)))

  /// Maps memory, or returns nil if the system refuses.
  ///
  /// - Parameter isSparse: Whether only a small part will be used, so that the system should not reserve memory for all
  ///   of it.
  package static func map(byteCount: Int, isSparse: Bool = false) -> UnsafeMutableRawPointer? {
    map(at: nil, byteCount, isSparse ? MAP_NORESERVE : 0)
  }

  /// Asks for pages of 2 MB, where the system has them.
  package static func preferLarge(_ start: UnsafeMutableRawPointer, byteCount: Int) {
    ce_prefer_large_pages(start, byteCount)
  }

  /// Zeroes whole pages, and returns their memory to the operating system.
  package static func discard(_ start: UnsafeMutableRawPointer, byteCount: Int) {
    if adviceZeroes, madvise(start, byteCount, MADV_DONTNEED) == 0 { return }
    if map(at: start, byteCount, MAP_FIXED | MAP_NORESERVE) == nil { memset(start, 0, byteCount) }
  }

  /// Whether `MADV_DONTNEED` zeroes pages.
  ///
  /// Linux guarantees that it does, and also preserves any request for large pages. On other systems it is only a hint,
  /// and a Linux emulator may treat it as a hint too. If a hash table kept its old entries, the search would miss
  /// states.
  private static let adviceZeroes: Bool = {
    #if os(Linux)
      guard let page = map(byteCount: size) else { return false }
      defer { munmap(page, size) }
      page.storeBytes(of: 1, as: UInt8.self)
      return madvise(page, size, MADV_DONTNEED) == 0 && page.load(as: UInt8.self) == 0
    #else
      return false
    #endif
  }()

  private static func map(at address: UnsafeMutableRawPointer?, _ byteCount: Int, _ flags: Int32)
    -> UnsafeMutableRawPointer?
  {
    let memory = mmap(address, byteCount, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON | flags, -1, 0)
    return memory == MAP_FAILED ? nil : memory
  }
}
