import ArgumentParser
import DistCheckDriver

/// The command supplies the option's help text.
protocol TimeLimited {
  static var timeoutHelp: String { get }
  var timeout: TimeoutOption<Self> { get }
}

extension TimeLimited {
  func limitCompilation() { CompilerWait.setLimit(timeout.limit?.duration) }
}

struct TimeoutOption<Command: TimeLimited>: ParsableArguments {
  @Option(
    name: .customLong("timeout"), help: ArgumentHelp(Command.timeoutHelp, valueName: "timeout"),
    transform: { try TimeLimit($0) })
  var limit: TimeLimit?
}

/// The command supplies the option's help text.
protocol StateLimited {
  static var maxStatesHelp: String { get }
}

struct MaxStatesOption<Command: StateLimited>: ParsableArguments {
  @Option(name: .customLong("max-states"), help: ArgumentHelp(Command.maxStatesHelp, valueName: "max-states"))
  var count: Int?

  func validate() throws {
    if let count, count < 1 { throw ValidationError("--max-states \(count): must be at least 1") }
  }
}

struct ThreadsOption: ParsableArguments {
  @Option(
    name: .customLong("threads"),
    help: ArgumentHelp("The number of threads to use. (default: one for each processor)", valueName: "threads"))
  var count: Int?
}

struct DistributedFlag: ParsableArguments {
  @Flag(
    name: .customLong("distributed"),
    help: "Share the search with the other processes that mpirun or srun has started, one per machine.")
  var isSet = false
}

struct MemoryOption: ParsableArguments {
  @Option(
    name: .customLong("memory"),
    help: ArgumentHelp(
      "The memory limit for states, such as 512M or 4G. (default: three quarters of the machine's memory)",
      valueName: "memory"), transform: { try MemorySize($0) })
  var size: MemorySize?
}

struct SeedOption: ParsableArguments {
  @Option(
    name: .customLong("seed"),
    help: ArgumentHelp(
      "The random seed. The same seed gives the same result. (default: a new seed for each run)",
      valueName: "seed"))
  var given: Int?

  func validate() throws {
    if let given, given < 0 { throw ValidationError("--seed \(given): must be at least 0") }
  }

  func choose() -> Int { given ?? Int.random(in: 0..<1_000_000_000) }
}
