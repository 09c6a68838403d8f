// The protocols with which a specification tells distcheck how to treat a type that is not a plain value. Each can be
// adopted in an extension, so that production code stays as it is.

/// A type whose values do not affect the behaviour, such as a logger: `extension Logger: IgnoredInState {}`.
///
/// States that differ only in such values count as equal. Before each step, every such value is replaced by the first
/// one that distcheck has seen. distcheck cannot test that this is harmless, so the report lists the ignored fields.
public protocol IgnoredInState {}

/// A class whose objects never change: `extension Connection: ConstantInState {}`.
///
/// Objects are compared by their stored properties. Two objects with equal properties count as the same object, even
/// for `===`, so give them an identifier if that matters. Modifying an object is an evaluation error, but distcheck
/// checks for this only in a sample of the steps. The report lists the fields that hold such objects.
public protocol ConstantInState: AnyObject {}

/// A type with fields that distcheck should not look into. Fields are given by name, so they can be private.
///
/// ```swift
/// extension Pool: OpaqueFields {
///   static var ignoredFields: [String] { ["logger"] }
///   static var constantFields: [String] { ["onClose"] }
/// }
/// ```
public protocol OpaqueFields {
  /// The fields that do not affect the behaviour. They are treated as ``IgnoredInState`` describes.
  static var ignoredFields: [String] { get }

  /// The fields that hold closures, pointers or objects which never change. They are compared by identity. Steps can
  /// move them around, but it is an evaluation error to store one that no initial state has.
  static var constantFields: [String] { get }
}

extension OpaqueFields {
  public static var ignoredFields: [String] { [] }
  public static var constantFields: [String] { [] }
}

/// A value type that keeps its data in a class, and can convert itself to and from plain values.
///
/// ```swift
/// extension RingBuffer: StateRepresentable {
///   var stateContent: [Element] { Array(self) }
///   init(stateContent: [Element]) { self.init(stateContent) }
/// }
/// ```
/// The type must copy its storage on write, and the content must have everything that affects its behaviour.
public protocol StateRepresentable {
  associatedtype StateContent

  /// The plain value that is compared, stored and shown in place of this one.
  var stateContent: StateContent { get }

  init(stateContent: StateContent)
}
