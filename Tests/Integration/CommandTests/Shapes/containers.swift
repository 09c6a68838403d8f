import DistCheck

/// Applies seeded operations to the library's containers, and compares the contents with those of a plain array.
///
/// The containers are in the state, so they are encoded and decoded after every step. `ValuesTests` checks these models
/// without the optimiser, and `CompilerTests` with it.
struct Containers: Specification {
  struct State: Variables {}
  var actions: Actions<State> { [] }

  static var models: Models {
    model("bounded", Both<Both<Sequences<Tiny>, Multisets<Padded>>, Both<Slots<Padded>, InNetwork<Mail<Tiny>>>>.self)
    model("bounded in collections", InCollections<Both<Sequences<Padded>, InEnum<Multisets<Tiny>>>>.self)
    model("strings", Both<InEach<Mail<String>>, InEach<InTable<Latest<String>>>>.self)
    model("collections", Both<Both<Mail<[Int]>, Slots<[Int]>>, Both<Wrapped<[Int]>, Wrapped<Set<Int>>>>.self)
    model("enums", Both<Both<Wrapped<Reply>, Wrapped<Chain>>, Both<Wrapped<Record>, Slots<Reply>>>.self)
    model("objects", Both<Wrapped<Token>, Wrapped<Boxed>>.self)
  }

  static var seeds: Int { 6 }
  static var steps: Int { 12 }

  static func model<Subject: TestedContainer>(_ name: String, _: Subject.Type) -> Model {
    Model(name, Comparison<Subject>()).expects(.holds, distinctStates: 1 + seeds * (steps + 1))
  }

  /// The command refuses a generic struct that it recognises as a specification.
  typealias GenericSpecification = Specification

  struct Comparison<Subject: TestedContainer>: GenericSpecification {
    struct State {
      var seed = 0
      var step = 0
      var subject = Subject()
      /// Whether the contents were right before the state was encoded.
      var wasRight = true
    }

    var initial: Initial<State> { State() }

    var actions: Actions<State> {
      Action("Start", for: 0..<seeds) { s, _ in
        s.seed == 0
      } then: { s, index in
        s.seed = index + 1
        s.subject = Subject()
        s.wasRight = isRight(s)
      }
      Action("Change") { s in
        s.seed > 0 && s.step < steps
      } then: { s in
        s.subject.apply(Change(seed: s.seed, step: s.step))
        s.step += 1
        s.wasRight = isRight(s)
      }
    }

    func isRight(_ s: State) -> Bool {
      s.subject.numbers == Subject.expected(after: (0..<s.step).map { Change(seed: s.seed, step: $0) })
    }

    var properties: Properties<State> { Always("like an array") { s in s.wasRight && isRight(s) } }
    func mayStop(_ s: State) -> Bool { s.step == steps }
    static var models: Models { [] }
  }
}

// MARK: The plain model

protocol TestedContainer {
  init()
  mutating func apply(_ change: Containers.Change)
  /// The contents. It is `[-1]` if the container has been lost.
  var numbers: [Int] { get }
  static func expected(after changes: [Containers.Change]) -> [Int]
}

extension Containers {
  enum Change {
    /// Adds an element if there are fewer than three.
    case add(Int)
    /// Removes the first copy of an element, if there is one.
    case remove(Int)
    case removeAll(from: Int)

    init(seed: Int, step: Int) {
      var word = UInt64(seed * 1_000 + step) &* 0x9E37_79B9_7F4A_7C15
      word = (word ^ word >> 30) &* 0xBF58_476D_1CE4_E5B9
      let number = Int(word >> 40) % 4
      self =
        switch word >> 61 {
        case 0...3: .add(number)
        case 4, 5: .remove(number)
        default: .removeAll(from: number / 2)
        }
    }
  }

  static func array(after changes: [Change], isSet: Bool = false) -> [Int] {
    var array: [Int] = []
    for change in changes {
      switch change {
      case .add(let number): if array.count < 3 && !(isSet && array.contains(number)) { array.append(number) }
      case .remove(let number): if let index = array.firstIndex(of: number) { array.remove(at: index) }
      case .removeAll(let least): array.removeAll { $0 >= least }
      }
    }
    return array
  }
}

// MARK: Elements

protocol TestedElement {
  init(code number: Int)
  var code: Int { get }
}

extension String: TestedElement {
  /// Some of these strings are too long to be stored inline.
  init(code number: Int) { self.init(repeating: "eight ch", count: number) }
  var code: Int { utf8.count / 8 }
}

