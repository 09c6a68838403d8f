import Foundation

/// Starts all of the store's processes, kills a replica now and then, and passes their log lines to the monitor.
struct Cluster {
  private let arguments: [String]
  private let pipe = Pipe()
  private var processes: [String: Process] = [:]

  init(folder: URL, seed: Int, isBuggy: Bool) throws {
    arguments = [folder.path, "--seed", "\(seed)"] + (isBuggy ? ["--bug"] : [])
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    for name in Node.all {
      try Data().write(to: folder.appending(path: "\(name).ndjson"))
      try? FileManager.default.removeItem(at: folder.appending(path: "\(name).json"))
    }
  }

  /// Runs until `count` lines have been logged, a line violates the specification, or the timeout expires.
  ///
  /// - Returns: Whether the specification allows every line, and no process has failed.
  mutating func run(lines count: Int, timeout: Duration) throws -> Bool {
    defer { kill(Node.all) }
    for name in Node.all { try start(name) }
    var lines = Lines(file: pipe.fileHandleForReading.fileDescriptor)
    var monitor = try Monitor()
    let deadline = ContinuousClock.now + timeout
    while monitor.lineCount < count, monitor.fits, .now < deadline, let line = lines.next(until: deadline) {
      try monitor.observe(line)
      switch monitor.lineCount % 100 {
      case 60: kill([Node.replicas[Int(drand48() * Double(Node.replicas.count))]])
      case 90: for name in Node.replicas where processes[name] == nil { try start(name) }
      default: break
      }
    }
    let failed = processes.filter { !$0.value.isRunning }.keys
    kill(Node.all)
    // The last lines that the processes logged are still in the pipe.
    while monitor.fits, let line = lines.next(until: .now) { try monitor.observe(line) }
    print(monitor.summary)
    for name in failed { print("\(name) has failed") }
    return monitor.fits && failed.isEmpty
  }

  private mutating func start(_ name: String) throws {
    let process = Process()
    process.executableURL = Bundle.main.executableURL
    process.arguments = arguments + ["--as", name]
    process.standardOutput = pipe.fileHandleForWriting
    try process.run()
    processes[name] = process
  }

  private mutating func kill(_ names: [String]) {
    let victims = names.compactMap { processes.removeValue(forKey: $0) }
    for process in victims { Foundation.kill(process.processIdentifier, SIGKILL) }
    for process in victims { process.waitUntilExit() }
  }
}
