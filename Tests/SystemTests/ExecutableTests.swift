import DistCheckSystem
import Foundation
import TestSupport
import Testing

/// Links executables for other platforms with Zig, and compares their symbols with the output of `llvm-nm`.
@Suite(.timed) struct ExecutableTests {
  /// Zig would take most of a minute to compile its runtime libraries.
  static let link: String = "python3 -m ziglang build-exe -fno-compiler-rt -fno-ubsan-rt"

  /// Each case has a target, the address of the executable's headers, and the prefix of its symbol names.
  static let targets: [(String, UInt64, String)] = [
    ("aarch64-macos", 0x1_0000_0000, "_"), ("aarch64-linux-none -fPIE -fentry=main", 0x40, ""),
  ]

  @Test(.needs(.python(module: "ziglang", isMandatoryInCI: false), .tool("llvm-nm")), arguments: targets)
  func symbols(target: String, headers: UInt64, prefix: String) async throws {
    let workspace = try Workspace()
    try workspace.write(
      "a.c", "static int hidden(int x) { return x; }\nint data = 1;\nint main() { return hidden(data); }\n")
    let line = "\(Self.link) -fno-sanitize-c -fno-stack-protector -target \(target) a.c && llvm-nm --defined-only a"
    let listed = try await Outcome.of(URL(filePath: "/bin/sh"), ["-c", line], in: workspace.folder)
    try #require(listed.code == 0, "\(listed.errors)")
    let slide: UInt64 = 0x7000_0000
    let file = Array(try Data(contentsOf: workspace.folder.appending(path: "a")))
    let symbols = try #require(ExecutableSymbols(file, headers: headers + slide)).all
    for name in ["hidden", "data", "main"] {
      let line = try #require(listed.output.split(separator: "\n").first { $0.hasSuffix(" \(prefix)\(name)") })
      #expect(symbols.filter { $0.name == name }.map { $0.address - slide } == [UInt64(line.prefix(16), radix: 16)])
    }
  }

  /// A program without the standard library, which Linux does not have for macOS.
  private static let variables = """
    precedencegroup AssignmentPrecedence { assignment: true }
    public struct Wide { var a: Builtin.Int64, b: Builtin.Int64, c: Builtin.Int8 }
    @inline(never) func makeByte() -> Builtin.Int8 { Builtin.zeroInitializer() }
    @inline(never) func makeWide() -> Wide {
      Wide(a: Builtin.zeroInitializer(), b: Builtin.zeroInitializer(), c: makeByte())
    }
    var wide = makeWide()
    private var byte = makeByte()
    public struct Owner { static var shared = makeWide() }
    public func read() -> (Wide, Builtin.Int8, Wide) { (wide, byte, Owner.shared) }
    public func write(_ value: Wide) { wide = value; byte = value.c; Owner.shared = value }
    @_cdecl("main") public func main() {}
    """

