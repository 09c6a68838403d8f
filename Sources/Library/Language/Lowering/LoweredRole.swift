import DistCheckKernel

/// A role after lowering: its lines are numbered, its tables are filled in, and its actions are available.
struct LoweredRole {
  struct Thread {
    /// Nil for the only thread of a role without routines.
    let name: String?
    var graph: ProgramGraph
    let isDaemon: Bool
    /// The line that program counter 0 stands for. This lets a state be initialised without knowing the program.
    var first = 0
    var crashed: Int?
    var isHandler = false
    /// For a multi-step handler, the effect that discards an unanswered request.
    var end: Cleanup?
    /// The index of this thread among the threads of its handler, counted from 0.
    var number: Int = 0

    /// The name of a step, with the thread's number added for every thread of a handler except the first.
    func name(of placed: ProgramGraph.PlacedStep) -> String {
      number == 0 ? placed.name : name(of: placed, inThread: number + 1)
    }

    /// The name of a step in one thread of a handler, counted from 1: `put#2.save`.
    func name(of placed: ProgramGraph.PlacedStep, inThread position: Int) -> String {
      let handler = graph.steps[0].name
      return "\(handler)#\(position)\(placed.name.dropFirst(handler.count))"
    }

    /// The names of a handler's line that refer only to this thread, such as `put#1.save`.
    func ownNames(of line: Int) -> [String] {
      guard end != nil, let handler = graph.steps.first?.name else { return [] }
      return graph.lines[line].names.filter { $0 == handler || $0.hasPrefix(handler + ".") }.map {
        "\(handler)#\(number + 1)\($0.dropFirst(handler.count))"
      }
    }

    /// The title of a line in traces. Lines such as `done` get the thread's name, to make them unique.
    func exactName(of line: Int) -> String {
      let content = graph.lines[line]
      return content.names.isEmpty ? [name, content.title].compactMap { $0 }.joined(separator: ": ") : content.title
    }

    /// The program counter of a line. The lines keep their order, except that `first` gets 0.
    func counter(_ line: Int) -> Int { line < 0 ? line : line == first ? 0 : line < first ? line + 1 : line }
  }

  let declaration: RoleDeclaration
  let name: String
  private(set) var threads: [Thread] = []
  /// Whether a thread's first line depends on a condition on the locals. If so, program counter 0 is an extra location
  /// before that condition.
  private(set) var beginsWithDecision = false
  private(set) var program: UInt8 = 0
  private(set) var lineTable: UnsafePointer<LineTable>?
  let lineQueries: UnsafePointer<LineQueries> = UnsafePointer(UnsafeMutablePointer.copying([LineQueries()]))
  /// Detects races with the unnamed conditions of other threads. It is nil if no such race is possible.
  private(set) var races: RaceDetector?

  /// A bit mask of the locals that can be reset, indexed by each local's byte offset.
  var resettable: UInt64 { declaration.locals(containing: .max) }

  var table: UnsafeMutablePointer<RoleTable> { declaration.table }

  var observations: [ProcessObservations] {
    [lineTable?.pointee.observations, lineQueries.pointee.observations].compactMap { $0 }
  }

  init(_ declaration: RoleDeclaration, named name: String, number: Int) throws(SpecificationError) {
    self.declaration = declaration
    self.name = name
    table.pointee.number = number
    if declaration.fairness.scope == Fairness.weak.eachCaller.scope {
      throw refusal(
        ".eachCaller cannot be used on a Role; set it in a model, with .fairness(.weak.eachCaller, of: \"handler\")")
    }

    try findThreads()
    try validateRequestLocals()
    try validateThreads()
    try numberLines()

    for (index, thread) in threads.enumerated() { try fillTables(of: thread, index) }
    try describeLocals()
    races = RaceDetector(of: self)
    try registerNames()
  }

  private func refusal(_ reason: String) -> SpecificationError { .program(of: name, declaration.location, reason) }

  var steps: [ProgramGraph.PlacedStep] { threads.flatMap(\.graph.steps) }

  func location(of option: ProgramNode.Option) -> SourceLocation? {
    threads.compactMap { $0.graph.options[option] }.first
  }

