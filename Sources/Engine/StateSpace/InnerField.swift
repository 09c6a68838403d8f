import DistCheckKernel

/// A field of the structs in an array or a dictionary, such as `term` in `[Replica]`.
final class InnerField {
  private let collection: StatePart
  private let field: StatePart
  /// The hashes that are known, by the number of the collection.
  private var digests: [[UInt64: UInt64]] = [[:], [:]]

  var path: String { field.path }

  private init(_ field: StatePart, in collection: StatePart) {
    self.collection = collection
    self.field = field
  }

  /// The elements of a set are only meaningful as a whole, so it has no inner fields.
  static func all(in layout: Layout) -> [InnerField] {
    func fields(of part: StatePart) -> [StatePart] {
      switch part.form {
      case .array, .optional: part.children.flatMap { fields(of: $0.part) }
      case .dictionary: fields(of: part.children[0].part.children[1].part)
      case .structure: part.children.flatMap { $1.form == .structure ? fields(of: $1) : [$1] + fields(of: $1) }
      default: []
      }
    }
    guard layout.pooled != nil else { return [] }
    let collection = StatePart(state: layout)
    return fields(of: collection).map { InnerField($0, in: collection) }
  }

  /// Hashes this field of all elements if `isInside` is true, and otherwise everything else in the collection.
  func digest(at address: UnsafeRawPointer, isInside: Bool) -> UInt64 {
    let number = address.loadUnaligned(as: UInt64.self)
    if let known = digests[isInside ? 1 : 0][number] { return known }

    let digest = collection.digest(at: address) { part, inner in
      if part === field { return isInside ? part.digest(at: inner) { _, _ in nil } : 0 }
      // Only the collections and structs around the field remain, with their keys.
      return isInside && part.path != field.path && !part.path.isEmpty && !field.path.hasPrefix(part.path + ".")
        ? 0 : nil
    }
    digests[isInside ? 1 : 0][number] = digest
    return digest
  }
}
