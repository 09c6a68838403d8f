import DistCheck
import Testing
import TestSupport

/// Compares the bounded types with Swift's own collections on random operations.
@Suite(.timed) struct SpellingTests {
  typealias Number = Bounded<0, 5>

  private func numbers(atMost limit: Int, _ generator: inout SplitMix64) -> [Number] {
    (0..<Int.random(in: 0...limit, using: &generator)).map { _ in Number(Int.random(in: 0...5, using: &generator)) }
  }

  @Test func queuesAndLogsBehaveLikeArrays() {
    var generator = SplitMix64(seed: 1)
    var array: [Number] = []
    var queue: Queue<6, Number> = []
    var log: Log<6, Number> = []

    for _ in 0..<2000 {
      let value = Number(Int.random(in: 0...5, using: &generator))
      let position = Int.random(in: 0...array.count, using: &generator)
      switch Int.random(in: 0...14, using: &generator) {
      case 0:
        let expected = array.isEmpty ? nil : array.removeFirst()
        #expect([queue.popFirst(), log.popFirst()] == [expected, expected])
      case 1:
        let expected = array.popLast()
        #expect([queue.popLast(), log.popLast()] == [expected, expected])
      case 2:
        array.removeFirst(position)
        queue.removeFirst(position)
        log.removeFirst(position)
      case 3:
        array.removeLast(position)
        queue.removeLast(position)
        log.removeLast(position)
      case 4:
        array.removeAll { $0 == value }
        queue.removeAll { $0 == value }
        log.removeAll { $0 == value }
      case 5:
        array = array.filter { $0 <= value }
        queue = queue.filter { $0 <= value }
        log = log.filter { $0 <= value }
      case 6:
        array.removeAll()
        queue.removeAll()
        log.removeAll()
      case 7:
        array = [value, 0, value]
        queue = [value, 0, value]
        log = [value, 0, value]
      case 8 where !queue.isFull:
        array.insert(value, at: position)
        queue.insert(value, at: position)
        log = Log(queue)
      default:
        let more = numbers(atMost: 6 - array.count, &generator)
        array.append(contentsOf: more)
        queue.append(contentsOf: more)
        log.append(contentsOf: more)
      }

      #expect(Array(queue) == array)
      #expect(Array(log) == array)
      #expect(queue.first == array.first)
      #expect(queue.last == array.last)
      #expect(log.first == array.first)
      #expect(bytes(of: queue) == bytes(of: Queue<6, Number>(array)))
      #expect(bytes(of: log) == bytes(of: Log<6, Number>(array)))
    }
  }

  @Test func setsBehaveLikeSets() {
    var generator = SplitMix64(seed: 2)
    var set: Set<Number> = []
    var values: ValueSet<6, Number> = []
    var subset: Subset<Number> = []

    for _ in 0..<2000 {
      let other = Set(numbers(atMost: 6, &generator))
      #expect(values.isSubset(of: ValueSet(other)) == set.isSubset(of: other))
      #expect(values.isSuperset(of: ValueSet(other)) == set.isSuperset(of: other))
      #expect(values.isDisjoint(with: ValueSet(other)) == set.isDisjoint(with: other))
      #expect(values.isStrictSubset(of: ValueSet(other)) == set.isStrictSubset(of: other))
      #expect(values.isStrictSuperset(of: ValueSet(other)) == set.isStrictSuperset(of: other))
      #expect(subset.isStrictSubset(of: Subset(other)) == set.isStrictSubset(of: other))
      #expect(subset.isStrictSuperset(of: Subset(other)) == set.isStrictSuperset(of: other))

      switch Int.random(in: 0...7, using: &generator) {
      case 0:
        set.formIntersection(other)
        values.formIntersection(ValueSet(other))
        subset = subset.filter(other.contains)
      case 1:
        set.subtract(other)
        values.subtract(ValueSet(other))
        subset.removeAll(where: other.contains)
      case 2:
        set.formSymmetricDifference(other)
        values.formSymmetricDifference(ValueSet(other))
        subset.formSymmetricDifference(Subset(other))
      case 3:
        let expected = set.min().flatMap { set.remove($0) }
        #expect([values.popFirst(), subset.popFirst()] == [expected, expected])
      case 4:
        set.removeAll()
        values.removeAll()
        subset.removeAll()
      default:
        set.formUnion(other)
        values = values.union(ValueSet(other))
        subset = subset.union(Subset(other))
      }

      #expect(Array(values) == set.sorted())
      #expect(Array(subset) == set.sorted())
      #expect(bytes(of: values) == bytes(of: ValueSet<6, Number>(set)))
    }
  }

