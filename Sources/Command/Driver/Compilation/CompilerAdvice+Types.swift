// Advice about a user's own types: those that hide a name of the library, and those that a state cannot hold.
extension CompilerAdvice {
  static func adviceForOwnType(_ error: CompilerMessage) -> Advice? {
    hiddenCall(error) ?? hiddenGenericType(error) ?? ownPacket(error) ?? concurrency(error) ?? noncopyableType(error)
  }

  // MARK: Hidden names

  /// The names with which the entries of a specification's lists and programs begin.
  private static let entryNames: Set<String> = [
    "Action", "Always", "Answer", "Assert", "Assume", "Await", "Branch", "Call", "Check", "Distribution", "Either",
    "Expected", "Handle", "Line", "Loop", "Model", "On", "Probability", "Procedure", "Quantile", "Receive", "Reply",
    "Role", "Routine", "Scenario", "Serve", "Show", "Step", "Steps", "Ticks", "Until", "View", "Watch",
  ]

  private static let genericTypeNames: Set<String> = [
    "Action", "Actions", "Bag", "Disk", "History", "ID", "Initial", "Log", "Map", "Method", "Network", "Packet",
    "Properties", "Queue", "Service", "Sessions", "Store", "Subset", "Table",
  ]

  /// A call such as `Step("name") { … }` fails in many ways if `Step` is the user's type, also inside its closures.
  private static func hiddenCall(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    let call = (0...error.index).last { index in
      guard entryNames.contains(code[index]), code.beginsEntry(at: index),
        let end = code[index + 1] == "(" ? code.partners[index + 1] : index
      else { return false }
      return error.index <= code.endOfClosures(after: end) && code.hidingType(named: code[index], at: index) != nil
    }
    return call.flatMap { hidden(at: $0, in: code) }
  }

  private static func hiddenGenericType(_ error: CompilerMessage) -> Advice? {
    guard error.text.contains(/^cannot specialize non-generic type|^generic type '\w+' specialized with too/),
      let use = (error.index - 1...error.index).last(where: { genericTypeNames.contains(error.code[$0]) }),
      error.code[use - 1] != "."
    else { return nil }
    return hidden(at: use, in: error.code)
  }

  private static func ownPacket(_ error: CompilerMessage) -> Advice? {
    guard error.text.contains(/'(?:send|broadcast)\(_:from:.* requires the types '(?:[^']*\.)?Packet' and/),
      error.code.declares("Packet")
    else { return nil }
    return Advice(
      "from: needs a network of the library's Packet, which your own Packet hides; rename your type to Body, and "
        + "declare the network's messages as Packet<Node, Body>; or call send(message) without from: and to:")
  }

  private static func hidden(at use: Int, in code: SourceTokens) -> Advice? {
    let name = code[use]
    guard let declaration = code.hidingType(named: name, at: use) else { return nil }
    return Advice(
      "your \(code[declaration - 1]) \(name) on line \(code.line(of: declaration)) hides the library's \(name); "
        + "rename your type, or write DistCheck.\(name) here", at: use)
  }

  // MARK: Concurrency and ownership

  private static func concurrency(_ error: CompilerMessage) -> Advice? {
    let pattern = /expecting synchronous function type|does not support concurrency|^(?:call to )?actor-isolated/
    guard error.text.contains(pattern) else { return nil }

    // The compiler blames the whole closure, so look for the line that awaits.
    let end = error.code[error.index] == "{" ? error.code.partners[error.index] : nil
    return Advice(
      "a step is atomic, so it cannot await or use an actor; move the logic into a struct with mutating methods, and "
        + "write one action for each part between two awaits; to test the actor itself, use a driver "
        + "(distcheck help drivers)",
      at: end.flatMap { (error.index..<$0).first { error.code[$0] == "await" } })
  }

  private static func noncopyableType(_ error: CompilerMessage) -> Advice? {
    let pattern =
      /has non-Copyable type '([^']*)'|'([^']*)' (?:\(aka '[^']*'\) )?(?:does not )?conform to (?:protocol )?'Copyable'/
    guard let (_, field, argument) = error.text.firstMatch(of: pattern)?.output, let name = field ?? argument else {
      return nil
    }
    return Advice(
      "a search copies states, so a state cannot hold the ~Copyable type \(name); move its fields and logic into a "
        + "copyable struct that \(name) wraps, and put that struct in the state; or test \(name) through a driver "
        + "(distcheck help drivers)")
  }
}

extension SourceTokens {
  /// Whether a token begins an entry of a list such as `actions`, or a statement of a program.
  fileprivate func beginsEntry(at index: Int) -> Bool {
    let braces = braces(around: index)
    guard let innermost = braces.first, ["(", "{"].contains(self[index + 1]),
      ["{", "}", ";"].contains(self[index - 1]) || self[index - 1] != "." && line(of: index - 1) < line(of: index),
      parameters(ofClosure: innermost) == nil
    else { return false }

    let lists = braces.compactMap(list(openedAt:))
    return lists.contains { $0 != "initial" } && !isInClosure(index, below: braces[braces.count - 1])
  }

  /// The token that names a type of the user's in its declaration, if that type is in scope at an index.
  fileprivate func hidingType(named name: String, at index: Int) -> Int? {
    let scopes = braces(around: index)
    let extended = extensions.first { $0.contains(index) }.map { self[$0.lowerBound + 1] }
    return occurrences(of: name).first { declaration in
      guard isDeclaredType(at: declaration) else { return false }
      guard let scope = braces(around: declaration).first else { return true }
      return scopes.contains(scope) || extended != nil && type(around: declaration - 1)?.name == extended
    }
  }
}
