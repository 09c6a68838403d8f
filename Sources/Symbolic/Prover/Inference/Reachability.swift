import DistCheckFormulas

/// Decides whether a run violates a property, without exploring the states on the way.
///
/// Frame k is a set of clauses that are true after up to k steps. A state that leads to a violation is either excluded
/// from each frame, or traced back to an initial state. When two frames are equal, they form an inductive invariant.
/// (IC3, or property-directed reachability: Bradley 2011; Eén, Mishchenko and Brayton 2011.)
final class Reachability {
  enum Outcome {
    case invariant(value: Term, next: Term, clauses: Int)
    /// A run from an initial state to a state with a step that breaks the goal. Each state is given as the values of
    /// its variables.
    case run([[UInt64]])
    case stopped
  }

  private struct Literal {
    var value: Term
    var next: Term
    var holds: ([UInt64]) -> Bool
  }

  /// A conjunction of literals, which describes a set of states.
  private typealias Cube = [Literal]

  /// A state that has to be excluded from a frame, because a violation can be reached from it.
  private final class Obligation {
    let state: [UInt64]
    let successor: Obligation?
    var frame: Int

    init(_ state: [UInt64], frame: Int, successor: Obligation?) {
      self.state = state
      self.frame = frame
      self.successor = successor
    }
  }

  private struct Stopped: Error {}

  private let relation: TransitionRelation
  private let initial: [[UInt64]]
  private let goal: Induction.Claim
  /// Each cube is stored in the last frame that excludes it. Assuming a frame's `isOn` term activates its clauses.
  private var frames: [(isOn: Term, cubes: [Cube])] = []
  private var terms: Terms { relation.terms }

  init(_ relation: TransitionRelation, initial: [[UInt64]], goal: Induction.Claim) {
    self.relation = relation
    self.initial = initial
    self.goal = goal
    let isInitial = initial.map { values in
      terms.all(relation.state.variables.map { equals($0, values[$0]) })
    }
    frames = [(terms.any(isInitial), [])]
  }

  func run() -> Outcome {
    do {
      while true {
        let last = frames.count - 1
        relation.progress("no violation within \(last) \(last == 1 ? "step" : "steps"); trying longer runs")
        while let state = try predecessor(in: last, [goal.value, terms.not(goal.next)]) {
          if let run = try exclude(Obligation(state, frame: last, successor: nil)) { return .run(run) }
        }
        frames.append((terms.variable("frame \(frames.count)", width: 1, 0...1), []))
        if let cubes = try propagate() {
          return .invariant(
            value: terms.all(cubes.map { terms.not(terms.all($0.map(\.value))) }),
            next: terms.all(cubes.map { terms.not(terms.all($0.map(\.next))) }), clauses: cubes.count)
        }
      }
    } catch { return .stopped }
  }

  // MARK: Queries

  /// Finds a state in a frame that has a step satisfying the assumptions.
  private func predecessor(in frame: Int, _ assumptions: [Term]) throws(Stopped) -> [UInt64]? {
    if relation.isStopped() { throw Stopped() }
    let switches = frame == 0 ? [frames[0].isOn] : frames[frame...].map(\.isOn)
    switch relation.solver.check(switches + assumptions) {
    case .possible(let model): return relation.states(of: model).before
    case .impossible: return nil
    case .unknown: throw Stopped()
    }
  }

  /// Finds a state outside a cube that has a step into it.
  private func predecessor(of cube: Cube, in frame: Int) throws(Stopped) -> [UInt64]? {
    try predecessor(in: frame, [goal.value, terms.not(terms.all(cube.map(\.value)))] + cube.map(\.next))
  }

  private func hasInitialState(_ cube: Cube) -> Bool {
    initial.contains { state in cube.allSatisfy { $0.holds(state) } }
  }

  // MARK: Frames

