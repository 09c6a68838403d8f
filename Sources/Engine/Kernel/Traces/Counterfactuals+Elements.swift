// Narrows a reason from a whole array or dictionary down to the elements, and their fields, that decide a property.
extension Counterfactuals {
  /// An element of a collection, or a field of such an element.
  private struct Piece {
    var path: String
    /// The path of the outermost element that contains the piece.
    var element: String
    var layout: Layout
    var bytes: [UInt8]
    /// Returns the whole collection with another value in this piece.
    var replacing: ([UInt8]) -> [UInt8]
    /// Returns the whole collection without the dictionary entry that contains the piece.
    var removing: (() -> [UInt8])?

    var text: String { "\(path) = \(layout.value(at: bytes))" }
  }

  private static let maxPieces: Int = 200
  private static let maxAlternatives: Int = 8

  /// Describes decisive parts, such as `nodes[1].role = leader`. Of an array or a dictionary, only the pieces that matter
  /// are shown.
  ///
  /// - Parameter goal: A state from which all the parts have to take their values together, if none is decisive alone.
  /// - Returns: The texts, and a test of whether another state has the same values in the places that they name.
  func texts(
    of indices: [Int], against property: String, toward goal: [UInt64]? = nil,
    _ holds: @escaping (UnsafeRawPointer) -> Bool
  ) -> (texts: [String], areTrue: ([UInt64]) -> Bool)? {
    let whole = indices.map { text(of: $0, against: property, holds) }
    guard !isOver, indices.count <= Trace.maxParts else { return nil }

    var texts: [String] = []
    var paths: [Int: [String]] = [:]
    for (position, index) in indices.enumerated() {
      let others = indices.filter { $0 != index }.map { parts[$0] }
      background = goal.map { goal in others.map { ($0, bytes(of: $0, in: goal)) } } ?? []
      let room = Trace.maxParts - texts.count - (indices.count - position - 1)
      let narrowed = elementTexts(of: index, most: room, holds)
      texts += narrowed?.texts ?? [whole[position]]
      paths[index] = narrowed?.paths
    }
    background = []
    if isOver {
      texts = whole
      paths = [:]
    }

    func values(in state: [UInt64]) -> [[UInt8]] {
      indices.flatMap { index -> [[UInt8]] in
        let value = bytes(of: parts[index], in: state)
        guard let named = paths[index] else { return [value] }
        return pieces(of: parts[index], in: value).filter { named.contains($0.path) }.map(\.bytes)
      }
    }
    return (texts, { [own] in values(in: $0) == values(in: own) })
  }

  /// Returns nil if the part is not an array or a dictionary, or if all of it matters.
  ///
  /// - Parameter most: The number of texts above which the fields of each element share one.
  private func elementTexts(of index: Int, most: Int, _ holds: @escaping (UnsafeRawPointer) -> Bool)
    -> (texts: [String], paths: [String]?)?
  {
    let part = parts[index]
    if let text = neededElements(of: part, holds) { return ([text], nil) }
    let all = pieces(of: part, in: bytes(of: part, in: own))
    let decisive = decisivePieces(of: index, holds)
    guard !decisive.isEmpty, decisive.count < all.count else { return nil }
    if decisive.count <= most { return (decisive.map(\.text), decisive.map(\.path)) }

    let elements = decisive.map(\.element).withoutRepetitions.map { element -> String in
      let fields = decisive.filter { $0.element == element }
      guard fields.count > 1 else { return fields[0].text }
      let values = fields.map { "\($0.path.dropFirst(element.count + 1)): \($0.layout.value(at: $0.bytes))" }
      return "\(element) has \(values.joined(separator: ", "))"
    }
    return (elements.count <= most ? elements : [elements.joined(separator: "; ")], decisive.map(\.path))
  }

  /// Describes the pieces of a part that have these paths.
  func texts(at paths: [String], of index: Int) -> [String] {
    pieces(of: parts[index], in: bytes(of: parts[index], in: own)).filter { paths.contains($0.path) }.map(\.text)
  }

  /// The paths of the pieces of a part that can each make a predicate true.
  func decisivePaths(of index: Int, _ holds: @escaping (UnsafeRawPointer) -> Bool) -> [String] {
    decisivePieces(of: index, holds).map(\.path)
  }

