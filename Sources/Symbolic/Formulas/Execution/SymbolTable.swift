import DistCheckSystem

/// The functions and variables of this process, read from the symbol table of its executable.
struct SymbolTable {
  private var addresses: [String: UInt64] = [:]
  private var names: [UInt64: String] = [:]

  /// Returns nil if the process cannot read its own executable.
  init?() {
    guard let symbols = OwnExecutable.symbols() else { return nil }

    addresses.reserveCapacity(symbols.all.count)
    names.reserveCapacity(symbols.all.count)
    // A symbol name can occur twice, once in the specification's code and once in the library.
    for (name, address) in symbols.all {
      addresses[name] = address
      names[address] = name
    }
  }

  func address(of symbol: String) -> UInt64? { addresses[symbol] }
  func symbol(at address: UInt64) -> String? { names[address] }
}
