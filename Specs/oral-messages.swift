import DistCheck

/// The Byzantine generals with oral messages: a commander sends an order to his lieutenants. All loyal lieutenants must
/// obey the same order, even if some of the generals, possibly including the commander, are traitors.
///
/// Lamport, Shostak and Pease, "The Byzantine Generals Problem", 1982, sections 2 and 3. We use the same names. In
/// algorithm OM(m), each lieutenant uses OM(m - 1) to relay the order that he received, and then obeys the majority
/// value. The algorithm tolerates m traitors among 3m + 1 generals.
///
/// Assumptions: every message is delivered, and the receiver knows who sent it. A missing message can be detected, and
/// is treated as RETREAT. A traitor can send any value to any general.
///
/// The recursive calls to OM(m - 1) are independent, so the model runs them sequentially, and it does not matter which
/// lieutenants are the traitors. The state space is finite without any extra bounds.
struct OralMessages<let n: Int, let m: Int>: Specification {
  var traitors = m
  /// Whether timing out on a silent traitor is a separate step. Otherwise silence is modelled as just another lie.
  var hasDeadlines = false

  enum Generals {}
  /// General 0 is the commander.
  typealias General = ID<Generals, n>
  enum Order: Enumeration { case retreat, attack }
  /// The recursion depth: 1 for OM(m), 2 for a call of OM(m - 1) within it, and so on.
  typealias Level = Bounded<1, m>

  struct State: BitwiseCopyable {
    var traitors: General.Set
    /// The commander's intended order, if he is loyal.
    var order: Order
    /// The commander of each call in progress.
    var commanders = Log<m, General>()
    /// In each call, the lieutenants that have told the others their value.
    var hasSent = Level.Map<General.Set>([])
    /// For each call, the lieutenants whose value loyal lieutenant i believes to be ATTACK. His own value is the order
    /// that he received from the commander.
    var attack = Level.Map<General.Map<General.Set>>(General.Map([]))
    /// The order that each loyal lieutenant finally obeys.
    var obeyed = General.Map<Order?>(nil)

    var isOver: Bool { obeyed.contains { $0 != nil } }

    var level: Level { Level(commanders.count) }
    var lieutenants: General.Set { General.Set { i in !commanders.contains(i) } }

    /// The general who sends his value next, or nil when the innermost call is over.
    var sender: General? {
      commanders.isEmpty ? 0 : General.all.first { i in !commanders.contains(i) && !hasSent[level].contains(i) }
    }

    func value(of i: General) -> Order {
      commanders.isEmpty ? order : attack[level][i].contains(i) ? .attack : .retreat
    }

    /// The majority of the values that general i knows. A tie means RETREAT.
    func majority(_ i: General) -> Order { 2 * attack[level][i].count > lieutenants.count ? .attack : .retreat }

    /// The loyal generals that i sends his value to. What traitors know makes no difference.
    func receivers(_ i: General) -> General.Set { lieutenants.subtracting(traitors).subtracting([i]) }

    /// General i sends ATTACK to some generals and RETREAT to the others: as the commander of a call, or by OM(0).
    mutating func send(_ i: General, attackTo receivers: General.Set) {
      if commanders.count < m {
        commanders.append(i)
        for j in receivers { attack[level][j] = [j] }
      } else {
        note(i, isAttackFor: receivers)
      }
    }

    /// The value of lieutenant i is now known: it is ATTACK for some generals, and RETREAT for the others.
    mutating func note(_ i: General, isAttackFor receivers: General.Set) {
      for j in receivers { attack[level][j].insert(i) }
      hasSent[level].insert(i)
    }
  }

  var assumptions: Assumptions {
    Assume("there are a traitor and a loyal lieutenant") { 0 < traitors && traitors < n - 1 }
  }

  var initial: Initial<State> {
    for order in Order.allValues {
      State(traitors: General.Set { i in i.index >= n - traitors }, order: order)
      State(traitors: General.Set { i in i == 0 || i.index > n - traitors }, order: order)
    }
  }

