import Foundation
import TestSupport
import Testing

/// Tests the contents, ownership and concurrent use of the cache folder.
@Suite(.timed) struct CacheFolderTests {
  let workspace: Workspace

  init() async throws {
    workspace = try Workspace()
    try workspace.write("counter.swift", Fixture.counter.source)
  }

  private var cache: String { workspace.folder.appending(path: "cache").path }
  private var environment: [String: String?] { ["DISTCHECK_CACHE": cache] }

  private func run() async throws -> Outcome {
    try await workspace.run("counter.swift", "--no-self-check", environment: environment)
  }

  /// The specification's cache entry. The cache may also have an entry for the library.
  private func entry() throws -> String {
    let entries = try workspace.entries().filter {
      try workspace.contents(of: "cache/\($0)/manifest").contains("counter.swift")
    }
    return try #require(entries.first)
  }

  private func expectHolds(_ outcome: Outcome) {
    #expect(outcome.code == 0)
    #expect(outcome.output.contains("counter: holds\n"))
  }

  @Test func filesOfTheUser() async throws {
    for number in 0..<220 { try workspace.write("cache/photo-\(number).jpg", "x") }
    try workspace.write("cache/work-thesis/thesis.tex", "precious")
    try workspace.write("cache/1abc/letter", "precious")
    let names = workspace.entries()
    let outcome = try await run()
    #expect(outcome.code == 64)
    #expect(
      outcome.errors.hasPrefix("distcheck: \(cache): contains photo-0.jpg, so it is not a distcheck cache; ")
    )
    #expect(outcome.errors.split(separator: "\n").count == 1)
    #expect(workspace.entries() == names)
    #expect(workspace.names(in: "cache/work-thesis") == ["thesis.tex"])
  }

  /// Beyond a thousand entries, the least recently used are evicted. Other files in the folder are kept.
  @Test func eviction() async throws {
    expectHolds(try await run())
    let real = try entry()

    // Other users must have no access to the folders that distcheck creates.
    for path in [cache, "\(cache)/\(real)"] {
      #expect(try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o700)
    }

    let manifest = try String(contentsOfFile: "\(cache)/\(real)/manifest", encoding: .utf8)
    let inputs = manifest.split(separator: "\n", maxSplits: 2, omittingEmptySubsequences: false)[2]
    var old: [String] = []
    for number in 0..<1010 {
      let inputs = "\(number)\n\(inputs)"
      let hash = inputs.utf8.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
      let name = String(hash, radix: 36)
      old.append(name)
      try workspace.write("cache/\(name)/manifest", "distcheck entry 1\nprogram 1 1\n\(inputs)")
      try workspace.write("cache/\(name)/program", "x")
      if number == 0 { try workspace.write("cache/\(name)/notes of the user", "precious") }
      try FileManager.default.setAttributes(
        [.posixPermissions: 0o700, .modificationDate: Date(timeIntervalSinceNow: -10_000 + Double(number))],
        ofItemAtPath: "\(cache)/\(name)")
    }
    // These look like cache entries, but are not.
    try workspace.write("cache/zzz/manifest", "distcheck entry 1\nprogram 1 1\nsomething else")
    try workspace.write("cache/zzz/program", "precious")
    try FileManager.default.setAttributes([.modificationDate: Date.distantPast], ofItemAtPath: "\(cache)/zzz")
    try workspace.write("counter.swift", Fixture.counter.source + "// changed\n")
    expectHolds(try await run())
    let names = workspace.entries()
    #expect(names.contains(real))
    #expect(old.filter { names.contains($0) }.count < 1010)
    #expect(old.suffix(990).allSatisfy { names.contains($0) })
    #expect(try workspace.contents(of: "cache/\(old[0])/notes of the user") == "precious")
    #expect(try workspace.contents(of: "cache/zzz/program") == "precious")
  }

  @Test func othersMayWriteThere() async throws {
    try FileManager.default.createDirectory(atPath: cache, withIntermediateDirectories: true)
    for mode in [0o777, 0o1777, 0o770] {
      try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: cache)
      let outcome = try await run()
      #expect(outcome.code == 64)
      #expect(
        outcome.errors.hasPrefix(
          "distcheck: \(cache): belongs to user \(geteuid()) and has mode \(String(mode, radix: 8)), so others "))
      #expect(workspace.entries().isEmpty)
    }
  }

  @Test(.needs(.root)) func ofAnotherUser() async throws {
    try FileManager.default.createDirectory(atPath: cache, withIntermediateDirectories: true)
    try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: cache)
    chown(cache, 12345, 12345)
    let outcome = try await run()
    #expect(outcome.code == 64)
    #expect(outcome.errors.contains("belongs to user 12345 and has mode 700, so others "))
  }

  /// If the cache folder is unusable, a temporary folder replaces it and is removed afterwards.
  @Test(arguments: Scale.first(1, of: ["/proc/distcheck", "/dev/null", "a file", "a\nb"]))
  func temporary(place: String) async throws {
    try workspace.write("a file", "mine")
    let temporary = workspace.folder.appending(path: "temporary")
    try workspace.write("temporary/.keep", "")
    let outcome = try await workspace.run(
      "counter.swift", "--no-self-check", environment: ["DISTCHECK_CACHE": place, "TMPDIR": temporary.path])
    expectHolds(outcome)
    #expect(outcome.errors.contains("cannot cache compiled specifications here: "))
    #expect(outcome.errors.hasSuffix("; using a temporary folder instead; set DISTCHECK_CACHE to choose a folder\n"))
    #expect(workspace.names(in: "temporary").filter { $0.hasPrefix("distcheck-") }.isEmpty)
    #expect(try workspace.contents(of: "a file") == "mine")
  }

  @Test(.needs(.deep)) func danglingLinks() async throws {
    expectHolds(try await run())
    let entry = workspace.folder.appending(path: "cache/\(try self.entry())")
    for file in [entry.appending(path: "program"), entry] {
      try FileManager.default.removeItem(at: file)
      try FileManager.default.createSymbolicLink(atPath: file.path, withDestinationPath: "/nonexistent/x")
      expectHolds(try await run())
      let type = try FileManager.default.attributesOfItem(atPath: file.path)[.type] as? FileAttributeType
      #expect(type != .typeSymbolicLink)
    }
    // For a symbolic link to the user's files, only the link is removed.
    try workspace.write("mine/program", "precious")
    try FileManager.default.removeItem(at: entry)
    try FileManager.default.createSymbolicLink(atPath: entry.path, withDestinationPath: "../mine")
    expectHolds(try await run())
    #expect(try workspace.contents(of: "mine/program") == "precious")
    // The cache folder itself can be a symbolic link.
    try FileManager.default.removeItem(atPath: cache)
    try FileManager.default.createSymbolicLink(atPath: cache, withDestinationPath: "elsewhere/cache")
    expectHolds(try await run())
    #expect(workspace.entries(in: "elsewhere/cache").contains(entry.lastPathComponent))
  }

  /// Ten concurrent runs succeed, both with an empty cache and with a damaged cache entry.
  @Test func tenAtOnce() async throws {
    // With no linker next to the compiler, a program needs no shared library from the cache.
    let real = try await workspace.shell("command -v swiftc").output.dropLast()
    try workspace.write("bin/swiftc", "#!/bin/sh\nexec '\(real)' \"$@\"\n", isExecutable: true)
    let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    let wrapped: [String: String?] = environment + ["PATH": "\(workspace.folder.path)/bin:\(path)"]

    expectHolds(try await workspace.run("counter.swift", "--no-self-check", environment: wrapped))
    let entry = workspace.entries()[0]
    try FileManager.default.copyItem(
      atPath: "\(cache)/\(entry)/program", toPath: workspace.folder.appending(path: "prebuilt").path)
    // A fake compilation makes all processes finish compiling at the same time.
    try workspace.write(
      "bin/swiftc",
      """
      #!/bin/sh
      [ "$1" = --version ] && exec '\(real)' --version
      \(Fixture.writingSIL)
      while [ $# -gt 0 ]; do [ "$1" = -o ] && output="$2"; shift; done
      touch arrived.$$
      until [ "$(ls arrived.* | wc -l)" -ge 10 ]; do sleep 0.05; done
      cp '\(workspace.folder.path)/prebuilt' "$output"
      """, isExecutable: true)

    for round in Scale.first(1, of: 0..<6) {
      if round % 2 == 0 { try FileManager.default.removeItem(atPath: cache) }
      if round % 2 == 1 {
        for name in workspace.entries() { try workspace.write("cache/\(name)/program", "damaged") }
      }
      let outcome = try await workspace.shell(
        """
        rm -f arrived.*
        for i in 1 2 3 4 5 6 7 8 9 10; do
          ( "$distcheck" counter.swift --no-self-check > out.$i 2>&1; echo $? > code.$i ) &
        done
        wait
        cat code.* | sort | uniq -c | tr -d ' '
        cat out.* | grep -v holds | grep distcheck:
        exit 0
        """,
        environment: wrapped)
      #expect(outcome.output == "100\n")
      #expect(workspace.entries().count == 1)
    }
  }
}
