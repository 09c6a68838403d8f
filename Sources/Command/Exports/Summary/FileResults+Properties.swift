import DistCheckKernel
import DistCheckReporting

extension FileResults {
  package struct PropertyResult {
    package var name: String
    /// The specification that declares the property. It is nil for deadlock freedom, which all specifications share.
    var specification: String?
    var rank: Rank
    /// The property's result in each model, or nil if that model does not check it.
    package var marks: [Mark?]
    /// Whether the property holds only within a limit in some model. `needsFairness` says whether it holds only under
    /// fairness.
    var isLimited = false
    var needsFairness = false
    var vacuousCount = 0
    /// Whether this result combines several properties that are vacuous in different numbers of models.
    var isUnevenlyVacuous = false
    /// If this result combines several properties, the numbers that `N` stands for in its name.
    var numbers: ClosedRange<Int>?
    /// The models that are expected to violate the property. Other models may violate it as a side effect.
    var breakers: [Int] = []
    var skipReasons: [Ledger.Reason] = []
    /// The models that should have checked the property, but never evaluated it.
    var unevaluated: [(model: Int, reason: Ledger.Reason)] = []

    enum Rank: CaseIterable { case guarantee, lemma, deadlock, goal }

    var isGoal: Bool { rank == .goal }
    /// Whether the specification claims that the property holds in all its behaviours.
    var isAssertion: Bool { rank == .guarantee || rank == .lemma }
    var isAlwaysVacuous: Bool { vacuousCount == models(.holds).count }

    /// Whether some model should have checked the property but never evaluated it, and no other model shows that it
    /// holds or fails unexpectedly.
    var isNeverEvaluated: Bool { !unevaluated.isEmpty && !marks.contains(.holds) && !marks.contains(.fails) }

    package var mark: Mark {
      isNeverEvaluated ? .unsettled : [.fails, .holds, .failsOnPurpose].first { marks.contains($0) } ?? .unsettled
    }

    func models(_ mark: Mark) -> [Int] { marks.indices.filter { marks[$0] == mark } }

    fileprivate func hasResults(of other: Self) -> Bool {
      (rank, marks, isLimited, needsFairness) == (other.rank, other.marks, other.isLimited, other.needsFairness)
        && (breakers, isAlwaysVacuous, isNeverEvaluated) == (
          other.breakers, other.isAlwaysVacuous, other.isNeverEvaluated
        )
    }
  }

  static func properties(of models: [Model]) -> [PropertyResult] {
    let claims = models.indices.flatMap { index in models[index].claims.map { (model: index, claim: $0) } }
    func key(_ model: Int, _ claim: Claim) -> [String?] {
      [claim.kind == .deadlock ? nil : models[model].specification, claim.kind?.rawValue, claim.name]
    }

    // The first model may not check all properties. So insert each newly seen property after the one that precedes it
    // in the model where it was found.
    var order: [[String?]] = []
    for model in models.indices {
      var next = order.count
      for key in models[model].claims.filter({ $0.kind != .deadlock }).map({ key(model, $0) }) {
        if let known = order.firstIndex(of: key) { next = known } else { order.insert(key, at: next) }
        next += 1
      }
    }

    let positions = Dictionary(uniqueKeysWithValues: zip(order, 0...))
    let groups = claims.groups { key($0.model, $0.claim) }.sorted {
      positions[$0.key, default: .max] < positions[$1.key, default: .max]
    }
    let results = groups.map { key, members -> PropertyResult in
      let first = members[0].claim
      let isLemma = members.allSatisfy { models[$0.model].report?.facts.lemmas.contains(first.name) ?? false }
      var result = PropertyResult(
        name: first.kind == .deadlock ? "no deadlock" : first.name.visible(), specification: key[0],
        rank: first.kind == .deadlock ? .deadlock : first.kind == .sometimes ? .goal : isLemma ? .lemma : .guarantee,
        marks: models.map { _ in nil })
      for (model, claim) in members { note(claim, of: models[model].report!, model: model, in: &result) }
      return result
    }

    let all = results + unreported(in: models, beside: results)
    return PropertyResult.Rank.allCases.flatMap { rank in all.filter { $0.rank == rank } }
  }

  /// The declared properties that appear in no report, for example because no model selects them.
  private static func unreported(in models: [Model], beside reported: [PropertyResult]) -> [PropertyResult] {
    models.indices.groups { models[$0].specification }.flatMap { specification, indices -> [PropertyResult] in
      let known = Set(reported.filter { $0.specification == specification }.map(\.name))
      let entries = indices.flatMap { index in models[index].unreportedProperties.map { (model: index, entry: $0) } }

      return entries.groups { $0.entry.name.visible() }.filter { !known.contains($0.key) }.map { name, members in
        var result = PropertyResult(
          name: name, specification: specification, rank: .guarantee, marks: models.map { _ in nil })
        for (model, entry) in members {
          note(Claim(name: name, outcome: entry.outcome), of: models[model].report!, model: model, in: &result)
        }
        return result
      }
    }
  }

  private static func note(_ claim: Claim, of report: Report, model: Int, in result: inout PropertyResult) {
    switch claim.outcome {
    case .skipped(let reason): result.skipReasons.append(reason)
    case .partlyChecked, .failed: result.marks[model] = .unsettled
    case .neverEvaluated(let reason):
      result.marks[model] = .unsettled
      result.unevaluated.append((model, reason))
    case .violated:
      result.marks[model] = report.expectation.isMet ? .failsOnPurpose : .fails
      if report.expectation.isMet && report.expectation.expectsViolation(of: claim.name, kind: claim.kind ?? .always) {
        result.breakers.append(model)
      }
    case .checked:
      result.marks[model] = .holds
      result.isLimited = result.isLimited || report.isLimited
      if claim.isVacuous { result.vacuousCount += 1 } else if claim.needsFairness { result.needsFairness = true }
    }
  }

