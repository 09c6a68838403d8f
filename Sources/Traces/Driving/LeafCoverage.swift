import DistCheckJSON
import DistCheckKernel

/// Records which leaves of the state have appeared in replies. Every value except a struct or a map is a leaf. The
/// fields of a collection's elements, and of a payload, are further leaves.
final class LeafCoverage {
  private let decoder: PlainDecoder
  private let isLeaf: Bool
  /// The coverage of each of the decoder's parts, or nil for a part without leaves.
  private let parts: [LeafCoverage?]
  let count: Int
  @exclusivity(unchecked) private var isSeen: Bool = false
  @exclusivity(unchecked) private(set) var seen: Int = 0

  /// - Parameter isContent: Whether the container of this value already counts as its leaf.
  /// - Parameter enclosing: The pooled types around this value. A type that contains itself is a single leaf there.
  init(_ whole: PlainDecoder, isContent: Bool = false, inside enclosing: [PooledType] = []) {
    let decoder = sequence(first: whole) { $0.parts[0] }.first { $0.form != .hidden && $0.form != .wrapper }!
    self.decoder = decoder
    let isBranch = decoder.form == .record || decoder.form == .map
    isLeaf = !isBranch && !isContent && decoder.form != .ignored && decoder.pooled?.form != .opaque

    let own = decoder.pooled.map { [$0] } ?? []
    parts = decoder.parts.enumerated().map { index, part in
      let isKey = decoder.form == .dictionary && index == 0
      guard let part, !isKey, !own.contains(where: enclosing.contains) else { return nil }
      let coverage = LeafCoverage(part, isContent: !isBranch, inside: enclosing + own)
      return coverage.count > 0 ? coverage : nil
    }
    count = parts.reduce(isLeaf ? 1 : 0) { $0 + ($1?.count ?? 0) }
  }

  func note(_ value: Int, of reply: Reply) {
    guard seen < count else { return }
    // An empty object says nothing about a struct or a map, but it does about a dictionary.
    if isLeaf, !isSeen { isSeen = decoder.pooled != nil || reply.saysSomething(value) }

    switch decoder.form {
    case .record, .map:
      let isArray = reply.kind(value) == .array
      for (position, child) in reply.children(value).enumerated() {
        guard let index = isArray ? position : decoder.index(of: child, reply), index < parts.count else { continue }
        parts[index]?.note(isArray ? child : child + 1, of: reply)
      }
      for key in decoder.impliedKeys(in: value, of: reply) { parts[key]?.noteAbsence() }
    case .list, .subset: for element in reply.children(value) { parts[0]?.note(element, of: reply) }
    case .dictionary:
      for entry in reply.children(value) {
        guard let own = reply.kind(value) == .object ? entry + 1 : reply.second(ofPair: entry) else { continue }
        parts[1]?.note(own, of: reply)
      }
    case .enumeration where decoder.isOptional:
      for part in parts where reply.kind(value) != .null { part?.note(value, of: reply) }
    case .enumeration:
      guard let tag = reply.member("case", of: value).flatMap({ decoder.index(of: $0, reply) }), let part = parts[tag],
        let payload = part.decoder.form == .record ? value : reply.member("value", of: value)
      else { break }
      part.note(payload, of: reply)
    default: break
    }

    recount()
  }

  /// Whether a key names a field of which no leaf was seen.
  func isUnseen(_ key: Int, of reply: Reply) -> Bool { decoder.index(of: key, reply).flatMap { parts[$0] }?.seen == 0 }

  private func noteAbsence() {
    if isLeaf { isSeen = true } else { for part in parts { part?.noteAbsence() } }
    recount()
  }

  func formUnion(_ other: LeafCoverage) {
    isSeen = isSeen || other.isSeen
    for case (let own?, let theirs?) in zip(parts, other.parts) { own.formUnion(theirs) }
    recount()
  }

  private func recount() { seen = parts.reduce(isSeen ? 1 : 0) { $0 + ($1?.seen ?? 0) } }

  /// The fields that have leaves.
  var fields: [String] { zip(decoder.names, parts).filter { $1 != nil }.map(\.0) }

  /// The fields in which at least one leaf was seen.
  var seenFields: [String] { zip(decoder.names, parts).filter { $1?.seen ?? 0 > 0 }.map(\.0) }

  /// The paths of the largest parts in which no leaf was seen, such as `.node[*].vote`.
  var unseen: [String] {
    let all: [[String]] = parts.map { part in
      part.map { $0.seen == 0 && !decoder.isOptional ? [""] : $0.unseen } ?? []
    }
    switch decoder.form {
    case .map:
      let common = all.first?.filter { path in all.allSatisfy { $0.contains(path) } } ?? []
      return common.map { "[*]" + $0 }
        + zip(decoder.names, all).flatMap { key, paths in paths.filter { !common.contains($0) }.map { "[\(key)]" + $0 }
        }
    case .list, .subset: return all[0].map { "[*]" + $0 }
    case .dictionary: return all[1].map { "[*]" + $0 }
    default:
      return zip(decoder.names, all).flatMap { name, paths in paths.map { decoder.isOptional ? $0 : ".\(name)\($0)" } }
    }
  }
}
