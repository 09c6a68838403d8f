import DistCheck

/// Each seed chooses some actions and properties, which read and change three sets in all ways.
struct RandomSets: Specification {
  var seed = 0

  struct Note: Hashable { var kind: Int, from: Int, path: [Int] }
  enum Ack: Hashable {
    case yes(Int)
    case no(String)
  }
  struct Mailbox { var acks: Set<Ack> = [] }
  struct State {
    var phase = 0
    var turn = 0
    var notes: Set<Note> = []
    var spare: Set<Note> = []
    var mailbox = Mailbox()
    var copies: [Set<Note>] = []
  }

  func pick(_ count: Int, _ salt: Int, _ detail: Int = 0) -> Int {
    var word = UInt64(seed &* 1_000_003 &+ salt &* 1_009 &+ detail) &* 0x9E37_79B9_7F4A_7C15
    word = (word ^ word >> 30) &* 0xBF58_476D_1CE4_E5B9
    word = (word ^ word >> 27) &* 0x94D0_49BB_1331_11EB
    return Int((word ^ word >> 31) % UInt64(count))
  }

  func note(_ number: Int) -> Note {
    Note(kind: number % 3, from: number / 3 % 2, path: number % 3 == 2 ? [1, 2] : [])
  }
  func ack(_ number: Int) -> Ack { number % 3 == 0 ? .no("a reason that needs the heap") : .yes(number % 3) }
  func number(_ note: Note) -> Int { note.kind + 3 * note.from }
  func flag(_ isTrue: Bool) -> Int { isTrue ? 1 : 0 }

  func read(_ s: State, _ salt: Int, _ given: Int) -> Int {
    let x = given + s.phase + pick(6, salt, 1)
    let kind = x % 3
    switch pick(30, salt) {
    case 0: return s.notes.count
    case 1: return flag(s.notes.isEmpty)
    case 2: return flag(s.notes.contains(note(x)))
    case 3: return flag(s.notes.contains { $0.kind == kind })
    case 4: return flag(s.notes.allSatisfy { $0.from == x % 2 })
    case 5: return s.notes.filter { $0.kind != kind }.count
    case 6: return Set(s.notes.filter { $0.kind <= kind }.map(\.from)).count
    case 7: return s.notes.count { $0.from == x % 2 }
    case 8: return s.notes.first { $0.kind == kind && $0.from == 1 }?.path.count ?? 1
    case 9: return s.notes.compactMap { $0.kind == kind ? $0.from : nil }.max() ?? 2
    case 10: return s.notes.reduce(0) { $0 + $1.kind }
    case 11: return flag(s.notes.allSatisfy { one in s.notes.contains { $0.kind == one.kind && $0 != one } })
    case 12: return s.notes.count { s.mailbox.acks.contains(ack($0.kind)) }
    case 13: return flag(Set([note(x), note(x + 1)]).isSubset(of: s.notes))
    case 14: return flag(s.notes.isSubset(of: s.spare))
    case 15: return flag(s.notes.isDisjoint(with: [note(x), note(x + 2)] as Set))
    case 16: return s.notes.intersection(s.spare).count
    case 17: return s.notes.union([note(x)]).subtracting([note(x + 1)]).count
    case 18: return s.notes.subtracting(s.notes.filter { $0.kind == kind }).count
    case 19: return flag(s.notes == s.spare)
    case 20: return s.notes.sorted { number($0) < number($1) }.last.map(number) ?? 0
    case 21: return s.mailbox.acks.count { if case .no(let text) = $0 { text.count > 3 } else { x % 2 == 0 } }
    case 22: return s.notes.min { number($0) < number($1) }?.kind ?? 1
    case 23: return flag(s.notes.firstIndex(of: note(x)).map { s.notes[$0].from == 0 } ?? false)
    case 24: return flag(s.copies.contains(s.notes))
    case 25:
      var total = 0
      for note in s.notes where note.kind == kind { total += 1 + note.from }
      return total
    case 26:
      // The predicate fails for a note that the other states of this core may have.
      if s.notes.contains(where: { $0.kind == 0 }) { return 0 }
      return s.notes.count { [0, 1][$0.kind - 1] == x % 2 }
    case 27:
      // The inner search fails for a note that is not there.
      return s.notes.count { one in s.notes.first { $0 == one }!.from == 0 }
    case 28 where seed % 3 == 0: return flag(s.notes.contains { $0.from == 1 && $0.path[$0.kind / 2] == 2 })
    default: return s.phase + s.turn
    }
  }

