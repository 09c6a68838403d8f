/// An operation on a key whose updates can have conditions. A read is a condition without an update.
struct KeyRequest: Hashable {
  /// The value that the key must have, or `Names.unknown` for any value.
  var expected: Int32 = Names.unknown
  var condition: VersionCondition<Int>?
  /// The value that the opaque token in `condition` stands for, if some reply shows it.
  var owner: Int32 = Names.unknown
  /// The new value, or `Names.unknown` if the operation changes nothing.
  var written: Int32 = Names.unknown
  /// The version of the new value, if it is known.
  var version: Int?
  /// Whether the store answered that `expected` and `condition` were not both true.
  var isRefused: Bool = false
  /// Whether several operations rely on the token in `condition`, although no reply shows which value it stands for.
  var sharesUnseenToken: Bool = false
  /// Whether `version` is an opaque token that an earlier reply gave to another value.
  var reusesToken: Bool = false

  var isReadOnly: Bool { written == Names.unknown }

  /// The value that the operation found, if it was not refused, or `Names.unknown`.
  var observed: Int32 { expected == Names.unknown ? owner : expected }

  var expectedVersion: Int? { if case .version(let version) = condition { version } else { nil } }
}

/// What is known about a key at one point of an order. Versions are known only as far as replies have shown them.
struct KeyState: Hashable {
  /// A number beyond all versions.
  static let far: Int = 1 << 62

  /// `Names.unknown` stands for any value, at the start of an excerpt of a history.
  var value: Int32
  /// The version if `isExact` is true, and otherwise a lower bound. A missing key keeps the bound of its last version.
  var version: Int = -far
  var isExact: Bool = false
  /// The id of the list of versions that refusals have ruled out.
  var excluded: Int32 = 0
  /// The id of the list that pairs each unseen token with the value that it has been assumed to stand for.
  var tokens: Int32 = 0
}

/// The sequential specification of a key with versions and conditional updates.
struct KeyRules {
  let kind: VersionOptions.Kind
  /// The value of a missing key.
  let absent: Int32
  private var lists: NumberedStates<[Int]> = NumberedStates(initial: [])

  init(_ history: RecordedHistory) {
    kind = history.versions?.reading.kind ?? .opaque
    absent = history.absentValue
  }

  /// The state after an operation, or nil if the operation cannot have returned its recorded result.
  mutating func state(after request: KeyRequest, in before: KeyState) -> KeyState? {
    if request.isRefused { return refusing(request, in: before) }
    guard var state = meeting(request, in: before) else { return nil }
    guard !request.isReadOnly else { return state }

    advanceVersion(of: &state, deletes: request.written == absent)
    state.value = request.written
    guard let version = request.version else { return state }
    return request.reusesToken ? nil : pinning(version, in: state)
  }

  /// Forgets the differences between all versions above a horizon, so that repeated puts lead to finitely many states.
  mutating func merging(versionsAbove horizon: Int, in state: KeyState) -> KeyState {
    if state.version > horizon { return KeyState(value: state.value, version: KeyState.far, isExact: kind == .counter) }
    var merged = state
    if state.excluded != 0 {
      merged.excluded = Int32(lists.number(of: lists[Int(state.excluded)].filter { $0 <= horizon }))
    }
    return merged
  }

  private mutating func meeting(_ request: KeyRequest, in before: KeyState) -> KeyState? {
    var state = before
    func finds(_ value: Int32) -> Bool {
      if state.value == Names.unknown { state.value = value }
      return value == Names.unknown || value == state.value
    }
    guard finds(request.expected), finds(request.owner) else { return nil }

    switch request.condition {
    case nil: return state
    case .absent: return finds(absent) ? state : nil
    case .present: return state.value == absent ? nil : state
    case .version(let version):
      guard state.value != absent, !request.sharesUnseenToken || bind(version, in: &state) else { return nil }
      return pinning(version, in: state)
    }
  }

  private mutating func refusing(_ request: KeyRequest, in before: KeyState) -> KeyState? {
    guard before.value != Names.unknown, request.observed == Names.unknown || request.observed == before.value else {
      return before
    }
    guard let condition = request.condition else { return nil }
    guard case .version(let version) = condition, before.value != absent, !before.isExact else {
      return condition.isMet(by: before.value == absent ? nil : before.version) ? nil : before
    }
    guard mayHave(version, before), request.owner == Names.unknown || request.owner == before.value else {
      return before
    }

    var state = before
    var excluded = (lists[Int(state.excluded)] + [version]).sorted()
    while excluded.first == state.version {
      excluded.removeFirst()
      state.version += 1
    }
    state.excluded = Int32(lists.number(of: excluded))
    return state
  }

  /// Changes the version as an update does. `state` still has the old value.
  private mutating func advanceVersion(of state: inout KeyState, deletes: Bool) {
    let isCounted = kind == .counter && !deletes && state.value != absent
    if isCounted || kind == .increasing {
      if !deletes, abs(state.version) != KeyState.far { state.version += 1 }
    } else {
      state.version = -KeyState.far
    }
    state.isExact = state.isExact && isCounted
    if state.excluded != 0 {
      state.excluded = isCounted ? Int32(lists.number(of: lists[Int(state.excluded)].map { $0 + 1 })) : 0
    }
  }

  private func mayHave(_ version: Int, _ state: KeyState) -> Bool {
    if state.isExact { return version == state.version }
    return version >= state.version && (state.excluded == 0 || !lists[Int(state.excluded)].contains(version))
  }

  private func pinning(_ version: Int, in state: KeyState) -> KeyState? {
    mayHave(version, state) ? KeyState(value: state.value, version: version, isExact: true, tokens: state.tokens) : nil
  }

  /// Notes that a token stands for the current value, and returns false if it already stands for another.
  private mutating func bind(_ token: Int, in state: inout KeyState) -> Bool {
    guard state.value != Names.unknown else { return true }
    let pair = token << 32 | Int(UInt32(bitPattern: state.value))
    let pairs = lists[Int(state.tokens)]
    if let known = pairs.first(where: { $0 >> 32 == token }) { return known == pair }
    state.tokens = Int32(lists.number(of: (pairs + [pair]).sorted()))
    return true
  }
}

/// Adapts ``KeyRules`` to the general searches.
struct VersionedObject: SequentialSpecification {
  let initial: Int = 0
  private let requests: [KeyRequest?]
  private var rules: KeyRules
  private var states: NumberedStates<KeyState> = NumberedStates(initial: KeyState(value: Names.none))

  /// - Parameter indices: The index in the history of each operation of the search.
  init(_ indices: [Int], of objects: ObjectHistory) {
    var all = [KeyRequest?](repeating: nil, count: objects.operations.count)
    for part in objects.parts() {
      for entry in KeyHistory(part, of: objects).entries { all[Int(entry.index)] = entry.request }
    }
    requests = indices.map { all[$0] }
    rules = KeyRules(objects.history)
  }

  mutating func state(after operation: Int, in state: Int) -> Int {
    guard let request = requests[operation] else { return state }
    return rules.state(after: request, in: states[state]).map { states.number(of: $0) } ?? impossible
  }
}
