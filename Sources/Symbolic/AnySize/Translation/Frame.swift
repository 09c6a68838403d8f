import DistCheckSystem

/// One call of a function. Outside loops, each block runs only once, so registers never need to be merged.
final class Frame {
  /// A jump that has not been followed yet. Its condition is relative to the block that was entered.
  struct Edge {
    /// The block to jump to, or nil if the edge returns from the function.
    var target: Int?
    var condition: Term = .yes
    var arguments: [Symbolic] = []
    var memory: [Int: Machine.Cell]

    /// The edges must be mutually exclusive.
    static func merge(_ edges: [Edge]) -> Edge? {
      edges.dropLast().reversed().reduce(edges.last) { rest, edge in
        Edge(
          target: edge.target, condition: edge.condition | rest!.condition,
          arguments: zip(edge.arguments, rest!.arguments).map { $0.merged(if: edge.condition, else: $1) },
          memory: Machine.merge(edge.memory, if: edge.condition, else: rest!.memory))
      }
    }

    func only(if other: Term) -> Edge {
      Edge(target: target, condition: other & condition, arguments: arguments, memory: memory)
    }
  }

  let machine: Machine
  private let function: SILFunction
  private let generics: [String: SwiftType]
  private var registers: [Int: Symbolic] = [:]
  /// Provides the result of an iterator's `next()`. It is set only while a loop header runs.
  private var next: ((Symbolic) -> Symbolic)?

  init(_ machine: Machine, _ function: SILFunction, _ generics: [String: SwiftType]) {
    self.machine = machine
    self.function = function
    self.generics = generics
  }

  static func spread(_ value: Symbolic, _ count: Int) -> [Symbolic] {
    count == 1 ? [value] : (0..<count).map { value["\($0)"] }
  }
  static func gather(_ values: [Symbolic]) -> Symbolic { values.count == 1 ? values[0] : .tuple(values) }

  func run(_ arguments: [Symbolic]) throws -> Symbolic {
    let before = machine.memory
    let edges = try enter(Edge(target: 0, arguments: arguments, memory: before))
    guard edges.allSatisfy({ $0.target == nil }) else { throw Refusal.unknown("jump into a loop") }
    // A function without a path to a `return` always traps, so it has no effect, and any result will do. The
    // library's functions need a formula as the result of a predicate.
    let end = Edge.merge(edges)
    machine.memory = end?.memory ?? before
    return end?.arguments[0] ?? (function.convention.resultType == "Bool" ? .scalar(.no) : .undefined)
  }

  // MARK: Control flow

  /// Runs a block and all the blocks that it dominates.
  private func enter(_ edge: Edge) throws -> [Edge] {
    let block = function.blocks[edge.target!]
    guard block.parameters.count <= edge.arguments.count else { throw Refusal.unknown("arguments of a block") }
    for (register, value) in zip(block.parameters, edge.arguments) { registers[register] = value }
    machine.memory = edge.memory
    var edges = block.isLoopHeader ? try loop(edge.target!) : try execute(block)
    for child in block.children {
      guard let joined = Edge.merge(edges.filter { $0.target == child && $0.condition != .no }) else { continue }
      edges.removeAll { $0.target == child || $0.condition == .no }
      // If no other edge is left, all other paths have trapped.
      let condition = edges.isEmpty ? .yes : joined.condition
      edges += try machine.assuming(condition) { try enter(joined) }.map { $0.only(if: condition) }
    }
    return edges.filter { $0.condition != .no }
  }

  private func loop(_ header: Int) throws -> [Edge] {
    let block = function.blocks[header]
    let place = block.instructions.lazy.compactMap(\.place).first ?? machine.place
    var sequence: Symbolic?
    func test(_ element: Symbolic?) throws -> Edge {
      next = {
        sequence = $0
        return .optional(element ?? .undefined, if: .truth(element != nil))
      }
      let edges = try execute(block).filter { $0.condition != .no }
      guard next.take() == nil, edges.count == 1, block.parameters.isEmpty,
        edges[0].target.map(block.children.contains) == true
      else {
        throw Refusal("while loops are not supported; use a for loop over a set")
      }
      return edges[0]
    }

    let before = machine.memory
    _ = try test(nil)
    machine.memory = before
    let loop = Loop(machine) { [self] element in
      let edges = try enter(test(element))
      machine.place = place
      return (Edge.merge(edges.filter { $0.target == header }), edges.filter { $0.target != header })
    }

    let exits = try machine.recovering(with: []) { try loop.run(over: sequence!) }
    return exits + [try test(nil).only(if: !.any(exits.map(\.condition)))]
  }

