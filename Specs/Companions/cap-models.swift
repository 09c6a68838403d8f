import DistCheck

// The models of `cap.swift`.
extension ReplicatedRegister {
  @ModelsBuilder static var models: Models {
    // Nodes wait for node 0.
    Model("consistency, no partition", ReplicatedRegister<2>(canPartition: false))
      .expects(.holds, distinctStates: 1_907, generatedStates: 5_398, depth: 16)
    Model("three nodes, no partition", ReplicatedRegister<3>(canPartition: false))
    // A node repeats its request forever, and the network loses it each time.
    Model("consistency, partition", ReplicatedRegister<2>()).expects(.violates("available"))
    Model("consistency, partition that heals", ReplicatedRegister<2>())
      .checking("consistent", "available once the partition heals")
      .expects(.holds, distinctStates: 5_158, generatedStates: 29_289, depth: 18)

    // Timeouts in an asynchronous network: a slow reply does as much harm as a lost one.
    Model("availability, no partition", ReplicatedRegister<2>(canPartition: false, timesOut: true))
      .expects(.violates("consistent"))
    Model("availability, partition", ReplicatedRegister<2>(timesOut: true)).expects(.violates("consistent"))

    // Timeouts with a bound on delays: a node times out only if a message was lost.
    Model("clocks, no partition", ReplicatedRegister<2>(canPartition: false, timesOut: true, hasClocks: true))
      .expects(.holds, distinctStates: 5_630, generatedStates: 21_228, depth: 15)
    // With a partition, the same algorithm loses consistency, as the theorem predicts.
    Model("clocks, partition", ReplicatedRegister<2>(timesOut: true, hasClocks: true)).expects(.violates("consistent"))
    Model(
      "clocks, consistent until a loss",
      ReplicatedRegister<2>(timesOut: true, hasClocks: true, operations: 2, consistency: .linearizableUntilLoss))

    Model("latency, no partition", ReplicatedRegister<2>(canPartition: false, answersAtOnce: true))
      .expects(.violates("consistent"))
    Model("latency, partition", ReplicatedRegister<2>(answersAtOnce: true)).expects(.violates("consistent"))

    // A service that gives up linearizability can still be eventually consistent.
    Model(
      "availability, eventual consistency", ReplicatedRegister<2>(timesOut: true, operations: 2, consistency: .eventual)
    )
    Model(
      "latency, eventual consistency", ReplicatedRegister<2>(answersAtOnce: true, operations: 2, consistency: .eventual)
    )

    Scenario(
      "a write is confirmed alone, and arrives after the partition",
      ReplicatedRegister<2>(timesOut: true, hasClocks: true, consistency: .eventual)
    ) {
      "Partition"
      "Write(n1)"
      "Lose(n1→n0*)"
      for _ in 1...3 { "Tick" }
      "TimeOut(n1)"
      "Read(n0)"
      Check("the read has missed the write") { s in !s.history.isLinearizable }
      "Heal"
      "Repeat(n1)"
      "Tick"
      "Serve(n1→n0*)"
      "Publish(n1)"
      "Update(n0→n1*)"
      "Answer(n0→n1*)"
      Check("both have the write") { s in s.copy[0].value == 1 && s.copy[1].value == 1 }
      Check("nothing is left to do") { s in !s.isPartitioned && s.network.isEmpty && s.unacknowledged[1] == nil }
    }
  }
}

extension CutOff {
  @ModelsBuilder static var models: Models {
    // The read misses a write that was confirmed before it began.
    Model("confirms, and answers 0", CutOff(answer: .zero)).refutes("consistent")
    // The read returns 1 although nobody has written it.
    Model("confirms, and answers 1", CutOff(answer: .one)).refutes("consistent")
    Model("confirms, and does not answer", CutOff(answer: .none)).refutes("available")
    Model("does not confirm, and answers 0", CutOff(confirms: false, answer: .zero)).refutes("available")
    Model("does not confirm, and answers 1", CutOff(confirms: false, answer: .one)).refutes("consistent")
    Model("does neither", CutOff(confirms: false, answer: .none)).refutes("available")

    Model("slow messages: confirms, and answers 0", CutOff(answer: .zero, delivers: true)).refutes("consistent")
    Model("slow messages: confirms, and answers 1", CutOff(answer: .one, delivers: true)).refutes("consistent")
    // It is enough that one of the two nodes waits.
    Model("slow messages: the read waits", CutOff(answer: .none, delivers: true))
    Model("slow messages: the write waits", CutOff(confirms: false, delivers: true))
    Scenario("the corollary: a stale read, and then every message arrives", CutOff(delivers: true)) {
      "Write"
      "Confirm"
      "Read"
      "Answer"
      "Receive(written)"
      "Receive(acknowledged)"
      "Receive(query)"
      "Receive(value(1))"
      Check("nothing was lost, and the harm is done") { s in s.network.isEmpty && !s.history.isLinearizable }
    }
    .checking("available")
  }
}
