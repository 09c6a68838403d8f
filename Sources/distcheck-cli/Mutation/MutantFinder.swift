import DistCheckReporting

/// Looks for what can be changed in actions, and in the functions of the specification that they call.
///
/// What the properties and the state constraint call as well is left as it is: a property that changes with the protocol
/// would notice nothing.
struct MutantFinder {
  private let tree: SyntaxTree
  private var mutants: [Mutant] = []
  private var known: Set<[String]> = []
  /// Functions and computed variables, by the name that the compiler gives them.
  private var functions: [String: JSON] = [:]
  private var visited: Set<String> = []
  /// By how much an integer changes, by where it begins; by 1 where nothing is said.
  private var steps: [Int: Int] = [:]
  /// Whether the closure around what is looked at calls its parameters `$0`, `$1`.
  private var isShorthand = false

  /// In the order of the source.
  static func mutants(in tree: SyntaxTree) -> [Mutant] {
    var finder = MutantFinder(tree: tree)
    finder.collectFunctions(tree.root)
    for name in ["properties", "constraint", "mayStop"] {
      for function in finder.declarations(name) { finder.exclude(function) }
    }
    for function in finder.declarations("actions") { finder.visit(function, in: "", isCode: false) }
    return finder.mutants.sorted {
      ($0.range.lowerBound, $1.range.upperBound) < ($1.range.lowerBound, $0.range.upperBound)
    }
  }

  private init(tree: SyntaxTree) { self.tree = tree }

  // MARK: Functions

  private mutating func collectFunctions(_ node: JSON) {
    let isFunction = ["func_decl", "var_decl", "subscript_decl"].contains(node.kind)
    if isFunction, !node.isImplicit, let name = node["usr"].string { functions[name] = node }
    for part in node.parts { collectFunctions(part) }
  }

  private func name(_ function: JSON) -> String { function["name"]["base_name"]["name"].string ?? "" }

  /// All of this name, in the order of the source.
  private func declarations(_ name: String) -> [JSON] {
    functions.values.filter { self.name($0) == name }.sorted { start($0) < start($1) }
  }

  private func start(_ node: JSON) -> Int { node["range"]["start"].integer ?? 0 }

  private mutating func exclude(_ node: JSON) {
    if let name = node["decl"]["decl_usr"].string, let function = functions[name], visited.insert(name).inserted {
      exclude(function)
    }
    for part in node.parts { exclude(part) }
  }

  // MARK: Sites

