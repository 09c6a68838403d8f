import DistCheckJSON
import DistCheckLogs

/// The key-value store of etcd, for the records of its robustness tests: revisions, transactions, ranges, leases and compaction.
///
/// Each change has a revision of its own, and replies name revisions. So a request with unknown outcome can only have made a
/// revision that no reply gives to another. That keeps the search small, even with hundreds of them.
final class EtcdStore: ExternalObject, @unchecked Sendable {
  private struct Entry: Hashable {
    var value: String
    var (revision, version, lease): (Int, Int, Int)
  }

  private struct State: Hashable {
    var (revision, compacted): (Int, Int) = (1, -1)
    var entries: [String: Entry] = [:]
    var leases: Set<Int> = []
  }

  let name: String = "etcd"
  private let file: String
  private var operations: [(request: JSON, reply: JSON?)] = []
  /// By operation, what rules out most states at once: the revision of its reply, or else the values that it may put.
  private var hints: [(revision: Int, values: [String]?)] = []
  private var states: NumberedStates<State> = .init(initial: State())
  /// The revisions that puts with a known outcome have made, and by revision a value that somebody has read.
  private var claimed: Set<Int> = []
  private var seen: [Int: String] = [:]
  private(set) var lastRevision = 1

  init(file: String) { self.file = file }

