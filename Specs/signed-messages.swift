import DistCheck

/// The Byzantine generals with signed messages: a commander sends an order to his lieutenants. Loyal lieutenants have
/// to obey the same order, even if some of the generals, possibly including the commander, are traitors.
///
/// Lamport, Shostak and Pease, "The Byzantine Generals Problem", 1982, section 4. We use the same names. In algorithm
/// SM(m), a lieutenant signs and forwards each new order that he receives, so a traitor cannot send conflicting orders
/// without being detected. The algorithm tolerates m traitors among any number of generals, whereas ``OralMessages``
/// needs 3m + 1 generals. With fewer than m + 2 generals, the problem is trivial.
///
/// Assumptions: every message arrives, and nobody can forge the signature of a loyal general. Traitors can sign any
/// message, send it to anyone, and collude with each other.
///
/// Rounds model the paper's timeouts: a message with r signatures is accepted in round r, and is ignored if it arrives
/// later. The state space is finite without any extra bounds.
struct SignedMessages<let n: Int, let m: Int>: Specification {
  var traitors = m
  /// The commander's orders arrive in the first round, and are then forwarded for m more rounds.
  var rounds = m + 1
  var canForge = false

  enum Generals {}
  /// General 0 is the commander.
  typealias General = ID<Generals, n>
  enum Order: Enumeration { case retreat, attack }

  struct State: BitwiseCopyable {
    var traitors: General.Set
    /// The commander's intended order, if he is loyal.
    var order: Order
    var round: Bounded<1, n> = 1
    /// The generals who had signed each order when a loyal lieutenant first received it. The set is empty if he has not
    /// received it. The orders that he has received are the paper's V.
    var signatures = Order.Map<General.Map<General.Set>>(General.Map([]))
    /// The order that each loyal lieutenant finally obeys.
    var obeyed = General.Map<Order?>(nil)

    var isOver: Bool { obeyed.contains { $0 != nil } }
    var loyalLieutenants: General.Set { General.Set { i in i != 0 && !traitors.contains(i) } }

    /// The signatures on an order that loyal general i sends. The set is empty if he does not send it.
    func sent(_ i: General, _ v: Order) -> General.Set {
      if traitors.contains(i) { return [] }
      if i == 0 { return v == order ? [0] : [] }
      return signatures[v][i].isEmpty ? [] : signatures[v][i].union([i])
    }

    /// Whether the traitors can produce an order with exactly these signatures. They can sign it alone, or add their
    /// signatures to a loyal general's message.
    func canSign(_ v: Order, _ signers: General.Set) -> Bool {
      signers.contains(0) && signers.isSubset(of: traitors)
        || General.all.contains { i in
          let others = sent(i, v)
          return !others.isEmpty && others.isSubset(of: signers) && others != signers
            && signers.subtracting(others).isSubset(of: traitors)
        }
    }

    /// Whether an order with these signatures is new to loyal lieutenant i and has arrived in time.
    func accepts(_ i: General, _ v: Order, _ signers: General.Set) -> Bool {
      signers.count == round.value && !isOver && loyalLieutenants.contains(i) && signatures[v][i].isEmpty
        && !signers.contains(i)
    }

    /// Whether every message that loyal generals send in this round has been received.
    var roundIsOver: Bool {
      General.all.allSatisfy { i in
        Order.allValues.allSatisfy { v in General.all.allSatisfy { j in !accepts(i, v, sent(j, v)) } }
      }
    }
  }

  var assumptions: Assumptions {
    Assume("there is a round for each signature") { 0 < rounds && rounds <= n }
  }

  var initial: Initial<State> {
    for traitors in General.Set.allValues where traitors.count == self.traitors {
      for order in Order.allValues { State(traitors: traitors, order: order) }
    }
  }

