import DistCheckKernel
import DistCheckRuntime
import Foundation
import TestSupport

extension Layout {
  /// A random layout. Kinds that need the functions of a compiled type are excluded.
  static func random(using generator: inout SplitMix64, nesting: Int = 2) -> Layout {
    switch Int.random(in: 0...(nesting > 0 ? 7 : 3), using: &generator) {
    case 0, 1:
      let size = [1, 2, 4, 8].randomElement(using: &generator)!
      return Layout(
        typeName: "Integer", size: size, stride: size, kind: .integer(isSigned: Bool.random(using: &generator)))
    case 2:
      let count = [1, 2, 3, 4, 5, 7, 8, 9, 31, 130, 256, 257, 300].randomElement(using: &generator)!
      let size = count > 256 ? 2 : 1
      return Layout(
        typeName: "Ordinal", size: size, stride: size, kind: .ordinal((0..<count).map { .integer($0) }))
    case 3:
      let count = Int.random(in: 1...64, using: &generator)
      return Layout(typeName: "Subset", size: 8, stride: 8, kind: .subset((0..<count).map { .integer($0) }))
    case 4, 5:
      let value = random(using: &generator, nesting: nesting - 1).withStride(using: &generator)
      let count = Int.random(in: 1...4, using: &generator)
      return Layout(
        typeName: "Map", size: value.stride * count, stride: value.stride * count,
        kind: .map(keys: (0..<count).map { .integer($0) }, value: value))
    case 6:
      let element = random(using: &generator, nesting: nesting - 1).withStride(using: &generator)
      let capacity = Int.random(in: 1...4, using: &generator)
      let size = 2 + capacity * element.stride
      return Layout(
        typeName: "List", size: size, stride: size,
        kind: .list(
          .init(
            capacity: capacity, countOffset: 0, elementsOffset: 2, element: element,
            isOrdered: true)))
    default:
      let count = Int.random(in: 1...3, using: &generator)
      return record(fieldCount: count, using: &generator, nesting: nesting - 1)
    }
  }

  /// A record with gaps between its fields.
  static func record(fieldCount: Int, using generator: inout SplitMix64, nesting: Int = 2) -> Layout {
    var offset = 0
    let fields = (0..<fieldCount).map { index in
      offset += Int.random(in: 0...3, using: &generator)
      let layout = random(using: &generator, nesting: nesting)
      defer { offset += layout.size }
      return Field(name: "f\(index)", offset: offset, layout: layout)
    }
    return Layout(typeName: "Record", size: offset, stride: offset, kind: .record(fields))
  }

  private func withStride(using generator: inout SplitMix64) -> Layout {
    var layout = self
    layout.stride += Int.random(in: 0...2, using: &generator)
    return layout
  }

  /// Writes a random value into zeroed bytes, and marks those bytes in `occupied`.
  func randomize(
    _ bytes: inout [UInt8], _ occupied: inout [Bool], at offset: Int, using generator: inout SplitMix64
  ) {
    // Without the optimiser, a loop over the bytes would take longer than the searches that use them.
    func occupy(_ count: Int, at place: Int) {
      precondition(place + count <= occupied.count)
      occupied.withUnsafeMutableBytes { _ = memset($0.baseAddress! + place, 1, count) }
    }

    func write(_ word: UInt64) {
      occupy(size, at: offset)
      var word = word
      bytes.withUnsafeMutableBytes { _ = memcpy($0.baseAddress! + offset, &word, size) }
    }

    switch kind {
    case .integer: write(generator.next())
    case .ordinal(let values): write(UInt64.random(in: 0..<UInt64(values.count), using: &generator))
    case .subset(let elements): write(generator.next() >> UInt64(64 - elements.count))
    case .map(let keys, let value):
      for k in keys.indices { value.randomize(&bytes, &occupied, at: offset + k * value.stride, using: &generator) }
    case .record(let fields):
      for field in fields { field.layout.randomize(&bytes, &occupied, at: offset + field.offset, using: &generator) }
    case .list(let list):
      let count = Int.random(in: 0...list.capacity, using: &generator)
      bytes[offset] = UInt8(count)
      occupy(size, at: offset)
      for k in 0..<count {
        list.element.randomize(&bytes, &occupied, at: offset + 2 + k * list.element.stride, using: &generator)
      }
    default: preconditionFailure("no random value of this kind")
    }
  }
}

/// Encodes numbered states as machine words, using a random layout.
struct RandomEncoding {
  let layout: Layout
  /// The words of each state, with all padding set to zero.
  let words: [[UInt64]]
  /// The bits that hold data rather than padding.
  let mask: [UInt64]
  /// Maps the hash of each state to its number.
  private let numbers: [UInt64: Int]

