import DistCheckKernel
import DistCheckSystem

/// Overrides for a model's constants, such as the values given with `-D`.
@usableFromInline
struct ConstantChange {
  /// The names of the constants that this change sets. `OrderCheck` would mistake a set for one of the model's own.
  var names: [String] = []
  var change: (UnsafeMutableRawPointer) throws(SpecificationError) -> Void = { _ in }

  @usableFromInline
  func apply(_ constants: UnsafeMutableRawPointer) throws(SpecificationError) { try change(constants) }
}

extension Model {
  /// The model with the type of the specification replaced, which gives it other sizes.
  ///
  /// Stored constants keep the values that the model gave them. Constants that the model left at their defaults get the
  /// defaults for the new sizes, which may differ, as for a majority. Lowering the model throws if a value cannot be
  /// kept.
  @inlinable @inline(__always)
  public func resized<S: Specification>(to type: S.Type) -> Model {
    Model(name, startingValue(of: type), file: location.file, line: location.line).adopting(constantsOf: self)
  }

  /// Whether this resizing keeps the same sizes, and only gives a small model specialised code. In that case the model
  /// must stay unchanged.
  private func isOnlySpecialized(by type: Any.Type) -> Bool { isSmall && type == self.type }

  @usableFromInline @inline(never)
  func startingValue<S: Specification>(of type: S.Type) -> S {
    var own: S?
    if isOnlySpecialized(by: type) { given { own = $0.assumingMemoryBound(to: S.self).pointee } }
    return own ?? S()
  }

  @usableFromInline @inline(never)
  func adopting(constantsOf other: Model) -> Model {
    if other.isOnlySpecialized(by: self.type) { return withSettings(of: other).withExpectations(of: other) }

    let lower = self.lower
    let type = self.type
    let origin = other.origin.first ?? other
    var model = Model(name: name, at: location, type: type, given: given, defaults: defaults) {
      change throws(SpecificationError) in
      try lower(
        ConstantChange(names: change.names) { constants throws(SpecificationError) in
          try origin.carryConstants(to: constants, of: type, except: change.names)
          try change.apply(constants)
        })
    }.withSettings(of: other)
    model.origin = [origin]
    return model
  }

  /// Copies the constants that this model has set into a specification with other sizes.
  ///
  /// - Parameter names: The constants to skip, because they get another value anyway.
  private func carryConstants(
    to target: UnsafeMutableRawPointer, of newType: Any.Type, except names: [String]
  ) throws(SpecificationError) {
    let constants = StoredProperty.all(of: type).filter { !names.contains($0.name) }
    let properties = StoredProperty.all(of: newType)
    var failure: ConstantError?
    do {
      try catchingTraps {
        given { given in
          defaults { defaults in
            do throws(ConstantError) {
              for constant in constants {
                if try constant.isDefault(in: given, defaults) { continue }
                try constant.carry(from: given, to: target, properties)
              }
            } catch { failure = error }
          }
        }
      }
    } catch { throw .fault(error) }
    if let failure { throw .constant(failure.name, reason: failure.reason) }
  }
}

extension StoredProperty {
  fileprivate func isDefault(in given: UnsafeRawPointer, _ defaults: UnsafeRawPointer) throws(ConstantError) -> Bool {
    guard let isDefault = ValueComparison.areEqual(given + offset, defaults + offset, type) else {
      throw ConstantError(
        name, "\(type) cannot be compared, so distcheck cannot tell whether the model overrides the default")
    }
    return isDefault
  }

  fileprivate func carry(
    from given: UnsafeRawPointer, to target: UnsafeMutableRawPointer, _ properties: [StoredProperty]
  ) throws(ConstantError) {
    guard let property = properties.first(where: { $0.name == name }) else {
      throw ConstantError(name, "the resized specification has no such constant")
    }
    do {
      try ValueTransfer.replace(target + property.offset, as: property.type, by: given + offset, as: type)
    } catch { throw ConstantError(name, error.reason) }
  }
}
