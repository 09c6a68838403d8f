import DistCheck

/// Herman's ring, from every state.
struct HermanRing<let processes: Int>: Specification {
  struct State {
    var chance = Chance()
    var bits: Bounded<0, 65_535>

    /// For each process, the bit of the one before it.
    var before: Int { (bits.value << 1 | bits.value >> (processes - 1)) & (1 << processes - 1) }
    var tokens: Int { ~(bits.value ^ before) & (1 << processes - 1) }
  }

  var initial: Initial<State> {
    for bits in 0..<1 << processes { State(bits: Bounded(bits)) }
  }

  var actions: Actions<State> {
    Action("Step") { s in
      var bits = s.before & ~s.tokens
      var tokens = s.tokens
      while tokens != 0 {
        if s.chance.flip() { bits |= tokens & -tokens }
        tokens &= tokens - 1
      }
      s.bits = Bounded(bits)
    }
  }

  var properties: Properties<State> {
    Expected("steps", of: .time) { s in s.tokens.nonzeroBitCount == 1 }.greatest()
  }

  static var models: Models {
    Model("herman9", HermanRing<9>())
    Model("herman11", HermanRing<11>())
    Model("herman13", HermanRing<13>())
    Model("herman15", HermanRing<15>())
  }
}