  /// - Parameter count: The number of states to generate. There are fewer if the layout has too few distinct values.
  init(count: Int, fieldCount: Int, using generator: inout SplitMix64) {
    layout = Layout.record(fieldCount: fieldCount, using: &generator)
    var occupied = [Bool](repeating: false, count: layout.words * 8)
    var numbers: [UInt64: Int] = [:]
    var words: [[UInt64]] = []
    for _ in 0..<(4 * count) where words.count < count {
      var bytes = [UInt8](repeating: 0, count: layout.words * 8)
      layout.randomize(&bytes, &occupied, at: 0, using: &generator)
      let state = Self.words(bytes)
      let hash = state.reduce(0, Self.mix)
      guard numbers[hash] == nil else { continue }
      numbers[hash] = words.count
      words.append(state)
    }
    self.words = words
    self.numbers = numbers
    mask = Self.words(occupied.map { $0 ? 0xFF : 0 })
  }

  private static func words(_ bytes: [UInt8]) -> [UInt64] {
    var words = [UInt64](repeating: 0, count: bytes.count / 8)
    words.withUnsafeMutableBytes { $0.baseAddress?.copyMemory(from: bytes, byteCount: bytes.count) }
    return words
  }

  /// The state with random values in its unused bits, which the engine must ignore.
  func littered(_ number: Int, seed: Int) -> [UInt64] {
    var generator = SplitMix64(seed: seed)
    var state = words[number]
    var index = 0
    // Without the optimiser, `while` is ten times as fast as `for` or `map`, and searches spend half their time here.
    while index < state.count {
      state[index] |= generator.next() & ~mask[index]
      index += 1
    }
    return state
  }

  /// The number of the state at an address. Fails if there is no such state, because the engine must have invented it.
  func number(at state: UnsafeRawPointer) -> Int {
    let state = state.assumingMemoryBound(to: UInt64.self)
    var hash = UInt64(0)
    var index = 0
    while index < mask.count {
      hash = Self.mix(hash, state[index] & mask[index])
      index += 1
    }
    guard let number = numbers[hash] else { specificationFailure("this is none of the states") }
    return number
  }

  /// The hash is injective in each word, so states that differ in a single word never have the same hash.
  private static func mix(_ hash: UInt64, _ word: UInt64) -> UInt64 {
    let product = (hash ^ word) &* 0x9E37_79B9_7F4A_7C15
    return product ^ product >> 29
  }
}

extension TransitionSystem {
  /// Converts the tables to a transition system. Its properties are named `always 0`, `step 0`,
  /// `sometimes 0` and so on.
  init(_ table: TableSystem, _ encoding: RandomEncoding) {
    let location = SourceLocation(file: "Tests", line: 0)
    let actions = table.actions.enumerated().map { index, successors in
      ActionTable(
        name: "\(index)", location: location,
        expand: { source, buffer, first, limit in
          let instances = successors[encoding.number(at: source)]
          var ordinal = first
          while ordinal < min(limit, instances.count) {
            if let successor = instances[ordinal] {
              if buffer.pointee.room == 0 { return ordinal }
              let words = encoding.littered(successor, seed: ordinal)
              words.withUnsafeBytes { buffer.pointee.next.copyMemory(from: $0.baseAddress!, byteCount: $0.count) }
              buffer.pointee.commit(ordinal: ordinal)
            }
            ordinal += 1
          }
          return -1
        },
        instanceCount: { successors[encoding.number(at: $0)].count },
        arguments: { [.integer($1)] })
    }

    let properties =
      table.broken.enumerated().map { index, states in
        PropertyTable(
          name: "always \(index)", location: location,
          predicate: .always { !states.contains(encoding.number(at: $0)) })
      }
      + table.brokenSteps.enumerated().map { index, pairs in
        PropertyTable(
          name: "step \(index)", location: location,
          predicate: .step {
            !pairs.contains(encoding.number(at: $0) * table.stateCount + encoding.number(at: $1))
          })
      }
      + table.goals.enumerated().map { index, states in
        PropertyTable(
          name: "sometimes \(index)", location: location,
          predicate: .sometimes { states.contains(encoding.number(at: $0)) })
      }

    self.init(
      constants: [], layout: encoding.layout,
      initialStates: table.initial.enumerated().map { encoding.littered($1, seed: $0) }, actions: actions,
      properties: properties, isWithinConstraint: { !table.isOutside[encoding.number(at: $0)] },
      mayStop: { table.mayStop[encoding.number(at: $0)] })
  }
}
