import DistCheckKernel

/// The kinds of identities that are interchangeable: if two of them are exchanged wherever they occur in a state, the
/// result is a state that behaves in the same way.
///
/// ```swift
/// var interchangeable: Interchangeable { RM.self }
/// ```
/// Write one identity type per line. distcheck finds the identities from the types in the state. By listing a type, you
/// claim that no action, property, constraint or initial state treats one identity differently from the others, for
/// example by using its `index` or `next`. The search of a symmetric model tests this claim on states that it explores.
public struct Interchangeable {
  @usableFromInline let kinds: [Layout.IdentityKind]

  @usableFromInline
  init(_ kinds: [Layout.IdentityKind]) { self.kinds = kinds }
}

/// Builds the list of interchangeable identity types.
@resultBuilder
public enum InterchangeableBuilder {
  public static func buildExpression<Kind, let size: Int>(_ type: ID<Kind, size>.Type) -> Interchangeable {
    Interchangeable([type.kind])
  }
  public static func buildBlock(_ parts: Interchangeable...) -> Interchangeable {
    Interchangeable(parts.flatMap(\.kinds))
  }
  public static func buildOptional(_ part: Interchangeable?) -> Interchangeable { part ?? Interchangeable([]) }
  public static func buildEither(first: Interchangeable) -> Interchangeable { first }
  public static func buildEither(second: Interchangeable) -> Interchangeable { second }
}
