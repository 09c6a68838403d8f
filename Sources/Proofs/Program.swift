import DistCheckRuntime

/// The code of the specification that runs in this process: as text, and where it lies in memory.
public struct ProgramCode {
  let code: CompiledCode
  let symbols: SymbolTable

  /// - Parameters:
  ///   - path: What the compiler has made of the specification in LLVM's language, with the flags of this program.
  ///   - specification: The specification's own file.
  /// - Returns: Nil where the program's own file cannot be read.
  public init?(path: String, specification: String) {
    guard let text = WholeFile.read(path), let symbols = SymbolTable() else { return nil }
    code = CompiledCode(text, fileNames: [String(specification.split(separator: "/").last ?? "")])
    self.symbols = symbols
  }
}
