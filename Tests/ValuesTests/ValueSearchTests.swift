import DistCheckSearch
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct ValueSearchTests {
  /// A specification whose states are all the graphs on four nodes.
  var graphs: Machine<Holder<[Member: Set<Member>]>> {
    Machine(Holder(field: [:])) {
      Action("join", for: Member.self, Member.self) { _, a, b in
        a != b
      } then: { s, a, b in
        s.field[a, default: []].insert(b)
        s.field[b, default: []].insert(a)
      }
    }
  }

  @Test(arguments: Scale.isSmall ? [2] : [1, 2, 3])
  func graphsAreCounted(threads: Int) throws {
    func states(_ model: Model) throws -> Int {
      var checker = Checker(try withValueCache(limit: threads) { try model.lowered() })
      checker.options.threads = threads
      return checker.check().distinctStates
    }

    // There are 2⁶ labelled graphs on four nodes, and 11 unlabelled ones (OEIS A000088).
    #expect(try states(Model("labelled", graphs)) == 64)
    #expect(try states(Model("unlabelled", graphs).symmetric()) == 11)
  }

  indirect enum Chain {
    case link(Member, Chain)
    case end

    var length: Int { if case .link(_, let rest) = self { rest.length + 1 } else { 0 } }
  }

  @Test func symmetryReachesIntoIndirectEnums() throws {
    let chains = Machine(Holder(field: Chain.end)) {
      Action("add", for: Member.self) { s, _ in
        s.field.length < 4
      } then: { s, m in
        s.field = .link(m, s.field)
      }
    }

    // The orbits of each length are the partitions of its positions, which the Bell numbers count.
    #expect(try check(Model("chains", chains).symmetric()).distinctStates == [1, 1, 2, 5, 15].reduce(0, +))
  }

  struct Peer: Hashable {
    var name: String
    var isUp: Bool

    static func == (left: Peer, right: Peer) -> Bool { left.name == right.name }
    func hash(into hasher: inout Hasher) { hasher.combine(name) }
  }

  @Test func aCustomEqualityHidesNoState() throws {
    let peers = Machine(Holder(field: Set([Peer(name: "a", isUp: true)]))) {
      Action("fail") { s in s.field.update(with: Peer(name: "a", isUp: false)) }
    } claims: {
      Always("up") { s in s.field.allSatisfy(\.isUp) }
    }
    #expect(try check(peers).violated.map(\.name) == ["up"])
  }

  @Test func stringsWithTheSameBeginningDiffer() throws {
    let texts = Machine(Holder(field: "12345678a")) {
      Action("set", for: ["12345678b", "12345678c"]) { s, text in s.field = text }
    }
    #expect(try check(texts).distinctStates == 3)
  }

  @Test func dependenceOnIterationOrderIsAnError() throws {
    func message(_ effect: @escaping (inout Set<Int>) -> Void) throws -> String {
      let machine = Machine(Holder(field: Set([1, 2]))) {
        Action("take") { s in
          s.field.count == 2
        } then: { s in
          effect(&s.field)
        }
      }
      return try check(machine).fault?.fault.message ?? "none"
    }

    #expect(try message { $0.removeFirst() }.contains("iteration order"))
    // Outside the command, the seed of a temporary set changes by itself, so the search may notice that first.
    #expect(try message { $0 = [$0.union(3...9).first!] }.contains(/iteration order|not deterministic/))
    #expect(try message { $0 = [$0.sorted()[0]] } == "none")
  }

  @Test func aPropertyThatDependsOnOrderNeverHolds() throws {
    let machine = Machine(Holder(field: ["a": 1, "b": 2])) {
      Action("stay") { _ in }
    } claims: {
      Always("first") { s in s.field.first?.value == 1 }
    }
    #expect(try check(machine).fault?.fault.message.contains("iteration order") == true)
  }

  struct Number: Specification {
    var initial: Initial<Holder<Int>> { (1...2).map(Holder.init) }
    var actions: Actions<Holder<Int>> { Action("stay") { _ in } }
  }

  @Test func mappingsAndRatesAreTestedForOrder() throws {
    let mapped = Machine(Holder(field: Set([1, 2]))) {
      Action("stay") { _ in }
    } claims: {
      Refines("a number", Number()) { s in Holder(field: s.field.first!) }
    }
    let rated = Machine(Holder(field: Set([1, 2]))) { Action("stay") { _ in }.rate { s in Fraction(s.field.first!) } }

    // Programs that use the engine directly get the test too.
    #expect(try Checker(mapped.lowered()).check().fault?.fault.message.contains("iteration order") == true)
    #expect(try Checker(rated.lowered()).check().fault?.fault.message.contains("iteration order") == true)
  }

  struct Listed: Specification {
    var members: [Member] = []
    var isShuffled = false

    var initial: Initial<Holder<[Int]>> { Holder(field: isShuffled ? Array(Set(0..<6)) : []) }
    var actions: Actions<Holder<[Int]>> { Action("stay") { _ in } }
    var interchangeable: Interchangeable { Member.self }
    func mayStop(_ s: Holder<[Int]>) -> Bool { true }
  }

  @Test func initialStatesAreTestedForOrder() {
    // The error is thrown if two evaluations happen to differ while the model is lowered.
    let message: String
    do { message = try check(Listed(isShuffled: true)).fault?.fault.message ?? "" } catch { message = "\(error)" }
    #expect(message.contains("iteration order"))
  }

  @Test func anArrayConstantCanBreakSymmetry() throws {
    let error = #expect(throws: SpecificationError.self) { try check(Model("one", Listed(members: [1])).symmetric()) }
    #expect(error?.description.hasPrefix("the constant members = [n1] breaks symmetry") == true)
    #expect(try check(Model("all", Listed(members: [0, 1, 2, 3])).symmetric()).holds)
  }

  @Test func aDrawFromASetDoesNotDependOnItsOrder() throws {
    struct State {
      var chance = Chance()
      var left: Set<Int> = [1, 2, 3]
    }
    let machine = Machine(State()) {
      Action("draw") { s in
        !s.left.isEmpty
      } then: { s in
        s.left.remove(s.chance.pick(from: s.left))
      }
    }
    #expect(try check(machine).distinctStates == 8)
  }

  @Test func aCancellationErrorIsAValue() throws {
    let machine = Machine(Holder<(any Error)?>(field: nil)) { Action("cancel") { s in s.field = CancellationError() } }
    #expect(try check(machine).distinctStates == 2)
  }

  @Test func aSliceWhoseIndicesWouldRestartIsRefused() throws {
    func result<Field>(_ first: Field, _ next: @escaping (Field) -> Field) throws -> CheckResult {
      try check(Machine(Holder(field: first)) { Action("drop") { s in s.field = next(s.field) } })
    }
    #expect(
      try result([1, 2] as ArraySlice<Int>) { $0.dropFirst() }.fault?.fault.message
        == "the ArraySlice whose indices start at 1 cannot be stored, because a state keeps only its elements; "
        + "store `ArraySlice(Array(slice))`, and keep the offset in a field of its own if you need it")
    #expect(
      try result(["ab"] as [Substring]) { [$0[0].dropFirst()] }.fault?.fault.message
        .hasPrefix("a Substring that is part of a longer string cannot be stored") == true)

    #expect(try result([1, 2] as ArraySlice<Int>) { $0.dropLast() }.distinctStates == 3)
    #expect(try result([1, 2] as ArraySlice<Int>) { ArraySlice(Array($0.dropFirst())) }.distinctStates == 3)
    #expect(try result("ab" as Substring) { String($0.dropFirst())[...] }.distinctStates == 3)
  }

  @Test(.needs(.fullSize)) func anErasedGhostArrayCanBeIndexed() throws {
    struct State {
      var isOn = false
      @Ghost var counts = [0, 0]
    }
    let machine = Machine(State()) {
      Action("toggle") { s in
        s.isOn.toggle()
        s.counts[1] += 1
      }
    }
    #expect(try check(machine, bounds: Bounds(maxStates: 100)).distinctStates == 2)
  }

  @Test func growthIsMeasuredFromTheInitialState() throws {
    let machine = Machine(Holder(field: (table: Array(0..<300), log: Array(0..<5)))) {
      Action("add") { s in s.field.log.append(0) }
    }
    #expect(try check(machine).remarks.last?.text.hasSuffix("{ s.field.log.count <= 8 }") == true)
  }

  @Test func parametersRangeOverCollections() throws {
    let machine = Machine(Holder(field: ["a": 1, "b": 2, "c": 3])) {
      Action("drop", each: \.field.keys, fairness: .weak.each) { s, key in s.field[key] = nil }
      Action("look", for: 0..<2, ["x", "y", "z"]) { _, _, _ in }
    } claims: {
      Eventually("empty") { s in s.field.isEmpty }
    }

    let result = try check(machine)
    #expect(result.holds)
    #expect(result.actions.map(\.coverage.taken) == [12, 48])
  }

  @Test func aCrashPointNextToARangeIsAFault() throws {
    let machine = Machine(Holder(field: 0)) {
      Action("write", for: 0..<1, CrashPoint<2>.self) { s, _, point in s.field = point.ordinal }
    }
    #expect(try check(Model("none", machine).faults(.none)).distinctStates == 1)
  }

  enum Message: NetworkMessage {
    case put(key: String, values: [Int], version: Int, isLast: Bool)
    case stop
  }

  @Test func messagesCarryCollections() throws {
    struct State {
      var network = Network<3, Packet<Member, Message>>(.unordered)
      var seen: [String] = []
    }
    var first = State()
    first.network.send(.put(key: "a", values: [1], version: 2, isLast: false), from: 0, to: 1)
    first.network.send(.put(key: "b", values: [], version: 3, isLast: true), from: 0, to: 1)
    first.network.send(.stop, from: 0, to: 1)

    let machine = Machine(first) {
      On("put", \.network, Message.put) { s, m, key, values, version, isLast in
        s.seen.append("\(m.to) \(key) \(values) \(version) \(isLast)")
      }
      On("stop", \.network, .stop) { s, _ in s.seen.append("stop") }
    } claims: {
      Sometimes("reversed") { s in s.seen == ["stop", "n1 b [] 3 true", "n1 a [1] 2 false"] }
    }

    let result = try check(machine)
    #expect(result.holds)
    #expect(result.distinctStates == 16)
  }

  @Test func aGrowingCollectionIsNamed() throws {
    let machine = Machine(Holder(field: ["a": [Int]()])) { Action("add") { s in s.field["a"]?.append(0) } }
    let result = try check(machine)

    #expect(result.verdict == .inconclusive)
    #expect(result.remarks.last?.text.hasSuffix("{ s.field.allSatisfy { item in item.value.count <= 3 } }") == true)
  }

  @Test func pooledValuesCountAgainstTheMemoryLimit() throws {
    let machine = Machine(Holder(field: Array(0..<2_000))) {
      // All entries change, so the versions of the array share no memory.
      Action("count") { s in s.field = s.field.map { $0 + 2_000 } }
    }
    let megabytes = Scale.size(small: 12, ci: 32)
    let result = try check(machine, bounds: Bounds(maxStates: 20_000, memory: megabytes << 20))
    #expect(result.distinctStates > 10)
    #expect(result.stopReason == .memory)
  }

  final class Logger: IgnoredInState { var lines = 0 }
  final class Address: ConstantInState {
    var port: Int
    init(port: Int) { self.port = port }
  }
  struct Server: OpaqueFields {
    static var ignoredFields: [String] { ["requests"] }
    static var constantFields: [String] { ["next"] }

    var logger = Logger()
    var requests = 0
    var address = Address(port: 0)
    var next: (Int) -> Int
  }

  @Test(arguments: [2, 3])
  func declaredReferencesAreListed(ports: Int) throws {
    let machine = Machine(Server { ($0 + 1) % ports }) {
      Action("move") { s in
        s.requests += 1
        s.address = Address(port: s.next(s.address.port))
      }
    }

    let result = try check(machine)
    #expect(result.distinctStates == ports)
    #expect(result.remarks.map { $0.text.split(separator: " ")[2] } == ["logger", "requests", "address", "next"])
  }

  @Test func aConstantThatChangesIsAnError() throws {
    let mutated = Machine(Holder(field: [Address(port: 100)])) { Action("open") { s in s.field[0].port = 101 } }
    #expect(try check(mutated).fault?.fault.message.contains("changed in place") == true)

    struct Owner: OpaqueFields {
      static var constantFields: [String] { ["address"] }
      var address = Address(port: 0)
    }
    let owned = Machine(Owner()) { Action("open") { s in s.address.port = 1 } }
    #expect(try check(owned).fault?.fault.message.contains("declared as constant") == true)

    let replaced = Machine(Server { $0 }) { Action("replace") { s in s.next = { $0 + 7 } } }
    #expect(try check(replaced).fault?.fault.message.contains("declared as constant") == true)
  }

  @Test func aFailingTestDoesNotCallItsViolationExpected() throws {
    let machine = Machine(Holder(field: [1])) {
      Action("clear") { s in s.field = [] }
    } claims: {
      Always("filled") { s in !s.field.isEmpty }
    }
    #expect(try check(machine).description.hasPrefix("check: violates \"filled\"\n"))
  }

  @Test func anUnmetExpectationNamesAnEvaluationError() throws {
    let model = Model("broken", Machine(Holder(field: Member(3))) { Action("next") { s in s.field = Member(4) } })
    let mismatches = model.expectation.mismatches(try check(model))
    #expect(mismatches == ["expected the model to hold, but it has an evaluation error"])
  }
}
