/// An LLVM type, with the size and alignment that it has on 64-bit platforms.
indirect enum CodeType: Equatable {
  case void
  /// An integer of up to 64 bits, or of 128 bits.
  case integer(Int)
  case pointer
  case array(Int, CodeType)
  case structure([CodeType], isPacked: Bool)
  /// A type that no specification should need, such as a floating-point or vector type.
  case other(String)

  var alignment: Int {
    switch self {
    case .void, .other: max(1, size)
    case .integer(let bits): min(16, Self.roundedUp(bits))
    case .pointer: 8
    case .array(_, let element): element.alignment
    case .structure(let members, let isPacked): isPacked ? 1 : members.map(\.alignment).max() ?? 1
    }
  }

  private static func roundedUp(_ bits: Int) -> Int {
    var bytes = 1
    while bytes * 8 < bits { bytes *= 2 }
    return bytes
  }

  var stride: Int { (size + alignment - 1) / alignment * alignment }

  /// The number of bytes that a store writes.
  var size: Int {
    switch self {
    case .other(let name): ["half": 2, "float": 4, "double": 8, "x86_fp80": 16][name] ?? 0
    case .void: 0
    case .integer(let bits): (bits + 7) / 8
    case .pointer: 8
    case .array(let count, let element): count * element.stride
    case .structure(let members, _):
      members.isEmpty
        ? 0
        : (offset(of: members.count - 1) + members[members.count - 1].stride + alignment - 1) / alignment * alignment
    }
  }

  /// The members of a structure or the elements of an array; nil for other types.
  var members: [(offset: Int, type: CodeType)]? {
    switch self {
    case .structure(let types, _): types.indices.map { (offset(of: $0), types[$0]) }
    case .array(let count, let element): (0..<count).map { ($0 * element.stride, element) }
    default: nil
    }
  }

  /// The number of bits that an integer or an address occupies in a 64-bit word.
  var bits: Int { if case .integer(let bits) = self { min(64, bits) } else { 64 } }

  func width() throws(Untranslatable) -> Int {
    switch self {
    case .integer(let bits) where bits <= 64: return bits
    case .pointer: return 64
    case .other("double"), .other("float"): throw Untranslatable(Reason.floatingPoint)
    case .other(let name): throw Untranslatable(Reason.unknown("a value of type \(name)"))
    default: throw Untranslatable(Reason.wideNumbers)
    }
  }

  func offset(of index: Int) -> Int {
    guard case .structure(let members, let isPacked) = self else { return 0 }
    var offset = 0
    for (position, member) in members.enumerated() {
      let alignment = isPacked ? 1 : member.alignment
      offset = (offset + alignment - 1) / alignment * alignment
      if position == index { return offset }
      offset += member.stride
    }
    return offset
  }
}
