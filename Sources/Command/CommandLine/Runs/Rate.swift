final class Rate {
  private var samples: [(seconds: Double, count: Int)] = [(0, 0)]
  private static let span = 5.0

  /// Records the current count, and returns the recent rate per second.
  func note(_ count: Int, at seconds: Double) -> Int {
    samples.append((seconds, count))
    while samples.count > 2, samples[1].seconds < seconds - Self.span { samples.removeFirst() }
    let time = seconds - samples[0].seconds
    return time > 0 ? Int(min(1e18, Double(count - samples[0].count) / time)) : 0
  }
}
