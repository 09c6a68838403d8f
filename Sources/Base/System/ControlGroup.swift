/// The limits that Linux sets for a process through its control groups, of version 1 or 2.
///
/// The limit of each enclosing group applies too. systemd, Slurm and Kubernetes often set it above the process's own
/// group.
package struct ControlGroup: Sendable {
  /// The memory limit in bytes, or nil if there is none.
  package private(set) var memory: Int?
  /// The share of processor time, rounded up to whole processors; nil without a limit.
  package private(set) var processors: Int?

  static let own = ControlGroup(root: "")

  /// - Parameter root: The folder that contains `proc` and `sys`.
  package init(root: String) {
    // Each line is `number:controllers:path`. Version 2 names no controllers.
    let groups = lines(ofFile: "\(root)/proc/self/cgroup")
      .map { $0.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false) }.filter { $0.count == 3 }
    func folders(of controller: Substring) -> [String] {
      let group = groups.first { $0[1].split(separator: ",", omittingEmptySubsequences: false).contains(controller) }
      let names = group?[2].split(separator: "/") ?? []
      // List the folder of every enclosing group, starting at the root. In a container, the process's own group may be
      // mounted as the root, in which case the deeper folders do not exist.
      return (0...names.count).map {
        "\(root)/sys/fs/cgroup/\(group?[1] ?? controller)/\(names.prefix($0).joined(separator: "/"))"
      }
    }

    let memoryFiles =
      folders(of: "").flatMap { ["\($0)/memory.max", "\($0)/memory.high"] }
      + folders(of: "memory").map { "\($0)/memory.limit_in_bytes" }
    memory = memoryFiles.flatMap(Self.numbers).min()

    let quotas =
      folders(of: "").map { Self.numbers("\($0)/cpu.max") }
      + folders(of: "cpu").map { Self.numbers("\($0)/cpu.cfs_quota_us") + Self.numbers("\($0)/cpu.cfs_period_us") }
    processors = quotas.filter { $0.count == 2 }.map { ($0[0] - 1) / $0[1] + 1 }.min()
  }

  /// The positive numbers in the first line of a file. `max` and -1 stand for no limit, and are left out.
  private static func numbers(_ path: String) -> [Int] {
    (lines(ofFile: path).first ?? "").split(separator: " ").compactMap { Int($0) }.filter { $0 > 0 }
  }
}
