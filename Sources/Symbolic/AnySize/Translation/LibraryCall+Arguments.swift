// Finds the receiver and the arguments of a call among the values that SIL passes.
//
// SIL passes the arguments in the order of the declaration, and then `self`. An omitted default argument keeps its
// place. A parameter that is declared as a tuple becomes one argument for each element, so `()` becomes none. `Frame`
// has already removed the addresses for indirect results.
extension LibraryCall {
  /// How a function is declared, which determines what SIL passes besides the function's arguments.
  enum Kind {
    /// A global function or operator. Its operands are its arguments.
    case function
    /// An initialiser, or a static method, property or operator. Its operands are its arguments, without the type that
    /// SIL passes as `self`.
    case `static`
    /// A method, or the getter of a property or a subscript. Its operands are the receiver, and then its arguments.
    case instance
    /// The setter of a property or a subscript. Its operands are the receiver, any indices, and then the new value.
    case setter
  }

  typealias LabelledArgument = (label: String, value: Symbolic)

  /// The `self` of a method.
  var receiver: Symbolic {
    get throws {
      guard let receiver = arguments.last else { throw refusal }
      return receiver
    }
  }

  /// The values that the call works on, in the order of Swift source code.
  func operands(as kind: Kind) throws -> [Symbolic] {
    if kind == .function { return arguments }
    let receiver = try receiver
    let others = Array(arguments.dropLast())
    if kind == .static { return others }
    if kind == .instance { return [receiver] + others }

    // SIL passes the new value of a setter before the indices.
    guard let newValue = others.first else { throw refusal }
    return [receiver] + others.dropFirst() + [newValue]
  }

  /// The arguments without `self`. The label of an unlabelled argument is `_`.
  var labelledArguments: [LabelledArgument] {
    get throws {
      // Only `self` has no label. Any other difference means that the labels do not line up with the arguments.
      guard (0...1).contains(arguments.count - callee.labels.count) else { throw refusal }
      return zip(callee.labels, arguments).map { (label: $0, value: $1) }
    }
  }

  /// The first argument with this label. Refuses the call if the function has no such parameter.
  func argument(_ label: String) throws -> Symbolic {
    guard let value = try optionalArgument(label) else { throw refusal }
    return value
  }

  /// The first argument with this label, for a parameter that only some overloads have.
  func optionalArgument(_ label: String) throws -> Symbolic? {
    guard callee.labels.contains(label) else { return nil }
    return try labelledArguments.first { $0.label == label }?.value
  }
}
