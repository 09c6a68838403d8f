internal import CDistCheckEngine

/// The part of the machine that this process may use.
package enum Machine {
  /// The available memory in bytes.
  package static var memory: Int {
    min(Int(sysconf(Int32(_SC_PHYS_PAGES))) * Pages.size, ControlGroup.own.memory ?? .max)
  }

  /// The number of threads that can run in parallel, given the process's CPU affinity, its cgroup quota, and the CPUs
  /// of its Slurm job.
  package static var processors: Int { allocation.threads(among: 1, withAffinity: 1) }

  package static var allocation: ProcessorAllocation {
    ProcessorAllocation(affinity: Int(ce_processors()), quota: ControlGroup.own.processors) {
      getenv($0).map { String(cString: $0) }
    }
  }

  /// The process's CPU affinity as a string, which is the same for processes that are allowed to use the same
  /// processors.
  package static var affinity: String {
    lines(ofFile: "/proc/self/status").filter { $0.hasPrefix("Cpus_allowed:") }.joined()
  }

  /// The name of the processor, without its features. The features that Linux lists also depend on the kernel, the
  /// microcode and the firmware.
  package static var processorModel: String {
    processorIdentity.split(separator: "\n").filter { !$0.hasPrefix("flags") && !$0.hasPrefix("Features") }.joined()
  }

  /// The name of the processor and its features, or an empty string if the system does not report them.
  package static let processorIdentity: String = {
    #if canImport(Darwin)
      var name = [UInt8](repeating: 0, count: 256)
      var size = name.count
      sysctlbyname("machdep.cpu.brand_string", &name, &size, nil, 0)
      return String(decoding: name.prefix { $0 != 0 }, as: UTF8.self)
    #else
      let telling = ["model name", "flags", "CPU implementer", "CPU part", "CPU variant", "Features", "isa"]
      return lines(ofFile: "/proc/cpuinfo").prefix { !$0.isEmpty }
        .filter { line in telling.contains { line.hasPrefix($0) } }.joined(separator: "\n")
    #endif
  }()

  /// The peak memory use of this process, in bytes.
  package static var peakMemory: Int {
    // Prefer VmHWM, because on Linux the peak from getrusage includes that of the process that this one was forked
    // from.
    if let peak = status("VmHWM:") { return peak }
    var usage = rusage()
    getrusage(0, &usage)  // RUSAGE_SELF, whose type differs between C libraries
    #if canImport(Darwin)
      return usage.ru_maxrss
    #else
      return usage.ru_maxrss * 1024
    #endif
  }

  /// The current memory use of this process in bytes, or the peak if the system does not report the current use.
  package static var residentMemory: Int {
    let footprint = Int(ce_memory_footprint())
    return footprint > 0 ? footprint : peakMemory
  }

  package static func trimMemory() {
    // Only glibc has this function, and Swift does not import it.
    guard let symbol = loadedSymbol("malloc_trim") else { return }
    _ = unsafeBitCast(symbol, to: (@convention(c) (Int) -> CInt).self)(0)
  }

  /// An amount of memory in the status of this process, in bytes.
  private static func status(_ name: String) -> Int? {
    lines(ofFile: "/proc/self/status").first { $0.hasPrefix(name) }.flatMap { Int($0.filter(\.isNumber)) }
      .map { $0 * 1024 }
  }
}