  @Test func bagsBehaveLikeSortedArrays() {
    var generator = SplitMix64(seed: 3)
    for _ in 0..<200 {
      let array = numbers(atMost: 6, &generator)
      var bag = Bag<6, Number>(array)
      #expect(bag.popFirst() == array.min())

      bag = bag.filter { $0 != 3 }
      #expect(Array(bag) == array.sorted().dropFirst().filter { $0 != 3 })

      bag.removeAll()
      #expect(bag == [])
    }
  }

  @Test func mapsBehaveLikeDictionaries() {
    var generator = SplitMix64(seed: 4)
    var dictionary: [Color: Int] = [.green: 1]
    var map: Map<Color, 3, Int?> = [.green: 1]
    var table: Color.Map<Int?> = [.green: 1]

    for _ in 0..<200 {
      let expected = Color.allCases.map { dictionary[$0] }
      #expect([Array(map.keys), Array(table.keys)] == [Color.allCases, Color.allCases])
      #expect([Array(map.values), Array(table.values)] == [expected, expected])
      #expect([map.entries.map(\.value), table.entries.map(\.value)] == [expected, expected])
      for (key, value) in Array(map.entries) + table.entries { #expect(dictionary[key] == value) }

      #expect(map.values.count { $0 != nil } == dictionary.count)
      #expect(table.values.count { $0 != nil } == dictionary.count)
      #expect(map.values.contains(1) == dictionary.values.contains(1))
      #expect(table.values.allSatisfy { $0 == nil } == dictionary.isEmpty)
      #expect((map == [:]) == dictionary.isEmpty)
      #expect(Array(map.mapValues { $0 ?? 9 }.values) == expected.map { $0 ?? 9 })
      #expect(Array(table.mapValues { $0 ?? 9 }.values) == expected.map { $0 ?? 9 })

      let key = Color.allCases.randomElement(using: &generator)!
      dictionary[key] = [nil, 1, 2].randomElement(using: &generator)!
      map[key] = dictionary[key]
      table[key] = dictionary[key]
    }
  }

  @Test func filteringANetworkKeepsItsOrder() {
    var network = Network<4, Packet<Three, Int>>(.fifo)
    for body in [3, 2, 1] { network.send(body, from: 0, to: 1) }
    network = network.filter { $0.body != 2 }
    network.send(2, from: 0, to: 1)
    #expect(network.map(\.body) == [3, 1, 2])

    network.removeAll()
    #expect(network.isEmpty)
  }

  @Test func nilIsAnOrdinaryElement() {
    var queue: Queue<2, Bool?> = [nil, nil]
    var log: Log<2, Bool?> = [nil, nil]
    var subset: Subset<Bool?> = [nil]
    let removed: [Bool??] = [queue.popFirst(), queue.popLast(), log.popFirst(), log.popLast(), subset.popFirst()]
    #expect(removed == Array(repeating: .some(nil), count: 5))

    let missing: [Bool??] = [queue.first, queue.popLast(), log.first, log.popFirst(), subset.first]
    #expect(missing == Array(repeating: .none, count: 5))
  }

  @Test func equalContainersAreOneElementOfASet() {
    #expect(Set<Queue<2, Int>>([[1, 2], [2, 1], [1, 2]]).count == 2)
    #expect(Set<Log<2, Int>>([[1, 2], [2, 1], [1, 2]]).count == 2)
    #expect(Set<Bag<3, Int>>([[1, 2], [2, 1], [1, 2, 2]]).count == 2)
    #expect(Set<ValueSet<2, Int>>([[1, 2], [2, 1], [1, 2, 2]]).count == 1)
    #expect(Set<Three.Map<Int?>>([[:], [0: nil], [0: 1]]).count == 2)
    #expect(Set<Color.Map<Int?>>([[:], [.red: nil], [.red: 1]]).count == 2)
  }

  @Test func expressionsWithoutAContextHaveTheUsualTypes() {
    let queue: Queue<2, Int> = [1, 2]
    let filtered = queue.filter { $0 > 1 }
    let others = Three.all.filter { $0 != 0 }
    let first = queue.first
    let keys = Three.Map(true).keys
    let chosen = Three.Map(true).keys { $0 }

    #expect(type(of: filtered) == [Int].self)
    #expect(type(of: others) == [Three].self)
    #expect(type(of: first) == Int?.self)
    #expect(type(of: keys) == AllValues<Three>.self)
    #expect(type(of: chosen) == Subset<Three>.self)
    #expect(queue.first { $0 > 1 } == 2)
  }

  @Test func thePredicateOfAMapTestsValuesThatLookLikeEntries() {
    struct Slot {
      var key: Three?
    }
    let key: Three = 0
    let isUsed = Three.Map(Slot()).contains { $0.key == key }
    #expect(!isUsed)
  }

  @Test func misuseIsAnEvaluationError() {
    func check<Container>(_ container: Container, _ message: String, _ change: @escaping (inout Container) -> Void) {
      expectFault(message) {
        var copy = container
        change(&copy)
      }
    }

    let queue = Queue<1, Int>()
    check(queue, "cannot remove the first element of an empty queue") { $0.removeFirst() }
    check(queue, "cannot remove the last element of an empty queue") { $0.removeLast() }
    check(queue, "cannot remove 1 elements from a queue of length 0") { $0.removeFirst(1) }
    check(queue, "cannot insert at position 1 of a queue of length 0") { $0.insert(7, at: 1) }
    check(queue, "a queue of capacity 1 is full") { $0 = [1, 2] }

    let log = Log<1, Int>()
    check(log, "cannot remove the first entry of an empty log") { $0.removeFirst() }
    check(log, "cannot remove the last entry of an empty log") { $0.removeLast() }
    check(log, "cannot remove -1 entries from a log of length 0") { $0.removeLast(-1) }

    check(Bag<1, Int>(), "cannot remove the first element of an empty bag") { $0.removeFirst() }
    check(Three.Set(), "cannot remove the first element of an empty set") { $0.removeFirst() }
    check(ValueSet<1, Int>(), "cannot remove the first element of an empty set") { $0.removeFirst() }
    check(ValueSet<1, Int>([1]), "a set of capacity 1 is full") { $0.formUnion([2]) }
    check(Three.Map<Int?>(nil), "a map literal contains a duplicate key") { $0 = [0: nil, Three(0): 1] }
    check(Color.Map<Int?>(nil), "a map literal contains a duplicate key") { $0 = [.red: nil, Color(ordinal: 0): 1] }
  }

  /// This would not compile if the containers got their methods from a protocol extension.
  @Test func aContainerCanConformToAProtocolWithTheSameMethod() {
    func emptied<Container: Emptiable>(_ container: Container) -> Container {
      var container = container
      container.removeAll()
      return container
    }
    #expect(emptied(Bag<2, Bool>([true, true])).isEmpty)
  }
}

private protocol Emptiable {
  mutating func removeAll()
}

extension Emptiable {
  mutating func removeAll() { Issue.record("the conformance should use the method of the container") }
}

// A direct call would choose the method above, so the other tests must not see this conformance.
extension Bag: Emptiable where Element == Bool {}
