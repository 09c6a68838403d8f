import Foundation
import Testing

/// Appends the time of each test case to the file that `DISTCHECK_TEST_TIMES` names.
///
/// The times that the runner prints include time spent waiting to run, so they do not show which tests are slow.
package struct Timed: SuiteTrait, TestTrait, TestScoping {
  package var isRecursive: Bool { true }

  private static let file = ProcessInfo.processInfo.environment["DISTCHECK_TEST_TIMES"].map {
    FileHandle(fileDescriptor: open($0, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o600))
  }

  package func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
  ) async throws {
    let time = try await ContinuousClock().measure(function)
    try Self.file?.write(contentsOf: Data("\(time / .seconds(1)) \(test.sourceLocation.fileID) \(test.name)\n".utf8))
  }
}

extension Trait where Self == Timed {
  package static var timed: Self { Timed() }
}
