import DistCheck

/// The false-positive rate of a Bloom filter with m bits, n elements and k hash functions.
///
/// The usual formula, (1 - (1 - 1/m)ᵏⁿ)ᵏ, assumes that the bits tested by a query are independent. They are not, and
/// the true rate is higher for k > 1. The difference is significant for small filters. See the abstract of Christensen,
/// Roginsky and Jimeno, "A New Analysis of the False-Positive Rate of a Bloom Filter", 2010.
///
/// Assumptions: all hash values are independent and uniform, so two hashes of one element can collide. The bits are
/// symmetric, so the state only counts how many are set.
///
///     distcheck Specs/bloom-filter-rate.swift -D bits=64 -D elements=8 -D hashes=1...12 --plot rate.svg
struct BloomFilterRate: Specification {
  var bits = 8
  var elements = 2
  var hashes = 3

  typealias Count = Bounded<0, 65_535>

  struct State: Variables {
    var chance = Chance()
    var ones: Count = 0
    /// The number of hash values inserted, and the number of the query's hash values that have hit a set bit.
    var inserted: Count = 0, found: Count = 0
    var isRefused = false
  }

  var assumptions: Assumptions { Assume("there is a bit, and a hash function") { bits > 0 && hashes > 0 } }

  func mayStop(_ s: State) -> Bool { s.isRefused || s.found == hashes }

  var actions: Actions<State> {
    Action("Insert") { s in
      s.inserted < elements * hashes
    } then: { s in
      if !s.chance.flip(Fraction(s.ones.value, bits)) { s.ones += 1 }
      s.inserted += 1
    }
    // Looks up an element that was never inserted.
    Action("Query") { s in
      s.inserted == elements * hashes && !mayStop(s)
    } then: { s in
      if s.chance.flip(Fraction(s.ones.value, bits)) { s.found += 1 } else { s.isRefused = true }
    }
  }

  var properties: Properties<State> {
    Always("each element is hashed k times") { s in s.inserted <= elements * hashes && s.found <= hashes }
    Probability("false positive") { s in s.found == hashes }
  }

  static var models: Models {
    Model("eight bits", BloomFilterRate()).expects("false positive", is: 3_096_717 / 16_777_216)
    Model("two bits", BloomFilterRate(bits: 2, elements: 1, hashes: 2)).expects("false positive", is: 5 / 8)
    Model("sixteen bits", BloomFilterRate(bits: 16, elements: 4))
      .expects("false positive", is: 11_886_277_396_391_101 / 72_057_594_037_927_936)
    Model("the usual formula", BloomFilterRate(bits: 2, elements: 1, hashes: 2)).expects("false positive", is: 9 / 16)
      .expects(.violates("false positive"))
  }
}
