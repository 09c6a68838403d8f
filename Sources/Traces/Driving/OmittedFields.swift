import DistCheckJSON
import DistCheckKernel
import DistCheckReporting
import DistCheckRuntime

/// Notices when a reply omits a field that earlier replies had.
///
/// Many serialisers leave out a field that is zero or empty, so the omission may mean that the code has lost the value.
/// It is harmless only if the field is zero in the specification too, or if the reply is marked as `partial`.
final class OmittedFields {
  private let system: TransitionSystem
  private let reply: Reply
  private let coverage: Coverage
  private let decoder: PlainDecoder
  private let root: Part
  /// The number of different fields that the replies have had.
  @exclusivity(unchecked) private var sentCount: Int = 0
  /// Whether a reply to a step has had a state. Some drivers send a state only after `reset`.
  @exclusivity(unchecked) private var stepsHaveStates: Bool = false
  /// Hashes of the replies that omit nothing, and of the (state, reply) pairs whose omissions are harmless. The top 14
  /// bits of a hash are its index.
  @exclusivity(unchecked) private var harmless: [UInt64] = Array(repeating: 0, count: 1 << 14)

  init(_ system: TransitionSystem, _ reply: Reply, _ coverage: Coverage) {
    self.system = system
    self.reply = reply
    self.coverage = coverage
    decoder = PlainDecoder(system.layout, hasDefaults: true)
    root = Part(
      decoder, views: system.views.compactMap { view in view.layout.map { (view.name, PlainDecoder($0)) } })
  }

  /// Makes the verdict inconclusive if the current reply omits a field that is not zero.
  ///
  /// - Parameters:
  ///   - count: The number of states that fit the replies.
  ///   - state: Returns one of those states.
  func examine(isStep: Bool, among count: Int, _ state: (Int) -> UnsafePointer<UInt64>) {
    let value: Int? = reply.fields.state
    if value == nil, !isStep || !stepsHaveStates || reply.fields.refused != nil { return }
    stepsHaveStates = stepsHaveStates || isStep
    let key: UInt64 = mix(reply.hash, UInt64(sentCount))
    guard coverage.unchecked == nil, harmless[Int(key >> 50)] != key else { return }

    let omits: Bool = value.map { root.note($0, of: reply, &sentCount) } ?? true
    guard omits, reply.fields.partial == nil else { return harmless[Int(key >> 50)] = key }

    var path: String?
    for index in 0..<count {
      let pair: UInt64 = mix(hash(state(index), width: system.layout.words), key)
      path = harmless[Int(pair >> 50)] == pair ? nil : lostField(in: state(index))
      if path == nil { return harmless[Int(pair >> 50)] = pair }
    }
    guard let path else { return }
    coverage.unchecked =
      "a reply omits \(path), which earlier replies had, and which is not zero or empty in the specification; "
      + "send the field in every reply, or add \"partial\": true"
  }

  /// The path of the first value that differs from the state if omitted fields are taken to be zero.
  private func lostField(in state: UnsafePointer<UInt64>) -> String? {
    let expected: Value = system.shownValue(of: Array(UnsafeBufferPointer(start: state, count: system.layout.words)))
    func paths(_ json: JSON) -> [String] {
      expected.differences(from: decoder.completed(json, isPartial: true)).map(\.path)
    }
    let sent: JSON = reply.fields.state.map(reply.json) ?? .object([JSON.Member]())
    let found: [String] = paths(root.filled(sent))
    let others: [String] = found.isEmpty ? [] : paths(sent)
    return found.first { !others.contains($0) }
  }

  /// A part of the state. All the elements of a map or a collection share one part.
  private final class Part {
    private let decoder: PlainDecoder
    /// The `Show` values, which follow the fields of the whole state.
    private let views: [(name: String, decoder: PlainDecoder)]
    /// The parts that some reply has had, by the index of their field or case.
    @exclusivity(unchecked) private var sent: [Int: Part] = [:]

    init(_ whole: PlainDecoder, views: [(name: String, decoder: PlainDecoder)] = []) {
      decoder = sequence(first: whole) { $0.parts[0] }.first { $0.form != .hidden && $0.form != .wrapper }!
      self.views = views
    }

    private func name(of index: Int) -> String {
      index < decoder.names.count ? decoder.names[index] : views[index - decoder.names.count].name
    }

