import DistCheckMessages
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct ValueDriverTests {
  struct Board: Driver {
    var isThin: Bool = false
    /// If set, the driver reports this state after each step instead of its real state.
    var reported: [String: Any]?
    var state: JobBoard.State = JobBoard.State()

    mutating func reset(seed: Int, initial: LogValue) -> Reply {
      state = JobBoard.State()
      return reply(state)
    }

    mutating func take(_ action: String, _ arguments: [LogValue]) throws -> Reply {
      if action == "Fill" {
        try state.slots[arguments[0].integer] = arguments[1].integer
        return reply(state)
      }

      state.post(try arguments[0].string)
      var answer = reported.map(reply) ?? reply(state)
      if !isThin { answer["result"] = [state.last: state.load] }
      return answer
    }

    private func reply(_ shown: Any) -> Reply {
      isThin ? ["state": shown, "steps": [["action": "Post", "args": ["ab"]] as Reply]] : ["state": shown]
    }
  }

  struct Thin: Specification {
    typealias State = JobBoard.State

    var actions: Actions<State> { DriverSteps() }
    var properties: Properties<State> {
      Always("listed") { s in Set(s.jobs.keys) == s.seen }
      Always("posted once") { s in s.load != 1 || s.chain != .link("ab", .link("ab", .end)) }
    }
  }

  private let options: DriveOptions = DriveOptions(seed: 1, walks: 3)

  @Test func aFaithfulDriverAgrees() throws {
    let report = try drive(JobBoard(), Board(), options)
    #expect(report.agrees, "\(report)")
    #expect(report.partsNotCompared.isEmpty)
  }

  @Test func differencesNameTheElement() throws {
    let cases: [(state: [String: Any], text: String)] = [
      (["jobs": [String: Int]()], "no such key"), (["slots": [0, 7]], "in slots["), (["load": 0.25], "in load"),
      (["last": "c"], "in last"), (["seen": ["c"]], "in seen"), (["chain": "end"], "in chain"),
    ]
    for (state, text) in cases {
      let report = try drive(JobBoard(), Board(reported: state), options)
      #expect(!report.agrees && report.description.contains(text), "\(report)")
    }
  }

  @Test func aThinSpecificationReadsTheValues() throws {
    let report = try drive(Thin(), Board(isThin: true), options)
    #expect(!report.agrees && report.description.contains("posted once"), "\(report)")
  }

  @Test func malformedValues() throws {
    let cases: [(state: [String: Any], text: String)] = [
      (["seen": ["a", "a"]], #"the set contains "a" twice"#), (["last": 1], "1 is not a valid String"),
      (["jobs": ["a": ["tries": 1]]], #"state.jobs["a"]: the value is incomplete"#),
      (["jobs": [["a"]]], "is not a [key, value] pair"), (["load": "1"], "is not a valid Double"),
    ]
    for (state, text) in cases {
      let report = try drive(Thin(), Board(isThin: true, reported: state), options)
      #expect(report.description.contains(text), "\(report)")
    }
  }

  struct Keyed: Specification {
    struct Cell: Hashable { var row: Int }
    struct State: Variables {
      var numbers: [Int: Float] = [:]
      var cells: [Cell: Duration] = [:]
      var error: (any Error)?
    }

    var actions: Actions<State> { DriverSteps() }
    var properties: Properties<State> {
      Always("unread") { s in s.numbers != [-3: 0.1] || s.cells != [Cell(row: 1): .milliseconds(100)] }
    }
  }

  struct Constant: Driver {
    let state: [String: Any]

    func reset(seed: Int, initial: LogValue) -> Reply { ["state": state, "steps": [["action": "Wait"]]] }
    func take(_ action: String, _ arguments: [LogValue]) -> Reply { ["steps": [Int]()] }
  }

  @Test func keysOfOtherTypes() throws {
    let cases: [(state: [String: Any], text: String)] = [
      (["numbers": [-3: Float(0.1)], "cells": [Keyed.Cell(row: 1): Duration.milliseconds(100)]], "unread"),
      (["cells": ["(row: 1)": 0]], "as an array of [key, value] pairs"), (["error": "x"], "cannot be read from JSON"),
    ]
    for (state, text) in cases {
      let report = try drive(Keyed(), Constant(state: state), options)
      #expect(report.description.contains(text), "\(report)")
    }
  }
}
