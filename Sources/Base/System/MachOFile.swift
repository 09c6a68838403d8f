/// A 64-bit little-endian Mach-O file, the format of executables on macOS.
///
/// The file may be damaged, so every read checks its bounds. The bytes are not copied, so a value must not outlive them.
struct MachOFile {
  private struct Section {
    var addresses: Range<Int>
    var holdsVariables: Bool
  }

  private static let magic: [UInt8] = [0xCF, 0xFA, 0xED, 0xFE]
  private static let headerSize: Int = 32
  private static let segmentHeaderSize: Int = 72
  private static let sectionHeaderSize: Int = 80
  private static let symbolSize: Int = 16
  /// The load commands `LC_SEGMENT_64` and `LC_SYMTAB`.
  private static let segmentCommand: Int = 0x19
  private static let symbolsCommand: Int = 2
  /// `VM_PROT_WRITE`.
  private static let writableFlag: Int = 2
  /// The other writable sections hold metadata of Swift and Objective-C, constants, and thread-local variables.
  private static let sectionsOfVariables: [String] = ["__data", "__bss", "__common"]

  private let bytes: FileBytes
  /// Symbols refer to these by their positions, counted from 1.
  private var sections: [Section] = []
  private var symbolTable: Range<Int> = 0..<0
  private var strings: Int = 0
  private var headerAddress: Int = 0

  /// Returns nil for a file of another format, or with damaged load commands.
  init?(_ contents: UnsafeRawBufferPointer) {
    bytes = FileBytes(contents)
    guard contents.starts(with: Self.magic), let count = bytes.number(at: 16, size: 4) else { return nil }

    var command = Self.headerSize
    for _ in 0..<count {
      guard let kind = bytes.number(at: command, size: 4), let size = bytes.number(at: command + 4, size: 4), size > 0
      else { return nil }
      if kind == Self.segmentCommand, !readSegment(at: command) { return nil }
      if kind == Self.symbolsCommand, !readSymbolTable(at: command) { return nil }
      command += size
    }
  }

  private mutating func readSegment(at command: Int) -> Bool {
    guard let address = bytes.number(at: command + 24, size: 8),
      let offset = bytes.number(at: command + 40, size: 8),
      let size = bytes.number(at: command + 48, size: 8),
      let protection = bytes.number(at: command + 60, size: 4),
      let count = bytes.number(at: command + 64, size: 4)
    else { return false }
    if offset == 0 && size > 0 { headerAddress = address }

    for index in 0..<count {
      let header = command + Self.segmentHeaderSize + index * Self.sectionHeaderSize
      guard let start = bytes.number(at: header + 32, size: 8), let length = bytes.number(at: header + 40, size: 8)
      else { return false }

      let name = String(decoding: bytes.contents[header..<header + 16].prefix { $0 != 0 }, as: UTF8.self)
      let holdsVariables = protection & Self.writableFlag != 0 && Self.sectionsOfVariables.contains(name)
      sections.append(Section(addresses: start..<start + length, holdsVariables: holdsVariables))
    }
    return true
  }

  private mutating func readSymbolTable(at command: Int) -> Bool {
    guard let start = bytes.number(at: command + 8, size: 4), let count = bytes.number(at: command + 12, size: 4),
      let names = bytes.number(at: command + 16, size: 4), start + count * Self.symbolSize <= bytes.contents.count
    else { return false }
    symbolTable = start..<start + count * Self.symbolSize
    strings = names
    return true
  }

  /// What the loader has added to each address in the file, given the address of the header in memory.
  func loadOffset(header: UInt64) -> UInt64 { header &- UInt64(headerAddress) }

  /// Visits the symbols that are defined in a section, including the local ones, in file order.
  func forEachSymbol(_ body: (FileSymbol) -> Void) {
    for entry in stride(from: symbolTable.lowerBound, to: symbolTable.upperBound, by: Self.symbolSize) {
      // The type is `N_SECT`, without the bits of a debugging entry.
      guard let type = bytes.number(at: entry + 4, size: 1), type & 0xEE == 0x0E,
        let name = bytes.number(at: entry, size: 4).map({ strings + $0 }),
        let position = bytes.number(at: entry + 5, size: 1), sections.indices.contains(position - 1),
        let address = bytes.number(at: entry + 8, size: 8)
      else { continue }

      // The compiler puts an underscore before each name.
      let hasPrefix = bytes.number(at: name, size: 1) == Int(UInt8(ascii: "_"))
      let section = sections[position - 1]
      let isVariable = section.holdsVariables && section.addresses.contains(address)
      body(
        FileSymbol(
          name: hasPrefix ? name + 1 : name, address: address,
          extent: isVariable ? .untilNextSymbol(limit: section.addresses.upperBound) : nil))
    }
  }
}
