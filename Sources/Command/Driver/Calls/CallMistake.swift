import DistCheckReporting

/// A call of a construct that fits none of its overloads, judging only by its labels and the spelling of its arguments.
///
/// Swift's type checker can take minutes to say what is wrong with such a call. The sources are not parsed exactly, so
/// a mistake only counts if the compiler reports an error in the same call.
struct CallMistake {
  struct Repair {
    let text: String
    let token: Int
    let kind: Kind

    enum Kind { case parameterCount, order, label, argumentCount }
  }

  let call: CallSyntax
  /// The smallest change that would make the call fit, if one is enough.
  let repair: Repair?

  /// The mistakes of each source.
  static func all(in sources: [String]) -> [[CallMistake]] {
    CallSyntax.all(named: Set(Signature.all.keys), in: sources).map { calls in
      calls.compactMap { call in
        let repairs = Repairs(call: call, signatures: signatures(for: call, in: sources))
        return repairs.fit(call.arguments) ? nil : CallMistake(call: call, repair: repairs.first)
      }
    }
  }

  /// The closures of `On` take the values of a case, and before them the packet if there is one.
  private static func signatures(for call: CallSyntax, in sources: [String]) -> [Signature] {
    let all = Signature.all[call.name] ?? []
    guard call.name == "On", call.arguments.count > 2, call.arguments[2].label == nil,
      let name = call.arguments[2].words.last?.text, let count = payloadCount(ofCase: name, in: sources)
    else { return all }

    let hasPackets = sources.contains { $0[...].has("Packet") || $0[...].has("AddressedMessage") }
    return all.filter { [count + 1, hasPackets ? count + 2 : count + 1].contains($0.parameters.last?.parameterCount) }
  }

  /// Nil unless all declarations of a case with this name agree.
  private static func payloadCount(ofCase name: String, in sources: [String]) -> Int? {
    let counts = sources.map { SourceWord.all(in: $0, SourceTokens($0)) }.flatMap { words in
      words.indices.filter { words[$0].text == "case" }.flatMap { words[($0 + 1)...].statement.items }
        .filter { $0.first?.text == name }.map { $0.dropFirst().group.dropFirst().dropLast().items.count }
    }
    return Set(counts).count == 1 ? counts[0] : nil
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
      text: "\(closure) of \(call.name) \(wanted), but has \(given == 0 ? "none" : "\(given)")", token: argument.token,
      kind: .parameterCount)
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
        let all = zip(positions, call.arguments).filter {
          !$1.isFirstTrailing || [positions[early], positions[late]].contains($0)
        }
        .map(\.0).sorted().map(name).filter { $0 != "the value" }
        let order = all.contains(name(positions[early])) ? "; the order is \(all.joined(separator: ", "))" : ""
        return Repair(
          text: "\(name(positions[late])) must come before \(name(positions[early])) in \(call.name)\(order)",
          token: arguments[late].token, kind: .order)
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
        arguments[index].isLiteral = true
        return fit(arguments)
      }

      let fitting = known.filter(fits)
      let closest = argument.label.flatMap { Spelling.closest(to: $0, among: fitting) }
      let labels = closest.map { [$0] } ?? likeliest(of: fitting, for: argument)
      let list = labels.map { "\($0):" }.joined(separator: " or ")
      let text: String? =
        switch argument.label {
        case nil: labels.isEmpty ? nil : "this argument of \(call.name) needs a label: write \(list) before it"
        case let label? where closest == nil && fits(nil):
          "\(call.name) takes this argument without a label; remove \(label):"
        case let label?: labels.isEmpty ? nil : "\(call.name) cannot take \(label): here; write \(list)"
        }
      if let text { return Repair(text: text, token: argument.token, kind: .label) }
    }
    return nil
  }

  private func likeliest(of labels: [String], for argument: Argument) -> [String] {
    let isFairness = argument.words.prefix(2).contains { ["weak", "strong"].contains($0.text) }
    let usual = labels.filter((isFairness ? ["fairness"] : ["for", "each", "receiving", "losing", "then"]).contains)
    return usual.isEmpty ? labels : usual
  }

  // MARK: Missing and extra arguments

  private var missingArgument: Repair? {
    for signature in signatures.sorted(by: { $0.parameters.count < $1.parameters.count }) {
      for index in signature.parameters.indices.reversed() where !signature.parameters[index].isOptional {
        var shorter = signature
        shorter.parameters.remove(at: index)
        guard fit(call.arguments, [shorter]) else { continue }

        let parameter = signature.parameters[index]
        let isTrailing = parameter.parameterCount != nil && !call.arguments.contains(where: \.isFirstTrailing)
        let missing = isTrailing ? "its closure" : parameter.description
        return Repair(text: "\(call.name) needs \(missing)", token: call.tokens.lowerBound, kind: .argumentCount)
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
          token: call.arguments[start + count].token, kind: .label)
      }
    }

    for (index, argument) in call.arguments.enumerated().reversed() {
      var arguments = call.arguments
      arguments.remove(at: index)
      guard let label = argument.label, fit(arguments) else { continue }
      let modifier = call.name == "Model" ? "; a modifier follows the call, as in Model(…).\(label)(…)" : ""
      return Repair(
        text: "\(call.name) cannot take \(label): here\(modifier)", token: argument.token, kind: .argumentCount)
    }
    return nil
  }
}
