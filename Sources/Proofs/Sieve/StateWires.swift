import DistCheckCore

/// A state whose bytes are variables, and the inputs of a circuit that carry their significant bits in packed order.
///
/// `StateVariables` has a variable for each field, as a solver needs it. A circuit is given real states, so it can read
/// their bytes as they are.
struct StateWires {
  let bytes: [Term]
  /// Whether the inputs have values that the terms allow for. The terms say nothing of other states.
  let isCovered: Circuit.Literal

  /// - Parameter first: The input of the lowest bit.
  init(_ formulas: SystemFormulas, first: Int, _ circuit: Circuit, _ blaster: inout BitBlaster) {
    let (terms, masks) = (formulas.terms, Self.masks(formulas.system.layout))
    var (bytes, conditions, next) = ([Term](), [Circuit.Literal](), first)
    for (example, mask) in zip(formulas.state.bytes, masks) {
      let inputs: BitBlaster.Bits = (0..<8).map { bit in
        guard mask >> bit & 1 == 1 else { return .off }
        next += 1
        return circuit.input(next - 1)
      }
      if let value = terms.value(example) {
        bytes.append(example)
        conditions += zip(inputs, BitBlaster.constant(value, 8)).map { !circuit.xor($0, $1) }
        continue
      }
      let high = min(terms.facts(of: example).high, UInt64(mask))
      let variable = terms.variable("byte \(first) \(bytes.count)", width: 8, 0...high)
      blaster.define(variable, as: inputs)
      bytes.append(terms.and(variable, terms.constant(UInt64(mask), 8)))
      conditions.append(!blaster.less(BitBlaster.constant(high, 8), inputs))
    }
    self.bytes = bytes
    isCovered = circuit.all(conditions)
  }

  /// By byte of a state, its significant bits.
  static func masks(_ layout: Layout) -> [UInt8] {
    Packing.significantBits(layout).withUnsafeBytes { Array($0.prefix(layout.size)) }
  }
}
