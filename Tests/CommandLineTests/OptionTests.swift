import DistCheckDriver
import DistCheckJSON
import TestSupport
import Testing

@testable import DistCheckCommandLine

/// Tests the command lines that are refused before any file is read.
///
/// In a debug build, the parser validates all options on every call, which is slow. So a plain `swift test` tries only
/// some lines of the long lists, and CI tries them all.
@Suite(.timed) struct OptionTests {
  private func refusal(of line: String) throws -> String { try refusal(of: line) { try Command.parsed($0) } }

  /// Skips the root command, which would parse an invalid command line again. That is slow in a debug build.
  private func refusalOfCheck(_ options: String) throws -> String {
    try refusal(of: "a.swift \(options)") { try CheckCommand.parse($0) }
  }

  private func refusal(of line: String, by parse: ([String]) throws -> Any) throws -> String {
    let arguments = line.split(separator: " ").map(String.init)
    let error = try #require(throws: (any Error).self) { try parse(arguments) }

    let refusal = Main.refusal(for: error)
    #expect(refusal.status == .usage)
    return refusal.message
  }

  private static let refusedLines: [(String, String)] = [
    ("", "Missing expected argument '<paths> ...'"),
    ("check", "Missing expected argument '<paths> ...'"),
    ("--bogus a.swift", "Unknown option '--bogus'"),
    ("a.swift --model", "Missing value for '--model <model>'"),
    ("a.swift --max-states 0", "--max-states 0: must be at least 1"),
    ("a.swift --max-depth 0", "--max-depth 0: must be at least 1"),
    ("a.swift --max-depth many", "The value 'many' is invalid for '--max-depth <max-depth>'"),
    ("a.swift --timeout soon", "--timeout soon: write a time such as 90, 90s, 5m or 2h"),
    ("a.swift --timeout 0", "--timeout 0: write a time such as 90, 90s, 5m or 2h"),
    (
      "a.swift --lossy bits=33",
      "--lossy bits=33: must be bits=8 to bits=32, bitstate, or bitstate with a size such as 256M"
    ),
    (
      "a.swift --lossy bits=7",
      "--lossy bits=7: must be bits=8 to bits=32, bitstate, or bitstate with a size such as 256M"
    ),
    (
      "a.swift --lossy bitstate=0",
      "--lossy bitstate=0: must be bits=8 to bits=32, bitstate, or bitstate with a size such as 256M"
    ),
    (
      "a.swift --lossy bitstate=9999G",
      "--lossy bitstate=9999G: must be bits=8 to bits=32, bitstate, or bitstate with a size such as 256M"
    ),
    ("a.swift --list --self-check", "--list and --self-check cannot be used together"),
    ("a.swift --replay x --self-check", "--replay and --self-check cannot be used together"),
    ("a.swift --list --lossy bits=32", "--list and --lossy cannot be used together"),
    ("a.swift --replay x --lossy bits=32", "--replay and --lossy cannot be used together"),
    ("a.swift --list --replay x", "--list and --replay cannot be used together"),
    ("a.swift --list --timeout 1", "--list and --timeout cannot be used together"),
    ("a.swift --list --coverage", "--list and --coverage cannot be used together"),
    ("a.swift --list --symmetry", "--list and --symmetry cannot be used together"),
    ("a.swift --list -D n=1", "--list and -D cannot be used together"),
    ("a.swift --replay x --max-states 5", "--replay and --max-states cannot be used together"),
    ("a.swift --replay x --witness y", "--replay and --witness cannot be used together"),
    ("a.swift --strategy sideways", "--strategy sideways: must be breadth-first, depth-first or iterative-deepening"),
    ("a.swift --list --strategy depth-first", "--list and --strategy cannot be used together"),
    ("a.swift a.swift --model counter", "--model, -D, --replay and --with need a single specification"),
    ("a.swift --faults crash", "--faults crash: write none, a number up to 254, or kinds such as crash=1,loss=any"),
    ("a.swift --fewest-faults 0", "--fewest-faults 0: must be between 1 and 64"),
    ("new", "Missing expected argument '<name>'"),
    ("a.swift --direct-every 0", "--direct-every 0: must be at least 1"),
    ("a.swift --table-rows 0", "--table-rows 0: must be at least 1"),
    ("a.swift --timeout 1 --timeout=2", "--timeout: can be given only once"),
    ("fallacies a.swift --model a --model b", "--model: can be given only once"),
    ("graph a.swift --model a --model b", "--model: can be given only once"),
    ("outcomes a.swift --model a --model b", "--model: can be given only once"),
    ("a.swift --json --json", "--json: can be given only once"),
    ("a.swift --max-states 5 --max-depth 5 --max-states 6", "--max-states: can be given only once"),
  ]