    /// Records the fields in a JSON value. Returns whether the value omits a field that an earlier value had.
    func note(_ value: Int, of reply: Reply, _ count: inout Int) -> Bool {
      guard reply.kind(value) == .object || reply.kind(value) == .array else { return false }
      var omits: Bool = false
      func visit(_ index: Int, _ child: Int) {
        let parts: [PlainDecoder?] = decoder.parts
        if sent[index] == nil, let part = index < parts.count ? parts[index] : views[index - parts.count].decoder {
          sent[index] = Part(part)
          count += 1
        }
        if sent[index]?.note(child, of: reply, &count) == true { omits = true }
      }

      let isObject: Bool = reply.kind(value) == .object
      switch decoder.form {
      case .record where isObject:
        var present: Int = 0
        for key in reply.children(value) {
          let view: () -> Int? = { [self] in
            views.firstIndex { $0.name == reply.string(key) }.map { $0 + decoder.names.count }
          }
          guard let index = decoder.index(of: key, reply) ?? view() else { continue }
          visit(index, key + 1)
          present += 1
        }
        return omits || present < sent.count
      case .map, .list:
        for child in reply.children(value) where !decoder.parts.isEmpty { visit(0, isObject ? child + 1 : child) }
      case .dictionary:
        for entry in reply.children(value) {
          if let own = isObject ? entry + 1 : reply.second(ofPair: entry) { visit(1, own) }
        }
      case .enumeration where decoder.isOptional: visit(decoder.parts.firstIndex { $0 != nil }!, value)
      case .enumeration:
        guard let tag = reply.member("case", of: value).flatMap({ decoder.index(of: $0, reply) }),
          let payload = decoder.parts[tag]
        else { break }
        guard let own = payload.unwrapped.form == .record ? value : reply.member("value", of: value) else {
          return sent[tag] != nil
        }
        visit(tag, own)
      default: break
      }
      return omits
    }

    /// The JSON with a zero for each omitted field that an earlier reply had.
    func filled(_ json: JSON) -> JSON {
      func fill(_ index: Int, _ json: JSON) -> JSON { sent[index]?.filled(json) ?? json }

      switch (decoder.form, json) {
      case (.record, .object(var members)):
        for (index, part) in sent.sorted(by: { $0.key < $1.key }) {
          if let position = members.firstIndex(where: { $0.key == name(of: index) }) {
            members[position].value = part.filled(members[position].value)
          } else if let zero = part.zero {
            members.append(JSON.Member(key: name(of: index), value: zero))
          }
        }
        return .object(members)
      case (.map, .array(let all)), (.list, .array(let all)): return .array(all.map { fill(0, $0) })
      case (.map, .object(let members)), (.dictionary, .object(let members)):
        return .object(members.map { JSON.Member(key: $0.key, value: fill(decoder.form == .map ? 0 : 1, $0.value)) })
      case (.dictionary, .array(let pairs)):
        return .array(pairs.map { $0.array.count == 2 ? .array([$0.array[0], fill(1, $0.array[1])]) : $0 })
      case (.enumeration, _) where decoder.isOptional: return sent.values.first?.filled(json) ?? json
      case (.enumeration, .object(let members)):
        guard let tag = json["case"].string.flatMap(decoder.names.firstIndex), let payload = sent[tag] else {
          return json
        }
        if payload.decoder.form == .record { return payload.filled(json) }
        let given: JSON? = members.first { $0.key == "value" }.map { payload.filled($0.value) }
        return (given ?? payload.zero).map { json.without("value").with("value", $0) } ?? json
      default: return json
      }
    }

    /// The value that a serialiser may leave out. For an enum, Protocol Buffers leave out the first case.
    private var zero: JSON? {
      switch decoder.form {
      case .opaque, .ignored, .hidden, .wrapper: nil
      case .integer, .real: .integer(0)
      case .string: .string("")
      case .list, .subset, .dictionary: .array([])
      case .record: filled(.object([JSON.Member]()))
      case .map:
        (sent[0] ?? decoder.parts.first.flatMap { $0.map { Part($0) } })?.zero.map {
          .array(Array(repeating: $0, count: decoder.names.count))
        }
      case .enumeration where decoder.isOptional: .null
      case .ordinal where decoder.names == ["false", "true"]: .boolean(false)
      case .ordinal, .enumeration: decoder.names.first.map(JSON.string) ?? .integer(0)
      }
    }
  }
}
