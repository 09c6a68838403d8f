import DistCheckKernel

/// The control-flow graph of one thread: its lines, and the decisions between them.
struct ProgramGraph {
  /// A node of the control-flow graph. Several nodes can resolve to the same program counter value.
  final class Point {
    enum Kind {
      case open
      /// A value of the program counter, by its index in `lines`.
      case line(Int)
      case decision(Condition, ifTrue: Point, ifFalse: Point, SourceLocation)
      case same(Point, SourceLocation?)
    }
    var kind = Kind.open
  }

  /// A value of the program counter.
  struct Line {
    var title: String
    /// The names by which `isAt` finds the line.
    var names: [String]
  }

  struct PlacedStep {
    let step: ProgramStep
    /// The step's name, prefixed with its enclosing procedures. It gets a number if the thread has another step with
    /// that name.
    let name: String
    let line: Int
    let next: Point
    let other: Point?
    /// Whether the step begins a branch of an `Either`, and so shares its program location with the other branches.
    let isAlternative: Bool
    /// The procedure calls that enclose the step, outermost first.
    let scopes: [Int]
    let exits: [ProgramNode.Exit: Point]
    let iterations: [ProgramStep]
  }

  private struct Context {
    var procedures: [String] = []
    var scopes: [Int] = []
    var exits: [ProgramNode.Exit: Point] = [:]
    /// The location of the enclosing `Either`, if one of its branches begins here.
    var choice: SourceLocation?
    var isInFor = false
    var isConditional = false
    /// The steps that choose the elements of the enclosing `ForEach` loops, outermost first.
    var iterations: [ProgramStep] = []
  }

  private let role: String
  private(set) var lines: [Line] = []
  private(set) var steps: [PlacedStep] = []
  private(set) var cleanups: [Cleanup] = []
  private(set) var options: [ProgramNode.Option: SourceLocation] = [:]
  /// Whether an `OnCrash` is inside a branch, which wrongly suggests that it depends on that branch.
  private(set) var hasConditionalCleanup = false
  /// Whether a `Break()` or `Continue()` belongs to a Swift `for` loop. Version 0.3.0 did not treat
  /// these as loops.
  private(set) var leavesFor = false
  let entry = Point()
  /// The index of the line at which the thread has ended; nil if it never ends, which can save a bit in each process.
  private(set) var done: Int?
  private var gotos: [(from: Point, name: String, context: Context, location: SourceLocation)] = []
  private var scopeCount = 0

  /// - Parameter repeats: Whether the end of the program leads back to its beginning.
  init(_ program: ProgramNode, of role: String, repeats: Bool = false) throws(SpecificationError) {
    self.role = role
    let end = Point()
    try add(program, from: entry, to: end, Context(exits: [.procedure: end]))
    end.kind = repeats ? .same(entry, nil) : .line(Jump.noEnd)
    for goto in gotos { try resolve(goto) }
    let exits = SourceTraits.leavesLines ? steps.flatMap(\.exits.values) : []
    for point in [entry] + steps.flatMap({ [$0.next, $0.other].compactMap { $0 } }) + exits where done == nil {
      guard try jump(from: point, { min($0, 0) }).lines.contains(Jump.noEnd) else { continue }
      end.kind = .line(lines.count)
      done = addLine("done", names: [])
    }
  }

  /// Removes the names from a handler's first line, so that `isAt` is true only while the handler has a request.
  mutating func markFirstLineAsIdle() { lines[0] = Line(title: "idle", names: []) }

  @discardableResult
  mutating func addLine(_ title: String, names: [String]) -> Int {
    lines.append(Line(title: title, names: names))
    return lines.count - 1
  }

  private static let misplacedHandler =
    "a Handle or a Watch runs forever, so it must be at the top level of its Role; to serve one request, use Answer"

  private func refusal(_ reason: String, at location: SourceLocation) -> SpecificationError {
    .program(of: role, location, reason)
  }

