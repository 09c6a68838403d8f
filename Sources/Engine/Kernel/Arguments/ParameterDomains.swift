/// The collections that an action's parameters range over. They let a caller that knows the arguments find the instance,
/// without trying all instances.
///
/// The first parameters range over constant collections, and any later ones over a collection that depends on the state.
/// The positions in the constant collections are the low digits of an ordinal, and together form its *owner*. The
/// highest digit is the *rank* of an element in the last collection.
package struct ParameterDomains {
  /// Puts the argument with these bytes in the place of a parameter's values. Nil restores the values.
  package typealias Substitution = (UnsafeRawPointer?) -> Void
  /// Returns the ranks of the elements that have an argument's bytes, or all ranks if no argument is given. Returns nil
  /// if an argument is given, and there are more than `limit` elements.
  package typealias Ranks = (_ state: UnsafeRawPointer, _ owner: Int, _ argument: [UInt8]?, _ limit: Int) -> [Int]?

  package struct Constant {
    package let count: Int
    /// The number of bytes that identify an argument.
    package let size: Int
    /// Replaces the first value. Nil if there is none, or if the parameter is the process of a program line.
    package let substitute: Substitution?

    package init(count: Int, size: Int, substitute: Substitution?) {
      self.count = count
      self.size = size
      self.substitute = substitute
    }
  }

  package struct Chosen {
    package var ranks: Ranks
    package let size: Int
    /// Hides all elements but one, which then has rank 0 if the collection contains it. Nil if an element supplies
    /// several parameters, in which case `ranks` takes no argument either.
    package let substitute: Substitution?

    package init(ranks: @escaping Ranks, size: Int, substitute: Substitution?) {
      self.ranks = ranks
      self.size = size
      self.substitute = substitute
    }
  }

  package var constants: [Constant]
  package var chosen: Chosen?

  package init(constants: [Constant]) { self.constants = constants }

  package var ownerCount: Int { constants.reduce(1) { $0 * $1.count } }
}

extension ActionTable {
  /// The number of instances that do not depend on the state: the product of the sizes of all finite types and constant
  /// collections that the parameters range over.
  package var constantInstanceCount: Int {
    if case .ordinals(_, let counts) = identity { return counts().reduce(1, *) }
    return domains?.ownerCount ?? 1
  }

  /// Whether there are more than `limit` instances in a state. This runs code of the specification.
  package func hasInstances(beyond limit: Int, in state: UnsafeRawPointer) -> Bool {
    constantInstanceCount > limit || domains?.chosen != nil && instanceCount(state) > limit
  }

  /// The bytes that identify an argument of an instance, if the action identifies its instances by bytes.
  package func argument(_ parameter: Int, of ordinal: Int, in state: UnsafeRawPointer) -> [UInt8]? {
    guard case .bytes(_, let limit, let write) = identity else { return nil }
    return withUnsafeTemporaryAllocation(byteCount: limit, alignment: 16) { bytes in
      let count = write(state, ordinal, parameter, bytes.baseAddress!)
      return count < 0 ? nil : Array(bytes[..<count])
    }
  }
}
