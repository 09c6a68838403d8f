import TestSupport

/// Runs a command once, however many tests read its output. Use it only for commands that write no files.
actor SharedOutcomes {
  private var tasks: [[String]: Task<Outcome, any Error>] = [:]

  /// - Parameter key: Everything that distinguishes the command from the others, such as its arguments.
  func outcome(for key: [String], run: @escaping @Sendable () async throws -> Outcome) async throws -> Outcome {
    let task = tasks[key] ?? Task { try await run() }
    tasks[key] = task
    return try await task.value
  }
}
