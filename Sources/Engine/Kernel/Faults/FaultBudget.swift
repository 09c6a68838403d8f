/// An upper limit on the number of faults. It describes the environment in which a specification is checked.
///
/// ```swift
/// Model("one crash", Raft<3>()).faults([.crash: 1])
/// Model("two faults of any kind", Raft<3>()).faults(.atMost(2))
/// ```
/// The search enforces the budget, so a specification does not count faults in its state. Without a budget, faults
/// happen as often as their actions allow.
public struct FaultBudget: Equatable, Sendable {
  /// The limit for each kind of fault. `Int.max` means any number.
  public var limits: [FaultKind: Int]
  /// The limit for each kind that `limits` does not name.
  public var others: Int
  /// The limit for all kinds together.
  public var total: Int

  /// A budget that allows any number of faults.
  public static var unlimited: FaultBudget { FaultBudget(limits: [:], others: .max, total: .max) }
  public static var none: FaultBudget { FaultBudget(limits: [:], others: 0, total: .max) }

  /// A budget that allows `total` faults, of any kinds.
  public static func atMost(_ total: Int) -> FaultBudget { FaultBudget(limits: [:], others: .max, total: total) }

  public init(limits: [FaultKind: Int], others: Int, total: Int) {
    self.limits = limits
    self.others = others
    self.total = total
  }

  package func limit(of kind: FaultKind) -> Int { limits[kind] ?? others }

  package func allows(_ kind: FaultKind) -> Bool { total > 0 && limit(of: kind) > 0 }

  /// The largest limit that can be enforced. A larger limit is treated as unlimited.
  package static let maxOfOneKind = 254
}

/// In a dictionary literal, kinds that are not named get a limit of 0.
extension FaultBudget: ExpressibleByDictionaryLiteral {
  public init(dictionaryLiteral elements: (FaultKind, Int)...) {
    self.init(limits: Dictionary(elements) { $1 }, others: 0, total: .max)
  }
}

extension FaultBudget {
  /// Parses `none`, `2` (faults of any kind) or `crash=1,loss=2`, and returns nil for anything else. A limit can be
  /// `any`. In a list, `*=1` sets the limit for each other kind, and a bare number sets the total.
  public init?(_ text: String) {
    func count(_ text: Substring) -> Int? { Int(text).flatMap { (0...Self.maxOfOneKind).contains($0) ? $0 : nil } }
    if text == "none" {
      self = .none
      return
    }
    if let total = count(text[...]) {
      self = .atMost(total)
      return
    }

    self = .none
    var named: Set<Substring> = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      if total == .max, let count = count(part) {
        total = count
        continue
      }
      let sides = part.split(separator: "=", omittingEmptySubsequences: false)
      guard sides.count == 2, !sides[0].isEmpty, named.insert(sides[0]).inserted,
        let limit = sides[1] == "any" ? Int.max : count(sides[1])
      else { return nil }
      if sides[0] == "*" { others = limit } else { limits[FaultKind(String(sides[0]))] = limit }
    }
  }
}

extension FaultBudget: CustomStringConvertible {
  /// The budget in the syntax of the command line.
  public var description: String {
    if limits.isEmpty && others == .max { return total == .max ? "any" : "\(total)" }
    if limits.isEmpty && others == 0 { return "none" }
    let kinds = limits.map { ($0.key.name, $0.value) }.sorted { $0.0 < $1.0 } + (others > 0 ? [("*", others)] : [])
    return (kinds.map { "\($0)=\($1 == .max ? "any" : "\($1)")" } + (total == .max ? [] : ["\(total)"]))
      .joined(separator: ",")
  }
}

extension FaultBudget {
  /// The budget as it appears in a verdict: `with at most one crash and two losses`.
  public var phrase: String {
    guard let (faults, isBounded) = allowance else { return "without faults" }
    return "with \(isBounded ? "at most " : "")\(faults)"
  }

  /// The budget as it appears in a list of settings: `one crash and two losses`.
  package var setting: String { allowance?.faults ?? "no faults" }

  /// The allowed faults in words, and whether those words begin with a number. Nil if no fault is allowed.
  private var allowance: (faults: String, isBounded: Bool)? {
    func faults(_ count: Int) -> String { "\(FaultCount.number(count)) \(count == 1 ? "fault" : "faults")" }
    if total == 0 { return nil }
    if limits.isEmpty && others == .max {
      return total == .max ? ("any number of faults", false) : (faults(total), true)
    }

    // Bounded kinds come first, so that "at most" is followed only by numbers.
    let named = limits.filter { $0.value > 0 || others > 0 }.sorted {
      ($0.value == .max ? 1 : 0, $0.key.name) < ($1.value == .max ? 1 : 0, $1.key.name)
    }
    var parts = named.map { FaultCount.text($0.value, of: $0.key) }
    if others > 0 {
      let kind = named.isEmpty ? "kind" : "other kind"
      parts.append(others == .max ? "any number of other faults" : "\(faults(others)) of each \(kind)")
    }

    if parts.isEmpty { return nil }
    let isBounded = (1..<Int.max).contains(named.first?.value ?? others)
    return (FaultCount.list(parts) + (total == .max ? "" : ", and at most \(faults(total)) in all"), isBounded)
  }
}

/// A number of faults of each kind, such as the faults needed to violate a property.
@usableFromInline
package struct FaultCount: Equatable, Sendable {
  /// The kinds that occur, in the order of their first action.
  @usableFromInline package var counts: [(kind: FaultKind, count: Int)]

  @usableFromInline
  package init(_ counts: [(kind: FaultKind, count: Int)]) { self.counts = counts.filter { $0.count > 0 } }

  @usableFromInline
  package static func == (left: FaultCount, right: FaultCount) -> Bool {
    left.counts.elementsEqual(right.counts) { $0.kind == $1.kind && $0.count == $1.count }
  }
}

extension FaultCount: CustomStringConvertible {
  /// For example, `one crash and two losses` or `no faults`.
  @usableFromInline
  package var description: String { counts.isEmpty ? "no faults" : Self.list(counts.map { Self.text($1, of: $0) }) }

  fileprivate static func text(_ count: Int, of kind: FaultKind) -> String {
    "\(count == .max ? "any number of" : number(count)) \(kind.noun(plural: count != 1))"
  }

  fileprivate static func list(_ parts: [String]) -> String {
    parts.count == 1 ? parts[0] : "\(parts.dropLast().joined(separator: ", ")) and \(parts[parts.count - 1])"
  }

  @usableFromInline
  package static func number(_ number: Int) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
    return words.indices.contains(number) ? words[number] : "\(number)"
  }
}

extension FaultKind {
  /// The noun for this kind in messages, such as `crash` or `losses`.
  public func noun(plural: Bool) -> String {
    let noun = self == .byzantine ? "Byzantine step" : name.replacing("-", with: " ")
    guard plural else { return noun }
    if ["s", "sh", "ch", "x"].contains(where: noun.hasSuffix) { return noun + "es" }
    let vowels = ["ay", "ey", "oy", "uy"]
    return noun.hasSuffix("y") && !vowels.contains(where: noun.hasSuffix) ? noun.dropLast() + "ies" : noun + "s"
  }
}
