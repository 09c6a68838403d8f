import CDistCheckCommand
import Foundation

/// The name of a function in LLVM IR, and what it says about the function.
///
/// A mangled name contains names that the user has chosen, and these can look like anything. So a part of it only
/// serves to rule functions out quickly. Its beginning, its end or the demangler decides.
struct SwiftSymbol {
  /// Empty for a function that is not Swift's.
  private let mangled: Substring

  /// - Parameter symbol: As LLVM writes it: `@"$s…"`.
  init(_ symbol: Substring) {
    // LLVM numbers the functions that would have the same name, behind a dot.
    mangled = symbol.hasPrefix("@\"$s") ? symbol.dropFirst(2).prefix(upToByte: ".").prefix(upToByte: "\"") : ""
  }

  init(definedBy head: Substring) { self.init(LLVMIR.symbols(in: head).first ?? "") }

  /// Whether it unpacks the context of a closure, and calls the closure.
  var isForwarder: Bool { mangled.hasSuffix("TA") }

  var isTypeAccessor: Bool { mangled.hasSuffix("Ma") }

  /// How the names of the library's functions for single elements of a large list begin.
  static let listFunctions: [StaticString] = [
    "@\"$s17DistCheckLanguage8ElementsV3has_2in", "@\"$s17DistCheckLanguage8ElementsV3add_2to",
    "@\"$s17DistCheckLanguage8ElementsV4scan_",
  ]

  var isScan: Bool { mangled.hasPrefix("$s17DistCheckLanguage8ElementsV4scan_") }

  /// Whether it is a function of the library that looks for an element, and writes nothing but its own variables.
  var looksForElement: Bool {
    ["8ElementsV3has_2in", "8ElementsV23positionIgnoringPadding", "11UnusedBytesO7compare"].contains {
      mangled.hasPrefix("$s17DistCheckLanguage" + $0)
    }
  }

  var isPartOfOn: Bool { mangled.hasPrefix("$s17DistCheckLanguage2On_") }

  /// Whether it is the library's loop over the instances of an action, or a part of that loop.
  var isLoopOfAction: Bool {
    mangled.has("SuccessorBuffer")
      && libraryDeclaration?.has("Swift.UnsafeMutablePointer<DistCheckKernel.SuccessorBuffer>") == true
  }

  /// Whether it is a closure of the library that evaluates a condition of the user's on one state, or on two.
  var isCondition: Bool {
    guard mangled.has("SVcfU") || mangled.has("SVtcfU"), let declaration = libraryDeclaration else { return false }
    return declaration.has(" (Swift.UnsafeRawPointer) -> Swift.Bool in ")
      || declaration.has(" (Swift.UnsafeRawPointer, Swift.UnsafeRawPointer) -> Swift.Bool in ")
  }

  /// Whether it makes a model or the list of them.
  var makesModels: Bool {
    mangled.hasPrefix("$s17DistCheckLanguage5ModelV")
      || mangled.has("6models") && demangled?.has(".models.getter : Swift.Array<DistCheckLanguage.Model>") == true
  }

  /// The declaration that the function specialises, if that is the library's own code. No name in it is the user's.
  private var libraryDeclaration: Substring? {
    guard mangled.hasPrefix("$s17DistCheckLanguage"), var declaration = demangled else { return nil }
    while let specialization = declaration.first("> of ") { declaration = declaration[specialization.upperBound...] }
    // An extension of one of the library's types begins alike.
    return declaration.has("(extension in CheckedSpecification)") ? nil : declaration
  }

  /// Without the names in backticks, which are the only ones that can have spaces, dots and brackets.
  private var demangled: Substring? {
    guard let text = swift_demangle(String(mangled), mangled.utf8.count, nil, nil, 0) else { return nil }
    defer { free(text) }
    let parts = String(cString: text).utf8.split(separator: UInt8(ascii: "`"), omittingEmptySubsequences: false)
    return String(decoding: stride(from: 0, to: parts.count, by: 2).flatMap { parts[$0] }, as: UTF8.self)[...]
  }
}

extension Substring {
  fileprivate func prefix(upToByte byte: Unicode.Scalar) -> Substring {
    self[..<(utf8.firstIndex(of: UInt8(ascii: byte)) ?? endIndex)]
  }
}
