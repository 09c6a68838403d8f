import DistCheck

/// Nakamoto's longest chain: each miner extends the longest valid chain that it knows of, and switches when it sees a
/// longer one. Since no block is ever final, a seller waits until a payment has enough confirmations.
///
/// Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System", 2008, section 5. Common prefix and chain growth are the
/// standard names for the protocol's guarantees. We state them in terms of block counts rather than probabilities.
///
/// Forks have two causes. An honest miner may find a *late* block, one mined before news of a longer chain reaches it.
/// Alternatively, an attacker may mine on top of any block, and reveal the results to any miner at any time. All other
/// blocks have distinct heights, so a payment with z confirmations is safe as long as late blocks and attacker blocks
/// together number fewer than z. The models limit both kinds with fault budgets. ``DoubleSpend`` computes the
/// probability that an attacker finds enough blocks.
///
/// Assumptions: every block requires the same amount of work, and is delivered together with its ancestors. There is a
/// single coin, which the attacker has spent in a broadcast payment and is trying to spend again. Each miner also runs
/// a seller's wallet. Bounds: at most seven blocks.
///
/// Liveness: miners keep mining, and an honest miner's chain reaches all other miners even if that miner stops.
struct LongestChain<let miners: Int>: Specification {
  /// How many blocks a seller waits for, including the block with the payment.
  var confirmations = 2
  /// How many blocks are found. It takes 2z + 1 blocks to undo z confirmations.
  var blocks = 5

  enum Miners {}
  /// The honest miners.
  typealias Miner = ID<Miners, miners>
  /// Blocks are numbered as they are found. Block 0 is the genesis block.
  typealias Hash = Bounded<0, 7>
  typealias Height = Bounded<0, 7>
  enum Transaction: Enumeration { case payment, doubleSpend }

  struct Block {
    var parent: Hash = 0
    var height: Height = 0
    var transaction: Transaction?
  }

  struct Memory {
    /// The last block of the miner's chain.
    var tip: Hash = 0
    /// Whether the payment has yet to be included in a block.
    var isPending = true
    /// The wallet's record of where the payment is in the chain.
    var paidAt: Height?
    var hasDelivered = false
  }

  struct State: Variables {
    var block = Hash.Map(Block())
    var newest: Hash = 0
    var miner = Miner.Map(Memory())
    var stopped = Miner.Set()
    /// The number of blocks that were honest and not late. Only the properties use this.
    var timely: Height = 0

    func height(_ i: Miner) -> Height { block[miner[i].tip].height }

    /// A block and its ancestors, without the genesis block.
    func chain(_ tip: Hash) -> Subset<Hash> {
      var chain = Subset<Hash>()
      var b = tip
      while b != 0 {
        chain.insert(b)
        b = block[b].parent
      }
      return chain
    }
  }

  var interchangeable: Interchangeable { Miner.self }

  var actions: Actions<State> {
    Action("Mine", for: Miner.self, fairness: .weak) { s, i in
      canMine(s, i) && !isBehind(s, i)
    } then: { s, i in
      mine(&s, i)
      s.timely += 1
    }
    Action("MineLate", for: Miner.self, fault: .delay) { s, i in
      canMine(s, i) && isBehind(s, i)
    } then: { s, i in
      mine(&s, i)
    }
    // Miner i hears of the chain of miner j.
    Action("Receive", for: Miner.self, Miner.self, fairness: .weak) { s, i, j in
      prefers(s, i, s.miner[j].tip)
    } then: { s, i, j in
      adopt(&s, i, s.miner[j].tip)
    }
    // An older block arrives, or the attacker reveals a block. Neither is guaranteed to happen.
    Action("ReceiveOther", for: Miner.self, Hash.self) { s, i, b in
      prefers(s, i, b)
    } then: { s, i, b in
      adopt(&s, i, b)
    }
    Action("Attack", for: Hash.self, Transaction?.self, fault: .byzantine) { s, parent, _ in
      s.newest < blocks && parent <= s.newest
    } then: { s, parent, transaction in
      addBlock(&s, on: parent, with: transaction)
    }
    Action("Stop", for: Miner.self, fault: .crash) { s, i in s.stopped.insert(i) }
  }

  func canMine(_ s: State, _ i: Miner) -> Bool { s.newest < blocks && !s.stopped.contains(i) }

  func isBehind(_ s: State, _ i: Miner) -> Bool { Miner.all.contains { j in s.height(j) > s.height(i) } }

  func mine(_ s: inout State, _ i: Miner) {
    addBlock(&s, on: s.miner[i].tip, with: s.miner[i].isPending ? .payment : nil)
    adopt(&s, i, s.newest)
  }

  func addBlock(_ s: inout State, on parent: Hash, with transaction: Transaction?) {
    s.newest += 1
    s.block[s.newest] = Block(parent: parent, height: Height(s.block[parent].height + 1), transaction: transaction)
  }

  /// The longest valid chain wins. Of two equally long chains, a miner keeps the one that it saw first.
  func prefers(_ s: State, _ i: Miner, _ tip: Hash) -> Bool {
    !s.stopped.contains(i) && s.block[tip].height > s.height(i) && isValid(s, tip)
  }

  func isValid(_ s: State, _ tip: Hash) -> Bool { s.chain(tip).count { b in s.block[b].transaction != nil } <= 1 }

