extension Normalizer {
  /// Has the same effect as `renumber`, but is much faster if the counters already are ranks, as they are after most steps.
  ///
  /// `renumber` itself cannot skip work, because proofs translate its code and need it to have few branches.
  func renumberIfNeeded(_ state: UnsafeMutableRawPointer) {
    if counters.contains(where: { Self.mayHaveGaps($0, in: state) }) { renumber(state) }
  }

  /// False only if the counters of one type use all values from 1 up to the largest of them.
  private static func mayHaveGaps(_ sites: UnsafeBufferPointer<CounterSite>, in state: UnsafeRawPointer) -> Bool {
    var values: UInt64 = 1
    for site in sites {
      // Checking whether a site really holds a counter is expensive, so skip it if the value was already seen.
      let byte = UInt64(state.load(fromByteOffset: site.offset, as: UInt8.self))
      guard values >> byte & 1 == 0, site.value(in: state) != 0 else { continue }
      if byte >= 64 { return true }
      values |= 1 << byte
    }
    return values & (values &+ 1) != 0
  }
}
