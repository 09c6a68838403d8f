/// A group of state fields, with the actions that change them and the expressions that read them.
///
/// Actions of different parts are independent until a guard reads another part. So `--reduce` has steps to leave out.
struct StatePart {
  struct Action {
    /// The type of the parameter, if there is one. A `Node` is called `n`, and a `Bool` is called `b`.
    var parameter: String?
    var condition: String
    var effect: String
  }

  var fields: [String]
  var actions: [Action]
  /// Expressions of type `Int`.
  var numbers: [String]
  var numbersOfNode: [String] = []
  var conditions: [String]
  var conditionsOfNode: [String] = []
  /// A condition that the actions can make true, and that decides the values of `numbers` and `conditions`.
  var pin: String
  /// A condition on a state `s`, which may or may not be an invariant.
  var invariant: String
  /// A condition on a step from `s` to `t`, which may or may not hold.
  var step: String
}

extension StatePart {
  /// Picks three random parts: the first has a signed number, the second has identities, and the third has other data.
  ///
  /// - Parameter isSymmetric: Whether all nodes must be treated alike.
  static func some(isSymmetric: Bool, _ random: inout RandomSource) -> [StatePart] {
    let first = level(&random)
    let second = random.pick([lock, lock, votes, queue])(isSymmetric, &random)
    return [first, second, random.pick([byte, optionalNumber, logs, valueSet])(&random)]
  }

  private static func level(_ random: inout RandomSource) -> StatePart {
    let goesRound = random.chance(0.4)
    return StatePart(
      fields: ["var level: Bounded<-2, 1> = -2"],
      actions: [Action(condition: goesRound ? "true" : "s.level < 1", effect: "s.level = s.level.next")],
      numbers: ["Int(s.level)", "s.level.value", "1 - Int(s.level)"], conditions: ["s.level < 0", "s.level != -1"],
      pin: "s.level == \(random.int(-2...1))", invariant: "(Int(s.level) - 1) * 2 < \(random.int(0...1))",
      step: "t.level >= s.level")
  }

  private static func lock(isSymmetric: Bool, _ random: inout RandomSource) -> StatePart {
    let release = random.chance(0.8) ? "s.holder = nil; s.isBusy = false" : "s.holder = nil"
    return StatePart(
      fields: ["var holder: Node? = nil", "var isBusy = false"],
      actions: [
        Action(parameter: "Node", condition: "!s.isBusy", effect: "s.holder = n; s.isBusy = true"),
        Action(parameter: "Node", condition: "s.holder == n", effect: release),
      ],
      numbers: ["s.holder == nil ? 0 : 2"], numbersOfNode: isSymmetric ? [] : ["(s.holder ?? n).index"],
      conditions: ["s.isBusy", "s.holder == nil"], conditionsOfNode: ["s.holder != n", "(s.holder ?? n) == n"],
      pin: "s.holder != nil && s.isBusy", invariant: "s.isBusy == (s.holder != nil)",
      step: "s.holder == nil || t.holder == nil || s.holder == t.holder")
  }

  private static func votes(isSymmetric: Bool, _ random: inout RandomSource) -> StatePart {
    StatePart(
      fields: ["var votes = Node.Set()"],
      actions: [Action(parameter: "Node", condition: "!s.votes.contains(n)", effect: "s.votes.insert(n)")],
      numbers: ["s.votes.count", "Node.all.filter { !s.votes.contains($0) }.count"],
      numbersOfNode: isSymmetric ? [] : ["n.index"], conditions: ["!s.votes.isMajority", "!s.votes.isEmpty"],
      conditionsOfNode: ["!s.votes.contains(n)"], pin: "s.votes.count == \(random.int(0...2))",
      invariant: "s.votes.count <= \(random.int(1...3))", step: "s.votes.isSubset(of: t.votes)")
  }

  private static func queue(isSymmetric: Bool, _ random: inout RandomSource) -> StatePart {
    StatePart(
      fields: ["var queue = Queue<2, Node>()"],
      actions: [
        Action(parameter: "Node", condition: "!s.queue.isFull && !s.queue.contains(n)", effect: "s.queue.enqueue(n)"),
        Action(parameter: "Node", condition: "s.queue.front == n", effect: "_ = s.queue.dequeue()"),
      ],
      numbers: ["s.queue.count"], numbersOfNode: isSymmetric ? [] : ["s.queue.back?.index ?? n.index"],
      conditions: ["s.queue.isEmpty", "!s.queue.isFull"], conditionsOfNode: ["s.queue.front != n"],
      pin: "s.queue.count == \(random.int(0...2))", invariant: "s.queue.count < 2 || s.queue.front != s.queue.back",
      step: "t.queue.count \(random.pick([">=", "<= 1 +"])) s.queue.count")
  }

  private static func byte(_ random: inout RandomSource) -> StatePart {
    let first = random.int(0...9)
    let second = random.int(128...255)
    return StatePart(
      fields: ["var byte: UInt8 = \(first)"],
      actions: [Action(condition: "s.byte == \(first)", effect: "s.byte &+= \(second - first)")],
      numbers: ["Int(s.byte)", "Int(Int8(bitPattern: s.byte))"], conditions: ["s.byte < 128"],
      pin: "s.byte == \(random.pick([first, second]))", invariant: "s.byte <= \(second - random.int(0...1))",
      step: "Int8(bitPattern: t.byte) \(random.pick(["<=", ">="])) Int8(bitPattern: s.byte)")
  }

  private static func optionalNumber(_ random: inout RandomSource) -> StatePart {
    StatePart(
      fields: ["var offer: Bounded<0, 3>? = nil"],
      actions: [Action(parameter: "Bool", condition: "s.offer == nil", effect: "s.offer = b ? 2 : 0")],
      numbers: ["Int(s.offer ?? 3)", "s.offer.map { Int($0) } ?? -1"], conditions: ["s.offer != nil", "s.offer != 2"],
      pin: "s.offer == \(random.pick(["nil", "0", "2"]))", invariant: "s.offer != \(random.int(1...3))",
      step: "s.offer == nil || s.offer == t.offer")
  }

  private static func logs(_ random: inout RandomSource) -> StatePart {
    let copied = random.chance(0.6) ? "b" : "b || s.log.isFull"
    return StatePart(
      fields: ["var log = Log<2, Bool>()", "var backup = Log<2, Bool>()"],
      actions: [
        Action(
          parameter: "Bool", condition: "!s.log.isFull && !s.backup.isFull && (b || !s.log.isEmpty)",
          effect: "s.log.append(b); s.backup.append(\(copied))")
      ],
      numbers: ["s.log.count", "s.log.filter { $0 }.count"],
      conditions: ["s.log.elementsEqual(s.backup)", "s.log.last ?? false"],
      pin: "s.log.count == 1 && s.log.last == true && s.log == s.backup", invariant: "s.log.elementsEqual(s.backup)",
      step: "s.log.isPrefix(of: t.log)")
  }

  private static func valueSet(_ random: inout RandomSource) -> StatePart {
    StatePart(
      fields: ["var seen = ValueSet<3, Bool>()"],
      actions: [Action(parameter: "Bool", condition: "!s.seen.contains(b)", effect: "s.seen.insert(b)")],
      numbers: ["s.seen.count"], conditions: ["s.seen.contains(true)", "!s.seen.contains(false)"],
      pin: "s.seen.count == 1 && s.seen.contains(\(random.chance(0.5)))",
      invariant: "s.seen.count <= \(random.int(1...2))", step: "t.seen.count >= s.seen.count")
  }
}
