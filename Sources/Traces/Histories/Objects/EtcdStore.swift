import DistCheckJSON
import DistCheckLogs

/// The key-value store of etcd, for the records of its robustness tests: revisions, transactions, ranges, leases and
/// compaction.
///
/// Each change has its own revision, and replies name revisions. So a request with an unknown outcome can only have
/// created a revision that no reply attributes to another request. That keeps the search small, even with hundreds of
/// such requests.
final class EtcdStore: ExternalObject, @unchecked Sendable {
  private struct Entry: Hashable {
    var value: String
    var revision: Int
    var version: Int
    var lease: Int
  }

  private struct State: Hashable {
    var revision: Int = 1
    var compacted: Int = -1
    /// The ids of three persistent maps in `maps`: the current entry of each key, the existing leases, and snapshots of
    /// the revisions that requests read.
    var entries: Int = 0
    var leases: Int = 0
    var snapshots: Int = 0
  }

  /// A condition of a transaction. It compares either the revision of a key's last change, or the key's version, which
  /// is a counter that restarts when the key is deleted.
  private struct Comparison: Hashable {
    let key: String
    let isOnVersion: Bool
    let condition: VersionCondition<Int>

    init(_ json: JSON) {
      key = json["Key"].text
      isOnVersion = json["ExpectedVersion"].whole > 0
      let number = json[isOnVersion ? "ExpectedVersion" : "ExpectedRevision"].whole
      condition = number == 0 ? .absent : .version(number)
    }
  }

  /// The errors that reveal something about the store, identified by a part of their text.
  private enum Refusal: String, CaseIterable {
    case compacted = "has been compacted"
    case future = "future rev"
    case oldLease = "lease already exists"
    case noLease = "lease not found"
  }

  static func isAnswer(error: String) -> Bool { Refusal.allCases.contains { error.contains($0.rawValue) } }

  let name: String = "etcd"
  private let file: String
  private var operations: [(request: JSON, reply: JSON?)] = []
  /// For each operation, data that lets the search reject most states quickly: the revision in its reply, or else the
  /// values that it may write.
  private var hints: [(revision: Int, values: [String]?)] = []
  private var states: NumberedStates<State> = .init(initial: State())
  /// The revisions created by requests with a known outcome. `seen` has, for each revision, a value that was read.
  private var claimed: Set<Int> = []
  private var seen: [Int: String] = [:]
  private(set) var lastRevision = 1
  private var maps: PersistentMaps = PersistentMaps(capacity: 0)
  private var entries: NumberedStates<Entry?> = NumberedStates(initial: nil)
  /// The keys that put requests write to. During a search they are sorted and distinct.
  private var keys: [[UInt8]] = []
  private var keysOfLeases: [Int: Set<String>] = [:]
  private var leaseNumbers: [Int: Int] = [:]
  private var snapshotNumbers: [Int: Int] = [:]
  /// Whether the history includes the version of each key. Files from older etcd releases do not.
  private var hasVersions: Bool = false

  init(file: String) { self.file = file }

