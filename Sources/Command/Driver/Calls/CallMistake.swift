import DistCheckReporting

/// A call of a construct that fits none of its overloads, judging only by its labels and the spelling of its arguments.
///
/// Swift's type checker can take minutes to say what is wrong with such a call. The sources are not parsed exactly, so
/// a mistake only counts if the compiler reports an error in the same call.
struct CallMistake {
  struct Repair {
    let text: String
    let token: Int
    /// Whether the compiler's own message tends to point elsewhere, so that advice which relies on it would mislead.
    var misleadsCompiler: Bool = false
  }

  let call: CallSyntax
  /// The smallest change that would make the call fit, if one is enough.
  let repair: Repair?

  /// The mistakes of each source.
  static func all(in sources: [String]) -> [[CallMistake]] {
    CallSyntax.all(named: Set(Signature.all.keys), in: sources).map { calls in
      calls.compactMap { call in
        let repairs = Repairs(call: call, signatures: Signature.all[call.name] ?? [])
        return repairs.fit(call.arguments) ? nil : CallMistake(call: call, repair: repairs.first)
      }
    }
  }
}

/// Tries small changes to a call, until one makes it fit.
private struct Repairs {
  typealias Argument = CallSyntax.Argument
  typealias Repair = CallMistake.Repair

  let call: CallSyntax
  let signatures: [Signature]

  func fit(_ arguments: [Argument], _ signatures: [Signature]? = nil) -> Bool {
    (signatures ?? self.signatures).contains { $0.matches(arguments).contains(where: \.miscountedClosures.isEmpty) }
  }

  var first: Repair? { parameterCount ?? order ?? label ?? missingArgument ?? extraArguments }

  private var parameterCount: Repair? {
    let choices = signatures.flatMap { $0.matches(call.arguments) }.map(\.miscountedClosures)
    // The overloads in which the guard passes a value to the effect are the rarer ones.
    func distance(_ closures: [(argument: Argument, given: Int, needed: Int)]) -> (Int, Int, Int) {
      (closures.count, closures.reduce(0) { $0 + abs($1.given - $1.needed) }, closures.reduce(0) { $0 + $1.needed })
    }
    guard let (argument, given, needed) = choices.min(by: { distance($0) < distance($1) })?.first else { return nil }

    let closure = argument.label.map { "the closure after \($0):" } ?? "this closure"
    let wanted = needed == 0 ? "takes no parameters" : "takes \(counted(needed, "parameter"))"
    return Repair(
      text: "\(closure) of \(call.name) \(wanted), but has \(given == 0 ? "none" : "\(given)")", token: argument.token)
  }

  // MARK: Order

  private var order: Repair? {
    for signature in signatures {
      for arguments in readings(of: signature) {
        guard let positions = positions(of: arguments, in: signature),
          let late = positions.indices.first(where: { index in positions[..<index].contains { $0 > positions[index] } }
          ),
          let early = positions.firstIndex(where: { $0 > positions[late] }),
          fit(positions.indices.sorted { positions[$0] < positions[$1] }.map { arguments[$0] }, [signature])
        else { continue }

        func name(_ position: Int) -> String { signature.parameters[position].description }
        let all = positions.sorted().map(name).filter { $0 != "the value" }.joined(separator: ", ")
        return Repair(
          text:
            "\(name(positions[late])) must come before \(name(positions[early])) in \(call.name); the order is \(all)",
          token: arguments[late].token, misleadsCompiler: true)
      }
    }
    return nil
  }

  /// The arguments, once with each label that the first trailing closure could stand for.
  private func readings(of signature: Signature) -> [[Argument]] {
    guard let index = call.arguments.firstIndex(where: \.isFirstTrailing) else { return [call.arguments] }
    return signature.parameters.filter { $0.parameterCount != nil }.map { parameter in
      var arguments = call.arguments
      arguments[index].label = parameter.label
      arguments[index].isFirstTrailing = false
      return arguments
    }
  }