  private func decisivePieces(of index: Int, _ holds: @escaping (UnsafeRawPointer) -> Bool) -> [Piece] {
    let part = parts[index]
    let current = pieces(of: part, in: bytes(of: part, in: own))
    guard (1...Self.maxPieces).contains(current.count) else { return [] }

    // The same field of any element, at any time, supplies the other values.
    func group(_ piece: Piece) -> String { "\(Value.field(of: piece.path)) \(piece.layout.typeName)" }
    var alternatives: [String: [[UInt8]]] = [:]
    for piece in current + others(than: part).flatMap({ pieces(of: part, in: $0) }) {
      let known = alternatives[group(piece)] ?? []
      if known.count < Self.maxAlternatives && !known.contains(piece.bytes) {
        alternatives[group(piece)] = known + [piece.bytes]
      }
    }

    let changed = current.filter { piece in
      alternatives[group(piece)]!.contains { $0 != piece.bytes && isTrue([(part, piece.replacing($0))], holds) }
    }
    let alone = current.filter { piece in
      if changed.contains(where: { $0.element == piece.element }) { return changed.contains { $0.path == piece.path } }
      return piece.removing.map { isTrue([(part, $0())], holds) } ?? false
    }
    return alone.isEmpty ? piecesDecidingTogether(current, of: part, holds) : alone
  }

  /// A minimal set of pieces that make a predicate true if they all take their values from another value of the part.
  private func piecesDecidingTogether(_ current: [Piece], of part: Part, _ holds: @escaping (UnsafeRawPointer) -> Bool)
    -> [Piece]
  {
    let paths = current.map(\.path)
    guard
      var value = others(than: part).first(where: {
        pieces(of: part, in: $0).map(\.path) == paths && isTrue([(part, $0)], holds)
      })
    else { return [] }

    var needed: [Piece] = []
    for (position, piece) in current.enumerated() {
      guard case let other = pieces(of: part, in: value)[position], other.bytes != piece.bytes else { continue }
      let restored = other.replacing(piece.bytes)
      if isTrue([(part, restored)], holds) { value = restored } else { needed.append(piece) }
    }
    return needed
  }

  /// For an array that grows or shrinks, names the elements whose removal would make a predicate true.
  private func neededElements(of part: Part, _ holds: @escaping (UnsafeRawPointer) -> Bool) -> String? {
    guard let pooled = part.layout.pooled, pooled.form == .sequence, let layout = pooled.element() else { return nil }
    let elements = pooled.elements(in: bytes(of: part, in: own))
    guard elements.count <= Self.maxPieces,
      others(than: part).contains(where: { pooled.elements(in: $0).count != elements.count })
    else { return nil }

    let needed = elements.indices.filter { index in
      var rest = elements
      rest.remove(at: index)
      return isTrue([(part, pooled.field(with: rest, size: part.layout.size))], holds)
    }
    if needed.isEmpty { return nil }
    if needed.count == elements.count { return "\(part.path) = \(part.layout.value(at: bytes(of: part, in: own)))" }
    // If an equal element does not matter, then the position does.
    if elements.indices.contains(where: { other in
      !needed.contains(other) && needed.contains { elements[$0] == elements[other] }
    }) {
      return needed.map { "\(part.path)[\($0)] = \(layout.value(at: elements[$0]))" }.joined(separator: " and ")
    }
    return "\(part.path) contains \(needed.map { "\(layout.value(at: elements[$0]))" }.joined(separator: ", "))"
  }

  /// The fields of each element of an array or a dictionary. A collection inside an element is one piece.
  private func pieces(of part: Part, in value: [UInt8]) -> [Piece] {
    guard let pooled = part.layout.pooled, pooled.form == .sequence || pooled.form == .dictionary,
      let layout = pooled.element()
    else { return [] }

    let elements = pooled.elements(in: value)
    let entry = pooled.form == .dictionary ? layout.storedFields : []
    let keys = elements.indices.map { index in
      entry.first.map { $0.value(in: elements[index]) } ?? .integer(index)
    }
    return elements.indices.sorted { keys[$0].precedes(keys[$1]) }.flatMap { index -> [Piece] in
      let path = "\(part.path)[\(keys[index])]"
      let content = entry.last ?? Layout.Field(name: "", offset: 0, layout: layout)
      return content.layout.leaves(path, at: content.offset).map { leaf in
        let range = leaf.offset..<leaf.offset + leaf.layout.size
        var piece = Piece(path: leaf.name, element: path, layout: leaf.layout, bytes: Array(elements[index][range])) {
          bytes in
          var changed = elements
          changed[index].replaceSubrange(range, with: bytes)
          return pooled.field(with: changed, size: part.layout.size)
        }
        if !entry.isEmpty {
          piece.removing = {
            pooled.field(with: elements.indices.filter { $0 != index }.map { elements[$0] }, size: part.layout.size)
          }
        }
        return piece
      }
    }
  }
}

extension Layout {
  fileprivate func leaves(_ path: String, at offset: Int) -> [Field] {
    guard case .record(let fields) = kind, feature == nil else {
      return size > 0 ? [Field(name: path, offset: offset, layout: self)] : []
    }
    return fields.enumerated().flatMap { $1.layout.leaves(Value.path(path, $1.name, $0), at: offset + $1.offset) }
  }
}