  func change(_ s: inout State, _ salt: Int, _ given: Int) {
    let x = given + s.turn + pick(6, salt, 1)
    switch pick(22, salt) {
    case 0, 1, 2: s.notes.insert(note(x + 1))
    case 3, 4: s.notes.remove(note(given))
    case 5: s.notes.remove(note(x))
    case 6: if s.notes.insert(note(x)).inserted { s.turn = 1 - s.turn }
    case 7: if s.notes.remove(note(x)) != nil { s.phase = (s.phase + 1) % 3 }
    case 8: s.notes = s.notes.filter { $0.kind != x % 3 }
    case 9: s.notes.formUnion([note(x), note(x + 4)])
    case 10: s.notes.subtract(s.notes.filter { $0.from == x % 2 })
    case 11: s.notes = x % 2 == 0 ? [] : [note(x)]
    case 12: s.mailbox.acks.insert(ack(x))
    case 13: s.mailbox.acks.remove(ack(x))
    case 14: s.spare = s.notes.filter { $0.kind == 0 }
    case 15: s.copies = [s.notes.filter { $0.kind == 1 }]
    case 16: s.notes = Set(s.notes.map { note(number($0) + 1) })
    case 17: for other in Set([x, x + 1, x + 3]) { s.notes.update(with: note(other)) }
    case 18: s.notes.formSymmetricDifference(s.spare)
    case 19: s.turn = read(s, salt + 500, given) % 2
    default: s.phase = min(2, s.phase + 1)
    }
  }

  func allows(_ s: State, _ action: Int, _ given: Int) -> Bool {
    pick(3, action, 2) == 0 || (read(s, 10 + action, given) + given) % 3 != pick(3, action, 3)
  }

  func apply(_ s: inout State, _ action: Int, _ given: Int) {
    for index in 0...pick(3, action, 4) { change(&s, 100 + 10 * action + index, given) }
  }

  var initial: Initial<State> {
    State()
    if seed % 4 == 1 { State(notes: [note(0), note(5)], mailbox: Mailbox(acks: [ack(0)])) }
  }

  func action(_ a: Int) -> Action<State> {
    let name = "Act\(a)"
    let fairness: Fairness = [.none, .weak, .strong, .weak.each, .strong.each][pick(5, a, 5)]
    let fault: FaultKind? = a == 2 && seed % 5 == 0 ? .loss : nil
    switch a == 0 ? 0 : pick(9, a, 6) {
    case 0:
      return Action(
        name, for: 0..<3, fairness: fairness, fault: fault, when: { s, k in allows(s, a, k) },
        then: { s, k in
          if a == 0 { s.notes.insert(note(k + 3 * s.turn)) }
          apply(&s, a, k)
        })
    case 1, 2, 3:
      return Action(
        name, each: \.notes, fairness: fairness, fault: fault, when: { s, m in allows(s, a, number(m)) },
        then: { s, m in apply(&s, a, number(m)) })
    case 4:
      return Action(
        name, each: \.mailbox.acks, fairness: fairness, fault: fault, when: { s, m in allows(s, a, flag(m == ack(1))) },
        then: { s, m in apply(&s, a, flag(m == ack(0))) })
    case 5, 6, 7:
      return Action(
        name, for: 0..<2, each: { s, k in offered(s, a, k) }, fairness: fairness, fault: fault,
        when: { s, k, m in allows(s, a, number(m) + k) }, then: { s, _, m in apply(&s, a, number(m)) })
    default:
      return Action(
        name, each: { s in offered(s, a, 0) }, each: { s, m in s.notes.filter { $0.kind == m.kind }.map(\.from) },
        fairness: fairness, fault: fault, when: { s, m, k in allows(s, a, number(m) + k) },
        then: { s, m, k in apply(&s, a, number(m) + k) })
    }
  }

  func offered(_ s: State, _ action: Int, _ owner: Int) -> Set<Note> {
    switch pick(6, action, 7) {
    case 0: s.notes.filter { $0.from == owner }
    case 1: s.notes.union([note(owner + s.phase)])
    case 2: owner == s.turn ? s.notes : [note(s.phase), note(4)]
    case 3: read(s, 50 + action, owner) % 2 == 0 ? s.spare : s.notes
    case 4: s.notes.filter { !s.mailbox.acks.contains(ack($0.kind + owner)) }
    default: s.notes.filter { $0.kind != s.phase }.filter { $0.from >= owner }
    }
  }

