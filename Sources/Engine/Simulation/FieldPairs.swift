import DistCheckKernel
import DistCheckRuntime

/// Follows a walk, and reports the values that pairs of fields take together.
///
/// Pairs are a useful measure of novelty: in a large model nearly every whole state is new, whereas single fields soon
/// run out of new values. Networks are left out, because their many values would hide the progress of the nodes. The
/// entries of a map count as one field, in any order, so a situation does not seem new merely because it happens to
/// another node.
struct FieldPairs {
  /// The maximum number of fields, which limits the work per step. Any further fields are merged into the first ones.
  private static let maxFields: Int = 32

  /// A field, with one entry for each key of the map that contains it.
  private struct Field {
    var offset: Int = 0
    var size: Int = 0
    var stride: Int = 0
    var count: Int = 1
    var firstEntry: Int = 0
  }

  private let fields: UnsafeMutableBufferPointer<Field>
  private let width: Int
  private let entryHashes: UnsafeMutablePointer<UInt64>
  private let fieldHashes: UnsafeMutablePointer<UInt64>

  init(_ layout: Layout, in memory: ScratchMemory) {
    var found = Self.fields(of: layout, at: Field())
    var entries = 0
    for index in found.indices {
      found[index].firstEntry = entries
      entries += found[index].count
    }

    fields = memory.copy(of: found)
    width = min(found.count, Self.maxFields)
    entryHashes = memory.zeros(entries)
    fieldHashes = memory.zeros(width)
  }

  private static func fields(of layout: Layout, at place: Field) -> [Field] {
    var place = place
    switch layout.kind {
    case .list(let list) where list.links != nil:
      return []
    case .record where layout.pooled == nil, .hidden where layout.pooled == nil:
      return layout.storedFields.flatMap { part in
        var inner = place
        inner.offset += part.offset
        return fields(of: part.layout, at: inner)
      }
    case .map(let keys, let value) where place.count == 1:
      place.count = keys.count
      place.stride = value.stride
      return fields(of: value, at: place)
    default:
      place.size = layout.size
      return layout.size > 0 ? [place] : []
    }
  }

  /// Moves on to a state, which must have canonical bytes.
  ///
  /// - Returns: A bit for each field that has changed.
  @discardableResult
  func move(to state: UnsafeRawPointer) -> UInt64 {
    var changes: UInt64 = 0
    for number in 0..<width {
      var hash: UInt64 = 1
      for index in stride(from: number, to: fields.count, by: width) {
        hash = mix(hash, hashEntries(of: fields[index], in: state))
      }
      if hash != fieldHashes[number] { changes |= 1 &<< UInt64(number) }
      fieldHashes[number] = hash
    }
    return changes
  }

  /// Calls the body with the number of each pair that has a changed field, and with a hash of the pair's value.
  /// A field also forms a pair with itself.
  @inline(__always)
  func forEachValue(changedBy changes: UInt64, _ body: (_ pair: Int, _ value: UInt64) -> Void) {
    for first in 0..<width where changes &>> UInt64(first) & 1 != 0 {
      for second in 0..<width where second >= first || changes &>> UInt64(second) & 1 == 0 {
        let low = min(first, second)
        let high = max(first, second)
        let pair = low * width + high
        body(pair, mix(value(low, high), UInt64(pair)))
      }
    }
  }

  private func value(_ first: Int, _ second: Int) -> UInt64 {
    var hash = mix(fieldHashes[first], fieldHashes[second] &* 5)
    guard fields[first].count == fields[second].count else { return hash }

    // Two maps of the same size probably have the same keys, so hash their entries in pairs, key by key.
    for key in 0..<fields[first].count {
      hash &+= mix(entryHashes[fields[first].firstEntry + key], entryHashes[fields[second].firstEntry + key] &* 5)
    }
    return hash
  }

  private func hashEntries(of field: Field, in state: UnsafeRawPointer) -> UInt64 {
    var sum: UInt64 = 0
    for key in 0..<field.count {
      var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
      for byte in UnsafeRawBufferPointer(start: state + field.offset + key * field.stride, count: field.size) {
        hash = mix(hash, UInt64(byte))
      }

      // Mix once more before summing. Otherwise the hashes of small numbers are almost linear, and entries with the
      // values 1 and 3 could give the same sum as entries with the values 2 and 2.
      hash = mix(hash, 0)
      entryHashes[field.firstEntry + key] = hash
      sum &+= hash
    }
    return sum
  }
}
