/// Describes how to interpret the bytes of a finite type. Canonical bytes, packing, printing and JSON are all derived
/// from this description.
public struct Layout {
  /// The name of the type as the specification writes it.
  @usableFromInline package var typeName: String
  /// The size of a value in bytes, without trailing padding.
  @usableFromInline package var size: Int
  /// The distance in bytes from one value to the next in memory.
  @usableFromInline package var stride: Int
  @usableFromInline package var kind: Kind
  /// For an identity, its kind. The value of an identity is a one-byte `ordinal`.
  @usableFromInline package var identity: IdentityKind?
  /// The element type of a subset, or the key type of a map. Nil if the keys are just positions.
  @usableFromInline package var domain: Domain?
  /// The text with which reports explain an empty value, such as "no order of the operations explains the responses".
  @usableFromInline package var emptyMeans: String?
  package var feature: Feature?
  /// Whether the type is declared in a module that the specification imports from its package.
  package var isImported: Bool = false

  @usableFromInline
  package indirect enum Kind {
    case integer(isSigned: Bool)
    /// An ordinal, stored as an unsigned integer of the layout's size. The array has the value for each ordinal.
    case ordinal([Value])
    /// A choice between cases, some with a payload.
    case enumeration(Enumeration)
    case record([Field])
    /// One bit for each ordinal of the elements.
    case subset([Value])
    /// One value for each key, in the order of the keys' ordinals.
    case map(keys: [Value], value: Layout)
    /// A count and a run of elements. The slots beyond the count are zero.
    case list(List)
    case packet(from: Field, to: Field, body: Field)
    /// A value with an internal field that reports omit. Only the second field is shown.
    case hidden(Field, behind: Field)
  }

  @usableFromInline
  package struct Field {
    @usableFromInline package var name: String
    @usableFromInline package var offset: Int
    @usableFromInline package var layout: Layout
    @usableFromInline
    package init(name: String, offset: Int, layout: Layout) {
      self.name = name
      self.offset = offset
      self.layout = layout
    }
  }

  @usableFromInline
  package struct Enumeration {
    @usableFromInline package var cases: [Case]
    /// Returns the case of a value.
    @usableFromInline package var tag: (UnsafeRawPointer) -> Int
    /// Overwrites a value with its payload, at offset 0. The memory holds no valid value until `inject` is called.
    @usableFromInline package var project: (UnsafeMutableRawPointer) -> Void
    /// Turns a payload at offset 0 into a value of the given case.
    @usableFromInline package var inject: (UnsafeMutableRawPointer, Int) -> Void
    /// Whether values are shown as `nil` or as the bare payload.
    @usableFromInline package var isOptional: Bool

    @usableFromInline
    package struct Case {
      @usableFromInline package var name: String
      @usableFromInline package var payload: Layout?
      @usableFromInline
      package init(name: String, payload: Layout?) {
        self.name = name
        self.payload = payload
      }
    }

    @usableFromInline
    package init(
      cases: [Case], isOptional: Bool, tag: @escaping (UnsafeRawPointer) -> Int,
      project: @escaping (UnsafeMutableRawPointer) -> Void, inject: @escaping (UnsafeMutableRawPointer, Int) -> Void
    ) {
      self.cases = cases
      self.isOptional = isOptional
      self.tag = tag
      self.project = project
      self.inject = inject
    }
  }

  @usableFromInline
  package struct List {
    @usableFromInline package var capacity: Int
    /// The offset of the two-byte count.
    @usableFromInline package var countOffset: Int
    @usableFromInline package var elementsOffset: Int
    @usableFromInline package var element: Layout
    /// Whether the order of the elements is significant, and not merely canonical.
    @usableFromInline package var isOrdered: Bool
    /// For a network, describes which messages keep their order. Other unordered lists are sorted by their bytes.
    @usableFromInline package var links: Links?
    /// Whether the elements at two addresses are equal by `==`. Nil if their type has no `==`.
    @usableFromInline package var areEqual: ((UnsafeRawPointer, UnsafeRawPointer) -> Bool)?
    /// Whether copying can put garbage into the unused payload bytes of the slots. Other lists clear those bytes once,
    /// on insertion.
    package var needsClearing = false
    /// The index that specifications use for the first element.
    package var firstIndex = 0
    package var isSet: (UnsafeRawPointer) -> Bool = { _ in false }

    @usableFromInline
    package init(
      capacity: Int, countOffset: Int, elementsOffset: Int, element: Layout, isOrdered: Bool, links: Links? = nil,
      areEqual: ((UnsafeRawPointer, UnsafeRawPointer) -> Bool)? = nil
    ) {
      self.capacity = capacity
      self.countOffset = countOffset
      self.elementsOffset = elementsOffset
      self.element = element
      self.isOrdered = isOrdered
      self.links = links
      self.areEqual = areEqual
    }
  }

  @usableFromInline
  package init(
    typeName: String, size: Int, stride: Int, kind: Kind, identity: IdentityKind? = nil, domain: Domain? = nil,
    emptyMeans: String? = nil
  ) {
    self.typeName = typeName
    self.size = size
    self.stride = stride
    self.kind = kind
    self.identity = identity
    self.domain = domain
    self.emptyMeans = emptyMeans
  }

  /// The number of 64-bit words that hold a value.
  @inlinable package var words: Int { max(1, (size + 7) / 8) }

  /// The fields of a record or a packet, or both fields of a `hidden` layout. Empty for all other kinds.
  package var storedFields: [Field] {
    switch kind {
    case .record(let fields): fields
    case .packet(let from, let to, let body): [from, to, body]
    case .hidden(let hidden, let shown): [hidden, shown]
    case .integer, .ordinal, .enumeration, .subset, .map, .list: []
    }
  }
}
