import DistCheckKernel

/// A byte of a request that symmetry or the renumbering of counters can change.
struct RenamedByte {
  let offset: Int
  /// The number of identities of the byte's kind, or nil for a counter.
  let identityCount: Int?

  var isCounter: Bool { identityCount == nil }

  /// The identities and counters of a value. Nil if symmetry or renumbering can change its bytes in any other way.
  static func all(of layout: Layout, in bytes: ArraySlice<UInt8>) -> [RenamedByte]? {
    if let identity = layout.identity { return [RenamedByte(offset: bytes.startIndex, identityCount: identity.count)] }
    if layout.feature?.isCounter == true { return [RenamedByte(offset: bytes.startIndex, identityCount: nil)] }

    switch layout.kind {
    case .record(let fields):
      let parts = fields.compactMap { all(of: $0.layout, in: bytes.dropFirst($0.offset)) }
      return parts.count == fields.count ? Array(parts.joined()) : nil
    case .enumeration(let enumeration):
      var value = Array(bytes.prefix(layout.size))
      guard let payload = enumeration.cases[enumeration.tag(value)].payload else { return [] }
      enumeration.project(&value)
      return all(of: payload, in: value[...])?.map {
        RenamedByte(offset: bytes.startIndex + $0.offset, identityCount: $0.identityCount)
      }
    default: return layout.identityKinds.isEmpty && !layout.has(\.isCounter) ? [] : nil
    }
  }

  /// Copies of a request body, one for each way to fill in its identities. Nil if there would be more than `limit`.
  static func variants(of body: [UInt8], _ parts: [RenamedByte], atMost limit: Int) -> [[UInt8]]? {
    var bodies = [body]
    for part in parts {
      guard let count = part.identityCount else { continue }
      guard bodies.count * count <= limit else { return nil }

      bodies = bodies.flatMap { body in
        (0..<count).map { identity in
          var variant = body
          variant[part.offset] = UInt8(identity)
          return variant
        }
      }
    }
    return bodies
  }
}

extension LoweredService {
  /// The layout of a request's body, and the number of a method's targets or of a service's callers. Nil if these do
  /// not fit into one byte.
  var requestLayout: (body: Layout, addressCount: Int)? {
    guard case .list(let requests) = site.layout.storedFields[0].layout.storedFields[1].layout.kind else { return nil }

    let envelope = requests.element.storedFields.map(\.layout)
    let address = declaration.isMethod ? envelope[1].storedFields[0].layout : envelope[1]
    guard case .ordinal(let values) = address.kind, address.size == 1 else { return nil }
    return (envelope[0], values.count)
  }
}
