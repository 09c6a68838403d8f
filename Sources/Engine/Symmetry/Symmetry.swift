import DistCheckKernel

/// The permutations of identities in a system's states, compiled from its layout.
///
/// The group is the product of the permutation groups of the kinds. It acts on everything that contains an identity of
/// those kinds or is indexed by one. Only the types are used to determine that.
package struct Symmetry {
  /// The kinds that can be permuted: those that are interchangeable and have more than one identity.
  package let kinds: [Layout.IdentityKind]
  /// For each kind, the number of its first identity in the numbering across all kinds.
  let bases: [Int]
  let identityCount: Int
  let words: Int
  /// The significant bits of a state.
  let mask: [UInt64]
  /// Every field of a state that a permutation changes.
  let program: [SymmetryOperation]
  /// The program that computes signatures. It covers the fields of kinds without a sort key, and the plain data next to
  /// them.
  let signature: [SymmetryOperation]
  /// Like `signature`, but with the fields of all kinds. Fingerprints are taken from it.
  let fullSignature: [SymmetryOperation]
  /// For each kind, the key by which its identities can be sorted, or nil if sorting is not enough.
  let keys: [[SymmetryKeyPart]?]
  let tables: SymmetryTables
  let elementSize: Int
  /// A copy of `TransitionSystem.Reductions.isRefinedOnly`.
  package var isRefinedOnly = false

  package init(_ system: TransitionSystem) {
    self.init(system.layout, kinds: system.interchangeable)
    isRefinedOnly = system.reductions.isRefinedOnly
  }

  package init(_ layout: Layout, kinds: [Layout.IdentityKind]) {
    self.init(layout, among: kinds.filter { $0.count > 1 && layout.contains(anyOf: [$0]) })
  }

  /// - Parameter kinds: The kinds to permute, whether or not they occur in the layout.
  init(_ layout: Layout, among kinds: [Layout.IdentityKind]) {
    let counts = kinds.map(\.count)
    let bases = counts.indices.map { counts[..<$0].reduce(0, +) }
    let tables = SymmetryTables()
    self.kinds = kinds
    self.bases = bases
    self.tables = tables
    identityCount = counts.reduce(0, +)
    words = layout.words
    mask = Packing.significantBits(layout)

    var compiler = SymmetryCompiler(kinds: kinds, bases: bases, active: kinds, isSignature: false, tables: tables)
    compiler.emit(layout, at: 0)
    program = compiler.operations
    elementSize = compiler.elementSize

    var whole = SymmetryCompiler(kinds: kinds, bases: bases, active: kinds, isSignature: true, tables: tables)
    whole.emit(layout, at: 0)
    fullSignature = whole.operations
    let keys = kinds.indices.map { Self.key(of: $0, whole.operations) }
    self.keys = keys

    let general = kinds.indices.filter { keys[$0] == nil }.map { kinds[$0] }
    var second = SymmetryCompiler(kinds: kinds, bases: bases, active: general, isSignature: true, tables: tables)
    second.emit(layout, at: 0)
    signature = second.operations
  }

  /// Whether there are few enough permutations to enumerate them all. The limit is that of six identities.
  var isSmallGroup: Bool { permutationCount <= 720 }

  /// The number of permutations, which is the product of the factorials of the kinds' sizes.
  package var permutationCount: Double {
    kinds.reduce(1) { $0 * (1...$1.count).reduce(1) { $0 * Double($1) } }
  }

  /// The sort key of a kind whose fields are all at the top level of the state and involve no other identities. Each
  /// such field describes the identities independently of one another. So two identities with equal keys can be
  /// swapped, and sorting by key gives the canonical form.
  private static func key(of kind: Int, _ operations: [SymmetryOperation]) -> [SymmetryKeyPart]? {
    var parts: [SymmetryKeyPart] = []
    var width: UInt64 = 0
    func add(_ part: SymmetryKeyPart, bits: Int, _ condition: SymmetryOperation?) {
      var part = part
      part.shift = width
      part.condition = condition.map { (Int($0.offset), UInt8($0.mask), $0.value) }
      width += UInt64(bits)
      parts.append(part)
    }

    /// Returns false if a field cannot be expressed in a key.
    func visit(_ range: Range<Int>, _ condition: SymmetryOperation?) -> Bool {
      for index in operations.outermost(range) {
        let operation = operations[index]
        let inside = (index + 1)..<Int(operation.end)
        let offset = Int(operation.offset)
        let concerns = operations[index..<Int(operation.end)].contains {
          Int($0.kind) == kind && [.identity, .subset, .map].contains($0.code)
            || $0.code == .pooled && $0.mask >> UInt64(kind) & 1 == 1
        }
        guard concerns else { continue }
        switch operation.code {
        case .identity: add(SymmetryKeyPart(code: .identity, offset: offset, shift: 0), bits: 1, condition)
        case .subset: add(SymmetryKeyPart(code: .member, offset: offset, shift: 0), bits: 1, condition)
        case .map:
          guard Int(operation.kind) == kind, !operation.isNested else { return false }
          for part in operations[inside] {
            add(
              SymmetryKeyPart(
                code: .value, offset: offset + Int(part.offset), stride: Int(operation.stride),
                size: Int(part.count), mask: part.mask, shift: 0),
              bits: 64 - part.mask.leadingZeroBitCount, condition)
          }
        case .when where condition == nil: guard visit(inside, operation) else { return false }
        default: return false
        }
      }
      return true
    }

    // The key may have at most 58 bits, because sorting appends the identity's six-bit index.
    return visit(0..<operations.count, nil) && width <= 58 ? parts : nil
  }
}