  /// The miner undoes its blocks back to the fork, if there is one, and applies those of the new chain.
  func adopt(_ s: inout State, _ i: Miner, _ tip: Hash) {
    var me = s.miner[i]
    let old = s.chain(me.tip)
    let new = s.chain(tip)
    for b in old.subtracting(new) where s.block[b].transaction != nil {
      me.isPending = true
      me.paidAt = nil
    }
    for b in new.subtracting(old) where s.block[b].transaction != nil {
      me.isPending = false
      if s.block[b].transaction == .payment { me.paidAt = s.block[b].height }
    }
    me.tip = tip
    if let paidAt = me.paidAt, new.count - paidAt.value + 1 >= confirmations { me.hasDelivered = true }
    s.miner[i] = me
  }

  /// Stopping is not a deadlock, because the model runs out of blocks.
  func mayStop(_ s: State) -> Bool { true }

  /// The block in miner i's chain that contains this transaction, if any.
  func find(_ s: State, _ transaction: Transaction, _ i: Miner) -> Block? {
    s.chain(s.miner[i].tip).first { b in s.block[b].transaction == transaction }.map { b in s.block[b] }
  }

  var properties: Properties<State> {
    Always("a confirmed payment is not spent again") { s in
      Miner.all.allSatisfy { i in !s.miner[i].hasDelivered || find(s, .doubleSpend, i) == nil }
    }
    // A chain without its last z - 1 blocks is a prefix of every honest chain that is at least as long.
    Always("common prefix") { s in
      Miner.all.allSatisfy { i in
        Miner.all.allSatisfy { j in
          s.height(i) > s.height(j)
            || s.chain(s.miner[i].tip).subtracting(s.chain(s.miner[j].tip)).count < confirmations
        }
      }
    }
    Always("a block is younger than its parent") { s in s.newest == 0 || s.block[s.newest].parent < s.newest }
    Always("chain growth") { s in s.miner.contains { me in s.chain(me.tip).count >= s.timely } }
    Step("a miner changes only to a longer chain") { s, t in
      Miner.all.allSatisfy { i in s.miner[i].tip == t.miner[i].tip || s.height(i) < t.height(i) }
    }
    Step("a miner that has stopped does nothing") { s, t in
      s.stopped.allSatisfy { i in s.miner[i].tip == t.miner[i].tip }
    }
    Always("the coin is spent once in a chain, or the payment is pending") { s in
      s.miner.allSatisfy { me in s.chain(me.tip).count { s.block[$0].transaction != nil } == (me.isPending ? 0 : 1) }
    }
    Always("the wallet agrees with the chain") { s in
      Miner.all.allSatisfy { i in
        let height = find(s, .payment, i)?.height
        let depth = height.map { s.height(i).value - $0.value + 1 } ?? 0
        return s.miner[i].paidAt == height && s.miner[i].hasDelivered == (depth >= confirmations)
      }
    }
    // The double spend may come first. Then the seller delivers nothing.
    EventuallyAlways("the sale is settled") { s in
      let settled = Miner.Set { i in s.miner[i].hasDelivered || find(s, .doubleSpend, i) != nil }
      return !settled.isEmpty && settled.union(s.stopped) == .all
    }
    Sometimes("miners are on different branches") { s in
      Miner.all.contains { i in
        Miner.all.contains { j in s.height(i) == s.height(j) && s.miner[i].tip != s.miner[j].tip }
      }
    }
  }

  static var models: Models {
    Model("a late block", LongestChain<2>()).symmetric().faults([.delay: 1])
    Model("the attacker finds one block", LongestChain<2>()).symmetric().faults([.byzantine: 1])
    Model("three confirmations, two blocks of the attacker", LongestChain<2>(confirmations: 3, blocks: 7)).symmetric()
      .faults([.byzantine: 2])
    // There is no quorum: one miner is enough.
    Model("two of three miners stop", LongestChain<3>(blocks: 4)).symmetric().faults([.crash: 2, .delay: 1])
    Model("all miners stop", LongestChain<3>(blocks: 3)).symmetric().faults([.crash: 3]).refutes("the sale is settled")

    // The attacker only has to draw level. An honest miner that sees his chain first then extends it.
    Model("one confirmation", LongestChain<2>(confirmations: 1)).symmetric().faults([.byzantine: 1])
      .refutes("a confirmed payment is not spent again")
    Model("the attacker finds two blocks", LongestChain<2>()).symmetric().faults([.byzantine: 2])
      .refutes("a confirmed payment is not spent again")
    Model("a slow network helps the attacker", LongestChain<2>()).symmetric().faults([.byzantine: 1, .delay: 1])
      .refutes("a confirmed payment is not spent again")
    // Both sides of the partition keep mining, and each confirms its own blocks. That needs no attacker.
    Model("a partition", LongestChain<2>()).symmetric().faults([.delay: 2]).refutes("common prefix")

    Scenario("an orphaned payment is mined again", LongestChain<2>(confirmations: 3, blocks: 6)) {
      "Mine(m0)"
      "Stop(m1)"
      // The attacker mines two empty blocks in secret, and then reveals them.
      "Attack(0, nil)"
      "Attack(2, nil)"
      "ReceiveOther(m0, 3)"
      Check("the payment is pending again") { s in s.miner[0].isPending }
      "Mine(m0)"
      "Mine(m0)"
      "Mine(m0)"
      Check("one miner has confirmed it alone") { s in s.miner[0].hasDelivered && s.stopped == [1] && s.timely == 4 }
    }
  }
}
