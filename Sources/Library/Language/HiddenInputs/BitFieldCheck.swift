import DistCheckKernel
import DistCheckSystem

/// Tests whether a model reads the bytes between the fields of a C struct.
///
/// Swift's reflection data omits bit fields, so they look like padding, which the search clears. Real padding never
/// affects the behaviour, whatever its bytes are.
struct BitFieldCheck {
  /// Each tested state is evaluated with all values of a byte.
  private static var stateCount: Int { 128 }

  private let check: HiddenInputCheck

  init(_ check: HiddenInputCheck) { self.check = check }

  func run() throws(HiddenInputCheck.Difference) {
    for site in check.system.layout.sites(where: { $0 == .paddedCStruct }) {
      let subject = "the field \(site.field) (\(site.layout.typeName))"
      do { try fillGaps(of: site) } catch {
        var difference = error
        difference.reason =
          "it reads a bit field of \(subject), which the search cannot see; \(Layout.adviceOnBitFields)"
        throw difference
      }
      check.assume(
        "\(subject) is a C struct with padding; the verdict assumes that it has no bit fields",
        at: ProgramTraits.location(ofField: site.field, in: check.system.layout))
    }
  }

  private func fillGaps(of site: Layout.Site) throws(HiddenInputCheck.Difference) {
    let digest = BehaviourDigest(check.system)
    let gaps = site.layout.bytesOutsideFields

    for (index, entry) in check.sample.entries.prefix(Self.stateCount).enumerated() {
      let expected = digest.behaviour(in: entry.state).hashes
      for byte in 1...UInt8.max where !check.limit.isReached {
        var state = entry.state
        state.withUnsafeMutableBytes { for gap in gaps { $0[site.offset + gap] = byte } }
        try check.compare(expected, digest.behaviour(in: state).hashes, of: digest.parts, inState: index)
      }
    }
  }
}

extension Layout {
  fileprivate static let adviceOnBitFields: String = "keep the values that matter in a Swift struct instead"

  fileprivate var bytesOutsideFields: [Int] {
    let fields = storedFields
    return (0..<size).filter { byte in !fields.contains { ($0.offset..<$0.offset + $0.layout.size).contains(byte) } }
  }

  /// Marks the layout of a C struct if it may have bit fields.
  ///
  /// - Throws: `LayoutError` if it has more bytes between its fields than their alignment explains.
  func markingGaps(ofCStruct type: Any.Type) throws(LayoutError) -> Layout {
    guard !bytesOutsideFields.isEmpty else { return self }

    var end = 0
    for property in StoredProperty.all(of: type) {
      let witnesses = ValueWitnesses(of: property.type)
      if property.offset - end >= witnesses.alignment { throw bitFieldError }
      end = property.offset + witnesses.size
    }
    if size - end >= ValueWitnesses(of: type).alignment { throw bitFieldError }

    var layout = self
    layout.feature = .paddedCStruct
    return layout
  }

  private var bitFieldError: LayoutError {
    LayoutError("\(typeName) has bit fields or other members that Swift cannot inspect; \(Self.adviceOnBitFields)")
  }

  /// Throws if a C struct with gaps is in a place where `BitFieldCheck` cannot fill them.
  ///
  /// - Parameter isState: Whether this is the layout of the state, rather than that of an element of a pooled value.
  func validateCStructs(isState: Bool) throws(LayoutError) {
    guard let site = sites(where: { $0 == .paddedCStruct }).first(where: { !isState || !$0.isFixed }) else { return }
    throw LayoutError(
      "the C struct \(site.layout.typeName) may have bit fields, so it cannot be in a collection or an enum; "
        + Self.adviceOnBitFields, path: site.field)
  }
}
