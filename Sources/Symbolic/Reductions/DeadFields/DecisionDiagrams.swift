/// Reduced ordered binary decision diagrams, each stored only once. Variables with lower numbers come first.
///
/// A diagram can be exponentially large, so each operation has a step limit, and returns nil if it needs more steps.
/// (Bryant, "Graph-Based Algorithms for Boolean Function Manipulation", 1986; Brace, Rudell and Bryant, "Efficient
/// Implementation of a BDD Package", 1990.)
final class DecisionDiagrams {
  typealias Diagram = Int32

  struct Node: Equatable {
    var variable: Int32
    var low: Diagram
    var high: Diagram
  }

  /// A set of BDD variables, with an id that serves as a cache key.
  struct Variables {
    fileprivate let number: Int32
    fileprivate let members: Set<Int32>
  }

  static var never: Diagram { 0 }
  static var always: Diagram { 1 }
  private static var unknown: Diagram { -1 }
  private static var maxNodes: Int { 1 << 22 }
  private static var cacheSize: Int { 1 << 19 }

  private struct Result {
    var operands: (Int32, Int32, Int32) = (0, 0, 0)
    var diagram = Diagram(0)
  }

  private let nodes = UnsafeMutablePointer<Node>.allocate(capacity: maxNodes)
  @exclusivity(unchecked) private var count = 2
  /// An open-addressing hash table of the nodes, with 0 for an empty slot.
  private let table = UnsafeMutablePointer<Diagram>.allocate(capacity: 2 * maxNodes)
  private let cache = UnsafeMutablePointer<Result>.allocate(capacity: cacheSize)
  @exclusivity(unchecked) private var allowance = 0
  /// The total work done by all BDD operations so far, in steps.
  private(set) var steps = 0
  private var setCount: Int32 = 0

  init() {
    for constant in 0...1 { nodes[constant] = Node(variable: .max, low: Diagram(constant), high: Diagram(constant)) }
    table.initialize(repeating: 0, count: 2 * Self.maxNodes)
    cache.initialize(repeating: Result(), count: Self.cacheSize)
  }

  deinit {
    nodes.deallocate()
    table.deallocate()
    cache.deallocate()
  }

  var isHalfFull: Bool { count > Self.maxNodes / 2 }
  var isFull: Bool { count == Self.maxNodes }

  subscript(diagram: Diagram) -> Node {
    assert(diagram >= 0 && Int(diagram) < count)
    return nodes[Int(diagram)]
  }

  func variables(_ members: Set<Int32>) -> Variables {
    setCount += 1
    return Variables(number: setCount, members: members)
  }

  /// The non-constant nodes of a diagram, each after the nodes that it leads to.
  func parts(of root: Diagram) -> [Diagram] {
    var seen = Set<Diagram>()
    var stack = [root]
    while let next = stack.popLast() {
      if next > Self.always, seen.insert(next).inserted { stack += [self[next].low, self[next].high] }
    }
    return seen.sorted()
  }

  func support(of root: Diagram) -> Set<Int32> { Set(parts(of: root).map { self[$0].variable }) }

  // MARK: Operations

  func literal(_ variable: Int32, is value: Bool) -> Diagram? {
    attempt(1) { value ? node(variable, Self.never, Self.always) : node(variable, Self.always, Self.never) }
  }

  func and(_ first: Diagram, _ second: Diagram, within steps: Int) -> Diagram? {
    attempt(steps) { choose(min(first, second), max(first, second), Self.never) }
  }

  func or(_ first: Diagram, _ second: Diagram, within steps: Int) -> Diagram? {
    attempt(steps) { choose(min(first, second), Self.always, max(first, second)) }
  }

  /// Existentially quantifies all variables of a diagram except the kept ones.
  func projection(of diagram: Diagram, onto kept: Variables, within steps: Int) -> Diagram? {
    attempt(steps) { project(diagram, kept) }
  }

  private func attempt(_ limit: Int, _ body: () -> Diagram) -> Diagram? {
    allowance = limit
    let result = body()
    steps += limit - allowance
    return result == Self.unknown ? nil : result
  }

  private func choose(_ test: Diagram, _ yes: Diagram, _ no: Diagram) -> Diagram {
    let yes = yes == test ? Self.always : yes
    let no = no == test ? Self.never : no
    if test == Self.always || yes == no { return yes }
    if test == Self.never { return no }
    if yes == Self.always && no == Self.never { return test }
    return cached(test, yes, no) {
      let first = min(self[test].variable, self[yes].variable, self[no].variable)
      func part(_ diagram: Diagram, _ isHigh: Bool) -> Diagram {
        guard self[diagram].variable == first else { return diagram }
        return isHigh ? self[diagram].high : self[diagram].low
      }
      let low = choose(part(test, false), part(yes, false), part(no, false))
      if low == Self.unknown { return low }
      return node(first, low, choose(part(test, true), part(yes, true), part(no, true)))
    }
  }

  private func project(_ diagram: Diagram, _ kept: Variables) -> Diagram {
    if diagram <= Self.always { return diagram }
    return cached(diagram, -1, kept.number) {
      let top = self[diagram]
      let low = project(top.low, kept)
      let isKept = kept.members.contains(top.variable)
      if low == Self.unknown || low == Self.always && !isKept { return low }
      let high = project(top.high, kept)
      if high == Self.unknown { return high }
      return isKept ? node(top.variable, low, high) : choose(min(low, high), Self.always, max(low, high))
    }
  }

  @inline(__always)
  private func cached(_ a: Int32, _ b: Int32, _ c: Int32, _ body: () -> Diagram) -> Diagram {
    let entry = cache + Self.hash(a, b, c) & (Self.cacheSize - 1)
    if entry.pointee.operands == (a, b, c) { return entry.pointee.diagram }
    guard allowance > 0 else { return Self.unknown }
    allowance -= 1
    let diagram = body()
    if diagram != Self.unknown { entry.pointee = Result(operands: (a, b, c), diagram: diagram) }
    return diagram
  }

  private func node(_ variable: Int32, _ low: Diagram, _ high: Diagram) -> Diagram {
    if low == high || high == Self.unknown { return high }
    let wanted = Node(variable: variable, low: low, high: high)
    var slot = Self.hash(variable, low, high) & (2 * Self.maxNodes - 1)
    while table[slot] != 0 {
      if self[table[slot]] == wanted { return table[slot] }
      slot = (slot + 1) & (2 * Self.maxNodes - 1)
    }
    if isFull { return Self.unknown }
    nodes[count] = wanted
    table[slot] = Diagram(count)
    count += 1
    return table[slot]
  }

  @inline(__always)
  private static func hash(_ a: Int32, _ b: Int32, _ c: Int32) -> Int {
    let sum = Int(a) &* 0x1E37_79B9_7F4A_7C15 &+ Int(b) &* 0x56E8_FEB8_6659_FD93 &+ Int(c) &* 0x2076_1D64_78BD_642F
    return sum >> 37
  }
}
