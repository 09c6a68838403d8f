import DistCheckFormulas

/// An over-approximation of which pairs of values can occur together in a state.
///
/// Many steps conflict only in states that never occur. This analysis excludes most of those states without a solver,
/// by keeping a table for each pair of small parts. (Relations between pairs of variables as an abstract domain: Cousot
/// and Cousot, "Abstract Interpretation", 1977; Miné, "Weakly Relational Numerical Abstract Domains", 2004.)
struct StateValues {
  /// A group of bits within a part, which the analysis treats as one value.
  struct Atom {
    var part: Int
    var bits: UInt64
    /// For each value, the bytes of the part with all other bits zero. A tracked atom has at most 64 values.
    var images: [[UInt8]]
    /// For each byte of the part, the bits that belong to the atom.
    var masks: [UInt8]
    var isTracked: Bool
    /// A bit set that contains all possible values.
    var all: UInt64 { images.count >= 64 ? .max : 1 << UInt64(images.count) - 1 }
  }

  let parts: StateParts
  private(set) var atoms: [Atom] = []
  private var numbers: [[[UInt8]: Int]] = []
  /// The table of which pairs of values can occur together. For each value of a tracked atom, it has one bit set for
  /// each other atom, containing that atom's compatible values.
  private var rows: [UInt64] = []
  private var offsets: [Int] = []
  /// For each atom, the number of times that pairs involving it were added.
  private(set) var changes: [Int] = []

  static let maxValues = 64

  /// `uses` has the sets of bits that are read or written together.
  init(_ parts: StateParts, _ uses: [PartBits]) {
    self.parts = parts
    for part in parts.parts.indices where !parts.parts[part].bytes.isEmpty {
      // A large set, whose bits can be set in any combination, is split into its elements.
      let facts = parts.facts(of: part)
      guard parts.parts[part].isNumber, facts.high == facts.bits, facts.bits.nonzeroBitCount > 3 else {
        add(part, .max)
        continue
      }
      var classes = [facts.bits]
      for used in uses {
        classes = classes.flatMap { [$0 & used.bits[part], $0 & ~used.bits[part]].filter { $0 != 0 } }
      }
      for bits in classes { add(part, bits) }
    }
    changes = Array(repeating: 0, count: atoms.count)
    for atom in atoms {
      offsets.append(rows.count)
      if atom.isTracked { rows += Array(repeating: 0, count: atom.images.count * atoms.count) }
    }
  }

  private mutating func add(_ part: Int, _ bits: UInt64) {
    let images = parts.images(of: part, bits, atMost: Self.maxValues)
    let isNumber = parts.parts[part].isNumber
    let masks = parts.parts[part].bytes.indices.map {
      isNumber ? UInt8(truncatingIfNeeded: bits >> UInt64(8 * $0)) : 0xFF
    }
    let bytes = (images ?? []).map(\.bytes)
    atoms.append(Atom(part: part, bits: bits, images: bytes, masks: masks, isTracked: images != nil))
    numbers.append(Dictionary(uniqueKeysWithValues: bytes.enumerated().map { ($1, $0) }))
  }

  // MARK: Pairs

  /// The values that `atom` can have when the atom `other` has the given value.
  func values(of atom: Int, with other: Int, _ value: Int) -> UInt64 {
    if !atoms[other].isTracked { return atoms[atom].all }
    return rows[offsets[other] + value * atoms.count + atom]
  }

  /// Records that some values of an atom occur with a value of another atom. Returns true if any pair is new.
  mutating func add(_ values: UInt64, of atom: Int, with other: Int, _ value: Int) -> Bool {
    guard atoms[other].isTracked, atoms[atom].isTracked else { return false }
    let row = offsets[other] + value * atoms.count + atom
    let new = values & ~rows[row]
    if new == 0 { return false }
    rows[row] |= new
    changes[atom] += 1
    changes[other] += 1
    var rest = new
    while rest != 0 {
      let number = rest.trailingZeroBitCount
      rest &= rest - 1
      rows[offsets[atom] + number * atoms.count + other] |= 1 << UInt64(value)
    }
    return true
  }

  /// Assumes from now on that every value of an atom can occur with anything.
  mutating func forget(_ atom: Int) {
    for value in atoms[atom].images.indices {
      for other in atoms.indices {
        _ = add(other == atom ? 1 << UInt64(value) : atoms[other].all, of: other, with: atom, value)
      }
    }
  }

  // MARK: States

  /// The number of an atom's value in a state, or nil for a value that no well-formed state has.
  func value(of atom: Int, in state: UnsafeRawPointer) -> Int? {
    let byteOffsets = parts.parts[atoms[atom].part].bytes
    let masks = atoms[atom].masks
    return numbers[atom][
      byteOffsets.indices.map { state.load(fromByteOffset: byteOffsets[$0], as: UInt8.self) & masks[$0] }]
  }

  func write(_ value: Int, of atom: Int, to state: UnsafeMutableRawPointer) {
    write(atoms[atom].images[value], of: atom, to: state)
  }

  /// Leaves all other bits of the state unchanged.
  func write(_ image: [UInt8], of atom: Int, to state: UnsafeMutableRawPointer) {
    let content = atoms[atom]
    for (index, offset) in parts.parts[content.part].bytes.enumerated() {
      let old = state.load(fromByteOffset: offset, as: UInt8.self)
      state.storeBytes(
        of: old & ~content.masks[index] | image[index], toByteOffset: offset, as: UInt8.self)
    }
  }

  func atoms(of bits: PartBits) -> [Int] {
    atoms.indices.filter { bits.bits[atoms[$0].part] & atoms[$0].bits != 0 }
  }

  /// Calls the body with each combination of values whose pairs can all occur together, until it returns false.
  func forEachChoice(of chosen: [Int], _ body: ([Int]) -> Bool) {
    var values = Array(repeating: 0, count: chosen.count)
    func choose(_ position: Int) -> Bool {
      if position == chosen.count { return body(values) }
      var rest = atoms[chosen[position]].all
      for earlier in 0..<position { rest &= self.values(of: chosen[position], with: chosen[earlier], values[earlier]) }
      // The table pairs each reachable value with itself, so its diagonal shows which values can occur at all.
      while rest != 0 {
        let value = rest.trailingZeroBitCount
        rest &= rest - 1
        if self.values(of: chosen[position], with: chosen[position], value) == 0 { continue }
        values[position] = value
        if !choose(position + 1) { return false }
      }
      return true
    }
    _ = choose(0)
  }
}
