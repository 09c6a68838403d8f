import DistCheckKernel
import DistCheckReporting
import DistCheckSimulation

extension Quantity {
  mutating func estimate(from all: [Sample], depth: Int, _ isContinuous: Bool) {
    let samples = all.filter { $0.condition != .missed }
    runs = all.count
    hasChoices = all.contains(where: \.hasChosen)
    guard !samples.isEmpty else {
      return notes = [all.isEmpty ? "no run finished" : "no run reached the `given:` condition"]
    }

    let unknown = samples.count { $0.outcome == .unknown || $0.condition == .unknown }
    let count = Double(samples.count)
    let error = 1 - Self.confidence
    func share(within time: Double) -> Range {
      let reached = samples.count { $0.outcome == .reached && $0.condition == .reached && $0.value <= time }
      var share = Interval(
        lower: Statistics.limit(of: Double(reached) / count, toward: 0, count, error),
        upper: Statistics.limit(of: Double(reached + unknown) / count, toward: 1, count, error))
      if share.lower > 0.9999 { share.complement = share.rest.lower...share.rest.upper }
      return Range(share)
    }

    let bound = question.bound.flatMap { Fraction(text: $0) } ?? 0
    notes = ["\(Int(Self.confidence * 100)) % confidence"]
    switch question.kind {
    case .probability, .almostSurely: value = share(within: .infinity)
    case .distribution:
      let times = Question.times(upTo: bound, isContinuous: isContinuous)
      points = times.map { Point(time: $0, probability: share(within: $0.approximate)) }
    case .quantile:
      let earliest = samples.map { $0.outcome == .missed ? .infinity : $0.value }.sorted()
      let latest = samples.map { $0.outcome == .reached ? $0.value : .infinity }.sorted()
      let (low, high) = Statistics.ranks(ofQuantile: bound.approximate, count, error)
      value = Range(Interval(lower: low < 0 ? 0 : earliest[low], upper: high < latest.count ? latest[high] : .infinity))
    case .sum, .value, .longRun: estimateMean(samples, unknown: unknown, depth: depth)
    }

    notes[0] += ", from \(counted(samples.count, "run"))"
    if unknown > 0 {
      let subject = counted(unknown, "run was", "runs were")
      notes.append("\(subject) cut off by the state constraint, or after \(counted(depth, "step"))")
    }
    if hasChoices { notes.append("each choice was made uniformly at random; other schedulers can give other values") }
    if let whole = value?.whole, question.claims.contains(where: { !$0.allows(whole) }) { verdict = .violated }
  }

  private mutating func estimateMean(_ samples: [Sample], unknown: Int, depth: Int) {
    if samples.contains(where: { $0.outcome == .missed && $0.condition == .reached }) {
      if question.kind == .sum { value = Range(Interval(lower: .infinity, upper: .infinity, exact: "∞")) }
      return notes.append("a run stopped without reaching the goal, or can no longer reach it")
    }

    guard samples.count >= 30, unknown == 0 || question.kind == .sum && samples.allSatisfy({ $0.condition == .reached })
    else {
      return notes.append("estimating a mean needs at least 30 runs, and all of them must finish")
    }

    // The start and end of a long run bias its mean slightly, and more runs cannot remove that bias. So cap the number
    // of runs that count towards narrowing the confidence interval.
    let weight = question.kind == .longRun ? max(30, depth / 10) : .max
    let (lower, upper) = Statistics.interval(ofMean: samples.map(\.value), countingAtMost: weight)
    let isPositive = samples.allSatisfy { $0.value >= 0 } && (unknown == 0 || !question.mayBeNegative)
    let ceiling = question.isShare ? 1 : Double.infinity
    value = Range(
      Interval(
        lower: isPositive ? max(0, lower) : unknown > 0 ? -.infinity : lower,
        upper: unknown > 0 ? .infinity : min(ceiling, upper)))

    notes[0] += " by the normal approximation, which can miss rare events"
    if question.kind == .longRun {
      notes.append("each run has \(grouped(depth)) steps, which may be too few to reach a steady state; see --depth")
    }
  }
}

extension Question.Claim {
  fileprivate func allows(_ interval: Quantity.Interval) -> Bool {
    func number(_ text: String) -> Double {
      if text.hasSuffix("∞") { return text == "∞" ? .infinity : -.infinity }
      let parts = text.split(separator: "/").map { Double($0) ?? .nan }
      return parts.dropFirst().reduce(parts[0], /)
    }
    func slack(_ number: Double) -> Double { number.isFinite ? 1e-9 * abs(number) : 0 }
    return !(lower.map(number).map { $0 - slack($0) > interval.upper } ?? false)
      && !(upper.map(number).map { $0 + slack($0) < interval.lower } ?? false)
  }
}
