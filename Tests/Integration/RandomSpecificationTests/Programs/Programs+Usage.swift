extension Programs {
  /// Records what the reachable steps read and write, to predict which local variables are dead at each line.
  ///
  /// The search resets a local if it is dead at the current line of every thread. If a step needs a local that was
  /// reset, the local becomes live at the line of the thread that takes the step. The result can therefore depend on
  /// the order in which random walks find the steps. Suppose that two threads read a local at lines A and B, but only
  /// while both threads are at those lines. The local becomes live at whichever line is tried first, and stays dead at
  /// the other.
  ///
  /// This type therefore computes a lower and an upper bound that hold for every order. The bounds are equal for a
  /// local that only one thread needs.
  struct Usage {
    struct Place: Hashable {
      var role: Int
      var thread: Int
      var next: Frame?
      var attempt: Int
      var hasCrashed: Bool
    }

    /// Maps the positions of a process's threads to the locals that are live there.
    typealias Alive = [[Place]: Set<Int>]

    private struct Move: Hashable {
      var thread: Int
      var from: [Place]
      /// The threads' places after the step, or empty if the guard was false.
      var to: [Place]
      var read: Set<Int>
      var written: Set<Int>
    }

    var observed: Set<Observed> = []
    private var moves: Set<Move> = []

    static func places(of process: Process, role: Int) -> [Place] {
      process.threads.enumerated().map {
        Place(role: role, thread: $0, next: $1.stack.last, attempt: $1.attempt, hasCrashed: process.hasCrashed)
      }
    }

    /// Records the reads and writes of a step that the fault budget allows, or the reads of a guard that was false.
    mutating func note(_ evaluation: Evaluation, thread: Int, isTaken: Bool) {
      let role = evaluation.role
      let from = Self.places(of: evaluation.before.processes[role][evaluation.identity], role: role)
      let to = isTaken ? Self.places(of: evaluation.process, role: role) : []
      observed.formUnion(evaluation.observed)
      moves.insert(Move(thread: thread, from: from, to: to, read: evaluation.read, written: evaluation.written))
    }

    /// The locals that some step could make live at each position in the program.
    private func possible() -> [Place: Set<Int>] {
      var alive: [Place: Set<Int>] = [:]
      while true {
        let known = alive
        for move in moves {
          let later = Set(zip(move.from, move.to).flatMap { $0 == $1 ? [] : alive[$1] ?? [] })
          alive[move.from[move.thread], default: []].formUnion(later.subtracting(move.written).union(move.read))
        }
        if alive == known { return alive }
      }
    }

    /// The locals that every search must keep, and those that a search may keep.
    func alive() -> (least: Alive, most: Alive) {
      let possible = possible()
      let all = Set(moves.flatMap { [$0.from, $0.to] })
      let most = Alive(uniqueKeysWithValues: all.map { ($0, Set($0.flatMap { possible[$0] ?? [] })) })
      var least: Alive = most.mapValues { _ in [] }
      var certain: [Place: Set<Int>] = [:]
      while true {
        let known = least
        for move in moves { least[move.from]!.formUnion(known[move.to]!.subtracting(move.written).union(move.read)) }
        // If only one thread's position can keep a needed local live, the local is live there wherever the
        // other threads are.
        for (places, locals) in least {
          for local in locals {
            let keepers = places.filter { possible[$0]?.contains(local) == true }
            if keepers.count == 1 { certain[keepers[0], default: []].insert(local) }
          }
        }
        for places in all { least[places]!.formUnion(places.flatMap { certain[$0] ?? [] }) }
        if least == known { return (least, most) }
      }
    }
  }
}

extension Programs.Design {
  /// The state as a search stores it. Without `alive`, no local is reset.
  func stored(_ state: State, observed: Set<Programs.Observed>, alive: Programs.Usage.Alive?) -> State {
    var result = state
    if !observed.contains(.ghost) { result.shared[Programs.Shared.ghost] = 0 }
    guard let alive else { return result }
    for (role, processes) in state.processes.enumerated() {
      for (identity, process) in processes.enumerated() {
        let kept = alive[Programs.Usage.places(of: process, role: role)] ?? []
        if !kept.contains(Programs.Local.cache) { result.processes[role][identity].cache = Programs.Cache() }
        if !kept.contains(Programs.Local.perRequest) { result.processes[role][identity].perRequest = [:] }
        if !kept.contains(Programs.Local.votes) { result.processes[role][identity].votes = [:] }
        if !kept.contains(Programs.Local.cursor) {
          result.processes[role][identity].cursor = []
          result.processes[role][identity].current = nil
        }
        for (index, local) in roles[role].locals.enumerated()
        where !kept.contains(index) && !observed.contains(.local(role: role, index: index)) {
          result.processes[role][identity].locals[index] = local.initial
        }
      }
    }
    return features.contains(.counters) ? canonical(result) : result
  }
}
