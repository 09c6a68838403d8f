import DistCheckSystem
import TestSupport
import Testing

/// Reads cgroup files as systemd, Slurm, Kubernetes and Docker set them up.
@Suite(.timed) struct ControlGroupTests {
  private func group(_ own: String, _ files: [String: String]) throws -> ControlGroup {
    let workspace = try Workspace()
    try workspace.write("proc/self/cgroup", own + "\n")
    for (name, text) in files { try workspace.write("sys/fs/cgroup/\(name)", text + "\n") }
    return withExtendedLifetime(workspace) { ControlGroup(root: workspace.folder.path) }
  }

  @Test func theLeastLimitOfAllEnclosingGroupsCounts() throws {
    let group = try group(
      "0::/slurm/job_7/step:0",
      [
        "slurm/memory.max": "8000", "slurm/job_7/memory.max": "3000", "slurm/job_7/step:0/memory.max": "max",
        "slurm/other/memory.max": "1", "slurm/job_7/cpu.max": "max 100000", "slurm/cpu.max": "250000 100000",
      ])
    #expect(group.memory == 3000 && group.processors == 3)
  }

  @Test func throttlingCountsAsALimit() throws {
    #expect(try group("0::/a.service", ["a.service/memory.high": "500", "a.service/memory.max": "900"]).memory == 500)
  }

  @Test func firstVersion() throws {
    let group = try group(
      "5:cpuset:/x\n4:cpu,cpuacct:/pod/c\n3:memory:/pod/c\n0::/",
      [
        "memory/memory.limit_in_bytes": "9223372036854771712", "memory/pod/memory.limit_in_bytes": "4096",
        "cpu,cpuacct/pod/cpu.cfs_quota_us": "-1", "cpu,cpuacct/pod/cpu.cfs_period_us": "100000",
        "cpu,cpuacct/pod/c/cpu.cfs_quota_us": "10000", "cpu,cpuacct/pod/c/cpu.cfs_period_us": "100000",
      ])
    #expect(group.memory == 4096 && group.processors == 1)
  }

  @Test func aContainerSeesItsGroupAsTheRoot() throws {
    let group = try group("0::/docker/abc", ["memory.max": "2048", "cpu.max": "200000 100000"])
    #expect(group.memory == 2048 && group.processors == 2)
  }

  @Test func noLimits() throws {
    let group = try group("", [:])
    #expect(group.memory == nil && group.processors == nil)
  }
}
