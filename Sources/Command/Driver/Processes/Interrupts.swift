import CDistCheckCommand

/// Handles Ctrl-C and similar signals (SIGINT, SIGTERM and SIGHUP) from the command's first instruction on. The first
/// signal asks the foreground process to stop and report, and the second kills it.
package enum Interrupts {
  package static var count: Int { Int(cc_signal_count()) }

  /// Forwards signals to this process from now on, or to no process if it is 0.
  package static func forward(to process: pid_t) { cc_set_foreground(process) }

  /// Asks the foreground process to stop and report, as if the user had pressed Ctrl-C.
  package static func stopProgram() { cc_stop_foreground() }
}