  func add(_ json: String, line: Int) throws(LogError) -> (key: String, isReadOnly: Bool) {
    let call = JSON(parsing: json) ?? .null
    let request = call["value"]
    let reply = call["result"] == .null ? nil : call["result"]
    let type = request["Type"].string ?? ""
    let branches = [request["Txn"]["OperationsOnSuccess"].array, request["Txn"]["OperationsOnFailure"].array]
    guard ["range", "txn", "leaseGrant", "leaseRevoke", "compact", "defragment"].contains(type),
      branches.joined().allSatisfy({
        ["range-operation", "put-operation", "delete-operation"].contains($0["Type"].string)
      })
    else {
      throw LogError(
        "this is not a request from etcd's robustness tests; use --object for other types", file: file, line: line)
    }

    operations.append((request, reply))
    for put in branches.joined().filter({ $0["Type"] == "put-operation" }).map({ $0["Put"] }) {
      keys.append(Array(put["Key"].text.utf8))
      if put["LeaseID"].whole != 0 { keysOfLeases[put["LeaseID"].whole, default: []].insert(put["Key"].text) }
    }
    if type == "leaseGrant" { _ = leaseNumbers.number(of: request["LeaseGrant"]["LeaseID"].whole) }

    let hasResults = reply?["Txn"].isNull == false
    let steps = hasResults ? branches[reply!["Txn"]["Failure"] == true ? 1 : 0] : Array(branches.joined())
    let isAnswered = type != "compact" && type != "defragment" && reply?.error == ""
    hints.append(
      (
        isAnswered ? reply!["Revision"].whole : 0,
        reply == nil && type == "txn" ? steps.map { $0["Put"]["Value"].stored } : nil
      ))

    if let reply {
      _ = snapshotNumbers.number(of: request["Range"]["Revision"].whole)
      hasVersions = hasVersions || reply["Range"]["KVs"].array.contains { $0["Version"].whole > 0 }
      lastRevision = max(lastRevision, reply["Revision"].whole)
      if hasResults && steps.contains(where: { $0["Type"] == "put-operation" && $0["Put"]["LeaseID"].whole == 0 })
        || reply["Txn"]["Results"].array.contains(where: { $0["Deleted"].whole > 0 })
      {
        claimed.insert(reply["Revision"].whole)
      }
      for pair in reply["Range"]["KVs"].array
      where request["Range"]["KeysOnly"] != true {
        seen[pair["ModRevision"].whole] = pair["Value"].stored
      }
    }

    return ("", ["range", "txn", "defragment"].contains(type) && steps.allSatisfy { $0["Type"] == "range-operation" })
  }

  func forgetStates() {
    states = .init(initial: State())
    entries = .init(initial: nil)
    keys = Set(keys).sorted { $0.lexicographicallyPrecedes($1) }
    maps = PersistentMaps(capacity: max(keys.count, leaseNumbers.count, snapshotNumbers.count))
  }

  func state(after operation: Int, in number: Int) -> Int? {
    var state = states[number]
    if hints[operation].revision > 0, !(0...1 ~= hints[operation].revision - state.revision) { return nil }
    if let values = hints[operation].values,
      claimed.contains(state.revision + 1) || seen[state.revision + 1].map(values.contains) == false
    {
      return nil
    }

    let (request, reply) = operations[operation]
    let before = state
    let fits = apply(request, to: &state, reply ?? .null)
    if state.revision > before.revision, let snapshot = snapshotNumbers[state.revision] {
      maps.set(snapshot, to: state.entries, in: &state.snapshots)
    }
    if reply != nil {
      guard fits else { return nil }
      return state == before ? number : states.number(of: state)
    }
    // Skip an unanswered request if it would change nothing, since that is equivalent to the request never running.
    return state == before ? nil : states.number(of: state)
  }

  /// Applies a request to the state, and returns whether etcd would have given the recorded reply.
  private func apply(_ request: JSON, to state: inout State, _ reply: JSON) -> Bool {
    func isRefused(_ refusal: Refusal) -> Bool { reply.error.contains(refusal.rawValue) }
    var fits = true
    switch request["Type"].text {
    case "range":
      let wanted = request["Range"]["Revision"].whole
      if wanted > state.revision { return isRefused(.future) }
      if wanted > 0, wanted < state.compacted { return isRefused(.compacted) }
      let old = wanted > 0 ? snapshotNumbers[wanted].map { maps.value(of: $0, in: state.snapshots) } : nil
      fits = isResult(reply["Range"], of: request["Range"], in: old ?? state.entries)
    case "txn":
      let fails = request["Txn"]["Conditions"].array.map(Comparison.init).contains { comparison in
        let entry = entry(comparison.key, in: state)
        return !comparison.condition.isMet(by: comparison.isOnVersion ? entry?.version : entry?.revision)
      }
      let steps = request["Txn"][fails ? "OperationsOnFailure" : "OperationsOnSuccess"].array
      if steps.map({ $0["Put"]["LeaseID"].whole }).contains(where: { $0 != 0 && !has(lease: $0, state) }) {
        return isRefused(.noLease)
      }
      fits = run(steps, on: &state, reply["Txn"]["Results"].array) && fails == (reply["Txn"]["Failure"] == true)
    case "leaseGrant":
      if has(lease: request["LeaseGrant"]["LeaseID"].whole, state) { return isRefused(.oldLease) }
      maps.set(leaseNumbers[request["LeaseGrant"]["LeaseID"].whole]!, to: 1, in: &state.leases)
    case "leaseRevoke":
      let lease = request["LeaseRevoke"]["LeaseID"].whole
      guard has(lease: lease, state) else { return isRefused(.noLease) }
      maps.set(leaseNumbers[lease]!, to: 0, in: &state.leases)
      let attached = keysOfLeases[lease, default: []].filter { entry($0, in: state)?.lease == lease }
      for key in attached { maps.set(rank(key), to: 0, in: &state.entries) }
      if !attached.isEmpty { state.revision += 1 }
    case "compact":
      let wanted = request["Compact"]["Revision"].whole
      guard wanted > state.compacted, wanted <= state.revision else {
        return isRefused(wanted > state.revision ? .future : .compacted)
      }
      state.compacted = wanted
      return reply.error.isEmpty
    default: return reply.error.isEmpty
    }

    let isPartial = reply["PartialResponse"] == true && reply["Range"].isNull && reply["Txn"].isNull
    return (fits || isPartial) && reply.error.isEmpty && reply["Revision"].whole == state.revision
  }

