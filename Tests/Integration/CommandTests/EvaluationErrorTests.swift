import Foundation
import TestSupport
import Testing

/// An evaluation error gives exit code 75, and the report shows its location and a trace.
@Suite(.timed) struct EvaluationErrorTests {
  /// Each case has a model, and the expected line, place and message of its error.
  private static let faults: [(String, Int, String, String)] = [
    ("guardOverflow", 33, "action Count", "arithmetic overflow"),
    ("always", 60, "property \"some\"", "arithmetic overflow"),
    ("step", 61, "property \"grows\"", "arithmetic overflow"),
    ("sometimes", 62, "property \"far\"", "arithmetic overflow"),
    ("constraint", 65, "state constraint", "arithmetic overflow"),
    ("mayStop", 66, "mayStop", "arithmetic overflow"),
    ("effect", 34, "action Effect(0)", "arithmetic overflow"),
    ("log", 35, "action Log(0)", "a log of capacity 1 is full (log)"),
    ("queue", 36, "action Queue", "a queue of capacity 2 is full (queue)"),
    ("dequeue", 37, "action Dequeue", "cannot dequeue from an empty queue"),
    ("bag", 38, "action Bag", "a bag of capacity 3 is full (bag)"),
    ("bagRemove", 39, "action BagRemove", "cannot remove an element that is not in the bag"),
    ("set", 40, "action Set", "a set of capacity 4 is full (set)"),
    ("network", 41, "action Network", "a network of capacity 5 is full (network)"),
    ("networkRemove", 43, "action NetworkRemove", "cannot remove a message that is not in the network"),
    ("index", 45, "action Index", "a log of length 0 has no entry at index 2"),
    ("identity", 47, "action Identity", "there is no identity 255; valid indices are 0 to 1"),
    ("precondition", 48, "action Precondition", "precondition failure: big"),
    ("division", 52, "action Division", "Division by zero"),
    ("unwrap", 53, "action Unwrap", "Unexpectedly found nil while unwrapping an Optional value"),
    ("array", 54, "action Array", "Index out of bounds"),
    ("conversion", 55, "action Conversion", "Not enough bits to represent the passed value"),
  ]

  @Test(.needs(.linux)) func eachErrorNamesItsPlace() async throws {
    let models = Self.faults.map { "--model \($0.0)" }.joined(separator: " ")
    let outcome = try await Library.run("faults.swift --no-self-check \(models)", on: .faults)
    #expect(outcome.code == 75)
    #expect(outcome.errors.isEmpty)

    for (model, line, place, message) in Self.faults {
      #expect(outcome.output.contains("\n  \(model): fails: \(place): \(message)\n"))
      #expect(outcome.output.contains("    faults.swift:\(line): \(place): \(message)\n    replay: "))
    }
  }

  @Test func trace() async throws {
    let outcome = try await Library.run(.faults, "--model", "log")
    #expect(
      outcome.stableOutput == """
        faults.swift
          log: fails: action Log(0): a log of capacity 1 is full (log)
            3 distinct, 4 generated, depth 3, TIME, MEMORY
              1. Initial state
                   n: 254
                   small: 2
                   log: []
                   queue: []
                   bag: {}
                   set: {}
                   network: {}
                   array: 0 for all
                   leader: nil
              2. Count
                   n: 254 → 255
              3. Log(0)
                   log: + 1
              4. Log(0)
                   the specification fails here
            faults.swift:35: action Log(0): a log of capacity 1 is full (log)
            replay: distcheck faults.swift --replay TOKEN
            hint: raise the capacity in the type of log: Log<2, …>
            hint: if log fills up at any capacity, also limit the search with a state constraint:
              func constraint(_ s: State) -> Bool { s.log.count <= 1 }

        """)
  }

  @Test func endlessRecursion() async throws {
    let outcome = try await Library.run(.faults, "--model", "recursion")
    #expect(outcome.code == 75)
    #expect(outcome.output.contains("action Recursion: stack overflow (infinite recursion?)\n"))
    #expect(outcome.errors.isEmpty)
  }

  @Test(.needs(.linux)) func initialState() async throws {
    let outcome = try await Library.run(.faults, "--model", "initial")
    #expect(outcome.code == 75)
    #expect(
      outcome.errors.hasPrefix(
        "distcheck: faults.swift:29: model \"initial\": the specification fails before its first step: arithmetic overflow"
      ))
    #expect(outcome.errors.split(separator: "\n").count == 1)
  }

  @Test func json() async throws {
    let outcome = try await Library.run(.faults, "--model", "index", "--json")
    #expect(outcome.code == 75)
    let report = try #require(try JSONSerialization.jsonObject(with: Data(outcome.output.utf8)) as? [String: Any])
    #expect(report["verdict"] as? String == "spec-error")
    let error = try #require(report["error"] as? [String: Any])
    #expect(error["message"] as? String == "a log of length 0 has no entry at index 2")
    #expect(error["place"] as? String == "action Index")
    #expect(error["line"] as? Int == 45)
    #expect(error.keys.sorted() == ["line", "message", "place", "trace"])
    let steps = try #require((error["trace"] as? [String: Any])?["steps"] as? [[String: Any]])
    #expect(steps.map { $0["title"] as? String } == ["Initial state", "Count", "Index"])
    #expect(steps.last?["state"] is NSNull)
  }
}