  /// - Parameters:
  ///   - scope: The action or function that the node is in.
  ///   - isCode: Whether it runs at each step; what only declares actions is left as it is.
  private mutating func visit(_ node: JSON, in scope: String, isCode: Bool) {
    var (scope, isCode) = (scope, isCode)
    let wasShorthand = isShorthand
    defer { isShorthand = wasShorthand }
    if node.kind == "accessor_decl" || node.kind == "func_decl" { isShorthand = false }
    if node.kind == "closure_expr" {
      isCode = true
      isShorthand = node["params"]["params"].array.contains { name($0).hasPrefix("$") }
    }
    if node.kind == "call_expr", !isCode, let name = node.arguments.first?["value"].string { scope = name }
    if let name = node["decl"]["decl_usr"].string, let function = functions[name], visited.insert(name).inserted {
      visit(function, in: isCode ? self.name(function) : scope, isCode: isCode)
    }
    if node.kind == "argument", node["label"].string == "when" { addGuard(node["expr"].written, scope) }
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

  private mutating func add(_ node: JSON, _ text: String?, _ scope: String, _ shape: Mutant.Shape = .condition) {
    guard let range = tree.range(node), let text, tree.words(range) != text,
      known.insert(["\(range)", text]).inserted
    else { return }
    let isInline = isShorthand && shape == .condition
    mutants.append(Mutant(range: range, text: text, shape: isInline ? .value : shape, scope: scope))
  }

  private func text(_ node: JSON) -> String? { tree.range(node).map { tree.words($0) } }

  // MARK: Conditions

  private func symbol(_ node: JSON) -> String? { node["fn"].written.operatorName }

  private mutating func addGuard(_ closure: JSON, _ scope: String) {
    let statements = closure["body"]["elements"].array
    guard statements.count == 1, statements[0].kind == "return_stmt" else { return }
    let condition = statements[0]["result"].written
    guard condition["type"].string == "$sSbD", condition.kind != "boolean_literal_expr" else { return }
    add(condition, "true", scope)
    addNegation(of: condition, scope)
  }

  /// One operand without the other, and each the other way round.
  private mutating func addOperands(_ node: JSON, _ scope: String) {
    let operands = node.arguments
    guard operands.count == 2 else { return }
    add(node, text(operands[0]), scope)
    // Of a && b && c, the first operand is a && b: its parts are left out one by one.
    if symbol(operands[0]) != symbol(node) { add(node, text(operands[1]), scope) }
    for operand in operands where !["&&", "||"].contains(symbol(operand)) { addNegation(of: operand, scope) }
  }

  private mutating func addNegation(of condition: JSON, _ scope: String) {
    let opposites = ["<": ">=", ">=": "<", ">": "<=", "<=": ">", "==": "!=", "!=": "=="]
    if condition.kind == "binary_expr", let opposite = symbol(condition).flatMap({ opposites[$0] }) {
      return add(condition, text(condition, with: opposite), scope)
    }
    guard let text = text(condition) else { return }
    if ["binary_expr", "ternary_expr"].contains(condition.kind) { return add(condition, "!(\(text))", scope) }
    add(condition, text.hasPrefix("!") ? String(text.dropFirst()) : "!\(text)", scope)
  }

  /// A binary expression with another operator.
  private func text(_ node: JSON, with symbol: String) -> String? {
    guard let range = tree.range(node), let old = self.symbol(node), let offset = node["fn"]["range"]["start"].integer
    else { return nil }
    return tree.words(range.lowerBound..<offset) + symbol + tree.words(offset + old.utf8.count..<range.upperBound)
  }

  // MARK: Numbers

  /// Off by one. An integer beside the sign then goes the other way, for that would be the same change.
  private mutating func addComparison(_ node: JSON, _ scope: String) {
    let neighbours = [
      "<": ("<=", -1), "<=": ("<", 1), ">": (">=", 1), ">=": (">", -1), "==": ("!=", 1), "!=": ("==", 1),
    ]
    guard node["type"].string == "$sSbD", let (neighbour, step) = symbol(node).flatMap({ neighbours[$0] }) else {
      return
    }
    add(node, text(node, with: neighbour), scope)
    for (operand, step) in zip(node.arguments, [-step, step]) {
      if let start = operand["range"]["start"].integer, operand.kind == "integer_literal_expr" { steps[start] = step }
    }
  }

  private mutating func addNumber(_ node: JSON, _ scope: String) {
    guard let range = tree.range(node), let value = Int(tree.words(range)) else { return }
    let step = steps[range.lowerBound] ?? 1
    add(node, "\(value + step < 0 ? value + 1 : value + step)", scope, .value)
  }

  /// One element less is enough.
  private mutating func addMajority(_ node: JSON, _ scope: String) {
    guard let set = text(node["base"].written) else { return }
    add(node, "\(set).\(MutatedSource.nearMajority)", scope)
  }

  // MARK: Statements

  /// Without a statement that changes something.
  private mutating func addOmission(_ statement: JSON, _ scope: String) {
    let expression = (statement.kind == "return_stmt" && statement.isImplicit ? statement["result"] : statement).written
    let changes = expression["args"]["args"].array + expression["fn"]["args"]["args"].array
    guard expression.kind == "assign_expr" || changes.contains(where: { $0["inout"].boolean == true }) else { return }
    add(expression, "", scope, .statement)
  }
}

extension JSON {
  /// Of what a binary expression calls.
  fileprivate var operatorName: String? {
    declarationName ?? (kind == "dot_syntax_call_expr" ? self["fn"].written.declarationName : nil)
  }
}
