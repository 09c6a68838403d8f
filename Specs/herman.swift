import DistCheck

/// Herman's self-stabilising ring. By tossing coins, an odd number of identical processes converge from any state to
/// one with a single token.
///
/// This is Herman's protocol (1990), as described in the examples of the PRISM model checker. Each process has a bit,
/// and holds a token if its bit equals its predecessor's. The processes run in lockstep: a token holder sets its bit at
/// random, and every other process copies its predecessor's bit. Each token thus either stays put or moves forward, and
/// two tokens that meet annihilate each other.
///
/// With three tokens separated by distances a, b and c, the expected time to stabilise is 4abc/n steps. From any
/// initial state, it is at most 4n²/27; see the abstract of Bruna, Grigore, Kiefer, Ouaknine and Worrell, "Proving the
/// Herman-Protocol Conjecture", 2015.
struct Herman<let processes: Int>: Specification {
  typealias Process = ID<Participants, processes>

  struct State {
    var chance = Chance()
    var bits: Process.Set

    func hasToken(_ p: Process) -> Bool { bits.contains(p) == bits.contains(p.previous) }
    var tokens: Int { Process.all.count { p in hasToken(p) } }
  }

  var initial: Initial<State> {
    for bits in Process.Set.allValues { State(bits: bits) }
  }

  var actions: Actions<State> {
    Action("Step") { s in
      let before = s
      s.bits = Process.Set { p in before.hasToken(p) ? s.chance.flip() : before.bits.contains(p.previous) }
    }
  }

  var properties: Properties<State> {
    Step("no token is made") { s, t in t.tokens <= s.tokens }
    AlmostSurely("one token is left") { s in s.tokens == 1 }
    Expected("steps", of: .time) { s in s.tokens == 1 }.greatest().atMost(Fraction(4 * processes * processes, 27))
  }

  static var models: Models {
    Model("five processes", Herman<5>()).expects("steps", is: 16 / 5)
    Model("seven processes", Herman<7>()).expects("steps", is: 48 / 7)
    Model("eleven processes", Herman<11>()).nightly().expects("steps", is: 192 / 11)
    // An even ring has an even number of tokens.
    Model("four processes", Herman<4>()).refutes("one token is left")
  }
}
