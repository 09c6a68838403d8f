internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// A set or a bag that only grows, and whose elements the tables treat as variables; see `tracing.h`.
///
/// Behind the state there is a byte for each known element, which says how often the list has it. One more byte for
/// each owner of elements has their total. The totals belong to the view of the state constraint, so the
/// specification's code takes each step that makes the list longer than before, and fails where it is full.
struct SplitList {
  /// By the offset of a list, the elements that it is known to hold in some state.
  typealias Elements = [Int: Set<UInt64>]

  var shape: ce_split
  /// By element, the offset of the total that it adds to.
  let totals: UnsafeMutableBufferPointer<Int>

  static func admits(_ list: Layout.List, size: Int, at address: UnsafeRawPointer) -> Bool {
    !list.isOrdered && (Int(CE_LEAST_SPLIT_CAPACITY)...255).contains(list.capacity)
      && (1...8).contains(list.element.size) && list.countOffset == size - 2
      && (list.links == nil || list.isSet(address)) && !Blanks(list.element).isPadded
      && !list.element.has(\.isCounter)
  }

  init(_ list: Layout.List, at offset: Int, elements: [UInt64], counts: Int, totals: [Int]) {
    self.totals = .copy(of: totals)
    shape = ce_split(
      offset: offset, size: list.countOffset + 2, capacity: list.capacity, elementSize: list.element.size,
      stride: list.element.stride, elements: UnsafeMutableBufferPointer.copy(of: elements).baseAddress,
      elementCount: elements.count, counts: counts, firstAtom: 0)
  }

  func deallocate() {
    totals.deallocate()
    shape.elements?.deallocate()
  }

  /// Writes the list that the counts describe.
  func compose(in state: UnsafeMutableRawPointer) {
    let (bytes, list) = (state.assumingMemoryBound(to: UInt8.self), state + shape.offset)
    list.initializeMemory(as: UInt8.self, repeating: 0, count: shape.size)
    var length = 0
    for index in 0..<shape.elementCount {
      for _ in 0..<bytes[shape.counts &+ index] {
        EngineBug.require(length < shape.capacity, "a split list overflows")
        (list + length &* shape.stride).copyMemory(from: shape.elements + index, byteCount: shape.elementSize)
        length &+= 1
      }
    }
    bytes[shape.offset &+ shape.size &- 2] = UInt8(truncatingIfNeeded: length)
  }

  /// Adds the list's elements to the counts and the totals. It reports those that are not known, or not in order.
  func count(in state: UnsafeMutableRawPointer, unknown: (UInt64) -> Void) {
    let (bytes, mask) = (state.assumingMemoryBound(to: UInt8.self), UInt64.max &>> (64 &- 8 &* shape.elementSize))
    var index = 0
    for slot in 0..<Int(bytes[shape.offset &+ shape.size &- 2]) {
      let element = state.loadUnaligned(fromByteOffset: shape.offset &+ slot &* shape.stride, as: UInt64.self) & mask
      while index < shape.elementCount && shape.elements[index] < element { index &+= 1 }
      guard index < shape.elementCount && shape.elements[index] == element else {
        unknown(element)
        continue
      }
      bytes[shape.counts &+ index] &+= 1
      bytes[totals[index]] &+= 1
    }
  }
}

/// The identities in an element of a split list, and the case of its first enum with payloads.
struct ElementSurvey {
  private(set) var identities: [Partition.Owner] = []
  private(set) var firstCase: Int?

  /// Overwrites the value.
  mutating func visit(_ layout: Layout, at value: UnsafeMutableRawPointer) {
    if let kind = layout.identity { return identities.append(.identity(kind, Int(value.load(as: UInt8.self)))) }
    var fields: [Layout.Field] = []
    switch layout.kind {
    case .record, .packet: fields = layout.storedFields
    case .enumeration(let enumeration) where !enumeration.isOptional:
      let tag = enumeration.tag(value)
      firstCase = firstCase ?? tag
      guard let payload = enumeration.cases[tag].payload else { return }
      enumeration.project(value)
      fields = [Layout.Field(name: "", offset: 0, layout: payload)]
    default: break
    }
    for field in fields where field.layout.size > 0 { visit(field.layout, at: value + field.offset) }
  }
}
