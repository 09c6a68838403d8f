import Foundation
import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct ColdCodeTests {
  /// `main` reaches `@far` only through a table, as Swift's runtime reaches a witness. It exits with 1 + 2 + 4 + 8 + 16.
  private let module = """
    ; ModuleID = 'test'

    @0 = private unnamed_addr constant i32 1
    @"a count" = internal global i32 2
    @shared = linkonce_odr hidden constant i32 4
    @table = global ptr @far

    define i32 @main() {
      %function = load volatile ptr, ptr @table
      %1 = call i32 %function(ptr null)
      %listed = call ptr @list()
      %2 = call i32 %listed()
      %3 = add i32 %1, %2
      ret i32 %3
    }

    define internal ptr @list() {
      ret ptr @closure
    }

    define internal i32 @closure() {
      %1 = call i32 @near(ptr null)
      ret i32 %1
    }

    define internal i32 @near(ptr %T) #0 {
      ret i32 16
    }

    define internal i32 @far(ptr %T) #0 {
      %1 = load i32, ptr @0
      %2 = load i32, ptr @"a count"
      %3 = load i32, ptr @shared
      %4 = call i32 @helper()
      %5 = add i32 %1, %2
      %6 = add i32 %3, %4
      %7 = add i32 %5, %6
      ret i32 %7
    }

    define private i32 @helper() {
      ret i32 8
    }

    attributes #0 = { noinline optnone }

    """

  private func split(_ text: String, minimumSize: Int = 1) -> ColdCode {
    ColdCode(splitting: text, minimumSize: minimumSize) {
      $0.has("@list(") ? .setup : $0.has("%T") ? .generic : .searching
    }
  }

  @Test func setupAndUncalledGenericFunctionsMove() throws {
    let code = split(module)
    let cold = try #require(code.cold)
    #expect(cold.matches(of: /define hidden \w+ @(\w+)/).map(\.1) == ["list", "far"])
    #expect(ModuleSymbols(code.hot).variables[ColdCode.addressList[...]]?.hasSuffix("[ptr @closure]") == true)
    #expect(code.hot.contains("define internal i32 @near("))
  }

  @Test func smallOrUnusualModulesStayWhole() {
    #expect(split(module, minimumSize: 10_000).hot == module)
    #expect(split("\n@own = thread_local global i32 0\n" + module).cold == nil)
  }

  #if os(Linux)
    @Test(.needs(.linux)) func thePartsLinkToTheSameProgram() async throws {
      let compiler = try #require(Toolchain.find("swiftc"))
      let clang = compiler.resolvingSymlinksInPath().deletingLastPathComponent().appending(path: "clang")
      let folder = FileManager.default.temporaryDirectory.appending(path: "generic-\(UUID().uuidString)")
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      defer { try? FileManager.default.removeItem(at: folder) }

      let code = split(module)
      try Data(code.hot.utf8).write(to: folder.appending(path: "a.ll"))
      try Data(#require(code.cold).utf8).write(to: folder.appending(path: "b.ll"))
      let built = try await Outcome.of(clang, ["-O2", "-w", "a.ll", "b.ll", "-o", "program"], in: folder)
      try #require(built.code == 0, "\(built.errors)")
      #expect(try await Outcome.of(folder.appending(path: "program"), [], in: folder).code == 31)
    }
  #endif
}