  private func has(lease: Int, _ state: State) -> Bool {
    leaseNumbers[lease].map { maps.value(of: $0, in: state.leases) } == 1
  }

  private func rank(_ text: String) -> Int { keys.partitionIndex { !$0.lexicographicallyPrecedes(text.utf8) } }

  private func entry(_ key: String, in state: State) -> Entry? {
    let index = rank(key)
    return index < keys.count && keys[index].elementsEqual(key.utf8)
      ? entries[maps.value(of: index, in: state.entries)] : nil
  }

  private func run(_ steps: [JSON], on state: inout State, _ results: [JSON]) -> Bool {
    let next = state.revision + 1
    var fits = results.count == steps.count
    for (index, step) in steps.enumerated() {
      let result = index < results.count ? results[index] : .null
      switch step["Type"].text {
      case "put-operation":
        let key = step["Put"]["Key"].text
        let new = Entry(
          value: step["Put"]["Value"].stored, revision: next, version: (entry(key, in: state)?.version ?? 0) + 1,
          lease: step["Put"]["LeaseID"].whole)
        maps.set(rank(key), to: entries.number(of: new), in: &state.entries)
        state.revision = next
      case "delete-operation":
        let wasThere = entry(step["Delete"]["Key"].text, in: state) != nil
        fits = fits && result["Deleted"].whole == (wasThere ? 1 : 0)
        guard wasThere else { break }
        maps.set(rank(step["Delete"]["Key"].text), to: 0, in: &state.entries)
        state.revision = next
      default: fits = fits && isResult(result, of: step["Range"], in: state.entries)
      }
    }
    return fits
  }

  private func isResult(_ result: JSON, of range: JSON, in map: Int) -> Bool {
    let start = range["Start"].text
    let end = range["End"].text
    let limit = range["Limit"].whole
    let first = rank(start)
    let found = maps.entries(
      in: first..<max(first, end == "\0" ? keys.count : rank(end.isEmpty ? start + "\0" : end)), of: map)
    return result["Count"].whole == found.count
      && found.prefix(limit > 0 ? limit : .max).elementsEqual(result["KVs"].array) { own, pair in
        let entry = entries[own.value]!
        return pair["Key"].text.utf8.elementsEqual(keys[own.key]) && pair["ModRevision"].whole == entry.revision
          && (pair["Version"].whole == entry.version || pair["Version"].whole == 0 && !hasVersions)
          && (range["KeysOnly"] == true || pair["Value"].stored == entry.value)
      }
  }

