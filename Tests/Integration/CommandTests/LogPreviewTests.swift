import TestSupport
import Testing

/// Tests the first pass over a log, which determines the sizes for its mapping.
@Suite(.timed, .needs(.deep)) struct LogPreviewTests {
  private let workspace = try! Workspace()
  private let verify = """
    "$distcheck" verify '\(Checkout.root.path)/Examples/Logs/lock-server.swift' \
    --log '\(Checkout.root.path)/Examples/Logs/lock-server-python.swift'
    """

  /// The log is infinite, so the command ends only if it rejects the log for having too many names.
  @Test func tooManyNames() async throws {
    let outcome = try await workspace.shell(
      #"awk 'BEGIN { for (;;) print "{\"event\": \"Grant\", \"client\": \"c" n++ "\"}" }' | \#(verify)"#)
    #expect(
      outcome.code == 65 && outcome.errors.contains(":65536: client: the field has more than 65,535"), "\(outcome)")
  }

  @Test func timeRunsOut() async throws {
    let outcome = try await workspace.shell(
      "mkfifo log; exec 3<> log; \(verify) log --timeout 100ms", mostlyWaits: true)
    #expect(outcome.code == 20 && outcome.errors.contains("while reading the log to find the sizes"), "\(outcome)")
  }
}
