extension Programs {
  /// A variable that is read from outside its process, so that the search has to store it.
  enum Observed: Hashable {
    case ghost
    case local(role: Int, index: Int)
  }

  /// The evaluation of one step or property, which tracks the variables that it reads and writes.
  struct Evaluation {
    let design: Design
    let before: State
    var state: State
    var role = 0
    var identity = 0
    var thread = 0
    /// The processes as the code sees them through `s`, if they differ from those before the step.
    var visible: [[Process]]?
    var arguments: [Int] = []
    /// The locals that were read before they were written.
    var read: Set<Int> = []
    var written: Set<Int> = []
    var observed: Set<Observed> = []
    var jump: Jump?
    private(set) var newCounters = 0
    /// The number of new counter values that the step's effect created before the crash began.
    private var earlierCounters = 0
    private var hasReturned = false

    init(_ design: Design, _ state: State, role: Int = 0, identity: Int = 0) {
      self.design = design
      before = state
      self.state = state
      self.role = role
      self.identity = identity
    }

    /// Records a read of a local variable, and returns the current process.
    @discardableResult mutating func reading(_ local: Int) -> Process {
      if !written.contains(local) { read.insert(local) }
      return process
    }

    private mutating func readAllLocals() { for local in Local.all + process.locals.indices { reading(local) } }

    var process: Process {
      get { state.processes[role][identity] }
      set { state.processes[role][identity] = newValue }
    }

    private mutating func resolved(_ cell: Cell) -> Cell {
      guard case .entry(let key) = cell else { return cell }
      return .shared(Shared.entries[design.mapKey.fit(value(key))])
    }

    /// Reads a variable. An optional counter that is nil reads as `Counter()`.
    mutating func value(_ cell: Cell) -> Int {
      switch cell {
      case .argument(let index): return arguments[index]
      case .entry: return value(resolved(cell))
      case .shared(let index):
        if index == Shared.ghost { observed.insert(.ghost) }
        return index == Shared.time ? state.shared[index] % 2 : max(0, state.shared[index])
      case .cachedVersion(let key):
        let content = reading(Local.cache).cache.content
        return key.map { content.entries[$0].version } ?? content.revision
      case .local(Local.perRequest):
        readAllLocals()
        return process.perRequest[thread] ?? design.roles[role].local(Local.perRequest).initial
      case .local(let index):
        let value = reading(index).locals[index]
        return design.roles[role].locals[index].sort == .optional ? value % 3 : value
      }
    }

    mutating func store(_ value: Int, in cell: Cell) {
      switch resolved(cell) {
      case .shared(let index): state.shared[index] = design.shared[index].sort.fit(value)
      case .local(Local.perRequest):
        readAllLocals()
        process.perRequest[thread] = value == design.roles[role].local(Local.perRequest).initial ? nil : value
      case .local(let index):
        written.insert(index)
        process.locals[index] = design.roles[role].locals[index].sort.fit(value)
      case .argument, .entry, .cachedVersion: preconditionFailure("no variable")
      }
    }

    mutating func value(_ term: Term) -> Int {
      switch term {
      case .constant(let value): return value
      case .cell(let cell): return value(cell)
      case .sum(let a, let b): return (value(a) + value(b)) % 3
      case .ordinal: return identity
      case .current: return reading(Local.cursor).current!
      case .stored(let key): return state.entries[key].value
      case .cached(let key?): return reading(Local.cache).cache.content.entries[key].value
      case .cached(nil): return reading(Local.cache).cache.content.count
      case .votes(let limit): return min(2, reading(Local.votes).votes.values.count { $0 < limit })
      case .traffic(let service): return min(2, state.requests[service].count + state.replies[service].count)
      case .spread: return state.clocks[..<design.clients].max()! - state.clocks[..<design.clients].min()!
      case .census(let role, let question, _):
        if case .has(let local, _) = question { observed.insert(.local(role: role, index: local)) }
        return min(2, (visible ?? before.processes)[role].count { $0.answers(question, design.roles[role]) })
      }
    }

    mutating func holds(_ condition: Condition?) -> Bool {
      switch condition {
      case nil, .always: true
      case .equal(let a, let b): value(a) == value(b)
      case .less(let a, let b): value(a) < value(b)
      case .older(let a, let b): value(a) < value(b)
      case .not(let a): !holds(a)
      case .and(let a, let b): holds(a) && holds(b)
      case .or(let a, let b): holds(a) || holds(b)
      case .owns: state.owner == identity
      case .isSynced: reading(Local.cache).cache.isSynced
      case .hasNext: !reading(Local.cursor).cursor.isEmpty
      case .asserted(let name): assertionsHold(name)
      }
    }

