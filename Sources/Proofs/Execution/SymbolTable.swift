/// The functions and variables of this process, as its own file names them.
///
/// What a specification's file declares is known there by name although nobody can link to it. Linux only: other systems
/// have other formats. (Executable and Linking Format, version 1.2, 1995.)
struct SymbolTable: SymbolFinding {
  private var addresses: [String: UInt64] = [:]
  private var names: [UInt64: String] = [:]

  /// - Parameters:
  ///   - file: The bytes of the executable.
  ///   - headers: Where its program headers are now: the executable lies anywhere in memory.
  init?(_ file: [UInt8], headers: UInt64) {
    func number(_ offset: Int, _ size: Int) -> Int {
      guard offset >= 0, offset + size <= file.count else { return 0 }
      return (0..<size).reduce(0) { $0 | Int(file[offset + $1]) << (8 * $1) }
    }
    guard file.starts(with: [0x7F, 0x45, 0x4C, 0x46, 2, 1]) else { return nil }
    let (sections, size, count) = (number(0x28, 8), number(0x3A, 2), number(0x3C, 2))
    let distance = headers &- UInt64(number(0x20, 8))
    for index in 0..<count {
      let section = sections + index * size
      guard number(section + 4, 4) == 2 else { continue }  // a table of symbols
      let strings = number(sections + number(section + 0x28, 4) * size + 0x18, 8)
      let (start, bytes) = (number(section + 0x18, 8), number(section + 0x20, 8))
      for entry in stride(from: start, to: start + bytes, by: 24) {
        let (name, address) = (strings + number(entry, 4), number(entry + 8, 8))
        guard address > 0, name < file.count, let end = file[name...].firstIndex(of: 0), end > name else { continue }
        // Code that is compiled with the specification can have a copy of the same name in the library.
        let text = String(decoding: file[name..<end], as: UTF8.self)
        (addresses[text], names[UInt64(address) &+ distance]) = (UInt64(address) &+ distance, text)
      }
    }
  }

  func address(of symbol: String) -> UInt64? { addresses[symbol] }
  func symbol(at address: UInt64) -> String? { names[address] }
}
