import DistCheckSystem
import Foundation

/// Identifies the copy of the Swift runtime that a compiled program loads.
///
/// On Linux, the runtime is part of the toolchain, and a program names that toolchain's folder. A version manager such
/// as swiftly replaces the toolchain but keeps the path of `swiftc`, so the compiler's path does not reveal the change.
/// Asking the compiler would slow down every run. The program itself says where it looks for the runtime.
package enum SwiftRuntime {
  private static let libraryName: String = "libswiftCore.so"

  /// The path and size of the runtime that the program would load now. It changes when the toolchain is removed, or is
  /// replaced in the same folder.
  ///
  /// - Returns: Nil if the program's search path has no runtime, or if the file is not a 64-bit ELF file.
  package static func identity(loadedBy program: Data) -> String? {
    for folder in ELFFile(program)?.librarySearchPath ?? [] {
      let path = "\(folder)/\(libraryName)"
      var status = stat()
      if stat(path, &status) == 0 { return "\(path) \(status.st_size)" }
    }
    return nil
  }
}

/// A 64-bit little-endian ELF file. The file may be damaged, so every read checks its bounds.
private struct ELFFile {
  private static let magic: [UInt8] = [0x7F, 0x45, 0x4C, 0x46, 2, 1]
  private static let sectionHeaderSize: Int = 64
  private static let dynamicEntrySize: Int = 16
  /// The ELF section type `SHT_DYNAMIC`, which holds the information for dynamic linking.
  private static let dynamicSection: Int = 6
  /// The ELF tags `DT_RPATH` and `DT_RUNPATH`, whose entries give the search path for shared libraries.
  private static let searchPathTags: [Int] = [15, 29]

  private struct Section {
    var type: Int
    var bytes: Range<Int>
    /// The index of the section that holds this section's strings.
    var link: Int
  }

  private let data: Data

  init?(_ data: Data) {
    guard data.starts(with: Self.magic) else { return nil }
    self.data = data
  }

  /// The folders in which the loader looks for this file's shared libraries.
  var librarySearchPath: [String] {
    let sectionCount = number(at: 0x3C, size: 2) ?? 0
    let sections = (0..<sectionCount).lazy.compactMap(section)
    guard let dynamic = sections.first(where: { $0.type == Self.dynamicSection }),
      let strings = section(dynamic.link)?.bytes
    else { return [] }

    for entry in stride(from: dynamic.bytes.lowerBound, to: dynamic.bytes.upperBound, by: Self.dynamicEntrySize) {
      guard let tag = number(at: entry, size: 8), Self.searchPathTags.contains(tag),
        let offset = number(at: entry + 8, size: 8)
      else { continue }

      let text = data.prefix(strings.upperBound).dropFirst(strings.lowerBound + offset).prefix { $0 != 0 }
      return String(decoding: text, as: UTF8.self).split(separator: ":").map(String.init)
    }
    return []
  }

  private func section(_ index: Int) -> Section? {
    guard let table = number(at: 0x28, size: 8) else { return nil }
    let header = table + index * Self.sectionHeaderSize
    guard let type = number(at: header + 4, size: 4),
      let offset = number(at: header + 24, size: 8),
      let size = number(at: header + 32, size: 8),
      let link = number(at: header + 40, size: 4),
      offset + size <= data.count
    else { return nil }
    return Section(type: type, bytes: offset..<(offset + size), link: link)
  }

  /// Reads an unsigned number. Returns nil outside the file, or if the number is so large that a sum could overflow.
  private func number(at offset: Int, size: Int) -> Int? {
    guard offset + size <= data.count else { return nil }
    var value: UInt64 = 0
    data.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) in
      for byte in bytes[offset..<(offset + size)].reversed() { value = value << 8 | UInt64(byte) }
    }
    return value < 1 << 48 ? Int(value) : nil
  }
}
