import CDistCheckEngine
import DistCheckKernel

/// The values of a parameter that ranges over a constant collection. Their memory is never released.
@frozen @usableFromInline
struct ConstantChoices<Element> {
  @usableFromInline let first: UnsafePointer<Element>
  @usableFromInline let count: Int

  @usableFromInline @inline(never)
  init<Values: Sequence<Element>>(_ values: Values) {
    let limit = 1 << 20
    let elements = Array(values.prefix(limit + 1))
    if elements.count > limit { specificationFailure("distcheck can try at most % values for a parameter", limit) }

    // Unordered collections must be sorted, because their iteration order differs between processes.
    let isOrdered = values is any BidirectionalCollection
    first = UnsafePointer(UnsafeMutablePointer.copying(isOrdered ? elements : sortedByContent(elements)))
    count = elements.count
  }

  @inlinable @inline(__always)
  subscript(position: Int) -> Element { first[position % count] }

  /// Describes the parameter whose value changes after every `period` instances.
  @usableFromInline @inline(never)
  func parameter(period: Int) -> ChosenParameter {
    var parameter = ChosenParameter { _, ordinal in self[ordinal / period] }
    parameter.isConstant = true
    let identity = ValueIdentity<Element>()
    parameter.write = {
      [writer = identity.writer, values = UnsafeRawPointer(first), count, stride = MemoryLayout<Element>.stride]
      _, ordinal, bytes in
      writer.write(values + ordinal / period % count * stride, to: bytes)
    }
    parameter.domain = .init(count: count, size: identity.size, substitute: count > 0 ? substitution(identity) : nil)
    return parameter
  }

  private func substitution(_ identity: ValueIdentity<Element>) -> ParameterDomains.Substitution {
    let slot = UnsafeMutablePointer(mutating: first)
    let own = slot.pointee
    return { bytes in slot.pointee = bytes.map(identity.read) ?? own }
  }
}

extension Finite {
  @usableFromInline static var inOrder: [Self] { (0..<count).map { Self(uncheckedOrdinal: $0) } }
}

/// Puts values into an order that depends only on their content, so that an ordinal means the same in every process.
@inlinable
func sortedByContent<Element>(_ elements: consuming [Element]) -> [Element] {
  guard elements.count > 1 else { return elements }
  elements.withUnsafeMutableBufferPointer { sortByContent($0.baseAddress!, count: $0.count, Element.self) }
  return elements
}

@usableFromInline protocol UnorderedCollection {}
extension Set: UnorderedCollection {}
extension Dictionary: UnorderedCollection {}
extension Dictionary.Keys: UnorderedCollection {}
extension Dictionary.Values: UnorderedCollection {}

/// Sorts the elements of a set or a dictionary, so that random draws are reproducible. If the state has only bounded
/// types, the iteration order is kept instead, because existing replay tokens depend on it.
@usableFromInline @inline(never)
func inRepeatableOrder<Element>(_ elements: [Element]) -> [Element] {
  ValueCache.current.isEmpty && !ValueCache.current.isComparingCopies ? elements : sortedByContent(elements)
}

/// Moves the values as bytes, because generic code would be much slower.
@usableFromInline @inline(never)
func sortByContent(_ elements: UnsafeMutableRawPointer, count: Int, _ type: Any.Type) {
  let cache = ValueCache.current
  let codec = cache.codec(of: type)
  guard !codec.hasPooledFields, !cache.isCareful else { return sort(elements, count: count, codec, cache) }

  cache.plainType(codec).sort(elements, size: count * codec.stride) { sort(elements, count: count, codec, cache) }
}

private func sort(_ elements: UnsafeMutableRawPointer, count: Int, _ codec: ImageCodec, _ cache: ValueCache) {
  withScratch(count * codec.stride) { copies in
    copies.copyMemory(from: elements, byteCount: count * codec.stride)
    withKeys(of: copies, count: count, codec, cache) { keys, keySize in
      ce_sort_elements(keys, count, keySize)
      for position in 0..<count {
        let index = keys.load(fromByteOffset: position * keySize, as: Int.self)
        (elements + position * codec.stride).copyMemory(from: copies + index * codec.stride, byteCount: codec.size)
      }
    }
  }
}

@usableFromInline @inline(never)
func rankByContent(
  _ positions: UnsafeMutableBufferPointer<Int>, among elements: UnsafeRawPointer, count: Int, _ type: Any.Type
) {
  let cache = ValueCache.current
  withKeys(of: elements, count: count, cache.codec(of: type), cache) { keys, keySize in
    guard positions.count > 4 else {
      for index in positions.indices {
        positions[index] = rank(of: positions[index], among: keys, count: count, size: keySize)
      }
      return
    }
    ce_sort_elements(keys, count, keySize)
    withUnsafeTemporaryAllocation(of: Int.self, capacity: count) { ranks in
      for rank in 0..<count { ranks[keys.load(fromByteOffset: rank * keySize, as: Int.self)] = rank }
      for index in positions.indices { positions[index] = ranks[positions[index]] }
    }
  }
}

@usableFromInline @inline(never)
func sortedImages(of elements: UnsafeRawPointer, count: Int, _ type: Any.Type) -> [UInt64] {
  let cache = ValueCache.current
  var words: [UInt64] = []
  withKeys(of: elements, count: count, cache.codec(of: type), cache) { keys, keySize in
    for index in 0..<count { keys.storeBytes(of: 0, toByteOffset: index * keySize, as: Int.self) }
    ce_sort_elements(keys, count, keySize)
    words = Array(UnsafeBufferPointer(start: keys.assumingMemoryBound(to: UInt64.self), count: count * keySize / 8))
  }
  return words
}

