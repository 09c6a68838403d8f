/// The number of processors that a process was given. Slurm reports its limits, but does not always enforce them.
package struct ProcessorAllocation {
  private let affinity: Int
  /// The limit for all processes of the job on this machine, and the limit for each process.
  private let ofJob: Int
  private let ofTask: Int

  package init(affinity: Int, quota: Int?, environment: (String) -> String?) {
    self.affinity = affinity
    ofJob = min(quota ?? .max, environment("SLURM_CPUS_ON_NODE").flatMap { Int($0) } ?? .max)
    ofTask = environment("SLURM_CPUS_PER_TASK").flatMap { Int($0) } ?? .max
  }

  /// - Parameters:
  ///   - neighbours: The number of the job's processes on this machine, including this one.
  ///   - peers: The number of those processes that run on the same processors.
  package func threads(among neighbours: Int, withAffinity peers: Int) -> Int {
    max(1, min(affinity / peers, ofJob / neighbours, ofTask))
  }
}
