import DistCheckDriver
import Foundation
import TestSupport
import Testing

@Suite(.timed, .needs(.linux)) struct CommandErrorTests {
  @Test func aFileErrorIsPutInPlainWords() throws {
    let workspace = try Workspace()
    let file = workspace.folder.appending(path: "missing/file").path

    let error = try #require(throws: CocoaError.self) { try Data().write(to: URL(fileURLWithPath: file)) }
    #expect(CommandError(error).message == "\(file): No such file or directory")
  }
}
