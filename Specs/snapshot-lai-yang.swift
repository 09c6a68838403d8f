// distcheck: with snapshot.swift
import DistCheck

/// A snapshot algorithm for non-FIFO channels. Instead of using markers, it tags each message to show whether the
/// sender had already recorded its state.
///
/// The algorithm is due to Lai and Yang (1987), as described in Mattern, "Virtual Time and Global States of Distributed
/// Systems", 1989. The observed system and the theorem are the same as in ``ChandyLamport``.
///
/// Every process starts out white, and turns red when it records its state, which it may do at any time. Each message
/// takes the colour of its sender. A white process must record its state before receiving a red message. This ensures
/// that no message is sent after the snapshot but received before it.
///
/// White processes log the messages that they send and receive. A message that appears in the sender's log but not in
/// the receiver's was in flight, and is part of the channel state.
///
/// Assumptions: channels are lossless. Messages carry identical coins, so each log is just a count. These counts are
/// bounded, as is the number of events during a snapshot.
struct LaiYang<let processes: Int>: Specification {
  var coins = 2
  /// A white process sends at most this many coins to each other process.
  var maxSent = 3
  /// After this many events during a snapshot no more coins are sent.
  var maxEvents = 8
  /// Whether a white process records its state before it receives a red message.
  var recordsBeforeRed = true

  typealias Process = Payments<processes>.Process
  typealias GlobalState = Payments<processes>.GlobalState
  enum Colour: Enumeration { case white, red }

  struct State: BitwiseCopyable {
    var purse: Process.Map<Coins>
    /// Coins in flight, with their colours.
    var network = Network<3, Packet<Process, Colour>>(.unordered)

    var red = Process.Set()
    /// How many coins each process has sent to each other one, and received from it, while it was white.
    var sent = Process.Map(Process.Map<Coins>(0))
    var received = Process.Map(Process.Map<Coins>(0))
    var recordedPurse = Process.Map<Coins>(0)
    /// The events since the snapshot began. Only the properties read this.
    var payments = Payments<processes>()

    var snapshot: GlobalState { GlobalState(purse: recordedPurse) { p, q in sent[p][q] - received[q][p] } }
    var now: GlobalState {
      GlobalState(purse: purse) { p, q in network.count { m in m.from == p && m.to == q } }
    }

    mutating func record(_ p: Process) {
      if red.isEmpty { payments.start = now }
      red.insert(p)
      recordedPurse[p] = purse[p]
    }
  }

  var initial: Initial<State> {
    State(purse: Process.Map { p in p == 0 ? Coins(coins) : 0 })
  }

  var actions: Actions<State> {
    Action("Send", for: Process.self, Process.self) { s, p, q in
      p != q && s.purse[p] > 0 && s.red != .all && (s.red.contains(p) || s.sent[p][q] < maxSent)
        && s.payments.log.count < maxEvents
    } then: { s, p, q in
      let isWhite = !s.red.contains(p)
      s.purse[p] -= 1
      s.network.send(isWhite ? .white : .red, from: p, to: q)
      if isWhite { s.sent[p][q] += 1 }
      s.payments.add(.send(p, to: q), recorded: s.red)
    }
    Action("Recv", receiving: \.network) { s, _ in
      s.red != .all
    } then: { s, m in
      if m.body == .red && !s.red.contains(m.to) && recordsBeforeRed { s.record(m.to) }
      s.purse[m.to] += 1
      if m.body == .white && !s.red.contains(m.to) { s.received[m.to][m.from] += 1 }
      s.payments.add(.recv(m.to, from: m.from), recorded: s.red)
    }
    Action("Snapshot", for: Process.self) { s, p in
      !s.red.contains(p)
    } then: { s, p in
      s.record(p)
    }
  }

  var properties: Properties<State> {
    Always("the system could have been in the recorded state") { s in
      s.red != .all || s.payments.canPass(through: s.snapshot, to: s.now)
    }
    Sometimes("the system never was in the recorded state") { s in
      s.red == .all && !s.payments.passed(through: s.snapshot)
    }
  }

  func mayStop(_ s: State) -> Bool { s.red == .all }

  static var models: Models {
    Model("two processes", LaiYang<2>()).expects(.holds, distinctStates: 2_352, generatedStates: 2_389, depth: 17)
    Model("three processes", LaiYang<3>(maxSent: 1, maxEvents: 4))
      .expects(.holds, distinctStates: 94_374, generatedStates: 123_435, depth: 21)
    // A coin is sent after the sender records its state, but arrives before the receiver does so, and is counted twice.
    Model("white processes receive red messages", LaiYang<2>(recordsBeforeRed: false))
      .expects(.violates("the system could have been in the recorded state"))
  }
}
