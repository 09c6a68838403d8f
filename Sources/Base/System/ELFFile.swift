/// A 64-bit little-endian ELF file, the format of executables on Linux.
///
/// The file may be damaged, so every read checks its bounds. The bytes are not copied, so a value must not outlive them.
package struct ELFFile {
  struct Symbol {
    /// The offset of the name in the file.
    var name: Int
    var address: Int
    fileprivate var entry: Int
  }

  private struct Section {
    var type: Int
    var flags: Int
    var bytes: Range<Int>
    /// The index of the section that holds this section's strings.
    var link: Int
  }

  private static let magic: [UInt8] = [0x7F, 0x45, 0x4C, 0x46, 2, 1]
  private static let sectionHeaderSize: Int = 64
  private static let symbolSize: Int = 24
  private static let dynamicEntrySize: Int = 16
  /// The section types `SHT_SYMTAB` and `SHT_DYNAMIC`.
  private static let symbolSection: Int = 2
  private static let dynamicSection: Int = 6
  /// The section flag `SHF_WRITE`.
  private static let writableFlag: Int = 1
  /// The symbol type `STT_OBJECT`.
  private static let objectSymbol: Int = 1
  /// The file type `ET_EXEC`, of an executable that is not position-independent.
  private static let fixedExecutable: Int = 2
  /// The tags `DT_RPATH` and `DT_RUNPATH`, whose entries give the search path for shared libraries.
  private static let searchPathTags: [Int] = [15, 29]

  private let bytes: UnsafeRawBufferPointer
  private var sections: [Section?] = []

  /// Returns nil for a file of another format.
  package init?(_ bytes: UnsafeRawBufferPointer) {
    guard bytes.starts(with: Self.magic) else { return nil }
    self.bytes = bytes
    guard let table = number(at: 0x28, size: 8), let count = number(at: 0x3C, size: 2) else { return }
    sections = (0..<count).map { [self] in section(at: table + $0 * Self.sectionHeaderSize) }
  }

  /// What the loader has added to each address in the file, given the address of the program headers in memory.
  func loadOffset(headers: UInt64) -> UInt64 {
    number(at: 0x10, size: 2) == Self.fixedExecutable ? 0 : headers &- UInt64(number(at: 0x20, size: 8) ?? 0)
  }

  /// Includes the local symbols, and visits them in file order.
  func forEachSymbol(_ body: (Symbol) -> Void) {
    guard let (table, strings) = section(ofType: Self.symbolSection) else { return }
    for entry in stride(from: table.lowerBound, to: table.upperBound, by: Self.symbolSize) {
      guard let name = number(at: entry, size: 4), let address = number(at: entry + 8, size: 8) else { continue }
      body(Symbol(name: strings.lowerBound + name, address: address, entry: entry))
    }
  }

  /// The size of a symbol that is a writable variable, or nil for any other symbol.
  func size(ofVariable symbol: Symbol) -> Int? {
    guard let info = number(at: symbol.entry + 4, size: 1), info & 0xF == Self.objectSymbol,
      let index = number(at: symbol.entry + 6, size: 2), index < sections.count,
      let flags = sections[index]?.flags, flags & Self.writableFlag != 0
    else { return nil }
    return number(at: symbol.entry + 16, size: 8)
  }

  package var librarySearchPath: [String] {
    guard let (table, strings) = section(ofType: Self.dynamicSection) else { return [] }
    for entry in stride(from: table.lowerBound, to: table.upperBound, by: Self.dynamicEntrySize) {
      guard let tag = number(at: entry, size: 8), Self.searchPathTags.contains(tag),
        let offset = number(at: entry + 8, size: 8)
      else { continue }

      let text = bytes[strings].dropFirst(offset).prefix { $0 != 0 }
      return String(decoding: text, as: UTF8.self).split(separator: ":").map(String.init)
    }
    return []
  }

  /// The bytes of the first section of a type, and of its strings. Nil if either is not inside the file.
  private func section(ofType type: Int) -> (table: Range<Int>, strings: Range<Int>)? {
    guard case let table?? = sections.first(where: { $0?.type == type }), table.link < sections.count,
      let strings = sections[table.link], max(table.bytes.upperBound, strings.bytes.upperBound) <= bytes.count
    else { return nil }
    return (table.bytes, strings.bytes)
  }

  /// Reads a section header. The section of zero-initialised variables has no bytes in the file, whatever its size.
  private func section(at header: Int) -> Section? {
    guard let type = number(at: header + 4, size: 4),
      let flags = number(at: header + 8, size: 8),
      let offset = number(at: header + 24, size: 8),
      let size = number(at: header + 32, size: 8),
      let link = number(at: header + 40, size: 4)
    else { return nil }
    return Section(type: type, flags: flags, bytes: offset..<(offset + size), link: link)
  }

  /// Reads an unsigned number. Returns nil outside the file, or if the number is so large that a sum could overflow.
  private func number(at offset: Int, size: Int) -> Int? {
    guard offset + size <= bytes.count else { return nil }
    var value: UInt64 = 0
    memcpy(&value, bytes.baseAddress! + offset, size)
    value = UInt64(littleEndian: value)
    return value < 1 << 48 ? Int(value) : nil
  }
}
