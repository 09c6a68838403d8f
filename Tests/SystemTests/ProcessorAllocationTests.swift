import DistCheckSystem
import TestSupport
import Testing

@Suite(.timed) struct ProcessorAllocationTests {
  @Test func ranksShareWhatTheJobWasGiven() {
    func threads(affinity: Int, peers: Int, quota: Int? = nil, _ variables: [String: String] = [:]) -> Int {
      ProcessorAllocation(affinity: affinity, quota: quota) { variables[$0] }.threads(among: 4, withAffinity: peers)
    }
    #expect(threads(affinity: 8, peers: 4) == 2)
    #expect(threads(affinity: 8, peers: 1) == 8)
    #expect(threads(affinity: 128, peers: 4, quota: 12) == 3)
    #expect(threads(affinity: 128, peers: 4, ["SLURM_CPUS_ON_NODE": "16"]) == 4)
    #expect(threads(affinity: 128, peers: 4, ["SLURM_CPUS_PER_TASK": "5"]) == 5)
    #expect(threads(affinity: 2, peers: 4) == 1)
  }
}
