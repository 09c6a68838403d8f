import DistCheckRuntime

/// The code of the specification that runs in this process: its LLVM IR, and the addresses of its symbols.
package struct ProgramCode {
  package let code: CompiledCode
  let symbols: SymbolTable

  /// Loads the LLVM IR and the symbol table.
  ///
  /// - Parameters:
  ///   - path: The LLVM IR of the specification, compiled with the flags of this program.
  ///   - specification: The specification's own file.
  /// - Returns: Nil if the LLVM IR or the program's own executable cannot be read.
  package init?(path: String, specification: String) {
    guard let text = WholeFile.read(path), let symbols = SymbolTable() else { return nil }
    code = CompiledCode(text, fileName: String(specification.split(separator: "/").last ?? ""))
    self.symbols = symbols
  }
}
