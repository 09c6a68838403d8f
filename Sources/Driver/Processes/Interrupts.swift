import CDistCheckCommand

/// Ctrl-C, and what is like it: SIGINT, SIGTERM and SIGHUP, from the first instruction on. The process that is waited for is
/// asked to stop and report; at the second signal it is killed.
package enum Interrupts {
  package static var count: Int { Int(cc_signal_count()) }

  /// From now on signals go to this process; to none when it is 0.
  static func forward(to process: pid_t) { cc_set_foreground(process) }

  /// Asks the process that is waited for to stop and report, though nobody has pressed Ctrl-C.
  static func stopProgram() { cc_stop_foreground() }

  /// From now on a signal kills this group of processes, which has nothing to report.
  static func add(group: pid_t) { cc_add_group(group) }

  static func remove(group: pid_t) { cc_remove_group(group) }

  /// Kills a group of processes as a signal would, with the descendants of its leader.
  static func kill(group: pid_t) { cc_kill_group(group) }
}