  private func execute(_ block: SILFunction.Block) throws -> [Edge] {
    guard let last = block.instructions.last else { throw Refusal.unknown("empty block") }
    for instruction in block.instructions.dropLast() {
      machine.place = instruction.place ?? machine.place
      let hadTrapped = machine.hasTrapped
      let result = try machine.recovering(with: .opaque) { try execute(instruction) }
      // In raw SIL, the code after a call such as `fatalError()` is still there, and may read uninitialised variables.
      // Any other trap may come from a ghost field, in which case the step continues (see `GhostFields`).
      if machine.hasTrapped, instruction.callsNeverFunction || !hadTrapped && machine.ghosts == nil { return [] }
      for (index, register) in instruction.results.enumerated() {
        registers[register] = instruction.name == "destructure_tuple" ? result["\(index)"] : result
      }
    }

    machine.place = last.place ?? machine.place
    let values = last.operands.map { registers[$0] ?? .opaque }
    func edge(_ index: Int?, _ condition: Term = .yes, _ arguments: [Symbolic] = []) -> Edge {
      Edge(target: index.map { last.targets[$0] }, condition: condition, arguments: arguments, memory: machine.memory)
    }

    switch (last.name, values.count, last.targets.count) {
    case ("return", 1, 0): return [edge(nil, .yes, values)]
    case ("yield", 1, 2):
      // An accessor that does nothing after its `yield` is a function that returns an address.
      guard
        function.blocks[last.targets[0]].instructions.allSatisfy({
          Self.withoutEffect.contains($0.name) || $0.name == "tuple" || $0.name == "return"
        })
      else {
        throw Refusal(
          "changing a value in place through didSet or another accessor is not supported; "
            + "read the value, and then assign the new one")
      }
      return [edge(nil, .yes, values)]
    case ("br", _, 1): return [edge(0, .yes, values)]
    case ("cond_br", 1, 2):
      let condition = try machine.condition(values[0])
      if let place = machine.place { machine.branches?.append(Branch(condition: condition, place: place)) }
      return [edge(0, condition), edge(1, !condition)]
    // The translation rejects code that throws, so only the normal successor of `try_apply` can be reached.
    case ("try_apply", 1..., 2): return [edge(0, .yes, [try apply(last, values)])]
    case ("switch_value", 3, 2): return try (0..<2).map { edge($0, try values[0].term.equals(values[$0 + 1].term)) }
    case ("switch_value", 2, 2):
      let isCase = try values[0].term.equals(values[1].term)
      return [edge(0, isCase), edge(1, !isCase)]
    case ("switch_enum", 1, _), ("switch_enum_addr", 1, _):
      return try cases(last, values[0]).enumerated().map { edge($0, $1.condition, [$1.payload]) }
    case ("unreachable", 0, 0):
      machine.fail(if: .yes)
      return []
    default: throw Refusal.unknown(last.name)
    }
  }

  private func cases(_ instruction: SILInstruction, _ operand: Symbolic) throws -> [(
    condition: Term, payload: Symbolic
  )] {
    let value = instruction.name.hasSuffix("_addr") ? try machine.load(operand) : operand
    return try instruction.text.pieces().dropFirst().reduce(into: []) { cases, text in
      if text.hasPrefix("default ") { return cases.append((!.any(cases.map(\.condition)), value)) }
      guard case (let name, let tag?) = machine.types.enumCase(text) else { throw Refusal.unknown(text) }
      cases.append((try text.includes("#Optional.none!") ? !value.isPresent : value["#"].term.equals(tag), value[name]))
    }
  }

  // MARK: Instructions

