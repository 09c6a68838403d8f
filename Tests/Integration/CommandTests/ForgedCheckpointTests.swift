import Foundation
import TestSupport
import Testing

/// Tests checkpoints with valid checksums but wrong numbers, and checkpoints that another user could have written.
@Suite(.timed) struct ForgedCheckpointTests {
  private let workspace: Workspace

  init() async throws {
    try await Library.compiled.wait(for: .long)
    workspace = try Workspace(in: Library.workspace)
  }

  private var file: URL { workspace.folder.appending(path: "saved/checkpoint") }

  /// Appends the two checksums that end a checkpoint, computed from the documented format.
  private func sealed(_ body: [UInt64]) -> Data {
    var first: UInt64 = 0
    var second: UInt64 = 0x6A09_E667_F3BC_C908
    for word in body {
      let product = ((first &+ 0x9E37_79B9_7F4A_7C15) ^ word).multipliedFullWidth(by: 0xD6E8_FEB8_6659_FD93)
      first = product.high ^ product.low
      second = (second ^ word) &* 0x9FB2_1C65_1E98_DF25
      second ^= second >> 28
    }
    return (body + [second, first]).withUnsafeBytes { Data($0) }
  }

  /// The length of the header, in words.
  private func beginning(of body: [UInt64]) -> Int {
    var place = 3
    for _ in 0..<body[2] { place += 1 + (Int(body[place]) + 7) / 8 }
    let actions = Int(body[place + 3])
    place += 1 + Int(body[place])
    place += 1 + (Int(body[place]) + 7) / 8 + 5
    return place + 6 + 3 * actions
  }

  private func words(_ data: Data) -> [UInt64] {
    data.withUnsafeBytes { bytes in
      (0..<data.count / 8).map { bytes.loadUnaligned(fromByteOffset: $0 * 8, as: UInt64.self) }
    }
  }

  /// Changing any number in the header must be refused or harmless. The test also changes a number in the stored
  /// states. A change that gives another valid state cannot be detected, but must not be reported as a distcheck bug.
  @Test(arguments: ["narrow", "wide"])
  func numbers(model: String) async throws {
    let size = Scale.isNightly ? "-D nodes=3 -D limit=60" : "-D limit=5"
    let search = "../long.swift --model \(model) \(size)"
    let whole = try #require(Numbers(try await workspace.search("\(search) --json")))
    let first = try await workspace.searchUntilTimeout("\(search) --checkpoint saved")
    try #require(first.code == 20)

    let intact = try Data(contentsOf: file)
    let body = Array(words(intact).dropLast(2))
    try #require(sealed(body) == intact)

    var random = SplitMix64(seed: model.count)
    // The header has the notes, the identity, the spill data, the counters, the coverage and the
    // lengths of two witnesses.
    let head = beginning(of: body)
    for _ in Scale.first(6, of: 0..<60) {
      let place = Int.random(in: 2..<(random.chance(0.5) ? head : body.count), using: &random)
      let word: UInt64 = body[place]
      let bit: UInt64 = 1 << (random.next() % 64)
      let others: [UInt64] = [0, word &+ 1, word &- 1, 1 << 63, 1 << 40, .max >> 1, word ^ bit]
      var forged = body
      forged[place] = others.randomElement(using: &random)!
      if forged == body { continue }

      try FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      try sealed(forged).write(to: file)
      let outcome = try await workspace.search("resume saved --json --threads 1 --timeout 300s")

      if outcome.code == 64 {
        #expect(outcome.errors.split(separator: "\n").count == 1)
        #expect(try words(Data(contentsOf: file)) == words(sealed(forged)), "it is not touched")
      } else if place >= head, [0, 20, 75].contains(outcome.code) {
        continue
      } else if let numbers = Numbers(outcome) {
        // Some counts, such as action coverage, cannot be cross-checked, so forging them goes undetected.
        #expect(
          numbers.ignoringTallies() == whole.ignoringTallies(),
          "word \(place) of \(body.count): \(body[place]) became \(forged[place])")
      } else {
        Issue.record("word \(place) of \(body.count): \(body[place]) became \(forged[place]): \(outcome)")
      }
    }
  }

  /// Resuming compiles and runs the file that the checkpoint names, so it matters who wrote the checkpoint.
  @Test func ofOthers() async throws {
    let first = try await workspace.searchUntilTimeout("../long.swift \(Long.narrow) --checkpoint saved")
    #expect(first.code == 20)
    try FileManager.default.setAttributes([.posixPermissions: 0o666], ofItemAtPath: file.path)
    let refused = try await workspace.run("resume", "saved")
    #expect(refused.code == 64)
    #expect(refused.errors.contains("saved/checkpoint: belongs to user \(geteuid()) and has mode 666; resuming would "))
    let outcome = try await workspace.search("resume saved --trust --json")
    #expect(Numbers(outcome)?.distinct == Long.states)
  }

  @Test(.needs(.root)) func ofAnotherUser() async throws {
    #expect(try await workspace.search("../long.swift --model narrow --max-depth 3 --checkpoint saved").code == 20)
    try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: file.path)
    chown(file.path, 12345, 12345)
    let refused = try await workspace.run("resume", "saved")
    #expect(refused.code == 64)
    #expect(refused.errors.contains("belongs to user 12345 and has mode 644; resuming would "))
    let trusted = try await workspace.search("resume saved --trust --json")
    #expect(trusted.report?["stopReason"] as? String == "max-depth")
  }

  /// A checkpoint is refused if its notes contain arguments that distcheck would never store.
  @Test func notes() async throws {
    let first = try await workspace.searchUntilTimeout("../long.swift \(Long.narrow) --checkpoint saved")
    #expect(first.code == 20)

    let intact = Array(words(try Data(contentsOf: file)).dropLast(2))
    for argument in ["--help", "-h", "--version", "--replay=x", "../long.swift", "--self-check"] {
      try await expectRefusal(of: intact, withNote: argument)
    }
  }

  private func expectRefusal(of intact: [UInt64], withNote argument: String) async throws {
    var body = intact
    body[2] += 1
    let bytes = Array(argument.utf8)
    var note = [UInt64(bytes.count)]
    for start in stride(from: 0, to: bytes.count, by: 8) {
      note.append(bytes[start...].prefix(8).reversed().reduce(0) { $0 << 8 | UInt64($1) })
    }
    // Finds the position just before the first stored option.
    var place = 3
    for _ in 0..<2 { place += 1 + (Int(body[place]) + 7) / 8 }
    body.insert(contentsOf: note, at: place)
    try sealed(body).write(to: file)
    let outcome = try await workspace.run("resume", "saved")
    #expect(outcome.code == 64)
    #expect(
      outcome.errors == "distcheck: saved: the checkpoint records options that this version of distcheck cannot read\n")
    #expect(outcome.output.isEmpty)
  }

  @Test func namesThatBeginWithADash() async throws {
    try workspace.write("-x/dash.swift", Fixture.long.source.replacing("\"narrow\"", with: "\"--up\""))
    let first = try await workspace.shell(
      "cd ./-x && \"$distcheck\" dash.swift --model=--up -D limit=6 --checkpoint=-saved --timeout 200ms",
      environment: Hooks.pausing)
    #expect(first.code == 20)
    #expect(first.output.hasSuffix("    continue with: distcheck resume ./-saved\n"))
    let outcome = try await workspace.shell("cd ./-x && \"$distcheck\" resume --json -- -saved")
    #expect(Numbers(outcome)?.distinct == 7 * 7 * 7 * 7)
  }
}
