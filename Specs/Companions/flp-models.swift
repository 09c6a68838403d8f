import DistCheck

// The models of `flp.swift`.
extension FLP {
  @ModelsBuilder static var models: Models {
    Model("one may crash", FLP<3>())
      .expects(.violates("termination"), distinctStates: 4_171, generatedStates: 14_138, depth: 15)
    // Every process hears from every other process infinitely often.
    Model("one may crash, with all the fairness there is", FLP<3>()).fairness(.strong.each, of: "Receive")
      .expects(.violates("termination"))

    Model("one may crash, without the claim", FLP<3>())
      .checking(
        "agreement", "validity", "all follow the first", "a decision stays possible", "one value is proposed in a round"
      )

    // Waiting for every process cannot tolerate a crash, and always deciding on time sacrifices agreement.
    Model("waiting for a crashed process", FLP<3>(waitsForAll: true)).expects(.deadlocks)
    Model("deciding after one round", FLP<3>(isHasty: true)).refutes("agreement")

    Model("nobody crashes", FLP<3>(waitsForAll: true, canCrash: false))
      .expects(.holds, distinctStates: 848, generatedStates: 2_504, depth: 13)
    Model("failure detector", FLP<3>(waitsForAll: true, hasFailureDetector: true))
    // With an even number of processes, half of them must not count as a majority.
    Model("four processes", FLP<4>(canCrash: false)).symmetric().checking("agreement", "decides 0", "decides 1")

    Scenario("a slow process is suspected", FLP<3>(waitsForAll: true, hasFailureDetector: true)) {
      "Receive(p0, p1)"
      "SuspectWrongly(p0, p2)"
      Check("p0 goes on without it") { s in s.sent[0].count == 2 }
    }

    let isSplit = { (s: FLP<3>.State) in [[0, 1], [2]].allSatisfy([s.reporting(0), s.reporting(1)].contains) }
    // Only p1 sees the majority. A single proposal is not enough for a decision, and p2 does not wait for it.
    Scenario("a round that ends as it began", FLP<3>()) {
      Check("p2 disagrees with the others") { s in isSplit(s) }
      "Receive(p0, p2)"
      "Receive(p1, p0)"
      "Receive(p2, p0)"
      "Receive(p0, p1)"
      "Receive(p1, p0)"
      "Receive(p2, p0)"
      Check("it still does") { s in isSplit(s) }
    }

    // A protocol that waits for all processes cannot tolerate even one crash.
    Model("one crash too many", FLP<3>(waitsForAll: true)).mayStopAnywhere().refutes("termination")
  }
}
