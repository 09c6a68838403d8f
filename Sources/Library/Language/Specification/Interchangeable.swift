import DistCheckKernel

/// The kinds of identities that are interchangeable: if two of them are exchanged wherever they occur in a state, the
/// result is a state that behaves in the same way.
///
/// ```swift
/// var interchangeable: Interchangeable { RM.self }
/// ```
/// Write one identity type per line. distcheck finds the identities from the types in the state. By listing a type, you
/// claim that no action, property, constraint or initial state treats one identity differently from the others, for
/// example by using its `index` or `next`. The search of a symmetric model tests this claim.
///
/// Before the search, distcheck refuses initial states or a constant that a swap would change, and a finite type that
/// cannot represent the result of a swap. Other code can tell identities apart only by their numbers, or by walking
/// through them in order. distcheck finds such code, and compares its results in every state with those in permuted
/// copies. Properties, the state constraint and `mayStop` must have the same values in both, and each action must lead
/// to the same orbits.
///
/// A kind is tested under all permutations if it has up to three identities, or up to five if the code uses their
/// numbers. A larger kind is tested under its rotations and their mirror images, which put any three identities in all
/// six orders.
///
/// Code may favour one identity if every alternative leads to the same orbit. For example, an effect may pick the first
/// of several idle workers, as long as nothing else in the state distinguishes them.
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
