import DistCheckReporting

/// Finds possible mutants in actions, and in the specification's functions that actions call.
///
/// Functions that are called by a property or by the state constraint are not mutated. Otherwise the property would
/// change along with the action, and could not detect the mutant.
struct MutantFinder {
  private let trees: [SyntaxTree]
  private let namedParameters: [NamedParameters]
  private var part: Int = 0
  private var mutants: [Mutant] = []
  private var known: Set<[String]> = []
  /// Functions and computed variables, by the name that the compiler gives them.
  private var functions: [String: Function] = [:]
  private var visited: Set<String> = []
  /// The amount by which to change each integer literal, keyed by its tree and its start offset. The default is 1.
  private var steps: [[Int]: Int] = [:]
  /// The local variables in scope that are declared without a value.
  private var uninitialized: Set<String> = []

  private typealias Function = (node: JSON, part: Int)

  /// A piece of code in two forms: as the user would write it, and as it is compiled.
  private struct Text {
    var written: String
    var compiled: String

    func map(_ change: (String) -> String) -> Text { Text(written: change(written), compiled: change(compiled)) }
  }

  static func mutants(in trees: [SyntaxTree]) -> [Mutant] {
    var finder = MutantFinder(trees: trees)
    for (part, tree) in trees.enumerated() { finder.collectFunctions(tree.root, part: part) }
    for name in ["properties", "constraint", "mayStop"] {
      for function in finder.declarations(name) { finder.exclude(function.node) }
    }
    for function in finder.declarations("actions") { finder.enter(function, in: "", isCode: false) }
    return finder.mutants.sorted {
      ($0.part, $0.range.lowerBound, $1.range.upperBound) < ($1.part, $1.range.lowerBound, $0.range.upperBound)
    }
  }

  private init(trees: [SyntaxTree]) {
    self.trees = trees
    namedParameters = trees.map(NamedParameters.init)
  }

  private var tree: SyntaxTree { trees[part] }
  private var named: NamedParameters { namedParameters[part] }

  // MARK: Functions

  private mutating func collectFunctions(_ node: JSON, part: Int) {
    let isFunction = ["func_decl", "var_decl", "subscript_decl"].contains(node.kind)
    if isFunction, !node.isImplicit, let name = node["usr"].string { functions[name] = (node, part) }
    for child in node.parts { collectFunctions(child, part: part) }
  }

  private func name(_ function: JSON) -> String { function["name"]["base_name"]["name"].string ?? "" }

  private func declarations(_ name: String) -> [Function] {
    functions.values.filter { self.name($0.node) == name }
      .sorted { ($0.part, start($0.node)) < ($1.part, start($1.node)) }
  }

  private func start(_ node: JSON) -> Int { node["range"]["start"].integer ?? 0 }

  private mutating func exclude(_ node: JSON) {
    if let name = node["decl"]["decl_usr"].string, let function = functions[name], visited.insert(name).inserted {
      exclude(function.node)
    }
    for part in node.parts { exclude(part) }
  }

  // MARK: Sites

  private mutating func enter(_ function: Function, in scope: String, isCode: Bool) {
    let caller = part
    part = function.part
    visit(function.node, in: scope, isCode: isCode)
    part = caller
  }

  /// - Parameters:
  ///   - scope: The action or function that the node is in.
  ///   - isCode: Whether the node runs at each step. Code that only declares actions is not mutated.
  private mutating func visit(_ node: JSON, in scope: String, isCode: Bool) {
    var scope = scope
    var isCode = isCode
    let outer = uninitialized
    defer { uninitialized = outer }
    if node.kind == "brace_stmt" { uninitialized.formUnion(declaredWithoutValue(in: node)) }
    // The body of a role, a branch or a loop only lists statements.
    let listsStatements = node["type"].string?.contains("17DistCheckLanguage9StatementV") ?? false
    if node.kind == "closure_expr", !listsStatements { isCode = true }
    if node.kind == "call_expr", !isCode, let name = node.arguments.first?["value"].string { scope = name }
    if let name = node["decl"]["decl_usr"].string, let function = functions[name], visited.insert(name).inserted {
      enter(function, in: isCode ? self.name(function.node) : scope, isCode: isCode)
    }
    // The conditions of branches and loops are mutated in the same way as guards.
    if node.kind == "argument", node["label"].string == "when" || !isCode { addGuard(node["expr"].written, scope) }
    if isCode { addChanges(to: node, scope) }
    for part in node.parts { visit(part, in: scope, isCode: isCode) }
  }

  private mutating func addChanges(to node: JSON, _ scope: String) {
    switch node.kind {
    case "binary_expr" where ["&&", "||"].contains(symbol(node)): addOperands(node, scope)
    case "binary_expr": addComparison(node, scope)
    case "member_ref_expr" where node.declarationName == "isMajority": addMajority(node, scope)
    case "integer_literal_expr": addNumber(node, scope)
    case "brace_stmt":
      for statement in node["elements"].array { addOmission(statement, scope) }
    default: break
    }
  }

  private mutating func add(_ node: JSON, _ text: Text?, _ scope: String, _ shape: Mutant.Shape = .condition) {
    guard let range = tree.range(node), let text, tree.words(range) != text.written,
      known.insert(["\(part)", "\(range)", text.written]).inserted
    else { return }
    mutants.append(
      Mutant(part: part, range: range, text: text.written, code: text.compiled, shape: shape, scope: scope))
  }