  func add(_ json: String, line: Int) throws(LogError) -> (key: String, isReadOnly: Bool) {
    let call = JSON(parsing: json) ?? .null
    let (request, reply) = (call["value"], call["result"] == .null ? nil : call["result"])
    let type = request["Type"].string ?? ""
    let branches = [request["Txn"]["OperationsOnSuccess"].array, request["Txn"]["OperationsOnFailure"].array]
    guard ["range", "txn", "leaseGrant", "leaseRevoke", "compact", "defragment"].contains(type),
      branches.joined().allSatisfy({
        ["range-operation", "put-operation", "delete-operation"].contains($0["Type"].string)
      })
    else {
      throw LogError(
        "this is no request of etcd's robustness tests; --object reads other types", file: file, line: line)
    }
    operations.append((request, reply))
    let steps = reply.map { branches[$0["Txn"]["Failure"] == true ? 1 : 0] } ?? Array(branches.joined())
    let isAnswered = type != "compact" && type != "defragment" && reply?["ClientError"].text == ""
    hints.append(
      (
        isAnswered ? reply!["Revision"].whole : 0,
        reply == nil && type == "txn" ? steps.map { $0["Put"]["Value"].stored } : nil
      ))
    if let reply {
      lastRevision = max(lastRevision, reply["Revision"].whole)
      if steps.contains(where: { $0["Type"] == "put-operation" && $0["Put"]["LeaseID"].whole == 0 })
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

  func forgetStates() { states = .init(initial: State()) }

  func state(after operation: Int, in number: Int) -> Int? {
    var state = states[number]
    if hints[operation].revision > 0, !(0...1 ~= hints[operation].revision - state.revision) { return nil }
    if let values = hints[operation].values,
      claimed.contains(state.revision + 1) || seen[state.revision + 1].map(values.contains) == false
    {
      return nil
    }
    let (request, reply) = operations[operation]
    let (before, fits) = (state, apply(request, to: &state, reply ?? .null))
    if reply != nil { return !fits ? nil : state == before ? number : states.number(of: state) }
    // To have changed nothing is the same as not to have happened.
    return state == before ? nil : states.number(of: state)
  }

  /// - Returns: Whether the reply is the right one.
  private func apply(_ request: JSON, to state: inout State, _ reply: JSON) -> Bool {
    let (before, isRefused) = (state.entries, !reply["ClientError"].text.isEmpty)
    var fits = true
    switch request["Type"].text {
    case "range":
      let wanted = request["Range"]["Revision"].whole
      if wanted > state.revision || wanted > 0 && wanted < state.compacted { return isRefused }
      if wanted == 0 || wanted == state.revision { fits = isResult(reply["Range"], of: request["Range"], in: state) }
    case "txn": fits = run(request["Txn"], on: &state, reply["Txn"])
    case "leaseGrant": state.leases.insert(request["LeaseGrant"]["LeaseID"].whole)
    case "leaseRevoke":
      let lease = request["LeaseRevoke"]["LeaseID"].whole
      state.leases.remove(lease)
      state.entries = before.filter { lease == 0 || $0.value.lease != lease }
      if state.entries.count < before.count { state.revision += 1 }
    case "compact":
      let wanted = request["Compact"]["Revision"].whole
      guard wanted > state.compacted, wanted <= state.revision else { return isRefused }
      state.compacted = wanted
      return !isRefused
    default: return true
    }
    return (fits || reply["PartialResponse"] == true) && !isRefused && reply["Revision"].whole == state.revision
  }

  private func run(_ transaction: JSON, on state: inout State, _ reply: JSON) -> Bool {
    let fails = transaction["Conditions"].array.contains { condition in
      let (entry, version) = (state.entries[condition["Key"].text], condition["ExpectedVersion"].whole)
      return version > 0 ? entry?.version != version : entry?.revision ?? 0 != condition["ExpectedRevision"].whole
    }
    let (steps, next) = (transaction[fails ? "OperationsOnFailure" : "OperationsOnSuccess"].array, state.revision + 1)
    var results = reply["Results"].array[...]
    var fits = fails == (reply["Failure"] == true) && results.count == steps.count
    for step in steps {
      let result = results.popFirst() ?? .null
      switch step["Type"].text {
      case "put-operation":
        let (key, lease) = (step["Put"]["Key"].text, step["Put"]["LeaseID"].whole)
        guard lease == 0 || state.leases.contains(lease) else { continue }
        state.entries[key] = Entry(
          value: step["Put"]["Value"].stored, revision: next, version: (state.entries[key]?.version ?? 0) + 1,
          lease: lease)
        state.revision = next
      case "delete-operation":
        let wasThere = state.entries.removeValue(forKey: step["Delete"]["Key"].text) != nil
        if wasThere { state.revision = next }
        fits = fits && result["Deleted"].whole == (wasThere ? 1 : 0)
      default: fits = fits && isResult(result, of: step["Range"], in: state)
      }
    }
    return fits
  }

  private func isResult(_ result: JSON, of range: JSON, in state: State) -> Bool {
    let (start, end, limit) = (range["Start"].text, range["End"].text, range["Limit"].whole)
    let keys = state.entries.keys.filter { end.isEmpty ? $0 == start : start <= $0 && ($0 < end || end == "\0") }
      .sorted()
    return result["Count"].whole == keys.count
      && keys.prefix(limit > 0 ? limit : .max).elementsEqual(result["KVs"].array) { key, pair in
        let entry = state.entries[key]!
        // Older records have no versions.
        return pair["Key"].text == key && pair["ModRevision"].whole == entry.revision
          && [0, entry.version].contains(pair["Version"].whole)
          && (range["KeysOnly"] == true || pair["Value"].stored == entry.value)
      }
  }

  /// A request and its reply in few words.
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
    let head = (steps.isEmpty ? call.function : steps.joined(separator: ", ")) + conditions.joined()
    guard let reply = call.result.flatMap({ JSON(parsing: $0) }) else { return "\(head) → ?" }
    let pairs = ([reply["Range"]] + reply["Txn"]["Results"].array).flatMap { $0["KVs"].array }.map {
      "\($0["Value"].stored) at \($0["ModRevision"]), "
    }
    return
      "\(head) → \(reply["Txn"]["Failure"] == true ? "no, " : "")\(pairs.prefix(3).joined())\(pairs.count > 3 ? "…, " : "")revision \(reply["Revision"].whole)"
  }
}

// Go leaves out what is zero or empty.
extension JSON {
  fileprivate var whole: Int { integer ?? 0 }
  fileprivate var text: String { string ?? "" }
  /// A long value is recorded as its hash.
  fileprivate var stored: String { self["Hash"].whole == 0 ? self["Value"].text : "hash \(self["Hash"])" }
}

extension RecordedHistory {
  mutating func useEtcd(file: String) throws(LogError) {
    let store = EtcdStore(file: file)
    try use(store)
    let overlaps = (0..<count).dropFirst().contains { span($0 - 1).outcome == .ok && span($0).begin < span($0 - 1).end }
    guard overlaps || store.lastRevision <= 1 + calls.count(where: { $0.function != "range" }) else {
      throw LogError(
        "it has too few writes for revision \(store.lastRevision); join the files of all clients: cat client-*/operations.json | distcheck history -",
        file: file)
    }
    reading.initial = "empty"
    remarks.append(
      "Watches are not checked. Reads at older revisions only tell which request with unknown outcome has made a revision."
    )
  }
}