  private mutating func findThreads() throws(SpecificationError) {
    var statements: [ProgramNode] = []
    var handlers: [ProgramNode] = []
    for statement in declaration.program.statements {
      switch statement {
      case .handler(let step, _): handlers.append(step)
      case .longHandler: break
      default: statements.append(statement)
      }
    }

    let declarations = statements.filter(\.isDeclaration)
    func graph(_ body: ProgramNode, repeats: Bool = false) throws(SpecificationError) -> ProgramGraph {
      try ProgramGraph(.sequence([body] + (threads.isEmpty ? declarations : [])), of: name, repeats: repeats)
    }

    if statements.contains(where: { if case .routine = $0 { false } else { !$0.isDeclaration } }) {
      threads = [
        Thread(name: nil, graph: try ProgramGraph(.sequence(statements), of: name), isDaemon: declaration.isDaemon)
      ]
    }

    for case .routine(let routine, let body, let isDaemon, let location) in statements {
      guard !threads.contains(where: { $0.name == routine }) else {
        throw .program(of: name, location, "two routines are called \"\(routine)\"")
      }
      let thread = Thread(name: routine, graph: try graph(body), isDaemon: isDaemon || declaration.isDaemon)
      threads.append(thread)
    }

    func addHandler(_ title: String, _ program: ProgramNode, end: Cleanup?) throws(SpecificationError) {
      let titles = (1...threads.count + 1).map { $0 == 1 ? title : "\(title) \($0)" }
      let free = titles.first { title in !threads.contains { $0.name == title } }
      let thread = Thread(
        name: free, graph: try graph(program, repeats: true), isDaemon: true, isHandler: true, end: end)
      threads.append(thread)
    }
    for case .longHandler(let step, let body, let end, let number) in declaration.program.statements {
      try addHandler(
        number == 0 ? step.name : "\(step.name)#\(number + 1)", .sequence([.step(step), .procedure(step.name, body)]),
        end: end)
      threads[threads.count - 1].graph.markFirstLineAsIdle()
      threads[threads.count - 1].number = number
    }
    if !handlers.isEmpty { try addHandler("handlers", .choice(handlers, declaration.location), end: nil) }

    if steps.isEmpty && threads.first?.name == nil { throw refusal("it has no steps; add a Line") }
    guard threads.count <= RoleTable.maxThreads else {
      let noun = threads.contains(where: \.isHandler) ? "threads including its handlers" : "routines"
      throw refusal("it has \(threads.count) \(noun), but the limit is \(RoleTable.maxThreads)")
    }
  }

  private func isPerRequest(_ local: Int) -> Bool {
    declaration.fields.contains { $0.offset == local && $0.layout.feature == .perRequest }
  }

  private func validateRequestLocals() throws(SpecificationError) {
    for field in declaration.fields where field.layout.has({ $0 == .perRequest }) {
      guard field.layout.feature == .perRequest else {
        throw refusal("@PerRequest must be applied to a whole local, not to a field inside \(field.name)")
      }
    }

    for thread in threads {
      for step in thread.graph.steps.map(\.step) {
        guard let offset = step.iteration?.cursor ?? step.argument ?? step.call?.result ?? step.cache,
          let local = declaration.fields.first(where: { $0.offset == offset })?.name
        else { continue }
        if thread.end == nil && isPerRequest(offset) {
          throw .program(
            of: name, step.location, "\(local) is @PerRequest, so only a multi-step Handle can use it")
        }
        if thread.number > 0 && !isPerRequest(offset) {
          throw .program(
            of: name, step.location, "another request would overwrite \(local); declare it as @PerRequest var \(local)")
        }
      }
    }
  }

  private func validateThreads() throws(SpecificationError) {
    var owners: [Int: Int] = [:]
    for (index, thread) in threads.enumerated() {
      for step in thread.graph.steps.map(\.step) {
        guard let local = step.iteration?.cursor ?? step.argument, !isPerRequest(local),
          owners.updateValue(index, forKey: local) ?? index != index
        else { continue }
        throw .program(
          of: name, step.location,
          "another thread would overwrite the local variable used by \"\(step.iteration?.name ?? step.name)\"; "
            + "give each thread its own local")
      }

      let method = thread.end == nil ? nil : thread.graph.steps[0].step.answered?.offset
      for step in thread.graph.steps.map(\.step) where step.repliedMethod != nil && step.repliedMethod != method {
        throw .program(of: name, step.location, "a Reply must be inside a Handle of the same method")
      }
    }
  }

  private mutating func numberLines() throws(SpecificationError) {
    var firsts: [Int] = []
    for thread in threads {
      guard thread.graph.lines.count <= RoleTable.maxLines else { throw tooLong(thread) }
      firsts.append(try thread.graph.jump(from: thread.graph.entry) { $0 }.target)
    }
    beginsWithDecision = firsts.contains { $0 >= RoleTable.maxLines }
    for index in threads.indices {
      if declaration.crashes == .anywhere {
        threads[index].crashed = threads[index].graph.addLine("crashed", names: [])
      }
      threads[index].first = beginsWithDecision ? threads[index].graph.addLine("start", names: []) : firsts[index]
      guard threads[index].graph.lines.count <= RoleTable.maxLines else { throw tooLong(threads[index]) }
    }
  }

  private func tooLong(_ thread: Thread) -> SpecificationError {
    refusal("a thread has \(thread.graph.lines.count) program locations, but the limit is \(RoleTable.maxLines)")
  }