  /// The properties, with those declared in a loop merged into one line if their results are equal: `node N decides`.
  var groupedProperties: [PropertyResult] {
    var groups: [(result: PropertyResult, run: (before: Substring, numbers: ClosedRange<Int>, after: Substring)?)] = []
    for result in properties {
      let run = result.name.wholeMatch(of: /(\D*)(0|[1-9][0-9]{0,8})(\D*)/).map {
        ($0.1, Int($0.2)!...Int($0.2)!, $0.3)
      }
      guard let run, let last = groups.last, let open = last.run, result.rank == .guarantee,
        result.hasResults(of: last.result),
        (open.before, open.numbers.upperBound + 1, open.after) == (run.0, run.1.lowerBound, run.2)
      else {
        groups.append((result, run))
        continue
      }

      let numbers = open.numbers.lowerBound...run.1.upperBound
      groups[groups.count - 1].run?.numbers = numbers
      if last.result.vacuousCount != result.vacuousCount { groups[groups.count - 1].result.isUnevenlyVacuous = true }
      groups[groups.count - 1].result.vacuousCount = max(last.result.vacuousCount, result.vacuousCount)
      groups[groups.count - 1].result.name = "\(open.before)N\(open.after)"
      groups[groups.count - 1].result.numbers = numbers
    }
    return groups.map(\.result)
  }

  /// The models in which a property holds: `3 models (trivially in 1: its condition is never true)`.
  func support(of property: PropertyResult) -> String {
    let count = property.models(.holds).count
    if count == 0 {
      // A search that did not finish, or never started, might still have shown that the property holds.
      let isUnfinished = property.marks.contains(.unsettled) || models.contains { $0.report == nil }
      return isUnfinished ? "unknown" : "no model"
    }
    if property.vacuousCount == 0 { return counted(count, "model") }
    if property.isAlwaysVacuous { return "\(counted(count, "model")) (trivially: its condition is never true)" }

    if property.isUnevenlyVacuous {
      return "\(counted(count, "model")) (trivially for some N: the condition is never true)"
    }
    return "\(counted(count, "model")) (trivially in \(property.vacuousCount): its condition is never true)"
  }

  /// The settings that are meant to violate a property.
  func causes(of property: PropertyResult) -> [String] {
    let holding = property.models(.holds).map { models[$0] }
    // A deliberately broken model may violate this property as a side effect. List such a model only if the property
    // holds in no other model.
    if property.breakers.isEmpty && holding.isEmpty {
      return property.models(.failsOnPurpose).map { "\(models[$0].name.quoted) (as a side effect)" }
    }
    let searches = property.breakers.filter { models[$0].report?.scenario == nil }
    return (searches.isEmpty ? property.breakers : searches).map { difference(of: models[$0], from: holding) }
      .withoutRepetitions
  }

  /// Where a property fails unexpectedly, or why it has no verdict.
  func problem(of property: PropertyResult) -> String? {
    switch property.mark {
    case .fails: "\(property.isGoal ? "never reached" : "fails") in \(names(property.models(.fails)))"
    case .unsettled where property.isNeverEvaluated:
      "was never evaluated in \(names(property.unevaluated.map(\.model))): \(property.unevaluated[0].reason.explanation)"
    case .unsettled where property.marks.contains(.unsettled): "was not fully checked in any model"
    case .unsettled: "was skipped" + (property.skipReasons.first.map { ": \($0.explanation)" } ?? "")
    case .holds, .failsOnPurpose, .notChecked: nil
    }
  }

  /// The names of one or two models (`"a" and "b"`), or the number of models if there are more (`3 models`).
  func names(_ indices: [Int]) -> String {
    indices.count > 2 ? "\(indices.count) models" : indices.map { models[$0].name.quoted }.joined(separator: " and ")
  }
}

/// The verdict of one model on a property, or on a quantity with a bound.
private struct Claim {
  var name: String
  /// The kind of property, or nil for a quantity.
  var kind: CheckResult.Property.Kind?
  var outcome: Ledger.Outcome
  var isVacuous = false
  var needsFairness = false
}

extension FileResults.Model {
  fileprivate var claims: [Claim] {
    // A scenario is a single execution, so it can refute a property but cannot confirm it.
    guard let report, report.scenario?.trace != nil || report.scenario == nil else { return [] }
    let properties = report.properties.filter { property in
      (report.scenario == nil || property.verdict == .violated)
        && !(property.kind == .deadlock && (mayStop || report.hasAnyMessages))
    }
    func outcome(_ kind: Ledger.Entry.Kind, _ name: String) -> Ledger.Outcome {
      entry?.existingPart(kind, name)?.outcome ?? .neverEvaluated(.forgotten)
    }
    return properties.map {
      Claim(
        name: $0.name, kind: $0.kind, outcome: outcome($0.kind == .deadlock ? .deadlock : .property, $0.name),
        isVacuous: $0.temporal?.isVacuous ?? false,
        needsFairness: $0.temporal.map { $0.needs?.isEmpty != true } ?? false)
    }
      + report.quantities.filter { !$0.question.claims.isEmpty }.map {
        Claim(name: $0.name, kind: nil, outcome: outcome(.property, $0.name), needsFairness: $0.assumesFairness)
      }
  }

  fileprivate var unreportedProperties: [Ledger.Entry] {
    guard let report, let entry, report.scenario == nil else { return [] }

    let reported = Set(report.properties.map(\.name) + report.quantities.map(\.name))
    return entry.parts.filter { $0.kind == .property && !reported.contains($0.name) }
  }

  var mayStop: Bool { report?.ignoresDeadlocks(context.traits) ?? false }
}
