import DistCheckSwift

// sofastack/sofa-jraft #34. A leader answers reads from its own state for as long as it thinks it leads, and checks its
// lease only on a timer that fires every half election timeout. Between the end of the lease and the next check, the
// others can elect a new leader, and the old one serves stale reads. The fix tests a shorter lease on every read.
//
// Node 0 leads at first. Time is in ticks; every timer and every message stores its age.
struct LeaseRead: Specification {
  var nodes = 3
  var timeout = 4
  var heartbeat = 2
  var maxDelay = 1
  var checksOnRead = true

  enum Kind { case heartbeat, ack, vote, grant }
  /// `age` is the time in flight, and `sinceSent` the time since the heartbeat that an ack answers.
  struct Message: NetworkMessage { var kind: Kind, from: Int, to: Int, age = 0, sinceSent = 0 }
  struct Follower { var silence = 0; var votedFor: Int? = nil; var votes: Set<Int> = [] }
  struct State {
    var oldLeads = true
    var sinceHeartbeat = 0, sinceCheck = 0
    var sinceAcked: [Int: Int]
    var follower: [Int: Follower]
    var isolated: Set<Int> = []
    var newLeader: Int? = nil
    var staleRead = false
    var network = UnboundedNetwork<Message>(.unordered.losing)
  }

  var followers: Range<Int> { 1..<nodes }
  var quorum: Int { nodes / 2 + 1 }

  var initial: Initial<State> {
    State(sinceAcked: Dictionary(keys: followers) { _ in 0 }, follower: Dictionary(keys: followers) { _ in Follower() })
  }

  func hasLease(_ s: State, of length: Int) -> Bool { 1 + s.sinceAcked.values.count { $0 < length } >= quorum }
  func canRead(_ s: State) -> Bool { s.oldLeads && (!checksOnRead || hasLease(s, of: timeout - 1)) }
  func send(_ s: inout State, _ m: Message) {
    if s.isolated.contains(m.from) == s.isolated.contains(m.to) { s.network.send(m) }
  }

  var actions: Actions<State> {
    Action("Tick", fairness: .weak) { s in
      (!s.oldLeads || (s.sinceHeartbeat < heartbeat && s.sinceCheck < timeout / 2)) && s.network.allSatisfy { $0.age < maxDelay }
    } then: { s in
      if s.oldLeads { s.sinceHeartbeat += 1; s.sinceCheck += 1 }
      for f in followers {
        s.sinceAcked[f] = min(timeout, s.sinceAcked[f]! + 1)
        s.follower[f]!.silence = min(timeout, s.follower[f]!.silence + 1)
      }
      s.network.updateAll { m in
        m.age += 1
        if m.kind == .ack { m.sinceSent += 1 }
      }
    }
    Action("Heartbeat", fairness: .weak) { s in s.oldLeads && s.sinceHeartbeat == heartbeat } then: { s in
      s.sinceHeartbeat = 0
      for f in followers { send(&s, Message(kind: .heartbeat, from: 0, to: f)) }
    }
    Action("CheckLease", fairness: .weak) { s in s.oldLeads && s.sinceCheck == timeout / 2 } then: { s in
      s.sinceCheck = 0
      if !hasLease(s, of: timeout) { s.oldLeads = false }
    }
    Action("Read") { s in canRead(s) && s.newLeader != nil } then: { s in s.staleRead = true }
    Action("Campaign", for: followers, fairness: .weak) { s, f in
      s.follower[f]!.silence == timeout && s.follower[f]!.votedFor == nil
    } then: { s, f in
      s.follower[f]!.votedFor = f
      s.follower[f]!.votes = [f]
      for peer in followers where peer != f { send(&s, Message(kind: .vote, from: f, to: peer)) }
    }
    Action("Receive", receiving: \.network, fairness: .weak.each) { s, m in
      switch m.kind {
      case .heartbeat:
        guard s.follower[m.to]!.votedFor == nil else { return }
        s.follower[m.to]!.silence = 0
        send(&s, Message(kind: .ack, from: m.to, to: 0, sinceSent: m.age))
      case .ack:
        s.sinceAcked[m.from] = min(s.sinceAcked[m.from]!, m.sinceSent)
      case .vote:
        guard s.follower[m.to]!.silence == timeout, s.follower[m.to]!.votedFor == nil else { return }
        s.follower[m.to]!.votedFor = m.from
        send(&s, Message(kind: .grant, from: m.to, to: m.from))
      case .grant:
        s.follower[m.to]!.votes.insert(m.from)
        if s.follower[m.to]!.votes.count >= quorum { s.newLeader = m.to }
      }
    }
    Action("Partition", each: { _ in Set(0..<nodes).subsets() }, fault: .partition) { s, side in
      side.contains(0) && side.count < nodes
    } then: { s, side in s.isolated = side }
    Action("FastClock", for: followers, fault: .drift) { s, f in s.follower[f]!.silence < timeout } then: { s, f in
      s.follower[f]!.silence += 1
    }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> {
    Always("no stale read") { s in !s.staleRead }
    LeadsTo("a leader in the minority steps down") { s in !s.isolated.isEmpty && s.isolated.count < quorum } then: { s in
      !s.oldLeads || s.isolated.count >= quorum
    }
    Sometimes("a new leader is elected") { s in s.newLeader != nil }
  }

  static var models: Models {
    Model("bug", LeaseRead(checksOnRead: false)).faults([.partition: 1]).expects(.violates("no stale read"))
    Model("fixed", LeaseRead()).faults([.partition: 1, .drift: 1]).mayStopAnywhere()
    Model("large", LeaseRead(nodes: 5, timeout: 6, maxDelay: 2)).faults([.partition: 2, .drift: 1, .loss: .max]).nightly()
  }
}
