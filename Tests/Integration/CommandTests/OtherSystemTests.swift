import TestSupport
import Testing

/// Tests the command on other kinds of system, which preloaded libraries simulate.
@Suite(.timed, .needs(.tool("clang", isMandatoryInCI: true), .file("/proc/self/cgroup"))) struct OtherSystemTests {
  private let workspace = try! Workspace()

  private func preloading(_ source: String, _ line: String) async throws -> Outcome {
    try workspace.write("mock.c", "#define _GNU_SOURCE\n" + source)
    return try await workspace.shell("clang -shared -fPIC mock.c -o mock.so && LD_PRELOAD=$PWD/mock.so \(line)")
  }

  /// Simulates macOS, where `madvise` does not zero pages. A spill must still clear the table, because stale entries
  /// would hide states.
  @Test(.needs(.deep)) func adviceKeepsTheContentsOfPages() async throws {
    try workspace.write(
      "grid.swift",
      """
      import DistCheck
      struct Grid: Specification {
        struct State: Variables { var x: UInt8 = 0, y: UInt8 = 0, z: UInt8 = 0 }
        var actions: Actions<State> {
          Action("X") { s in s.x = (s.x + 1) % 150 }
          Action("Y") { s in s.y = (s.y + 1) % 150 }
          Action("Z") { s in s.z = (s.z + 1) % 100 }
        }
        static var models: Models { Model("grid", Grid()).expects(.holds, distinctStates: 2_250_000) }
      }
      """)
    let outcome = try await preloading(
      "int madvise(void *address, unsigned long length, int advice) { return 0; }",
      "\"$distcheck\" grid.swift --optimize always --no-self-check --memory 16M --spill disk")
    #expect(outcome.code == 0 && outcome.output.contains(" on disk"), "\(outcome)")
  }

  /// Without a compiler on `PATH`, `doctor` skips its trial compilation.
  @Test func limitsOfTheOwnControlGroup() async throws {
    try workspace.write("proc/self/cgroup", "0::/slice/job\n")
    try workspace.write("sys/fs/cgroup/slice/memory.max", "400000000\n")
    try workspace.write("sys/fs/cgroup/slice/job/cpu.max", "50000 100000\n")
    try workspace.write("counter.swift", Fixture.counter.source)
    let outcome = try await preloading(
      """
      #include <dlfcn.h>
      #include <stdio.h>
      #include <string.h>
      FILE *fopen(const char *path, const char *mode) {
        FILE *(*own)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen");
        return own(path + (path[0] == '/' && strstr(path, "/cgroup") != NULL), mode);
      }
      """, "sh -c 'PATH=/nowhere \"$distcheck\" doctor; \"$distcheck\" counter.swift --json'")
    #expect(outcome.output.contains(/memory +300(\.0)? MB/) && outcome.output.contains(/processors +1:/), "\(outcome)")
    #expect(outcome.output.contains("\"threads\":1,"))
  }
}
