import DistCheckSystem

package enum Demangling {
  private typealias Demangle =
    @convention(c) (UnsafePointer<CChar>, Int, UnsafeMutablePointer<CChar>?, UnsafeMutablePointer<Int>?, UInt32) ->
    UnsafeMutablePointer<CChar>?

  /// The declaration includes its modules and types.
  package static func declaration(of symbol: String) -> String {
    guard let function = loadedSymbol("swift_demangle"),
      let text = unsafeBitCast(function, to: Demangle.self)(symbol, symbol.utf8.count, nil, nil, 0)
    else { return symbol }
    defer { free(text) }
    return String(cString: text)
  }

  /// The name of a function as it appears in the source, without its parameters.
  static func name(of symbol: String) -> String {
    var name = Substring(declaration(of: symbol))
    if name.hasPrefix("("), let end = name.firstRange(of: "):") { name = name[end.upperBound...] }
    return String(name.prefix { $0 != "(" }.split(separator: " : ").first ?? name)
  }
}
