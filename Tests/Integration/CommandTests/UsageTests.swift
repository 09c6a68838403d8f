import Foundation
import TestSupport
import Testing

/// A usage error gives exit code 64 and a one-line message. `OptionTests` covers the cases that can run in-process.
@Suite(.timed) struct UsageTests {
  @Test(arguments: [
    (["missing.swift"], "missing.swift: no such file or folder"),
    (["simulat", "counter.swift"], "simulat: no such command, file or folder; did you mean distcheck simulate?"),
    (
      ["outcomes", "counter.swift", "--goal", "peace"],
      "--goal: there is no Sometimes or Eventually property \"peace\"; the model has none"
    ),
    (
      ["new", "2nd"],
      "2nd: a specification's name must start with a letter, and contain only letters, digits and dashes"
    ),
  ])
  func refused(arguments: [String], message: String) async throws {
    let quoted = arguments.map { "'\($0)'" }.joined(separator: " ")
    let outcome = try await Library.workspace.shell("exec \"$distcheck\" \(quoted)")
    #expect(outcome.code == 64)
    #expect(outcome.errors == "distcheck: \(message)\n")
    #expect(outcome.output.isEmpty)
  }

  @Test func mistypedFile() async throws {
    let workspace = try Workspace()
    try workspace.write("lock.swift", "")

    let outcome = try await workspace.run("lokc.swift")
    #expect(outcome.code == 64)
    #expect(outcome.errors == "distcheck: lokc.swift: no such file or folder; did you mean lock.swift?\n")
  }

  @Test func unknownModel() async throws {
    let outcome = try await Library.run(.constants, "--model", "huge")
    #expect(outcome.code == 64)
    #expect(
      outcome.errors
        == "distcheck: constants.swift: there is no model named \"huge\"; the models are \"small\", \"blind\"\n")
    #expect(outcome.output.isEmpty)
  }

  @Test(arguments: [
    ("limit=9223372036854775808", "-D limit: \"9223372036854775808\" is not an integer"),
    ("byte=256", "-D byte: 256 is not in 0...255"),
    ("byte=-1", "-D byte: -1 is not in 0...255"),
    ("flag=1", "-D flag: \"1\" is not one of false, true"),
    ("color=blue", "-D color: \"blue\" is not one of red, green"),
    ("size=two", "-D size: \"two\" is not an integer"),
    ("size=65536", "-D size: 65536 is not in 0...65535"),
  ])
  func constant(setting: String, message: String) async throws {
    let outcome = try await Library.run(.constants, "-D", setting)
    #expect(outcome.code == 64)
    #expect(outcome.errors == "distcheck: \(message)\n")
  }

  @Test func unknownWitness() async throws {
    let outcome = try await Library.run(.constants, "--model", "small", "--witness", "nothing seen")
    #expect(outcome.code == 64)
    #expect(outcome.errors == "distcheck: --witness: small has no Sometimes property \"nothing seen\"\n")
  }

  @Test func severalModels() async throws {
    let outcome = try await Library.run(.verdicts, "--model", "holds", "--model", "deadlock", "--json")
    let names = outcome.output.split(separator: "\n").compactMap { $0.firstMatch(of: /"model":"(.*?)"/)?.output.1 }
    #expect(names == ["holds", "deadlock"])
    #expect(outcome.code == 11)
    let missing = try await Library.run(.verdicts, "--model", "holds", "--model", "none")
    #expect(missing.code == 64)
    #expect(missing.errors.hasPrefix("distcheck: verdicts.swift: there is no model named \"none\"; the models are "))
  }
}