  /// Tries to exclude a state from its frame. Returns nil on success, or else a run that reaches the state.
  private func exclude(_ first: Obligation) throws(Stopped) -> [[UInt64]]? {
    var queue = [first]
    while let index = queue.indices.reversed().min(by: { queue[$0].frame < queue[$1].frame }) {
      let obligation = queue[index]
      let cube = cube(of: obligation.state)
      if obligation.frame == 0 || hasInitialState(cube) {
        return sequence(first: obligation, next: \.successor).map(\.state)
      }

      let isExcluded = frames[obligation.frame...].contains { frame in
        frame.cubes.contains { $0.allSatisfy { $0.holds(obligation.state) } }
      }
      if !isExcluded {
        if let state = try predecessor(of: cube, in: obligation.frame - 1) {
          queue.append(Obligation(state, frame: obligation.frame - 1, successor: obligation))
          continue
        }
        add(try generalized(cube, in: obligation.frame - 1), to: obligation.frame)
      }

      // Retrying the state in the next frame can find runs that are much longer than the number of frames.
      obligation.frame += 1
      if obligation.frame == frames.count { queue.remove(at: index) }
    }
    return nil
  }

  /// Widens a cube by dropping literals, as long as no step from the frame can enter the cube. The solver's last query
  /// must have shown that no such step enters the original cube.
  private func generalized(_ cube: Cube, in frame: Int) throws(Stopped) -> Cube {
    var cube = core(of: cube)
    for literal in cube where cube.contains(where: { $0.value == literal.value }) {
      let rest = cube.filter { $0.value != literal.value }
      if !hasInitialState(rest), try predecessor(of: rest, in: frame) == nil { cube = core(of: rest) }
    }
    return cube
  }

  /// The literals in the last query's unsatisfiable core, plus enough others to exclude the initial states.
  private func core(of cube: Cube) -> Cube {
    let needed = relation.solver.core()
    var core = cube.filter { needed.contains($0.next) }
    for state in initial where core.allSatisfy({ $0.holds(state) }) {
      core += cube.first { !$0.holds(state) }.map { [$0] } ?? []
    }
    return core
  }

  private func add(_ cube: Cube, to frame: Int) {
    let literals = Set(cube.map(\.value))
    for earlier in 1...frame { frames[earlier].cubes.removeAll { literals.isSubset(of: $0.map(\.value)) } }
    frames[frame].cubes.append(cube)
    relation.solver.assume(terms.not(terms.all([frames[frame].isOn] + cube.map(\.value))))
  }

  /// Pushes clauses forward to later frames. If a frame becomes empty, an inductive invariant has been found, and its
  /// blocked cubes are returned.
  private func propagate() throws(Stopped) -> [Cube]? {
    for frame in frames.indices.dropFirst().dropLast() {
      for cube in frames[frame].cubes where try predecessor(of: cube, in: frame) == nil { add(cube, to: frame + 1) }
      if frames[frame].cubes.isEmpty { return frames[frame...].flatMap(\.cubes) }
    }
    return nil
  }

  // MARK: Literals

  private func equals(_ number: Int, _ value: UInt64) -> Term {
    let variable = terms.variables[number].term
    return terms.equal(variable, terms.constant(value, terms.width(variable)))
  }

  /// The cube of a single state. A set is described bit by bit, and a number by two bounds, so that dropping a literal
  /// gives a natural generalisation.
  private func cube(of state: [UInt64]) -> Cube {
    zip(relation.state.variables, relation.next.variables).flatMap { number, nextNumber -> Cube in
      let variable = terms.variables[number].term
      let next = terms.variables[nextNumber].term
      let value = state[number]
      func literal(_ test: (Term) -> Term, holds: @escaping (UInt64) -> Bool) -> Literal {
        Literal(value: test(variable), next: test(next)) { holds($0[number]) }
      }

      let width = terms.width(variable)
      let high = terms.facts(of: variable).high
      if width == 64, high < .max {
        return (0..<high.nonzeroBitCount).map { bit in
          let wanted = value >> UInt64(bit) & 1
          return literal({ terms.equal(terms.extract($0, from: bit, width: 1), terms.constant(wanted, 1)) }) {
            $0 >> UInt64(bit) & 1 == wanted
          }
        }
      }

      let constant = terms.constant(value, width)
      return [
        literal({ terms.not(terms.less($0, constant)) }) { $0 >= value },
        literal({ terms.not(terms.less(constant, $0)) }) { $0 <= value },
      ].filter { $0.value != terms.isTrue }
    }
  }
}
