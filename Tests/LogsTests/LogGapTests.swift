import DistCheck
import DistCheckMessages
import DistCheckReporting
import TestSupport
import Testing

/// A log is accepted only if all of it was checked, and rejected only if a gap in the log cannot explain the mismatch.
@Suite(.timed) struct LogGapTests {
  private let verify: LockVerifier

  init() throws { verify = try LockVerifier() }

  private func line(_ step: String, _ client: String, _ more: String = "") -> String {
    #"{"step":"\#(step)","client":"\#(client)"\#(more.isEmpty ? "" : ",")\#(more)}"# + "\n"
  }

  private let cut: String = "{\"step\":\"Gi\n"

  @Test func oneNoteAllowsAllGaps() throws {
    let logs = [line("Take", "a", #""t":1"#) + line("Give", "a", #""t":2"#) + cut, line("Take", "b", #""t":3"#)]
    let report = try verify(logs[0], logs[1], "")
    #expect(report.notes.last?.hasSuffix("--allow unused-order --allow missing-lines --allow cut-off") == true)
    #expect(try verify(logs[0], logs[1], "", allowing: [.unusedOrder, .missingLines, .cutOff]).verdict == .accepted)
    #expect(throws: (any Error).self) { try verify("", "", allowing: [.missingLines]) }
    #expect(try verify(cut, allowing: [.cutOff]).verdict == .inconclusive)
  }

  @Test(arguments: ["Take a;Take a;\n", "Take a;Take b;\n", "Take a;Give a;\nTake b;\n"])
  func twoEventsWithoutALineFeed(rest: String) throws {
    let report = try verify("Take a;\nGive a;\n" + rest, pattern: #"(?<step>\w+) (?<client>\w+);"#)
    #expect(report.verdict == .inconclusive)
  }

  @Test func twoPrefixedEventsOnOneLineAreBothRead() throws {
    let first = "12:00:01 got " + line("Take", "a").dropLast() + "12:00:02 got "
    #expect(try verify(first + line("Give", "a")).verdict == .accepted)
    #expect(try verify(first + line("Take", "b")).verdict == .rejected)
  }

  @Test func aLineAboutWhichTheMappingSaysNothing() throws {
    let silent = LockLog { line, event in if line["step"].isPresent { try LockLog().read(line, &event) } }
    let log = line("Take", "a") + "{\"msg\":\"heartbeat\"}\n" + line("Take", "b")
    let report = try verify(log, by: silent)
    #expect(report.verdict == .inconclusive && report.hasNote("starting at a:2"))
    #expect(try verify(log, by: silent, allowing: [.unmappedLines]).verdict == .accepted)
  }

  @Test(arguments: [LogOrder.file, .partial()]) func eventsThatOnlyAClockShows(order: LogOrder) throws {
    func report(_ take: Int, _ give: Int, seen: Int, between: String = "") throws -> VerificationReport {
      let own = line("Take", "a", #""clock":{"a":\#(take)}"#) + between + line("Give", "a", #""clock":{"a":\#(give)}"#)
      return try verify(own + line("Take", "b", #""clock":{"a":\#(seen),"b":1}"#), by: LockLog(order: order))
    }
    #expect(try report(1, 2, seen: 2).verdict == .accepted)
    #expect(try report(1, 3, seen: 3, between: #"{"client":"a","clock":{"a":2}}"# + "\n").verdict == .accepted)
    for (missing, found) in try [report(2, 3, seen: 3), report(1, 3, seen: 3), report(1, 2, seen: 3)].enumerated() {
      #expect(found.verdict == .inconclusive && found.hasNote("event \(missing + 1) of a"))
    }
  }

  @Test(arguments: [#""t":N"#, #""clock":{"a":N}"#]) func anOrderThatContradictsTheFile(field: String) throws {
    let log = line("Take", "a", field.replacing("N", with: "2")) + line("Give", "a", field.replacing("N", with: "1"))
    #expect(try verify(log).hasNote("--allow unused-order"))
  }

  @Test(arguments: [Request.Verification.Strategy.breadth, .depth])
  func aCutLineStandsForAtMostOneStep(strategy: Request.Verification.Strategy) throws {
    let good = try verify(line("Take", "a") + cut + line("Take", "b"), strategy: strategy)
    #expect(good.verdict == .inconclusive && good.hasNote("--allow cut-off") && good.files[0].checked == 2)
    #expect(try verify(line("Take", "a") + cut + line("Give", "b"), strategy: strategy).rejection?.place.line == 3)
  }

  @Test func aCutLineMayStandForSeveralSteps() throws {
    let mapping = LockLog { line, event in
      try LockLog().read(line, &event)
      event.is(steps: event.step("Take"), event.step("Take"))
    }
    #expect(try verify(line("Take", "a") + cut + line("Give", "b"), by: mapping).verdict == .inconclusive)
  }

  @Test func aCutLineOfOneProcessCanExplainAnother() throws {
    let mapping = LockLog(order: .partial(skew: 0.1))
    let take = line("Take", "a", #""t":1"#)
    let other = line("Take", "b", #""t":3"#)
    let report = try verify(take + cut, other, by: mapping)
    #expect(report.verdict == .inconclusive && report.hasNote("may have been lost at a:2"))
    #expect(try verify(take + line("Give", "a", #""t":4"#) + cut, other, by: mapping).verdict == .rejected)
    #expect(try verify(take, other + cut, by: mapping).verdict == .rejected)
  }

  @Test func aLogThatMayBeCutBetweenLines() throws {
    let mapping = LockLog(order: .partial(skew: 0.1))
    let take = line("Take", "a", #""t":1"#)
    let other = line("Take", "b", #""t":3"#)
    let report = try verify(take, other, by: mapping)
    #expect(report.verdict == .rejected && report.hasNote("lost at the end of a; otherwise, pass --truncated"))
    #expect(try verify(take, other, by: mapping, isTruncated: true).verdict == .inconclusive)

    let longer = take + line("Give", "a", #""t":4"#)
    #expect(try !verify(longer, other, by: mapping).hasNote("--truncated"))
    #expect(try verify(longer, other, by: mapping, isTruncated: true).verdict == .rejected)
    #expect(try verify(take + other, isTruncated: true).verdict == .rejected)
    #expect(try verify(longer, isTruncated: true).verdict == .accepted)
  }

  @Test(arguments: [(#""clock":{"a":1}"#, #""clock":{"a":2,"b":1}"#), ("", #""receives":"m""#)])
  func anotherLogShowsACutBetweenLines(first: String, second: String) throws {
    for (own, other) in [(line("Take", "a", first), line("Take", "b", second)), ("", line("Give", "b", second))] {
      let report = try verify(own, other)
      #expect(report.verdict == .inconclusive && report.hasNote("a log seems to be cut off"))
      #expect(try verify(own, other, allowing: [.missingLines]).verdict == .rejected)
    }
  }

  @Test func aRotatedFileMayHaveLostItsEnd() throws {
    let names = ["r.log.1", "r.log"]
    #expect(try verify(line("Take", "a"), line("Take", "b"), names: names).hasNote("lost at the end of r.log.1"))
    #expect(try verify(line("Take", "a"), line("Take", "b"), names: names, isTruncated: true).verdict == .inconclusive)
  }

  @Test func aPrefixAloneMayBeAnEmptyLine() throws {
    let log = "web | " + line("Take", "a") + "web | \nweb | " + line("Take", "b")
    #expect(try verify(log).verdict == .rejected && verify(log).hasNote("after the prefix at a:2"))
    #expect(try verify(log, isTruncated: true).verdict == .inconclusive)
    #expect(try verify("web | " + line("Take", "a") + "web | ").files[0].cutOff?.line == 2)
  }

  @Test(arguments: [["9 | ", "10 | "], ["9:59:59 ", "10:00:00 "], ["12:00:01 12:00:01 ", "12:00:02 12:00:02 "]])
  func prefixesThatAreNotCut(prefixes: [String]) throws {
    #expect(try verify(prefixes[0] + line("Take", "a") + prefixes[1] + line("Give", "a")).verdict == .accepted)
  }

  @Test func aCutTimestampIsNoClockError() throws {
    let report = try verify("step=Take client=a t=11\nstep=Give client=a t=1", by: LockLog(order: .partial(skew: 0)))
    #expect(report.verdict == .inconclusive && report.files[0].cutOff?.line == 2)
  }

  @Test func textWithTheFieldsOfAnEvent() throws {
    let suspect = "{'step': 'Give', 'client': 'a'}\n"
    let log = line("Take", "a") + suspect + line("Take", "b")
    #expect(try verify(log).verdict == .inconclusive)
    #expect(try verify(log, allowing: [.missingLines]).verdict == .rejected)
    #expect(try verify(line("Take", "a") + line("Take", "b") + suspect).verdict == .rejected)
    #expect(try verify(line("Take", "a") + suspect).hasNote("--allow missing-lines"))
  }

  @Test func laterEventsShowThatALineWasCut() throws {
    let log = "Ta\nGive a\nTake a\n"
    #expect(try verify(log, pattern: #"(?<step>\w+) (?<client>\w+)"#).hasNote("may have been lost at a:1"))
  }

  @Test func rotationInTheMiddleOfALineLosesNothing() throws {
    let report = try verify(
      line("Take", "a") + "{\"step\":\"Ta", "ke\",\"client\":\"b\"}\n", names: ["a.log.1", "a.log"])
    #expect(report.verdict == .rejected && report.files[0].cutOff == nil)
  }
}