  var actions: Actions<State> { for a in 0..<3 + pick(3, 0, 8) { action(a) } }

  var properties: Properties<State> {
    Always("bounded") { s in seed % 3 != 1 || read(s, 60, 0) + read(s, 61, 1) + s.phase < 5 }
    Always("defined") { s in read(s, 62, 0) >= 0 }
    Step("gradual") { before, after in seed % 7 != 2 || read(after, 63, 0) < read(before, 63, 0) + 2 }
    if seed % 6 == 3 { Sometimes("goal") { s in read(s, 64, 0) == 1 } }
    if seed % 8 == 2 { AlwaysPossible("possible") { s in read(s, 65, 0) > 0 } }
    if seed % 4 == 0 { AlwaysEventually("often") { s in read(s, 66, 0) > 0 } }
    if seed % 8 == 6 { Temporal("served", always(eventually(!enabled("Act1")))) }
  }

  func constraint(_ s: State) -> Bool { seed % 10 != 7 || read(s, 70, 0) < 2 }
  func mayStop(_ s: State) -> Bool { seed % 3 != 2 || read(s, 71, 0) > 0 }

  static var models: Models {
    for seed in 0..<500 {
      if seed % 10 == 0 {
        Model("seed \(seed)", RandomSets(seed: seed)).faults([.loss: 1])
      } else {
        Model("seed \(seed)", RandomSets(seed: seed))
      }
    }
  }
}

/// The sets must leave these to the explicit search.
struct Refused: Specification {
  var throwsErrors = false

  struct Reading: Hashable { var text: String }
  struct Failure: Error {}
  struct State {
    var isDone = false
    var readings: Set<Reading> = []
  }

  func isShort(_ reading: Reading) throws -> Bool {
    if reading.text == "a" { throw Failure() }
    return true
  }

  var initial: Initial<State> { State() }
  var actions: Actions<State> {
    Action("Add", for: throwsErrors ? ["a", "b"] : ["\u{E9}", "e\u{301}"]) { s, text in
      s.readings.insert(Reading(text: text))
    }
    Action("Test") { s in s.isDone = throwsErrors && (try? s.readings.count(where: isShort)) == nil }
  }
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("equality", Refused())
    Model("error", Refused(throwsErrors: true))
  }
}

/// The predicate of each of these counts its calls through another closure. So it must get no message that is absent.
protocol Counting: Specification where State == CountingState {
  func count(_ notes: Set<CountingState.Note>) -> Int
}

struct CountingState {
  struct Note: Hashable { var number: Int }
  var notes: Set<Note> = []
  var total = 0
}

extension Counting {
  var initial: Initial<State> { [State()] }
  var actions: Actions<State> {
    [
      Action("Add", for: 0..<4) { s, number in if s.total == 0 { s.notes.insert(.init(number: number)) } },
      Action("Count") { s in s.total = count(s.notes) },
    ]
  }
  var properties: Properties<State> { [Always("counted") { s in s.total == 0 || s.total == s.notes.count }] }
  func mayStop(_ s: State) -> Bool { true }
}

struct Captured: Specification, Counting {
  typealias State = CountingState

  func count(_ notes: Set<State.Note>) -> Int {
    var calls = 0
    let tick = { calls += 1 }
    _ = notes.filter { _ in
      tick()
      return true
    }
    return calls
  }
  static var models: Models { Model("captured", Captured()) }
}

struct Chosen: Specification, Counting {
  typealias State = CountingState

  func count(_ notes: Set<State.Note>) -> Int {
    var calls = 0
    var test: (State.Note) -> Bool = { _ in true }
    if !notes.isEmpty {
      test = { _ in
        calls += 1
        return true
      }
    }
    _ = notes.allSatisfy(test)
    return calls
  }
  static var models: Models { Model("chosen", Chosen()) }
}

struct Passed: Specification, Counting {
  typealias State = CountingState

  func visit(_ notes: Set<State.Note>, _ body: () -> Void) {
    _ = notes.allSatisfy { _ in
      body()
      return true
    }
  }
  func count(_ notes: Set<State.Note>) -> Int {
    var calls = 0
    visit(notes) { calls += 1 }
    return calls
  }
  static var models: Models { Model("passed", Passed()) }
}
