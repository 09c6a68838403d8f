import DistCheckSystem

/// The functions that belong to one specification, by when they can run.
final class CodeReach {
  /// A function that the library may call during a search.
  struct Entry {
    let function: CodeFunction
    /// The requirement that the function implements. Empty for a closure.
    var requirement: Substring = ""
    /// The instruction that hands the closure over.
    var use: CodeInstruction?
  }

  let code: CompiledCode
  private(set) var entries: [Entry] = []
  /// The functions that can run in a step or a property, in a repeatable order.
  private(set) var steps: [CodeFunction] = []
  /// The functions that compute the initial states.
  private(set) var initial: [CodeFunction] = []
  /// The functions that make the specification's constants, and its models.
  private(set) var constants: [CodeFunction] = []
  /// The functions that declare its actions and properties, or initialise global variables.
  private(set) var declarations: [CodeFunction] = []
  /// The functions that turn the user's values into text.
  private(set) var descriptions: [CodeFunction] = []
  private(set) var tables: [CompiledCode.MethodTable] = []
  private(set) var all: [CodeFunction] = []
  private(set) lazy var hasImpureClosureValue: Bool = findImpureClosureValue()

  private let specification: Substring
  private var seen: Set<CodeFunction> = []
  private var escaping: [CodeFunction: Set<CodeFunction>] = [:]

  init(of specification: Substring, in code: CompiledCode) {
    self.code = code
    self.specification = specification
    addTables()

    func roots(_ role: Role) -> [CodeFunction] {
      tables.flatMap { table in
        table.methods.filter { self.role(of: $0.requirement, in: table) == role }.map(\.function)
      }
    }
    let models = code.tables.flatMap(\.methods).filter {
      Self.makesModels($0.requirement) && seen.contains($0.function)
    }
    descriptions = roots(.description)

    for table in tables {
      for (requirement, function) in table.methods where role(of: requirement, in: table) == .step {
        entries.append(Entry(function: function, requirement: requirement))
      }
    }
    for function in all { addClosures(escapingFrom: function) }

    initial = called(from: roots(.initial))
    constants = called(from: roots(.constants) + models.map(\.function))
    declarations = called(from: roots(.declarations) + all.filter(\.initializesGlobal))
    steps = reached(from: entries.map(\.function))
  }

  /// No search evaluates the checks of a scenario, or lemmas.
  var searchedEntries: [Entry] {
    entries.filter { entry in
      guard let use = entry.use, use.isCall, use.callee.isOfLibrary else { return true }
      return !["Check", "Inductive"].contains(use.callee.member)
    }
  }

  var setup: [CodeFunction] { (initial + constants + declarations).withoutRepetitions }

  /// The functions that can run once one of these has been called during a search.
  func reached(from starts: [CodeFunction]) -> [CodeFunction] {
    Self.closure(of: starts) { function in
      function.references.filter { !$0.initializesGlobal } + (function.makesText ? descriptions : [])
    }
  }

  /// The functions that run before these return. The closures that they leave behind are not among them.
  private func called(from starts: [CodeFunction]) -> [CodeFunction] {
    Self.closure(of: starts) { function in
      function.references.filter { escaping[function]?.contains($0) != true && !$0.initializesGlobal }
    }
  }

  private static func closure(of starts: [CodeFunction], _ next: (CodeFunction) -> [CodeFunction]) -> [CodeFunction] {
    var found = starts.withoutRepetitions
    var seen = Set(found)
    var index = 0
    while index < found.count {
      found += next(found[index]).filter { seen.insert($0).inserted }
      index += 1
    }
    return found
  }

  // MARK: What belongs to the specification

  private enum Role { case step, initial, constants, declarations, description, none }

  private func role(of requirement: Substring, in table: CompiledCode.MethodTable) -> Role {
    let member = requirement.after(".").before("!")
    switch table.protocolName {
    case "Specification":
      if member == "init" || member == "initial" { return member == "init" ? .constants : .initial }
      return member == "models" ? .none : ["constraint", "mayStop"].contains(member) ? .step : .declarations
    case "Variables": return .initial
    case "CustomStringConvertible", "CustomDebugStringConvertible", "TextOutputStreamable": return .description
    // A hash may depend on anything, because it only decides an iteration order.
    case "Hashable", "LogMapping": return .none
    // Only the user's own code calls these methods, and it names them.
    case "": return member == "deinit" ? .step : .none
    default: return code.protocols.contains(table.protocolName) ? .none : .step
    }
  }

