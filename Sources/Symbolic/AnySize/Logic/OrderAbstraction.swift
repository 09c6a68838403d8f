/// Rewrites an SMT-LIB script so that integers which are only compared, or stepped by one, get an uninterpreted sort.
///
/// The rewriting only renames: `<=` becomes `atMostOrder0`, `+ 1` becomes `successorOrder0`, and so on. A model of the
/// original script is therefore a model of the result, and "unsat" carries over. "Sat" does not. A mistake in inferring
/// the sorts cannot prove anything false, because Z3 rejects a script whose sorts do not match.
final class OrderAbstraction {
  /// A group of expressions that must have the same sort, as a node of a union-find structure.
  private final class Group {
    private var parent: Group?
    var root: Group { sequence(first: self, next: \.parent).reduce(self) { $1 } }
    private var size: Int = 1

    func merged(with other: Group) -> Group {
      let one = root
      let other = other.root
      guard one !== other else { return one }
      guard one.size >= other.size else { return other.merged(with: one) }

      other.parent = one
      one.size += other.size
      return one
    }
  }

  /// An expression whose text can be written once all sorts are known.
  private struct Pending {
    var group: Group = Group()
    var text: () -> String
  }

  private typealias Scope = [String: Group]

  /// A literal becomes a chain of successors, so a large literal counts as arithmetic.
  private static let maxLiteral: Int = 8

  private(set) var orders: [PureOrder] = []
  /// The rewritten commands and formulas, in the given order.
  private(set) var texts: [String] = []
  private var signatures: [String: (parameters: [Group], result: Group)] = [:]
  private var compared: [Group] = []
  private var computed: [Group] = []
  private var ordersByRoot: [ObjectIdentifier: PureOrder] = [:]

  /// - Parameter expressions: Commands and formulas. Each function must be declared before it is used.
  init(_ expressions: [SExpression]) {
    let pending = expressions.map { visit($0, [:]) }

    var seen = Set(computed.map { ObjectIdentifier($0.root) })
    for root in compared.map({ ObjectIdentifier($0.root) }) where seen.insert(root).inserted {
      orders.append(PureOrder(name: "Order\(orders.count)"))
      ordersByRoot[root] = orders.last
    }
    texts = pending.map { $0.text() }
  }

  private func order(of group: Group) -> PureOrder? { ordersByRoot[ObjectIdentifier(group.root)] }

  private func word(_ text: String) -> Pending { Pending { text } }

  private func list(_ items: [Pending], in group: Group = Group()) -> Pending {
    Pending(group: group) { "(" + items.map { $0.text() }.joined(separator: " ") + ")" }
  }

  private func sort(_ original: SExpression, of group: Group = Group()) -> Pending {
    Pending(group: group) { self.order(of: group)?.name ?? original.word }
  }

  private func merge(_ items: some Sequence<Pending>) -> Group { items.reduce(Group()) { $1.group.merged(with: $0) } }

  /// Adds a list such as `((x Int) (y Bool))` to the scope.
  private func bind(_ pairs: SExpression, in scope: inout Scope, to value: (SExpression) -> Pending) -> [Pending] {
    pairs.items.map { pair in
      let bound = value(pair.items[1])
      scope[pair.items[0].word] = bound.group
      return list([word(pair.items[0].word), bound], in: bound.group)
    }
  }

  private func visit(_ expression: SExpression, _ scope: Scope) -> Pending {
    let items = expression.items
    guard let head = items.first?.word else { return atom(expression.word, scope) }
    var inner = scope

    switch head {
    case "declare-fun":
      let parameters = items[2].items.map { sort($0) }
      let result = sort(items[3])
      signatures[items[1].word] = (parameters.map(\.group), result.group)
      return list([word(head), word(items[1].word), list(parameters), result])

    case "define-fun":
      let parameters = bind(items[2], in: &inner) { sort($0) }
      let body = visit(items[4], inner)
      signatures[items[1].word] = (parameters.map(\.group), body.group)
      return list([word(head), word(items[1].word), list(parameters), sort(items[3], of: body.group), body])

    case "exists", "forall", "let":
      let variables = bind(items[1], in: &inner) { head == "let" ? visit($0, scope) : sort($0) }
      let body = visit(items[2], inner)
      return list([word(head), list(variables), body], in: body.group)

    default: return application(items, items.map { visit($0, scope) })
    }
  }

  private func atom(_ text: String, _ scope: Scope) -> Pending {
    if let group = scope[text] ?? signatures[text]?.result { return Pending(group: group) { text } }
    guard let value = UInt(text) else { return word(text) }

    let group = Group()
    if value > Self.maxLiteral { computed.append(group) }
    return Pending(group: group) { self.order(of: group)?.literal(Int(value)) ?? text }
  }

  private func application(_ items: [SExpression], _ visited: [Pending]) -> Pending {
    let head = items[0].word
    let operands = Array(visited.dropFirst())
    func renamed(in result: Group? = nil, _ text: @escaping (PureOrder, [String]) -> String) -> Pending {
      let group = merge(operands)
      return Pending(group: result ?? group) {
        self.order(of: group).map { text($0, operands.map { $0.text() }) } ?? self.list(visited).text()
      }
    }

    switch head {
    case "<=", "<":
      // Numbers that are compared only with literals, such as the cases of an enum, stay integers.
      if items.dropFirst().count(where: { Int($0.word) == nil }) > 1 { compared.append(operands[0].group) }
      return renamed(in: Group()) { $0.chain($1, isStrict: head == "<") }

    case "+", "-", "*", "div":
      if items.count == 3, items[2].word == "1", head == "+" || head == "-" {
        return renamed { "(\(head == "+" ? $0.successor : $0.predecessor) \($1[0]))" }
      }
      computed.append(merge(operands))
      return list(visited, in: operands[0].group)

    case "=", "distinct":
      _ = merge(operands)
      return list(visited)

    case "ite": return list(visited, in: merge(operands.dropFirst()))

    default:
      guard let (parameters, result) = signatures[head] else { return list(visited) }
      for (parameter, operand) in zip(parameters, operands) { _ = parameter.merged(with: operand.group) }
      return list(visited, in: result)
    }
  }
}
