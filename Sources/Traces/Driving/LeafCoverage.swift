import DistCheckJSON
import DistCheckKernel

/// Records which parts of the state the driver's replies have included. Coverage is counted in *leaves*: values other
/// than structs and maps, including the fields of collection elements and enum payloads.
final class LeafCoverage {
  private let decoder: PlainDecoder
  private let isLeaf: Bool
  /// The coverage of each child value, or nil for a child that has nothing to cover.
  private let parts: [LeafCoverage?]
  let count: Int
  @exclusivity(unchecked) private var isSeen: Bool = false
  @exclusivity(unchecked) private(set) var seen: Int = 0

  /// - Parameter isContent: Whether this value is inside a container that already counts as a leaf. If so, the value
  ///   itself does not count as one.
  /// - Parameter enclosing: The pooled (interned) types that enclose this value. They stop the recursion for a type
  ///   that contains itself, whose nested occurrence counts as a single leaf.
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
    // `{}` counts as a value for a dictionary, where it means "empty". For a struct or a map, it only omits all
    // members.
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

  /// Whether a JSON key names a field for which no reply has reported any value yet.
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

  var fields: [String] { zip(decoder.names, parts).filter { $1 != nil }.map(\.0) }

  var seenFields: [String] { zip(decoder.names, parts).filter { $1?.seen ?? 0 > 0 }.map(\.0) }

  /// The paths of the largest parts of the state that no reply has reported, such as `.node[*].vote`.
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
