import DistCheck

/// A double-spend attack: the attacker mines a private chain, and succeeds if it catches up with the honest chain after
/// the seller has seen enough confirmations.
///
/// Nakamoto's whitepaper computes the probability of success by assuming that honest blocks take exactly the average
/// time to mine. Grunspan and Pérez-Marco ("Double Spend Races", 2017) describe and correct this approximation, showing
/// that a seller needs more confirmations than the whitepaper suggests.
///
/// Assumptions: both chains start at the fork, the attacker wins ties, and blocks propagate instantly. To keep the
/// state space finite, the attacker gives up once he falls far behind. ``LongestChain`` models the protocol itself,
/// including blocks and forks.
struct DoubleSpend: Specification {
  /// The attacker's share of the mining power.
  var attacker: Fraction = 3 / 10
  var confirmations = 6
  /// The attacker gives up when he is this many blocks behind.
  var patience = 10

  struct State: Variables {
    var chance = Chance()
    /// The number of honest blocks so far, capped at the number of confirmations that the seller waits for.
    var confirmed: Bounded<0, 255> = 0
    var behind: Bounded<-255, 255> = 0
  }

  /// Whether the attacker has at least `confirmations` blocks, and at least as many as the honest chain.
  func hasWon(_ s: State) -> Bool { s.behind <= s.confirmed - confirmations }

  func mayStop(_ s: State) -> Bool { hasWon(s) || s.behind == patience }

  var actions: Actions<State> {
    Action("Mine") { s in
      !mayStop(s)
    } then: { s in
      if s.chance.flip(attacker) {
        s.behind -= 1
      } else {
        s.behind += 1
        if s.confirmed < confirmations { s.confirmed += 1 }
      }
    }
  }

  var properties: Properties<State> {
    Probability("double spend") { s in hasWon(s) }
  }

  static var models: Models {
    Model("six confirmations", DoubleSpend()).expects(
      "double spend", is: 275_838_035_054_986_863 / 1_765_101_250_000_000_000)
    Model("one confirmation", DoubleSpend(confirmations: 1)).expects("double spend", is: 423_565_251 / 706_040_500)
    Model("a small attacker", DoubleSpend(attacker: 1 / 10, confirmations: 2))
      .expects("double spend", is: 12_203_745_341 / 217_924_025_000)
    // An attacker who never gives up succeeds with probability 977809887/6250000000.
    Model("a patient attacker", DoubleSpend(patience: 40)).expects("double spend", in: 0.1564495...0.1564496)
    Model("the whitepaper's formula", DoubleSpend()).expects("double spend", atMost: 0.1321113)
      .expects(.violates("double spend"))
  }
}

/// Selfish mining: a pool withholds its blocks, and publishes them only to orphan honest blocks. With more than a third
/// of the mining power, it earns more than its fair share of the chain, even if no other miner sides with it in a tie.
///
/// The strategy is due to Eyal and Sirer (2014). This file follows secondary sources: Keller's "Generalizing Selfish
/// Mining's Gamma" for ties, and a formalisation on prove2.me for the threshold. To keep the state space finite, the
/// pool publishes a block whenever its lead would exceed a limit.
///
///     distcheck Specs/proof-of-work.swift --model "a third" -D pool=0.1,0.2,0.3,0.4,0.45 -D ties=0,1/2,1 --plot selfish.svg
struct SelfishMining: Specification {
  /// The pool's share of the mining power, α.
  var pool: Fraction = 1 / 3
  /// The fraction of the other miners that build on the pool's block in a tie, γ.
  var ties: Fraction = 0
  var longestLead = 10

  struct State: Variables {
    var chance = Chance()
    var lead: Bounded<0, 255> = 0
    var isTie = false
    /// The number of blocks that the last step settled for the pool, and for the other miners.
    var own: Bounded<0, 2> = 0, others: Bounded<0, 2> = 0
  }

  var actions: Actions<State> {
    Action("Mine") { s in
      s.own = 0
      s.others = 0
      let isOwn = s.chance.flip(pool)
      if s.isTie {
        if isOwn {
          s.own = 2
        } else if s.chance.flip(ties) {
          s.own = 1
          s.others = 1
        } else {
          s.others = 2
        }
        s.isTie = false
      } else if isOwn {
        if s.lead < longestLead { s.lead += 1 } else { s.own = 1 }
      } else {
        switch s.lead.value {
        case 0: s.others = 1
        case 1:
          s.lead = 0
          s.isTie = true
        case 2:
          s.lead = 0
          s.own = 2
        default:
          s.lead = s.lead.previous
          s.own = 1
        }
      }
    }
  }

  var properties: Properties<State> {
    LongRun("revenue", of: .states { s in Fraction(s.own) }, per: .states { s in Fraction(s.own + s.others.value) })
  }

  static var models: Models {
    // At the threshold (1 - γ) / (3 - 2γ), an unlimited lead earns exactly the pool's share.
    Model("a third", SelfishMining()).expects("revenue", is: 6653 / 19965)
    Model("a quarter, and half of the ties", SelfishMining(pool: 1 / 4, ties: 1 / 2)).expects(
      "revenue", is: 806_999 / 3_228_008)
    Model("a third, and all ties", SelfishMining(ties: 1, longestLead: 4)).expects("revenue", is: 133 / 309)
    Model("a minority earns only its share", SelfishMining(pool: 2 / 5)).expects("revenue", atMost: 2 / 5)
      .expects(.violates("revenue"))
  }
}
