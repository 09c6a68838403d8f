extension Layout {
  /// A part of a state that gets a line of its own in a report.
  struct Part {
    var path: String
    var offset: Int
    var layout: Layout
    /// The same field of all entries of a map is one group.
    var group: Int
  }

  /// The same parts, with the same names, as in `Value.lines`.
  var parts: [Part] {
    var parts: [Part] = []
    var groups = 0
    collectParts("", at: 0, into: &parts, &groups)
    return parts
  }

  private func collectParts(_ path: String, at offset: Int, into parts: inout [Part], _ groups: inout Int) {
    switch kind {
    case .record(let fields) where feature != .duration:
      for (index, field) in fields.enumerated() {
        field.layout.collectParts(Value.path(path, field.name, index), at: offset + field.offset, into: &parts, &groups)
      }
    case .hidden(_, let value) where feature == .ghost || feature == .processes:
      value.layout.collectParts(path, at: offset + value.offset, into: &parts, &groups)
    case .map(let keys, let value):
      let first = groups
      for (index, key) in keys.enumerated() {
        groups = first
        value.collectParts("\(path)[\(key)]", at: offset + index * value.stride, into: &parts, &groups)
      }
    default:
      parts.append(Part(path: path, offset: offset, layout: self, group: groups))
      groups += 1
    }
  }

  package var pathsOfParts: [String] { parts.map(\.path) }

  /// For each path, the index of the last state of an execution whose successor has another value there.
  ///
  /// A path is left out if no step has changed it. That can also happen if it leads into a collection of which other
  /// elements have changed very often.
  package func lastChanges(of paths: [String], in states: [[UInt64]]) -> [(path: String, step: Int)] {
    let parts = parts
    return paths.compactMap { path in
      let containing = parts.first { $0.path != path && Value.path($0.path, contains: path) }
      let ranges = (containing.map { [$0] } ?? parts.filter { Value.path(path, contains: $0.path) }).map {
        $0.offset..<$0.offset + $0.layout.size
      }
      let changes = states.indices.dropLast().reversed().lazy.filter { index in
        states[index].withUnsafeBytes { before in
          states[index + 1].withUnsafeBytes { after in ranges.contains { !before[$0].elementsEqual(after[$0]) } }
        }
      }
      guard let containing, let last = states.last else { return changes.first.map { (path, $0) } }

      func collection(in state: [UInt64]) -> Value {
        state.withUnsafeBytes { containing.layout.value(at: Array($0[ranges[0]])) }
      }
      let current = collection(in: last).part(at: path, from: containing.path)
      let limit = Self.maxComparedCharacters / (collection(in: last).description.utf8.count + 1) + 10
      return changes.prefix(limit).first { collection(in: states[$0]).part(at: path, from: containing.path) != current }
        .map { (path, $0) }
    }
  }

  private static var maxComparedCharacters: Int { 1_000_000 }
}