  private func text(_ node: JSON) -> Text? { tree.range(node).map { text($0) } }

  private func text(_ range: Range<Int>) -> Text {
    Text(written: tree.words(range), compiled: String(decoding: named[range], as: UTF8.self))
  }

  private func literal(_ text: String) -> Text { Text(written: text, compiled: text) }

  // MARK: Conditions

  private func symbol(_ node: JSON) -> String? {
    let callee = node["fn"].written
    return callee.declarationName
      ?? (callee.kind == "dot_syntax_call_expr" ? callee["fn"].written.declarationName : nil)
  }

  private mutating func addGuard(_ closure: JSON, _ scope: String) {
    let statements = closure["body"]["elements"].array
    guard statements.count == 1, statements[0].kind == "return_stmt" else { return }
    let condition = statements[0]["result"].written
    guard condition["type"].string == "$sSbD", condition.kind != "boolean_literal_expr" else { return }
    add(condition, literal("true"), scope)
    addNegation(of: condition, scope)
  }

  private mutating func addOperands(_ node: JSON, _ scope: String) {
    let operands = node.arguments
    guard operands.count == 2 else { return }
    add(node, text(operands[0]), scope)
    // In a && b && c, the first operand is a && b. Its parts are removed one at a time instead of together.
    if symbol(operands[0]) != symbol(node) { add(node, text(operands[1]), scope) }
    for operand in operands where !["&&", "||"].contains(symbol(operand)) { addNegation(of: operand, scope) }
  }

  private mutating func addNegation(of condition: JSON, _ scope: String) {
    let opposites = ["<": ">=", ">=": "<", ">": "<=", "<=": ">", "==": "!=", "!=": "=="]
    if condition.kind == "binary_expr", let opposite = symbol(condition).flatMap({ opposites[$0] }) {
      return add(condition, text(condition, with: opposite), scope)
    }
    guard let text = text(condition) else { return }
    if ["binary_expr", "ternary_expr"].contains(condition.kind) {
      return add(condition, text.map { "!(\($0))" }, scope)
    }
    add(condition, text.map { $0.hasPrefix("!") ? String($0.dropFirst()) : "!\($0)" }, scope)
  }

  private func text(_ node: JSON, with symbol: String) -> Text? {
    guard let range = tree.range(node), let old = self.symbol(node), let offset = node["fn"]["range"]["start"].integer
    else { return nil }
    let left = text(range.lowerBound..<offset)
    let right = text(offset + old.utf8.count..<range.upperBound)
    return Text(written: left.written + symbol + right.written, compiled: left.compiled + symbol + right.compiled)
  }

  // MARK: Numbers

  /// Adds an off-by-one mutant of a comparison. An integer operand is then mutated in the opposite direction, to avoid
  /// an equivalent mutant.
  private mutating func addComparison(_ node: JSON, _ scope: String) {
    let neighbours = [
      "<": ("<=", -1), "<=": ("<", 1), ">": (">=", 1), ">=": (">", -1), "==": ("!=", 1), "!=": ("==", 1),
    ]
    guard node["type"].string == "$sSbD", let (neighbour, step) = symbol(node).flatMap({ neighbours[$0] }) else {
      return
    }
    add(node, text(node, with: neighbour), scope)
    for (operand, step) in zip(node.arguments, [-step, step]) {
      if let start = operand["range"]["start"].integer, operand.kind == "integer_literal_expr" {
        steps[[part, start]] = step
      }
    }
  }

  private mutating func addNumber(_ node: JSON, _ scope: String) {
    guard let range = tree.range(node), let value = Int(tree.words(range)) else { return }
    let step = steps[[part, range.lowerBound]] ?? 1
    add(node, literal("\(value + step < 0 ? value + 1 : value + step)"), scope, .value)
  }

  /// Adds a mutant of `isMajority` that also accepts a set that is one element short of a majority.
  private mutating func addMajority(_ node: JSON, _ scope: String) {
    guard let set = text(node["base"].written) else { return }
    add(node, set.map { "\($0).\(MutatedSource.nearMajority)" }, scope)
  }

  // MARK: Statements

  private mutating func addOmission(_ statement: JSON, _ scope: String) {
    let isResult = statement.kind == "return_stmt" && statement.isImplicit
    let expression = (isResult ? statement["result"] : statement).written
    // A closure's return value, such as a random draw, cannot be omitted.
    if isResult && expression["type"].string != "$sytD" { return }
    let changes = expression["args"]["args"].array + expression["fn"]["args"]["args"].array
    guard expression.kind == "assign_expr" || changes.contains(where: { $0["inout"].boolean == true }) else { return }
    // Never omit a variable's initialisation. The compiler would report the error where the variable is read, so the
    // error could not be traced to this mutant.
    let targets = expression["dest"].kind == "tuple_expr" ? expression["dest"]["elements"].array : [expression["dest"]]
    if targets.contains(where: { $0.kind == "declref_expr" && uninitialized.contains($0.declarationName ?? "") }) {
      return
    }
    add(expression, literal(""), scope, .statement)
  }

  private func declaredWithoutValue(in block: JSON) -> [String] {
    func names(_ node: JSON) -> [String] { node.kind == "pattern_named" ? [name(node)] : node.parts.flatMap(names) }
    return block["elements"].array.flatMap { $0["pattern_entries"].array }
      .filter { $0["original_init"].isNull && $0["processed_init"].isNull }.flatMap(names)
  }
}
