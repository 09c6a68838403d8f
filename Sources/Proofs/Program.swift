import DistCheckRuntime

/// The code of the specification that runs in this process: as text, and where it lies in memory.
public struct ProgramCode {
  let code: CompiledCode
  let symbols: SymbolTable

  /// - Parameters:
  ///   - path: What the compiler has made of the specification in LLVM's language, with the flags of this program.
  ///   - specification: The specification's own file.
  /// - Returns: Nil where the program's own file cannot be read as on Linux.
  public init?(path: String, specification: String) {
    guard let text = WholeFile.read(path),
      let program = WholeFile.read("/proc/self/exe"),
      let vector = WholeFile.read("/proc/self/auxv")
    else { return nil }
    // Pairs of a kind and a value; the third kind says where the program headers are.
    let words = vector.withUnsafeBytes { bytes in
      (0..<bytes.count / 8).map { bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self) }
    }
    guard let headers = stride(from: 0, to: words.count - 1, by: 2).first(where: { words[$0] == 3 }),
      let symbols = SymbolTable(program, headers: words[headers + 1])
    else { return nil }
    code = CompiledCode(text, fileNames: [String(specification.split(separator: "/").last ?? "")])
    self.symbols = symbols
  }
}