  /// Finds two successful transactions that both expected the same revision of a key, and both changed that key.
  func lostUpdate(in objects: ObjectHistory) -> LostUpdate? {
    var claims: [((index: Int, comparison: Comparison), Comparison)] = []
    for (index, operation) in objects.operations.enumerated() where operation.span.outcome == .ok {
      guard case .write(let number) = operation.call, case (let request, let reply?) = operations[Int(number)],
        !reply["Txn"].isNull, reply["Txn"]["Failure"] != true, reply.error.isEmpty
      else { continue }
      let changed = request["Txn"]["OperationsOnSuccess"].array.compactMap {
        $0["Type"] == "range-operation" ? nil : $0[$0["Type"] == "put-operation" ? "Put" : "Delete"]["Key"].text
      }
      var own: Set<Comparison> = []
      for comparison in request["Txn"]["Conditions"].array.map(Comparison.init)
      where !comparison.isOnVersion && comparison.condition != .absent && changed.contains(comparison.key) {
        if own.insert(comparison).inserted { claims.append(((index, comparison), comparison)) }
      }
    }
    guard let (first, second) = LostUpdate.firstPair(among: claims),
      case .version(let revision) = first.comparison.condition
    else { return nil }
    return LostUpdate(
      first: first.index, second: second.index, condition: "\(first.comparison.key) at revision \(revision)")
  }

  static func text(of call: WrittenCall) -> String {
    let request = JSON(parsing: call.argument) ?? .null
    func step(_ step: JSON) -> String {
      if step["Type"] == "put-operation" { return "put \(step["Put"]["Key"].text) = \(step["Put"]["Value"].stored)" }
      return step["Type"] == "delete-operation"
        ? "delete \(step["Delete"]["Key"].text)"
        : "get \(step["Range"]["Start"].text)\(step["Range"]["End"].text.isEmpty ? "" : "…")"
    }

    let steps = (request["Type"] == "range" ? [request] : request["Txn"]["OperationsOnSuccess"].array).map(step)
    let conditions = request["Txn"]["Conditions"].array.map {
      $0["ExpectedVersion"].whole > 0
        ? " if version \($0["ExpectedVersion"])" : " if at \($0["ExpectedRevision"].whole)"
    }
    let revision = max(request["Range"]["Revision"].whole, request["Compact"]["Revision"].whole)
    let head =
      (steps.isEmpty ? call.function : steps.joined(separator: ", ")) + conditions.joined()
      + (revision > 0 ? " at revision \(revision)" : "")

    guard let reply = call.result.flatMap({ JSON(parsing: $0) }) else { return "\(head) → ?" }
    guard reply.error.isEmpty else { return "\(head) → \(reply.error)" }
    let pairs = ([reply["Range"]] + reply["Txn"]["Results"].array).flatMap { $0["KVs"].array }.map {
      "\($0["Value"].stored) at \($0["ModRevision"]), "
    }
    let failure = reply["Txn"]["Failure"] == true ? "no, " : ""
    let more = pairs.count > 3 ? "…, " : ""
    return "\(head) → \(failure)\(pairs.prefix(3).joined())\(more)revision \(reply["Revision"].whole)"
  }
}

// Accessors with defaults, since Go leaves out fields that are zero or empty.
extension JSON {
  fileprivate var whole: Int { integer ?? 0 }
  fileprivate var text: String { string ?? "" }
  fileprivate var error: String { self["ClientError"].text + self["Error"].text + self["error"].text }
  /// The stored value, or its hash if etcd's tests recorded only the hash of a long value.
  fileprivate var stored: String { self["Hash"].whole == 0 ? string ?? self["Value"].text : "hash \(self["Hash"])" }
}

extension RecordedHistory {
  mutating func useEtcd(file: String) throws(LogError) {
    let store = EtcdStore(file: file)
    try use(store)
    let overlaps = (0..<count).dropFirst().contains { span($0 - 1).outcome == .ok && span($0).begin < span($0 - 1).end }
    guard overlaps || store.lastRevision <= 1 + calls.count(where: { $0.function != "range" }) else {
      throw LogError(
        "the history has too few writes to reach revision \(store.lastRevision); combine the files of all clients: "
          + "cat client-*/operations.json | distcheck history -",
        file: file)
    }
    reading.initial = "empty"
    remarks.append(
      "Watches are not checked, and neither are the revisions in replies to compact and defragment."
    )
  }
}
