import DistCheck

/// The checker's own breadth-first search on several MPI ranks, with flow control and checkpoints.
///
/// As in Stern and Dill, "Parallelizing the Murφ Verifier", 1997, each state is owned by one rank, and ranks send
/// states to their owners in batches. The credit-based flow control comes from Bingham et al., "Industrial Strength
/// Distributed Explicit State Model Checking", 2010 (PReach). The levels and checkpoints are our own additions.
///
/// While a rank explores its frontier, it spends one of its credits for an owner on each batch that it sends there. The
/// owner's reply returns the credit. After finishing its frontier, the rank tells every other rank how many batches to
/// expect. Once it has stored all its incoming batches, it broadcasts a *summary* with the size of its next frontier.
/// The next level begins when all summaries have arrived. We call the states of the graph being searched *nodes*.
///
/// Each rank appends its frontiers to a file. To take a checkpoint, all ranks sync their files and report the file
/// lengths to rank 0. Rank 0 writes them into the *manifest* before it begins the next level. The other ranks do not
/// wait for this write.
///
/// Assumptions: channels between ranks are FIFO, and lose messages only when the job is killed. Killing the job stops
/// all ranks and discards any unsynced data. The manifest is replaced atomically and durably.
///
/// Bounds: one graph of seven nodes in three levels. A rank explores a node in one step, and stores a batch in one
/// step. Not modelled: the threads of a rank, violations and their traces, and resuming with a different number of
/// ranks.
struct DistributedSearch<let ranks: Int>: Specification {
  /// The maximum number of unacknowledged batches from one rank to another.
  var credits = 1
  var batchSize = 2
  /// The number of levels between checkpoints.
  var interval = 1

  // The rules that make the search correct. For each rule, there is a model that breaks it.

  /// Whether a level ends only when all batches are stored and acknowledged. If not, ranks wait only for end messages.
  var countsBatches = true
  /// Whether a rank with a backlog continues to store batches.
  var alwaysReceives = true
  var needsCredit = true
  /// Whether a batch of the next level waits until its receiver has begun that level.
  var defersBatches = true
  /// Whether an end message of the next level waits, too.
  var defersEnds = true
  /// Whether a rank syncs its file before it reports the length.
  var syncsFirst = true

  // MARK: The graph to search

  typealias Node = ID<Nodes, 7>
  enum Ranks {}
  typealias Rank = ID<Ranks, ranks>
  typealias Depth = Bounded<0, 3>
  typealias Count = Bounded<0, 7>

  /// The levels are {0}, {1, 2} and {3, 4, 5, 6}. With two ranks, nodes 1 and 2 each send three nodes to the other
  /// rank.
  func successors(_ n: Node) -> Node.Set {
    switch n.index {
    case 0: [1, 2]
    case 1: [0, 3, 4, 6]
    case 2: [1, 3, 5]
    case 3: [2, 4]
    case 5: [6]
    default: []
    }
  }

  func owner(_ n: Node) -> Rank { Rank(n.index % ranks) }

  func nodes(within depth: Int) -> Node.Set {
    var found = Node.Set()
    if depth >= 0 { found.insert(0) }
    for _ in 0..<max(depth, 0) {
      for n in found { found.formUnion(successors(n)) }
    }
    return found
  }

  // MARK: The state

  enum Message: Equatable {
    case batch(Node.Set)
    case answer
    /// How many batches the sender has for the receiver in this level, including those in its backlog.
    case end(Count)
    /// The size of the sender's next frontier.
    case summary(Count)
    /// How long the sender's file is.
    case length(Count)
  }

  enum Phase: Enumeration { case killed, exploring, draining, summarized, syncing, committing, ready, over }

  /// What a rank keeps for each other rank during a level.
  struct Peer: Variables {
    var open = Node.Set()
    var backlog = Queue<4, Node.Set>()
    /// The credits that are in use.
    var unanswered: Count = 0
    /// The number of batches closed for the peer, the number received from it, and the number that its end message
    /// announces.
    var closed: Count = 0
    var received: Count = 0
    var expected: Count? = nil

    mutating func closeBatch() {
      backlog.enqueue(open)
      open = []
      closed += 1
    }
  }

