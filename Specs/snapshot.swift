import DistCheck

/// A consistent snapshot of a running system. Without pausing, the processes record their own states at different
/// times, along with the messages in flight. The result is a global state that the system could have been in.
///
/// Chandy and Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems", 1985. Actions are
/// named as in the proof by Fiedler and Traytel in Isabelle's Archive of Formal Proofs, `Chandy_Lamport`, 2020.
///
/// A process records its state and immediately sends a marker to every other process. On receiving a marker, a process
/// records its own state if it has not already done so. It also records the state of the channel that carried the
/// marker: the messages that arrived on that channel after it recorded its state and before the marker.
///
/// The paper's theorem states that the events can be reordered into an execution that passes through the recorded state
/// between the start and the end of the snapshot. The proof moves the prerecording events, which a process performs
/// before recording its state, to the front. ``Payments`` reorders each execution in this way, and checks that every
/// event is still enabled and that both the recorded state and the final state are reached.
///
/// Assumptions: channels are FIFO and lossless. Any process can initiate the snapshot, and several may do so
/// concurrently. The observed system transfers coins between processes. The number of events during a snapshot
/// is bounded.
struct ChandyLamport<let processes: Int>: Specification {
  var coins = 1
  /// After this many events during a snapshot no more coins are sent.
  var maxEvents = 12
  var transport = Transport.fifo

  typealias Process = Payments<processes>.Process
  typealias GlobalState = Payments<processes>.GlobalState
  enum Message: Enumeration { case coin, marker }

  struct State: BitwiseCopyable {
    var purse: Process.Map<Coins>
    var network: Network<9, Packet<Process, Message>>

    var recorded = Process.Set()
    var markers = Process.Map<Process.Set>([])
    var snapshot = GlobalState()
    /// The events since the snapshot began. Only the properties read this.
    var payments = Payments<processes>()

    var isComplete: Bool { Process.all.allSatisfy { p in markers[p].count == processes - 1 } }

    var now: GlobalState {
      GlobalState(purse: purse) { p, q in network.count { m in m.body == .coin && m.from == p && m.to == q } }
    }

    mutating func record(_ p: Process) {
      if recorded.isEmpty { payments.start = now }
      recorded.insert(p)
      snapshot.purse[p] = purse[p]
      network.broadcast(.marker, from: p)
    }
  }

  var initial: Initial<State> {
    State(purse: Process.Map { p in p == 0 ? Coins(coins) : 0 }, network: Network(transport))
  }

  var actions: Actions<State> {
    Action("Send", for: Process.self, Process.self) { s, p, q in
      p != q && s.purse[p] > 0 && !s.isComplete && s.payments.log.count < maxEvents
    } then: { s, p, q in
      s.purse[p] -= 1
      s.network.send(.coin, from: p, to: q)
      s.payments.add(.send(p, to: q), recorded: s.recorded)
    }
    Action("Recv", receiving: \.network) { s, m in
      m.body == .coin && !s.isComplete
    } then: { s, m in
      s.purse[m.to] += 1
      if s.recorded.contains(m.to) && !s.markers[m.to].contains(m.from) { s.snapshot.channel[m.from][m.to] += 1 }
      s.payments.add(.recv(m.to, from: m.from), recorded: s.recorded)
    }
    Action("Snapshot", for: Process.self) { s, p in
      !s.recorded.contains(p)
    } then: { s, p in
      s.record(p)
    }
    Action("RecvMarker", receiving: \.network) { s, m in
      m.body == .marker
    } then: { s, m in
      if !s.recorded.contains(m.to) { s.record(m.to) }
      s.markers[m.to].insert(m.from)
    }
  }

  var properties: Properties<State> {
    Always("the system could have been in the recorded state") { s in
      !s.isComplete || s.payments.canPass(through: s.snapshot, to: s.now)
    }
    // This shows that "could have been" is the strongest possible claim.
    Sometimes("the system never was in the recorded state") { s in
      s.isComplete && !s.payments.passed(through: s.snapshot)
    }
    Sometimes("a coin is recorded on its way") { s in
      s.isComplete && s.snapshot.channel.contains { !$0.allSatisfy { $0 == 0 } }
    }
  }

  /// A snapshot that has begun must complete. Otherwise it would be reported as a deadlock.
  func mayStop(_ s: State) -> Bool { s.isComplete }

  static var models: Models {
    // With two processes, `maxEvents` has no effect: coins cannot overtake markers, so they cannot keep circulating.
    Model("two processes", ChandyLamport<2>(coins: 2))
      .expects(.holds, distinctStates: 11_767, generatedStates: 14_123, depth: 22)
    Model("three processes", ChandyLamport<3>(coins: 2, maxEvents: 2))
      .expects(.holds, distinctStates: 201_459, generatedStates: 682_279, depth: 19)
    Model("messages overtake each other", ChandyLamport<2>(transport: .unordered))
      .expects(.violates("the system could have been in the recorded state"))
  }
}

typealias Coins = Bounded<0, 3>

/// The observed system, in which processes send each other coins, and its history since the snapshot began.
struct Payments<let processes: Int>: BitwiseCopyable {
  enum Processes {}
  typealias Process = ID<Processes, processes>

  struct GlobalState: Equatable {
    var purse = Process.Map<Coins>(0)
    /// The coins in flight: `channel[p][q]` from p to q.
    var channel = Process.Map(Process.Map<Coins>(0))

    init() {}
    init(purse: Process.Map<Coins>, channel: (Process, Process) -> Int) {
      self.purse = purse
      self.channel = Process.Map { p in Process.Map { q in Coins(channel(p, q)) } }
    }
  }

  enum Event {
    case send(Process, to: Process)
    case recv(Process, from: Process)

    var process: Process {
      switch self {
      case .send(let p, _), .recv(let p, _): p
      }
    }
  }

  struct Entry {
    var event: Event
    /// Whether the event's process had already recorded its state.
    var isPostrecording: Bool
  }

  var start = GlobalState()
  var log = Log<14, Entry>()

  /// Logs an event if any process has already recorded its state.
  mutating func add(_ event: Event, recorded: Process.Set) {
    if !recorded.isEmpty { log.append(Entry(event: event, isPostrecording: recorded.contains(event.process))) }
  }

  /// Applies an event to the state. Returns false if the event is not possible in that state.
  static func perform(_ event: Event, in state: inout GlobalState) -> Bool {
    switch event {
    case .send(let p, let q):
      if state.purse[p] == 0 { return false }
      state.purse[p] -= 1
      state.channel[p][q] += 1
    case .recv(let q, let p):
      if state.channel[p][q] == 0 { return false }
      state.channel[p][q] -= 1
      state.purse[q] += 1
    }
    return true
  }

  /// Whether replaying the events, prerecording events first, passes through the recorded state and reaches `end`.
  func canPass(through recorded: GlobalState, to end: GlobalState) -> Bool {
    var state = start
    for entry in log where !entry.isPostrecording && !Self.perform(entry.event, in: &state) { return false }
    if state != recorded { return false }
    for entry in log where entry.isPostrecording && !Self.perform(entry.event, in: &state) { return false }
    return state == end
  }

  /// Whether the actual execution, with its events in their original order, passed through the recorded state.
  func passed(through recorded: GlobalState) -> Bool {
    var state = start
    return state == recorded || log.contains { entry in Self.perform(entry.event, in: &state) && state == recorded }
  }
}
