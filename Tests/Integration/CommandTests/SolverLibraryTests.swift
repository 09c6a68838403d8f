import TestSupport
import Testing

/// Tests which copy of Z3 is loaded, according to `distcheck doctor`.
@Suite(.timed, .needs(.tool("clang", isMandatoryInCI: true))) struct SolverLibraryTests {
  /// The fake libraries implement only the version query.
  @Test func theChosenCopyComesFirst() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "z3.c",
      """
      void Z3_get_version(unsigned *major, unsigned *minor, unsigned *build, unsigned *revision) { *major = MAJOR; }
      void Z3_eval_smtlib2_string(void) {}

      """)
    let made = try await workspace.shell(
      """
      make() { clang -shared -fPIC -o "$@" z3.c; }
      mkdir first second && make first/libz3.so.9.5 -DMAJOR=9 && make first/libz3.so.10.1 -DMAJOR=10 &&
        make second/libz3.so.11 -DMAJOR=11 && make other.so -DMAJOR=0 -DZ3_eval_smtlib2_string=other &&
        echo broken > first/libz3.so.12
      """)
    try #require(made.code == 0, "\(made.errors)")
    for (chosen, expected) in [
      ("", "10.0.0: for distcheck prove"), ("second/libz3.so.11", "11.0.0: for distcheck prove"),
      ("./missing.so", "DISTCHECK_Z3=./missing.so: cannot be loaded: "),
      ("./other.so", "DISTCHECK_Z3=./other.so: is not a Z3 library"),
    ] {
      // Without a compiler on PATH, `doctor` skips its trial compilation.
      let outcome = try await workspace.shell(
        "PATH=/nowhere LD_LIBRARY_PATH=first:second${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH} exec \"$distcheck\" doctor",
        environment: ["DISTCHECK_Z3": chosen])
      #expect(outcome.output.contains(expected), "\(outcome.output)")
    }
  }
}
