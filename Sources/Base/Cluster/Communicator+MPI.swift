import DistCheckSystem

extension Communicator {
  /// How long a rank may be silent before it counts as dead.
  ///
  /// `DISTCHECK_MPI_PATIENCE` gives the time in seconds, and the default is 60. The result is nil if the variable holds
  /// anything other than a number from 1 to 86,400.
  private static var patience: Duration? {
    guard let text = getenv("DISTCHECK_MPI_PATIENCE").map({ String(cString: $0) }), !text.isEmpty else {
      return .seconds(60)
    }
    return Int(text).flatMap { 1...86_400 ~= $0 ? .seconds($0) : nil }
  }

  /// Starts MPI and connects to the other ranks. A process can do this only once.
  ///
  /// - Parameters:
  ///   - path: The MPI library to load; see `MPILibrary`.
  ///   - isInterrupted: Whether the user has asked to stop, in a process that catches signals.
  package static func join(
    library path: String, _ own: Introduction, isInterrupted: @escaping () -> Bool = { false },
    abandon: @escaping Abandon
  ) throws(ClusterError) -> Communicator {
    guard let patience else {
      throw ClusterError("DISTCHECK_MPI_PATIENCE: must be between 1 and 86400 seconds", code: 64)
    }
    let library = try MPILibrary(path: path)
    let launch = Launch.current

    // The other ranks may still be compiling the specification.
    let limit = patience * 10
    let deadline = Deadline(limit, or: isInterrupted) {
      let message =
        "not all ranks have joined within \(limit.components.seconds) s; "
        + "run `distcheck doctor` on each machine to check that it has MPI"
      abandon(launch.rank > 0 || isInterrupted() ? nil : ClusterError(message))
    }
    let transport: MPITransport
    do {
      defer { deadline.cancel() }
      transport = try MPITransport(library)
    }

    // Under the launcher of a different MPI implementation, each process sees a world of size 1.
    guard transport.size > 1 || launch.rank == 0 && launch.size ?? 1 == 1 else {
      try transport.close()
      throw ClusterError(
        "the launcher has started \(launch.size.map { "\($0)" } ?? "several") ranks, but \(library.version) sees "
          + "\(transport.size): they come from different MPI implementations; "
          + "set DISTCHECK_MPI to the mpicc that belongs to the launcher"
          + (getenv("SLURM_STEP_NUM_TASKS") == nil ? "" : ", or pass --mpi=pmix or --mpi=pmi2 to srun")
      )
    }
    let world = Communicator(transport, patience: patience, abandon: abandon)
    try world.introduce(own)
    return world
  }
}