  /// The part of a rank's state that is lost when it is killed.
  struct Memory: Variables {
    var phase = Phase.killed
    var level: Depth = 0
    var distance = Node.Map<Depth?>(nil)
    var frontier = Node.Set()
    var next = Node.Set()
    var peer = Rank.Map(Peer())
    var summaries = Rank.Map<Count?>(nil)
    /// Only rank 0 collects lengths.
    var lengths = Rank.Map<Count?>(nil)

    var isInLevel: Bool { phase == .exploring || phase == .draining }
    var hasBacklog: Bool { peer.contains { !$0.backlog.isEmpty } }

    mutating func store(_ n: Node) {
      guard distance[n] == nil else { return }
      distance[n] = Depth(level + 1)
      next.insert(n)
    }
  }

  struct Record: Equatable {
    var node: Node
    var distance: Depth
  }

  struct Manifest {
    var depth: Depth
    var lengths: Rank.Map<Count?>
  }

  struct State: Variables {
    var rank = Rank.Map(Memory())
    var network = Network<18, Packet<Rank, Message>>(.fifo)
    var file = Rank.Map(Disk(Log<7, Record>()))
    var manifest: Manifest? = nil
  }

  // MARK: The protocol

  var actions: Actions<State> {
    /// Starts all ranks, from the manifest if there is one. Each truncates its file to the length in the manifest.
    Action("Start", fairness: .weak) { s in
      s.rank[0].phase == .killed
    } then: { s in
      for r in Rank.all {
        s.file[r].content.truncate(after: s.manifest?.lengths[r]?.value ?? 0)
        if s.manifest == nil && r == owner(0) { s.file[r].content.append(Record(node: 0, distance: 0)) }
        s.rank[r].level = s.manifest?.depth ?? 0
        for record in s.file[r].content {
          s.rank[r].distance[record.node] = record.distance
          if record.distance == s.rank[r].level { s.rank[r].frontier.insert(record.node) }
        }
        s.rank[r].phase = .exploring
      }
    }

    // MARK: Within a level

    Action("Explore", for: Rank.self, Node.self, fairness: .weak) { s, r, n in
      s.rank[r].frontier.contains(n) && !s.rank[r].hasBacklog
    } then: { s, r, n in
      s.rank[r].frontier.remove(n)
      for successor in successors(n) {
        let q = owner(successor)
        if q == r {
          s.rank[r].store(successor)
        } else {
          s.rank[r].peer[q].open.insert(successor)
          if s.rank[r].peer[q].open.count == batchSize { s.rank[r].peer[q].closeBatch() }
        }
      }
    }
    Action("SendBatch", for: Rank.self, Rank.self, fairness: .weak) { s, r, q in
      !s.rank[r].peer[q].backlog.isEmpty && (s.rank[r].peer[q].unanswered < credits || !needsCredit)
    } then: { s, r, q in
      let batch = s.rank[r].peer[q].backlog.dequeue()
      s.rank[r].peer[q].unanswered += 1
      s.network.send(.batch(batch), from: r, to: q)
    }
    /// A batch that arrives between two levels belongs to the next one.
    On("StoreBatch", \.network, Message.batch, fairness: .weak) { s, m, _ in
      (s.rank[m.to].isInLevel || !defersBatches) && (alwaysReceives || !s.rank[m.to].hasBacklog)
    } then: { s, m, batch in
      for n in batch { s.rank[m.to].store(n) }
      s.rank[m.to].peer[m.from].received += 1
      s.network.send(.answer, from: m.to, to: m.from)
    }
    On("ReceiveAnswer", \.network, .answer, fairness: .weak) { s, m in
      s.rank[m.to].peer[m.from].unanswered -= 1
    }

    // MARK: The end of a level

    /// An end message needs no credit, so it can overtake the backlog.
    Action("SendEnds", for: Rank.self, fairness: .weak) { s, r in
      s.rank[r].phase == .exploring && s.rank[r].frontier.isEmpty
    } then: { s, r in
      for q in Rank.all where q != r {
        if !s.rank[r].peer[q].open.isEmpty { s.rank[r].peer[q].closeBatch() }
        s.network.send(.end(s.rank[r].peer[q].closed), from: r, to: q)
      }
      s.rank[r].phase = .draining
    }
    On("ReceiveEnd", \.network, Message.end, fairness: .weak) { s, m, _ in
      s.rank[m.to].isInLevel || !defersEnds
    } then: { s, m, count in
      s.rank[m.to].peer[m.from].expected = count
    }
    Action("EndLevel", for: Rank.self, fairness: .weak) { s, r in
      s.rank[r].phase == .draining && Rank.all.allSatisfy { q in q == r || isSettled(s.rank[r].peer[q]) }
    } then: { s, r in
      for n in s.rank[r].next { s.file[r].content.append(Record(node: n, distance: Depth(s.rank[r].level + 1))) }
      let size = Count(s.rank[r].next.count)
      s.rank[r].summaries[r] = size
      s.network.broadcast(.summary(size), from: r)
      s.rank[r].phase = .summarized
    }
    On("ReceiveSummary", \.network, Message.summary, fairness: .weak) { s, m, size in
      s.rank[m.to].summaries[m.from] = size
    }
    Action("Decide", for: Rank.self, fairness: .weak) { s, r in
      s.rank[r].phase == .summarized && s.rank[r].summaries.allSatisfy { $0 != nil }
    } then: { s, r in
      if s.rank[r].summaries.allSatisfy({ $0 == 0 }) {
        s.rank[r].phase = .over
      } else if (s.rank[r].level + 1) % interval == 0 {
        s.rank[r].phase = .syncing
      } else {
        s.rank[r].phase = .ready
      }
    }
    Action("BeginLevel", for: Rank.self, fairness: .weak) { s, r in
      s.rank[r].phase == .ready
    } then: { s, r in
      let old = s.rank[r]
      s.rank[r] = Memory(phase: .exploring, level: Depth(old.level + 1), distance: old.distance, frontier: old.next)
    }

    // MARK: Checkpoints

    Action("Sync", for: Rank.self, fairness: .weak) { s, r in
      s.rank[r].phase == .syncing && s.file[r].synced != s.file[r].content
    } then: { s, r in
      s.file[r].sync()
    }
    Action("SendLength", for: Rank.self, fairness: .weak) { s, r in
      s.rank[r].phase == .syncing && (s.file[r].synced == s.file[r].content || !syncsFirst)
    } then: { s, r in
      s.network.send(.length(Count(s.file[r].content.count)), from: r, to: 0)
      s.rank[r].phase = r == 0 ? .committing : .ready
    }
    On("ReceiveLength", \.network, Message.length, fairness: .weak) { s, m, length in
      s.rank[m.to].lengths[m.from] = length
    }
    Action("WriteManifest", fairness: .weak) { s in
      s.rank[0].lengths.allSatisfy { $0 != nil } && s.rank[0].phase == .committing
    } then: { s in
      s.manifest = Manifest(depth: Depth(s.rank[0].level + 1), lengths: s.rank[0].lengths)
      s.rank[0].phase = .ready
    }
    Action("Kill", fault: .crash) { s in
      s.rank[0].phase != .killed
    } then: { s in
      s = State(file: s.file, manifest: s.manifest)
      for r in Rank.all { s.file[r].loseWrites() }
    }
  }

