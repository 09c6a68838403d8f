/// One evaluation of a condition of a guard, with the parts of the state that its text names.
package struct WatchedCondition {
  package let line: Int
  package let column: Int
  package let text: String
  package let holds: Bool
  /// Each path has names of members, `#` with the index of a key, `*` for any key, and `@` for the acting process.
  private let paths: [[Substring]]
  /// The values of the subscripts, as Swift prints them.
  var keys: [String] = []

  /// - Parameter description: The position, the text and the paths, separated by tabs.
  init(_ description: String, holds: Bool) {
    let fields = description.split(separator: "\t")
    let position = fields[0].split(separator: ":").compactMap { Int($0) }
    line = position[0]
    column = position[1]
    text = String(fields[1])
    paths = fields.dropFirst(2).map { $0.split(separator: ".") }
    self.holds = holds
  }

  /// A part of the state, as the specification knows it and as a report shows it.
  private struct Place {
    var path: String
    var value: Value
    var shown: Value

    var children: [(name: String, place: Place)] {
      zip(value.children(of: ""), shown.children(of: path)).map {
        ($0.name, Place(path: $1.path, value: $0.value, shown: $1.value))
      }
    }
  }

  /// The parts of a state that the condition has read.
  ///
  /// - Parameters:
  ///   - shown: The same state, with the names that a log has given to its identities.
  ///   - process: The first argument of the step.
  package func values(in state: Value, shown: Value, process: Value?) -> [(path: String, value: Value)] {
    let root = Place(path: "", value: state, shown: shown)
    let all = paths.flatMap { places(at: $0[...], from: root, process: process?.description) }
      .filter { !$0.path.isEmpty }
    var seen: Set<String> = []
    return all.filter { place in
      !all.contains { $0.path != place.path && Value.path($0.path, contains: place.path) }
        && seen.insert(place.path).inserted
    }.map { ($0.path, $0.shown) }
  }

  private func places(at steps: ArraySlice<Substring>, from place: Place, process: String?) -> [Place] {
    guard let step = steps.first else { return [place] }
    let children = place.children
    func descend(to next: [(name: String, place: Place)]) -> [Place] {
      next.flatMap { places(at: steps.dropFirst(), from: $0.place, process: process) }
    }
    if step == "@" {
      let own = children.flatMap(\.place.children).filter { $0.name == process }
      return descend(to: own).filter { found in !own.contains { $0.place.path == found.path } }
    }

    let index = step.first == "#" ? Int(step.dropFirst()) : nil
    guard let name = index.map({ keys.indices.contains($0) ? keys[$0] : nil }) ?? (step == "*" ? nil : String(step))
    else { return steps.count > 1 && !children.isEmpty ? descend(to: children) : [place] }

    let matching = children.filter { $0.name == name || index != nil && $0.name == name.debugDescription }
    if !matching.isEmpty { return descend(to: matching) }
    // Only a number or a string is certain to print as the dictionary's keys do.
    guard index != nil, let sample = place.value.asDictionary?.first?.key,
      let key = sample.asString != nil ? name.debugDescription : Int(sample.description).map({ _ in name })
    else { return [place] }
    return [Place(path: "\(place.path)[\(key)]", value: .absent, shown: .absent)]
  }
}

extension Value {
  /// The fields of a record, or the entries of a map, an array or a dictionary.
  fileprivate func children(of path: String) -> [(name: String, path: String, value: Value)] {
    if case .record(let fields) = self {
      return fields.enumerated().map { ($1.name, Self.path(path, $1.name, $0), $1.value) }
    }
    return (indexedEntries ?? []).map { ($0.key.description, "\(path)[\($0.key)]", $0.value) }
  }

  /// Whether the second path is the first one, or leads to a part of it.
  package static func path(_ outer: String, contains inner: String) -> Bool {
    inner.hasPrefix(outer) && [nil, ".", "["].contains(inner.dropFirst(outer.count).first)
  }

  /// The part at a path, given the path of this value. Nil if there is none.
  func part(at wanted: String, from path: String) -> Value? {
    if wanted == path { return self }
    let child = children(of: path).first { Self.path($0.path, contains: wanted) }
    return child.flatMap { $0.value.part(at: wanted, from: $0.path) }
  }
}
