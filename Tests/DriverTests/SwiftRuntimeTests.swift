import DistCheckDriver
import Foundation
import TestSupport
import Testing

/// The cache finds out which Swift runtime a program loads, so that it notices an updated toolchain.
@Suite(.timed, .needs(.linux)) struct SwiftRuntimeTests {
  @Test func theRuntimeIsFoundInAnExecutable() throws {
    let program = try Data(contentsOf: Executable.url, options: .alwaysMapped)
    let identity = try #require(SwiftRuntime.identity(loadedBy: program))
    let parts = try #require(identity.wholeMatch(of: /(.*\/libswiftCore\.so) (\d+)/))
    let library = try Data(contentsOf: URL(fileURLWithPath: String(parts.1)), options: .alwaysMapped)
    #expect(Int(parts.2) == library.count)
  }

  @Test(arguments: [0, 5, 63, 64, 4096]) func aDamagedProgramHasNoRuntime(length: Int) throws {
    let beginning = Data(try Data(contentsOf: Executable.url, options: .alwaysMapped).prefix(length))
    #expect(SwiftRuntime.identity(loadedBy: beginning) == nil)
    #expect(SwiftRuntime.identity(loadedBy: beginning.prefix(6) + Data(repeating: 0xFF, count: length)) == nil)
  }
}