  /// Whether a rank has nothing more to send to a peer, or to receive from it, in this level.
  func isSettled(_ peer: Peer) -> Bool {
    guard countsBatches else { return peer.expected != nil }
    return peer.backlog.isEmpty && peer.unanswered == 0 && peer.expected == peer.received
  }

  // MARK: Properties

  func isStored(_ s: State, _ n: Node) -> Bool { s.rank[owner(n)].distance[n] != nil }

  func isTrue(_ distance: Depth, of n: Node) -> Bool {
    nodes(within: distance.value).contains(n) && !nodes(within: distance - 1).contains(n)
  }

  func batches(_ s: State, from r: Rank, to q: Rank) -> Int {
    s.network.count { m in if case .batch = m.body { m.from == r && m.to == q } else { false } }
  }

  func forAllPairs(_ holds: (Rank, Rank) -> Bool) -> Bool {
    Rank.all.allSatisfy { r in Rank.all.allSatisfy { q in holds(r, q) } }
  }

  var properties: Properties<State> {
    Always("only its owner stores a node") { s in
      Rank.all.allSatisfy { r in Node.all.allSatisfy { n in s.rank[r].distance[n] == nil || r == owner(n) } }
    }
    Always("a node is stored at its true distance") { s in
      Node.all.allSatisfy { n in s.rank[owner(n)].distance[n].map { isTrue($0, of: n) } ?? true }
    }
    Always("a rank that sends its summary has its whole next frontier") { s in
      Node.all.allSatisfy { n in
        let rank = s.rank[owner(n)]
        return rank.phase != .summarized || isStored(s, n) || !nodes(within: rank.level + 1).contains(n)
      }
    }
    Always("when the search is over, all reachable nodes are stored") { s in
      !s.rank.contains { $0.phase == .over } || nodes(within: Node.count).allSatisfy { n in isStored(s, n) }
    }
    Always("credits bound the batches under way") { s in
      forAllPairs { r, q in batches(s, from: r, to: q) <= credits }
    }
    Always("no batch is too large") { s in
      forAllPairs { r, q in s.rank[r].peer[q].backlog.allSatisfy { $0.count <= batchSize } }
    }
    /// This bounds the memory of the sender.
    Step("a rank with a backlog does not explore") { before, after in
      Rank.all.allSatisfy { r in
        after.rank[r].phase == .killed || after.rank[r].frontier == before.rank[r].frontier
          || before.rank[r].peer.allSatisfy { $0.backlog.isEmpty }
      }
    }
    Always("the manifest names only what is on disk") { s in
      guard let manifest = s.manifest else { return true }
      return Rank.all.allSatisfy { r in manifest.lengths[r].map { $0 <= s.file[r].synced.count } ?? false }
    }
    Always("a kill leaves only what was synced") { s in
      s.rank[0].phase != .killed || s.file.allSatisfy { $0.content == $0.synced }
    }
    Always("a file has no node twice") { s in
      s.file.allSatisfy { file in Node.all.allSatisfy { n in file.content.count { $0.node == n } <= 1 } }
    }
    Step("a resumed search has all nodes up to the manifest's depth") { before, after in
      guard before.rank[0].phase == .killed, after.rank[0].phase != .killed, let manifest = before.manifest else {
        return true
      }
      return Node.Set { n in isStored(after, n) } == nodes(within: manifest.depth.value)
    }
    Eventually("the search ends") { s in mayStop(s) }
    Sometimes("a rank uses all of its credits") { s in !forAllPairs { r, q in batches(s, from: r, to: q) < credits } }
    Sometimes("an end message overtakes a batch") { s in
      !forAllPairs { r, q in s.rank[r].peer[q].backlog.isEmpty || s.rank[q].peer[r].expected == nil }
    }
    Sometimes("a batch of the next level waits") { s in
      !forAllPairs { r, q in batches(s, from: r, to: q) == 0 || s.rank[r].level == s.rank[q].level }
    }
    Sometimes("a rank stores a batch while it explores") { s in
      !forAllPairs { r, q in s.rank[r].phase != .exploring || s.rank[r].peer[q].received == 0 }
    }
    Sometimes("a kill leaves a checkpoint of the last level") { s in
      s.rank[0].phase == .killed && s.manifest?.depth == 2
    }
  }

