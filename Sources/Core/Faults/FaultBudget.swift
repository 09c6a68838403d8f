/// How often what can go wrong does go wrong, at most: the environment that a specification is checked in.
///
/// ```swift
/// Model("one crash", Raft<3>()).faults([.crash: 1])
/// Model("two faults of any kind", Raft<3>()).faults(.atMost(2))
/// ```
/// The budget is the search's affair. A specification does not count faults in its state, and without a budget there are as many
/// as its actions allow.
public struct FaultBudget: Equatable, Sendable {
  /// By kind; `Int.max` stands for any number.
  public var limits: [FaultKind: Int]
  /// For each kind that is not named.
  public var others: Int
  /// For all kinds together.
  public var total: Int

  /// As many as there can be.
  public static var unlimited: FaultBudget { FaultBudget(limits: [:], others: .max, total: .max) }
  public static var none: FaultBudget { FaultBudget(limits: [:], others: 0, total: .max) }

  /// So many in all, of whatever kind.
  public static func atMost(_ total: Int) -> FaultBudget { FaultBudget(limits: [:], others: .max, total: total) }

  public init(limits: [FaultKind: Int], others: Int, total: Int) {
    self.limits = limits
    self.others = others
    self.total = total
  }

  package func limit(of kind: FaultKind) -> Int { limits[kind] ?? others }

  /// More of a kind than this are not told apart from any number.
  static let mostOfOneKind = 254
}

/// Kinds that are not named do not happen.
extension FaultBudget: ExpressibleByDictionaryLiteral {
  public init(dictionaryLiteral elements: (FaultKind, Int)...) {
    self.init(limits: Dictionary(elements) { $1 }, others: 0, total: .max)
  }
}

extension FaultBudget {
  /// `none`, `2` (of any kind), or `crash=1,loss=2`, where a kind can be `any`; nil for anything else.
  public init?(_ text: String) {
    if text == "none" { self = .none; return }
    if let total = Int(text) {
      guard (0...Self.mostOfOneKind).contains(total) else { return nil }
      self = .atMost(total)
      return
    }
    self = .none
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let sides = part.split(separator: "=", omittingEmptySubsequences: false)
      guard sides.count == 2, !sides[0].isEmpty else { return nil }
      let kind = FaultKind(String(sides[0]))
      guard limits[kind] == nil, let limit = sides[1] == "any" ? Int.max : Int(sides[1]),
        limit == .max || (0...Self.mostOfOneKind).contains(limit)
      else { return nil }
      limits[kind] = limit
    }
  }
}

extension FaultBudget: CustomStringConvertible {
  /// As the command line takes it.
  public var description: String {
    if others == .max { return total == .max ? "any" : "\(total)" }
    if limits.isEmpty { return "none" }
    return limits.sorted { $0.key.name < $1.key.name }
      .map { "\($0.key)=\($0.value == .max ? "any" : "\($0.value)")" }.joined(separator: ",")
  }
}

extension FaultBudget {
  /// As a verdict says it: `with at most one crash and two losses`.
  public var phrase: String {
    if others == .max {
      return total == .max
        ? "with any number of faults" : "with at most \(FaultCount.number(total)) \(total == 1 ? "fault" : "faults")"
    }
    // What is bounded comes first, so that "at most" stands only before numbers.
    let allowed = limits.filter { $0.value > 0 }.sorted {
      ($0.value == .max ? 1 : 0, $0.key.name) < ($1.value == .max ? 1 : 0, $1.key.name)
    }
    .map { (kind: $0.key, count: $0.value) }
    guard let first = allowed.first else { return "without faults" }
    return "with \(first.count == .max ? "" : "at most ")\(FaultCount(allowed))"
  }
}

/// So many faults of each kind: how many it takes to break something.
public struct FaultCount: Equatable, Sendable {
  /// Kinds that occur, in the order of their first action.
  public var counts: [(kind: FaultKind, count: Int)]

  public init(_ counts: [(kind: FaultKind, count: Int)]) { self.counts = counts.filter { $0.count > 0 } }

  public static func == (left: FaultCount, right: FaultCount) -> Bool {
    left.counts.elementsEqual(right.counts) { $0.kind == $1.kind && $0.count == $1.count }
  }
}

extension FaultCount: CustomStringConvertible {
  /// `one crash and two losses`; `no faults`.
  public var description: String {
    let parts = counts.map { kind, count in
      "\(count == .max ? "any number of" : Self.number(count)) \(kind.noun(plural: count > 1))"
    }
    guard let last = parts.last else { return "no faults" }
    return parts.count == 1 ? last : "\(parts.dropLast().joined(separator: ", ")) and \(last)"
  }

  public static func number(_ number: Int) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
    return words.indices.contains(number) ? words[number] : "\(number)"
  }
}

extension FaultKind {
  /// `crash`, `losses`.
  public func noun(plural: Bool) -> String {
    let noun = self == .byzantine ? "Byzantine step" : name.replacing("-", with: " ")
    guard plural else { return noun }
    if ["s", "sh", "ch", "x"].contains(where: noun.hasSuffix) { return noun + "es" }
    let vowels = ["ay", "ey", "oy", "uy"]
    return noun.hasSuffix("y") && !vowels.contains(where: noun.hasSuffix) ? noun.dropLast() + "ies" : noun + "s"
  }
}
