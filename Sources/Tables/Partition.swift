import DistCheckCore

/// How the bytes of a state are divided into *parts*, whose values get numbers, and into *fields*, of which views consist.
///
/// All that maps and roles hold for one identity is a part. So is each network, bag or set, and each other large variable. The
/// small variables that are left form one part. A field is a variable across all keys of its maps: `log` of all servers. The
/// length of a list is a field of its own, since a state constraint often reads nothing else.
///
/// The division decides only how often rows are used again. Any division gives the same results.
struct Partition {
  enum Owner: Hashable {
    case identity(Layout.IdentityKind, Int)
    case variable(offset: Int)
    case rest
    /// What every step looks at and none changes: the transports of networks, and the marks of what is erased.
    case constants
  }

  /// The bytes that belong to one part and one field. Its label in a trace is its index plus 1.
  struct Atom: Hashable {
    var part: Int
    var field: Int
  }

  static let mostParts = 32

  /// Those of identities come first, and the constants last.
  let owners: [Owner]
  let atoms: [Atom]
  /// By byte of a state; 0 for one without significant bits.
  let labels: [UInt8]
  let significantBits: [UInt64]

  /// Nil where a state has too many parts or fields.
  init?(_ system: TransitionSystem) {
    significantBits = Packing.significantBits(system.layout)
    var places = Places(bytes: Array(repeating: (.rest, ""), count: 8 * significantBits.count))
    if system.faultLimits != nil, case .hidden(let counters, let state) = system.layout.kind {
      places.assign(counters.offset, counters.layout.size, .variable(offset: counters.offset), "faults")
      places.visit(state.layout, at: state.offset, owner: nil, field: "")
    } else {
      places.visit(system.layout, at: 0, owner: nil, field: "")
    }
    let bits = significantBits.withUnsafeBytes(Array.init)
    let used = bits.indices.filter { bits[$0] != 0 }.map { places.bytes[$0] }
    let all = used.map(\.owner).filter { $0 != .constants }.uniqued()
    owners = all.filter(\.isIdentity) + all.filter { !$0.isIdentity } + [.constants]
    let fields = used.map(\.field).uniqued()
    let atomOfByte = bits.indices.map { [owners] byte in
      bits[byte] == 0
        ? nil
        : Atom(
          part: owners.firstIndex(of: places.bytes[byte].owner)!,
          field: fields.firstIndex(of: places.bytes[byte].field)!)
    }
    let atoms = atomOfByte.compactMap { $0 }.uniqued()
    guard owners.count <= Self.mostParts, atoms.count <= UInt8.max else { return nil }
    self.atoms = atoms
    labels = atomOfByte.map { $0.map { UInt8(atoms.firstIndex(of: $0)! + 1) } ?? 0 }
  }

  /// The significant bits of some atoms, by word of a state.
  func bits(where isWanted: (Atom) -> Bool) -> [UInt64] {
    var bits = significantBits
    let wanted = [false] + atoms.map(isWanted)
    bits.withUnsafeMutableBytes { bytes in
      for byte in bytes.indices where !wanted[Int(labels[byte])] { bytes[byte] = 0 }
    }
    return bits
  }
}

extension Partition.Owner {
  var kind: Layout.IdentityKind? { if case .identity(let kind, _) = self { kind } else { nil } }
  var isIdentity: Bool { kind != nil }
}

/// The owner and the field of each byte.
private struct Places {
  var bytes: [(owner: Partition.Owner, field: String)]

  /// A variable with more bits than this has too many values to share a part with others.
  private static let mostSmallBits = 32

  private static func isConstant(_ hidden: Layout.Field, in layout: Layout) -> Bool {
    layout.feature == .ghost || layout.feature == .processes || hidden.layout.typeName == "Transport"
  }

  mutating func assign(_ offset: Int, _ size: Int, _ owner: Partition.Owner, _ field: String) {
    for byte in offset..<offset + size { bytes[byte] = (owner, field) }
  }

  /// - Parameter owner: Nil as long as no map encloses the value, and no variable with a part of its own.
  mutating func visit(_ layout: Layout, at offset: Int, owner given: Partition.Owner?, field: String) {
    var owner = given
    if given == nil {
      switch layout.kind {
      case .record where layout.feature != .processes: break
      case .hidden(let hidden, _) where Self.isConstant(hidden, in: layout): break
      case .list(let list) where !list.isOrdered: owner = .variable(offset: offset)
      default:
        let bits = Packing.significantBits(layout).reduce(0) { $0 + $1.nonzeroBitCount }
        owner = bits > Self.mostSmallBits || layout.feature == .processes ? .variable(offset: offset) : .rest
      }
    }
    switch layout.kind {
    case .record(let fields):
      for (index, inner) in fields.enumerated() {
        visit(inner.layout, at: offset + inner.offset, owner: owner, field: "\(field).\(index)")
      }
    case .hidden(let hidden, let shown):
      // The header of a single process hides that it is one.
      let inner = owner ?? (layout.feature == .processes ? .variable(offset: offset) : nil)
      visit(shown.layout, at: offset + shown.offset, owner: inner, field: field)
      if Self.isConstant(hidden, in: layout) {
        assign(offset + hidden.offset, hidden.layout.size, .constants, "constants")
      } else {
        visit(hidden.layout, at: offset + hidden.offset, owner: inner, field: field)
      }
    case .map(let keys, let value):
      let kind = owner?.isIdentity ?? false ? nil : layout.domain?.layout.identity
      for key in keys.indices {
        visit(value, at: offset + key * value.stride, owner: kind.map { .identity($0, key) } ?? owner, field: field)
      }
    case .list(let list):
      assign(offset, layout.size, owner ?? .rest, field)
      assign(offset + list.countOffset, 2, owner ?? .rest, "\(field).count")
    default: assign(offset, layout.size, owner ?? .rest, field)
    }
  }
}

extension Array where Element: Hashable {
  fileprivate func uniqued() -> [Element] {
    var seen = Set<Element>()
    return filter { seen.insert($0).inserted }
  }
}