  var actions: Actions<State> {
    Action("Send", for: General.self) { s, i in
      !s.traitors.contains(i) && s.sender == i
    } then: { s, i in
      s.send(i, attackTo: s.value(of: i) == .attack ? s.receivers(i) : [])
    }
    // A traitor sends ATTACK to any generals he chooses.
    Action("Lie", for: General.self, General.Set.self, fault: .byzantine) { s, i, deceived in
      s.traitors.contains(i) && s.sender == i && deceived.isSubset(of: s.receivers(i))
    } then: { s, i, deceived in
      s.send(i, attackTo: deceived)
    }
    // When a call finishes, each lieutenant takes the majority value. In OM(m), this is the order that he obeys. In a
    // nested call, he records it as the value sent by that call's commander.
    Action("Majority") { s in
      s.sender == nil && !s.isOver
    } then: { s in
      let i = s.commanders.last!
      let attack = s.receivers(i).intersection(General.Set { j in s.majority(j) == .attack })
      if i == 0 {
        for j in s.receivers(0) { s.obeyed[j] = attack.contains(j) ? .attack : .retreat }
      } else {
        s.attack[s.level] = General.Map([])
        s.hasSent[s.level] = []
        s.commanders.truncate(after: s.commanders.count - 1)
        s.note(i, isAttackFor: attack)
      }
    }
    if hasDeadlines {
      Action("TimeOut", finding: General.self) { s in
        s.traitors.first { i in s.sender == i }
      } then: { s, i in
        s.send(i, attackTo: [])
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
    Always("every loyal lieutenant obeys in the end") { s in
      !s.isOver || s.receivers(0).allSatisfy { i in s.obeyed[i] != nil }
    }
    Always("the order of a loyal commander arrives as it was sent") { s in
      s.traitors.contains(0) || s.commanders.isEmpty
        || s.receivers(0).allSatisfy { i in s.attack[1][i].contains(i) == (s.order == .attack) }
    }
    // The paper's lemma 1, for the calls of OM(m - 1). It needs more than 2k + m generals, of whom k are traitors.
    if n > 2 * traitors + m {
      Always("the value of a loyal lieutenant becomes known as it is") { s in
        s.hasSent[1].subtracting(s.traitors).allSatisfy { i in
          s.receivers(0).allSatisfy { j in s.attack[1][j].contains(i) == s.attack[1][i].contains(i) }
        }
      }
    }
    if hasDeadlines {
      Eventually("the order is carried out") { s in
        s.receivers(0).allSatisfy { i in s.traitors.contains(0) ? s.obeyed[i] != nil : s.obeyed[i] == s.order }
      }
    }
    Sometimes("loyal lieutenants know different values") { s in
      s.isOver && s.receivers(0).contains { i in s.attack[1][i] != s.attack[1][1] }
    }
  }

  static var models: Models {
    Model("four generals", OralMessages<4, 1>())
      .expects(.holds, distinctStates: 106, generatedStates: 106, depth: 6)
    Model("seven generals, two traitors", OralMessages<7, 2>())
      .expects(.holds, distinctStates: 32_750, generatedStates: 48_134, depth: 45)
    // With only 3m generals, a lieutenant cannot tell whether the commander or the other lieutenants are lying.
    Model("three generals", OralMessages<3, 1>()).expects(.violates("IC2: a loyal commander is obeyed"))
    Model("six generals, two traitors", OralMessages<6, 2>())
      .expects(.violates("IC1: loyal lieutenants obey the same order"))
    // There are enough generals, but tolerating a second traitor takes another round of messages.
    Model("OM(1) with two traitors", OralMessages<7, 1>(traitors: 2))
      .expects(.violates("IC1: loyal lieutenants obey the same order"))

    Model("one of four may be silent", OralMessages<4, 1>(hasDeadlines: true)).fairness(
      .weak, of: "Send", "Majority", "TimeOut")
    // Two missing messages count as RETREAT, and outvote the order to attack.
    Model("two of four are silent", OralMessages<4, 1>(traitors: 2, hasDeadlines: true)).faults(.none)
      .fairness(.weak, of: "Send", "Majority", "TimeOut").refutes("the order is carried out")
  }
}
