import DistCheckJSON
import DistCheckKernel
import DistCheckMessages
import TestSupport
import Testing

@testable import DistCheckCommandLine

/// Tests the commands that a long or stopped search suggests.
@Suite(.timed) struct SuggestedCommandsTests {
  private func commands(_ line: String, _ values: ConstantValues = []) throws -> [String] {
    let sizes = [JSON.Member(key: "clients", value: 3), JSON.Member(key: "keys", value: 2)]
    let model = Event.ModelDescription(
      index: 0, name: "a b", specification: "A", sizes: .object(sizes),
      constants: .object([]), expectation: "holds", isSymmetric: false, failure: nil)
    let options = try CheckCommand.parse(line.split(separator: " ").map(String.init))
    let writer = SuggestedCommands(try CheckJob(options), path: "a.swift", model: model, values: values)
    return writer.completing([Suggestion(effect: "", options: ["--reduce"])]).map(\.command)
  }

  @Test func commandsKeepTheModelAndDropTheLimits() throws {
    let subject = "a.swift --model 'a b' --faults crash=1 --safety"
    #expect(
      try commands("a.swift --faults crash=1 --safety --symmetry --max-states 9 --timeout 1s", [("keys", "4")]) == [
        "distcheck \(subject) -D keys=4 --symmetry --reduce",
        "distcheck a.swift --model 'a b' -D clients=2... -D keys=2... --faults crash=1 --safety --symmetry --timeout 5m",
        "distcheck simulate \(subject) -D keys=4",
      ])
  }

  @Test func theSweepStartsFromTheSmallerModel() {
    func model(_ name: String, nodes: Int, isFixed: Bool, _ faults: String) -> Event.ModelDescription {
      var model = Event.ModelDescription(
        index: 0, name: name, specification: "A", sizes: .object([]),
        constants: .object(["nodes": .integer(nodes), "isFixed": .boolean(isFixed)]), expectation: "holds",
        isSymmetric: false, failure: nil)
      model.faults = faults
      return model
    }
    let models = [
      model("small", nodes: 3, isFixed: true, "partition=2"), model("other", nodes: 4, isFixed: false, "none"),
      model("large", nodes: 5, isFixed: true, "crash=1,partition=2"),
    ]
    #expect(
      models.withSmallerModels.map(\.sweepFromSmaller) == [
        nil, nil, ["--model", "small", "-D", "nodes=3...", "--faults", "crash=0...,partition=2"],
      ])
  }

  @Test func someModelsCannotShrink() throws {
    #expect(try commands("a.swift", [("clients", "1"), ("keys", "1")]).count == 2)
    #expect(try commands("a.swift --from start").count == 2)
  }
}