extension [Int]: TestedElement {
  init(code number: Int) { self.init(0..<number) }
  var code: Int { count }
}

extension Set<Int>: TestedElement {
  init(code number: Int) { self.init(0..<number) }
  var code: Int { count }
}

extension Containers {
  enum Tiny: TestedElement, BitwiseCopyable {
    case some(Int8)
    case none

    init(code number: Int) { self = number == 1 ? .none : .some(Int8(number)) }
    var code: Int { if case .some(let number) = self { Int(number) } else { 1 } }
  }

  struct Padded: TestedElement, BitwiseCopyable {
    var isOdd: Bool
    var half: Int

    init(code number: Int) {
      isOdd = number % 2 == 1
      half = number / 2
    }
    var code: Int { 2 * half + (isOdd ? 1 : 0) }
  }

  enum Reply: TestedElement {
    case text(String)
    case list([Int])

    init(code number: Int) { self = number < 2 ? .text(String(code: number)) : .list([Int](code: number)) }
    var code: Int {
      switch self {
      case .text(let text): text.code
      case .list(let list): list.code
      }
    }
  }

  /// Every value of this enum is a reference to a box.
  indirect enum Chain: TestedElement {
    case end(Int)
    case link(Chain)

    init(code number: Int) { self = number < 2 ? .end(number) : .link(Chain(code: number - 1)) }
    var code: Int {
      switch self {
      case .end(let number): number
      case .link(let rest): rest.code + 1
      }
    }
  }

  struct Record: TestedElement {
    var fields: (isOdd: Bool, letter: Character, note: String?, half: [Int: Int])

    init(code number: Int) { fields = (number % 2 == 1, "a", number == 0 ? nil : "note", [0: number / 2]) }
    var code: Int { 2 * fields.half[0]! + (fields.isOdd ? 1 : 0) }
  }

  final class Token: TestedElement, ConstantInState {
    let code: Int
    init(code number: Int) { self.code = number }
  }

  struct Boxed: TestedElement {
    var content: any TestedElement

    init(code number: Int) { content = number < 2 ? String(code: number) : [Int](code: number) }
    var code: Int { content.code }
  }

  struct Letter<Content>: NetworkMessage {
    var content: Content
    var link: Int { 0 }
  }
}

// MARK: The library's containers

extension Containers {
  struct Sequences<Element: TestedElement & BitwiseCopyable>: TestedContainer {
    var log = Log<3, Element>()
    var queue: Queue<3, Element>? = Queue()

    mutating func apply(_ change: Change) {
      switch change {
      case .add(let number):
        if !log.isFull { log.append(Element(code: number)) }
        if queue?.isFull == false { queue?.enqueue(Element(code: number)) }
      case .remove(let number):
        guard let index = log.map(\.code).firstIndex(of: number) else { return }
        let later = log.dropFirst(index + 1)
        log.truncate(after: index)
        log.append(contentsOf: later)
        queue?.remove(at: index)
      case .removeAll(let least):
        log.removeAll { $0.code >= least }
        queue?.removeAll { $0.code >= least }
      }
    }
    var numbers: [Int] { log.map(\.code) + (queue?.map(\.code) ?? [-1]) }
    static func expected(after changes: [Change]) -> [Int] { array(after: changes) + array(after: changes) }
  }

  struct Multisets<Element: TestedElement & BitwiseCopyable>: TestedContainer {
    var bag: Bag<3, Element>? = Bag()
    /// A bag and a set inside other bounded containers.
    var sets = Log<2, ValueSet<3, Element>>([ValueSet()])
    var subset = Subset<Bounded<0, 3>>()

    mutating func apply(_ change: Change) {
      switch change {
      case .add(let number):
        if bag?.isFull == false { bag?.insert(Element(code: number)) }
        if !sets[1].isFull { sets[1].insert(Element(code: number)) }
        if subset.count < 3 { subset.insert(Bounded(number)) }
      case .remove(let number):
        if bag?.contains(Element(code: number)) == true { bag?.remove(Element(code: number)) }
        sets[1].remove(Element(code: number))
        subset.remove(Bounded(number))
      case .removeAll(let least):
        bag?.removeAll { $0.code >= least }
        sets[1].removeAll { $0.code >= least }
        subset.removeAll { $0.value >= least }
      }
    }
    var numbers: [Int] {
      (bag?.map(\.code).sorted() ?? [-1]) + sets[1].map(\.code).sorted() + subset.map { $0.value }
    }
    static func expected(after changes: [Change]) -> [Int] {
      let set = array(after: changes, isSet: true).sorted()
      return array(after: changes).sorted() + set + set
    }
  }

