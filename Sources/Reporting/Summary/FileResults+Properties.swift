import DistCheckCore

extension FileResults {
  /// What the models of a file say of one property.
  package struct PropertyResult {
    package var name: String
    var kind: CheckResult.Property.Kind
    /// By model; nil where the model does not check it.
    package var marks: [Mark?]
    /// Whether it holds only within a limit in some model, and whether only under fairness.
    var isLimited = false
    var needsFairness = false
    var vacuousCount = 0
    /// The model with the most states among those in which it holds.
    var largest: Int?

    package var mark: Mark {
      [.fails, .holds, .failsOnPurpose].first { marks.contains($0) } ?? .unsettled
    }

    func models(_ mark: Mark) -> [Int] { marks.indices.filter { marks[$0] == mark } }

    fileprivate func hasResults(of other: Self) -> Bool {
      (kind, marks, isLimited, needsFairness) == (other.kind, other.marks, other.isLimited, other.needsFairness)
    }
  }

  /// In the order of their declaration. Goals come after the other properties.
  package var properties: [PropertyResult] {
    var results: [PropertyResult] = []
    var places: [[String]: Int] = [:]
    for (index, model) in models.enumerated() {
      guard let report = model.report else { continue }
      for property in report.properties where report.scenario == nil || property.verdict == .violated {
        let key = [property.kind.rawValue, property.name]
        if places[key] == nil {
          places[key] = results.count
          results.append(PropertyResult(name: property.title, kind: property.kind, marks: models.map { _ in nil }))
        }
        note(property, of: report, model: index, in: &results[places[key]!])
      }
    }
    return results.filter { $0.kind != .sometimes } + results.filter { $0.kind == .sometimes }
  }

  private func note(_ property: Report.Property, of report: Report, model: Int, in result: inout PropertyResult) {
    switch property.verdict {
    case .leftOut: break
    case .inconclusive: result.marks[model] = .unsettled
    case .violated: result.marks[model] = report.expectation.isMet ? .failsOnPurpose : .fails
    case .holds:
      result.marks[model] = .holds
      result.isLimited = result.isLimited || !report.limits.isEmpty
      if let temporal = property.temporal {
        if temporal.isVacuous { result.vacuousCount += 1 }
        if temporal.needs?.isEmpty != true && !temporal.isVacuous { result.needsFairness = true }
      }
      // A model that breaks another property on purpose is not the design, however large it is.
      func size(_ index: Int) -> (Int, Int, Int) {
        let report = models[index].report!
        let isVacuous = report.properties.contains { $0.name == property.name && $0.temporal?.isVacuous ?? false }
        return (isVacuous ? 0 : 1, report.verdict == .holds ? 1 : 0, report.distinctStates)
      }
      if result.largest.map({ size($0) < size(model) }) ?? true { result.largest = model }
    }
  }

  /// Properties that a loop has declared share a line if they have the same results: `node 0…2 decides`.
  var groupedProperties: [PropertyResult] {
    var groups: [(result: PropertyResult, run: (before: Substring, numbers: ClosedRange<Int>, after: Substring)?)] = []
    for result in properties {
      let run = result.name.wholeMatch(of: /(\D*)(0|[1-9][0-9]{0,8})(\D*)/).map {
        ($0.1, Int($0.2)!...Int($0.2)!, $0.3)
      }
      guard let run, let last = groups.last, let open = last.run, result.hasResults(of: last.result),
        (open.before, open.numbers.upperBound + 1, open.after) == (run.0, run.1.lowerBound, run.2)
      else {
        groups.append((result, run))
        continue
      }
      let numbers = open.numbers.lowerBound...run.1.upperBound
      groups[groups.count - 1].run?.numbers = numbers
      groups[groups.count - 1].result.vacuousCount = max(last.result.vacuousCount, result.vacuousCount)
      groups[groups.count - 1].result.name = "\(open.before)\(numbers.lowerBound)…\(numbers.upperBound)\(open.after)"
    }
    return groups.map(\.result)
  }

  /// One phrase for each verdict that a property has in some model, the most urgent first.
  ///
  /// - Parameter room: The columns that a phrase should fit.
  package func phrases(for property: PropertyResult, room: Int = .max) -> [(mark: Mark, text: String)] {
    let verb =
      property.kind == .sometimes ? (holds: "reached", fails: "never reached") : (holds: "holds", fails: "fails")
    let phrases = [Mark.fails, .holds, .failsOnPurpose].compactMap { mark -> (Mark, String)? in
      let found = property.models(mark)
      guard let first = found.first else { return nil }
      guard mark == .holds else {
        let head = "\(verb.fails)\(mark == .fails ? "" : " on purpose") in "
        guard found.count == 1 else { return (mark, head + names(found, room: room - head.width)) }
        let changed = settings(of: models[first]).filter { $0.importance == .culprit }
        return (mark, phrase(head + models[first].name.quoted, with: changed, room: room))
      }
      let largest = models[property.largest ?? first]
      let vacuous =
        property.vacuousCount == 0
        ? "" : property.vacuousCount == found.count ? ", vacuously" : ", \(property.vacuousCount) vacuous"
      let head =
        verb.holds + (property.isLimited && property.kind != .sometimes ? "*" : "")
        + (property.needsFairness ? " if fair" : "") + " in "
        + (found.count == 1 ? largest.name.quoted : "\(found.count) models") + vacuous
      guard property.kind != .sometimes else { return (mark, head) }
      let sizes = settings(of: largest).filter { $0.isNumber || $0.importance > .usual }
      return (
        mark, phrase(head + (found.count == 1 ? "" : "; largest \(largest.name.quoted)"), with: sizes, room: room)
      )
    }
    guard phrases.isEmpty else { return phrases }
    return [(.unsettled, property.marks.contains(.unsettled) ? "is not settled in any model" : "was left out")]
  }

  private func phrase(_ head: String, with settings: [Setting], room: Int) -> String {
    let text = settings.text(in: room - head.width - 2)
    return text.isEmpty || text == "…" ? head : "\(head): \(text)"
  }

  /// `"a", "b" and 3 more`
  func names(_ indices: [Int], room: Int) -> String {
    for count in (1...max(1, min(6, indices.count))).reversed() {
      let rest = indices.count - count
      let text =
        indices.prefix(count).map { models[$0].name.quoted }.joined(separator: ", ")
        + (rest > 0 ? " and \(rest) more" : "")
      if text.width <= room || indices.count == 1 { return text }
    }
    return "\(indices.count) models"
  }
}

extension Report.Property {
  /// What a list of properties calls it.
  var title: String { kind == .deadlock ? "no deadlock" : name.visible() }
}
