/// An entry of an executable's symbol table.
struct FileSymbol {
  enum Extent {
    case size(Int)
    /// The file records no size, as is always so in Mach-O. The limit is the end of the section.
    case untilNextSymbol(limit: Int)
  }

  /// The offset of the name in the file.
  var name: Int
  var address: Int
  /// Nil unless the symbol is a writable variable.
  var extent: Extent?
}

/// The function and variable symbols of a 64-bit executable, including the local ones.
///
/// It reads ELF files on Linux, and Mach-O files on macOS.
package struct ExecutableSymbols {
  /// The symbols in file order, with their addresses in memory.
  package private(set) var all: [(name: String, address: UInt64)] = []
  /// The writable variables, if they were asked for. In a Mach-O file, a size includes the padding after the variable.
  package private(set) var variables: [(name: String, address: UInt64, size: Int)] = []

  /// Returns nil for a file of another format.
  ///
  /// - Parameters:
  ///   - headers: The address of the file's headers in memory, because an executable can be loaded anywhere.
  ///   - onlyVariables: Whether to read `variables` instead of `all`.
  package init?(_ file: UnsafeRawBufferPointer, headers: UInt64, onlyVariables: Bool = false) {
    var symbols: [FileSymbol] = []
    func add(_ symbol: FileSymbol) { if !onlyVariables || symbol.extent != nil { symbols.append(symbol) } }

    let loadOffset: UInt64?
    if let elf = ELFFile(file) {
      elf.forEachSymbol(add)
      loadOffset = elf.loadOffset(headers: headers)
    } else {
      let machO = MachOFile(file)
      machO?.forEachSymbol(add)
      loadOffset = machO?.loadOffset(header: headers)
    }
    guard let loadOffset else { return nil }

    if onlyVariables {
      addVariables(symbols, loadOffset, in: file)
      return
    }
    for symbol in symbols where symbol.address > 0 {
      if let name = text(at: symbol.name, in: file) { all.append((name, UInt64(symbol.address) &+ loadOffset)) }
    }
  }

  private mutating func addVariables(_ symbols: [FileSymbol], _ loadOffset: UInt64, in file: UnsafeRawBufferPointer) {
    let starts = symbols.map(\.address).sorted()
    let nextStarts = Dictionary(zip(starts, starts.dropFirst()), uniquingKeysWith: max)

    for symbol in symbols {
      guard let extent = symbol.extent, let name = text(at: symbol.name, in: file) else { continue }
      let next = nextStarts[symbol.address].flatMap { $0 > symbol.address ? $0 : nil }
      let size =
        switch extent {
        case .size(let size): size
        case .untilNextSymbol(let limit): min(next ?? limit, limit) - symbol.address
        }
      variables.append((name, UInt64(symbol.address) &+ loadOffset, size))
    }
  }

  private func text(at name: Int, in file: UnsafeRawBufferPointer) -> String? {
    guard name >= 0, name < file.count else { return nil }

    // There can be over 100,000 symbols, and a debug build would take seconds to scan their names in Swift.
    let start = file.baseAddress! + name
    guard let end = memchr(start, 0, file.count - name) else { return nil }
    let length = UnsafeRawPointer(end) - start
    guard length > 0, !isMappingSymbol(name..<name + length, in: file) else { return nil }
    return String(cString: start.assumingMemoryBound(to: CChar.self))
  }

  /// On arm64, `$x` and `$d` mark where code and data begin, optionally with a suffix after a dot. They share their
  /// addresses with real symbols, and would hide these.
  private func isMappingSymbol(_ name: Range<Int>, in file: UnsafeRawBufferPointer) -> Bool {
    let start = name.lowerBound
    guard name.count >= 2, file[start] == UInt8(ascii: "$") else { return false }
    guard file[start + 1] == UInt8(ascii: "x") || file[start + 1] == UInt8(ascii: "d") else { return false }
    return name.count == 2 || file[start + 2] == UInt8(ascii: ".")
  }
}