  private mutating func add(_ node: ProgramNode, from start: Point, to end: Point, _ context: Context)
    throws(SpecificationError)
  {
    var inner = context
    inner.choice = nil
    func refuseAsBranch() throws(SpecificationError) {
      guard let choice = context.choice else { return }
      throw refusal(
        "each branch of Either must begin with a step that does not start a loop; for an empty branch, write "
          + "Line(\"skip\") { s, me in }", at: choice)
    }

    switch node {
    case .sequence, .cleanup, .option:
      var parts: [ProgramNode] = []
      for part in node.statements {
        switch part {
        case .cleanup(let cleanup):
          cleanups.append(cleanup)
          hasConditionalCleanup = hasConditionalCleanup || context.isConditional
        case .option(let option, let location): options[option] = location
        default: parts.append(part)
        }
      }

      if parts.isEmpty {
        try refuseAsBranch()
        start.kind = .same(end, nil)
      }
      var from = start
      for (index, part) in parts.enumerated() {
        let to = index == parts.count - 1 ? end : Point()
        try add(part, from: from, to: to, index == 0 ? context : inner)
        from = to
      }
    case .rounds(let rounds):
      var from = start
      inner.exits[.loop] = end
      inner.isInFor = true
      for round in rounds {
        let isEmpty = round.statements.allSatisfy(\.isDeclaration)
        let to = Point()
        inner.exits[.round] = to
        inner.choice = from === start && !isEmpty ? context.choice : nil
        try add(round, from: isEmpty ? Point() : from, to: to, inner)
        if !isEmpty { from = to }
      }
      from.kind = .same(end, nil)
    case .alternative(_, let location):
      throw refusal("a Branch must be directly inside an Either that has no or: closure", at: location)
    case .handler(_, let location): throw refusal(Self.misplacedHandler, at: location)
    case .longHandler(let step, _, _, _): throw refusal(Self.misplacedHandler, at: step.location)
    case .flaw(let reason, let location): throw refusal(reason, at: location)
    case .step(let step): try place(step, at: start, next: end, other: nil, context)
    case .branch(let test, let first, let second):
      if case .local = test { try refuseAsBranch() }
      let ifTrue = Point()
      let ifFalse = Point()
      try place(test, at: start, ifTrue, ifFalse, context)
      inner.isConditional = true
      try add(first, from: ifTrue, to: end, inner)
      try add(second, from: ifFalse, to: end, inner)
    case .loop(let test, let body, let location):
      try refuseAsBranch()
      let first = Point()
      if let test { try place(test, at: start, first, end, context) } else { start.kind = .same(first, location) }
      inner.exits[.loop] = end
      inner.exits[.round] = start
      inner.isInFor = false
      if case .step(let next)? = body.statements.first, let (name, cursor) = next.iteration {
        if context.iterations.contains(where: { $0.iteration?.cursor == cursor }) {
          throw refusal("\"\(name)\" uses the Cursor of an enclosing ForEach; give it its own Cursor", at: location)
        }
        inner.iterations.append(next)
      }
      try add(body, from: first, to: start, inner)
    case .choice(let branches, let location):
      if context.choice == nil { start.kind = .line(addLine("", names: [])) }
      inner.choice = location
      inner.isConditional = true
      for branch in branches { try add(branch, from: start, to: end, inner) }
    case .procedure(let name, let body):
      scopeCount += 1
      let scoped = Context(
        procedures: context.procedures + [name], scopes: context.scopes + [scopeCount], exits: [.procedure: end],
        choice: context.choice, isConditional: context.isConditional, iterations: context.iterations)
      try add(body, from: start, to: end, scoped)
    case .routine(let name, _, _, let location):
      throw refusal(
        "the Routine \"\(name)\" must be at the top level of its Role, and all lines must then be inside routines",
        at: location)
    case .goto(let name, let location):
      try refuseAsBranch()
      gotos.append((start, name, context, location))
    case .leave(let exit, let location):
      try refuseAsBranch()
      guard let target = context.exits[exit] else {
        throw refusal("\(exit.rawValue)() is not inside a loop", at: location)
      }
      leavesFor = leavesFor || context.isInFor && exit != .procedure
      start.kind = .same(target, location)
    }
  }

  private mutating func place(
    _ test: ProgramTest, at point: Point, _ ifTrue: Point, _ ifFalse: Point, _ context: Context
  ) throws(SpecificationError) {
    switch test {
    case .local(let condition, let location):
      point.kind = .decision(condition, ifTrue: ifTrue, ifFalse: ifFalse, location)
    case .step(let step): try place(step, at: point, next: ifTrue, other: ifFalse, context)
    }
  }