  func mayStop(_ s: State) -> Bool { s.rank.allSatisfy { $0.phase == .over } && s.network.isEmpty }

  static var models: Models {
    Model("one credit", DistributedSearch<2>()).faults([.crash: 1])
    Model("two credits", DistributedSearch<2>(credits: 2, batchSize: 1, interval: 2)).faults([.crash: 1])
    Model("three ranks", DistributedSearch<3>(interval: 2)).faults([.crash: 1])

    // An end message overtakes a batch, and the summary leaves out the nodes of that batch.
    Model("end messages without counts", DistributedSearch<2>(countsBatches: false)).faults([.crash: 1])
      .expects(.violates("a rank that sends its summary has its whole next frontier"))
    // Each rank waits for an answer from the other.
    Model("no receiving with a backlog", DistributedSearch<2>(alwaysReceives: false)).faults([.crash: 1])
      .expects(.deadlocks)
    Model("no credits", DistributedSearch<2>(needsCredit: false)).faults([.crash: 1])
      .expects(.violates("credits bound the batches under way"))
    // One rank has all summaries and moves on. Another is still missing one, and stores the batch in the old level.
    Model("early batches are stored", DistributedSearch<3>(defersBatches: false)).faults([.crash: 1])
      .expects(.violates("a node is stored at its true distance"))
    // The receiver forgets the end message when it begins the level, and then waits for it.
    Model("early end messages are read", DistributedSearch<2>(defersEnds: false)).faults([.crash: 1])
      .expects(.deadlocks)
    Model("manifest before sync", DistributedSearch<2>(syncsFirst: false)).faults([.crash: 1])
      .expects(.violates("the manifest names only what is on disk"))
  }
}
