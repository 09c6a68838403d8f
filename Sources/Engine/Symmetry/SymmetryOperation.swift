import DistCheckKernel
import DistCheckRuntime

/// An instruction of a flat program. It stands for one field that holds identities, in a state or in a part of a state.
///
/// Offsets are relative to the part that the program is for: the state, a value of a map, or an element of a list. The
/// programs for the parts of a field follow it immediately, up to `end`. A state has fewer than 2³¹ bytes, because
/// otherwise a block of states would not fit in memory.
struct SymmetryOperation {
  enum Code: UInt8 {
    case identity
    /// A set of identities, stored as one bit each in eight bytes.
    case subset
    /// A map with `count` values, one per identity. The nested program handles one value.
    case map
    /// A list of elements with a count. The nested program handles one element.
    case list
    /// A case of an enum. The nested program applies if a byte has a certain value.
    case when
    /// A case of an enum that `when` cannot recognise. The nested program is for the projected payload of case number
    /// `count`.
    case enumeration
    /// A set of compound values that contain identities. The nested program handles one value.
    case domainSubset
    /// A map whose keys are compound values that contain identities. The nested program handles a key up to `middle`,
    /// and a value after that.
    case domainMap
    /// The number of a pooled value that contains identities. `mask` has a bit for each of their kinds.
    case pooled
    /// Up to eight bytes without identities, for signatures only.
    case plain
  }

  var code: Code
  var kind: UInt8 = 0
  /// For a list, whether its order is significant. `isFull` says whether all slots are always occupied.
  var isOrdered = false
  var isFull = false
  /// For a map, whether its values contain identities.
  var isNested = false
  var offset: Int32
  /// Depending on the code: the number of identities or slots, the number of a case, or the number of bytes to load.
  var count: Int32 = 0
  var stride: Int32 = 0
  var size: Int32 = 0
  /// For a list, the offsets of its count and its elements, relative to the start of the list.
  var countOffset: Int32 = 0
  var elementsOffset: Int32 = 0
  /// The number of the kind's first identity in the numbering across all kinds.
  var base: Int32 = 0
  var middle: Int32 = 0
  var end: Int32 = 0
  /// An index into the links, enumerations, domains or pooled types of `SymmetryTables`, or -1 for none.
  var table: Int32 = -1
  /// The relevant bits of the bytes to load, or of the byte to compare.
  var mask: UInt64 = 0
  /// The value that `when` expects under the mask.
  var value: UInt8 = 0
  /// Distinguishes this field from others in signatures.
  var salt: UInt64 = 0
}

extension [SymmetryOperation] {
  func outermost(_ range: Range<Int>) -> [Int] {
    [Int](sequence(first: range.lowerBound) { Int(self[$0].end) }.prefix { $0 < range.upperBound })
  }
}

/// A bit field of the sort key that orders the identities of a kind.
struct SymmetryKeyPart {
  enum Code { case value, member, identity }
  var code: Code
  var offset: Int
  var stride = 0
  /// The number of bytes to load. `mask` selects the relevant bits.
  var size = 0
  var mask: UInt64 = 0
  var shift: UInt64
  /// If set, the part counts only in states where this masked byte has this value.
  var condition: (offset: Int, mask: UInt8, value: UInt8)?
}

/// One thread's copy of `SymmetryTables.pooled`, which needs no reference counting.
struct ElementPrograms {
  private let programs: UnsafeMutableBufferPointer<UnsafeMutableBufferPointer<SymmetryTables.ElementProgram>>

  init(_ tables: SymmetryTables, in memory: ScratchMemory) {
    programs = memory.copy(of: tables.pooled.map { memory.copy(of: $0) })
  }

  /// The pool entry that a field refers to, and the program that permutes its elements. Nil if it contains no
  /// identities.
  @inline(__always)
  func elements(of operation: UnsafePointer<SymmetryOperation>, at field: UnsafeRawPointer)
    -> (content: PooledContent, program: SymmetryTables.ElementProgram)?
  {
    guard let content = PooledContent(at: field), content.size > 0 else { return nil }
    let program = programs[Int(operation.pointee.table)][Int(content.tag)]
    return program.operations.isEmpty ? nil : (content, program)
  }
}

/// Side tables for operation data that contains references, and so cannot be stored in the flat program.
final class SymmetryTables {
  var links: [Layout.Links] = []
  var enumerations: [(enumeration: Layout.Enumeration, size: Int)] = []
  var domains: [DomainTable] = []
  /// For each pooled type and each tag of its contents, the program for an element.
  var pooled: [[ElementProgram]] = []

  struct ElementProgram {
    /// The operations for one element. There are none if the elements contain no identities.
    var operations: UnsafeMutableBufferPointer<SymmetryOperation> = .init(start: nil, count: 0)
    var stride: Int = 1
    var isSorted: Bool = false
  }

  /// The values of a finite type, one after another.
  struct DomainTable {
    let domain: Layout.Domain
    let stride: Int
    let bytes: UnsafeMutableRawPointer
  }

  func add(_ domain: Layout.Domain) -> Int {
    let stride = max(16, (domain.layout.stride + 15) / 16 * 16)
    let bytes = UnsafeMutableRawPointer.allocate(byteCount: stride * domain.count, alignment: 16)
    bytes.initializeMemory(as: UInt8.self, repeating: 0, count: stride * domain.count)
    for ordinal in 0..<domain.count { domain.write(ordinal, bytes + ordinal * stride) }
    domains.append(DomainTable(domain: domain, stride: stride, bytes: bytes))
    return domains.count - 1
  }

  deinit {
    for domain in domains { domain.bytes.deallocate() }
    for program in pooled.joined() { program.operations.deallocate() }
  }
}
