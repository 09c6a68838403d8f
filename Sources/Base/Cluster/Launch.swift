import DistCheckSystem

/// The rank and size that `mpirun` or `srun` has put into the environment. They are known before MPI is loaded.
///
/// The values only decide which process prints until MPI is loaded. A search gets its rank and size from MPI itself.
package struct Launch: Equatable, Sendable {
  package var rank = 0
  /// The number of ranks, or nil if there is no launcher or the launcher does not report it.
  package var size: Int?

  /// The environment variables of each launcher. Slurm comes last, because an `mpirun` inside a Slurm job inherits
  /// Slurm's variables.
  private static let variables = [
    ("OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE"), ("PMI_RANK", "PMI_SIZE"),
    ("SLURM_PROCID", "SLURM_STEP_NUM_TASKS"),
  ]

  package static let current: Launch = {
    func number(_ name: String) -> Int? { getenv(name).flatMap { Int(String(cString: $0)) } }
    for (rank, size) in variables {
      if let rank = number(rank), let size = number(size) { return Launch(rank: rank, size: size) }
    }
    return Launch(rank: number("PMIX_RANK") ?? number("PMI_ID") ?? 0)
  }()
}
