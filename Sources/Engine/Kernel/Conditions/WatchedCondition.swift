/// One evaluation of a condition of a guard, with the parts of the state that its text names.
package struct WatchedCondition {
  /// A part of the state that a condition names.
  package struct Read {
    package var path: String
    package var value: Value
    /// Whether only a function that the condition calls names the part.
    var isGuess: Bool

    package var text: String { "\(path): \(value)" }
  }

  /// The text for a condition that is not in the source, such as the line at which a process has to be.
  package static let implicit: String = "the action's implicit condition"

  package let line: Int
  package let column: Int
  package let text: String
  package let holds: Bool
  /// Each path has names of members, `#` with the index of a key, `*` for any key, and `@` for the acting process.
  /// A guess begins with `?`.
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

  func isAtSamePlace(as other: Self) -> Bool { line == other.line && column == other.column }

  /// Whether the condition passes the state on to other code.
  var mayReadMore: Bool { paths.contains { $0.first == "?" } }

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

  /// The parts of a state that the condition names.
  ///
  /// - Parameters:
  ///   - shown: The same state, with the names that a log has given to its identities.
  ///   - process: The first argument of the step.
  package func reads(in state: Value, shown: Value, process: Value?) -> [Read] {
    let root = Place(path: "", value: state, shown: shown)
    let all = paths.flatMap { steps in
      places(at: steps.drop { $0 == "?" }, from: root, process: process?.description).filter { !$0.path.isEmpty }
        .map { Read(path: $0.path, value: $0.shown, isGuess: steps.first == "?") }
    }
    var seen: Set<String> = []
    return all.filter { read in
      !all.contains {
        $0.path != read.path && Value.path($0.path, contains: read.path) && (read.isGuess || !$0.isGuess)
      }
        && seen.insert(read.path).inserted
    }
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

    // A report can show an identity such as `n2` as its number.
    let spellings = index == nil ? [name] : [name, name.debugDescription, String(name.drop(while: \.isLetter))]
    if let match = spellings.lazy.compactMap({ spelling in children.first { $0.name == spelling } }).first {
      return descend(to: [match])
    }
    // Only a number or a string is certain to print as the dictionary's keys do.
    guard index != nil, let sample = place.value.asDictionary?.first?.key,
      let key = sample.asString != nil
        ? name.debugDescription : Int(sample.description).flatMap({ _ in Int(name) })?.description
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