  @Test(arguments: Scale.every(small: 10, of: refusedLines))
  func refused(line: String, message: String) throws {
    #expect(try refusal(of: line) == "\(message) (see distcheck --help)")
  }

  private static let linesRefusedByACommand: [(String, String)] = [
    ("a.swift --no-self-check --self-check", "--self-check and --no-self-check cannot be used together"),
    ("a.swift --no-self-check --list", "--list and --no-self-check cannot be used together"),
    ("a.swift --no-self-check --replay x", "--replay and --no-self-check cannot be used together"),
    ("a.swift --show leader --list", "--list and --show cannot be used together"),
    ("a.swift --continue", "--continue needs --checkpoint"),
    ("a.swift --checkpoint-every 1s", "--checkpoint-every needs --checkpoint"),
    ("a.swift --checkpoint c --checkpoint-every often", "--checkpoint-every often: write a time such as 30s or 5m"),
    ("a.swift a.swift --checkpoint c", "--checkpoint needs a single specification"),
    (
      "a.swift --lossy bitstate --checkpoint c",
      "--lossy and --checkpoint cannot be used together: a lossy search keeps only hashes of states"
    ),
    ("resume", "Missing expected argument '<folder>'"),
    ("prove a.swift --model a --model b", "--model: can be given only once"),
    ("log a.swift --length 0", "--length 0: must be at least 1"),
    ("log a.swift --tour --mutate", "--tour and --mutate cannot be used together"),
    ("log a.swift --tour --seed 1", "--tour is not random: leave out --seed"),
    ("log a.swift --max-states 5", "--max-states needs --tour"),
    ("simulate", "Missing expected argument '<path>'"),
  ]

  @Test(arguments: Scale.every(small: 8, of: linesRefusedByACommand))
  func refusedByACommand(line: String, message: String) throws {
    #expect(try refusal(of: line) == "\(message) (see distcheck --help)")
  }

  private static let refusedSimulations: [(String, String)] = [
    ("--walks 0", "--walks 0: must be at least 1"),
    ("--depth 0", "--depth 0: must be at least 1"),
    ("--depth 100001", "--depth 100001: must be at most 100,000"),
    ("--threads 0", "--threads 0: must be at least 1"),
    ("--threads 257", "--threads 257: must be at most 256"),
    ("--seed=-1", "--seed -1: must be at least 0"),
    ("--seed x", "The value 'x' is invalid for '--seed <seed>'"),
    ("--timeout soon", "--timeout soon: write a time such as 90, 90s, 5m or 2h"),
    (
      "--minimize",
      "--minimize chooses among the shortest counterexamples, which random walks do not find; use distcheck check"
    ),
    ("--change-points 3", "--change-points needs --strategy pct"),
    ("--strategy pct --change-points=-1", "--change-points -1: must be at least 0"),
    ("--strategy pct --change-points 1001", "--change-points 1001: must be at most 1,000"),
    ("--json --statistics", "--json already includes the statistics: leave out --statistics"),
    ("--json --full", "--json already includes whole states: leave out --full"),
  ]

  @Test(arguments: Scale.every(small: 4, of: refusedSimulations))
  func refusedSimulation(options: String, message: String) throws {
    let found = try refusal(of: "a.swift \(options)") { try SimulateCommand.parse($0) }
    #expect(found == "\(message) (see distcheck --help)")
  }

  @Test func unknownSimulationStrategy() throws {
    let message = try refusal(of: "simulate a.swift --strategy luck")
    #expect(message.contains("The value 'luck' is invalid for '--strategy <strategy>'"))
  }

  @Test(arguments: Scale.every(small: 4, of: ["much", "16", "0M", "-1G", "15M", "9999999T", "1.5", "M"]))
  func refusedMemory(size: String) throws {
    let message = try refusalOfCheck("--memory=\(size)")
    #expect(message == "--memory \(size): write an amount such as 512M or 4G, at least 16M (see distcheck --help)")
  }

  @Test(arguments: ["16M", "16m", "16MB", "16MiB", "16384K", "0.5G"])
  func acceptedMemory(size: String) throws {
    #expect(try Command.parsed(["a.swift", "--memory", size]) is CheckCommand)
  }

  @Test(arguments: Scale.every(small: 4, of: ["0/2", "3/2", "1", "a/b", "1/2/3"]))
  func refusedShard(shard: String) throws {
    #expect(try refusalOfCheck("--shard \(shard)").hasPrefix("--shard \(shard): "))
  }

  @Test(.needs(.fullSize)) func everyOptionThatTakesAListCanBeRepeated() throws {
    let commands = try #require(JSON(parsing: Command._dumpHelp()))["command"]["subcommands"].array
    for command in commands where command["commandName"] != "help" {
      func twice(isList: Bool) -> [String] {
        let options = command["arguments"].array.filter { ($0["isRepeating"] == true) == isList }
        let names = options.flatMap { $0["names"].array }.filter { $0["kind"] == "long" }
        let words = names.compactMap { $0["name"].string }.map { "--\($0)" }
        return [command["commandName"].string ?? ""] + words + words
      }
      try Repetitions.refuse(twice(isList: true))
      #expect(throws: CommandError.self) { try Repetitions.refuse(twice(isList: false)) }
    }
  }

