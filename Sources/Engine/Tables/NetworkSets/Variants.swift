import DistCheckKernel
import DistCheckRuntime

/// The results of evaluations that depend on the messages in flight. Each *variant* has one result, and the conditions
/// under which it applies. The variants of one evaluation form a chain.
final class Variants {
  /// The newest variant of a chain.
  struct Chain: Equatable, BitwiseCopyable {
    fileprivate var newest: UInt32 = 0

    /// The status, if the chain has only a status and no conditions.
    @inline(__always)
    var plainStatus: SetLearner.Status? { SetLearner.Status(rawValue: newest &- 1) }
  }

  private struct Variant {
    var conditions: UInt32
    var result: UInt32
    var older: UInt32
  }

  /// A measure of the time spent on trying and comparing variants, in the unit of `Diagrams.work`.
  private(set) var work: Int = 0
  /// For each action and property, the runs for those sets that it has divided into many parts.
  private(set) var repetitions: [SpecificationPart: Int] = [:]
  private var variants: PagedList<Variant>
  /// The results, and the conditions as pairs of a filter and a range.
  private let sequences: SequenceNumbers
  private let words: FlatList<UInt32> = FlatList()
  private let diagrams: Diagrams
  private let filters: MessageFilters
  private let survey: MessageSurvey
  private let learner: SetLearner

  init(_ diagrams: Diagrams, _ filters: MessageFilters, _ survey: MessageSurvey, _ learner: SetLearner, maxBytes: Int)
    throws(OutOfMemory)
  {
    sequences = try SequenceNumbers(maxBytes: maxBytes)
    variants = try PagedList(maxBytes: maxBytes)
    self.diagrams = diagrams
    self.filters = filters
    self.survey = survey
    self.learner = learner

    // All chains share the variants that have only a status.
    variants.grow(to: 1)
    for status in SetLearner.Status.allCases {
      words.removeAll()
      words.append(status.rawValue)
      variants.append(Variant(conditions: 0, result: sequences.number(of: words), older: 0))
    }
  }

  deinit {
    variants.deallocate()
    words.deallocate()
  }

  var byteCount: Int { variants.byteCount + sequences.byteCount }
  var isNearlyFull: Bool { variants.isNearlyFull || sequences.isNearlyFull }

  /// Divides the lists of a situation by the result of a job, and learns the variants that are missing.
  ///
  /// - Parameter body: Gets a part of the set, and its result in the form of `SetLearner.result`.
  func partition(
    _ whole: Situation, by job: SealedRunner.Job, _ chain: UnsafeMutablePointer<Chain>,
    _ body: (Diagram, UnsafeMutableBufferPointer<UInt32>) -> Void
  ) {
    var rest = whole.others(diagrams)
    func take(_ variant: UInt32) -> Bool {
      work &+= 1
      let part = lists(of: rest, meeting: variants[variant].conditions, surveyedAs: whole.isSurveyed ? whole : nil)
      guard !part.isEmpty else { return false }
      rest = part == rest ? .empty : diagrams.subtracting(part, from: rest)
      body(part, sequences[variants[variant].result])
      return true
    }

    var count = 0
    defer { if count > 8 { repetitions[learner.part(of: job), default: 0] += count } }
    var variant = chain.pointee.newest
    while variant != 0 && !rest.isEmpty {
      _ = take(variant)
      variant = variants[variant].older
    }
    while !rest.isEmpty,
      case let situation = Situation(
        core: whole.core, message: whole.message, others: rest, isSurveyed: whole.isSurveyed),
      learner.learn(job, situation)
    {
      count += 1
      if !job.isPredicate { learner.offerSteps(of: job.index, situation) }
      if !take(addLearned(to: &chain.pointee)) {
        learner.giveUp(because: learner.part(of: job), "has a result that does not fit its own state")
      }
    }
  }

  /// Calls the body with the conditions and the result of each variant.
  @inline(__always)
  func forEach(in chain: Chain, _ body: (_ conditions: UInt32, UnsafeMutableBufferPointer<UInt32>) -> Void) {
    var variant = chain.newest
    while variant != 0 {
      body(variants[variant].conditions, sequences[variants[variant].result])
      variant = variants[variant].older
    }
  }

  /// - Parameter situation: The surveyed situation that the lists belong to, if there is one.
  func lists(of set: Diagram, meeting conditions: UInt32, surveyedAs situation: Situation? = nil) -> Diagram {
    let words = sequences[conditions]
    // A bit for each of the first conditions that all lists are known to meet.
    var met: UInt64 = 0
    for index in stride(from: 0, to: situation == nil ? 0 : words.count, by: 2) {
      work &+= 1 &+ survey.present.count / 16
      let counts = survey.counts(of: filters[words[index]], without: situation?.message)
      let range = Self.range(words[index + 1])
      guard range.overlaps(counts) else { return .empty }
      if counts.clamped(to: range) == counts { met |= 1 << (index / 2) }
    }

    var set = set
    for index in stride(from: 0, to: words.count, by: 2) where !set.isEmpty && met >> (index / 2) & 1 == 0 {
      let filter = filters[words[index]]
      let range = Self.range(words[index + 1])
      if range == 0...0 && filters.hasNoKnownMessage(filter) { continue }
      set = diagrams.counting(filter, from: range.lowerBound, to: range.upperBound, in: set)
    }
    return set
  }

  private static func word(_ range: ClosedRange<UInt16>) -> UInt32 {
    UInt32(range.lowerBound) << 16 | UInt32(range.upperBound)
  }

  private static func range(_ word: UInt32) -> ClosedRange<UInt16> {
    UInt16(word >> 16)...UInt16(truncatingIfNeeded: word)
  }

  /// Adds the learner's last result to a chain, and returns the variant that has it.
  @discardableResult
  func addLearned(to chain: inout Chain) -> UInt32 {
    if !learner.hasConditions && learner.result.count == 1 {
      chain.newest = learner.status.rawValue + 1
      return chain.newest
    }

    let result = sequences.number(of: learner.result)
    words.removeAll()
    for condition in learner.queries.conditions.elements {
      words.append(condition.filter)
      words.append(Self.word(condition.least...condition.most))
    }

    var variant = chain.newest
    while variant != 0 {
      work &+= 1
      if variants[variant].result == result && widenWords(toInclude: sequences[variants[variant].conditions]) {
        variants[variant].conditions = sequences.number(of: words)
        return variant
      }
      variant = variants[variant].older
    }
    chain.newest = variants.append(
      Variant(conditions: sequences.number(of: words), result: result, older: chain.newest))
    return chain.newest
  }

  /// Succeeds if the conditions differ only in one range, and the two ranges are adjacent.
  private func widenWords(toInclude other: UnsafeMutableBufferPointer<UInt32>) -> Bool {
    guard other.count == words.count, other.indices.count(where: { other[$0] != words[$0] }) == 1,
      let index = other.indices.first(where: { other[$0] != words[$0] }), index % 2 == 1
    else { return false }

    let first = Self.range(min(words[index], other[index]))
    let second = Self.range(max(words[index], other[index]))
    guard Int(first.upperBound) + 1 == Int(second.lowerBound) else { return false }
    words[index] = Self.word(first.lowerBound...second.upperBound)
    return true
  }
}
