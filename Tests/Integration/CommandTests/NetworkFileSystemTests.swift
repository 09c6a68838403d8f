import Foundation
import TestSupport
import Testing

/// Tests the cache and checkpoints on network file systems, which a preloaded library simulates.
@Suite(.timed, .needs(.tool("cc", isMandatoryInCI: true), .file("/proc/self/exe"))) struct NetworkFileSystemTests {
  private static let library = """
    #define _GNU_SOURCE
    #include <errno.h>
    #include <fcntl.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include <string.h>
    #include <sys/stat.h>
    #include <sys/syscall.h>
    #include <unistd.h>

    int flock(int file, int operation) {
      int hasLocks = strcmp(getenv("LOCKS"), "none");
      if (hasLocks && (fcntl(file, F_GETFL) & O_ACCMODE) != O_RDONLY) return syscall(SYS_flock, file, operation);
      errno = hasLocks ? EBADF : ENOLCK;
      return -1;
    }

    // Neither machine adds its first entry before the other is ready to.
    int rename(const char *from, const char *to) {
      const char *name = strrchr(from, '/');
      if (name != NULL && strstr(name, "/work-") != NULL) {
        mkdir(getenv("MACHINE"), 0700);
        while (access("a", F_OK) != 0 || access("b", F_OK) != 0) usleep(1000);
      }
      return renameat(AT_FDCWD, from, AT_FDCWD, to);
    }
    """

  @Test(arguments: ["none", "for writers"]) func twoMachinesCompileAtOnce(locks: String) async throws {
    let workspace = try Workspace()
    try workspace.write("mock.c", Self.library)
    try workspace.write("verdicts.swift", Fixture.verdicts.source)
    let outcome = try await workspace.shell(
      """
      cc -shared -fPIC -o mock.so mock.c || exit
      on() { MACHINE=$1 LD_PRELOAD=$PWD/mock.so "$distcheck" verdicts.swift --model holds --checkpoint saved-$1; }
      on a & on b && wait $!
      """, environment: ["LOCKS": locks, "DISTCHECK_CACHE": workspace.folder.appending(path: "cache").path])
    #expect(outcome.code == 0 && outcome.errors.isEmpty, "\(outcome)")
    #expect(!workspace.entries().isEmpty && !workspace.entries().contains { $0.contains("-") })
  }
}
