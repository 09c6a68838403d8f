import DistCheckKernel

extension [Report.Remark] {
  /// The remark that a deadlock may be hidden by steps that change nothing, if there is one.
  package var hiddenDeadlock: Report.Remark? { first { $0.text.hasPrefix(HiddenDeadlock.title) } }
}
