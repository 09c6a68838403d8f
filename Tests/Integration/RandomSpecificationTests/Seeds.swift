/// Hands out seeds in batches, until the seeds or the time run out.
actor Seeds {
  private var rest: AnyIterator<Int>
  private let time: Duration?
  /// Set on first use, because other tests can keep all threads busy for minutes before that.
  private var deadline: ContinuousClock.Instant?
  /// The number of seeds handed out so far.
  private(set) var count = 0

  init(_ seeds: some Sequence<Int> & Sendable, time: Duration?) {
    rest = AnyIterator(seeds.makeIterator())
    self.time = time
  }

  func next(_ most: Int) -> [Int]? {
    deadline = deadline ?? time.map { .now + $0 }
    if let deadline, .now > deadline { return nil }
    let batch = (0..<most).compactMap { _ in rest.next() }
    count += batch.count
    return batch.isEmpty ? nil : batch
  }
}