    private mutating func assertionsHold(_ name: String) -> Bool {
      for (role, processes) in state.processes.enumerated() {
        for (identity, process) in processes.enumerated() {
          self.role = role
          self.identity = identity
          for index in process.threads.indices {
            thread = index
            for (step, _) in process.threads[index].stack.offers where step.name == name {
              if case .assert(let condition) = step.kind, !holds(condition) { return false }
            }
          }
        }
      }
      return true
    }

    mutating func identities(_ targets: Targets, of family: Family) -> [Int] {
      let all = Array(0..<design.size(of: family))
      switch targets {
      case .fixed(let target): return [target]
      case .computed(let term): return [value(term) % all.count]
      case .owner: return [state.owner ?? identity]
      case .current: return [value(.current)]
      case .all: return all
      case .others: return all.filter { $0 != identity }
      case .upTo(let term): return Array(all.prefix(value(term) + 1))
      }
    }

    mutating func newCounter() -> Int {
      newCounters += 1
      return design.counters(in: before).last! + 1 + earlierCounters
    }

    /// `OnCrash` runs as if it were a step of its own, so its counters exceed those of the effect before it.
    mutating func beginCrash() {
      earlierCounters = newCounters
      newCounters = 0
      hasReturned = false
    }

    mutating func run(_ effects: [Effect]) {
      for effect in effects where !hasReturned { run(effect) }
    }

    private mutating func run(_ effect: Effect) {
      switch effect {
      case .assign(let cell, let term): store(value(term), in: cell)
      case .turn(.shared(Shared.time)): state.shared[Shared.time] += 1
      case .turn(.shared(Shared.ghost)): state.shared[Shared.ghost] = (state.shared[Shared.ghost] + 1) % 3
      case .turn(let cell):
        let old = value(cell)
        store(design.sort(of: cell, role: role).isCounter ? newCounter() : (old + 1) % 3, in: cell)
      case .copy(let cell, let source, let isNext):
        let old = value(source)
        store(isNext ? newCounter() : old, in: cell)
      case .clearCounter: state.shared[Shared.optionalCounter] = -1
      case .when(let condition, let yes, let no): run(holds(condition) ? yes : no)
      case .fill(let end, let isClosed, let number):
        for key in 0..<value(end) + (isClosed ? 1 : 0) { state.shared[Shared.entries[key]] = number }
      case .send(let payloads, let term, let counter):
        guard let channel = design.network, state.network.count < channel.capacity else { return }
        var values = payloads > 0 ? [value(term)] : []
        if payloads > 1 { values.append(values[0] % 2) }
        if payloads > 2 { values.append(counter.map { value($0) } ?? 0) }
        state.network = channel.transport.arranged(state.network + [Message(values: values)])
      case .post(let term, let toAll):
        let receivers = toAll ? (0..<design.clients).filter { $0 != identity } : [state.owner ?? identity]
        guard let channel = design.packets, state.packets.count + receivers.count <= channel.capacity else { return }
        let body = value(term)
        let packets = receivers.map { Message(link: [identity, $0], values: [body]) }
        state.packets = channel.transport.arranged(state.packets + packets)
      case .claim: state.owner = identity
      case .release: state.owner = nil
      case .disconnect:
        state.abandon { [identity] in $0.service == 0 && $0.link[1] == identity }
        state.closeConnections { [identity] in $0.service == 0 && $0.link[1] == identity }
      case .push(let term):
        state.jobs = state.jobs.count < 2 ? state.jobs + [value(term)] : []
        if design.jobs == .set { state.jobs = Set(state.jobs).sorted() }
        if design.jobs == .bag { state.jobs.sort() }
      case .appoint: state.owner = value(.current)
      case .put(let key, let term): write(value(term) % 2 + 1, to: key)
      case .compact: state.compact(keeping: 0)
      case .leave(let kind, let returns):
        jump = kind
        hasReturned = returns
      }
    }
  }
}

extension Programs.Design {
  func sort(of cell: Programs.Cell, role: Int?) -> Programs.Sort {
    switch cell {
    case .shared(let index): shared[index].sort
    case .local(let index): roles[role!].local(index).sort
    case .cachedVersion: .counter
    case .entry: .bounded
    case .argument: .integer
    }
  }
}

extension Programs.Process {
  func answers(_ question: Programs.Question, _ role: Programs.Role) -> Bool {
    switch question {
    case .isDone:
      !hasCrashed && role.routines[0].kind == .plain
        && zip(role.routines, threads).allSatisfy { $0.kind != .plain || $1.stack.isEmpty }
    case .hasCrashed: hasCrashed
    case .has(let local, let value): locals[local] % 3 == value
    case .isAt(let name):
      threads.contains { thread in
        thread.stack.offers.contains { offer in
          (offer.step.beginsHandler ? offer.step.title + ": idle" : offer.step.name) == name
            || offer.rest.contains { frame in
              guard case .end(let end) = frame else { return false }
              return end.isProcedure ? end.name == name : end.blocks[0].first?.name == name + ": next"
            }
        }
      }
    }
  }
}
