import ArgumentParser
import DistCheckReporting

extension ExitCode {
  init(_ status: Status) { self.init(status.exitCode) }
}