  private static func makesModels(_ requirement: Substring) -> Bool {
    ["Specification.models", "LogMapping.specification", "LogMapping.init"].contains(
      requirement.before("!"))
  }

  /// Adds the tables of the types that the code mentions, and all that they lead to.
  private func addTables() {
    var waiting = code.tables
    var mentioned: Set<Substring> = [specification]
    var ofModels: Set<CodeFunction> = []
    for (requirement, function) in code.tables.flatMap(\.methods) where Self.makesModels(requirement) {
      let makers = Self.closure(of: [function], \.references)
      if makers.contains(where: { $0.mentionedTypes.contains(specification) }) { ofModels.formUnion(add(makers)) }
    }
    // A list of models may name other specifications, which have nothing to do with this one.
    let specifications = Set(code.tables.filter(\.isOfSpecification).map(\.type))
    for function in ofModels { mentioned.formUnion(function.mentionedTypes.subtracting(specifications)) }

    // Most specifications have a type called `State`.
    func isMentioned(_ table: CompiledCode.MethodTable) -> Bool {
      mentioned.contains(table.type)
        && (mentioned.contains(table.outermost) || !specifications.contains(table.outermost))
    }
    while case let found = waiting.filter(isMentioned), !found.isEmpty {
      waiting.removeAll(where: isMentioned)
      tables += found
      for table in found {
        let used = table.methods.filter { role(of: $0.requirement, in: table) != .none }
        let functions = Self.closure(of: used.map(\.function), \.references)
        for function in add(functions) + functions.filter({ ofModels.remove($0) != nil }) {
          mentioned.formUnion(function.mentionedTypes)
        }
      }
    }
  }

  private func add(_ functions: [CodeFunction]) -> [CodeFunction] {
    let added = functions.filter { seen.insert($0).inserted }
    all += added
    return added
  }

  private func addClosures(escapingFrom function: CodeFunction) {
    guard
      ["partial_apply", "thin_to_thick_function", "= keypath ", "@convention(c)"].contains(
        where: function.text.includes)
    else { return }

    for reference in function.instructions {
      if reference.opcode == "keypath" { addAccessors(ofKeyPath: reference) }
      guard reference.opcode == "function_ref", let closure = function.callee(reference.results[0]).targets.first,
        !closure.initializesGlobal
      else { continue }

      let uses = function.finalUses(of: reference.results[0])
      if uses.allSatisfy(\.escapes) { escaping[function, default: []].insert(closure) }
      // The values of `Show` only appear in reports.
      for (use, escapes) in uses where escapes && !(use.isCall && use.callee.isOfLibrary && use.callee.member == "Show")
      {
        entries.append(Entry(function: closure, use: use))
      }
    }
  }

  private func addAccessors(ofKeyPath path: CodeInstruction) {
    let function = path.function
    let accessors = function.references.filter { path.text.includes("@\($0.symbol) ") }
    // A key path that stands for a function is captured by a closure, and is applied only when that closure runs.
    let uses = function.users(of: path.results[0]).filter { !$0.isBookkeeping }.flatMap { user in
      user.opcode == "partial_apply" ? function.finalUses(of: user.results[0]) : [(user, false)]
    }
    let escapes = !uses.isEmpty && uses.allSatisfy(\.escapes)
    if escapes { escaping[function, default: []].formUnion(accessors) }
    for use in escapes ? uses.map(\.use) : [path] { entries += accessors.map { Entry(function: $0, use: use) } }
  }
}

extension CodeFunction {
  fileprivate var makesText: Bool { calleeNames.contains { Callee.makesText(named: $0) } }
}

extension Callee {
  /// Whether a foreign function calls the `description` of its argument.
  static func makesText(named name: Substring) -> Bool {
    [
      "appendInterpolation", "(describing:)", "(reflecting:)", "description.getter", "Description.getter",
      "terminator:to:)",
    ]
    .contains(where: name.includes)
  }
}
