/// A 64-bit little-endian ELF file, the format of executables on Linux.
///
/// The file may be damaged, so every read checks its bounds. The bytes are not copied, so a value must not outlive them.
package struct ELFFile {
  private struct Section {
    var type: Int
    var flags: Int
    var address: Int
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
  /// The section flags `SHF_WRITE` and `SHF_TLS`.
  private static let writableFlag: Int = 1
  private static let threadLocalFlag: Int = 0x400
  /// The symbol types `STT_NOTYPE` and `STT_OBJECT`.
  private static let untypedSymbol: Int = 0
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
  func forEachSymbol(_ body: (FileSymbol) -> Void) {
    guard let (table, strings) = section(ofType: Self.symbolSection) else { return }
    for entry in stride(from: table.lowerBound, to: table.upperBound, by: Self.symbolSize) {
      guard let name = number(at: entry, size: 4), let address = number(at: entry + 8, size: 8) else { continue }
      body(FileSymbol(name: strings.lowerBound + name, address: address, extent: extent(ofEntry: entry, at: address)))
    }
  }

  /// Returns nil unless the symbol is a writable variable.
  private func extent(ofEntry entry: Int, at address: Int) -> FileSymbol.Extent? {
    guard let index = number(at: entry + 6, size: 2), index < sections.count, let section = sections[index],
      section.flags & (Self.writableFlag | Self.threadLocalFlag) == Self.writableFlag
    else { return nil }

    let end = section.address + section.bytes.count
    return switch number(at: entry + 4, size: 1).map({ $0 & 0xF }) {
    case Self.objectSymbol: number(at: entry + 16, size: 8).map { .size($0) }
    case Self.untypedSymbol where (section.address..<end).contains(address): .untilNextSymbol(limit: end)
    default: nil
    }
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
      let address = number(at: header + 16, size: 8),
      let offset = number(at: header + 24, size: 8),
      let size = number(at: header + 32, size: 8),
      let link = number(at: header + 40, size: 4)
    else { return nil }
    return Section(type: type, flags: flags, address: address, bytes: offset..<(offset + size), link: link)
  }

  private func number(at offset: Int, size: Int) -> Int? { FileBytes(bytes).number(at: offset, size: size) }
}
