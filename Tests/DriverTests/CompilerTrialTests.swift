import DistCheckDriver
import TestSupport
import Testing

@Suite(.timed) struct CompilerTrialTests {
  @Test(arguments: [
    ("6.3.1", "x86_64-unknown-linux-gnu", true),
    ("6.3.1", "aarch64-unknown-linux-gnu", false),
    ("6.3.1", "x86_64-unknown-linux-gnux32", false),
    ("6.3.0", "x86_64-unknown-linux-gnu", false),
  ])
  func aCompilerIsTestedForOneTarget(version: String, target: String, isTested: Bool) {
    let text = "Swift version \(version) (swift-\(version)-RELEASE)\nTarget: \(target)\n"
    #expect(CompilerTrial.isTested(versionText: text) == isTested)
  }

  @Test func aRenamedPassIsNoticed() async throws {
    let compiler = try #require(Toolchain.find("swiftc"))
    #expect(try await CompilerFeature.canDisable(Build.faultyPasses, in: compiler))
    #expect(try await !CompilerFeature.canDisable(Build.faultyPasses + ["dead-store-elim-renamed"], in: compiler))
  }
}