  private func fillTables(of thread: Thread, _ index: Int) throws(SpecificationError) {
    let graph = thread.graph
    for placed in graph.steps {
      let step = placed.step.table
      step.pointee.role = table
      step.pointee.line = UInt8(thread.counter(placed.line))
      step.pointee.entries = table.pointee.entries
      step.pointee.header = table.pointee.header
      step.pointee.firstPlace = table.pointee.firstPlace(of: index)
      step.pointee.counter = declaration.offset + declaration.localBytes + index
      step.pointee.next = try graph.jump(from: placed.next, thread.counter)
      if let other = placed.other { step.pointee.other = try graph.jump(from: other, thread.counter) }

      let exits: [Jump] = [ProgramNode.Exit.procedure, .loop, .round].map { exit in
        guard let point = placed.exits[exit] else { return Jump(to: Jump.noLoop) }
        guard let jump = try? graph.jump(from: point, thread.counter), !jump.lines.contains(Jump.noEnd) else {
          return Jump(to: Jump.noEnd)
        }
        return jump
      }
      step.pointee.exits = (exits[0], exits[1], exits[2])

      step.pointee.thread = UInt8(index)
      step.pointee.firstLine = UInt8(thread.counter(0))
      step.pointee.endOfHandler = thread.end.map { .passRetained($0) }
      step.pointee.needsEpilogue = thread.end != nil
      step.pointee.slot = thread.end == nil ? -1 : threads[..<index].count { $0.end != nil }
      step.pointee.requestLocals = .init(
        lasting: declaration.fields.compactMap { RequestLocal($0, slot: step.pointee.slot) })
    }

    let start = try graph.jump(from: graph.entry, thread.counter)
    (table.pointee.starts + index).initialize(to: start)
    (table.pointee.crashes + index).initialize(to: thread.crashed.map { Jump(to: thread.counter($0)) } ?? start)

    if let done = graph.done, location(of: .crashesWhenDone) != nil {
      table.pointee.running.insert(thread.counter(done), of: index)
    }
    for line in graph.lines.indices where line != graph.done && line != thread.crashed {
      table.pointee.running.insert(thread.counter(line), of: index)
      let isInRequest = thread.end != nil && line > 0 && !declaration.isDaemon
      if !thread.isDaemon || isInRequest { table.pointee.awaited.insert(thread.counter(line), of: index) }
    }
  }

  private func describeLocals() throws(SpecificationError) {
    table.pointee.threads = threads.count
    table.pointee.trackedEnd = declaration.trackedEnd
    for (offset, size) in declaration.locals {
      for byte in offset..<offset + size where byte < 64 { table.pointee.ends[byte] = offset + size }
    }
    for local in declaration.durable {
      guard let local, local.size == 0 || declaration.locals.contains(where: { $0 == local }) else {
        throw refusal("durable: must list stored locals, not computed properties or nested fields")
      }
      guard local.size > 0 else { continue }
      (table.pointee.isDurable + local.offset).update(repeating: 1, count: local.size)
      table.pointee.durable |= byteMask(at: local.offset, size: local.size)
    }

    let own = threads.filter { $0.number == 0 }.flatMap(\.graph.cleanups)
    let calls = steps.compactMap(\.step.onCrash)
    table.pointee.cleanups = UnsafeBufferPointer(lasting: (own + calls).map { .passRetained($0) })
  }

  private mutating func registerNames() throws(SpecificationError) {
    var names: [String: LineSet] = [:]
    var unfinished = LineSet()
    var crashed = LineSet()
    for (index, thread) in threads.enumerated() {
      // `isAt` with a handler's name is true while the handler works on a request, and so never for a one-step handler.
      let alwaysIdle = thread.graph.steps.filter { $0.step.crashBeforeReply != nil }.map(\.name)
      for name in alwaysIdle where names[name] == nil { names[name] = LineSet() }

      for (line, content) in thread.graph.lines.enumerated() {
        let counter = thread.counter(line)
        for name in content.names + thread.ownNames(of: line) + [thread.exactName(of: line)] {
          names[alwaysIdle.contains(name) ? "\(name): idle" : name, default: LineSet()].insert(counter, of: index)
        }
        // Handler threads do not keep a process from being done, unless the role has only handlers. Handlers are sorted
        // last, so that is the case if thread 0 is a handler.
        if line != thread.graph.done && (!thread.isHandler || index == 0) { unfinished.insert(counter, of: index) }
        if line == thread.crashed { crashed.insert(counter, of: index) }
      }
    }

    guard let known = LineTable.register(names, unfinished: unfinished, crashed: crashed, for: declaration) else {
      throw refusal("its Processes type has been used with more than 256 different programs")
    }
    (program, lineTable) = known
  }
}
