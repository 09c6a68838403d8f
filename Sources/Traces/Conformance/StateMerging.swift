import DistCheckKernel
import DistCheckSymmetry

/// Computes keys for states when a log does not distinguish some identities. States that differ only by a permutation
/// of those identities get the same key.
///
/// If the log names some identities of a kind, only the others may be permuted. So before canonicalisation, the state
/// is extended with a label for each identity: its number plus one if it is named, and otherwise 0. Permuting named
/// identities then changes the key.
final class StateMerging {
  private let packer: StatePacker
  private let words: Int
  /// A scratch buffer that holds a state, followed by one label for each identity.
  private var labelled: [UInt64]
  private var packed: [UInt64]

  /// The number of words in a key.
  var width: Int { packed.count }

  /// `kinds` has the interchangeable kinds of identities, each with a bit set of those that the log names. Returns nil
  /// if nothing can be permuted.
  init?(_ layout: Layout, _ kinds: [(kind: Layout.IdentityKind, named: UInt64)]) {
    words = layout.words
    labelled = [UInt64](repeating: 0, count: words)
    var fields = [Layout.Field(name: "state", offset: 0, layout: layout)]
    var alike: [Layout.IdentityKind] = []
    for (kind, named) in kinds where kind.count - named.nonzeroBitCount > 1 {
      alike.append(kind)
      guard named != 0 else { continue }
      fields.append(.init(name: kind.name, offset: labelled.count * 8, layout: Self.labels(of: kind)))
      var labels = [UInt64](repeating: 0, count: (kind.count + 7) / 8)
      for number in 0..<kind.count where named >> UInt64(number) & 1 == 1 {
        labels[number / 8] |= UInt64(number + 1) << UInt64(number % 8 * 8)
      }
      labelled += labels
    }

    let size = labelled.count * 8
    let whole = Layout(typeName: "labelled state", size: size, stride: size, kind: .record(fields))
    let symmetry = Symmetry(whole, kinds: alike)
    guard !symmetry.kinds.isEmpty else { return nil }
    let packing = Packing(whole)
    packer = StatePacker(packing, symmetry)
    packed = [UInt64](repeating: 0, count: packing.width)
  }

  deinit { packer.deallocate() }

  func key(of state: UnsafePointer<UInt64>) -> [UInt64] {
    for word in 0..<words { labelled[word] = state[word] }
    labelled.withUnsafeBufferPointer { packer.pack($0.baseAddress!, into: &packed) }
    return packed
  }

  private static func labels(of kind: Layout.IdentityKind) -> Layout {
    let numbers = (0..<kind.count).map { Value.integer($0) }
    let identity = Layout(typeName: kind.name, size: 1, stride: 1, kind: .ordinal(numbers), identity: kind)
    let domain = Layout.Domain(
      layout: identity, count: kind.count, write: { $1.storeBytes(of: UInt8($0), as: UInt8.self) },
      ordinal: { Int($0.load(as: UInt8.self)) })
    let label = Layout(typeName: "label", size: 1, stride: 1, kind: .integer(isSigned: false))
    return Layout(
      typeName: "labels", size: kind.count, stride: kind.count, kind: .map(keys: numbers, value: label), domain: domain)
  }
}
