// Code of a package that compiles without warnings against the newest release. `InterfaceTests` type-checks it against
// today's modules, without the declarations that the command would add.
import DistCheck

func requireBitwise<T: BitwiseCopyable>(_: T.Type) {}

// MARK: What the protocols imply

func state<S: Specification>(of _: S) { requireBitwise(S.State.self) }
func variables<V: Variables>(_: V) { requireBitwise(V.self) }
func memory<V: Volatile>(_: V) { requireBitwise(V.self) }
func message<M: NetworkMessage>(_: M) { requireBitwise(Network<2, M>.self) }
func packet<Node, Body>(_: Packet<Node, Body>) { requireBitwise(Body.self) }
func mapping<M: LogMapping>(_ mapping: M) { state(of: mapping.specification) }

extension Specification {
  var model: Model { Model("default", self) }
  var queue: Queue<2, State> { Queue() }
}

extension LogMapping {
  var model: Model { specification.model }
}

// MARK: Conformances of the library's types

protocol Named {}
protocol Titled: Named {}

extension Map: Titled {}
extension Network: Titled {}
extension Action: Titled {}

extension Queue: @retroactive ExpressibleByArrayLiteral {
  public init(arrayLiteral elements: Element...) { self.init() }
}

extension Queue: @retroactive Hashable where Element: Hashable {
  public func hash(into hasher: inout Hasher) { hasher.combine(count) }
}

extension Log: @retroactive ExpressibleByArrayLiteral {
  public init(arrayLiteral elements: Entry...) { self.init() }
}

extension Log: @retroactive Hashable where Entry: Finite {
  public func hash(into hasher: inout Hasher) { hasher.combine(count) }
}

extension Bag: @retroactive ExpressibleByArrayLiteral {
  public init(arrayLiteral elements: Element...) { self.init() }
}

extension Bag: @retroactive Hashable where Element: Finite {
  public func hash(into hasher: inout Hasher) { hasher.combine(count) }
}

extension ValueSet: @retroactive ExpressibleByArrayLiteral {
  public init(arrayLiteral elements: Element...) { self.init() }
}

extension ValueSet: @retroactive Hashable where Element: Hashable {
  public func hash(into hasher: inout Hasher) { hasher.combine(count) }
}

extension Map: @retroactive ExpressibleByDictionaryLiteral where Value == Int {
  public init(dictionaryLiteral entries: (Key, Value)...) { self.init { (_: Key) in entries[0].1 } }
}

extension Map: @retroactive Hashable where Value: Hashable {
  public func hash(into hasher: inout Hasher) { hasher.combine(self[Key(ordinal: 0)]) }
}

extension Table: @retroactive ExpressibleByDictionaryLiteral where Value: ExpressibleByNilLiteral {
  public init(dictionaryLiteral entries: (Key, Value)...) { self.init { (_: Key) in entries[0].1 } }
}

extension Table: @retroactive Hashable where Value: Hashable {
  public func hash(into hasher: inout Hasher) { hasher.combine(self[Key(ordinal: 0)]) }
}

func literals() -> Set<Queue<2, Int>> { [[], [1]] }
