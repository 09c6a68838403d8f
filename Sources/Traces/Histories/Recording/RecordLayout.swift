import DistCheckLogs

/// Knows what each field of an operation record is for. Each spelling of a field name is analysed only once.
struct RecordLayout {
  enum Role: Int, CaseIterable {
    case call, end, input, output, process, f, key, status, final
    /// A field that holds a value. An `argument` is such a field, unless it is also the record's reply.
    case value, argument
    /// The field that `--field value=NAME` names.
    case chosenValue
    case error, err, clientError, unknown, timeout, timedOut, persisted, ok, found
    case replyKey
    case ifVersion, ifAbsent, ifValue, version
    /// A field that only an operation record would have.
    case marker

    var bit: UInt32 { 1 << UInt32(rawValue) }
  }

  /// The fields of one JSON object, by their roles.
  struct Members {
    /// For each role, the value of the field with the preferred name, unless it is null.
    private var values = InlineArray<28, Int32>(repeating: -1)
    private var ranks = InlineArray<28, UInt8>(repeating: .max)
    private var present: UInt32 = 0
    /// Whether the object has a field that has no role in a reply.
    private(set) var hasOthers: Bool = false

    subscript(role: Role) -> EventText.Value? { values[role.rawValue] < 0 ? nil : Int(values[role.rawValue]) }

    /// A field counts even if it is null.
    func has(_ roles: UInt32) -> Bool { present & roles != 0 }

    fileprivate mutating func add(_ value: EventText.Value?, as name: borrowing Name) {
      present |= name.mask
      if name.mask & RecordLayout.replyRoles == 0 { hasOthers = true }
      guard let value else { return }
      for (role, rank) in name.roles where rank <= ranks[role.rawValue] {
        ranks[role.rawValue] = rank
        values[role.rawValue] = Int32(value)
      }
    }
  }

  /// The roles of a field name. A lower rank wins if an object has several fields for a role.
  fileprivate struct Name {
    var roles: [(role: Role, rank: UInt8)] = []
    var mask: UInt32 = 0
  }

  private static let suffixes: [String] = ["", "time", "at", "ts", "ns", "us", "ms"]
  static let calls: [String] = ["call", "start", "invoke", "begin"].flatMap { stem in suffixes.map { stem + $0 } }
  static let returns: [String] = ["return", "end", "complete", "finish", "ret"].flatMap { stem in
    suffixes.map { stem + $0 }
  }

  static func mask(_ roles: Role...) -> UInt32 { roles.reduce(0) { $0 | $1.bit } }

  /// The fields that suggest that an operation may not have succeeded.
  static let doubts: UInt32 = mask(.error, .err, .unknown, .timeout, .timedOut, .persisted)
  static let replyRoles: UInt32 = doubts | mask(.value, .status, .ok, .found, .replyKey)
  static let conditions: UInt32 = mask(.ifVersion, .ifAbsent, .ifValue)
  static let recordRoles: UInt32 = ~mask(.clientError, .found, .replyKey, .marker, .version)

  /// The plain names for each role, in order of preference.
  private var names: [Role: [String]] = [
    .call: calls, .end: returns, .input: ["input"], .output: ["output", "result"],
    .process: ["clientid", "client", "process", "thread"], .f: ["f", "op", "operation", "method", "kind", "type"],
    .key: ["key"], .status: ["status", "outcome"], .final: ["final", "final?"], .value: ["value", "val", "arg"],
    .error: ["error"], .err: ["err"], .clientError: ["clienterror"], .unknown: ["unknown"], .timeout: ["timeout"],
    .timedOut: ["timedout"], .persisted: ["persisted"], .ok: ["ok", "success"], .found: ["exists", "found"],
    .replyKey: ["key"], .marker: ["output", "f", "op"], .ifVersion: ["ifversion"], .ifAbsent: ["ifabsent"],
    .ifValue: ["ifvalue"], .version: ["version"],
  ]
  private var spellings: Names = Names()
  private var known: [Name] = []

  /// - Parameter statusIsType: Whether the field `type` holds the outcome of an operation.
  init(_ options: ReadingOptions, statusIsType: Bool) {
    if statusIsType { names[.status] = ["type"] }
    let roles: [ReadingOptions.Field: Role] = [.process: .process, .f: .f, .key: .key, .type: .status, .final: .final]
    for (field, name) in options.fields {
      if let role = roles[field] { names[role] = [Self.plain(name)] }
    }

    // Keep the default names for the value too, because requests and replies may use different field names.
    names[.chosenValue] = options.fields[.value].map { [Self.plain($0)] } ?? []
    names[.value] = names[.chosenValue]! + names[.value]!
    names[.argument] = names[.value]!.filter { !names[.output]!.contains($0) }
  }

  static func plain(_ name: String) -> String {
    String(decoding: name.lowercased().utf8.filter { !"_- ".utf8.contains($0) }, as: UTF8.self)
  }

  /// Whether a JSON object looks like an operation record: it has a call time, and either a return time or a request.
  static func hasTimes(_ event: EventText) -> Bool {
    let members = event.members(0).map { (name: plain(event.string($0)), isNull: event.kind($1) == .null) }
    return members.contains { calls.contains($0.name) && !$0.isNull }
      && members.contains { returns.contains($0.name) || $0.name == "input" }
  }

  mutating func members(of object: EventText.Value?, in event: EventText) -> Members {
    var members = Members()
    guard let object else { return members }
    for (name, value) in event.members(object) {
      let index = index(of: name, in: event)
      members.add(event.kind(value) == .null ? nil : value, as: known[index])
    }
    return members
  }

  mutating func others(of object: EventText.Value?, in event: EventText, without roles: UInt32) -> [(
    name: String, value: EventText.Value
  )] {
    guard let object else { return [] }
    return event.members(object).compactMap { name, value in
      let index = index(of: name, in: event)
      return known[index].mask & roles == 0 ? (event.string(name), value) : nil
    }
  }

  /// The roles that a field can have, given its plain name.
  func roles(of plain: String) -> UInt32 { names.reduce(0) { $1.value.contains(plain) ? $0 | $1.key.bit : $0 } }

  func name(of role: Role, in event: EventText) -> String? {
    let all = event.members(0).map { event.string($0.name) }
    return names[role]?.lazy.compactMap { wanted in all.first { Self.plain($0) == wanted } }.first
  }

  private mutating func index(of token: EventText.Value, in event: EventText) -> Int {
    let index = Int(spellings.number(of: token, in: event))
    guard index == known.count else { return index }

    let plain = Self.plain(event.string(token))
    var name = Name()
    for role in Role.allCases {
      guard let rank = names[role]?.firstIndex(of: plain) else { continue }
      name.roles.append((role, UInt8(rank)))
      name.mask |= role.bit
    }
    known.append(name)
    return index
  }
}
