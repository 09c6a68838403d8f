import DistCheckFormulas
import DistCheckKernel

/// A symbolic state with one variable for each byte. The significant bits of these bytes are connected to a circuit's
/// inputs, in the order of a packed state.
///
/// `StateVariables` has a variable for each field, which is what a solver needs. A circuit receives real states, so it
/// can read their bytes directly.
struct StateWires {
  let bytes: [Term]
  /// The condition that all inputs are in their valid ranges. The circuit's outputs are meaningless otherwise.
  let isCovered: Circuit.Literal

  /// - Parameters:
  ///   - first: The input of the lowest bit.
  ///   - constraint: A condition that the state is known to satisfy. Values that it rules out need no gates.
  init(
    _ formulas: SystemFormulas, first: Int, constraint: Circuit.Literal? = nil, _ circuit: Circuit,
    _ blaster: inout BitBlaster
  ) {
    let cone = circuit.cone(of: [constraint ?? .on])
    let read = Set((cone.flatMap { circuit.gates[$0].inputs } + [constraint ?? .on]).map(\.node))
    func isExcluded(_ value: UInt64, of byte: BitBlaster.Bits) -> Bool {
      guard let constraint, byte.contains(where: { $0 != .off && read.contains($0.node) }) else { return false }
      var inputs = (0..<circuit.inputCount).map(circuit.input)
      for (input, bit) in zip(byte, BitBlaster.constant(value, 8)) where input != .off { inputs[input.node - 1] = bit }
      return circuit.substituting(inputs, in: [constraint], cone: cone) == [.off]
    }

    let terms = formulas.terms
    let masks = Self.masks(formulas.system.layout)
    var bytes = [Term]()
    var conditions = [Circuit.Literal]()
    var next = first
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

      var high = min(terms.facts(of: example).high, UInt64(mask))
      while high > 0 && isExcluded(high, of: inputs) { high -= 1 }
      let variable = terms.variable("byte \(first) \(bytes.count)", width: 8, 0...high)
      blaster.define(variable, as: inputs)
      bytes.append(terms.and(variable, terms.constant(UInt64(mask), 8)))
      conditions.append(!blaster.less(BitBlaster.constant(high, 8), inputs))
    }

    self.bytes = bytes
    isCovered = circuit.all(conditions)
  }

  static func masks(_ layout: Layout) -> [UInt8] {
    Packing.significantBits(layout).withUnsafeBytes { Array($0.prefix(layout.size)) }
  }
}