  struct Mail<Element: TestedElement>: TestedContainer {
    var network = Network<3, Letter<Element>>(.fifo)

    mutating func apply(_ change: Change) {
      switch change {
      case .add(let number): if network.count < 3 { network.send(Letter(content: Element(code: number))) }
      case .remove(let number):
        let letter = Letter(content: Element(code: number))
        if network.contains(letter) { network.remove(letter) }
      case .removeAll(let least): network.removeAll { $0.content.code >= least }
      }
    }
    var numbers: [Int] { network.map(\.content.code) }
    static func expected(after changes: [Change]) -> [Int] { array(after: changes) }
  }

  /// The number in the last change.
  struct Latest<Element: TestedElement>: TestedContainer {
    var element = Element(code: 0)

    mutating func apply(_ change: Change) { element = Element(code: Self.expected(after: [change])[0]) }
    var numbers: [Int] { [element.code] }
    static func expected(after changes: [Change]) -> [Int] {
      switch changes.last ?? .add(0) {
      case .add(let number), .remove(let number), .removeAll(let number): [number]
      }
    }
  }

  typealias Slots<Element: TestedElement> = InOptional<Both<InTable<Latest<Element>>, InMap<Latest<Element>>>>
  typealias Wrapped<Element: TestedElement> = InOptional<Mail<Element>>
}

// MARK: Containers in other values

/// A value that holds one container.
protocol TestedHolder: TestedContainer {
  associatedtype Held: TestedContainer
  var held: Held? { get }
  init(holding: Held)
}

extension TestedHolder {
  init() { self.init(holding: Held()) }

  mutating func apply(_ change: Containers.Change) {
    guard var held else { return }
    held.apply(change)
    self = Self(holding: held)
  }
  var numbers: [Int] { held?.numbers ?? [-1] }
  static func expected(after changes: [Containers.Change]) -> [Int] { Held.expected(after: changes) }
}

extension Containers {
  struct Both<First: TestedContainer, Second: TestedContainer>: TestedContainer {
    var pair = (First(), Second())

    mutating func apply(_ change: Change) {
      pair.0.apply(change)
      pair.1.apply(change)
    }
    var numbers: [Int] { pair.0.numbers + [-2] + pair.1.numbers }
    static func expected(after changes: [Change]) -> [Int] {
      First.expected(after: changes) + [-2] + Second.expected(after: changes)
    }
  }

  struct InOptional<Held: TestedContainer>: TestedHolder {
    var held: Held?
    init(holding: Held) { held = holding }
  }

  struct InArray<Held: TestedContainer>: TestedHolder {
    var array: [Held]
    init(holding: Held) { array = [Held(), holding] }
    var held: Held? { array.count { _ in true } == 2 ? array.last : nil }
  }

  struct InDictionary<Held: TestedContainer>: TestedHolder {
    var dictionary: [Int: Held] = [:]
    init(holding: Held) { dictionary[7] = holding }
    var held: Held? { dictionary[7] }
  }

  enum InEnum<Held: TestedContainer>: TestedHolder {
    case missing, lost
    case holding(Held)

    init(holding: Held) { self = .holding(holding) }
    var held: Held? { if case .holding(let held) = self { held } else { nil } }
  }

  struct InMap<Held: TestedContainer>: TestedHolder {
    var map = Map<Bool, 2, Held>(Held())
    init(holding: Held) { map[true] = holding }
    var held: Held? { map[true] }
  }

  /// The table has six spare slots.
  struct InTable<Held: TestedContainer>: TestedHolder {
    var table = Table<Bool, 7, Held>(Held())
    init(holding: Held) { table[true] = holding }
    var held: Held? { table[true] }
  }

  struct InNetwork<Held: TestedContainer>: TestedHolder {
    var network = Network<2, Letter<Held>>(.unordered)
    init(holding: Held) { network.send(Letter(content: holding)) }
    var held: Held? { network.first { _ in true }?.content }
  }

  typealias InCollections<Held: TestedContainer> = Both<InArray<Held>, InDictionary<Held>>
  typealias InEach<Held: TestedContainer> = Both<
    Both<Both<InOptional<Held>, InEnum<Held>>, InCollections<Held>>, Both<InTable<Held>, InNetwork<Held>>
  >
}
