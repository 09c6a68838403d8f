/// One way to pose a query to Z3. With quantifiers, restarting with other settings helps more often than waiting
/// longer.
struct Attempt {
  /// The premises that a query includes. Only `all` includes the quantified conditions that say that no code traps.
  enum Premises {
    /// The claim itself, and the guard without its quantifiers. That is enough for most steps.
    case own
    /// The claim, and the lemmas that read only fields which the claim or the step also reads.
    case related
    /// The claim, and the lemmas that contain no counts.
    case uncounted
    /// The claim, and the lemmas that are declared before it. Authors tend to write lemmas in the order of their argument.
    case earlier
    case lemmas, lemmasAndProperties, all
  }

  var effort: Int
  var style: Encoding.Style = Encoding.Style()
  var premises: Premises = .all
  /// Without model-based quantifier instantiation (MBQI), Z3 gives up much sooner.
  var usesModels: Bool = true
  /// Whether a counterexample is sought at large sizes if the attempt fails.
  var searches: Bool = false
  var needsPatience: Bool = false
  /// The maximum depth of quantifier instantiation, where each instance creates a term that triggers the next. Nil
  /// keeps Z3's limits.
  var depth: Int?

  /// Whether the attempt makes finitely many instances. Z3's resource count is then a good measure of its time.
  var isBounded: Bool { depth != nil && !usesModels }
  var hasAllAxioms: Bool { style.extras.isSuperset(of: [.quorums, .smallCounts]) }

  /// Some seeds turn off Z3's relevancy filter, because a few proofs need quantifier instances for terms that it
  /// considers irrelevant. Those instances slow down all other proofs. The older arithmetic solver is faster when
  /// numbers are mostly just compared.
  func options(seed: Int) -> String {
    [
      "random_seed \(seed)", "relevancy \(seed % 4 == 3 && !style.hasThresholds ? 0 : 2)", "mbqi \(usesModels)",
      "arith.solver \(style.hasThresholds ? 2 : 6)",
      "qi.eager_threshold \(depth ?? 10)", "qi.lazy_threshold \(depth ?? 20)",
    ].map { "(set-option :smt.\($0))" }.joined()
  }

  static func directed(_ premises: Premises, effort: Int, depth: Int, exposesKeys: Bool = false) -> Attempt {
    Attempt(
      effort: effort, style: .init(hasThresholds: true, isDirected: true, exposesKeys: exposesKeys, weight: 3),
      premises: premises,
      usesModels: false, depth: depth)
  }

  /// The first attempts in a proof with written lemmas. Their depth is limited, so they make finitely many instances.
  static let forSteps: [Attempt] = [
    directed(.own, effort: 150, depth: 10), directed(.related, effort: 400, depth: 8),
    directed(.lemmas, effort: 500, depth: 7),
  ]

  /// The attempts for each case of a step that has been split.
  static let forCases: [Attempt] = [
    directed(.related, effort: 1000, depth: 8), directed(.uncounted, effort: 700, depth: 8),
    directed(.earlier, effort: 1500, depth: 7), directed(.lemmas, effort: 1500, depth: 7),
    directed(.lemmas, effort: 700, depth: 10, exposesKeys: true),
  ]

  /// Further attempts for the cases of a step that has no small counterexample. A hard case can take several times more
  /// work with one random seed than with another, so a proof must not depend on one lucky attempt.
  static let retries: [Attempt] = [
    directed(.earlier, effort: 1500, depth: 8), directed(.earlier, effort: 3000, depth: 7),
    directed(.lemmas, effort: 3000, depth: 8),
  ]

  /// The last attempts for the cases of a step. They replace integers with pure orders, which have an order and a
  /// successor function but no other arithmetic.
  static let ordered: [Attempt] = [directed(.earlier, effort: 1500, depth: 8), directed(.all, effort: 1500, depth: 8)]
    .map {
      var attempt = $0
      attempt.style.usesOrders = true
      return attempt
    }

  /// The attempts that are made for many steps at once.
  static let quick: [Attempt] = [
    Attempt(effort: 100, style: .init(hasThresholds: true), premises: .own, usesModels: false),
    Attempt(effort: 500, style: .init(hasThresholds: true), premises: .lemmas, usesModels: false),
    Attempt(effort: 2000, style: .init(hasThresholds: true, enumerates: true), premises: .lemmas),
    Attempt(effort: 300),
    Attempt(effort: 300, style: .init(keepsSmallCounts: true, hasThresholds: true), usesModels: false),
    Attempt(effort: 1000, style: .init(namesKeys: false, hasThresholds: true, enumerates: true)),
  ]

  private static func restart(_ premises: Premises, weight: Int) -> Attempt {
    Attempt(
      effort: premises == .own ? 500 : 1500, style: .init(hasThresholds: true, enumerates: true, weight: weight),
      premises: premises, needsPatience: true)
  }

  /// The attempts for a step that has no counterexample at any small size.
  static let slow: [Attempt] = [
    restart(.own, weight: 4), restart(.lemmasAndProperties, weight: 1), restart(.lemmas, weight: 4),
    restart(.lemmasAndProperties, weight: 2),
    Attempt(effort: 300, style: .init(extras: [.smallCounts]), premises: .own),
    Attempt(effort: 300, style: .init(splitsCounts: false, namesKeys: false, extras: [.quorums])),
    Attempt(effort: 1000, style: .init(extras: [.smallCounts])),
    Attempt(effort: 1000, style: .init(splitsCounts: false, keepsSmallCounts: true)),
    Attempt(effort: 1000, style: .init(namesKeys: false, extras: [.quorums, .smallCounts]), searches: true),
    Attempt(effort: 3000, style: .init(splitsCounts: false, extras: [.quorums, .smallCounts])),
    Attempt(effort: 1000, style: .init(keepsSmallCounts: true, extras: [.quorums, .smallCounts])),
    Attempt(effort: 3000, style: .init(extras: [.quorums]), needsPatience: true),
    Attempt(
      effort: 10_000, style: .init(hasThresholds: true, enumerates: true), premises: .lemmasAndProperties,
      needsPatience: true),
    Attempt(effort: 10_000, needsPatience: true),
    Attempt(
      effort: 10_000, style: .init(splitsCounts: false, namesKeys: false, extras: [.quorums]), needsPatience: true),
  ]
}
