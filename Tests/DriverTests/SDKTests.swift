import DistCheckDriver
import Foundation
import TestSupport
import Testing

@Suite(.timed) struct SDKTests {
  let workspace: Workspace

  init() throws { workspace = try Workspace() }

  private func finder(_ script: String) throws -> String {
    let path = workspace.folder.appending(path: "xcrun").path
    try workspace.write("xcrun", "#!/bin/sh\n\(script)\n")
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
    return path
  }

  @Test func theEnvironmentComesFirstAndThenXcodesOwnSDK() throws {
    let xcrun = try finder(
      #"if [ "$*" = "--sdk macosx --show-sdk-path" ]; then echo /Xcode.sdk; else echo /Tools.sdk; fi"#)
    #expect(try SDK.choose(environment: [:], finder: xcrun)?.flags == ["-sdk", "/Xcode.sdk"])
    #expect(try SDK.choose(environment: ["SDKROOT": ""], finder: xcrun)?.path == "/Xcode.sdk")
    #expect(try SDK.choose(environment: ["SDKROOT": "/usr"], finder: xcrun)?.path == "/usr")
    #expect(try SDK.choose(environment: [:], finder: nil) == nil)
  }

  @Test func aMissingSDKIsAnError() throws {
    let xcrun = try finder("echo 'no developer tools' >&2; exit 1")
    let error = #expect(throws: CommandError.self) { try SDK.choose(environment: [:], finder: xcrun) }
    #expect(error?.message.contains("finds no SDK (no developer tools)") == true)
    #expect(throws: CommandError.self) { try SDK.choose(environment: ["SDKROOT": "/no/such.sdk"], finder: nil) }
  }

  @Test func anUpdateInPlaceChangesTheCacheKey() throws {
    let sdk = try #require(try SDK.choose(environment: ["SDKROOT": workspace.folder.path], finder: nil))
    try workspace.write("SDKSettings.json", #"{"Version": "26.4"}"#)
    let before = sdk.identity
    try workspace.write("SDKSettings.json", #"{"Version": "26.5"}"#)
    #expect(sdk.identity != before)
  }
}
