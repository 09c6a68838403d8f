import DistCheckKernel

/// Explains why an action has no instance with the arguments that a line gives.
struct MissingInstance {
  private static var maxShown: Int { 3 }
  /// The number of instances among which the nearest are looked for.
  private static var maxCompared: Int { 1_000 }

  private let tracker: LogTracker
  private let pattern: StepPattern
  private let number: Int
  private let state: [UInt64]
  private var action: ActionTable { tracker.shown.actions[number] }

  init(_ tracker: LogTracker, _ pattern: StepPattern, _ number: Int, in state: [UInt64]) {
    self.tracker = tracker
    self.pattern = pattern
    self.number = number
    self.state = state
  }

  var details: [String] {
    let outside = parametersOutsideConstants
    if !outside.isEmpty { return explain(outside) }

    guard let last = pattern.arguments.lastIndex(where: { $0 != .unknown }), let wanted = logged(last) else {
      return []
    }
    let (lack, others) =
      action.networkOffset != nil || action.choiceOffset != nil
      ? ("is not in flight", "in flight") : ("is not among the choices in this state", "that can be chosen")
    guard action.domains?.chosen == nil || !tracker.matcher.isWide(number, in: state) else {
      return ["\(Self.text(wanted)) \(lack)"]
    }
    let nearest = nearest(to: wanted, at: last)
    let list = nearest.map(Self.text).joined(separator: ", ")
    return [
      "\(Self.text(wanted)) \(lack)", nearest.isEmpty ? "there is none \(others)" : "the nearest \(others): \(list)",
    ]
  }

  /// A message with many entries would otherwise fill the screen.
  private static func text(_ value: Value) -> String {
    let text = value.description
    return text.count <= 300 ? text : text.prefix(299) + "…"
  }

  private func logged(_ parameter: Int) -> Value? {
    pattern.arguments[parameter].bytes.flatMap { tracker.describeArgument?($0, action.parameterTypes[parameter]) }
  }

  // MARK: Constant collections

  private var parametersOutsideConstants: [Int] {
    guard let finder = tracker.matcher.finders[number], let constants = action.domains?.constants else { return [] }
    return pattern.arguments.indices.prefix(constants.count).filter { parameter in
      guard let bytes = pattern.arguments[parameter].bytes, action.logged?.openParameters.contains(parameter) != true
      else { return false }
      return finder.position(of: bytes, at: parameter, in: state) == nil
    }
  }

  private func explain(_ outside: [Int]) -> [String] {
    let lacks = outside.compactMap { parameter in
      logged(parameter).map {
        "\(Self.text($0)) is not among the values that the specification lists for parameter \(parameter)"
      }
    }
    guard tracker.canOpenParameters, action.canTakeLoggedInstances,
      outside.allSatisfy({ action.domains?.constants[$0].substitute != nil })
    else { return lacks }

    let entries = tracker.system.actions.enumerated().compactMap { index, other -> String? in
      let open = (other.logged?.openParameters ?? []).union(index == number ? outside : [])
      return open.isEmpty ? nil : "\(String(reflecting: other.name)): \(open.sorted())"
    }
    return lacks + [
      "to take any value from the log, declare this in the mapping:",
      "  var openParameters: [String: [Int]] { [\(entries.joined(separator: ", "))] }",
    ]
  }

  // MARK: Values in the state

  /// The values that a parameter could take instead, beginning with those that have most in common with the logged one.
  private func nearest(to wanted: Value, at parameter: Int) -> [Value] {
    var others = pattern
    others.arguments[parameter] = .unknown
    var ordinals: [Int] = []
    tracker.matcher.forEachOrdinal(of: others, action: number, in: state) { ordinals.append($0) }

    let values = ordinals.prefix(Self.maxCompared).compactMap {
      action.arguments(state, $0).dropFirst(parameter).first
    }
    // A word that few values share, such as a request's id, says more than the name of a common message.
    let words = values.map(Self.words)
    let weights = Self.words(of: wanted).map { word in (word, 1 / Double(max(1, words.count { $0.contains(word) }))) }
    let scores = words.map { own in weights.reduce(0) { own.contains($1.0) ? $0 + $1.1 : $0 } }

    var nearest: [Value] = []
    for index in values.indices.sorted(by: { scores[$0] > scores[$1] }) where !nearest.contains(values[index]) {
      if nearest.count < Self.maxShown { nearest.append(values[index]) }
    }
    return nearest
  }

  private static func words(of value: Value) -> [Substring] {
    value.description.split { " ,:()[]{}→".contains($0) }
  }
}