  private static let withoutEffect: Set<String> = [
    "debug_value", "end_access", "end_borrow", "destroy_value", "destroy_addr", "extend_lifetime", "ignored_use",
    "mark_function_escape", "end_apply",
  ]
  private static let copies: Set<String> = [
    "begin_access", "begin_borrow", "copy_value", "move_value", "mark_uninitialized", "project_box", "convert_function",
    "convert_escape_to_noescape", "thin_to_thick_function", "open_existential_ref", "upcast", "address_to_pointer",
    "pointer_to_address", "mark_dependence", "mark_unresolved_non_copyable_value", "copyable_to_moveonlywrapper",
    "copyable_to_moveonlywrapper_addr", "moveonlywrapper_to_copyable", "moveonlywrapper_to_copyable_addr",
  ]

  private static let iterators: Set<String> = [
    "DistCheckLanguage.Subset.Iterator.next()", "DistCheckLanguage.ElementIterator.next()",
    "Swift.IndexingIterator.next()",
  ]

  private func type(_ text: Substring) -> SwiftType { machine.types.type(text, generics) }

  private func execute(_ instruction: SILInstruction) throws -> Symbolic {
    if Self.withoutEffect.contains(instruction.name) { return .nothing }
    if instruction.name == "string_literal" { return .text(instruction.string) }
    let text = instruction.text
    let values = instruction.operands.map { registers[$0] ?? .opaque }
    if Self.copies.contains(instruction.name), let value = values.first { return value }

    var field: String { text.after(", ").before("!").pieces(".").last?.unquoted ?? "" }
    var tag: Symbolic { machine.types.enumCase(text).tag.map(Symbolic.scalar) ?? .opaque }
    func part(_ name: String) -> Symbolic {
      if case .address(let cell, let path) = values[0] { .address(cell: cell, path: path + [name]) } else { .opaque }
    }

    switch (instruction.name, values.count) {
    case ("integer_literal", 0):
      guard let number = Int(text.after(", ")) else { throw Refusal.unknown(text) }
      return .scalar(text.hasPrefix("$Builtin.Int1,") ? .truth(number != 0) : .number(number))
    case ("type_value", 0): return .scalar(try machine.types.number(type(text.after(" for "))))
    case ("metatype", 0): return .type(type(text.after(" ").dropLast(".Type".count)))
    case ("function_ref", 0): return .closure(Closure(callee: machine.module.callee(text.after("@").before(" "))))
    case ("witness_method", 0):
      let module = machine.module.declarations[text.after("#").before(".").unquoted] == nil ? "Swift" : Callee.ownModule
      let name = module + "." + text.after("#").before(" : ").filter { $0 != "\"" }
      let witness =
        Primitives.table[name] != nil
        ? nil
        : machine.module.witness(signature: text.after("#").before(" : $"), of: type(text.dropFirst().before(", #")))
      return .closure(witness ?? Closure(callee: Callee(name: name)))
    case ("apply", 1...), ("partial_apply", 1...), ("begin_apply", 1...): return try apply(instruction, values)
    case ("keypath", 0):
      let steps = text.group("(")?.inside.pieces(";").dropFirst() ?? []
      guard !steps.isEmpty, steps.allSatisfy({ $0.hasPrefix("stored_property ") }),
        let end = text.group("<")?.inside.pieces().last
      else { return .opaque }
      return .keyPath(steps.map { $0.before(" : ").pieces(".").last!.unquoted }, to: type(end))
    case ("tuple", _): return .tuple(values)
    case ("struct", _):
      let names = try machine.types.members(of: type(text.dropFirst().pieces(" ")[0])).map(\.name)
      guard names.count == values.count else { throw Refusal.unknown(text) }
      return .record(Dictionary(zip(names, values)) { $1 })
    case ("enum", 0...1): return .record(["#": tag, machine.types.enumCase(text).name: values.first ?? .undefined])
    case ("destructure_tuple", 1): return values[0]
    case ("struct_extract", 1), ("tuple_extract", 1), ("unchecked_enum_data", 1):
      // Bool and Array are wrappers around builtin values, and here a wrapper is represented by the value that it
      // wraps.
      return ["#Bool._value", "#Array._buffer", "#_ContiguousArrayBuffer._storage"].contains(text.after(", "))
        ? values[0] : values[0][field]
    case ("select_enum", 2...), ("select_enum_addr", 2...):
      return try zip(cases(instruction, values[0]), values.dropFirst()).reversed().reduce(.undefined) {
        $1.1.merged(if: $1.0.condition, else: $0)
      }
    case ("alloc_stack", 0), ("alloc_box", 0): return machine.allocate()
    case ("struct_element_addr", 1), ("tuple_element_addr", 1), ("init_enum_data_addr", 1),
      ("unchecked_take_enum_data_addr", 1), ("unchecked_inplace_enum_data_addr", 1):
      return part(field)
    case ("ref_tail_addr", 1): return part("0")
    case ("index_addr", 2):
      guard case .address(let cell, ["0"]) = values[0], let index = try values[1].term.literal else {
        throw Refusal.unknown(instruction.name)
      }
      return .address(cell: cell, path: ["\(index)"])
    case ("load", 1), ("load_borrow", 1): return try machine.load(values[0])
    case ("store", 2), ("assign", 2), ("store_borrow", 2): try machine.store(values[0], at: values[1])
    case ("tuple_addr_constructor", 3...):
      // SIL flattens nested tuples into one operand list, so inspect the old value to check that the tuple is not
      // nested.
      guard case .record(let old) = try machine.load(values[0]), old.count == values.count - 1,
        old.values.allSatisfy({ (try? $0.term) != nil })
      else { throw Refusal("this tuple assignment is not supported; assign the elements one by one, or use a struct") }
      let parts = try values.dropFirst().map { if case .address = $0 { try machine.load($0) } else { $0 } }
      try machine.store(.tuple(parts), at: values[0])
    case ("copy_addr", 2): try machine.store(machine.load(values[0]), at: values[1])
    case ("inject_enum_addr", 1): try machine.store(tag, at: part("#"))
    case ("dealloc_stack", 1): machine.release(values[0])
    case ("alloc_global", 0):
      guard machine.module.constantGlobals.contains(text.after("@")) else {
        throw Refusal("mutable global variables are not supported; declare this one with let")
      }
      machine.globals[text.after("@")] = machine.allocate()
    case ("global_addr", _): return machine.globals[text.after("@").before(" ")] ?? .opaque
    case ("builtin", 2) where text.hasPrefix("\"once\""): return try machine.call(values[1], [.opaque])
    default: throw Refusal.unknown(instruction.name)
    }
    return values.last ?? .nothing
  }