/// The position of the element that `sortedByContent` would put at an index.
@usableFromInline @inline(never)
func position(ofRank wanted: Int, among elements: UnsafeRawPointer, count: Int, _ type: Any.Type) -> Int {
  let cache = ValueCache.current
  var found = 0
  withKeys(of: elements, count: count, cache.codec(of: type), cache) { keys, keySize in
    guard count > 8 else {
      while rank(of: found, among: keys, count: count, size: keySize) != wanted { found += 1 }
      return
    }
    ce_sort_elements(keys, count, keySize)
    found = keys.load(fromByteOffset: wanted * keySize, as: Int.self)
  }
  return found
}

/// The number of keys that precede one of them.
private func rank(of position: Int, among keys: UnsafeRawPointer, count: Int, size: Int) -> Int {
  func word(of key: Int, at offset: Int) -> UInt64 { keys.load(fromByteOffset: key &* size &+ offset, as: UInt64.self) }
  return (0..<count).count { other in
    var offset = size &- 8
    while offset > 0 && word(of: other, at: offset) == word(of: position, at: offset) { offset &-= 8 }
    return word(of: other, at: offset) < word(of: position, at: offset)
  }
}

/// A key is the index of an element, and then its image. Keys are compared from their ends.
@inline(__always)
private func withKeys(
  of elements: UnsafeRawPointer, count: Int, _ codec: ImageCodec, _ cache: ValueCache,
  _ body: (_ keys: UnsafeMutableRawPointer, _ keySize: Int) -> Void
) {
  let keySize = 8 + (codec.size + 7) / 8 * 8
  withScratch(count * keySize) { keys in
    keys.initializeMemory(as: UInt8.self, repeating: 0, count: count * keySize)
    for index in 0..<count {
      keys.storeBytes(of: index, toByteOffset: index * keySize, as: Int.self)
      codec.writeCanonicalImage(of: elements + index * codec.stride, to: keys + index * keySize + 8, cache)
    }
    body(keys, keySize)
  }
}

/// Describes a parameter that is chosen from a Swift collection, for reports and for fairness.
@usableFromInline
struct ChosenParameter {
  let type: Any.Type
  let describe: (UnsafeRawPointer, Int) -> Value?
  @usableFromInline var write: (UnsafeRawPointer, Int, UnsafeMutableRawPointer) -> Int
  /// Whether the argument depends only on the ordinal.
  var isConstant: Bool = false
  /// Set if the parameter's values are the same in every state.
  var domain: ParameterDomains.Constant?

  /// - Parameter value: Returns the argument of an instance in a state, or nil if there is no such instance.
  @usableFromInline @inline(never)
  init<T>(_ value: @escaping (_ state: UnsafeRawPointer, _ ordinal: Int) -> T?) {
    let identity = ValueIdentity<T>()
    type = T.self
    describe = { value($0, $1).map { Value(describing: $0) } }
    write = { identity.write(value($0, $1), to: $2) }
  }

  /// The same, with code for this type. The `StepSample` identifies the element that each step has chosen.
  @inlinable @inline(__always)
  static func element<T>(_ value: @escaping (_ state: UnsafeRawPointer, _ ordinal: Int) -> T?) -> Self {
    var parameter = Self(value)
    parameter.write = { [identity = ValueIdentity<T>()] in identity.write(value($0, $1), to: $2) }
    return parameter
  }

  /// The parameter that identifies the process that runs a line. There is no such parameter for a `Single` process.
  @usableFromInline @inline(never)
  static func process<Identity: Finite>(_: Identity.Type) -> [ChosenParameter] {
    guard Identity.self != Single.self else { return [] }
    var parameter = ChosenParameter { Identity(uncheckedOrdinal: $1 % Identity.count) }
    parameter.domain = .init(count: Identity.count, size: 8, substitute: nil)
    return [parameter]
  }

  fileprivate var flaw: String? {
    do {
      _ = try ImageCodec.validated(type)
      _ = try Layout.ofElement(type)
      return nil
    } catch { return "a parameter cannot have the type \(type): \(error)" }
  }
}

extension ActionTable {
  @usableFromInline @inline(never)
  init(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?,
    choosing parameters: [ChosenParameter], instanceCount: @escaping (UnsafeRawPointer) -> Int, expand: @escaping Expand
  ) {
    let limit = parameters.reduce(8) { max($0, TypeSize(of: $1.type).size) }
    self.init(
      name: name, location: SourceLocation(file: file, line: line), expand: expand, instanceCount: instanceCount,
      arguments: { state, ordinal in parameters.compactMap { $0.describe(state, ordinal) } },
      fairness: fairness, fault: fault,
      identity: .bytes(parameters: parameters.count, limit: limit) { state, ordinal, index, bytes in
        parameters[index].write(state, ordinal, bytes)
      }, parameterTypes: parameters.map(\.type), flaw: { parameters.lazy.compactMap(\.flaw).first })
    hasFixedArguments = parameters.allSatisfy(\.isConstant)
    if hasFixedArguments { domains = ParameterDomains(constants: parameters.compactMap(\.domain)) }
    self = markingCrashes(among: parameters)
  }
}