  private static let conflicts: [(String, String)] = [
    ("--lossy bits=32 --storage full", "--lossy and --storage full"),
    ("--lossy bits=32 --checkpoint c", "--lossy and --checkpoint"),
    ("--lossy bits=32 --spill c", "--lossy and --spill"),
    ("--lossy bits=32 --minimize", "--lossy and --minimize"),
    ("--self-check --spill c", "--spill and --self-check"),
    ("--storage full --checkpoint c", "--checkpoint and --storage full"),
    ("--strategy depth-first --threads 2", "--strategy depth-first and --threads 2"),
    ("--strategy iterative-deepening --storage compact", "--strategy iterative-deepening and --storage compact"),
    ("--strategy depth-first --tables always", "--strategy depth-first and --tables always"),
    ("--fewest-faults 1 --witness goal", "--fewest-faults and --witness"),
    ("--fewest-faults 1 --exact", "--fewest-faults and --exact"),
    ("--distributed --reduce", "--distributed and --reduce"),
    ("--reduce --spill c", "--spill and --reduce"),
    ("--reduce --explain", "--reduce and --explain"),
    ("--tables always --network-sets always", "--tables always and --network-sets always"),
  ]

  /// Each option is passed to the search plan, and the error message names the option as the user wrote it.
  /// `SearchPlanTests` covers the rules for conflicts.
  @Test(arguments: Scale.every(small: 4, of: conflicts))
  func conflictingFeatures(options: String, names: String) throws {
    #expect(try refusalOfCheck(options).hasPrefix("\(names) cannot be used together: "))
  }

  @Test(arguments: [
    "--strategy depth-first --threads 1", "--strategy breadth-first --tables always", "--storage compact --spill a",
  ])
  func onlySomeValuesAreExcluded(options: String) throws {
    #expect(try Command.parsed(["a.swift"] + options.split(separator: " ").map(String.init)) is CheckCommand)
  }

  @Test(arguments: [
    ("n", "write -D name=value, -D name=3...6 or -D name=1,3,5"),
    ("=1", "write -D name=value, -D name=3...6 or -D name=1,3,5"),
    ("n=", "write -D name=value, -D name=3...6 or -D name=1,3,5"),
    ("n=5...3", "the range is empty"),
    ("n=1,,3", "the list has an empty value"),
    ("n=1...3,2", "a value is given twice"),
    ("n=1...600,601...1200", "a sweep can have at most 1,000 values"),
    ("n=1...1001", "a sweep can have at most 1,000 values"),
  ])
  func constant(setting: String, reason: String) throws {
    let error = try #require(throws: CommandError.self) { try ConstantSetting.all([setting]) }
    #expect(error.status == .usage && error.message == "-D \(setting): \(reason)")
  }

  @Test func aCommaInBracketsOrQuotesBelongsToTheValue() throws {
    #expect(try ConstantSetting(#"n=[1,2],{3},(a: 1, b: 2)"#).values == ["[1,2]", "{3}", "(a: 1, b: 2)"])
    #expect(try ConstantSetting(#"n="a,\"b]",c"#).values == [#""a,\"b]""#, "c"])
  }

  @Test(.needs(.fullSize)) func everyNameIsThatOfAnOption() {
    let help = Command.configuration.subcommands.map { $0.helpMessage(includeHidden: true) }.joined()
    let words = Set(help.split(whereSeparator: \.isWhitespace))
    #expect(OptionName.allCases.filter { !words.contains("\($0)") } == [])
  }

  /// A debug build of the argument parser checks this in every run, but CI turns its checks off.
  @Test func noCommandHasTwoOptionsWithOneName() throws {
    let commands = try #require(JSON(parsing: Command._dumpHelp()))["command"]["subcommands"].array
    #expect(commands.count >= Command.configuration.subcommands.count)
    for command in commands {
      let names = command["arguments"].array.flatMap { $0["names"].array }.map(\.description)
      #expect(Set(names).count == names.count, "\(command["commandName"])")
    }
  }

  @Test(.needs(.fullSize)) func groupsNameOnlyOptionsOfTheirCommand() {
    for case let command as any GroupsOptions.Type in Command.configuration.subcommands {
      let words = Set(command.helpMessage(includeHidden: true).split(whereSeparator: \.isWhitespace))
      #expect(command.helpGroups.flatMap(\.value).filter { !words.contains("\($0)") } == [], "\(command)")
    }
  }
}
