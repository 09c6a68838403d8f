import DistCheckReporting

/// A table of a file's properties by model. Each row has the terminal's summary of a property, and a mark for each
/// model.
struct PropertyMatrix {
  private let results: FileResults
  /// For each column, the index of its model in the run.
  private let indices: [Int]

  private static let legend =
    "✓ holds · ◆ fails in a model that is meant to fail · ✗ fails · ? not fully checked · empty: not checked"

  static func all(of run: Run) -> [PropertyMatrix] {
    let files = Dictionary(grouping: run.models.indices.filter { run.models[$0].result != nil }) {
      run.models[$0].specification
    }
    return files.sorted { $0.value[0] < $1.value[0] }.map { path, indices in
      let models = indices.map { index in
        var model = run.models[index].result!
        model.name = run.models[index].label ?? model.name
        return model
      }
      return PropertyMatrix(results: FileResults(path: path, models: models), indices: indices)
    }
  }

  private func phrases(_ property: FileResults.PropertyResult) -> [String] {
    let verb =
      property.isGoal
      ? "reached" : "holds\(property.isLimited ? "*" : "")\(property.needsFairness ? " assuming fairness" : "")"
    let causes = results.causes(of: property).joined(separator: "; ")
    return [
      results.problem(of: property),
      property.marks.contains(.holds) ? "\(verb) in \(results.support(of: property))" : nil,
      causes.isEmpty ? nil : "fails, as it should, with \(causes)",
    ].compactMap { $0 }
  }

  private var footnotes: [String] {
    (results.limits + results.budgets).map { "* " + $0 } + results.assumptions + results.ignoredDeadlocks
  }

  /// The property's name, followed by its specification if the file has several. Two specifications may use the same
  /// name for different properties.
  private func name(of property: FileResults.PropertyResult) -> String {
    property.name + (results.hasSeveralSpecifications ? property.specification.map { " (\($0))" } ?? "" : "")
  }

  /// The symbol for a mark, with a star if the model's "holds" verdict is subject to a limit.
  private func sign(_ mark: FileResults.Mark, model: Int) -> String {
    mark.rawValue + (mark == .holds && results.models[model].report?.isLimited == true ? "*" : "")
  }

  /// The columns are numbered, because model names would make them too wide.
  var markdown: String {
    let numbers = indices.indices.map { "\($0 + 1)" }
    let rows =
      [["property", "result"] + numbers, ["---", "---"] + numbers.map { _ in ":-:" }]
      + results.properties.map { property in
        [name(of: property).markdown, phrases(property).map(\.markdown).joined(separator: "<br>")]
          + property.marks.enumerated().map { model, mark in mark.map { sign($0, model: model).markdown } ?? "" }
      }
    let names = zip(numbers, results.models).map {
      "**\($0)** \(([$1.name] + $1.notes).joined(separator: " ").markdown)"
    }.joined(separator: " · ")
    let table = rows.map { "| \($0.joined(separator: " | ")) |" }.joined(separator: "\n")
    return (["### \(results.path.markdown)", table, names, Self.legend] + footnotes.map(\.markdown))
      .map { $0 + "\n\n" }.joined()
  }

  var html: String {
    let heads = zip(indices, results.models).map { index, model in
      "<th scope=\"col\" class=\"model\"><a href=\"#model=\(index + 1)\">\(model.name.escapedForMarkup)</a></th>"
    }
    let rows = results.properties.map { property in
      let marks = property.marks.enumerated().map { model, mark in
        mark.map { "<td class=\"\($0.cssClass)\"><span class=\"mark\">\(sign($0, model: model))</span></td>" }
          ?? "<td></td>"
      }
      return "<tr><th scope=\"row\">\(name(of: property).escapedForMarkup)</th>"
        + "<td class=\"result\">\(phrases(property).map(\.escapedForMarkup).joined(separator: "<br>"))</td>\(marks.joined())</tr>"
    }
    return """
      <h2>\(results.path.escapedForMarkup)</h2>
      <div class="wide"><table><caption>Properties by model</caption>
      <thead><tr><th scope="col">property</th><th scope="col">result</th>\(heads.joined())</tr></thead>
      <tbody>\(rows.joined(separator: "\n"))</tbody></table></div>
      <ul class="remarks">\(([Self.legend] + footnotes).map { "<li>\($0.escapedForMarkup)</li>" }.joined())</ul>
      """
  }
}

extension FileResults.Mark {
  fileprivate var cssClass: String {
    switch self {
    case .holds: "passed"
    case .failsOnPurpose: "expected"
    case .fails, .notChecked: "failed"
    case .unsettled: "inconclusive"
    }
  }
}
