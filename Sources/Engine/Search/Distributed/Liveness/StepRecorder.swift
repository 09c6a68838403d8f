import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Expands the states of a `ReversedGraph` for one worker. It is a class because an evaluation error jumps out of its
/// methods.
final class StepRecorder {
  /// Everything that the temporal properties need to know about a state. Many states share a valuation.
  struct Valuation: Hashable {
    /// For each property, the atoms that are true in the state, and the atoms that are true if the behaviour stops
    /// there.
    var letters: [UInt64] = []
    var finalLetters: [UInt64] = []
    var enabled: [Int] = []
    var leavesConstraint = false
    /// For each property, the automaton states in which some step leaves the state constraint with an obligation.
    var exits: [Int: Set<Int>] = [:]
  }

  private let system: TransitionSystem
  private let packing: Packing
  private let automata: [ProductAutomaton]
  /// Empty if the model accepts behaviours that leave the state constraint.
  private let obligations: [Obligations]
  private let ownership: Ownership
  private let scan: SuccessorScan
  private let packer: StatePacker
  /// This worker's index. Each worker numbers conditions, labels and valuations independently, so the graph turns a
  /// worker's own number n into `n × workers + worker`.
  private let worker: Int
  private let workers: Int
  let conditions: FairnessConditions
  /// The labels of steps. A label holds the action, the ordinal, the condition plus 1, and each property's true step
  /// atoms.
  let labels: StateSet
  private(set) var valuations: [Valuation] = []
  private var valuationNumbers: [Valuation: Int] = [:]

  /// The steps to send to each owner. A step is one word with its source and label, followed by its packed target.
  var outgoing: [[UInt64]]
  var expanded: [(state: Int, valuation: Int)] = []
  /// The state and the property to blame for an evaluation error.
  private(set) var current = (state: 0, property: 0)

  private var valuation = Valuation()
  private var source: [UInt64]
  private var target: [UInt64]
  private var label: [UInt64]

  init(_ system: TransitionSystem, _ automata: [ProductAutomaton], _ ownership: Ownership, worker: Int, of workers: Int)
  {
    self.system = system.copy()
    packing = system.packing
    self.automata = automata.map { $0.copy() }
    obligations = system.checksLivenessWithinConstraint ? [] : self.automata.map(Obligations.init)
    self.ownership = ownership
    self.worker = worker
    self.workers = workers
    scan = SuccessorScan(self.system)
    packer = StatePacker(packing, system.symmetry)
    conditions = FairnessConditions(self.system)
    labels = StateSet(words: 3 + automata.count)
    outgoing = Array(repeating: [], count: ownership.size)
    source = Array(repeating: 0, count: packing.stateWords)
    target = Array(repeating: 0, count: packing.width)
    label = Array(repeating: 0, count: labels.words)
  }

  deinit {
    scan.deallocate()
    packer.deallocate()
  }

  func expand(_ packed: UnsafePointer<UInt64>, number: Int) {
    current = (number, 0)
    packing.unpack(packed, into: &source)
    let source = source
    valuation.letters.removeAll(keepingCapacity: true)
    valuation.finalLetters.removeAll(keepingCapacity: true)
    valuation.enabled.removeAll(keepingCapacity: true)
    valuation.leavesConstraint = false
    valuation.exits = [:]

    for (property, automaton) in automata.enumerated() {
      current.property = property
      let letter = automaton.letter(source)
      valuation.letters.append(letter)
      valuation.finalLetters.append(letter | automaton.letter(source, source))
    }

    scan.forEachSuccessor(of: source) { choice, successor in
      packing.pack(successor, into: &target)
      // Ignore stuttering steps. A step to a different state in the same orbit is not stuttering.
      if !equal(target, packed, width: packing.width) { record(choice, from: source, to: successor) }
      return true
    }

    valuation.enabled.sort()
    let own = valuationNumbers[valuation] ?? valuations.count
    if own == valuations.count {
      valuationNumbers[valuation] = own
      valuations.append(valuation)
    }
    expanded.append((number, own * workers + worker))
  }

  private func record(_ choice: Path.Choice, from source: UnsafePointer<UInt64>, to successor: UnsafePointer<UInt64>) {
    let condition = conditions.condition(of: choice.action, choice.ordinal, in: source)
    if condition >= 0 && !valuation.enabled.contains(condition) { valuation.enabled.append(condition) }
    guard evaluating({ system.isWithinConstraint(successor) }) else {
      for (property, obligations) in obligations.enumerated() {
        valuation.exits[property, default: []].formUnion(obligations.states(leaving: source, for: successor))
      }
      return valuation.leavesConstraint = true
    }

    label[0] = UInt64(choice.action)
    label[1] = UInt64(choice.ordinal)
    label[2] = UInt64(condition + 1)
    for (property, automaton) in automata.enumerated() where automaton.hasSteps {
      current.property = property
      label[3 + property] = automaton.letter(source, successor)
    }

    if system.isSymmetric { packer.pack(successor, into: &target) }
    let number = labels.insert(label).index * workers + worker
    let owner = ownership.owner(of: target, width: packing.width)
    outgoing[owner].append(UInt64(current.state) << 32 | UInt64(number))
    outgoing[owner] += target
  }
}
