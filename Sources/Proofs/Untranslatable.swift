/// Something in the compiled code that has no translation.
struct Untranslatable: Error {
  var reason: String
  /// The number of its debug location, where it is known.
  var location: Int?
  /// Whether no run gets there: memory is read and written where it is.
  var isImpossible = false

  init(_ reason: String, at location: Int? = nil) {
    self.reason = reason
    self.location = location
  }

  /// An instruction that has no translation.
  static func instruction(_ name: String, at location: Int?) -> Untranslatable {
    // `fadd`, `fcmp`, `sitofp`, `fptoui`; `fence` is none of them.
    let isFloating = name.contains("fp") || ["fadd", "fsub", "fmul", "fdiv", "frem", "fneg", "fcmp"].contains(name)
    let reason = isFloating ? floatingPoint : "the compiled code has the instruction \"\(name)\""
    return Untranslatable(reason, at: location)
  }

  /// A function that the text of the specification does not have.
  static func function(_ name: String, at location: Int?) -> Untranslatable {
    let reason =
      name.lowercased().contains("alloc") ? "it allocates memory" : "it calls \(name), which is not compiled with it"
    return Untranslatable(reason, at: location)
  }

  static let floatingPoint = "it uses floating point"

  static let impossible: Untranslatable = {
    var error = Untranslatable("it reads or writes memory that it does not have")
    error.isImpossible = true
    return error
  }()
}