  private mutating func place(
    _ step: ProgramStep, at point: Point, next: Point, other: Point?, _ context: Context
  ) throws(SpecificationError) {
    guard !step.isPlaced else {
      throw refusal(
        "\"\(step.name)\" is used twice; create the step in a function, and call the function for each use",
        at: step.location)
    }
    if let flaw = step.flaw { throw refusal("\"\(step.name)\": \(flaw)", at: step.location) }
    step.isPlaced = true

    let qualified = (context.procedures + [step.name]).joined(separator: ".")
    var name = qualified
    var number = 1
    while steps.contains(where: { $0.name == name }) {
      number += 1
      name = "\(qualified) \(number)"
    }
    let names = context.procedures + context.iterations.compactMap(\.iteration?.name) + [step.name, qualified, name]

    if context.choice == nil { point.kind = .line(addLine("", names: [])) }
    guard case .line(let line) = point.kind else {
      preconditionFailure("the step has not been assigned a program location")
    }
    lines[line].title += (lines[line].title.isEmpty ? "" : " or ") + name
    lines[line].names += names

    var other = other
    if let waits = step.call?.policy.waits {
      guard (1...RoleTable.maxLines).contains(waits) else {
        throw refusal("\"\(step.name)\" has \(waits) attempts; use 1 to 60, or .max", at: step.location)
      }
      other = Point()
      other?.kind = .line(lines.count)
      for attempt in 1...waits { addLine("\(name): waiting\(waits > 1 ? " \(attempt)" : "")", names: names) }
    }

    steps.append(
      PlacedStep(
        step: step, name: name, line: line, next: next, other: other, isAlternative: context.choice != nil,
        scopes: context.scopes, exits: context.exits, iterations: context.iterations))
  }

  /// Searches from the innermost procedure outwards.
  private func resolve(_ goto: (from: Point, name: String, context: Context, location: SourceLocation))
    throws(SpecificationError)
  {
    for depth in (0...goto.context.scopes.count).reversed() {
      let found = steps.filter { $0.step.name == goto.name && $0.scopes[...] == goto.context.scopes[..<depth] }
      guard let target = found.first else { continue }
      guard found.count == 1 else {
        throw refusal("Goto: several lines are called \"\(goto.name)\"", at: goto.location)
      }
      guard !target.isAlternative else {
        throw refusal(
          "Goto cannot jump to \"\(goto.name)\", which begins a branch of Either; put the Either in a Loop instead",
          at: goto.location)
      }
      guard goto.context.iterations.starts(with: target.iterations, by: ===) else {
        throw refusal("Goto cannot jump to \"\(goto.name)\" from outside its ForEach", at: goto.location)
      }
      return goto.from.kind = .line(target.line)
    }
    throw refusal("Goto: there is no line \"\(goto.name)\" in scope", at: goto.location)
  }

  /// - Parameter counter: Maps a line to its value of the program counter.
  func jump(from start: Point, _ counter: (Int) -> Int) throws(SpecificationError) -> Jump {
    var decisions: [Decision] = []
    var numbers: [ObjectIdentifier: Int] = [:]
    var trail: [(point: Point, location: SourceLocation?)] = []

    func target(of point: Point) throws(SpecificationError) -> Int {
      if let known = numbers[ObjectIdentifier(point)] { return known }
      if let first = trail.firstIndex(where: { $0.point === point }),
        let location = trail[first...].compactMap(\.location).first
      {
        throw refusal(
          "this loop can repeat without taking a step; add a Line that runs in every iteration", at: location)
      }
      switch point.kind {
      case .open: preconditionFailure("a node of the control-flow graph has no successor")
      case .line(let line): return counter(line)
      case .same(let other, let location):
        trail.append((point, location))
        defer { trail.removeLast() }
        return try target(of: other)
      case .decision(let condition, let ifTrue, let ifFalse, let location):
        trail.append((point, location))
        defer { trail.removeLast() }
        let first = try target(of: ifTrue)
        let second = try target(of: ifFalse)
        let number = RoleTable.maxLines + decisions.count
        decisions.append(
          Decision(
            number: number, condition: .passRetained(condition), reads: condition.reads, ifTrue: first, ifFalse: second)
        )
        numbers[ObjectIdentifier(point)] = number
        return number
      }
    }

    var jump = Jump(to: try target(of: start))
    jump.decisions = UnsafeBufferPointer(lasting: decisions.reversed())
    return jump
  }
}

extension SpecificationError {
  static func program(of role: String, _ location: SourceLocation, _ reason: String) -> SpecificationError {
    .action("Role(\\.\(role))", location, reason: reason)
  }
}