  var actions: Actions<State> {
    Action("Receive", for: General.self, Order.self, General.self, fairness: .weak) { s, i, v, j in
      s.accepts(i, v, s.sent(j, v))
    } then: { s, i, v, j in
      s.signatures[v][i] = s.sent(j, v)
    }
    Action("ReceiveFromTraitor", for: General.self, Order.self, General.Set.self, fault: .byzantine) {
      s, i, v, signers in
      s.accepts(i, v, signers) && s.canSign(v, signers)
    } then: { s, i, v, signers in
      s.signatures[v][i] = signers
    }
    if canForge {
      Action("ReceiveForged", for: General.self, Order.self, General.Set.self, fault: .forgery) { s, i, v, signers in
        s.accepts(i, v, signers) && signers.contains(0) && !s.canSign(v, signers)
      } then: { s, i, v, signers in
        s.signatures[v][i] = signers
      }
    }
    Action("NextRound", fairness: .weak) { s in
      s.round.value < rounds && s.roundIsOver
    } then: { s in
      s.round += 1
    }
    // The paper's choice(V): the order received. It is RETREAT if there was none, or more than one.
    Action("Obey", fairness: .weak) { s in
      s.round.value == rounds && s.roundIsOver && !s.isOver
    } then: { s in
      for i in s.loyalLieutenants {
        s.obeyed[i] = s.signatures[.retreat][i].isEmpty && !s.signatures[.attack][i].isEmpty ? .attack : .retreat
      }
    }
  }

  func mayStop(_ s: State) -> Bool { s.isOver }

  var properties: Properties<State> {
    Always("IC1: loyal lieutenants obey the same order") { s in
      !(s.obeyed.contains(.attack) && s.obeyed.contains(.retreat))
    }
    Always("IC2: a loyal commander is obeyed") { s in
      s.traitors.contains(0) || s.obeyed.allSatisfy { $0 == nil || $0 == s.order }
    }
    Always("a lieutenant without an order retreats") { s in
      s.loyalLieutenants.allSatisfy { i in s.obeyed[i] != .attack || s.signatures.contains { !$0[i].isEmpty } }
    }
    Eventually("all loyal lieutenants obey") { s in s.loyalLieutenants.allSatisfy { i in s.obeyed[i] != nil } }
    Eventually("all loyal lieutenants act as one") { s in
      Order.allValues.contains { v in s.loyalLieutenants.allSatisfy { i in s.obeyed[i] == v } }
    }
    // The proof of IC1 shows that all loyal lieutenants have the same set V.
    Always("in the end, loyal lieutenants know the same orders") { s in
      !s.isOver
        || s.signatures.allSatisfy { signers in
          let informed = s.loyalLieutenants.count { i in !signers[i].isEmpty }
          return informed == 0 || informed == s.loyalLieutenants.count
        }
    }
    Step("rounds never fall") { s, t in s.round <= t.round }
    Step("only a loyal lieutenant notes an order, and only once") { s, t in
      Order.allValues.allSatisfy { v in
        General.all.allSatisfy { i in
          s.signatures[v][i] == t.signatures[v][i] || s.signatures[v][i].isEmpty && s.loyalLieutenants.contains(i)
        }
      }
    }
    Sometimes("a traitor is found out") { s in
      s.loyalLieutenants.contains { i in Order.allValues.allSatisfy { v in !s.signatures[v][i].isEmpty } }
    }
  }

  static var models: Models {
    Model("three generals", SignedMessages<3, 1>())
      .expects(.holds, distinctStates: 152, generatedStates: 194, depth: 7)
    Model("four generals, two traitors", SignedMessages<4, 2>())
      .expects(.holds, distinctStates: 2_064, generatedStates: 2_616, depth: 8)
    Model("five generals, three traitors", SignedMessages<5, 3>())
      .expects(.holds, distinctStates: 26_724, generatedStates: 33_156, depth: 9)
    Model("forged signatures", SignedMessages<3, 1>(canForge: true))
      .refutes("IC1: loyal lieutenants obey the same order")
    // A traitor sends an order to one lieutenant in the last round, when it is too late to forward it.
    Model("a round too few", SignedMessages<3, 1>(rounds: 1))
      .refutes("IC1: loyal lieutenants obey the same order")
    Model("SM(1) with two traitors", SignedMessages<4, 1>(traitors: 2))
      .refutes("IC1: loyal lieutenants obey the same order")
    // Silence alone does no harm, however many traitors there are. The extra traitor has to lie to break the algorithm.
    Model("SM(1) with two silent traitors", SignedMessages<4, 1>(traitors: 2)).faults(.none).mayStopAnywhere().checking(
      "all loyal lieutenants act as one")
    Model("SM(1) with two traitors who lie", SignedMessages<4, 1>(traitors: 2)).refutes(
      "all loyal lieutenants act as one")
  }
}