  private func apply(_ instruction: SILInstruction, _ values: [Symbolic]) throws -> Symbolic {
    guard case .closure(var closure) = values[0] else { return try machine.call(values[0]) }
    let convention = try instruction.convention.get()
    let isPartial = instruction.name == "partial_apply"
    let given = values.dropFirst(isPartial ? 1 : 1 + convention.leading)
    guard isPartial || given.count == convention.parameters.count else { throw Refusal.unknown(instruction.text) }
    let arguments = try zip(given, convention.parameters.suffix(given.count)).map { $1 ? try machine.load($0) : $0 }

    closure.types += instruction.substitutions.dropFirst(closure.knowsSelf ? 1 : 0).map(type)
    closure.knowsSelf = false
    if isPartial {
      for case .address(let cell, _) in arguments { machine.captured.insert(cell) }
      closure.captured = arguments + closure.captured
      return .closure(closure)
    }

    let result: Symbolic
    if Self.iterators.contains(closure.callee.name), isGenerator(instruction.operands.last!), let next = next.take() {
      result = next(try machine.load(arguments[0]))
    } else {
      result = try machine.recovering(
        with: closure.callee.result == "Swift.Bool" ? .scalar(.variable(.boolean)) : .opaque
      ) {
        try machine.call(.closure(closure), arguments)
      }
    }

    let results = zip(Self.spread(result, convention.results.count), convention.results)
    for (value, address) in zip(results.filter(\.1), values.dropFirst()) { try machine.store(value.0, at: address) }
    return Self.gather(results.filter { !$1 }.map(\.0))
  }

  /// Whether a register holds the hidden iterator of a `for` loop. A named iterator could be resumed after the loop.
  private func isGenerator(_ register: Int) -> Bool {
    guard let source = function.blocks.lazy.flatMap(\.instructions).first(where: { $0.results == [register] }) else {
      return false
    }
    return Self.copies.contains(source.name)
      ? isGenerator(source.operands[0]) : source.text.includes("name \"$") && source.text.includes("$generator\"")
  }
}
