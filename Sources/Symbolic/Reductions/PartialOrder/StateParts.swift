import DistCheckFormulas
import DistCheckKernel

/// Divides the state into independent parts: whatever value one part has, the others can have any of theirs.
///
/// Most parts are numbers, whose bits can be read and written separately. An enum with payloads, or a list with its
/// count, forms a single indivisible part.
struct StateParts {
  struct Part {
    var variables: [Int] = []
    var bytes: [Int] = []
    /// Whether the part is a single variable whose bits are exactly the bits of its bytes.
    var isNumber = false
  }

  /// One value of a part: its bytes, and the values of its variables.
  struct Image {
    var bytes: [UInt8]
    var values: [UInt64]
  }

  private(set) var parts: [Part] = []
  /// For each variable, the index of the state part that contains it. Index 0 is the state's first variable.
  private(set) var partOfVariable: [Int]
  private let formulas: SystemFormulas

  init(_ formulas: SystemFormulas) {
    self.formulas = formulas
    let terms = formulas.terms
    let state = formulas.state
    let first = state.variables.lowerBound

    var leaders = Array(0..<state.variables.count)
    func leader(of variable: Int) -> Int {
      var variable = variable
      while leaders[variable] != variable { variable = leaders[variable] }
      return variable
    }
    let variables = state.bytes.map { byte in
      var uses = BitUses(terms)
      uses.add(byte)
      return uses.variables.keys.map { $0 - first }
    }
    for together in variables {
      for other in together.dropFirst() { leaders[leader(of: other)] = leader(of: together[0]) }
    }

    partOfVariable = Array(repeating: -1, count: leaders.count)
    for variable in leaders.indices {
      let leader = leader(of: variable)
      if partOfVariable[leader] < 0 {
        partOfVariable[leader] = parts.count
        parts.append(Part())
      }
      partOfVariable[variable] = partOfVariable[leader]
      parts[partOfVariable[variable]].variables.append(variable + first)
    }
    for (offset, together) in variables.enumerated() {
      if let variable = together.first { parts[partOfVariable[variable]].bytes.append(offset) }
    }

    // Padding between or after the bytes of a list or an enum counts as belonging to that part.
    for index in parts.indices where parts[index].variables.count > 1 {
      guard let first = parts[index].bytes.first, let last = parts[index].bytes.last else { continue }
      let end = variables[(last + 1)...].firstIndex { !$0.isEmpty } ?? variables.count
      parts[index].bytes = (first..<end).filter {
        variables[$0].isEmpty || partOfVariable[variables[$0][0]] == index
      }
    }

    for index in parts.indices where parts[index].variables.count == 1 {
      let variable = terms.variables[parts[index].variables[0]].term
      let width = 8 * parts[index].bytes.count
      // The bytes of a small set that are always zero belong to no part.
      parts[index].isNumber =
        width > 0 && width <= terms.width(variable)
        && (width == 64 || terms.facts(of: variable).bits >> UInt64(width) == 0)
        && parts[index].bytes.enumerated().allSatisfy { number, offset in
          offset == parts[index].bytes[0] + number
            && state.bytes[offset] == terms.extract(variable, from: 8 * number, width: 8)
        }
    }
  }

  func facts(of part: Int) -> Facts {
    formulas.terms.facts(of: formulas.terms.variables[parts[part].variables[0]].term)
  }

  /// The bits of a part that can be set.
  func bits(of part: Int) -> UInt64 { parts[part].isNumber ? facts(of: part).bits : .max }

  /// All values of a part, restricted to the given bits with the others set to 0. Nil if there are too many values.
  func images(of index: Int, _ bits: UInt64, atMost limit: Int) -> [Image]? {
    let part = parts[index]
    let terms = formulas.terms
    func highest(_ variable: Int) -> UInt64 { terms.facts(of: terms.variables[variable].term).high }

    if part.isNumber {
      let bits = bits & facts(of: index).bits
      if bits.nonzeroBitCount > 20 { return nil }
      var images: [Image] = []
      var value: UInt64 = 0
      repeat {
        // Masking can only make a number smaller, so values above the variable's maximum can be skipped.
        if value <= highest(part.variables[0]) {
          images.append(Image(bytes: part.bytes.indices.map { UInt8(value >> UInt64(8 * $0) & 0xFF) }, values: [value]))
          if images.count > limit { return nil }
        }
        value = (value &- bits) & bits
      } while value != 0
      return images
    }

    var product: UInt64 = 1
    for variable in part.variables {
      let (next, isTooLarge) = product.multipliedReportingOverflow(by: highest(variable) &+ 1)
      if isTooLarge || next == 0 || next > 1 << 16 { return nil }
      product = next
    }

    var evaluation = Evaluation(of: part.bytes.map { formulas.state.bytes[$0] }, terms)
    var assignment = [UInt64](repeating: 0, count: terms.variables.count)
    var known: Set<[UInt8]> = []
    var images: [Image] = []
    for number in 0..<product {
      var rest = number
      for variable in part.variables {
        assignment[variable] = rest % (highest(variable) + 1)
        rest /= highest(variable) + 1
      }
      evaluation.run(assignment)
      let bytes = part.bytes.map { UInt8(evaluation[formulas.state.bytes[$0]]) }
      if !known.insert(bytes).inserted { continue }
      images.append(Image(bytes: bytes, values: part.variables.map { assignment[$0] }))
      if images.count > limit { return nil }
    }
    return images
  }
}

/// A set of bits of a state, with one mask for each part.
struct PartBits {
  var bits: [UInt64]

  init(_ parts: StateParts, all: Bool = false) { bits = Array(repeating: all ? .max : 0, count: parts.parts.count) }

  func intersects(_ other: PartBits) -> Bool { zip(bits, other.bits).contains { $0 & $1 != 0 } }

  func union(_ other: PartBits) -> PartBits {
    var result = self
    for index in bits.indices { result.bits[index] |= other.bits[index] }
    return result
  }

  /// Adds the bits that some terms depend on.
  ///
  /// - Parameter first: The first variable of the state that the terms refer to.
  mutating func add(_ uses: BitUses, _ parts: StateParts, first: Int) {
    for (variable, used) in uses.variables {
      guard parts.partOfVariable.indices.contains(variable - first) else { continue }
      let part = parts.partOfVariable[variable - first]
      bits[part] |= parts.parts[part].isNumber ? used : .max
    }
  }
}
