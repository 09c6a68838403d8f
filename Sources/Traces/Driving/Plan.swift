import DistCheckJSON
import DistCheckKernel
import DistCheckReporting
import DistCheckRuntime

/// A request for the driver to take a step. It consists of an action name and arguments, so it has the same meaning in
/// every state and model.
package final class Step: Sendable {
  let action: String
  let arguments: [JSON]
  /// The line that is sent to the driver, including its line feed.
  let request: [UInt8]
  let hash: UInt64
  let actionHash: UInt64
  let isFault: Bool

  /// `verbatim` is the original text of the arguments, if they contain an integer that is too large for `JSON`.
  init(_ action: String, _ arguments: [JSON], isFault: Bool = false, verbatim: String? = nil) {
    self.isFault = isFault
    self.action = action
    self.arguments = arguments
    let line = JSONWriter.object([
      "action": JSON.string(action).description, "args": verbatim ?? JSON.array(arguments).description,
    ])
    request = Array((line + "\n").utf8)
    actionHash = fnv1a(action.utf8)
    hash = mix(actionHash, fnv1a(JSON.array(arguments).sorted().description.utf8) &+ (verbatim == nil ? 0 : 1))
  }

  /// Random draws are omitted, because the implementation makes its own.
  convenience init(_ choice: Path.Choice, in state: UnsafePointer<UInt64>, of system: borrowing TransitionSystem) {
    var values = system.actions[choice.action].arguments(state, choice.ordinal)
    if case .variant(ActionTable.drawn, _)? = values.last { values.removeLast() }
    let isFault = system.actions[choice.action].fault(of: choice.ordinal, in: state) != nil
    self.init(system.actions[choice.action].name, values.map { JSON($0) }, isFault: isFault)
  }

  convenience init?(_ value: Int, of reply: Reply) {
    let json = reply.json(value)
    guard let action = json["action"].string, json.without("action").without("args").without("fault").members.isEmpty,
      json["args"] == .null || json["args"] == .array(json["args"].array)
    else { return nil }
    let large = (value..<reply.next(value)).contains(where: reply.isLarge) ? reply.member("args", of: value) : nil
    self.init(action, json["args"].array, isFault: json["fault"] == true, verbatim: large.map(reply.string))
  }

  var title: String {
    arguments.isEmpty ? action : "\(action)(\(arguments.map { $0.string ?? $0.brief }.joined(separator: ", ")))"
  }
}

/// The sequence of requests that make up one test run.
package struct Plan {
  var seed: Int
  /// The index of an initial state.
  var initial: Int
  var steps: [Step] = []

  /// `state` is the initial state, in JSON.
  func reset(to state: String) -> String {
    JSONWriter.object(["reset": JSONWriter.object(["seed": "\(seed)", "initial": state])])
  }

  func requests(in system: TransitionSystem) -> [String] {
    [reset(to: system.plainInitial(initial).description)]
      + steps.map { String(decoding: $0.request.dropLast(), as: UTF8.self) }
  }
}

extension Plan {
  /// Converts an execution of `own` into a plan for `system`. The plan begins in the same initial state if `system` has
  /// that state.
  package init?(_ path: Path, of own: TransitionSystem, for system: TransitionSystem, seed: Int) {
    let steps = unlessFailing {
      (try? path.states(in: own)).map { zip(path.choices, $0).map { Step($0, in: $1, of: own) } }
    }
    guard let steps else { return nil }
    self.init(seed: seed, initial: system.index(ofInitial: own.plainInitial(path.initial)) ?? 0, steps: steps)
  }

  init(parsing text: String, for system: TransitionSystem) throws(Halt) {
    func refusal(_ line: Int, _ reason: String) -> Halt {
      .failed(.init(code: Status.notASpecification.rawValue, message: "--replay: line \(line + 1) \(reason)"))
    }

    let lines = text.drop { $0 == "\u{FEFF}" }.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      .enumerated()
      .filter { !$1.allSatisfy(\.isWhitespace) }.map { (number: $0, text: String($1)) }
    guard let (number, line) = lines.first, let first = JSON(parsing: line), let seed = first["reset"]["seed"].integer
    else {
      throw refusal(
        lines.first?.number ?? 0,
        #"must be a JSON reset request with an integer seed, such as {"reset": {"seed": 7, "initial": {…}}}"#)
    }
    guard let initial = system.index(ofInitial: first["reset"]["initial"]) else {
      throw refusal(number, "does not match any initial state of this model; check --model and -D")
    }

    self.init(seed: seed, initial: initial)
    let reply = Reply()
    for (number, line) in lines.dropFirst() {
      let step = Array(line.utf8).withUnsafeBytes { (try? reply.read($0)).flatMap { Step(0, of: reply) } }
      guard let step else {
        throw refusal(number, #"is not a valid step; expected JSON such as {"action": "Grant", "args": [1]}"#)
      }
      steps.append(step)
    }
  }
}

extension TransitionSystem {
  func plainInitial(_ index: Int) -> JSON { JSON(layout.value(at: initialStates[index])) }

  fileprivate func index(ofInitial json: JSON) -> Int? {
    initialStates.firstIndex { layout.value(at: $0).agrees(with: json) }
  }

  /// The initial state, and example arguments for each action. The examples come from a few random walks.
  package var exampleRequests: JSON {
    var found: [String: JSON] = [:]
    var random = RandomSource(seed: 0, walk: 0)
    let scan = SuccessorScan(self)
    defer { scan.deallocate() }

    for _ in 0..<30 {
      ignoringTraps {
        var state = initialStates[0]
        for _ in 0..<50 where isWithinConstraint(state) {
          let steps = scan.steps(from: state)
          for (choice, _) in steps where found[actions[choice.action].name] == nil {
            found[actions[choice.action].name] = .array(Step(choice, in: state, of: self).arguments)
          }
          if !steps.isEmpty { state = steps[random.below(steps.count)].target }
        }
      }
    }

    let names = isThin ? [] : actions.map(\.name)
    return .object([
      "state": plainInitial(0), "actions": .object(names.map { .init(key: $0, value: found[$0] ?? .null) }),
    ])
  }

  /// The name of the placeholder action in a thin specification. Such a specification has only properties, and the
  /// driver lists the possible steps.
  package static let driverSteps: String = "the driver's steps"
  var isThin: Bool { actions.contains { $0.name == Self.driverSteps } }
}