  /// The parameter for each argument, whatever their order.
  private func positions(of arguments: [Argument], in signature: Signature) -> [Int]? {
    var positions: [Int] = []
    for argument in arguments {
      let free = signature.parameters.indices.filter {
        !positions.contains($0) && signature.parameters[$0].accepts(argument)
      }
      // A value without a label most likely continues the list before it.
      let following = argument.label == nil ? free.first { $0 - 1 == positions.last } : nil
      guard let position = following ?? free.first else { return nil }
      positions.append(position)
    }
    return positions
  }

  // MARK: Labels

  private var label: Repair? {
    let known: [String] = signatures.flatMap(\.parameters).compactMap(\.label).withoutRepetitions
    // A label that the construct does not have is the likeliest mistake.
    let indices = call.arguments.indices.filter { !call.arguments[$0].isFirstTrailing }
    let unknown = indices.filter { call.arguments[$0].label.map(known.contains) == false }

    for index in unknown.isEmpty ? indices : unknown {
      let argument = call.arguments[index]
      func fits(_ label: String?) -> Bool {
        var arguments = call.arguments
        arguments[index].label = label
        return fit(arguments)
      }

      let fitting = known.filter(fits)
      let closest = argument.label.flatMap { Spelling.closest(to: $0, among: fitting) }
      let labels = closest.map { [$0] } ?? mostUsual(fitting)
      let list = labels.map { "\($0):" }.joined(separator: " or ")
      let text: String? =
        switch argument.label {
        case nil: labels.isEmpty ? nil : "this argument of \(call.name) needs a label: write \(list) before it"
        case let label? where closest == nil && fits(nil):
          "\(call.name) takes this argument without a label; remove \(label):"
        case let label?: labels.isEmpty ? nil : "\(call.name) cannot take \(label): here; write \(list)"
        }
      if let text { return Repair(text: text, token: argument.token, misleadsCompiler: true) }
    }
    return nil
  }

  private func mostUsual(_ labels: [String]) -> [String] {
    let usual = labels.filter(["for", "each", "receiving", "losing", "then"].contains)
    return usual.isEmpty ? labels : usual
  }

  // MARK: Missing and extra arguments

  private var missingArgument: Repair? {
    for signature in signatures.sorted(by: { $0.parameters.count < $1.parameters.count }) {
      for index in signature.parameters.indices where !signature.parameters[index].isOptional {
        var shorter = signature
        shorter.parameters.remove(at: index)
        guard fit(call.arguments, [shorter]) else { continue }

        let parameter = signature.parameters[index]
        let isTrailing = parameter.parameterCount != nil && !call.arguments.contains(where: \.isFirstTrailing)
        let missing = isTrailing ? "its closure" : parameter.description
        return Repair(text: "\(call.name) needs \(missing)", token: call.tokens.lowerBound)
      }
    }
    return nil
  }

  private var extraArguments: Repair? {
    if let start = call.arguments.firstIndex(where: { $0.label == "for" }) {
      let end = call.arguments[(start + 1)...].firstIndex { $0.label != nil || $0.isClosure } ?? call.arguments.count
      for count in (1..<end - start).reversed() {
        let fewer = Array(call.arguments[..<(start + count)] + call.arguments[end...])
        guard signatures.contains(where: { !$0.matches(fewer).isEmpty }) else { continue }
        return Repair(
          text:
            "this \(call.name) can have at most \(count) after for:; combine some of them into a collection of tuples",
          token: call.arguments[start + count].token, misleadsCompiler: true)
      }
    }

    for (index, argument) in call.arguments.enumerated().reversed() {
      var arguments = call.arguments
      arguments.remove(at: index)
      guard let label = argument.label, fit(arguments) else { continue }
      return Repair(text: "\(call.name) cannot take \(label): here", token: argument.token)
    }
    return nil
  }
}
