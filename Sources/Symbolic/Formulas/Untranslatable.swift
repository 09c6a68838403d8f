/// An error for compiled code that cannot be translated into formulas.
package struct Untranslatable: Error {
  package enum Kind: Sendable {
    case refusal
    /// The path cannot continue. A stray memory access was recorded for it, which a proof has to exclude.
    case deadEnd
    /// The translation ran out of time, or of memory for terms, so no solver can help.
    case limit
  }

  package var reason: String
  /// The metadata number of the debug location, if it is known. The executor fills in the location of the current
  /// instruction.
  package var location: Int?
  var kind: Kind

  package init(_ reason: String, at location: Int? = nil, kind: Kind = .refusal) {
    self.reason = reason
    self.location = location
    self.kind = kind
  }

  /// An instruction that has no translation.
  static func instruction(_ name: String, at location: Int?) -> Untranslatable {
    // Matches instructions such as `fadd`, `fcmp`, `sitofp` and `fptoui`, but not `fence`.
    let isFloating = name.contains("fp") || ["fadd", "fsub", "fmul", "fdiv", "frem", "fneg", "fcmp"].contains(name)
    return Untranslatable(isFloating ? Reason.floatingPoint : Reason.unknown("the instruction \(name)"), at: location)
  }

  /// The error for a call to a function that is not in the specification's LLVM IR.
  static func function(_ symbol: String) -> Untranslatable {
    let name = Demangling.name(of: symbol)
    let hashing = [
      "Swift.Hasher", "Swift._Hash", "Swift.Set.", "Swift._Set", "Swift.Dictionary", "Swift._Dictionary",
      "Swift.String", "StringInterpolation", "Swift._String", "Swift.CustomStringConvertible",
    ]
    if hashing.contains(where: name.contains) { return Untranslatable(Reason.hashing) }
    if name.contains("DistCheckLanguage.Accesses") { return Untranslatable(Reason.sessions) }
    if name.hasPrefix("Swift.print(") { return Untranslatable(Reason.output) }
    if name.contains("Random") || name.contains("random") { return Untranslatable(Reason.chance) }
    if symbol == "swift_getAtKeyPath" { return Untranslatable(Reason.keyPath) }
    return Untranslatable(
      "it calls \(name), whose code is not compiled with the specification; write what it does as a loop or a comparison"
    )
  }

  static let deadEnd = Untranslatable(Reason.stray, kind: .deadEnd)
}

/// Why code has no translation, and what to write instead.
package enum Reason {
  static let floatingPoint = "it uses floating point; calculate with integers"
  static let wideNumbers = "it uses numbers of more than 64 bits; use Int"
  static let hashing = "it uses a Set, a Dictionary or a String; use a Subset, a ValueSet, a Map or an array"
  static let sessions = "it tries the orders of the operations in Sessions; state what the protocol keeps true instead"
  static let output = "it prints; remove the call, since a trace shows the values"
  static let chance = "it draws a random number; make the number a parameter of the action"
  static let keyPath = "it reads through a key path; write a closure, such as { $0.field }"
  static let classInstance = "it makes an instance of a class; use a struct"
  static let unboundedArray =
    "it makes an array that can have more than 4,096 bytes; bound its length by a small number"
  static let anyAddress =
    "it indexes memory by a number with more than 4,096 values; compare the index with a small bound"
  static let stray = "it can read or write outside of an object; index arrays and containers, not unsafe pointers"
  static let foreign = "it reads a variable of another module; pass the value as a constant of the specification"
  static let global = "it writes to a global variable; keep all that changes in the state"
  static let unboundedLoop = "a loop has no small bound on its rounds; loop over a fixed range, and skip with `where`"
  static let recursion = "a function calls itself more than 200 deep; write a loop over a fixed range"
  static let severalFunctions = "it calls a closure that is chosen by the state; choose with `if` or `switch` instead"
  package static let tooLarge =
    "its formula is too large; use smaller capacities, or keep the result of a long calculation in the state"
  package static let transport =
    "it has a network with another transport than the first initial state has; make the transport a constant of the model"

  static func unknown(_ what: String) -> String {
    "the compiler has made \(what) of it; write this line with plain arithmetic, shifts and comparisons of integers"
  }
}