  /// ELF records the true size of each variable, so the same source for Linux gives the expected sizes.
  @Test(
    .needs(.fullSize, .linux, .python(module: "ziglang"), .tool("llvm-nm")),
    arguments: [("arm64", "aarch64", "-O"), ("arm64", "aarch64", "-Onone"), ("x86_64", "x86_64", "-O")])
  func theVariablesOfAMachOFile(architecture: String, zigName: String, level: String) async throws {
    let workspace = try Workspace()
    try workspace.write("a.swift", Self.variables)
    func output(of line: String) async throws -> [[Substring]] {
      let outcome = try await Outcome.of(URL(filePath: "/bin/sh"), ["-c", line], in: workspace.folder)
      try #require(outcome.code == 0, "\(outcome.errors)")
      return outcome.output.split(separator: "\n").map { $0.split(separator: " ") }
    }
    let compile = "swiftc -frontend -c a.swift -parse-stdlib -parse-as-library -module-name Spec \(level)"
    let linux = try await output(of: "\(compile) -o linux.o && llvm-nm --defined-only --print-size linux.o")
    let macOS = try await output(
      of: """
        \(compile) -target \(architecture)-apple-macosx26.0 -o a.o &&
        \(Self.link) -target \(zigName)-macos -fallow-shlib-undefined a.o &&
        llvm-nm --defined-only a
        """)

    let slide: UInt64 = 0x7000_0000
    let file = Array(try Data(contentsOf: workspace.folder.appending(path: "a")))
    let found = try #require(ExecutableSymbols(file, headers: 0x1_0000_0000 + slide, onlyVariables: true)).variables
      .filter { $0.name.hasPrefix("$s") }.sorted { $0.address < $1.address }
    let expected = linux.filter { row in ["vp", "vpZ", "_Wz"].contains { row.last!.hasSuffix($0) } }

    // There are three variables and their tokens, and no metadata.
    #expect(expected.count == 6 && Set(found.map(\.name)) == Set(expected.map { String($0.last!) }))
    for variable in found {
      let size = try #require(expected.first { $0.last! == variable.name }.flatMap { Int($0[1], radix: 16) })
      let address = macOS.first { $0.last == "_\(variable.name)" }.flatMap { UInt64($0[0], radix: 16) }
      #expect(variable.address - slide == address && (size..<size + 16).contains(variable.size), "\(variable)")
    }
    #expect(zip(found, found.dropFirst()).allSatisfy { $0.address + UInt64($0.size) <= $1.address })

    for position in stride(from: 4, to: 1_500, by: 3) {
      var damaged = file
      damaged[position] = 0xFF
      _ = ExecutableSymbols(damaged, headers: 0, onlyVariables: true)
      #expect(ExecutableSymbols(Array(file.prefix(position)), headers: 0) == nil)
    }
  }

  /// The test uses 2 MB of stack, which is more than a thread gets by default on macOS or with musl.
  @Test func threadsHaveLargeStacks() {
    func depth(_ rest: Int) -> Int {
      var frame = InlineArray<1024, UInt8>(repeating: 1)
      return withUnsafeMutableBytes(of: &frame) { Int($0[rest % 1024]) + (rest > 1 ? depth(rest - 1) : 0) }
    }
    #expect(SystemThread.withLargeStack { depth(2_000) } == 2_000)
  }

  @Test func theMappingSymbolsOfArm64AreLeftOut() throws {
    let names = ["$x", "$d", "$x.12", "$d.", "$s4main", "$xy", "guard"]
    var strings: [UInt8] = [0]
    var table: [UInt8] = []
    for name in names {
      table += bytes(strings.count, size: 8) + bytes(0x1000, size: 8) + bytes(0, size: 8)
      strings += name.utf8
      strings.append(0)
    }

    // The file has an ELF header, section headers for the symbol table and the string table, and then both tables.
    var file = [UInt8](repeating: 0, count: 3 * 64)
    func put(_ value: Int, size: Int, at offset: Int) { file[offset..<offset + size] = bytes(value, size: size)[...] }
    put(0x0102_464C_457F, size: 6, at: 0)
    put(2, size: 2, at: 0x10)
    put(64, size: 8, at: 0x28)
    put(64, size: 2, at: 0x3A)
    put(2, size: 2, at: 0x3C)
    put(2, size: 4, at: 64 + 4)
    put(3 * 64, size: 8, at: 64 + 0x18)
    put(table.count, size: 8, at: 64 + 0x20)
    put(1, size: 4, at: 64 + 0x28)
    put(3 * 64 + table.count, size: 8, at: 128 + 0x18)

    let symbols = try #require(ExecutableSymbols(file + table + strings, headers: 0))
    #expect(symbols.all.map(\.name) == ["$s4main", "$xy", "guard"])
  }

  private func bytes(_ value: Int, size: Int) -> [UInt8] {
    (0..<size).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
  }

  @Test func otherFilesAreRefused() { #expect(ExecutableSymbols(Array("#!/bin/sh\n".utf8), headers: 0) == nil) }
}

extension ExecutableSymbols {
  fileprivate init?(_ file: [UInt8], headers: UInt64, onlyVariables: Bool = false) {
    let symbols = file.withUnsafeBytes { ExecutableSymbols($0, headers: headers, onlyVariables: onlyVariables) }
    guard let symbols else { return nil }
    self = symbols
  }
}
