internal import CDistCheckEngine
import DistCheckKernel

/// Puts the gates of a circuit in order and gives each a wire. A wire is used again once its value is not needed any
/// more, so that the wires fit the processor's cache. (Linear scan: Poletto and Sarkar, 1999.)
struct WireAssignment {
  private(set) var gates: [ce_gate] = []
  private(set) var wireCount: Int

  /// Gates are reordered within windows of this length, so that the processor need not wait for the previous gate.
  private static let window = 96

  /// - Parameters:
  ///   - outputs: The literals to compute. They are assigned consecutive wires, starting at `firstOutput`.
  ///   - firstOutput: The wire of the first output. It must be higher than the wires of all inputs that are used. An
  ///     input's wire is its node number.
  /// - Returns: Nil if there are not enough wires.
  init?(_ circuit: Circuit, outputs: [Circuit.Literal], firstOutput: Int) {
    wireCount = firstOutput + outputs.count
    let order = Self.interleaved(circuit.cone(of: outputs), circuit)
    var uses = [Int32](repeating: 0, count: circuit.gates.count)
    for node in order { for input in circuit.gates[node].inputs { uses[input.node] += 1 } }
    let outputsOfNodes = Dictionary(grouping: outputs.indices) { outputs[$0].node }
    var wires = Array(circuit.gates.indices)
    var free: [Int] = []

    func operand(_ literal: Circuit.Literal) -> UInt16 {
      UInt16(truncatingIfNeeded: 2 * wires[literal.node] + (literal.isNegated ? 1 : 0))
    }
    func emit(_ gate: Circuit.Gate, to wire: Int) {
      let (yes, no) = gate.test.isNegated ? (gate.no, gate.yes) : (gate.yes, gate.no)
      gates.append(
        ce_gate(
          target: UInt16(truncatingIfNeeded: wire), test: operand(gate.test) / 2, yes: operand(yes), no: operand(no)))
    }
    func emitOutputs(of node: Int) {
      for index in outputsOfNodes[node] ?? [] {
        emit(Circuit.Gate(test: .off, yes: .off, no: outputs[index]), to: firstOutput + index)
      }
    }

    for node in 0...circuit.inputCount { emitOutputs(of: node) }
    for node in order {
      for input in circuit.gates[node].inputs where circuit.isGate(input.node) {
        uses[input.node] -= 1
        if uses[input.node] == 0 { free.append(wires[input.node]) }
      }
      wires[node] = free.popLast() ?? wireCount
      wireCount = max(wireCount, wires[node] + 1)
      emit(circuit.gates[node], to: wires[node])
      emitOutputs(of: node)
      if uses[node] == 0 { free.append(wires[node]) }
    }

    guard wireCount <= GuardFilter.maxWires else { return nil }
  }

  private static func interleaved(_ order: [Int], _ circuit: Circuit) -> [Int] {
    stride(from: 0, to: order.count, by: window).flatMap { first in
      let nodes = order[first...].prefix(window)
      var depths: [Int: Int] = [:]
      for node in nodes { depths[node] = circuit.gates[node].inputs.reduce(0) { max($0, depths[$1.node] ?? 0) } + 1 }
      return nodes.sorted { depths[$0, default: 0] < depths[$1, default: 0] }
    }
  }
}
